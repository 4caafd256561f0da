/** A plan that is only shown: nothing is stored, and there is nothing to approve. */
import { planData, planDetailMessage, planMessage } from '../../chat/views/plan.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { digest } from '../../domain/plan/digest.ts';
import { describePerson } from '../../domain/policy/person.ts';
import type { CompiledStep } from '../../domain/run/run.ts';
import { approvalTerms } from './approval-terms.ts';
import type { Accepted } from './draft.ts';
import type { Call } from '../context/command-context.ts';
import type { Look } from '../status/inspect-cluster.ts';

export async function showDryRun(
  call: Call,
  cluster: ClusterConfig,
  planned: Accepted,
  compiled: readonly CompiledStep[],
  reason: string | null,
  answer: Look['answer'],
): Promise<void> {
  const view = {
    run: null,
    plan: planned.plan,
    compiled,
    digest: digest(planned.plan, compiled),
    expiresAt: null,
    recommended: planned.recommended,
    alternatives: planned.alternatives,
    requestedBy: describePerson(call.person),
    reason,
    approvals: [],
    ...approvalTerms(cluster, planned.plan),
    now: call.deps.clock.nowMs(),
    actions: [],
  };
  const root = await answer({ message: planMessage(view), data: planData(view) });
  await call.post({ message: planDetailMessage(view), data: null }, call.address.thread ?? root);
}
