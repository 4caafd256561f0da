/** The reasons against a restart, at planning and again before each daemon. */
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { StopBlocker } from '../../domain/maintenance/stop-results.ts';
import type { RunningOperation } from '../../domain/observation/maintenance-facts.ts';
import type { StageGate } from '../../domain/plan/step.ts';
import { guardHealing } from '../shared/healing.ts';
import { causesOutage } from '../shared/plan-stops.ts';
import { inPhase, type PlannerContext } from '../shared/planner-context.ts';
import { type Reason, refuseIf, refuseMembersIf } from '../shared/reasons.ts';
import { assessMemberStop, toStopReason } from '../shared/stop-reasons.ts';
import { isDeadlocked, listRevived, type RestartSelection, selectDaemons } from './selection.ts';
import { buildRestartStages } from './stages.ts';
import { isRewritten, listLiving } from '../../domain/cluster/history.ts';
import { predictStop } from '../../domain/maintenance/predict-stop.ts';
import { getBlockerCheck } from '../../domain/maintenance/stop-gate.ts';
import { hasFinding, guardRequestedHosts, guardStart } from '../shared/start.ts';
import { hasDatabase, isOnline } from '../../domain/cluster/liveness.ts';
import { guardUnasked } from '../shared/guard-health.ts';

export function findRestartBlockers(context: PlannerContext, request: OperationRequest): readonly Reason[] {
  const inaccessible = guardRequestedHosts(context, request);
  if (inaccessible.length > 0) return inaccessible;
  const selection = selectDaemons(context, request);
  const hazards = guardStart(context, memberNames(Object.values(selection).flat()));
  if (hazards.length > 0) return hazards;
  const unfit = [...guardUnfinishedRecovery(context), ...guardDaemons(context, selection)];
  if (unfit.length > 0) return unfit;
  return hasDatabase(context) ? guardReloads(context, request, selection) : guardMajority(context, selection);
}

/**
 * A quorum recovery leaves one member alone in its raft configuration, and then gives the other survivors its log. If it
 * ended in between, their logs disagree.
 */
function guardUnfinishedRecovery(context: PlannerContext): readonly Reason[] {
  const survivors = listLiving(context.reached);
  if (hasDatabase(context) || survivors.length < 2) return [];
  const dead = memberNames(context.members.filter(({ member }) => !memberNames(survivors).includes(member)));
  return refuseMembersIf(
    survivors,
    (member) => isRewritten(member) && dead.length > 0,
    'quorum-lost',
    (members) => ({ of: 'restart-recovery-unfinished', members, cluster: context.input.cluster.name, dead }),
  );
}

function guardDaemons(context: PlannerContext, selection: RestartSelection): readonly Reason[] {
  const always = (): boolean => true;
  return [
    ...refuseMembersIf(selection['crash-looping'], always, 'crash-loop-other-cause', 'restart-crash-looping'),
    ...refuseMembersIf(
      Object.values(selection).flat(),
      ({ facts }) => (facts.unitLoad?.service ?? 'loaded') !== 'loaded' || facts.unitLoad?.socket === 'masked',
      'strategy-not-available',
      'restart-unit-unusable',
    ),
    ...refuseMembersIf(selection.starting, always, 'probe-incomplete', 'restart-starting'),
    ...refuseMembersIf(selection.stopping, always, 'probe-incomplete', 'restart-stopping'),
    ...refuseMembersIf(selection.unclear, always, 'probe-incomplete', 'daemon-unclear'),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.instances === null,
      'probe-incomplete',
      'processes-unread',
    ),
  ];
}

/** Without a database, a restarted daemon becomes ready only if a majority of the voters is running. */
function guardMajority(context: PlannerContext, selection: RestartSelection): readonly Reason[] {
  const revived = listRevived(selection);
  const living = listLiving(context.reached);
  const left = living.filter((member) => !revived.includes(member));
  const unasked = guardUnasked(left);
  if (unasked.length > 0) return unasked;
  const failing = left.filter(({ member }) => hasFinding(context, member, 'crash-loop-other-cause'));
  const forecast = predictStop(context, { stopped: memberNames(failing), started: memberNames(revived) });
  const { remaining: running, needed } = forecast;
  if (running < needed) {
    const stopped = memberNames(left.filter(({ phase }) => phase === 'stopped'));
    const isUnknown = !forecast.areVotersKnown && running === living.length;
    if (isUnknown) return [{ code: 'probe-incomplete', says: { of: 'voters-unread' } }];
    return [{ code: 'quorum-lost', says: { of: 'restart-no-majority', running, needed, stopped } }];
  }
  if (isDeadlocked(context)) {
    return refuseIf(left.length > 0, 'not-ok-to-stop', { of: 'restart-all-together', members: memberNames(left) });
  }
  // The reloads wait for the database, which only a restart of the other members brings back.
  return revived.length > 0 ? [] : selection.online.flatMap(({ member }) => listStopReasons(context, member));
}

