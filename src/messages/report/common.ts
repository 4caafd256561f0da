/**
 * Words that all formats share: times, what kind of thing an entry is, when it was really known and what became of it, how a run
 * ended, what an incident took. Pure; escapes nothing: each format escapes in its own way.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { formatDuration } from '../time.ts';
import type { Incident, Attribution } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import type { OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import type { MemberState, TimelineEntry, TimelineKind } from '../../domain/timeline/timeline.ts';
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import { formatStepNote as noteWords } from '../runs/step.ts';
import { formatEntryNumbers } from '../entries.ts';
import type { DurationRange } from '../../domain/incident/swimlanes.ts';
import type { ReportSubject, TimeRange } from '../../domain/incident/report-subject.ts';
import { isoTime, shortTime } from '../cards/values.ts';

export const STATE_LABELS: Readonly<Record<MemberState, string>> = {
  serving: 'serving',
  waiting: 'waiting',
  'crash-looping': 'crash-looping',
  stopped: 'stopped',
  patched: 'patched',
  unreachable: 'unreachable',
  unknown: 'unknown',
};

/** Groups of kinds that a reader picks by. */
export const KIND_GROUPS = ['incident', 'finding', 'member', 'run', 'approval', 'step', 'note', 'other'] as const;
export type KindGroup = (typeof KIND_GROUPS)[number];

const GROUP_BY_KIND: Readonly<Record<TimelineKind, KindGroup>> = {
  'finding-appeared': 'finding',
  'finding-cleared': 'finding',
  'status-read': 'other',
  'plan-drafted': 'run',
  'plan-refused': 'run',
  'approval-asked': 'approval',
  'approval-given': 'approval',
  'approval-refused': 'approval',
  rejected: 'approval',
  expired: 'approval',
  'run-started': 'run',
  'run-stale': 'run',
  'step-started': 'step',
  'step-done': 'step',
  'step-failed': 'step',
  'step-unknown': 'step',
  verified: 'run',
  'verify-failed': 'run',
  'run-paused': 'run',
  'run-resumed': 'run',
  'run-ended': 'run',
  'abort-asked': 'run',
  'lockstep-started': 'other',
  'incident-opened': 'incident',
  'incident-acknowledged': 'incident',
  'incident-mitigated': 'incident',
  'incident-resolved': 'incident',
  'incident-reopened': 'incident',
  'incident-lead': 'incident',
  'incident-worsened': 'incident',
  'member-state': 'member',
  'not-seen': 'other',
  'revision-changed': 'member',
  'watch-said': 'other',
  note: 'note',
};

/** A kind that an older or newer version wrote counts as another. */
export function getKindGroup(kind: TimelineKind): KindGroup {
  const groups: Readonly<Record<string, KindGroup>> = GROUP_BY_KIND;
  return groups[kind] ?? 'other';
}

/** Whether all of it is of one day of UTC. */
export function isOneDay(range: TimeRange | null): boolean {
  return range !== null && isSameDay(range.from, range.to);
}

function isSameDay(first: number, second: number): boolean {
  return isoTime(first).slice(0, 10) === isoTime(second).slice(0, 10);
}

export function formatReportTitle({ kind, name, incident, cluster }: ReportSubject): string {
  switch (kind) {
    case 'incident':
      return `Post-incident report ${name}${incident === null ? '' : ` on ${incident.cluster}: ${toVisibleLine(incident.title)}`}`;
    case 'run':
      return `Report of run ${name}${cluster === null ? '' : ` on ${cluster}`}`;
    case 'cluster':
      return `Report of cluster ${name}`;
    case 'everything':
      return 'Report of everything on record';
    default:
      return assertNever(kind);
  }
}

export function formatReportRange({ entries, range }: ReportSubject): string {
  if (range === null) return 'No entries.';
  const count = entries.length === 1 ? 'One entry' : `${entries.length} entries`;
  return `${count} from ${shortTime(range.from)} to ${shortTime(range.to)} (${formatDuration(range.to - range.from)}).`;
}

