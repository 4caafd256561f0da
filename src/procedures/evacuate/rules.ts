/**
 * The operation `evacuate` moves or stops all instances of one member, on which LXD keeps running. `restore` returns them.
 */
import { listAffectedChecks } from '../../domain/finding/checks.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { StopBlocker } from '../../domain/maintenance/stop-results.ts';
import { type PlannerContext, type ReachedMember, inPhase } from '../shared/planner-context.ts';
import { type Reason, refuseIf } from '../shared/reasons.ts';
import type { StageDraft } from '../shared/stage-drafts.ts';
import { buildInstalledTargets } from '../shared/targets.ts';
import {
  assessHost,
  buildReconnectStage,
  buildStateStage,
  countInterrupted,
  findWorkload,
  GATE_WAIT_S,
  guardFates,
  guardOneMember,
  guardReturnSpace,
  guardStateChange,
  isEvacuated,
  isSameInstance,
  listUnreachable,
  losesVoteByEvacuation,
  requireOnlyMember,
  requireReached,
  suggestWait,
  verifyMemberState,
} from '../shared/evacuation.ts';
import {
  guardLiveMigrations,
  guardLocalInstances,
  guardReturningDisks,
  suggestStopInPlace,
} from '../shared/evacuation-choice.ts';
import type { ProcedureRules } from '../procedure.ts';
import { buildSiteCheckStages, guardSiteChecks } from '../shared/site-checks.ts';
import { toStopReason } from '../shared/stop-reasons.ts';
import { getDaemonRules } from '../../domain/observation/daemon-rules.ts';
import { getBlockerCheck } from '../../domain/maintenance/stop-gate.ts';
import { checkHalfUpgraded, checkMoves } from '../../domain/maintenance/stop-checks/instances.ts';
import type { EvacuationOptions, RestoreTypes, ReturningInstance } from '../../domain/plan/operations/evacuation.ts';
import type { InstanceRef, Workload } from '../../domain/observation/maintenance-facts.ts';

const RESTORE_BLOCKERS = ['ephemeral', 'frozen', 'evacuation-crash', 'not-live', 'not-refreshable', 'start-protected'];
/** A restore moves instances wherever their disks are. */
const MOVES_ALL: EvacuationOptions = { 'move-instances': true };

export const evacuate: ProcedureRules<'evacuate'> = {
  needsMaintenanceFacts: () => true,
  findBlockers: findRequestBlockers,
  suggest: (context, request, reasons) =>
    suggestWait(context, request, reasons) ?? suggestStopInPlace(context, request, findRequestBlockers),
  stages: (context, request) =>
    buildEvacuateStages(context, requireReached(context, requireOnlyMember(request)), request.options),
  details(context, request) {
    const { member, fates, blockers, notes } = assessHost(context, requireOnlyMember(request), request.options);
    const own = requireReached(context, member);
    const shown = notes.filter(
      ({ kind }) => kind === 'targets-unchecked' || kind === 'target-pools-unchecked' || kind === 'tasks',
    );
    return {
      fates: fates ?? [],
      hostBlockers: blockers.filter((blocker) => !preventsEvacuation(blocker, own)),
      ...(shown.length === 0 ? {} : { notes: shown }),
    };
  },
  targets: (context, request) => buildInstalledTargets(context, [requireReached(context, requireOnlyMember(request))]),
  skippedMembers: listUnreachable,
  effects: (context, request) => ({
    instancesStopped: countInterrupted(assessHost(context, requireOnlyMember(request), request.options).fates),
  }),
  checkGate: (context, { member }, { options }) => guardEvacuation(context, member, options),
  verify: (input, operation) => verifyMemberState(input, requireOnlyMember(operation), 'evacuated'),
};

function findRequestBlockers(context: PlannerContext, request: OperationRequest<'evacuate'>): readonly Reason[] {
  const member = requireOnlyMember(request);
  const running = guardStateChange(context, member);
  if (running.length > 0) return running;
  const blockers = [
    ...guardUnfinished(context, member, []),
    ...findEvacuationBlockers(context, member, request.options),
  ];
  if (blockers.length > 0) return blockers;
  return [
    ...refuseIf(isEvacuated(requireReached(context, member)), 'nothing-to-do', { of: 'already-evacuated', member }),
    ...guardSiteChecks(context, member),
    ...guardLocalInstances(context, member, request.options),
  ];
}

/** Refuses after an evacuation or a restore that broke off, unless the request is known to lead out of that state. */
function guardUnfinished(
  { input }: PlannerContext,
  member: MemberName,
  resolved: readonly FindingData<'evacuation-unfinished'>['says']['of'][],
): readonly Reason[] {
  return input.diagnosis.findings
    .filter(
      ({ kind, members, says }) =>
        kind === 'evacuation-unfinished' && members.includes(member) && !resolved.includes(says.of),
    )
    .map((finding) => ({ code: 'recover-first', says: { of: 'finding', finding, as: 'sentence' } }));
}

