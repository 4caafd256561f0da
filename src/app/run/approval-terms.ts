/** How many approvals a plan needs and who can give them, for display on its card. The policy enforces them. */
import type { PlanView } from '../../chat/views/plan.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { requiresBreakGlass, type Plan } from '../../domain/plan/plan.ts';

type ApprovalTerms = Pick<PlanView, 'required' | 'approvers' | 'allowRequester'>;

/**
 * Returns the approval requirements to show on a plan's card. If the cluster has been removed from the configuration,
 * there are no approvers.
 */
export function getApprovalTerms(cluster: ClusterConfig | undefined, plan: Plan): ApprovalTerms {
  if (cluster === undefined) return { required: 1, approvers: [], allowRequester: false };
  const { approvals, roles } = cluster;
  if (requiresBreakGlass(plan)) return { required: 1, approvers: approvals.breakGlass, allowRequester: true };
  return { required: approvals.required, approvers: roles.approvers, allowRequester: approvals.allowRequester };
}