/** `not so yet at 01:15:30Z`, `recorded 5 min later`. */
export function listEntryAnnotations({ entry, lateMs, correctedBy }: OrderedEntry): readonly string[] {
  return [
    ...(entry.since === undefined ? [] : [`not so yet at ${formatEarlierTime(entry.since, entry.happenedAt)}`]),
    ...(entry.includes === undefined ? [] : [`${formatEntryNumbers(entry.includes)} led to it`]),
    ...(lateMs === null ? [] : [`recorded ${formatDuration(lateMs)} later`]),
    ...(entry.corrects === undefined ? [] : [`corrects ${entry.corrects}`]),
    ...(correctedBy.length === 0 ? [] : [`corrected by ${correctedBy.join(', ')}`]),
  ];
}

function formatEarlierTime(at: number, later: number): string {
  return isSameDay(at, later) ? shortTime(at).slice(11) : shortTime(at);
}

/** What an entry says, as one line that can be shown. Every format shows exactly this. */
export function formatReportEntryText({ text }: Pick<TimelineEntry, 'text'>): string {
  return toVisibleLine(text);
}

/** `done in 4 s, exit 0: backup of 12 MB`. */
export function formatStepResult({
  state,
  startedAt,
  endedAt,
  exitCode,
  note,
  attempts,
}: Run['steps'][number]): string {
  const took = startedAt === null || endedAt === null ? '' : ` in ${formatDuration(endedAt - startedAt)}`;
  const exit = exitCode === null ? '' : `, exit ${exitCode}`;
  const tries = attempts > 1 ? `, sent ${attempts} times` : '';
  return `${state}${took}${exit}${tries}${note === null ? '' : `: ${toVisibleLine(noteWords(note))}`}`;
}

/** `rolled-back, 4 min, requested by …, approved by …`. */
export function formatReportRunSummary(run: Run): string {
  const { state, startedAt, endedAt, requesterDescribedAs, approvals } = run;
  const took = startedAt === null || endedAt === null ? '' : ` after ${formatDuration(endedAt - startedAt)}`;
  const decided = approvals.map(
    ({ decision, describedAs, at }) =>
      `${decision === 'approve' ? 'approved' : 'rejected'} by ${toVisibleLine(describedAs)} at ${shortTime(at)}`,
  );
  return [`${state}${took}`, `requested by ${toVisibleLine(requesterDescribedAs)}`, ...decided].join(', ');
}

/** Milestones of an incident: label and value. */
export function listIncidentMilestones(incident: Incident): readonly (readonly [label: string, value: string])[] {
  const since = (moment: Attribution | null): string =>
    moment === null
      ? 'not yet'
      : `${shortTime(moment.at)} by ${toVisibleLine(moment.by)}, ${formatDuration(moment.at - incident.opened.at)} after it was opened`;
  return [
    ['Opened', `${shortTime(incident.opened.at)} by ${toVisibleLine(incident.opened.by)}`],
    ['Acknowledged', since(incident.acknowledged)],
    ['Mitigated', since(incident.mitigated)],
    ['Resolved', since(incident.resolved)],
    ...(incident.reopens === 0 ? [] : [['Opened again', String(incident.reopens)] as const]),
  ];
}

/** One duration where it is known, else the two between which it lies. */
export function formatDurationRange({ least, most }: DurationRange): string {
  const [from, to] = [formatDuration(least), formatDuration(most)];
  if (from === to) return to;
  if (least < 1000) return `at most ${to}`;
  const [, count, unit] = /^(\d+) (\S+)$/.exec(from) ?? [];
  return unit !== undefined && to.endsWith(` ${unit}`) && to.split(' ').length === 2
    ? `${count ?? ''} to ${to}`
    : `${from} to ${to}`;
}
