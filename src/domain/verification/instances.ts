/**
 * Follows the instances from the start of a run to a later probe. Users may stop, restart, move and delete them
 * meanwhile, which the cluster records. An instance that has died, or that the run's own step shut down, fails the run.
 */
import { createStateReader } from '../cluster/instance-state.ts';
import { fromProcessName, readPlacement, toProcessName } from '../cluster/instances.ts';
import { type MemberName, memberNames } from '../common/ids.ts';
import type { InstanceChange } from '../timeline/run-details.ts';
import type { ClusterObservation, MemberFacts, RunningInstance } from '../observation/observation.ts';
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

/**
 * Returns the start record with a mark on the instances that are stopped now, or null if none is new. A new daemon starts
 * such an instance if it has `boot.autostart`, which would otherwise look as if the run had shut it down.
 */
export function markStoppedInstances(evidence: InstanceEvidence): readonly InstanceAtStart[] | null {
  // After a reboot, the record does not show that the instance was stopped before the host went down.
  const rebooted = listRebooted(evidence);
  const outcomes = traceInstances(evidence).filter(({ member }) => !rebooted.includes(member));
  const stopped = new Set(outcomes.flatMap(({ name, outcome }) => (outcome === 'stopped' ? name : [])));
  const isNew = ({ name, wasStopped }: InstanceAtStart): boolean => stopped.has(name) && wasStopped !== true;
  const { instances } = evidence.start;
  return instances.some(isNew) ? instances.map((one) => (isNew(one) ? { ...one, wasStopped: true } : one)) : null;
}

/** Returns what has become of each instance on the members whose processes were read, both at the start and now. */
export function traceInstances(evidence: InstanceEvidence): readonly InstanceOutcome[] {
  const { start, baseline, observation } = evidence;
  const placement = readPlacement(observation.members);
  const getState = createStateReader(observation, placement);
  const known = new Set(start.instances.map(({ name }) => name));
  const before = start.instances;
  return observation.members.flatMap(({ member, facts }) => {
    if (facts?.instances == null || !baseline.instances.some((entry) => entry.member === member)) return [];
    const running = new Map(facts.instances.running.map((instance) => [instance.name, instance]));
    const trace = ({ name, pid, isRecorded, wasStopped }: InstanceAtStart): Outcome => {
      const current = running.get(name);
      if (current?.pid === pid) return 'unchanged';
      if (current !== undefined) {
        if (!hasRebooted(evidence, member, facts) && !isAutostarted(evidence, member, facts, current))
          return 'restarted';
        return wasStopped ? 'autostarted' : 'shut-down';
      }
      if (placement.stopped === null) return 'unknown';
      const state = getState(name);
      if (state === 'running' || state === 'recorded-stopped') return 'moved';
      if (state === 'stopped') return state;
      return state === 'deleted' && isRecorded ? 'deleted' : 'died';
    };
    const added = [...running.values()].filter(({ name }) => !known.has(name));
    return [
      ...before.filter((one) => one.member === member).map((one) => ({ name: one.name, member, outcome: trace(one) })),
      ...added.map((instance): InstanceOutcome => {
        const outcome = isAutostarted(evidence, member, facts, instance) ? 'autostarted' : 'started';
        return { name: instance.name, member, outcome };
      }),
    ];
  });
}

/** Returns the members whose host has rebooted since the run's start. */
export function listRebooted(evidence: InstanceEvidence): readonly MemberName[] {
  return memberNames(evidence.observation.members.filter(({ member, facts }) => hasRebooted(evidence, member, facts)));
}

function hasRebooted({ start }: InstanceEvidence, member: MemberName, facts: MemberFacts | null): boolean {
  const before = start.bootIds[member] ?? null;
  return before !== null && facts?.bootId !== undefined && facts.bootId !== before;
}

/**
 * A daemon starts instances by itself only before it reports that it is ready. Requests that waited for it run at the
 * same time, but each of them has an operation. A time that is unknown counts against the run.
 */
function isAutostarted(
  { start, readiness }: InstanceEvidence,
  member: MemberName,
  { process }: MemberFacts,
  { name, ageMs, afterBootMs }: RunningInstance,
): boolean {
  if (process !== null && process.pid === start.pids[member]) return false;
  if (process?.ageMs === undefined || ageMs === undefined || afterBootMs === undefined) return true;
  if (ageMs > process.ageMs) return false;
  const daemonStartMs = afterBootMs + ageMs - process.ageMs;
  const ready = readiness.find((one) => one.member === member && one.afterBootMs >= daemonStartMs);
  return (
    ready === undefined || (afterBootMs <= ready.afterBootMs && !ready.requested.includes(fromProcessName(name).name))
  );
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
