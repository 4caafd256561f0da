/** The report's tables of problems and of instance downtime. The caller escapes the text. */
import { groupBy } from '../../domain/common/group-by.ts';
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { toInstanceLabel } from '../../domain/cluster/instances.ts';
import { listDowntimes, type InstanceDowntime } from '../../domain/incident/instance-downtime.ts';
import { measureRow, type ProblemRow } from '../../domain/incident/problem-rows.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { IMPACT_GROUPS } from '../../domain/cluster/impact.ts';
import { MINUTE_MS, type DurationRange } from '../../domain/time/units.ts';
import { capitalize, listTruncated } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { formatRunAction } from '../cards/values.ts';
import { formatPastCondition } from '../impact.ts';
import { END_REASONS } from '../probe-changes.ts';
import { formatDurationRange, formatTimestamp } from './common.ts';

export interface ReportTable {
  readonly id: string;
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Returns the tables that have rows. Only an incident has any. */
export function buildIncidentTables(subject: ReportSubject): readonly ReportTable[] {
  if (subject.incident === null) return [];
  const problems = subject.problems.map((row) => [
    formatRowTitle(row),
    formatTimestamp(row.from, subject),
    row.end === null ? 'not ended' : formatTimestamp(row.end.at, subject),
    formatRowDuration(row, subject),
    formatRowEnd(row, subject),
  ]);
  const downtimes = listDowntimes(subject.record.instances, subject.knownUntil);
  const instances = groupDowntimes(downtimes, formatDowntime).map((group) => [
    group.map(({ name }) => toVisibleLine(toInstanceLabel(name))).join(', '),
    capitalize(formatPastCondition(group[0].condition, group.length)),
    formatDowntime(group[0]),
  ]);
  return [
    { id: 'problems', title: 'Problems', columns: ['Problem', 'Start', 'End', 'Duration', 'Ended by'], rows: problems },
    { id: 'instances', title: 'Instances', columns: ['Instance', 'Effect', 'Duration'], rows: instances },
  ].filter(({ rows }) => rows.length > 0);
}

const MAX_TITLE_LENGTH = 90;

/** Lockstep 0.6.0 and earlier stored long titles, with their details after a colon. */
export function shortenTitle(title: string): string {
  return truncate(toVisibleLine(title).replace(/(?<=.)[:;] .*|\.$/, ''), MAX_TITLE_LENGTH);
}

export function formatRowTitle({ title, members, sharesTitle }: ProblemRow): string {
  return toVisibleLine(sharesTitle === true && members.length > 0 ? `${title} (${listTruncated(members)})` : title);
}

/** A problem that was out of sight for longer than this before its end gets a range. */
const UNSEEN_MS = 5 * MINUTE_MS;

function formatRowDuration(row: ProblemRow, { knownUntil }: ReportSubject): string {
  const { from, end } = row;
  const most = measureRow(row, knownUntil);
  if (end === null) return `at least ${formatDuration(most)}`;
  if (end.at - end.lastSeenAt <= UNSEEN_MS) return `about ${formatDuration(most)}`;
  return formatDurationRange({ least: Math.max(0, end.lastSeenAt - from), most });
}

function formatRowEnd({ end, run }: ProblemRow, { incident }: ReportSubject): string {
  if (end === null) return incident?.resolved == null ? 'Still open' : 'Still open when the incident was resolved';
  if (run !== null) return `${capitalize(formatRunAction(run, 'ongoing'))} (run ${run.id})`;
  if (end.reason === 'cleared') return 'Went away, or was fixed outside Lockstep';
  if (end.reason === 'eased') return 'Eased to a warning';
  return end.reason === 'accepted' ? 'Accepted by an operator' : capitalize(END_REASONS[end.reason]);
}

/** There is no lower bound for an instance that may have kept running. */
export function getPossibleDowntime({ condition, duration }: InstanceDowntime): DurationRange {
  return condition === 'unknown' && duration.most !== Infinity ? { ...duration, least: 0 } : duration;
}

/** A second lower bound for a member's outage would read as another fact. */
function formatDowntime(downtime: InstanceDowntime): string {
  const duration = getPossibleDowntime(downtime);
  const isMembersTime = downtime.condition === 'unmanaged' && duration.most === Infinity;
  return isMembersTime ? 'While the member was out of service' : formatDurationRange(duration);
}

type Group = readonly [InstanceDowntime, ...InstanceDowntime[]];

/** Groups the instances with the same condition and the same text for its length, worst and longest first. */
export function groupDowntimes(
  downtimes: readonly InstanceDowntime[],
  formatLength: (downtime: InstanceDowntime) => string,
): readonly Group[] {
  const rank = ({ condition }: InstanceDowntime): number => IMPACT_GROUPS.indexOf(condition);
  const byName = downtimes.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return groupBy(byName, (downtime) => `${downtime.condition} ${formatLength(downtime)}`)
    .flatMap(([first, ...others]): readonly Group[] => (first === undefined ? [] : [[first, ...others]]))
    .toSorted(([a], [b]) => rank(a) - rank(b) || b.duration.least - a.duration.least);
}
