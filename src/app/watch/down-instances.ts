/** Raises a minor incident to major when its instances go down without a new alert, and calls people. */
import { judgeIncident } from '../../domain/incident/incident-record.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { summarizeImpact } from '../../domain/problems/instances.ts';
import { formatImpact } from '../../messages/impact.ts';
import { formatRelapse } from '../../messages/incidents/alerts.ts';
import type { Store, Writing } from '../../ports/store.ts';
import type { Recorded } from '../problems/record-probe.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { publishInChannel } from './post-entries.ts';
import { escalateIncident } from './publish-alert.ts';
import type { WatchDeps } from './watch-deps.ts';

/** An instance counts once a second probe has found it down, unless a user has chosen `minor` since it went down. */
export function escalateForDownInstances(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  { incident, record }: Recorded,
): void {
  if (incident?.severity !== 'minor' || record.probe === null) return;
  const { endedAt } = record.probe;
  const chosenAt = findSeverityChoiceTime(deps.store, incident);
  const instances = judgeIncident(incident.owned, record).down.filter(
    ({ condition, since }) => condition === 'down' && since > chosenAt && since < endedAt,
  );
  const headline = formatImpact(summarizeImpact({ instances, unlisted: [] }))?.replace(/\.$/, '');
  if (headline === undefined) return;

  const escalated = escalateIncident(deps, incident, 'major', headline);
  const { next } = loadRecord(deps.store, cluster.name);
  const line = formatRelapse(escalated, 'escalated', headline, next?.title);
  publishInChannel(deps, cluster, { code: 'relapse', since: endedAt, mentions: true }, line);
  deps.outbox.kick();
}

/** Returns when a user last lowered the incident's severity or opened it, or 0 if no user has. */
function findSeverityChoiceTime(store: Store, { id, origin, opened }: Incident): number {
  const lowered = store.listTimeline({ incident: id, kind: 'incident-deescalated' }).at(-1);
  return lowered?.recordedAt ?? (origin === 'person' ? opened.at : 0);
}
