/**
 * Reminds a cluster's channels of what waits for a person: a paused run, or an alert that nobody has acknowledged. The
 * timeline records the reminders, so a restart repeats none.
 */
import { listOpenProblems, selectProblems } from '../../domain/incident/incident-record.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { DAY_MS, HOUR_MS } from '../../domain/time/units.ts';
import type { WatchEvent } from '../../domain/timeline/event-payloads.ts';
import { buildOwnEntry, type NewTimelineEntry, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { isPartOf } from '../../domain/watch/shared-outage.ts';
import { formatAlertReminder, formatPauseReminder } from '../../messages/watch.ts';
import type { Store } from '../../ports/store.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import { findUnansweredCall } from '../incident/unanswered-call.ts';
import { loadIncidentRecord } from '../problems/stored-incident-record.ts';
import { loadSharedOutages } from '../problems/stored-outages.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { postEntry } from './post-entries.ts';
import type { WatchDeps } from './watch-deps.ts';
import { findWatchSetting, getWatchPeriod, getWatchScope, isMuted } from './watch-settings.ts';

/** The time until the first reminder, and between the following ones. The last interval repeats. */
const INTERVALS_MS = [15 * 60_000, HOUR_MS, 4 * HOUR_MS, 12 * HOUR_MS, DAY_MS];

export async function remindOfPausedRun(deps: WatchDeps, cluster: ClusterConfig): Promise<void> {
  const { store, clock } = deps;
  const run = store.findActiveRun(cluster.name);
  if (run?.state !== 'paused') return;
  const pause = store.listTimeline({ run: run.id, kind: 'run-paused' }).at(-1);
  if (pause === undefined) return;
  const sent = store.listTimeline({ run: run.id, kind: 'watch-said', after: pause.sequence });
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

interface WaitingIncident {
  readonly incident: Incident;
  readonly call: TimelineEntry;
}

/** In a shared outage, the first cluster that is waiting posts one reminder for all. The webhook gets one per incident. */
export async function remindOfAlert(deps: WatchDeps, cluster: ClusterConfig): Promise<void> {
  const { store, clock } = deps;
  const own = findWaitingIncident(deps, cluster);
  if (own === null) return;
  const outage = loadSharedOutages(store).find((each) => isPartOf(each, cluster.name));
  // The clusters are returning, and those that do not will mention people themselves.
  if (outage?.returnedAt != null) return;
  const group = outage === undefined ? [cluster.name] : [...new Set([outage.lead, ...outage.clusters])];
  const configs = group.flatMap((name) => findCluster(deps, name) ?? []);
  const found = configs.map((each) => findWaitingIncident(deps, each));
  const waiting = found.flatMap((each) => each?.incident ?? []);
  const { incident, call } = own;
  if (waiting[0]?.id !== incident.id) return;

  const now = clock.nowMs();
  if (!isDue(call, listRemindersSince(store, call, configs), now)) return;
  const { record, headline } = loadRecord(store, cluster.name);
  const problems = selectProblems(loadIncidentRecord(store, incident), record);
  const titles = [...(headline?.isApiDown === true ? [headline.text] : []), ...problems.map(({ title }) => title)];
  const waitingMs = Math.max(0, now - call.recordedAt);
  const text = formatAlertReminder(incident, waiting, titles, waitingMs);
  const implied = waiting
    .slice(1)
    .map((other) => buildReminder(other, formatAlertReminder(other, [other], [], waitingMs), now, { isImplied: true }));
  await post(deps, cluster, buildReminder(incident, text, now), implied);
}

function buildReminder(
  { id, cluster }: Incident,
  text: string,
  now: number,
  flags: Pick<WatchEvent, 'isImplied'> = {},
): NewTimelineEntry {
  return {
    ...buildOwnEntry(cluster, 'watch-said', now, text),
    incident: id,
    says: [{ code: 'reminder', advises: `incident ack ${id}`, ...flags }],
  };
}

/** Returns the cluster's incident if it needs reminders. */
function findWaitingIncident({ store, clock, chats }: WatchDeps, cluster: ClusterConfig): WaitingIncident | null {
  const incident = store.findOpenIncident(cluster.name);
  if (incident === null || incident.severity === 'minor') return null;
  const setting = findWatchSetting(store, cluster.name);
  if (isMuted(setting, clock.nowMs()) || getWatchPeriod(cluster, setting, getWatchScope(chats)) === null) return null;
  if (listOpenProblems(loadIncidentRecord(store, incident)).length === 0) return null;
  const call = findUnansweredCall(store, incident);
  return call === null ? null : { incident, call };
}

/** Each call starts the intervals afresh. */
function listRemindersSince(
  store: Store,
  call: TimelineEntry,
  group: readonly ClusterConfig[],
): readonly TimelineEntry[] {
  const later = group.map(({ name }) =>
    store.listTimeline({ cluster: name, kind: 'watch-said', after: call.sequence }),
  );
  const reminders = later.flat().filter(({ says }) => says?.[0]?.code === 'reminder' && says[0].isImplied !== true);
  return reminders.toSorted(bySequence);
}

function bySequence(a: TimelineEntry, b: TimelineEntry): number {
  return a.sequence - b.sequence;
}

function isDue(start: TimelineEntry, sent: readonly TimelineEntry[], now: number): boolean {
  return Math.abs(now - (sent.at(-1) ?? start).recordedAt) >= (INTERVALS_MS[sent.length] ?? DAY_MS);
}

/** The `implied` entries are recorded with the reminder, and get no message. */
async function post(
  deps: WatchDeps,
  cluster: ClusterConfig,
  reminder: NewTimelineEntry,
  implied: readonly NewTimelineEntry[] = [],
): Promise<void> {
  await deps.store.transaction((tx) => {
    const [entry] = tx.appendTimeline([reminder, ...implied], reminder.happenedAt);
    if (entry !== undefined) postEntry({ ...deps, tx }, cluster, entry);
  });
  deps.outbox.kick();
}
