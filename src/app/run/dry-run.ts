/** Shows a plan without storing it or requesting approval. */
import { planData, planDetailMessage, planMessage } from '../../chat/views/plan.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { computePlanDigest } from '../../domain/plan/digest.ts';
import { formatPerson } from '../../domain/policy/person.ts';
import type { CompiledStep } from '../../domain/run/run.ts';
import { getApprovalTerms } from './approval-terms.ts';
import type { AcceptedPlan } from './draft.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { ClusterInspection } from '../status/inspect-cluster.ts';

export async function showDryRun(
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
  await ctx.post({ message: planDetailMessage(view), data: null }, ctx.address.thread ?? root);
}