function buildEvacuateStages(
  context: PlannerContext,
  member: ReachedMember,
  options: EvacuationOptions,
): readonly StageDraft[] {
  const gate = { check: 'ok-to-evacuate', member: member.member, waitS: GATE_WAIT_S };
  const stages = [
    ...buildSiteCheckStages(context, member, 'before-stop'),
    buildStateStage(context, 'evacuate', member, options),
  ];
  return stages.map((stage) => ({ ...stage, gate }));
}

function guardEvacuation(context: PlannerContext, member: MemberName, options: EvacuationOptions): readonly Reason[] {
  const blockers = findEvacuationBlockers(context, member, options);
  return blockers.length > 0 ? blockers : guardLiveMigrations(context, member, options);
}

function findEvacuationBlockers(
  context: PlannerContext,
  member: MemberName,
  options: EvacuationOptions,
): readonly Reason[] {
  const unavailable = guardOneMember(context, member);
  if (unavailable.length > 0) return unavailable;
  const assessment = assessHost(context, member, options);
  const blockers = assessment.blockers.filter((one) => preventsEvacuation(one, requireReached(context, member)));
  return [...blockers.map((blocker) => toStopReason(member, blocker)), ...guardFates(context, assessment)];
}

/** An evacuation stops no daemon, so Ceph, OVN and the host do not matter, and quorum only if the member loses its vote. */
function preventsEvacuation(blocker: StopBlocker, member: ReachedMember): boolean {
  const check = getBlockerCheck(blocker);
  return check === 'quorum' ? losesVoteByEvacuation(member) : check === 'instances' || check === 'operations';
}

/**
 * Before LXD 6.9, an evacuation that fails halfway resets the member's state but leaves the moved instances where they
 * are. Older daemons then refuse a restore, so the plan completes the evacuation first.
 */
export const restore: ProcedureRules<'restore'> = {
  needsMaintenanceFacts: () => true,
  findBlockers(context, request) {
    const member = requireOnlyMember(request);
    const blockers = [...guardUnfinished(context, member, ['evacuation']), ...findRestoreBlockers(context, member)];
    if (blockers.length > 0) return blockers;
    const { options } = request;
    const details = describeRestore(context, member, options);
    if (!isEvacuated(requireReached(context, member)) && !hasFailedEvacuation(context, member)) {
      return [{ code: 'nothing-to-do', says: { of: 'not-evacuated', member } }];
    }
    const copies = guardReturningDisks(context, member, options, 'choice-required');
    if (copies.length > 0) return copies;
    return [
      ...(details.evacuatesFirst === undefined ? [] : guardEvacuation(context, member, options)),
      ...guardSiteChecks(context, member),
    ];
  },
  suggest(context, request, reasons) {
    if (reasons.some(({ code }) => code !== 'choice-required')) return suggestWait(context, request, reasons);
    const options = { 'move-instances': true } as const;
    return { hint: 'none', command: { ...request, cluster: context.input.cluster.name, options } };
  },
  stages(context, request) {
    const member = requireReached(context, requireOnlyMember(request));
    const gate = { check: 'ok-to-restore', member: member.member, waitS: GATE_WAIT_S };
    const stage = buildStateStage(context, 'restore', member);
    const inService = !isEvacuated(member) && isRestorable(context, member) && { isInService: true as const };
    return [
      ...(isRestorable(context, member) ? [] : buildEvacuateStages(context, member, request.options)),
      buildReconnectStage(context, member),
      { ...stage, paramsFor: (target) => ({ ...stage.paramsFor(target), ...inService }), gate },
      ...buildSiteCheckStages(context, member, 'after-start'),
    ];
  },
  details: (context, request) => describeRestore(context, requireOnlyMember(request), request.options),
  targets: (context, request) => buildInstalledTargets(context, [requireReached(context, requireOnlyMember(request))]),
  skippedMembers: listUnreachable,
  effects: (context, request) => ({
    instancesStopped: countRestarted(describeRestore(context, requireOnlyMember(request), request.options)),
  }),
  checkGate(context, { check, member }, { options }) {
    if (check !== 'ok-to-restore') return guardEvacuation(context, member, options);
    return [
      ...findRestoreBlockers(context, member),
      ...guardReturningDisks(context, member, options, 'choice-required'),
    ];
  },
  verify: (input, operation) => verifyMemberState(input, requireOnlyMember(operation), 'created'),
};

/** Whether the daemon accepts a restore of the member in its present state. */
function isRestorable({ pkg }: PlannerContext, member: ReachedMember): boolean {
  const rules = getDaemonRules(pkg, member.facts.api?.version ?? null, member.version);
  return isEvacuated(member) || rules.has('restoresMemberInService');
}

/** An instance has the mark of its origin from the moment its move begins. */
function hasFailedEvacuation(context: PlannerContext, member: MemberName): boolean {
  const { displaced = [], instances = [] } = findWorkload(context, member) ?? {};
  return (
    displaced.length > 0 ||
    instances.some(({ isRunning, wasRunning, origin }) => !isRunning && wasRunning && origin !== null)
  );
}

