/**
 * The flow that `recover` and the operations share: probe the cluster, plan, and then refuse, show a dry run or request
 * approval.
 */
import { planData, planDetailMessage, planMessage } from '../../chat/views/plan.ts';
import { type ClusterName, requireRunId, type RunId } from '../../domain/common/ids.ts';
import { formatPerson } from '../../domain/common/person.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { Operation, RunType } from '../../domain/common/operation-names.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { computePlanDigest } from '../../domain/plan/digest.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import { findBlockingRun, OPEN_STATES, findPrecedingUpgrade, type Run, type RunRequest } from '../../domain/run/run.ts';
import type { ProbeResult } from '../../planner/inconclusive.ts';
import { type PlannerResult, listRefusalCodes } from '../../planner/planner-result.ts';
import { compilePlan } from '../../lxd/compile.ts';
import { listStepSql } from '../../lxd/step-sql.ts';
import { formatPlannerResult } from '../../messages/planner-result.ts';
import { formatChoices } from '../../messages/cards/answers.ts';
import { type CommandButton, storeCommandActions } from '../button-tokens/command-button.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { renderRefusal } from '../context/error-replies.ts';
import { findRoleRefusal } from '../context/role-checks.ts';
import { buildUserEntry } from '../context/user-entry.ts';
import { postIncidentLog } from '../incident/incident-log.ts';
import type { IncidentDetails } from '../incident/incidents.ts';
import { inspectCluster, type ClusterInspection } from '../status/inspect-cluster.ts';
import { planningPolicy } from '../status/probe-cluster.ts';
import { submitForApproval, activeRunRefusal, type PlanSubmission } from './draft.ts';
import { buildPlanFiles } from './plan-files.ts';
import { loadDurationForecast } from './recommendation.ts';
import { keepStartTime, type PlanOptions } from './request-line.ts';
import { loadRolloutContext } from './rollout-context.ts';
import { describeWindow, resolveStartTime } from './start-time.ts';
import { buildUntestedRefusal } from './untested-refusal.ts';
import { expireOverdueRuns } from './visible-runs.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import { getApprovalTerms } from '../../domain/policy/policy.ts';
import { followUpgrade } from '../../planner/follow-upgrade.ts';
import { markRepair } from '../../planner/repair.ts';
import type { Store } from '../../ports/store.ts';

export interface Planning {
  /** The requested operation. Absent for `recover`. */
  readonly operation?: Operation;
  /** The ID of the run, if its files are staged under it. */
  readonly run?: RunId;
  readonly refusalTitle: string;
  /** Called for each probe until the result is conclusive. `run` is null for a dry run. */
  readonly plan: (probed: ProbeResult, run: RunId | null) => PlannerResult | Promise<PlannerResult>;
  /** Returns the commands between which a refused requester must choose. */
  readonly listChoices?: (result: PlannerResult) => readonly CommandButton[];
  /** Takes over once the request is known to be possible, and requests the plan again with the files that it stages. */
  readonly stage?: (inspection: ClusterInspection) => Promise<void>;
  /** Returns the incident that the run opens or joins, or null if the run gets its own card. */
  readonly findIncident: (diagnosis: Diagnosis, plan: Plan) => IncidentDetails | null | Promise<IncidentDetails | null>;
}

/** Returns a refusal if the request can be rejected without probing any member. */
export async function checkBeforeProbe(
  ctx: CommandContext,
  cluster: ClusterConfig,
  { dryRun, at }: PlanOptions,
  type?: RunType,
): Promise<Refusal | null> {
  const roleRefusal = findRoleRefusal(ctx.person, 'operate', cluster);
  if (roleRefusal !== null) return roleRefusal;
  await expireOverdueRuns(ctx);
  const blocking = dryRun ? null : loadBlockingRun(ctx.deps, cluster.name, { type, isScheduled: at !== null });
  return blocking === null ? null : activeRunRefusal(cluster, blocking);
}

export function loadBlockingRun(
  { store, clock }: Pick<AppDeps, 'store' | 'clock'>,
  cluster: ClusterName,
  { type, isScheduled }: Pick<RunRequest, 'type' | 'isScheduled'>,
): Run | null {
  const open = store.listRuns({ cluster, states: OPEN_STATES });
  // The start times are compared when the run is stored.
  const follows = isScheduled ? findPrecedingUpgrade(open, type, Infinity)?.id : undefined;
  return findBlockingRun(open, { type, follows, isScheduled, at: clock.nowMs() });
}

