/**
 * Decides whether a reminder that has waited for its delivery, as during a chat outage, is outdated. That is so once a
 * person has done what it asks for, or a newer message about the same thing follows it.
 */
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import { isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Store, TimelineQuery } from '../../ports/store.ts';
import { findUnansweredCall } from '../incident/unanswered-call.ts';

const START_FORECASTS: readonly string[] = ['starts-soon', 'start-blocked', 'start-possible'];

/** False for an entry that is no reminder. */
export function isOutdatedReminder(store: Store, entry: TimelineEntry): boolean {
  if (entry.run !== null) {
    const run = store.findRun(entry.run);
    return run !== null && isOutdatedForRun(store, entry, run);
  }
  const incident = entry.incident === null ? null : store.findIncident(entry.incident);
  return incident !== null && isOutdatedForIncident(store, entry, incident);
}

function isOutdatedForIncident(store: Store, entry: TimelineEntry, incident: Incident): boolean {
  if (isReportReminder(entry)) return incident.state !== 'resolved' || Boolean(incident.writeUp?.saved);
  // The notice of a relapse also says what has happened, so an acknowledgment does not replace it.
  if (!isAlertReminder(entry)) return asksForAcknowledgment(entry) && incident.state === 'resolved';
  const call = findUnansweredCall(store, incident);
  if (call === null || call.sequence > entry.sequence) return true;
  return isFollowed(store, entry, { incident: incident.id, kind: 'watch-said' }, isAlertReminder);
}

function isOutdatedForRun(store: Store, entry: TimelineEntry, { id: run, state }: Run): boolean {
  const code = entry.says?.[0]?.code;
  if (entry.kind === 'approval-asked')
    return code === 'still-waits' && isByLockstep(entry) && state !== 'awaiting-approval';
  if (entry.kind === 'watch-said' && reportsPause(entry))
    return state !== 'paused' || isFollowed(store, entry, { run }, reportsPause);
  if (code === 'starts-soon' || code === 'start-blocked')
    return state !== 'approved' || isFollowed(store, entry, { run, kind: 'note' }, isStartForecast);
  return false;
}

function isFollowed(
  store: Store,
  { sequence }: TimelineEntry,
  query: TimelineQuery,
  replaces: (later: TimelineEntry) => boolean,
): boolean {
  return store.listTimeline({ ...query, after: sequence }).some(replaces);
}

function isStartForecast({ says }: TimelineEntry): boolean {
  return START_FORECASTS.includes(says?.[0]?.code ?? '');
}

export function isReportReminder({ says }: TimelineEntry): boolean {
  return says?.[0]?.code === 'incident-report-reminder';
}

export function isAlertReminder({ says }: TimelineEntry): boolean {
  return says?.[0]?.code === 'reminder';
}

/** Such a message is in the channel, far from the incident's card. */
export function asksForAcknowledgment(entry: TimelineEntry): boolean {
  const [payload] = entry.says ?? [];
  if (payload?.code === 'reachable') return payload.mentions === true;
  return payload?.code === 'relapse' || isAlertReminder(entry);
}

/** A pause or its reminder. A resume that is refused only answers the user who has just asked for it. */
export function reportsPause({ kind, run, says = [] }: TimelineEntry): boolean {
  if (kind === 'run-paused') return !says.some(({ code }) => code === 'not-resumed');
  return kind === 'watch-said' && run !== null && says.some((event) => 'mentions' in event);
}