function findRestoreBlockers(context: PlannerContext, member: MemberName): readonly Reason[] {
  const unavailable = guardOneMember(context, member);
  if (unavailable.length > 0) return unavailable;
  const running = guardStateChange(context, member);
  if (running.length > 0) return running;
  const missing = guardResources(context, member);
  if (missing.length > 0) return missing;
  const workload = findWorkload(context, member);
  if (workload === null) return guardInstances(context, member, []);
  const locations = [...new Set(workload.displaced.map(({ location }) => location))];
  const sources = inPhase(context, 'serving').filter((one) => locations.includes(one.member));
  const offline = locations.filter((location) => !sources.some((one) => one.member === location));
  const own = listReturning(context, workload).find(
    ({ name, how }) => name === context.input.ownHost?.hostname && how === 'restarted',
  );
  return [
    ...checkHalfUpgraded(context).map((blocker) => toStopReason(member, blocker)),
    ...(locations.length === 0 ? [] : guardTargetPools(context, member)),
    ...guardReturnSpace(context, member),
    ...refuseIf(offline.length > 0, 'recover-first', { of: 'instances-stranded', member, locations: offline }),
    ...sources.flatMap((source) => guardInstances(context, source.member, workload.displaced)),
    ...sources.flatMap((source) => guardMoves(context, source, workload.displaced)),
    ...refuseIf(own !== undefined, 'runs-lockstep', { of: 'runs-lockstep', member, instance: own?.name ?? null }),
  ];
}

/** LXD before 5.21.4 and 6.5 does not check this, and stops instances that it then cannot start on the member. */
function guardResources({ input }: PlannerContext, member: MemberName): readonly Reason[] {
  return input.diagnosis.findings
    .filter(
      ({ kind, members }) =>
        (kind === 'pool-unavailable' || kind === 'network-unavailable') && members.includes(member),
    )
    .map((finding) => ({ code: 'recover-first', says: { of: 'finding', finding, as: 'sentence' } }));
}

/** An instance is stopped before it is copied, and stays so if the copy fails. */
function guardTargetPools({ input }: PlannerContext, member: MemberName): readonly Reason[] {
  return input.diagnosis.findings
    .filter((finding) => finding.members.includes(member) && listAffectedChecks(finding).includes('storage'))
    .map((finding) => ({ code: 'recover-first', says: { of: 'finding', finding, as: 'sentence' } }));
}

/** A restore stops and inspects the instances that it moves, so it can delete them or crash LXD like an evacuation. */
function guardInstances(context: PlannerContext, source: MemberName, moved: readonly InstanceRef[]): readonly Reason[] {
  return assessHost(context, source, MOVES_ALL).blockers.flatMap((blocker) => {
    if (blocker.kind === 'unknown' && blocker.check === 'instances') return [toStopReason(source, blocker)];
    if (blocker.kind === 'pool-failed') return moved.length === 0 ? [] : [toStopReason(source, blocker)];
    if (!('instances' in blocker) || !RESTORE_BLOCKERS.includes(blocker.kind)) return [];
    const instances = blocker.instances.filter((one) => moved.some((other) => isSameInstance(one, other)));
    return instances.length === 0 ? [] : [toStopReason(source, { ...blocker, instances })];
  });
}

/** A restore moves every instance that came from the member, even one that an evacuation of `source` would leave. */
function guardMoves(context: PlannerContext, source: ReachedMember, moved: readonly InstanceRef[]): readonly Reason[] {
  const workload = findWorkload(context, source.member);
  if (workload === null) return [];
  const instances = workload.instances.filter((one) => moved.some((other) => isSameInstance(one, other)));
  const rules = getDaemonRules(context.pkg, source.facts.api?.version ?? null, source.version);
  return checkMoves(instances, { workload, targets: [], rules }).map((blocker) =>
    toStopReason(source.member, { ...blocker, isRestore: true }),
  );
}

function describeRestore(
  context: PlannerContext,
  member: MemberName,
  options: EvacuationOptions,
): RestoreTypes['details'] {
  const workload = findWorkload(context, member);
  if (workload === null) throw new Error(`the instances of ${member} are unknown`);
  const isComplete = isRestorable(context, requireReached(context, member));
  const starting = workload.instances
    .filter(({ isRunning, wasRunning, origin }) => !isRunning && wasRunning && (isComplete || origin !== null))
    .map(({ project, name }) => ({ project, name }));
  return {
    returning: listReturning(context, workload),
    starting,
    ...(isComplete ? {} : { evacuatesFirst: assessHost(context, member, options).fates ?? [] }),
  };
}

function listReturning(context: PlannerContext, { displaced }: Workload): readonly ReturningInstance[] {
  const fates = context.reached
    .filter(({ member }) => displaced.some(({ location }) => location === member))
    .flatMap(({ member }) => assessHost(context, member, MOVES_ALL).fates ?? []);
  return displaced.map((instance) => {
    const { project, name, location: from, wasRunning } = instance;
    const isLive = fates.some((one) => isSameInstance(one, instance) && one.fate.kind === 'live-migrated');
    return { project, name, from, how: isLive ? 'live' : wasRunning ? 'restarted' : 'stopped' };
  });
}

function countRestarted({ returning, evacuatesFirst }: RestoreTypes['details']): number {
  return returning.filter(({ how }) => how === 'restarted').length + countInterrupted(evacuatesFirst ?? null);
}