/** Call `checkBeforeProbe` first. */
export async function requestPlan(
  ctx: CommandContext,
  cluster: ClusterConfig,
  { at, reason, dryRun }: PlanOptions,
  planning: Planning,
): Promise<void> {
  const { deps } = ctx;
  const startsAt = resolveStartTime({ cluster, at, now: deps.clock.nowMs(), isUnlimited: 'actsFor' in ctx.person });
  if (!startsAt.ok) {
    await ctx.replyPrivately(startsAt.error);
    return;
  }
  const run = planning.run ?? requireRunId(deps.ids.runId());
  const results = new Map<ClusterObservation, PlannerResult>();
  const planFrom = async (probed: ProbeResult): Promise<PlannerResult> => {
    const result = results.get(probed.observation) ?? (await planning.plan(probed, dryRun ? null : run));
    results.set(probed.observation, result);
    return result;
  };
  const policy = planningPolicy(async (probed) => listRefusalCodes(await planFrom(probed)));
  const inspection = await inspectCluster(ctx, cluster, policy);
  const finalResult = await planFrom(inspection);
  const answer = formatPlannerResult(keepStartTime(finalResult, planning.operation, at));
  if (answer.kind === 'refusal') {
    return refusePlan(ctx, inspection, planning, answer.refusal, planning.listChoices?.(finalResult) ?? []);
  }
  if (planning.stage !== undefined) return planning.stage(inspection);
  const plan =
    startsAt.value === null
      ? markRepair(answer.plan, inspection.diagnosis)
      : schedule(deps.store, answer.plan, startsAt.value);
  const { plan: covered, card: rollout, untested } = await loadRolloutContext(ctx, cluster, plan);
  if (untested !== undefined) {
    ctx.noteUntested?.(untested.names);
    const { refusal, choices } = buildUntestedRefusal(plan, untested, { at, reason, dryRun });
    return refusePlan(ctx, inspection, planning, refusal, choices);
  }
  const planned = { ...answer, plan: covered };
  const compiled = compilePlan(planned.plan);
  if (dryRun) return showDryRun(ctx, cluster, { planned, compiled, reason, rollout }, inspection.answer);
  await inspection.closeProgress();
  const incident = await planning.findIncident(inspection.diagnosis, planned.plan);
  const { refusalTitle } = planning;
  const isSubmitted = await submitForApproval(ctx, cluster, {
    run,
    planned,
    compiled,
    reason,
    incident,
    rollout,
    refusalTitle,
  });
  // In the console, the log would push the approval prompt off the screen.
  if (isSubmitted && incident !== null && ctx.address.platform !== 'console') {
    await postIncidentLog(deps, cluster, inspection.diagnosis, ctx.detached);
  }
}

function schedule(store: Store, plan: Plan, startsAt: number): Plan {
  const open = store.listRuns({ cluster: plan.cluster, states: OPEN_STATES });
  const upgrade = findPrecedingUpgrade(open, plan.strategy, startsAt);
  return { ...(upgrade === undefined ? plan : followUpgrade(plan, upgrade)), startsAt };
}

async function refusePlan(
  ctx: CommandContext,
  { cluster, answer }: ClusterInspection,
  { operation, refusalTitle }: Planning,
  refusal: Refusal,
  choices: readonly CommandButton[],
): Promise<void> {
  const reasons = refusal.reasons.map(({ code }) => code);
  const event = { code: 'plan-refused', reasons, ...(operation === undefined ? {} : { strategy: operation }) } as const;
  await ctx.deps.store.appendTimeline(
    [buildUserEntry(ctx, 'plan-refused', { cluster: cluster.name, run: null }, event)],
    ctx.deps.clock.nowMs(),
  );
  const next = choices.length === 0 ? refusal.next : formatChoices(choices.map(({ line }) => line));
  await answer(renderRefusal(refusalTitle, { ...refusal, next }, await storeCommandActions(ctx.deps, choices)));
}

async function showDryRun(
  ctx: CommandContext,
  cluster: ClusterConfig,
  { planned, compiled, reason, rollout }: Pick<PlanSubmission, 'planned' | 'compiled' | 'reason' | 'rollout'>,
  answer: ClusterInspection['answer'],
): Promise<void> {
  const view = {
    run: null,
    plan: planned.plan,
    compiled,
    digest: computePlanDigest(planned.plan, compiled),
    expiresAt: null,
    recommended: planned.recommended,
    alternatives: planned.alternatives,
    rollout,
    requestedBy: formatPerson(ctx.person),
    reason,
    approvals: [],
    ...getApprovalTerms(cluster, planned.plan),
    duration: loadDurationForecast(ctx.deps.store, planned.plan),
    ...describeWindow(cluster, planned.plan, ctx.deps.clock.nowMs()),
    now: ctx.deps.clock.nowMs(),
    actions: [],
  };
  const root = await answer({ message: planMessage(view), data: planData(view) });
  const details = { message: planDetailMessage(view, listStepSql), data: null, ...buildPlanFiles(view.plan) };
  await ctx.post(details, ctx.address.thread ?? root);
}
