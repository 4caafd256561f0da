/**
 * `recover`: a fresh look, then a plan or a refusal; a plan is drafted in one commit with its approval card and its buttons. Runs
 * nothing: that takes an approval.
 */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { requireRunId } from '../../domain/common/ids.ts';
import { type Answer, refusalCodesOf } from '../../domain/planner/answer.ts';
import type { ProbeResult } from '../../domain/planner/inconclusive.ts';
import { planRecovery, type PlanInput } from '../../domain/planner/index.ts';
import { diagnose } from '../../domain/diagnosis/index.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { Strategy } from '../../domain/strategies/index.ts';
import type { Refusal } from '../../domain/plan/refusal.ts';
import type { Run } from '../../domain/run/run.ts';
import { holdersOf, withoutHolders, type TakenOver } from '../../domain/plan/take-over.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { needsRollbackWords } from '../../messages/answers/undo.ts';
import { plannedInWords } from '../../messages/planned.ts';
import { refuse, renderRefusal } from '../context/answer.ts';
import { refusalOf, refusedRole } from '../context/authorise.ts';
import { compilePlan, draft, heldBy } from './draft.ts';
import type { Call } from '../context/command-context.ts';
import { requireCluster } from '../context/clusters.ts';
import { entryBy } from '../context/entries.ts';
import { lookAt, type Look } from '../status/inspect-cluster.ts';
import { planningPolicy } from '../status/probe-cluster.ts';
import { findRecommendation } from './recommendation.ts';
import { ok } from '../../domain/common/result.ts';
import { expireOld } from './visible-runs.ts';
import { startTimeOf } from './start-time.ts';
import { findUndo } from './undo.ts';
import { lxd } from '../../domain/common/rich-text.ts';
import { showDryRun } from './dry-run.ts';
import { openingFor } from '../incident/incidents.ts';

export interface RecoverRequest {
  readonly strategy: Strategy | null;
  /** The run to undo, with strategy `rollback`; id or its beginning. */
  readonly of: string | null;
  /** The version or revision to go to. */
  readonly to: string | null;
  readonly instances: 'keep' | 'stop';
  /** When it is to begin, as typed; null with its approval. */
  readonly at: string | null;
  readonly reason: string | null;
  readonly dryRun: boolean;
  /** From another installation that holds the cluster. Where none does it asks for nothing more. */
  readonly takeOver: boolean;
}

/** What the button "Draft recovery" asks for. */
export const RECOMMENDED: RecoverRequest = {
  strategy: null,
  of: null,
  to: null,
  instances: 'keep',
  at: null,
  reason: null,
  dryRun: false,
  takeOver: false,
};

/** As it was asked for then: what was recommended is left to the planner again. */
export async function recoverAgain(call: Call, { id, cluster, strategy, plan, reason }: Run): Promise<void> {
  const { recommended } = await findRecommendation(call.deps.store, id);
  const to = plan.to ?? null;
  const of = plan.undoes?.run ?? null;
  return recover(call, requireCluster(call.deps, cluster), {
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

interface Decision {
  readonly decided: Answer;
  readonly holders: readonly TakenOver[];
}

export async function recover(call: Call, cluster: ClusterConfig, request: RecoverRequest): Promise<void> {
  const { deps } = call;
  const title = notDone('recover', cluster.name);
  const refusal = await refusalBeforeLook(call, cluster, request);
  if (refusal !== null) return refuse(call, title, refusal);
  const undo = request.of === null ? ok(null) : await findUndo(call, cluster, request.of);
  if (!undo.ok) {
    await call.tell(undo.error);
    return;
  }
  const startsAt = startTimeOf({ cluster, at: request.at, now: deps.clock.nowMs() });
  if (!startsAt.ok) {
    await call.tell(startsAt.error);
    return;
  }
  const run = requireRunId(deps.ids.runId());
  const planFrom = async (probed: ProbeResult): Promise<Decision> => {
    const { holders, ...seen } = await seenFor(call, cluster, probed, request);
    const input: PlanInput = {
      ...seen,
      cluster,
      releases: deps.releases,
      strategy: request.strategy,
      to: request.to,
      undo: undo.value,
      instances: request.instances,
      confirmStop: 'at-approval',
      run: request.dryRun ? null : run,
    };
    return { holders, decided: planRecovery(input, VERBS) };
  };
  const policy = planningPolicy(async (probed) => refusalCodesOf((await planFrom(probed)).decided));
  const look = await lookAt(call, cluster, policy);
  const { holders, decided } = await planFrom(look);
  const answer = plannedInWords(decided);
  if (answer.kind === 'refusal') return refusePlan(call, cluster, answer.refusal, look.answer);
  const plan: Plan = {
    ...answer.plan,
    ...(holders.length === 0 ? {} : { takesOver: holders }),
    ...(startsAt.value === null ? {} : { startsAt: startsAt.value }),
  };
  const planned = { ...answer, plan };
  const compiled = compilePlan(planned.plan);
  if (request.dryRun) return showDryRun(call, cluster, planned, compiled, request.reason, look.answer);
  await look.leave();
  const incident = openingFor(look.diagnosis);
  await draft(call, cluster, { run, planned, compiled, reason: request.reason, incident, refusedAs: title });
}

/** With `--take-over` as it will be once the other installation's marker has given way. */
async function seenFor(
  { deps }: Call,
  cluster: ClusterConfig,
  { observation, diagnosis }: ProbeResult,
  { takeOver }: RecoverRequest,
): Promise<Pick<PlanInput, 'observation' | 'diagnosis'> & { readonly holders: readonly TakenOver[] }> {
  const isHeld = diagnosis.findings.some(({ kind }) => kind === 'held-elsewhere');
  if (!takeOver || !isHeld) return { observation, diagnosis, holders: [] };
  const holders = holdersOf(observation, (await deps.markers?.traces(cluster)) ?? []);
  const after = withoutHolders(observation, holders);
  return { observation: after, diagnosis: diagnose(after, deps.releases), holders };
}

async function refusePlan(call: Call, cluster: ClusterConfig, refusal: Refusal, answer: Look['answer']): Promise<void> {
  const says = { code: 'plan-refused', reasons: refusal.reasons.map(({ code }) => code) } as const;
  await call.deps.store.appendTimeline(
    [entryBy(call, 'plan-refused', { cluster: cluster.name, run: null }, says)],
    call.deps.clock.nowMs(),
  );
  await answer(renderRefusal(notDone('recover', cluster.name), refusal));
}

/** What speaks against the request before any member is asked. */
async function refusalBeforeLook(call: Call, cluster: ClusterConfig, request: RecoverRequest): Promise<Refusal | null> {
  const role = refusedRole(call.person, 'operate', cluster);
  if (role !== null) return role;
  await expireOld(call);
  const holder = request.dryRun ? null : await call.deps.store.findActiveRun(cluster.name);
  if (holder !== null) return heldBy(cluster, holder);
  if (request.of === null || request.strategy === 'rollback') return null;
  const reason = { code: 'strategy-not-available', text: needsRollbackWords() } as const;
  return refusalOf(cluster, [reason], lxd('help recover'));
}
