/** Compares what a plan says about each instance with the run's record, the members' processes and the cluster's records. */
import { createStateReader } from '../cluster/instance-state.ts';
import { groupCopies, readPlacement, toProcessName } from '../cluster/instances.ts';
import { type MemberName, memberNames } from '../common/ids.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import type { PlannedProcedure } from '../plan/operations/requests.ts';
import type { InstanceFate } from '../maintenance/stop-results.ts';
import type { InstanceRef } from '../observation/maintenance-facts.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import { listSkippedMembers, readProcedure } from '../plan/plan.ts';
import type { RebootTypes } from '../plan/operations/evacuation.ts';
import type { UpdateHostsTypes } from '../plan/operations/host-updates.ts';
import { listMovedInstances } from './host-progress.ts';
import { type HostResult, readHostResult } from './host-results.ts';
import { listStillEvacuated } from './instance-causes.ts';
import { groupHistories, type RunInstanceRecord, isStoppedByStep, isStoppedByUser } from './instance-record.ts';
import { isEnded, type Run } from './run.ts';
import { listAffectedMembers, listRunSteps, type RunStep } from './steps.ts';
import { listHostsLeft, listUntouchedHosts } from './window-end.ts';

type Members = readonly string[];
/** `isWanted`: it ran before or is to be started. `on` is empty if the plan promises nothing. */
type Planned = InstanceRef & { readonly isWanted: boolean; readonly isRunning: boolean; readonly on: Members };

/** Whether the run has halted with instances that it may have stopped. */
export function hasLeftInstances(run: Run): boolean {
  const isHalted = run.state === 'paused' || (isEnded(run.state) && run.state !== 'succeeded');
  return isHalted && run.strategy !== 'remove' && (hasUnknownOutcome(run) || findInstanceOutcome(run) !== undefined);
}

/**
 * Returns the process names of the instances that an evacuation or restore may have stopped before the run halted. Every
 * halt reads the members, or records that it could not. A later stop is not the run's.
 */
export function listInterruptedInstances(run: Run, record: RunInstanceRecord): readonly string[] {
  if (!hasLeftInstances(run)) return [];
  const { stopped = [], unread = [] } = findInstanceOutcome(run) ?? {};
  if (!hasUnknownOutcome(run) && unread.length === 0) return stopped;
  const restored: Members = memberNames(listRunSteps(run).filter(isFinishedRestore));
  const isBack = ({ on }: Planned): boolean => on.length > 0 && on.every((member) => restored.includes(member));
  const uncertain = listPlanned(run, record, []).filter((instance) => instance.isWanted && !isBack(instance));
  return [...new Set([...uncertain.map(toProcessName), ...stopped])];
}

/** Such a step has seen the member's instances run. */
function isFinishedRestore({ call, record }: RunStep): boolean {
  return call.kind === 'restore' && record.state === 'done' && record.takenBy === undefined;
}

/** Stands in for `compareInstances` if a run halts without a probe. */
export function reportUnreadInstances(run: Run): readonly RunEvent<'instances'>[] {
  const unread = [...new Set(listAffectedMembers(run, ...MOVING_STEPS))];
  return unread.length === 0 ? [] : [{ code: 'instances', differing: [], stopped: [], unread }];
}

const MOVING_STEPS = ['evacuate', 'restore', 'rescue-instances'] as const;

/** The daemon may still be moving instances for a step whose outcome is unknown. */
function hasUnknownOutcome(run: Run): boolean {
  return listRunSteps(run).some(
    ({ call, record: { state } }) =>
      (state === 'started' || state === 'unknown') && MOVING_STEPS.some((kind) => kind === call.kind),
  );
}

