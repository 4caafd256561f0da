/**
 * Reminds the lead of a major or critical incident, once, that its report is still a draft. The timeline records the
 * reminder, so a restart does not repeat it.
 */
import { buildIncidentEntry, type Incident } from '../../domain/incident/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { addEntryText } from '../../messages/entries.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import type { WatchDeps } from './watch-deps.ts';

/** The time since the resolution at which the reminder is due, and after which it would be too late to help. */
const DELAY_MS = DAY_MS;
const MAX_DELAY_MS = 7 * DAY_MS;
const RECENT_INCIDENTS = 50;

export async function remindOfDraftReports(
  { store, clock, outbox }: Pick<WatchDeps, 'store' | 'clock' | 'outbox'>,
  cluster: Pick<ClusterConfig, 'name'>,
): Promise<void> {
  const now = clock.nowMs();
  const after = Number(store.getMeta(META_KEYS.reportRemindersAfter));
  const incidents = store.listIncidents({ cluster: cluster.name, states: ['resolved'], limit: RECENT_INCIDENTS });
  for (const incident of incidents.filter((each) => isDue(each, after, now))) {
    if (wasReminded(store, incident)) continue;
    const payload = { code: 'incident-report-reminder', incident: incident.id } as const;
    await store.appendTimeline([addEntryText(buildIncidentEntry(incident, { at: now, by: 'lockstep' }, payload))], now);
    outbox.kick();
  }
}

function isDue({ severity, resolved, writeUp }: Incident, after: number, now: number): boolean {
  if (severity === 'minor' || writeUp?.saved || resolved === null || resolved.at <= after) return false;
  return now - resolved.at >= DELAY_MS && now - resolved.at <= MAX_DELAY_MS;
}

function wasReminded(store: Store, { id }: Incident): boolean {
  const notes = store.listTimeline({ incident: id, kind: 'note' });
  return notes.some(({ incident, says }) => incident === id && says?.[0]?.code === 'incident-report-reminder');
}
