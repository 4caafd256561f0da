/** Chooses whom a message mentions. Mentions come only from the configuration, never from free text. */
import { isChatPrincipal, limitMentions } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { getApprovalTerms, getCanonicalPrincipal } from '../../domain/policy/policy.ts';
import type { Run } from '../../domain/run/run.ts';
import { findOngoingOutage } from '../problems/stored-outages.ts';
import { isPartOf } from '../../domain/watch/shared-outage.ts';
import type { AppDeps } from '../context/deps.ts';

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

/** In a shared outage, the lead's incident mentions the people of all clusters, and the others mention nobody. */
export async function loadIncidentMentions(
  deps: Pick<AppDeps, 'store' | 'clusters'>,
  cluster: string | null,
): Promise<readonly string[]> {
  const outage = await findOngoingOutage(deps.store, cluster);
  if (outage !== undefined && outage.lead !== cluster && outage.clusters.includes(cluster ?? '')) return [];
  const affected = deps.clusters.filter(
    ({ name }) => name === cluster || (outage?.lead === cluster && isPartOf(outage, name)),
  );
  return limitMentions(affected.flatMap(({ notify = [] }) => notify));
}