/** Until all steps are done, only an instance that runs where it is not recorded differs from the plan. */
export function compareInstances(
  run: Run,
  observation: ClusterObservation,
  record: RunInstanceRecord,
): readonly RunEvent<'instances'>[] {
  const { members } = observation;
  const hosts = members.filter(({ member }) => !listSkippedMembers(run.plan).includes(member));
  const planned = new Map(listPlanned(run, record, memberNames(members)).map((one) => [toProcessName(one), one]));
  const wanted = new Set([...planned].flatMap(([name, { isWanted }]) => (isWanted ? name : [])));
  // The record also has the instances that were created after the plan.
  for (const [name, history] of groupHistories(record))
    if (isStoppedByStep(history) && !isStoppedByUser(history)) wanted.add(name);
  if (planned.size + wanted.size === 0 || hasUnknownOutcome(run)) return [];
  const [copies, placement] = [groupCopies(members), readPlacement(hosts)];
  const { locations, isComplete } = placement;
  const getState = createStateReader(observation, placement, copies);
  // The daemon can move instances to a member that the plan skips. A removal skips only members that are dead.
  const holders = new Set(
    run.strategy === 'remove' ? [] : [...planned.keys(), ...wanted].map((name) => locations.get(name)),
  );
  const involved = members.filter((one) => hosts.includes(one) || holders.has(one.member));
  const unread: Members = memberNames(involved.filter(({ facts }) => !isComplete || facts?.instances == null));
  const isRead = (name: string): boolean => isComplete && !unread.includes(locations.get(name) ?? '');
  const isFinal = run.steps.every(({ state }) => state === 'done');
  // The steps have checked each instance, so the cluster's records then take the place of the plan.
  const isAsRecorded = (name: string, on: Members): boolean => {
    if (!isFinal || placement.stopped === null || run.strategy === 'remove') return false;
    if (!copies.has(name)) return ['stopped', 'deleted'].includes(getState(name));
    return run.strategy !== 'evacuate' || on.includes(locations.get(name) ?? '');
  };
  const differing = [...planned].flatMap(([name, { isRunning, on }]) => {
    const [recordedOn, runsOn] = [locations.get(name) ?? null, memberNames(copies.get(name) ?? [])];
    const isMet = (on.includes(recordedOn ?? '') && isRunning === runsOn.length > 0) || isAsRecorded(name, on);
    const differs = on.length > 0 && isRead(name) && (runsOn.some((one) => one !== recordedOn) || (isFinal && !isMet));
    return differs ? [{ name, planned: { isRunning, on }, recordedOn, runsOn }] : [];
  });
  // Nothing starts on an evacuated member, so its host need not answer.
  const evacuated = listStillEvacuated(run);
  const isOnEvacuated = (name: string): boolean => evacuated.includes(locations.get(name) ?? '');
  const stopped = [...wanted].filter(
    (name) => locations.has(name) && (isRead(name) || isOnEvacuated(name)) && !copies.has(name),
  );
  return [differing, stopped, unread].flat().length === 0 ? [] : [{ code: 'instances', differing, stopped, unread }];
}

/** Names the instances that a run which has halted leaves on other members. */
export function reportMovedInstances(run: Run, { members }: ClusterObservation): readonly RunEvent[] {
  const placed = [...readPlacement(members).locations].map(([name, member]) => ({ name, member }));
  const moved = listMovedInstances(run, placed);
  return moved.length === 0 ? [] : [{ code: 'instances-moved', moved }];
}

export function findInstanceOutcome({ explanation }: Run): RunEvent<'instances'> | undefined {
  return explanation?.find((event) => event.code === 'instances');
}

/**
 * Returns the run's procedure for the text of its result: without the rescues that did not end as planned, and with
 * only the hosts whose reboot was not skipped.
 */
export function readAchievedProcedure(run: Run): PlannedProcedure {
  const [procedure, failed] = [readProcedure(run.plan), findInstanceOutcome(run)?.differing ?? []];
  if (procedure.details !== null && 'hosts' in procedure.details)
    return { ...procedure, details: withoutSkippedHosts(procedure.details, run) };
  if (procedure.details === null || !('rescued' in procedure.details)) return procedure;
  const rescued = procedure.details.rescued.filter((one) => !failed.some(({ name }) => name === toProcessName(one)));
  return { ...procedure, details: { ...procedure.details, rescued } };
}

