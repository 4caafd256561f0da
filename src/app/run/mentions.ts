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
import type { Incident } from '../../domain/incident/incident.ts';

/** Returns those in `notify`, which defaults to the operators. */
export function getIncidentMentions(cluster: ClusterConfig | undefined): readonly string[] {
  if (cluster === undefined) return [];
  return limitMentions(cluster.notify ?? cluster.roles.operators.flatMap((one) => listChatAccounts(cluster, one)));
}

/** A console user can be mentioned only through the accounts that `people` links to them. */
function listChatAccounts(cluster: ClusterConfig | undefined, principal: string): readonly string[] {
  if (isChatPrincipal(principal)) return [principal];
  return cluster?.people?.find((accounts) => accounts.includes(principal))?.filter(isChatPrincipal) ?? [];
}

/** Those in `notify` stand in for a requester who cannot be mentioned. */
export function getRequesterMentions(cluster: ClusterConfig | undefined, run: Run | undefined): readonly string[] {
  const accounts = run === undefined ? [] : listChatAccounts(cluster, run.requestedBy);
  return accounts.length > 0 ? accounts : getIncidentMentions(cluster);
}

/** Returns the requester, the lead of the cluster's incident and those in `notify`, for a run that has stopped by itself. */
export function loadStoppedRunMentions(
  store: AppDeps['store'],
  cluster: ClusterConfig | undefined,
  { requestedBy }: Run,
): readonly string[] {
  const leads = loadCurrentLeadMentions(store, cluster);
  return limitMentions([...listChatAccounts(cluster, requestedBy), ...leads, ...getIncidentMentions(cluster)]);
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
export function loadIncidentMentions(
  deps: Pick<AppDeps, 'store' | 'clusters'>,
  cluster: string | null,
): readonly string[] {
  const outage = findOngoingOutage(deps.store, cluster);
  if (outage !== undefined && outage.lead !== cluster && outage.clusters.includes(cluster ?? '')) return [];
  const affected = deps.clusters.filter(
    ({ name }) => name === cluster || (outage?.lead === cluster && isPartOf(outage, name)),
  );
  const own = affected.find(({ name }) => name === cluster);
  return limitMentions([...loadCurrentLeadMentions(deps.store, own), ...affected.flatMap(getIncidentMentions)]);
}

function loadCurrentLeadMentions(store: AppDeps['store'], cluster: ClusterConfig | undefined): readonly string[] {
  const incident = cluster === undefined ? null : store.findOpenIncident(cluster.name);
  return loadLeadMentions(store, cluster, incident);
}

export function loadLeadMentions(
  store: AppDeps['store'],
  cluster: ClusterConfig | undefined,
  incident: Incident | null,
): readonly string[] {
  const lead = incident === null ? null : findLeadAccount(store, incident);
  return lead === null ? [] : listChatAccounts(cluster, lead);
}
