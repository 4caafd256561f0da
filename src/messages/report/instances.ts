/** The report's tables of instances: how they were affected, for how long, and at what risk to their data. */
import { IMPACT_GROUPS } from '../../domain/cluster/impact.ts';
import { toInstanceLabel } from '../../domain/cluster/instances.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import type { ProblemKind } from '../../domain/diagnosis/problem-sources.ts';
import { type InstanceDowntime, listDowntimes } from '../../domain/incident/instance-downtime.ts';
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { measureRows } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { listUnplannedOutages } from '../../domain/incident/unplanned-outages.ts';
import { isHostDown } from '../../domain/problems/sightings.ts';
import type { DurationRange } from '../../domain/time/units.ts';
import { capitalize, listTruncated } from '../../text/grammar.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import { formatPastCondition } from '../impact.ts';
import { type Block, table } from './blocks.ts';
import { formatDurationRange } from './common.ts';
import { formatRoundedRange, isNarrow } from './rounding.ts';

/** The folded part names all. */
const MAX_NAMES = 20;

export function buildInstanceTable(subject: ReportSubject): readonly Block[] {
  const assessRisk = createRiskAssessor(subject);
  const formatCells = (downtime: InstanceDowntime): readonly string[] => [
    formatDowntime(downtime, formatRoundedRange),
    assessRisk(downtime),
  ];
  const downtimes = listDowntimes(subject.record.instances, subject.knownUntil);
  const rows = groupDowntimes(downtimes, (downtime) => formatCells(downtime).join()).map((group) => [
    listNames(group, MAX_NAMES),
    formatEffect(group),
    ...formatCells(group[0]),
  ]);
  const storage = listStorageFailures(subject).map(({ users, effect, duration }) => [
    capitalize(users),
    capitalize(effect),
    formatRoundedRange(duration) ?? 'unknown',
    'Writes may have been lost, and file systems may be damaged',
  ]);
  return table(['Instances', 'Effect', 'For how long', 'Risk to their data'], [...storage, ...rows]);
}

export function buildExactInstanceTable({ record, knownUntil }: ReportSubject): readonly Block[] {
  const formatExact = (downtime: InstanceDowntime): string => formatDowntime(downtime, formatDurationRange);
  const rows = groupDowntimes(listDowntimes(record.instances, knownUntil), formatExact).map((group) => [
    listNames(group, Infinity),
    formatEffect(group),
    formatExact(group[0]),
  ]);
  return table(['Instance', 'Effect', 'Duration'], rows);
}

function listNames(group: DowntimeGroup, limit: number): string {
  const names = group.slice(0, limit).map(({ name }) => toInstanceLabel(name));
  return names.join(', ') + (group.length > limit ? ` and ${group.length - limit} more` : '');
}

function formatEffect(group: DowntimeGroup): string {
  return capitalize(formatPastCondition(group[0].condition, group.length));
}

/** There is no lower bound for an instance that may have kept running. */
export function getPossibleDowntime({ condition, duration }: InstanceDowntime): DurationRange {
  return condition === 'unknown' && duration.most !== Infinity ? { ...duration, least: 0 } : duration;
}

/** The Impact has the member's outage, and a second, vaguer figure for it would read as another fact. */
function formatDowntime(downtime: InstanceDowntime, formatRange: (range: DurationRange) => string | null): string {
  const duration = getPossibleDowntime(downtime);
  const isMembersTime = downtime.condition === 'unmanaged' && !isNarrow(duration);
  return isMembersTime ? 'while the member was out of service' : (formatRange(duration) ?? 'unknown');
}

function createRiskAssessor(subject: ReportSubject): (downtime: InstanceDowntime) => string {
  const { record, run } = subject;
  const failed = new Set(
    listUnplannedOutages(subject).flatMap(({ member, state }) => (state === 'unreachable' ? member : [])),
  );
  const lostHosts = record.problems.filter(
    (problem) => problem.host === 'restarted' || (isHostDown(problem) && problem.host === undefined),
  );
  const lost = new Set<string | null>(lostHosts.map(({ member }) => member));
  return ({ condition, spans }) => {
    if (condition === 'duplicated') return 'Two copies can corrupt a shared disk';
    if (spans.some(({ member }) => failed.has(member))) return 'Unknown, because its host also had an unplanned outage';
    const unplanned = spans.filter(({ isByStep }) => isByStep !== true);
    if (run !== null || (spans.length > 0 && unplanned.length === 0)) return 'None observed';
    if (condition === 'unknown') return 'Unknown';
    if (condition === 'unmanaged') return 'None observed';
    // An older record does not say on which member an instance was.
    const wasOnLostHost = spans.length === 0 ? lost.size > 0 : unplanned.some(({ member }) => lost.has(member));
    return wasOnLostHost
      ? 'Unsaved writes may have been lost with the host'
      : 'Unknown, because the stop was not observed';
  };
}

export type DowntimeGroup = readonly [InstanceDowntime, ...InstanceDowntime[]];

/** Groups the instances with the same condition and the same key, worst and longest first. */
export function groupDowntimes(
  downtimes: readonly InstanceDowntime[],
  toKey: (downtime: InstanceDowntime) => string,
): readonly DowntimeGroup[] {
  const rank = ({ condition }: InstanceDowntime): number => IMPACT_GROUPS.indexOf(condition);
  const byName = downtimes.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return groupBy(byName, (downtime) => `${downtime.condition} ${toKey(downtime)}`)
    .flatMap(([first, ...others]): readonly DowntimeGroup[] => (first === undefined ? [] : [[first, ...others]]))
    .toSorted(([a], [b]) => rank(a) - rank(b) || b.duration.least - a.duration.least);
}

const STORAGE_KINDS: ReadonlySet<ProblemKind> = new Set(['pool-unavailable', 'space-low', 'ceph-unhealthy']);

export interface StorageFailure {
  /** Such as `instances that use the affected storage on m2`. */
  readonly users: string;
  readonly effect: string;
  readonly rows: readonly ProblemRow[];
  readonly duration: DurationRange;
}

/** The record counts an instance by its process, which goes on running while its storage fails. */
export function listStorageFailures(subject: ReportSubject): readonly StorageFailure[] {
  const failed = subject.record.problems.filter(({ kind, wasAlert }) => wasAlert && STORAGE_KINDS.has(kind));
  const rows = subject.problems.filter(({ kind }) => STORAGE_KINDS.has(kind));
  if (failed.length === 0 || failed.every(({ users }) => users?.count === 0)) return [];
  const members = [...new Set(failed.flatMap(({ member }) => member ?? []))].toSorted();
  const where = members.length === 0 ? '' : ` on ${listTruncated(members)}`;
  const names = [...new Set(failed.flatMap(({ users }) => users?.names ?? []))].toSorted();
  const areAllNamed = failed.every(({ users }) => users !== undefined && users.count === users.names.length);
  // Ceph's health does not say whether its clients were blocked.
  const isCertain = failed.every(({ kind }) => kind !== 'ceph-unhealthy');
  return [
    {
      users: areAllNamed
        ? `instances on the affected storage (${formatInstanceNames({ names: names.map(toInstanceLabel), count: names.length })})`
        : `instances that use the affected storage${where}`,
      effect: isCertain ? 'could not write' : 'may have been unable to write or to start',
      rows,
      duration: measureRows(subject, rows),
    },
  ];
}
