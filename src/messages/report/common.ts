/**
 * Text shared by all report formats: time ranges, entry annotations, run outcomes and incident milestones. The
 * functions are pure and return unescaped text, because each format has its own escaping.
 */
import { toDisplayName } from '../../domain/common/person.ts';
import { isHealthyKind } from '../../domain/finding/finding.ts';
import { formatDuration, isoTime, shortTime } from '../../text/time.ts';
import type { Incident, Attribution } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import type { OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry, TimelineKind } from '../../domain/timeline/timeline.ts';
import type { MemberState } from '../../domain/cluster/member-state.ts';
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import { formatStepNote as noteWords } from '../runs/step.ts';
import { formatReportSaved } from '../incidents/lifecycle.ts';
import { formatEntryNumbers } from '../entries.ts';
import type { DurationRange } from '../../domain/time/units.ts';
import type { ReportSubject, TimeRange } from '../../domain/incident/report-subject.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

/** The stored state `waiting` covers every daemon that runs and serves no requests, such as one without a database. */
export const STATE_LABELS: Readonly<Record<MemberState, string>> = {
  serving: 'online',
  waiting: 'running, not serving',
  'crash-looping': 'crash-looping',
  stopped: 'stopped',
  patched: 'patched',
  unreachable: 'unreachable',
  unknown: 'unknown',
};

/** Categories of timeline entries that the reader of a report can filter by. */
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
  'incident-deescalated': 'incident',
  'member-state': 'member',
  'not-seen': 'other',
  'revision-changed': 'member',
  'watch-said': 'other',
  note: 'note',
};

/** Returns the category of an entry kind. Unknown kinds, written by another Lockstep version, map to `other`. */
export function getKindGroup(kind: TimelineKind): KindGroup {
  const groups: Readonly<Record<string, KindGroup>> = GROUP_BY_KIND;
  return groups[kind] ?? 'other';
}

/** Returns the kind to show an entry as. "Healthy" is stored as a finding, but reports no problem. */
export function getDisplayKind({ kind, finding }: TimelineEntry): TimelineKind {
  return isHealthyKind(finding) ? 'status-read' : kind;
}

/** Names for the entry kinds whose stored name would not be understood. */
const KIND_LABELS: Readonly<Partial<Record<TimelineKind, string>>> = {
  'watch-said': 'monitoring',
  'not-seen': 'monitoring gap',
  'status-read': 'status checked',
  'approval-asked': 'approval requested',
  'abort-asked': 'abort requested',
};

export function formatEntryKind(kind: TimelineKind): string {
  return KIND_LABELS[kind] ?? kind.replaceAll('-', ' ');
}

/** Returns true if the range is within a single UTC day. */
export function isOneDay(range: TimeRange | null): boolean {
  return range !== null && isSameDay(range.from, range.to);
}

/** Formats a timestamp, omitting the date if the report covers a single day. */
export function formatTimestamp(at: number, { range }: ReportSubject): string {
  return isOneDay(range) ? shortTime(at).slice(11) : shortTime(at);
}

function isSameDay(first: number, second: number): boolean {
  return isoTime(first).slice(0, 10) === isoTime(second).slice(0, 10);
}

export function formatActor(actor: string): string {
  return actor === 'lockstep' ? 'Lockstep' : toVisibleLine(toDisplayName(actor));
}

export function formatReportRange({ entries, range }: ReportSubject): string {
  if (range === null) return 'No entries.';
  const count = entries.length === 1 ? 'One entry' : `${entries.length} entries`;
  return `${count} from ${shortTime(range.from)} to ${shortTime(range.to)} (${formatDuration(range.to - range.from)}).`;
}

/** A report's log leaves out the text of its earlier saves, which its author has replaced. */
export function formatLogText({ says, text }: TimelineEntry): string {
  return says?.[0]?.code === 'incident-report' ? formatReportSaved(says[0].incident) : text;
}

