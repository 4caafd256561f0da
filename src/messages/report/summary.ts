/** The summary of an incident, for a reader who was not there: plain sentences with rounded times. The caller escapes the text. */
import { findStart } from '../../domain/incident/post-mortem.ts';
import { createStartFinder } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { buildSwimlanes, isDowntime } from '../../domain/incident/swimlanes.ts';
import { POOL_INTERVAL_MS } from '../../domain/observation/storage-facts.ts';
import { plural } from '../../text/grammar.ts';
import { formatMinutes } from '../../text/time.ts';
import { listCourse } from './course.ts';
import { listFixes } from './fix.ts';
import { listImpactSentences } from './impact.ts';
import { formatNote, selectNotes, type TimedText } from './notes.ts';
import { formatMinute, isWithinAMinute } from './rounding.ts';
import { formatDateline } from './title.ts';

export interface IncidentSummary {
  readonly dateline: string;
  readonly impact: string;
  /** What happened, with one item for each minute in which something did. */
  readonly course: readonly { readonly time: string; readonly text: string }[];
  readonly fix: readonly string[];
  readonly accuracy: string;
}

/** Returns null for a report that is not about an incident. */
export function buildIncidentSummary(subject: ReportSubject): IncidentSummary | null {
  const { incident } = subject;
  if (incident === null) return null;
  const start = findStart(subject, incident);
  const formatTime = (at: number): string => formatMinute(at, start);
  const fixes = listFixes(subject, incident, formatTime);
  const { notes, omitted } = selectNotes(subject);
  const repairedFrom = Math.min(...fixes.map(({ at }) => at));
  const earlyNotes = notes.filter(({ at, isSummary }) => at < repairedFrom && !isSummary);
  const lateNotes = notes.filter((note) => !earlyNotes.includes(note));
  const course = [
    ...listCourse(subject, incident, formatTime),
    ...earlyNotes.map((note) => ({ at: note.at, text: formatNote(note, null) })),
  ];
  const fix = [...fixes, ...lateNotes.map((note) => ({ at: note.at, text: formatNote(note, formatTime(note.at)) }))];
  return {
    dateline: formatDateline(subject, incident),
    impact: listImpactSentences(subject, incident).join(' '),
    course: joinByMinute(sortByTime(course), formatTime),
    fix: [
      ...new Set(sortByTime(fix).map(({ text }) => text)),
      ...(omitted === 0 ? [] : [`The log has ${plural(omitted, 'more note')}.`]),
    ],
    accuracy: formatAccuracy(subject),
  };
}

function sortByTime(items: readonly TimedText[]): readonly TimedText[] {
  return items.toSorted((a, b) => (a.at === b.at ? 0 : a.at - b.at));
}

function joinByMinute(items: readonly TimedText[], formatTime: (at: number) => string): IncidentSummary['course'] {
  const texts = new Map<string, readonly string[]>();
  for (const { at, text } of items) texts.set(formatTime(at), [...(texts.get(formatTime(at)) ?? []), text]);
  return [...texts].map(([time, sentences]) => ({ time, text: sentences.join(' ') }));
}

function formatAccuracy(subject: ReportSubject): string {
  const { problems } = subject;
  const downtimes = buildSwimlanes(subject)
    .flatMap(({ segments }) => segments.filter(isDowntime))
    .toSorted((a, b) => a.from - b.from);
  const [first] = problems;
  if (first === undefined && downtimes.length === 0) return 'Times show when each event was recorded.';
  const isStartKnown =
    downtimes[0]?.isStartObserved === true || (first !== undefined && createStartFinder(subject)(first) !== null);
  if (!isStartKnown) return 'No probe shows when the problem began, so it may be older than these times suggest.';
  const delayMs = [
    ...downtimes.flatMap(({ earliest, from, until, to, isEndObserved }) => [
      from - earliest,
      isEndObserved ? to - until : 0,
    ]),
    ...problems.map(({ end }) => (end === null ? 0 : end.at - end.lastSeenAt)),
    problems.some(({ kind }) => kind === 'space-low') ? POOL_INTERVAL_MS : 0,
  ].reduce((longest, delay) => Math.max(longest, delay), 0);
  return isWithinAMinute(delayMs)
    ? 'Times come from probes, and are accurate to about a minute.'
    : `Times come from probes, which saw some changes up to about ${formatMinutes(delayMs)} late.`;
}
