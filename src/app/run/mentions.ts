/**
 * Chooses whom a card mentions. Only users and groups from the configuration are mentioned, never names from free text.
 */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { getCanonicalPrincipal } from '../../domain/policy/policy.ts';
import type { Run } from '../../domain/run/run.ts';
import type { PlanView } from '../../chat/views/plan.ts';
import { isChatPrincipal, limitMentions } from '../../domain/policy/person.ts';

export function getIncidentMentions(cluster: ClusterConfig | undefined): readonly string[] {
  return limitMentions(cluster?.notify ?? []);
}

/**
 * Returns the approvers to mention, excluding the requester. Mentions come only from the configuration, never from free
 * text.
 */
export function getApproverMentions(
  cluster: ClusterConfig | undefined,
  run: Pick<Run, 'requestedBy'>,
  { approvers }: Pick<PlanView, 'approvers'>,
): readonly string[] {
  if (cluster === undefined) return [];
  const requester = getCanonicalPrincipal(cluster, run.requestedBy);
  const mentions = approvers.filter((one) => isChatPrincipal(one) && getCanonicalPrincipal(cluster, one) !== requester);
  return limitMentions(mentions);
}