/** Returns the annotations of an entry, such as `happened after 01:15:30Z` or `recorded 5 min later`. */
export function listEntryAnnotations({ entry, lateMs, correctedBy }: OrderedEntry): readonly string[] {
  return [
    ...(entry.since === undefined ? [] : [`happened after ${formatEarlierTime(entry.since, entry.happenedAt)}`]),
    ...(entry.includes === undefined ? [] : [`triggered by ${formatEntryNumbers(entry.includes)}`]),
    ...(lateMs === null ? [] : [`recorded ${formatDuration(lateMs)} later`]),
    ...(entry.corrects === undefined ? [] : [`corrects entry ${entry.corrects}`]),
    ...(correctedBy.length === 0 ? [] : [`corrected by ${correctedBy.join(', ')}`]),
  ];
}

function formatEarlierTime(at: number, later: number): string {
  return isSameDay(at, later) ? shortTime(at).slice(11) : shortTime(at);
}

/** Returns the text of an entry as one line, with control characters made visible. All formats show the same text. */
export function formatReportEntryText({ text }: Pick<TimelineEntry, 'text'>): string {
  return toVisibleLine(text);
}

/** Formats the result of a step, such as `done in 4 s, exit 0: backup of 12 MB`. */
export function formatStepResult(
  { state, startedAt, endedAt, exitCode, note, attempts }: Run['steps'][number],
  pkg: Packaging,
): string {
  const took = startedAt === null || endedAt === null ? '' : ` in ${formatDuration(endedAt - startedAt)}`;
  const exit = exitCode === null ? '' : `, exit ${exitCode}`;
  const tries = attempts > 1 ? `, ${attempts} attempts` : '';
  return `${state}${took}${exit}${tries}${note === null ? '' : `: ${toVisibleLine(noteWords(note, pkg))}`}`;
}

/** Summarizes a run, such as `succeeded after 4 min, requested by …, approved by …`. */
export function formatReportRunSummary(run: Run): string {
  const { state, startedAt, endedAt, requesterDescribedAs, approvals } = run;
  const took = startedAt === null || endedAt === null ? '' : ` after ${formatDuration(endedAt - startedAt)}`;
  const decided = approvals.map(
    ({ decision, describedAs, at }) =>
      `${decision === 'approve' ? 'approved' : 'rejected'} by ${toVisibleLine(toDisplayName(describedAs))} at ${shortTime(at)}`,
  );
  return [`${state}${took}`, `requested by ${toVisibleLine(toDisplayName(requesterDescribedAs))}`, ...decided].join(
    ', ',
  );
}

function formatMoment({ at, by }: Attribution): string {
  return `${shortTime(at)} ${by === 'lockstep' ? 'automatically' : `by ${toVisibleLine(by)}`}`;
}

/** Returns the milestones of an incident as label and value pairs. */
export function listIncidentMilestones(incident: Incident): readonly (readonly [label: string, value: string])[] {
  const since = (moment: Attribution | null): string =>
    moment === null
      ? incident.state === 'resolved'
        ? 'never'
        : 'not yet'
      : `${formatMoment(moment)}, ${formatDuration(moment.at - incident.opened.at)} after it was opened`;
  return [
    ['Opened', formatMoment(incident.opened)],
    ['Acknowledged', since(incident.acknowledged)],
    // An incident can go straight from open to resolved.
    ...(incident.mitigated === null && incident.state === 'resolved'
      ? []
      : [['Mitigated', since(incident.mitigated)] as const]),
    ['Resolved', since(incident.resolved)],
    ...(incident.reopens === 0 ? [] : [['Times reopened', String(incident.reopens)] as const]),
  ];
}

/** Formats a duration as a single value if it is known exactly, and otherwise as a range or a bound. */
export function formatDurationRange({ least, most }: DurationRange): string {
  if (most === Infinity) return least < 1000 ? 'an unknown time' : `at least ${formatDuration(least)}`;
  const [from, to] = [formatDuration(least), formatDuration(most)];
  if (from === to) return to;
  if (least < 1000) return `at most ${to}`;
  const [, count, unit] = /^(\d+) (\S+)$/.exec(from) ?? [];
  return unit !== undefined && to.endsWith(` ${unit}`) && to.split(' ').length === 2
    ? `${count ?? ''} to ${to}`
    : `${from} to ${to}`;
}
