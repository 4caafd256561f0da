/** The operation `evacuate` moves or stops all instances of one member. LXD keeps running there. */
import type { MemberName } from '../common/ids.ts';
import type { StopBlocker } from '../message-params/stop-gate.ts';
import { compareVersions, parseReleaseVersion } from '../observation/release.ts';
import type { PlannerContext, ReachedMember } from '../strategies/shared/planner-context.ts';
import { type Reason, refuseIf } from '../strategies/shared/reasons.ts';
import type { StageDraft } from '../strategies/shared/stage-drafts.ts';
import { buildInstalledTargets } from '../strategies/shared/targets.ts';
import {
  assessHost,
  buildStateStage,
  countInterrupted,
  GATE_WAIT_S,
  guardConfirmedCount,
  guardFates,
  guardOneMember,
  isEvacuated,
  listUnreachable,
  requireOnlyMember,
  requireReached,
  verifyMemberState,
} from './evacuation.ts';
import type { OperationRules } from './operation.ts';
import { toStopReason } from './stop-reasons.ts';

/** From this version on, an evacuated member gives up its vote. */
const FIRST_VERSION_THAT_TAKES_VOTE = '6.9';

export const evacuate: OperationRules<'evacuate'> = {
  needsMaintenanceFacts: () => true,
  findBlockers(context, request) {
    const member = requireOnlyMember(request);
    const blockers = findEvacuationBlockers(context, member);
    if (blockers.length > 0) return blockers;
    return [
      ...refuseIf(isEvacuated(requireReached(context, member)), 'nothing-to-do', { of: 'already-evacuated', member }),
      ...guardConfirmedCount(context, countInterrupted(assessHost(context, member).fates)),
    ];
  },
  stages: (context, request) => [buildEvacuateStage(context, requireReached(context, requireOnlyMember(request)))],
  details(context, request) {
    const { member, fates, blockers } = assessHost(context, requireOnlyMember(request));
    const own = requireReached(context, member);
    return { fates: fates ?? [], hostBlockers: blockers.filter((blocker) => !preventsEvacuation(blocker, own)) };
  },
  targets: (context, request) => buildInstalledTargets(context, [requireReached(context, requireOnlyMember(request))]),
  skippedMembers: listUnreachable,
  instancesStopped: (context, request) => countInterrupted(assessHost(context, requireOnlyMember(request)).fates),
  checkGate: (context, { member }) => findEvacuationBlockers(context, member),
  verify: (input, operation) => verifyMemberState(input, requireOnlyMember(operation), 'evacuated'),
};

export function buildEvacuateStage(context: PlannerContext, member: ReachedMember): StageDraft {
  const gate = { check: 'ok-to-evacuate', member: member.member, waitS: GATE_WAIT_S };
  return { ...buildStateStage(context, 'evacuate', member), gate };
}

export function findEvacuationBlockers(context: PlannerContext, member: MemberName): readonly Reason[] {
  const unavailable = guardOneMember(context, member);
  if (unavailable.length > 0) return unavailable;
  const assessment = assessHost(context, member);
  const blockers = assessment.blockers.filter((one) => preventsEvacuation(one, requireReached(context, member)));
  return [...blockers.map((blocker) => toStopReason(member, blocker)), ...guardFates(context, assessment)];
}

/** An evacuation stops no daemon, so Ceph and OVN do not matter, and quorum only if the member loses its vote. */
function preventsEvacuation(blocker: StopBlocker, { facts }: ReachedMember): boolean {
  const check = blocker.kind === 'unknown' ? blocker.check : blocker.kind;
  if (check === 'ceph' || check === 'ovn') return false;
  if (check !== 'quorum' && check !== 'only-voter') return true;
  const release = parseReleaseVersion(facts.api?.version ?? '');
  return release === null || compareVersions(release, FIRST_VERSION_THAT_TAKES_VOTE) >= 0;
}
