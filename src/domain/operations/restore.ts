/**
 * The operation `restore` returns the instances of an evacuated member. Before LXD 6.9, an evacuation that fails
 * halfway resets the member's state but leaves the moved instances where they are. LXD then refuses a restore, so the
 * plan completes the evacuation first.
 */
import type { MemberName } from '../common/ids.ts';
import { findMaintenanceFacts } from '../maintenance/stop-gate.ts';
import type { RestoreTypes, ReturningInstance } from '../message-params/evacuation.ts';
import type { InstanceRef, Workload } from '../observation/maintenance-facts.ts';
import { inPhase, type PlannerContext } from '../strategies/shared/planner-context.ts';
import { type Reason, refuseIf } from '../strategies/shared/reasons.ts';
import { buildInstalledTargets } from '../strategies/shared/targets.ts';
import { buildEvacuateStage, findEvacuationBlockers } from './evacuate.ts';
import {
  assessHost,
  buildReconnectStage,
  buildStateStage,
  countInterrupted,
  GATE_WAIT_S,
  guardConfirmedCount,
  guardOneMember,
  isEvacuated,
  listUnreachable,
  requireOnlyMember,
  requireReached,
  verifyMemberState,
} from './evacuation.ts';
import type { OperationRules } from './operation.ts';
import { toStopReason } from './stop-reasons.ts';

export const restore: OperationRules<'restore'> = {
  needsMaintenanceFacts: () => true,
  findBlockers(context, request) {
    const member = requireOnlyMember(request);
    const blockers = findRestoreBlockers(context, member);
    if (blockers.length > 0) return blockers;
    const details = describeRestore(context, member);
    if (details.evacuatesFirst !== undefined && details.returning.length + details.starting.length === 0) {
      return [{ code: 'nothing-to-do', says: { of: 'not-evacuated', member } }];
    }
    return [
      ...(details.evacuatesFirst === undefined ? [] : findEvacuationBlockers(context, member)),
      ...guardConfirmedCount(context, countRestarted(details)),
    ];
  },
  stages(context, request) {
    const member = requireReached(context, requireOnlyMember(request));
    const gate = { check: 'ok-to-restore', member: member.member, waitS: GATE_WAIT_S };
    return [
      ...(isEvacuated(member) ? [] : [buildEvacuateStage(context, member)]),
      buildReconnectStage(context, member),
      { ...buildStateStage(context, 'restore', member), gate },
    ];
  },
  details: (context, request) => describeRestore(context, requireOnlyMember(request)),
  targets: (context, request) => buildInstalledTargets(context, [requireReached(context, requireOnlyMember(request))]),
  skippedMembers: listUnreachable,
  instancesStopped: (context, request) => countRestarted(describeRestore(context, requireOnlyMember(request))),
  checkGate: (context, { check, member }) =>
    check === 'ok-to-restore' ? findRestoreBlockers(context, member) : findEvacuationBlockers(context, member),
  verify: (input, operation) => verifyMemberState(input, requireOnlyMember(operation), 'created'),
};

function findRestoreBlockers(context: PlannerContext, member: MemberName): readonly Reason[] {
  const unavailable = guardOneMember(context, member);
  if (unavailable.length > 0) return unavailable;
  const workload = findWorkload(context, member);
  if (workload === null) return guardInstances(context, member, []);
  const locations = [...new Set(workload.displaced.map(({ location }) => location))];
  const sources = inPhase(context, 'serving').filter((one) => locations.includes(one.member));
  const offline = locations.filter((location) => !sources.some((one) => one.member === location));
  const own = listReturning(context, workload).find(
    ({ name, how }) => name === context.input.ownHost?.hostname && how === 'restarted',
  );
  return [
    ...refuseIf(offline.length > 0, 'recover-first', { of: 'instances-stranded', member, locations: offline }),
    ...sources.flatMap((source) => guardInstances(context, source.member, workload.displaced)),
    ...refuseIf(own !== undefined, 'runs-lockstep', { of: 'runs-lockstep', member, instance: own?.name ?? null }),
  ];
}

/** A restore stops and inspects the instances that it moves, so it can delete them or crash LXD like an evacuation. */
function guardInstances(context: PlannerContext, source: MemberName, moved: readonly InstanceRef[]): readonly Reason[] {
  return assessHost(context, source).blockers.flatMap((blocker) => {
    if (blocker.kind === 'unknown' && blocker.check === 'instances') return [toStopReason(source, blocker)];
    if (blocker.kind !== 'ephemeral' && blocker.kind !== 'evacuation-crash') return [];
    const instances = blocker.instances.filter((one) => moved.some((other) => isSameInstance(one, other)));
    return instances.length === 0 ? [] : [toStopReason(source, { ...blocker, instances })];
  });
}

function describeRestore(context: PlannerContext, member: MemberName): RestoreTypes['details'] {
  const workload = findWorkload(context, member);
  if (workload === null) throw new Error(`the instances of ${member} are unknown`);
  const isComplete = isEvacuated(requireReached(context, member));
  const starting = workload.instances
    .filter(({ isRunning, wasRunning, origin }) => !isRunning && wasRunning && (isComplete || origin !== null))
    .map(({ project, name }) => ({ project, name }));
  return {
    returning: listReturning(context, workload),
    starting,
    ...(isComplete ? {} : { evacuatesFirst: assessHost(context, member).fates ?? [] }),
  };
}

function listReturning(context: PlannerContext, { displaced }: Workload): readonly ReturningInstance[] {
  const fates = context.reached
    .filter(({ member }) => displaced.some(({ location }) => location === member))
    .flatMap(({ member }) => assessHost(context, member).fates ?? []);
  return displaced.map((instance) => {
    const { project, name, location: from, wasRunning } = instance;
    const isLive = fates.some((one) => isSameInstance(one, instance) && one.fate.kind === 'live-migrated');
    return { project, name, from, how: isLive ? 'live' : wasRunning ? 'restarted' : 'stopped' };
  });
}

function countRestarted({ returning, evacuatesFirst }: RestoreTypes['details']): number {
  return returning.filter(({ how }) => how === 'restarted').length + countInterrupted(evacuatesFirst ?? null);
}

function findWorkload({ input }: PlannerContext, member: MemberName): Workload | null {
  const workload = findMaintenanceFacts(input.maintenance ?? [], member)?.workload;
  return workload?.ok === true ? workload.value : null;
}

function isSameInstance(a: InstanceRef, b: InstanceRef): boolean {
  return a.project === b.project && a.name === b.name;
}
