/** Chooses whom a message mentions. Mentions come only from the configuration, never from free text. */
import { isChatPrincipal, limitMentions } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { getApprovalTerms, getCanonicalPrincipal } from '../../domain/policy/policy.ts';
import type { Run } from '../../domain/run/run.ts';

export function getIncidentMentions(cluster: ClusterConfig | undefined): readonly string[] {
  return limitMentions(cluster?.notify ?? []);
}

/** Leaves out the requester, even if they may approve. */
export function getApproverMentions(
  cluster: ClusterConfig | undefined,
  run: Pick<Run, 'requestedBy' | 'plan'>,
): readonly string[] {
  if (cluster === undefined) return [];
  const requester = getCanonicalPrincipal(cluster, run.requestedBy);
  const { approvers } = getApprovalTerms(cluster, run.plan);
  return limitMentions(
    approvers.filter((one) => isChatPrincipal(one) && getCanonicalPrincipal(cluster, one) !== requester),
  );
}
