/**
 * Judges a run's record of instances. Users may stop, restart, move and delete them meanwhile. An instance that has died,
 * or that the run's own step shut down, fails the run.
 */
import { groupCopies, readPlacement, toProcessName } from '../cluster/instances.ts';
import { type MemberName, memberNames } from '../common/ids.ts';
import type { InstanceChange } from '../timeline/run-details.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import { groupHistories, type InstanceHistory, isStoppedByUser, listOpenStops } from '../run/instance-record.ts';
import type { InstanceAtStart, InstanceEvidence, UnmetCondition } from './types.ts';

/**
 * - `autostarted`: it was not running, and the new daemon started it by itself.
 * - `died`: it has no process, and it has failed or no record shows that it was stopped or deleted.
 * - `unknown`: it has no process, and the records could not be read.
 * - `shut-down`: the daemon started it again by itself, so the step that stopped the daemon had ended it, or a reboot.
 */
type Outcome = InstanceChange | 'unchanged' | 'autostarted' | 'died' | 'unknown' | 'shut-down';

export interface InstanceOutcome {
  readonly name: string;
  /** Where it ran at the start, or where it was started. */
  readonly member: MemberName;
  readonly outcome: Outcome;
}

/** A card names only the first few. */
const MAX_NAMES = 10;

export function listInstancesAtStart({ members }: ClusterObservation): readonly InstanceAtStart[] {
  // Without a database, the last dump still lists the instances that were running.
  const dumped = members.flatMap(({ facts }) => facts?.autostart?.rows.map(toProcessName) ?? []);
  const recorded = new Set([...readPlacement(members).locations.keys(), ...dumped]);
  return members.flatMap(({ member, facts }) =>
    (facts?.instances?.running ?? []).map(({ pid, name }) => ({ member, pid, name, isRecorded: recorded.has(name) })),
  );
}

/** Returns what has become of each instance on the members whose processes were read, both at the start and now. */
export function traceInstances({ start, baseline, record, observation }: InstanceEvidence): readonly InstanceOutcome[] {
  const [histories, copies] = [groupHistories(record), groupCopies(observation.members)];
  const areRecordsRead = readPlacement(observation.members).stopped !== null;
  const trace = ({ name, member, isRecorded }: InstanceAtStart): Outcome => {
    const [history = [], runsOn] = [histories.get(name), memberNames(copies.get(name) ?? [])];
    // A later change on another member is that of a second copy.
    const ownLength = history.findLastIndex((change) => change.member === member) + 1;
    if (runsOn.includes(member)) return judgeRestart(history.slice(0, ownLength));
    if (runsOn.length > 0 && areRecordsRead) return 'moved';
    if (isStoppedByUser(history)) return 'stopped';
    if (history.at(-1)?.kind === 'deleted' && isRecorded) return 'deleted';
    return areRecordsRead ? 'died' : 'unknown';
  };
  const known = new Set(start.instances.map(({ name }) => name));
  return observation.members.flatMap(({ member, facts }) => {
    if (facts?.instances == null || !baseline.instances.some((entry) => entry.member === member)) return [];
    const earlier = start.instances.filter((instance) => instance.member === member);
    const added = facts.instances.running.filter(({ name }) => !known.has(name));
    return [
      ...earlier.map((instance) => ({ name: instance.name, member, outcome: trace(instance) })),
      ...added.map(({ name }): InstanceOutcome => {
        return { name, member, outcome: isAutostarted(histories.get(name) ?? []) ? 'autostarted' : 'started' };
      }),
    ];
  });
}

/** Judges an instance that runs where it ran at the start, by its last start and the stops that led to it. */
function judgeRestart(history: InstanceHistory): Outcome {
  if (history.at(-1)?.kind !== 'started') return 'unchanged';
  const causes = new Set(listOpenStops(history.slice(0, -1)).map(({ cause }) => cause));
  // After a reboot, the cluster's records do not show that the instance was stopped before the host went down.
  if (causes.has('host')) return 'shut-down';
  if (!isAutostarted(history)) return 'restarted';
  return causes.has('user') ? 'autostarted' : 'shut-down';
}

/** A start whose cause is unknown counts against the run. */
function isAutostarted(history: InstanceHistory): boolean {
  const cause = history.at(-1)?.cause;
  return cause === 'host' || cause === 'unknown';
}

/** Returns the members whose host has rebooted since the run's start. */
export function listRebooted({ start, observation }: InstanceEvidence): readonly MemberName[] {
  const rebooted = observation.members.filter(({ member, facts }) => {
    const before = start.bootIds[member] ?? null;
    return before !== null && facts?.bootId !== undefined && facts.bootId !== before;
  });
  return memberNames(rebooted);
}

/** Returns the conditions that the member's instances do not meet. */
export function checkInstances(evidence: InstanceEvidence, member: MemberName): readonly UnmetCondition[] {
  const { baseline, observation } = evidence;
  const pids = baseline.instances.find((entry) => entry.member === member)?.pids ?? [];
  if (pids.length === 0) return [];
  const running = observation.members.find((one) => one.member === member)?.facts?.instances?.running;
  if (running === undefined) return [{ code: 'instances-unknown', member, lasting: false }];
  const alive = new Set(running.map(({ pid }) => pid));
  const ended = pids.filter((pid) => !alive.has(pid)).length;
  if (ended === 0) return [];
  const condition = { code: 'instances-ended', member, ended, all: pids.length } as const;
  const outcomes = traceInstances(evidence).filter((one) => one.member === member);
  const report = (of: 'died' | 'unknown' | 'shut-down', lasting: boolean): readonly UnmetCondition[] => {
    const names = outcomes.filter(({ outcome }) => outcome === of).map(({ name }) => name);
    const fate = { of, names: names.slice(0, MAX_NAMES) };
    return names.length === 0 ? [] : [{ ...condition, ended: names.length, fate, lasting }];
  };
  return [...report('shut-down', true), ...report('died', !hasOperation(observation)), ...report('unknown', false)];
}

/** An operation may be about to start an instance that has no process, or to record its end. */
function hasOperation({ members }: ClusterObservation): boolean {
  const records = members.flatMap(({ facts }) => facts?.records ?? []);
  return records.some(({ isMoving, isChanging, isSwitchingPower }) => isMoving || isChanging || isSwitchingPower);
}
