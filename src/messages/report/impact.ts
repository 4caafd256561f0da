/** "Impact" in a report: what became of the instances, the API and the members, and for about how long. */
import { toInstanceGroup } from '../../domain/cluster/impact.ts';
import { toInstanceLabel } from '../../domain/cluster/instances.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import type { ProblemKind } from '../../domain/diagnosis/problem-sources.ts';
import { findImpact } from '../../domain/incident/incident-impact.ts';
import { listDowntimes, type InstanceDowntime } from '../../domain/incident/instance-downtime.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import {
  buildSwimlanes,
  findOutages,
  getMemberDowntime,
  getOutageDuration,
  isDowntime,
  measureGaps,
  type Outage,
  type Swimlane,
} from '../../domain/incident/swimlanes.ts';
import { listUnplannedOutages } from '../../domain/incident/unplanned-outages.ts';
import { isHostDown } from '../../domain/problems/sightings.ts';
import { expectedDowntime } from '../../domain/run/downtime.ts';
import { movesInstances } from '../../domain/run/instance-causes.ts';
import type { Run } from '../../domain/run/run.ts';
import { MINUTE_MS, type DurationRange } from '../../domain/time/units.ts';
import { capitalize, inflect, listTruncated } from '../../text/grammar.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import { formatInstanceFate, formatPastCondition } from '../impact.ts';
import { formatComparisonSummary } from '../runs/comparison.ts';
import { formatMeasuredDowntime } from '../runs/downtime.ts';
import { getPossibleDowntime, groupDowntimes, listStorageFailures } from './instances.ts';
import { formatRoundedDuration, formatRoundedRange, isSameLength } from './rounding.ts';

const MAX_GROUPS = 3;
const DATABASE_DISK_KINDS: ReadonlySet<ProblemKind> = new Set(['disk-low', 'disk-read-only']);

export function listIncidentImpact(subject: ReportSubject): readonly string[] {
  const lanes = buildSwimlanes(subject);
  const downtimes = listDowntimes(subject.record.instances, subject.knownUntil);
  const sentences = [
    ...listStoppedInstances(subject, downtimes),
    ...listStorageEffect(subject),
    ...listDatabaseEffect(subject),
    ...listApiSentences(subject, lanes),
    ...listRunningInstances(subject, downtimes),
    ...listCutOffHost(subject, lanes, downtimes),
    ...subject.runs.flatMap((run) => formatInstanceFate(run) ?? []),
    ...listGap(subject),
  ];
  return [...new Set(sentences)];
}

export function listRunImpact(subject: ReportSubject, run: Run): readonly string[] {
  if (run.startedAt === null) return ['The run has not started, so it has changed nothing.'];
  const downtimes = listDowntimes(subject.record.instances, subject.knownUntil);
  const lanes = buildSwimlanes(subject);
  const unseen = lanes.filter(({ segments }) => segments.at(-1)?.state === 'unknown').map(({ member }) => member);
  return [
    ...(downtimes.length > 0 ? listStoppedInstances(subject, downtimes) : [formatUninterrupted(subject, run)]),
    ...listImpairedHosts(subject, run),
    ...[formatInstanceFate(run) ?? []].flat(),
    ...listRunDowntime(subject, run, lanes),
    ...listUncountedHosts(subject),
    ...(unseen.length === 0 ? [] : [`${listTruncated(unseen)} may be out of service: no probe has shown otherwise.`]),
  ];
}

/** The timeline still has a failed comparison after a retry has replaced the step's result. */
function listImpairedHosts({ entries }: ReportSubject, { id }: Run): readonly string[] {
  const sentences = entries
    .flatMap(({ entry }) => (entry.run === id ? (entry.says ?? []) : []))
    .flatMap((event) =>
      event.code === 'step-settled' && event.note.code === 'compared' && event.note.comparison.fault !== null
        ? `On ${event.member}, ${formatComparisonSummary(event.note.comparison)}. The downtime does not include that.`
        : [],
    );
  return [...new Set(sentences)];
}

/** A run measures only the interruptions that its own steps cause. */
function listUncountedHosts(subject: ReportSubject): readonly string[] {
  const lost = listUnplannedOutages(subject).filter(({ state }) => state === 'unreachable' || state === 'stopped');
  const members = listTruncated([...new Set(lost.map(({ member }) => member))]);
  if (lost.length === 0) return [];
  return [`The outage of ${members} was not planned, and may have taken more instances down than are listed here.`];
}

function listRunDowntime(subject: ReportSubject, run: Run, lanes: readonly Swimlane[]): readonly string[] {
  const measured = formatMeasuredDowntime(run);
  if (measured !== null) return [measured];
  if ((expectedDowntime(run.plan) ?? 'none') === 'none') return listApiSentences(subject, lanes);
  return [...listMembers(subject, lanes), 'The downtime of the cluster API was not measured.'];
}

