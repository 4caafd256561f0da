/**
 * The operation `resync` discards one member's copy of the cluster database, after which the leader sends it a new one.
 * That loses nothing only while the other members have a quorum, which is checked again before each change.
 */
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import { getBlockerCheck } from '../../domain/maintenance/stop-gate.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import { guardDisk, guardStopScript, guardUnasked } from '../shared/guard-health.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { type Reason, refuseIf, refuseMembersIf } from '../shared/reasons.ts';
import { getPlanRunId, READY_AFTER_START_TIMEOUT_S, type StageDraft } from '../shared/stage-drafts.ts';
import { isAnyOutage } from '../shared/plan-stops.ts';
import type { ProcedureRules } from '../procedure.ts';
import { assessMemberStop, toStopReason } from '../shared/stop-reasons.ts';
import {
  guardRequestedHosts,
  guardStart,
  listSkippedMembers,
  hasFinding,
  listRequestedMembers,
  buildStartTargets,
  verifyDaemons,
} from '../shared/start.ts';
import { isOnline } from '../../domain/cluster/liveness.ts';
import { resyncByHand } from './by-hand.ts';

const QUORUM_WAIT_S = 60;
const COPY_WAIT_S = 300;
/** systemd kills a daemon that has not exited after 330 s. */
const LEADER_EXIT_WAIT_S = 360;

export const resync: ProcedureRules<'resync'> = {
  needsRaftLogs: true,
  findBlockers,
  stages: buildStages,
  // Incus refills the copy only after its leader has restarted, even if the quorum depends on that leader.
  declaresOutage: isAnyOutage,
  details: (context, { members }) => ({
    online: memberNames(listOnline(context)),
    isDamaged: members.some((member) => hasFinding(context, member, 'raft-damaged')),
    index: findNewestIndex(context) ?? 0,
  }),
  targets: (context, request) => buildStartTargets(context, listRequestedMembers(context, request)),
  startedMembers: listRequestedMembers,
  skippedMembers: listSkippedMembers,
  effects: () => ({ warnings: [{ code: 'starts' }] }),
  checkGate(context, { check, member }, operation) {
    if (check === 'copied') return guardCopy(context, member, operation);
    return check === 'ok-to-start' ? guardHazards(context, member) : guardDiscard(context, member);
  },
  verify: verifyDaemons,
  byHand: resyncByHand,
};

function findBlockers(context: PlannerContext, request: OperationRequest): readonly Reason[] {
  const inaccessible = guardRequestedHosts(context, request);
  if (inaccessible.length > 0) return inaccessible;
  const unsafe = request.members.flatMap((member) => guardDiscard(context, member));
  if (unsafe.length > 0) return unsafe;
  const requested = listRequestedMembers(context, request);
  return [
    ...requested.flatMap(({ member }) => guardCause(context, member)),
    ...guardDisk({ ...context, reached: requested }),
    ...guardStopScript(requested.filter(({ phase }) => phase !== 'stopped')),
    ...refuseMembersIf(requested, ({ facts }) => facts.instances === null, 'probe-incomplete', 'processes-unread'),
    ...refuseIf(findNewestIndex(context) === null, 'probe-incomplete', {
      of: 'resync-no-source',
      members: memberNames(listOnline(context)),
    }),
  ];
}

function guardDiscard(context: PlannerContext, member: MemberName): readonly Reason[] {
  if (context.reached.some((one) => one.member === member && one.phase === 'serving')) {
    return [{ code: 'strategy-not-available', says: { of: 'resync-online', member } }];
  }
  const { blockers } = assessMemberStop(context, member, 'daemon');
  const quorum = blockers.find((blocker) => getBlockerCheck(blocker) === 'quorum');
  const hasOnline = listOnline(context).length > 0;
  const hasQuorum = hasOnline && quorum === undefined;
  const unasked = guardUnasked(context.reached.filter((one) => !hasQuorum || one.member === member));
  if (unasked.length > 0) return unasked;
  if (hasQuorum) return guardHazards(context, member);
  if (hasOnline && quorum?.kind === 'unknown') return [toStopReason(member, quorum)];
  return [{ code: 'quorum-lost', says: { of: 'resync-no-majority', member } }];
}

