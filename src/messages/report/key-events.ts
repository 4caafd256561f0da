/** Selects the key events for the report of a cluster's timeline. The caller escapes the text. */
import { isHealthyKind } from '../../domain/finding/finding.ts';
import { mayExplainIncident } from '../../domain/incident/post-mortem.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { type TimelineEntry, type TimelineKind, isByLockstep } from '../../domain/timeline/timeline.ts';
import { listStoryEvents, type StoryEvent } from '../story/events.ts';

const MAX_KEY_EVENTS = 12;
/** Most important first. Any other kind ranks last, as does a warning. */
const KEY_KINDS: readonly (readonly TimelineKind[])[] = [
  [
    'incident-opened',
    'incident-reopened',
    'incident-resolved',
    'approval-given',
    'run-paused',
    'run-stale',
    'run-ended',
  ],
  ['watch-said', 'incident-lead'],
  ['incident-acknowledged', 'approval-asked', 'run-resumed'],
  ['note'],
  ['incident-mitigated', 'incident-worsened', 'rejected', 'expired', 'revision-changed'],
  ['finding-appeared', 'member-state'],
];

/** Keeps the first event, the last, the first fault and the most important others. Ties go to those nearest to an end. */
export function selectKeyEvents({ entries, runs }: ReportSubject): { events: readonly StoryEvent[]; omitted: number } {
  const all = listStoryEvents(
    entries.map(({ entry }) => entry),
    runs,
  );
  const events = all.filter(({ entry }) => !isHealthyKind(entry.finding) && !isOwnNote(entry));
  const detected = events.find(({ entry }) =>
    mayExplainIncident(entry.kind === 'watch-said' ? { ...entry, kind: 'finding-appeared' } : entry),
  );
  // The opening of the incident by monitoring would repeat the detection.
  const isRepetition = ({ entry }: StoryEvent): boolean =>
    detected?.entry.kind === 'watch-said' && entry.kind === 'incident-opened' && isByLockstep(entry);
  const distinct = events.filter((event) => !isRepetition(event));
  const ranked = distinct.map((event, index) => {
    const distance = Math.min(index, distinct.length - 1 - index);
    const isWarning = event.entry.says?.some(({ code }) => code === 'warning' || code === 'offer') === true;
    const tier = isWarning ? -1 : KEY_KINDS.findIndex((kinds) => kinds.includes(event.entry.kind));
    const rank = tier === -1 ? KEY_KINDS.length : tier;
    return { event, distance, rank: distance === 0 || event === detected ? -1 : rank };
  });
  const kept = ranked.toSorted((a, b) => a.rank - b.rank || a.distance - b.distance).slice(0, MAX_KEY_EVENTS);
  return {
    events: ranked.filter((one) => kept.includes(one)).map(({ event }) => event),
    omitted: all.length - kept.length,
  };
}

/** Lockstep's own notes hold log excerpts, housekeeping, and the impact, which has its own sentence. */
function isOwnNote({ kind, actor }: TimelineEntry): boolean {
  return kind === 'note' && actor === 'lockstep';
}