function formatUninterrupted({ instanceRecord }: ReportSubject, run: Run): string {
  const isKnown = movesInstances(run.plan) ? instanceRecord !== undefined : run.plan.instancesStopped === 0;
  if (!isKnown) return 'The effect on instances was not recorded.';
  return run.state === 'succeeded'
    ? 'The run interrupted no instance.'
    : 'The run was not seen to interrupt an instance.';
}

function formatLength(duration: DurationRange): string {
  return formatRoundedRange(duration) ?? 'an unknown time';
}

function formatNames(downtimes: readonly InstanceDowntime[]): string {
  return formatInstanceNames(toInstanceGroup(downtimes.map(({ name }) => toInstanceLabel(name))));
}

function listStoppedInstances({ record }: ReportSubject, downtimes: readonly InstanceDowntime[]): readonly string[] {
  const formatOwnLength = (downtime: InstanceDowntime): string => formatLength(getPossibleDowntime(downtime));
  const groups = groupDowntimes(
    downtimes.filter(({ condition }) => condition !== 'unmanaged'),
    formatOwnLength,
  );
  const sentences = groups.slice(0, MAX_GROUPS).map((group) => {
    const [first] = group;
    return `${formatNames(group)} ${formatPastCondition(first.condition, group.length)} for ${formatOwnLength(first)}.`;
  });
  if (groups.length > MAX_GROUPS) sentences.push('The table lists more instances.');
  if (record.unlisted.length > 0)
    sentences.push(`The instances on ${listTruncated(record.unlisted)} ${formatPastCondition('unknown', 2)}.`);
  return sentences;
}

function listStorageEffect(subject: ReportSubject): readonly string[] {
  return listStorageFailures(subject).map(({ users, effect, duration }) => {
    const length = formatRoundedRange(duration);
    return `${capitalize(users)} ${effect}${length === null ? '' : ` for ${length}`}.`;
  });
}

/** A probe writes nothing, so it cannot see that requests fail for this reason. */
function listDatabaseEffect({ record }: ReportSubject): readonly string[] {
  const failed = record.problems.filter(({ kind, wasAlert }) => wasAlert && DATABASE_DISK_KINDS.has(kind));
  const members = [...new Set(failed.flatMap(({ member }) => member ?? []))].toSorted();
  if (members.length === 0) return [];
  return [`Requests that write to the database may have hung or failed on ${listTruncated(members)}.`];
}

function listRunningInstances(subject: ReportSubject, downtimes: readonly InstanceDowntime[]): readonly string[] {
  const { entries, onset, record, runs } = subject;
  if (downtimes.length === 0 && record.unlisted.length === 0) {
    if (runs.some((run) => formatInstanceFate(run) !== null) || listStorageEffect(subject).length > 0) return [];
    const wasProbed = onset !== null || entries.some(({ entry }) => findImpact(entry) !== undefined);
    return [wasProbed ? 'No instance was found to be down.' : 'The effect on instances was not recorded.'];
  }
  const running = downtimes.filter(({ condition }) => condition === 'unmanaged');
  return [
    ...(running.length === 0 ? [] : [formatUnmanaged(running, downtimes)]),
    ...(record.isPartial === true ? ['More instances were affected than the timeline names.'] : []),
  ];
}

/**
 * An instance cannot be managed for as long as its member is out of service, so it needs no figure of its own. Next to
 * instances that were down for a different time, the reader would take theirs.
 */
function formatUnmanaged(running: readonly InstanceDowntime[], all: readonly InstanceDowntime[]): string {
  const range = running.reduce(
    ({ least, most }, { duration }) => ({
      least: Math.min(least, duration.least),
      most: Math.max(most, duration.most),
    }),
    { least: Infinity, most: 0 },
  );
  const differs = all.some(({ condition, duration }) => condition !== 'unmanaged' && !isSameLength(duration, range));
  const length = differs ? formatRoundedRange(range) : null;
  return `${formatNames(running)} ${formatPastCondition('unmanaged', running.length)}${length === null ? '' : ` for ${length}`}.`;
}

/** Lockstep 0.7.0 and earlier did not record a host's uptime, so there its instances show that it has not stopped. */
function listCutOffHost(
  { record }: ReportSubject,
  lanes: readonly Swimlane[],
  downtimes: readonly InstanceDowntime[],
): readonly string[] {
  const hasKeptRunning = downtimes.every(({ condition, isOngoing }) => condition === 'unmanaged' && !isOngoing);
  // With a second member out of service, the instances may be those of that member.
  const isAlone = lanes.filter(({ segments }) => segments.some(isDowntime)).length === 1;
  const isImplied = downtimes.length > 0 && hasKeptRunning && isAlone;
  const cutOff = record.problems.filter(
    (problem) => isHostDown(problem) && (problem.host === undefined ? isImplied : problem.host === 'kept-running'),
  );
  const hosts = [...new Set(cutOff.flatMap(({ member }) => member ?? []))];
  if (hosts.length === 0) return [];
  const their = inflect(hosts.length, 'its', 'their');
  return [`${listTruncated(hosts)} did not restart, but users may have been unable to reach ${their} instances.`];
}

