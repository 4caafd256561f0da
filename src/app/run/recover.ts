/**
 * Implements `recover`: probes the cluster and produces a plan or a refusal. The plan is stored with its approval card,
 * or only shown with `--dry-run`. Nothing is executed until it is approved.
 */
import { planData, planDetailMessage, planMessage } from '../../chat/views/plan.ts';
import type { Strategy } from '../../domain/enums/strategy-names.ts';
import { requireRunId } from '../../domain/common/ids.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { ok } from '../../domain/common/result.ts';
import { lxdCommand } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { computePlanDigest } from '../../domain/plan/digest.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { Refusal } from '../../domain/plan/refusal.ts';
import type { CompiledStep } from '../../domain/plan/step.ts';
import { listLockOwners, withoutPreemptedLocks, type PreemptedRun } from '../../domain/plan/take-over.ts';
import type { ProbeResult } from '../../domain/planner/inconclusive.ts';
import { planRecovery, type PlanInput } from '../../domain/planner/index.ts';
import { type PlannerResult, listRefusalCodes } from '../../domain/planner/planner-result.ts';
import { diagnose } from '../../domain/planner/triage.ts';
import type { Run } from '../../domain/run/run.ts';
import { STEP_TYPES } from '../../lxd/steps/index.ts';
import { compilePlan } from '../../lxd/compile.ts';
import { listStepSql } from '../../lxd/step-sql.ts';
import { formatOfRequiresRollback } from '../../messages/answers/control.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { formatPlannerResult } from '../../messages/planner-result.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { refuse, renderRefusal } from '../context/error-replies.ts';
import { buildClusterRefusal, findRoleRefusal } from '../context/role-checks.ts';
import { buildUserEntry } from '../context/user-entry.ts';
import { buildIncidentDetails } from '../incident/incidents.ts';
import { inspectCluster, type ClusterInspection } from '../status/inspect-cluster.ts';
import { planningPolicy } from '../status/probe-cluster.ts';
import { getApprovalTerms } from './approvers.ts';
import { submitForApproval, activeRunRefusal, type AcceptedPlan } from './draft.ts';
import { findRecommendation } from './recommendation.ts';
import { findRollbackTarget } from './rollback-target.ts';
import { resolveStartTime } from './start-time.ts';
import { expireOverdueRuns } from './visible-runs.ts';

export interface RecoverRequest {
  readonly strategy: Strategy | null;
  /** ID or ID prefix of the run to undo with the `rollback` strategy. */
  readonly of: string | null;
  /** The LXD version or snap revision to recover to. */
  readonly to: string | null;
  readonly instances: 'keep' | 'stop';
  /** The start time as typed, or null to start on approval. */
  readonly at: string | null;
  readonly reason: string | null;
  readonly dryRun: boolean;
  /**
   * Whether to take over the cluster's lock from another Lockstep installation. Has no effect if no other installation
   * holds it.
   */
  readonly takeOver: boolean;
}

/** The request that the "Plan recovery" button sends. */
export const DEFAULT_RECOVER_REQUEST: RecoverRequest = {
  strategy: null,
  of: null,
  to: null,
  instances: 'keep',
  at: null,
  reason: null,
  dryRun: false,
  takeOver: false,
};

/** Plans again from a run's original request. If the run used the recommended strategy, the planner chooses again. */
export async function recoverAgain(ctx: CommandContext, { id, cluster, strategy, plan, reason }: Run): Promise<void> {
  const { recommended } = await findRecommendation(ctx.deps.store, id);
  const to = plan.to ?? null;
  const of = plan.undoes?.run ?? null;
  return recover(ctx, requireCluster(ctx.deps, cluster), {
    strategy: recommended && to === null && of === null ? null : strategy,
    of,
    to,
    instances: plan.instancesPolicy,
    at: null,
    reason,
    dryRun: false,
    takeOver: plan.takesOver !== undefined,
  });
}

interface PlanningResult {
  readonly decided: PlannerResult;
  readonly holders: readonly PreemptedRun[];
}

