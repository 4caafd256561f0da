/**
 * Implements `recover`: probes the cluster and produces a plan or a refusal. The plan is stored with its approval card,
 * or only shown with `--dry-run`. Nothing is executed until it is approved.
 */
import type { RunId } from '../../domain/common/ids.ts';
import { ok } from '../../domain/common/result.ts';
import { lxdCommand } from '../../domain/common/rich-text.ts';
import { isStrategy, type Strategy } from '../../domain/common/strategy-names.ts';
import { suggestsRecovery } from '../../domain/finding/finding.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import { listLockOwners, withoutPreemptedLocks, type PreemptedRun } from '../../domain/plan/take-over.ts';
import { findFirstStepOperation } from '../../advice/shared/first-step.ts';
import type { ProbeResult } from '../../planner/inconclusive.ts';
import { planRecovery, type PlanInput } from '../../planner/index.ts';
import type { PlannerResult } from '../../planner/planner-result.ts';
import { diagnose } from '../../advice/triage.ts';
import type { Run } from '../../domain/run/run.ts';
import { formatOfRequiresRollback } from '../../messages/answers/control.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { refuse } from '../context/error-replies.ts';
import { buildClusterRefusal } from '../context/role-checks.ts';
import { planRequestedOperation, requestOperation } from './operation.ts';
import { findRecommendation } from './recommendation.ts';
import type { PlanOptions } from './request-line.ts';
import { checkBeforeProbe, requestPlan } from './request-plan.ts';
import { repeatStartTime } from './start-time.ts';
import { findRollbackTarget } from './rollback-target.ts';
import { formatRefusedCommandTitle } from '../../messages/answers/refusal-titles.ts';
import { loadIncidentDetails } from '../incident/incidents.ts';

export interface RecoverRequest extends PlanOptions {
  readonly strategy: Strategy | null;
  /** ID or ID prefix of the run to undo with the `rollback` strategy. */
  readonly of: string | null;
  /** The LXD version or snap revision to recover to. */
  readonly to: string | null;
  readonly instances: 'keep' | 'stop';
  /**
   * Whether to take over the cluster's lock from another Lockstep installation. Has no effect if no other installation
   * holds it.
   */
  readonly takeOver: boolean;
}

/** Plans again from a run's original request. If the run used the recommended strategy, the planner chooses again. */
export async function recoverAgain(ctx: CommandContext, { id, cluster, strategy, plan, reason }: Run): Promise<void> {
  if (plan.operation !== undefined) {
    const values = { at: repeatStartTime(plan), reason, 'dry-run': false };
    return requestOperation(ctx, requireCluster(ctx.deps, cluster), plan.operation, values);
  }
  const { recommended } = findRecommendation(ctx.deps.store, id);
  const to = plan.to ?? null;
  const of = plan.undoes?.run ?? null;
  return recover(ctx, requireCluster(ctx.deps, cluster), {
    strategy: (recommended && to === null && of === null) || !isStrategy(strategy) ? null : strategy,
    of,
    to,
    instances: plan.instancesPolicy,
    at: repeatStartTime(plan),
    reason,
    dryRun: false,
    takeOver: plan.takesOver !== undefined,
  });
}

export async function recover(ctx: CommandContext, cluster: ClusterConfig, request: RecoverRequest): Promise<void> {
  const title = formatRefusedCommandTitle('recover', cluster.name);
  const refusal = (await checkBeforeProbe(ctx, cluster, request)) ?? checkRollbackOption(cluster, request);
  if (refusal !== null) return refuse(ctx, title, refusal);
  const undo = request.of === null ? ok(null) : findRollbackTarget(ctx, cluster, request.of);
  if (!undo.ok) {
    await ctx.replyPrivately(undo.error);
    return;
  }
  await requestPlan(ctx, cluster, request, {
    refusalTitle: title,
    findIncident: (diagnosis) => loadIncidentDetails(ctx.deps.store, cluster.name, diagnosis),
    async plan(probed, run) {
      const firstStep = isPlainRequest(request) ? await planFirstStep(ctx, cluster, probed, run) : null;
      if (firstStep !== null) return firstStep;
      const { holders, ...snapshot } = await loadPlanningSnapshot(ctx, cluster, probed, request);
      const input: PlanInput = {
        ...snapshot,
        cluster,
        releases: ctx.deps.releases,
        strategy: request.strategy,
        to: request.to,
        undo: undo.value,
        instances: request.instances,
        confirmStop: 'at-approval',
        run,
      };
      const decided = planRecovery(input);
      if (decided.kind === 'refusal' || holders.length === 0) return decided;
      return { ...decided, plan: { ...decided.plan, takesOver: holders } };
    },
  });
}

function isPlainRequest({ strategy, to, instances, takeOver }: RecoverRequest): boolean {
  return strategy === null && to === null && instances === 'keep' && !takeOver;
}

/**
 * Plans the operation that performs the first step of the cluster's remediation list. Null if there is none, or if it
 * would only be refused for the version skew: the recovery's own refusal then says what is in the way.
 */
async function planFirstStep(
  ctx: CommandContext,
  cluster: ClusterConfig,
  probed: ProbeResult,
  run: RunId | null,
): Promise<PlannerResult | null> {
  const { remediation, findings } = diagnose(probed.observation, ctx.deps.releases);
  const operation = findFirstStepOperation(remediation);
  if (operation === null) return null;
  const planned = await planRequestedOperation(ctx, cluster, operation, probed, { run });
  const needsRecovery = planned.kind === 'refusal' && planned.reasons.every(({ code }) => code === 'recover-first');
  return needsRecovery && findings.some(suggestsRecovery) ? null : planned;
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

function checkRollbackOption(cluster: ClusterConfig, request: RecoverRequest): Refusal | null {
  if (request.of === null || request.strategy === 'rollback') return null;
  const reason = { code: 'strategy-not-available', text: formatOfRequiresRollback() } as const;
  return buildClusterRefusal(cluster, [reason], lxdCommand('help recover'));
}