/** Damaged files are the one hazard of a start that the run removes. */
function guardHazards(context: PlannerContext, member: MemberName): readonly Reason[] {
  return guardStart(context, [member]).filter(({ code }) => code !== 'raft-damaged');
}

/** A new copy helps only against damaged files, and only if the finding names the members that have a good one. */
function guardCause({ input }: PlannerContext, member: MemberName): readonly Reason[] {
  return input.diagnosis.findings.flatMap((finding): readonly Reason[] => {
    if (finding.kind !== 'raft-damaged' || !finding.members.includes(member)) return [];
    if (finding.says.isIntact === true) return [{ code: 'raft-damaged', says: { of: 'resync-other-cause', member } }];
    return refuseIf(finding.says.majority.length === 0, 'quorum-lost', { of: 'resync-no-majority', member });
  });
}

/** LXD is ready as soon as it reaches the leader, even without a copy of its own. A spare never gets one. */
function guardCopy(
  context: PlannerContext,
  member: MemberName,
  { details }: PlannedOperation<'resync'>,
): readonly Reason[] {
  if (isSpare(context, member)) return [];
  const index = readIndex(context, member);
  const says = { of: 'resync-copying', member, index, needed: details.index } as const;
  return refuseIf(index === null || index < details.index, 'raft-damaged', says);
}

function isSpare(context: PlannerContext, member: MemberName): boolean {
  const address = context.members.find((one) => one.member === member)?.row?.address;
  const nodes = listOnline(context).flatMap(({ facts }) => facts.raft?.filter((one) => one.address === address) ?? []);
  return nodes.length > 0 && nodes.every(({ role }) => role === 'spare');
}

function listOnline({ reached }: PlannerContext): readonly ReachedMember[] {
  return reached.filter(isOnline);
}

function readIndex({ input }: PlannerContext, member: MemberName): number | null {
  const log = input.raftLogs?.find((one) => one.member === member)?.log;
  if (log?.kind === 'empty') return 0;
  return log?.kind === 'intact' ? log.index : null;
}

function findNewestIndex(context: PlannerContext): number | null {
  const newest = Math.max(0, ...listOnline(context).map(({ member }) => readIndex(context, member) ?? 0));
  return newest === 0 ? null : newest;
}

function buildStages(context: PlannerContext, request: OperationRequest): readonly StageDraft[] {
  const run = getPlanRunId(context);
  return listRequestedMembers(context, request).flatMap((target) => {
    const stage = (params: StepParams, check?: string, waitS = QUORUM_WAIT_S): StageDraft => ({
      members: [target],
      paramsFor: () => params,
      ...(check === undefined ? {} : { gate: { check, member: target.member, waitS } }),
    });
    const awaitReady = { kind: 'await-ready', waitS: READY_AFTER_START_TIMEOUT_S } as const;
    return [
      stage({ kind: 'stop-not-ready' }, 'ok-to-discard'),
      stage({ kind: 'back-up', run, consistent: true }),
      stage({ kind: 'reset-database', run }, 'ok-to-discard'),
      stage({ kind: 'start' }, 'ok-to-start'),
      stage(awaitReady),
      ...(context.pkg.resyncNeedsLeaderChange && !isSpare(context, target.member) ? buildElection(context) : []),
      stage(awaitReady, 'copied', COPY_WAIT_S),
    ];
  });
}

/** Whichever of the online members leads by then restarts its daemon. */
function buildElection(context: PlannerContext): readonly StageDraft[] {
  const members = listOnline(context);
  const reload = { kind: 'reload', run: getPlanRunId(context), waitS: LEADER_EXIT_WAIT_S, isLeaderOnly: true } as const;
  return [
    { members, paramsFor: () => reload },
    { members, paramsFor: () => ({ kind: 'await-ready', waitS: READY_AFTER_START_TIMEOUT_S }) },
  ];
}