export async function recover(ctx: CommandContext, cluster: ClusterConfig, request: RecoverRequest): Promise<void> {
  const { deps } = ctx;
  const title = formatRefusedActionTitle('recover', cluster.name);
  const refusal = await checkBeforeProbe(ctx, cluster, request);
  if (refusal !== null) return refuse(ctx, title, refusal);
  const undo = request.of === null ? ok(null) : await findRollbackTarget(ctx, cluster, request.of);
  if (!undo.ok) {
    await ctx.replyPrivately(undo.error);
    return;
  }
  const startsAt = resolveStartTime({ cluster, at: request.at, now: deps.clock.nowMs() });
  if (!startsAt.ok) {
    await ctx.replyPrivately(startsAt.error);
    return;
  }
  const run = requireRunId(deps.ids.runId());
  const planFrom = async (probed: ProbeResult): Promise<PlanningResult> => {
    const { holders, ...snapshot } = await loadPlanningSnapshot(ctx, cluster, probed, request);
    const input: PlanInput = {
      ...snapshot,
      cluster,
      releases: deps.releases,
      strategy: request.strategy,
      to: request.to,
      undo: undo.value,
      instances: request.instances,
      confirmStop: 'at-approval',
      run: request.dryRun ? null : run,
    };
    return { holders, decided: planRecovery(input, STEP_TYPES) };
  };
  const policy = planningPolicy(async (probed) => listRefusalCodes((await planFrom(probed)).decided));
  const inspection = await inspectCluster(ctx, cluster, policy);
  const { holders, decided } = await planFrom(inspection);
  const answer = formatPlannerResult(decided);
  if (answer.kind === 'refusal') return refusePlan(ctx, cluster, answer.refusal, inspection.answer);
  const plan: Plan = {
    ...answer.plan,
    ...(holders.length === 0 ? {} : { takesOver: holders }),
    ...(startsAt.value === null ? {} : { startsAt: startsAt.value }),
  };
  const planned = { ...answer, plan };
  const compiled = compilePlan(planned.plan);
  if (request.dryRun) return showDryRun(ctx, cluster, planned, compiled, request.reason, inspection.answer);
  await inspection.closeProgress();
  const incident = buildIncidentDetails(inspection.diagnosis);
  await submitForApproval(ctx, cluster, {
    run,
    planned,
    compiled,
    reason: request.reason,
    incident,
    refusalTitle: title,
  });
}

/**
 * Returns the observation and diagnosis to plan from. With `--take-over`, they are computed as if the locks held by
 * other Lockstep installations were already removed.
 */
async function loadPlanningSnapshot(
  { deps }: CommandContext,
  cluster: ClusterConfig,
  { observation, diagnosis }: ProbeResult,
  { takeOver }: RecoverRequest,
): Promise<Pick<PlanInput, 'observation' | 'diagnosis'> & { readonly holders: readonly PreemptedRun[] }> {
  const isLocked = diagnosis.findings.some(({ kind }) => kind === 'held-elsewhere');
  if (!takeOver || !isLocked) return { observation, diagnosis, holders: [] };
  const holders = listLockOwners(observation, (await deps.lockHolders?.readArtifacts(cluster)) ?? []);
  const after = withoutPreemptedLocks(observation, holders);
  return { observation: after, diagnosis: diagnose(after, deps.releases), holders };
}

async function refusePlan(
  ctx: CommandContext,
  cluster: ClusterConfig,
  refusal: Refusal,
  answer: ClusterInspection['answer'],
): Promise<void> {
  const event = { code: 'plan-refused', reasons: refusal.reasons.map(({ code }) => code) } as const;
  await ctx.deps.store.appendTimeline(
    [buildUserEntry(ctx, 'plan-refused', { cluster: cluster.name, run: null }, event)],
    ctx.deps.clock.nowMs(),
  );
  await answer(renderRefusal(formatRefusedActionTitle('recover', cluster.name), refusal));
}

/** Returns a refusal if the request can be rejected without probing any member. */
async function checkBeforeProbe(
  ctx: CommandContext,
  cluster: ClusterConfig,
  request: RecoverRequest,
): Promise<Refusal | null> {
  const roleRefusal = findRoleRefusal(ctx.person, 'operate', cluster);
  if (roleRefusal !== null) return roleRefusal;
  await expireOverdueRuns(ctx);
  const activeRun = request.dryRun ? null : await ctx.deps.store.findActiveRun(cluster.name);
  if (activeRun !== null) return activeRunRefusal(cluster, activeRun);
  if (request.of === null || request.strategy === 'rollback') return null;
  const reason = { code: 'strategy-not-available', text: formatOfRequiresRollback() } as const;
  return buildClusterRefusal(cluster, [reason], lxdCommand('help recover'));
}

async function showDryRun(
  ctx: CommandContext,
  cluster: ClusterConfig,
  planned: AcceptedPlan,
  compiled: readonly CompiledStep[],
  reason: string | null,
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
    requestedBy: formatPerson(ctx.person),
    reason,
    approvals: [],
    ...getApprovalTerms(cluster, planned.plan),
    now: ctx.deps.clock.nowMs(),
    actions: [],
  };
  const root = await answer({ message: planMessage(view), data: planData(view) });
  await ctx.post({ message: planDetailMessage(view, listStepSql), data: null }, ctx.address.thread ?? root);
}