function listApiSentences(subject: ReportSubject, lanes: readonly Swimlane[]): readonly string[] {
  const isObserved = lanes.some(({ segments }) =>
    segments.some(({ state, isUnrelated }) => state !== 'unknown' && isUnrelated !== true),
  );
  if (!isObserved) return ['Downtime is unknown, because no member was observed.'];
  const outages = findOutages(lanes).filter(({ whole }) => whole);
  if (outages.length === 0) return [...listMembers(subject, lanes), 'Monitoring saw no outage of the cluster API.'];
  const total = getOutageDuration(outages, subject.gaps);
  const longer = lanes.filter((lane) => !isSameLength(getMemberDowntime(lane, subject.gaps), total));
  return [formatTotalOutage(subject, lanes, outages), ...listMembers(subject, longer)];
}

function listSegmentsDuring(lanes: readonly Swimlane[], outages: readonly Outage[]): readonly Swimlane['segments'][] {
  return lanes.map(({ segments }) =>
    segments.filter(({ from, to }) => outages.some((outage) => from < outage.to && to > outage.from)),
  );
}

/** Members that Lockstep cannot reach may keep the API up, but one of three or more cannot if the others have no quorum. */
export function isOutageCertain(
  { states }: ReportSubject,
  lanes: readonly Swimlane[],
  outages: readonly Outage[],
): boolean {
  const during = listSegmentsDuring(lanes, outages);
  const unreachable = during.filter((segments) => segments.some(({ state }) => state === 'unreachable'));
  const sequences = new Set(during.flat().map(({ sequence }) => sequence));
  const hadNoQuorum = states.some(({ sequence, finding }) => finding === 'quorum-lost' && sequences.has(sequence));
  return unreachable.length === 0 || (unreachable.length === 1 && lanes.length >= 3 && hadNoQuorum);
}

function formatTotalOutage(subject: ReportSubject, lanes: readonly Swimlane[], outages: readonly Outage[]): string {
  const during = listSegmentsDuring(lanes, outages);
  const length = formatLength(getOutageDuration(outages, subject.gaps));
  if (during.every((segments) => segments.length > 0 && segments.every(({ state }) => state === 'unreachable')))
    return `Lockstep could not reach any member for ${length}.`;
  const isCertain = isOutageCertain(subject, lanes, outages);
  const isAllKnown = during.every((segments) => segments.some(({ state }) => state !== 'unknown'));
  const state = `${isCertain ? 'down' : 'down or unreachable'}${isAllKnown ? '' : ' on all observed members'}`;
  const [first, ...others] = outages;
  if (
    first?.isStartObserved === false &&
    first.isEndObserved &&
    others.length === 0 &&
    first.to - first.from < MINUTE_MS
  )
    return `The cluster API was already ${state} at the first probe, and came back less than a minute later.`;
  return `The cluster API was ${state} for ${length}.`;
}

function listMembers({ gaps }: ReportSubject, lanes: readonly Swimlane[]): readonly string[] {
  const affected = lanes
    .filter(({ segments }) => segments.some(isDowntime))
    .map((lane) => ({ lane, duration: getMemberDowntime(lane, gaps) }))
    .toSorted((a, b) => b.duration.least - a.duration.least)
    .map(({ lane, duration }) => ({
      member: lane.member,
      predicate: `${formatMemberState(lane)} for ${formatLength(duration)}`,
    }));
  const groups = groupBy(affected, ({ predicate }) => predicate);
  const sentences = groups.slice(0, MAX_GROUPS).map((group) => {
    const names = listTruncated(group.map(({ member }) => member).toSorted());
    return `${names} ${inflect(group.length, 'was', 'were')} ${group[0]?.predicate ?? ''}.`;
  });
  return groups.length > MAX_GROUPS ? [...sentences, 'The details list more members.'] : sentences;
}

function formatMemberState({ segments }: Swimlane): string {
  const states = new Set(segments.filter(isDowntime).map(({ state }) => state));
  if (states.has('unreachable')) return states.size === 1 ? 'unreachable' : 'unreachable or out of service';
  return states.size === 1 && states.has('waiting') ? 'running but unable to serve requests' : 'out of service';
}

function listGap({ gaps, range }: ReportSubject): readonly string[] {
  const gapMs = range === null ? 0 : measureGaps(gaps, range);
  if (gapMs === 0) return [];
  return [`There was no probe for ${formatRoundedDuration(gapMs)}, so the state during that time is unknown.`];
}
