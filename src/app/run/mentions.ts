/** Chooses whom a message mentions. Mentions come from the configuration and from accounts, never from free text. */
import { isChatPrincipal, limitMentions } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { getCanonicalPrincipal } from '../../domain/policy/identity.ts';
import { findClosedWindow, getApprovalTerms } from '../../domain/policy/policy.ts';
import type { Run } from '../../domain/run/run.ts';
import { findOngoingOutage } from '../problems/stored-outages.ts';
import { isPartOf } from '../../domain/watch/shared-outage.ts';
import { findLeadAccount } from '../incident/handover.ts';
import type { AppDeps } from '../context/deps.ts';

export function getIncidentMentions(cluster: ClusterConfig | undefined): readonly string[] {
  return limitMentions(cluster?.notify ?? []);
}

/** A requester at a console cannot be mentioned, so those in `notify` stand in. */
export function getRequesterMentions(cluster: ClusterConfig | undefined, run: Run | undefined): readonly string[] {
  return run !== undefined && isChatPrincipal(run.requestedBy) ? [run.requestedBy] : getIncidentMentions(cluster);
}

/** Leaves out the requester, even if they may approve. */
export function getApproverMentions(
  cluster: ClusterConfig | undefined,
  run: Pick<Run, 'requestedBy' | 'plan' | 'expiresAt'>,
  now: number,
): readonly string[] {
  if (cluster === undefined) return [];
  const requester = getCanonicalPrincipal(cluster, run.requestedBy);
  const { approvers } = getApprovalTerms(cluster, run.plan, {
    isWindowClosed: findClosedWindow(cluster, run, now) !== null,
  });
  return limitMentions(
    approvers.filter((one) => isChatPrincipal(one) && getCanonicalPrincipal(cluster, one) !== requester),
  );
}

/**
 * Returns the incident's lead and those in `notify`. In a shared outage, one incident mentions the people of all clusters,
 * and the others mention nobody.
 */
export async function loadIncidentMentions(
  deps: Pick<AppDeps, 'store' | 'clusters'>,
  cluster: string | null,
): Promise<readonly string[]> {
  const outage = await findOngoingOutage(deps.store, cluster);
  if (outage !== undefined && outage.lead !== cluster && outage.clusters.includes(cluster ?? '')) return [];
  const affected = deps.clusters.filter(
    ({ name }) => name === cluster || (outage?.lead === cluster && isPartOf(outage, name)),
  );
  const own = affected.find(({ name }) => name === cluster);
  const incident = own === undefined ? null : await deps.store.findOpenIncident(own.name);
  const lead = incident === null ? null : await findLeadAccount(deps.store, incident);
  const leads = lead !== null && isChatPrincipal(lead) ? [lead] : [];
  return limitMentions([...leads, ...affected.flatMap(({ notify = [] }) => notify)]);
}