/** Predicts the gate of each reload, apart from the quorum, which `guardStops` checks for the whole plan. */
function guardReloads(
  context: PlannerContext,
  request: OperationRequest,
  selection: RestartSelection,
): readonly Reason[] {
  const unasked = causesOutage(context, buildRestartStages(context, selection)) ? guardUnasked(context.reached) : [];
  if (unasked.length > 0) return unasked;
  const ended = listEndedOperations(context, request, selection);
  const reasons = selection.online.flatMap(({ member }) =>
    listStopReasons(context, member, (blocker) => isAboutDatabase(blocker) || isOnlyAbout(ended, blocker)),
  );
  const onlyReloads = selection.online.length > 0 && listRevived(selection).length === 0;
  return [...reasons, ...(onlyReloads ? guardHealing(context) : [])];
}

/** Only a restart ends an operation that is stuck. A request for all members is routine, and ends none. */
export function listEndedOperations(
  context: PlannerContext,
  { members }: OperationRequest,
  { online }: RestartSelection,
): readonly RunningOperation[] {
  return memberNames(online)
    .filter((member) => members.includes(member))
    .flatMap((member) => assessMemberStop(context, member, 'daemon').blockers)
    .filter((blocker) => blocker.kind === 'operations')
    .flatMap(({ operations, overdue = [] }) => operations.filter(({ id }) => overdue.some((one) => one.id === id)));
}

function isOnlyAbout(ended: readonly RunningOperation[], blocker: StopBlocker): boolean {
  return blocker.kind === 'operations' && blocker.operations.every(({ id }) => ended.some((one) => one.id === id));
}

function isAboutDatabase(blocker: StopBlocker): boolean {
  return blocker.kind !== 'unknown' && getBlockerCheck(blocker) === 'quorum';
}

function listStopReasons(
  context: PlannerContext,
  member: MemberName,
  isAccepted: (blocker: StopBlocker) => boolean = () => false,
): readonly Reason[] {
  return assessMemberStop(context, member, 'daemon')
    .blockers.filter((blocker) => !isAccepted(blocker))
    .map((blocker) => toStopReason(member, blocker));
}

/** The gates are `ok-to-start`, `ok-to-replace` for a daemon that is not online, and `ok-to-stop` for one that is. */
export function checkRestartGate(
  context: PlannerContext,
  { check }: StageGate,
  { details }: PlannedOperation<'restart'>,
  member: MemberName,
): readonly Reason[] {
  const hazards = guardStart(context, [member]);
  if (hazards.length > 0 || check === 'ok-to-start') return hazards;
  const isAnnounced = details.outage === 'brief';
  if (check === 'ok-to-stop') {
    const reasons = listStopReasons(
      context,
      member,
      (blocker) => (isAnnounced && blocker.kind === 'only-voter') || isOnlyAbout(details.ended ?? [], blocker),
    );
    return reasons.length > 0 ? reasons : guardHeartbeats(context, member);
  }
  if (context.reached.some((one) => one.member === member && isOnline(one))) {
    return [{ code: 'not-ok-to-stop', says: { of: 'restart-recovered', member } }];
  }
  if (isAnnounced || !hasDatabase(context)) return [];
  return listStopReasons(context, member, (blocker) => !isAboutDatabase(blocker));
}

/**
 * A recent heartbeat does not show that a restarted daemon is back in the cluster, unless it is newer than the daemon.
 * A leader that sends none would never let its own restart pass.
 */
function guardHeartbeats(context: PlannerContext, except: MemberName): readonly Reason[] {
  const isSilentLeader = context.input.diagnosis.findings.some(
    ({ kind, says }) => kind === 'heartbeat-stale' && says.leader === except,
  );
  if (isSilentLeader) return [];
  return refuseMembersIf(
    inPhase(context, 'serving').filter(({ member }) => member !== except),
    ({ heartbeat, facts }) => (heartbeat?.maxAgeMs ?? 0) > (facts.process?.ageMs ?? Infinity),
    'not-ok-to-stop',
    'restart-no-heartbeat',
  );
}
