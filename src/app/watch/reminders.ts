/**
 * Reminds a cluster's channels of what waits for a person: a paused run, or an alert that nobody has acknowledged. The
 * timeline records the reminders, so a restart repeats none.
 */
import { listOpenProblems } from '../../domain/incident/incident-record.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { isDeferred } from '../../domain/run/run.ts';
import { DAY_MS, HOUR_MS } from '../../domain/time/units.ts';
import { buildOwnEntry, type NewTimelineEntry, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatAlertReminder, formatPauseReminder } from '../../messages/watch.ts';
import { loadIncidentRecord } from '../problems/stored-incident-record.ts';
import { findHiddenIncident, postEntry } from './publish-notification.ts';
import type { WatchDeps } from './watch-deps.ts';

/** The time until the first reminder, and between the following ones. The last interval repeats. */
const INTERVALS_MS = [15 * 60_000, HOUR_MS, 4 * HOUR_MS, 12 * HOUR_MS, DAY_MS];

export async function remindOfPausedRun(deps: WatchDeps, cluster: ClusterConfig): Promise<void> {
  const { store, clock } = deps;
  const run = await store.findActiveRun(cluster.name);
  if (run?.state !== 'paused') return;
  const pause = (await store.listTimeline({ run: run.id, kind: 'run-paused' })).at(-1);
  if (pause === undefined) return;
  const sent = await store.listTimeline({ run: run.id, kind: 'watch-said', after: pause.sequence });
  const now = clock.nowMs();
  if (!isDue(pause, sent, now)) return;
  const text = formatPauseReminder(cluster.name, run, Math.max(0, now - pause.recordedAt));
  await post(deps, cluster, {
    ...buildOwnEntry(cluster.name, 'watch-said', now, text),
    run: run.id,
    incident: run.incident,
    says: [{ code: 'warning', advises: `runs ${run.id}`, mentions: true }],
  });
}

/** The entries that mention people about an incident. Each starts the intervals afresh. */
const CALL_KINDS = ['incident-opened', 'incident-reopened', 'incident-worsened'] as const;

/** An open run has somebody's attention or reminders of its own, and the card of a shared outage stands for the others. */
export async function remindOfAlert(deps: WatchDeps, cluster: ClusterConfig): Promise<void> {
  const { store, clock } = deps;
  const incident = await store.findOpenIncident(cluster.name);
  if (incident?.state !== 'open' || incident.severity === 'minor') return;
  const run = await store.findActiveRun(cluster.name);
  if ((run !== null && !isDeferred(run)) || (await findHiddenIncident(store, cluster.name)) !== null) return;
  const problems = listOpenProblems(await loadIncidentRecord(store, incident));
  if (problems.length === 0) return;

  const calls = await Promise.all(CALL_KINDS.map((kind) => store.listTimeline({ incident: incident.id, kind })));
  const [call] = calls.flat().toSorted((a, b) => b.sequence - a.sequence);
  if (call === undefined) return;
  const later = await store.listTimeline({ incident: incident.id, kind: 'watch-said', after: call.sequence });
  const sent = later.filter(({ says }) => says?.[0]?.code === 'reminder');
  const now = clock.nowMs();
  if (!isDue(call, sent, now)) return;
  await post(deps, cluster, {
    ...buildOwnEntry(
      cluster.name,
      'watch-said',
      now,
      formatAlertReminder(incident, Math.max(0, now - call.recordedAt)),
    ),
    incident: incident.id,
    says: [{ code: 'reminder', advises: `incident ack ${incident.id}` }],
  });
}

function isDue(start: TimelineEntry, sent: readonly TimelineEntry[], now: number): boolean {
  return Math.abs(now - (sent.at(-1) ?? start).recordedAt) >= (INTERVALS_MS[sent.length] ?? DAY_MS);
}

async function post(deps: WatchDeps, cluster: ClusterConfig, reminder: NewTimelineEntry): Promise<void> {
  for (const entry of await deps.store.appendTimeline([reminder], reminder.happenedAt))
    await postEntry(deps, cluster, entry);
  deps.outbox.kick();
}
