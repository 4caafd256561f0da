/** "Impact" in a report's summary: what became of the instances, the API and the members, and for about how long. */
import { toInstanceGroup } from '../../domain/cluster/impact.ts';
import { toInstanceLabel } from '../../domain/cluster/instances.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import type { ProblemKind } from '../../domain/diagnosis/problem-sources.ts';
import { findImpact } from '../../domain/incident/incident-impact.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { listDowntimes, type InstanceDowntime } from '../../domain/incident/instance-downtime.ts';
import { listRemovedMembers } from '../../domain/incident/post-mortem.ts';
import { measureRows } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import {
  buildSwimlanes,
  findOutages,
  getMemberDowntime,
  getOutageDuration,
  isDowntime,
  isLastSeenDown,
  measureGaps,
  type Outage,
  type Swimlane,
} from '../../domain/incident/swimlanes.ts';
import { isHostDown } from '../../domain/problems/sightings.ts';
import { MINUTE_MS, type DurationRange } from '../../domain/time/units.ts';
import { inflect, listTruncated } from '../../text/grammar.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import { formatInstanceFate, formatPastCondition, formatStillDown } from '../impact.ts';
import { getPossibleDowntime, groupDowntimes } from './problems.ts';
import { formatRoundedDuration, formatRoundedRange, isSameLength } from './rounding.ts';

const MAX_GROUPS = 3;
const STORAGE_KINDS: ReadonlySet<ProblemKind> = new Set(['pool-unavailable', 'space-low', 'ceph-unhealthy']);
const DATABASE_DISK_KINDS: ReadonlySet<ProblemKind> = new Set(['disk-low', 'disk-read-only']);

export function listImpactSentences(subject: ReportSubject, incident: Incident): readonly string[] {
  const lanes = buildSwimlanes(subject);
  const downtimes = listDowntimes(subject.record.instances, subject.knownUntil);
  const sentences = [
    ...listStoppedInstances(subject, downtimes),
    ...listStorageEffect(subject),
    ...listDatabaseEffect(subject),
    ...listApiSentences(subject, lanes),
    ...listRunningInstances(subject, downtimes),
    ...listCutOffHost(subject, lanes, downtimes),
    ...listMissingMembers(subject, incident, lanes),
    ...listMissingInstances(incident, downtimes),
    ...subject.runs.flatMap((run) => formatInstanceFate(run) ?? []),
    ...listGap(subject),
  ];
  return [...new Set(sentences)];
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
  if (groups.length > MAX_GROUPS) sentences.push('The details list more instances.');
  if (record.unlisted.length > 0)
    sentences.push(`The instances on ${listTruncated(record.unlisted)} ${formatPastCondition('unknown', 2)}.`);
  return sentences;
}

/** The record counts an instance by its process, which goes on running while its storage fails. */
function listStorageEffect(subject: ReportSubject): readonly string[] {
  const failed = subject.record.problems.filter(({ kind, wasAlert }) => wasAlert && STORAGE_KINDS.has(kind));
  if (failed.length === 0) return [];
  const members = [...new Set(failed.flatMap(({ member }) => member ?? []))].toSorted();
  const where = members.length === 0 ? '' : ` on ${listTruncated(members)}`;
  // Ceph's health does not say whether its clients were blocked.
  const isCertain = failed.every(({ kind }) => kind !== 'ceph-unhealthy');
  const effect = isCertain ? 'could not write' : 'may have been unable to write or to start';
  const rows = subject.problems.filter(({ kind }) => STORAGE_KINDS.has(kind));
  const length = rows.length === 0 ? null : formatRoundedRange(measureRows(subject, rows));
  return [`Instances that use the affected storage${where} ${effect}${length === null ? '' : ` for ${length}`}.`];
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

/** A silent host is called down, until its instances show that it has not stopped. */
function listCutOffHost(
  { record }: ReportSubject,
  lanes: readonly Swimlane[],
  downtimes: readonly InstanceDowntime[],
): readonly string[] {
  const [lane, other] = lanes.filter(({ segments }) => segments.some(isDowntime));
  // With a second member out of service, the instances may be those of that member.
  if (lane === undefined || other !== undefined || downtimes.length === 0) return [];
  const wasCalledDown = record.problems.some((problem) => problem.member === lane.member && isHostDown(problem));
  const hasKeptRunning = downtimes.every(({ condition, isOngoing }) => condition === 'unmanaged' && !isOngoing);
  if (!wasCalledDown || !hasKeptRunning) return [];
  return [
    `${lane.member} did not restart, so it was probably cut off from the network.`,
    'Users may have been unable to reach its instances.',
  ];
}

function listMissingInstances({ resolved }: Incident, downtimes: readonly InstanceDowntime[]): readonly string[] {
  if (resolved !== null) return [formatStillDown(downtimes) ?? []].flat();
  const affected = downtimes.filter(({ isOngoing }) => isOngoing);
  if (affected.length === 0) return [];
  return [`${formatNames(affected)} ${inflect(affected.length, 'was', 'were')} still affected at the last probe.`];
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

function listMissingMembers(
  subject: ReportSubject,
  { cluster, resolved }: Incident,
  lanes: readonly Swimlane[],
): readonly string[] {
  const removed = listRemovedMembers(subject.runs);
  const missing = lanes
    .filter(isLastSeenDown)
    .map(({ member }) => member)
    .filter((member) => !removed.includes(`${cluster}/${member}`));
  if (missing.length === 0) return [];
  const names = listTruncated(missing);
  return resolved === null
    ? [`${names} ${inflect(missing.length, 'has', 'have')} not been seen back in service yet.`]
    : [`${names} had not been seen back in service when the incident was resolved.`];
}

function listGap({ gaps, range }: ReportSubject): readonly string[] {
  const gapMs = range === null ? 0 : measureGaps(gaps, range);
  if (gapMs === 0) return [];
  return [`There was no probe for ${formatRoundedDuration(gapMs)}, so the state during that time is unknown.`];
}
