/** The card of a shared outage stands for the incidents of all its clusters, so what a user does to it applies to them too. */
import { formatPerson } from '../../domain/common/person.ts';
import type { IncidentChange } from '../../domain/incident/incident-machine.ts';
import { listOpenProblems } from '../../domain/incident/incident-record.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { isOnlyLossOfSight } from '../../domain/problems/sightings.ts';
import { isPartOf } from '../../domain/watch/shared-outage.ts';
import type { Writing } from '../../ports/store.ts';
import type { CommandContext } from '../context/command-context.ts';
import { findRoleRefusal } from '../context/role-checks.ts';
import { findOngoingOutage, saveSharedOutage } from '../problems/stored-outages.ts';
import { loadIncidentRecord } from '../problems/stored-incident-record.ts';

/**
 * Applies a change of state to the other clusters' incidents, as far as the user's roles allow. An incident that has
 * problems of its own is only acknowledged. Returns the clusters whose incident has changed.
 */
export function changeFollowers(
  ctx: Writing<CommandContext>,
  lead: Incident,
  change: IncidentChange,
): readonly string[] {
  const { store, clock, clusters } = ctx.deps;
  const { tx } = ctx;
  const isAcknowledgment = change.kind === 'acknowledge';
  if (!isAcknowledgment && change.kind !== 'mitigate' && change.kind !== 'resolve') return [];
  const outage = findOngoingOutage(store, lead.cluster);
  if (outage?.lead !== lead.cluster) return [];
  const followers = clusters
    .filter(({ name }) => name !== lead.cluster && isPartOf(outage, name))
    .filter((cluster) => findRoleRefusal(ctx.person, isAcknowledgment ? 'intervene' : 'operate', cluster) === null)
    .map(({ name }) => name);
  const attribution = { at: clock.nowMs(), by: formatPerson(ctx.person) };
  if (isAcknowledgment)
    saveSharedOutage({ store, tx }, outage.lead, {
      ...outage,
      acknowledged: { by: attribution.by, clusters: followers },
    });
  const changed: string[] = [];
  for (const cluster of followers) {
    const incident = store.findOpenIncident(cluster);
    if (incident === null) continue;
    const problems = listOpenProblems(loadIncidentRecord(store, incident));
    if (!isAcknowledgment && (incident.origin !== 'watch' || !problems.every(isOnlyLossOfSight))) continue;
    const { kind } = tx.changeIncident({ incident: incident.id, change, attribution });
    if (kind === 'changed') changed.push(cluster);
  }
  return changed;
}