function withoutSkippedHosts<Details extends RebootTypes['details'] & Partial<UpdateHostsTypes['details']>>(
  details: Details,
  run: Run,
): Details {
  const listSkipped = (why: HostResult['reboot']): readonly MemberName[] =>
    memberNames(details.hosts).filter((member) => readHostResult(run.steps, member).reboot === why);
  const notNeeded = [...details.notNeeded, ...listSkipped('not-due')];
  const needUnknown = [...(details.needUnknown ?? []), ...listSkipped('not-decidable')];
  const skipped = new Set([
    ...notNeeded,
    ...needUnknown,
    ...listSkipped('not-planned'),
    ...listSkipped('excluded'),
    ...listHostsLeft(run),
  ]);
  const hosts = details.hosts.filter(({ member }) => !skipped.has(member));
  const untouched = listUntouchedHosts(run);
  const updates = details.updates?.filter(({ member }) => !untouched.includes(member));
  return { ...details, hosts, notNeeded, needUnknown, ...(updates && { updates }) };
}

/** A plan can be days old, so it promises nothing for an instance that was stopped before the run, or by a user since. */
function listPlanned(run: Run, record: RunInstanceRecord, all: Members): readonly Planned[] {
  const [histories, running] = [groupHistories(record), new Set(record.running.map(({ name }) => name))];
  const planned = listFinalStates(run, all);
  // A rescue that has failed to start an instance leaves it recorded as stopped, as a user does.
  if (run.strategy === 'remove') return planned;
  return planned.filter((instance) => {
    const name = toProcessName(instance);
    const isExpected = running.has(name) || histories.has(name) || run.strategy === 'restore';
    return !instance.isWanted || (isExpected && !isStoppedByUser(histories.get(name)));
  });
}

/** Lists the final state of the instances that the run has begun to move. A later entry overrides an earlier one. */
function listFinalStates(run: Run, all: Members): readonly Planned[] {
  const touched = listAffectedMembers(run, ...MOVING_STEPS);
  if (run.plan.operation === undefined || touched.length === 0) return [];
  const { details, members: home } = run.plan.operation;
  const others = all.filter((member) => !home.some((one) => one === member));
  if ('fates' in details) return details.fates.map((one) => fromFate(one, home, others));
  if ('rescued' in details) return details.rescued.map((one) => plan(one, one.after === 'started', [one.to]));
  if ('returning' in details) {
    const first = (details.evacuatesFirst ?? []).map((one) => fromFate(one, all));
    const returning = details.returning.map((one) => plan(one, one.how !== 'stopped', home));
    return [...first, ...returning, ...details.starting.map((one) => plan(one, true, home))];
  }
  const hosts = 'hosts' in details ? details.hosts.filter(({ member }) => touched.includes(member)) : [];
  return hosts.flatMap(({ member, fates, guests }) =>
    fates.map((one) => fromFate(one, guests.map(toProcessName).includes(toProcessName(one)) ? all : [member])),
  );
}

function plan(instance: InstanceRef, isRunning: boolean, on: Members): Planned {
  return { ...instance, isWanted: isRunning, isRunning, on };
}

/** `away` is where a moved instance ends, unless a restore follows. */
function fromFate({ fate, ...instance }: InstanceFate, home: Members, away?: Members): Planned {
  if (fate.kind === 'live-migrated' || fate.kind === 'migrated') return plan(instance, true, away ?? home);
  if (fate.kind === 'moved') return { ...plan(instance, fate.isStarted, away ?? home), isWanted: false };
  if (fate.kind === 'stopped') return { ...plan(instance, away === undefined, home), isWanted: true };
  if (fate.kind === 'unaffected') return plan(instance, false, home);
  return plan(instance, fate.kind !== 'unknown' || fate.isRunning, []);
}
