/** The guards, stages and checks that the operations `evacuate`, `restore` and `reboot` share. */
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { risksSecondCopy } from '../../domain/finding/finding.ts';
import { isInterrupted } from '../../domain/maintenance/instance-fate.ts';
import { findMaintenanceFacts, isChangingState } from '../../domain/maintenance/stop-checks/gate-input.ts';
import { checkRestoreSpace } from '../../domain/maintenance/stop-checks/space.ts';
import type { InstanceRef, Workload } from '../../domain/observation/maintenance-facts.ts';
import { type EvacuationOptions, findStopScope } from '../../domain/plan/operations/evacuation.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { InstanceFate, StopAssessment } from '../../domain/maintenance/stop-results.ts';
import { DEFAULT_REBOOT_SETTINGS, type RebootSettings } from '../../domain/observation/cluster-config.ts';
import type { Suggestion } from '../procedure.ts';
import { guardIdentities, guardMembers } from './guard-members.ts';
import { inPhase, type PlannerContext, type ReachedMember } from './planner-context.ts';
import { type Reason, refuseIf, refuseMembersIf } from './reasons.ts';
import { getPlanRunId, type StageDraft } from './stage-drafts.ts';
import { checkMember } from '../../domain/verification/member.ts';
import { hasUnreadRecords, listCopyingInstances } from '../../domain/verification/placement.ts';
import type { UnmetCondition, VerificationInput } from '../../domain/verification/types.ts';
import { assessMemberStop, isWorkInProgress, toStopReason } from './stop-reasons.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { getDaemonRules } from '../../domain/observation/daemon-rules.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { isOnline } from '../../domain/cluster/liveness.ts';
import { findLiveRow } from '../../domain/cluster/freshness.ts';
import { guardUnasked } from './guard-health.ts';

/** How long a gate may stay closed, in seconds. Heartbeats lag after a start, and LXD runs short background tasks. */
export const GATE_WAIT_S = 120;
const RECONNECT_WAIT_S = 180;

export function getRebootSettings({ input }: PlannerContext): RebootSettings {
  return input.cluster.reboot ?? DEFAULT_REBOOT_SETTINGS;
}

/** A plan's guards, forecasts and effects all ask about the same hosts. */
const ASSESSMENTS = new WeakMap<PlannerContext, Map<string, StopAssessment>>();

/** `guardFates` refuses for instances that are left running, and names the way out. */
export function assessHost(context: PlannerContext, member: MemberName, options: EvacuationOptions): StopAssessment {
  const stops = findStopScope(options);
  const known = ASSESSMENTS.get(context) ?? new Map<string, StopAssessment>();
  const key = `${member} ${stops}`;
  const assessment = known.get(key) ?? assessMemberStop(context, member, 'host', { stops, alwaysEvacuates: true });
  ASSESSMENTS.set(context, known.set(key, assessment));
  return { ...assessment, blockers: assessment.blockers.filter(({ kind }) => kind !== 'left-running') };
}

/** Throws unless the member responded, which the operation's guards have checked. */
export function requireReached({ reached }: PlannerContext, name: MemberName | undefined): ReachedMember {
  const member = reached.find((one) => one.member === name);
  if (member === undefined) throw new Error(`member ${name} did not respond`);
  return member;
}

export function requireOnlyMember({ members }: { readonly members: readonly MemberName[] }): MemberName {
  const [member] = members;
  if (member === undefined || members.length > 1) throw new Error('the operation takes exactly one member');
  return member;
}

export function listUnreachable({ members }: PlannerContext): readonly MemberName[] {
  return members.filter(({ facts }) => facts === null).map(({ member }) => member);
}

/** Requires the member to be online with a working database. Other members may be down. */
export function guardOneMember(context: PlannerContext, name: MemberName): readonly Reason[] {
  const isReached = context.reached.some(({ member }) => member === name);
  const reasons = guardMembers(context).filter(({ code }) => !isReached || code !== 'member-unreachable');
  return reasons.length > 0
    ? reasons
    : [...guardIdentities(context), ...guardCopies(context), ...guardOnline([requireReached(context, name)])];
}

/** LXD would start an instance although a copy that it does not know about is running, or move the wrong disk. */
export function guardCopies({ input, reached }: PlannerContext): readonly Reason[] {
  const copies = input.diagnosis.findings
    .filter((one) => risksSecondCopy(one) || one.kind === 'instance-unverified')
    .map((finding): Reason => ({ code: 'recover-first', says: { of: 'finding', finding, as: 'sentence' } }));
  const names = listCopyingInstances(reached);
  const copying = refuseIf(names.length > 0, 'recover-first', { of: 'instances-unsettled', names });
  return [
    // A move in progress refuses no plan, because the gate waits for it.
    ...[...copies, ...copying].filter((reason) => input.gateWaitedMs !== undefined || !isWorkInProgress(reason)),
    ...refuseMembersIf(reached, ({ facts }) => facts.instances === null, 'probe-incomplete', 'processes-unread'),
    ...refuseMembersIf(reached, hasUnreadRecords, 'probe-incomplete', 'records-unread'),
  ];
}

export function guardOnline(members: readonly ReachedMember[]): readonly Reason[] {
  const unasked = guardUnasked(members);
  if (unasked.length > 0) return unasked;
  return refuseMembersIf(members, (member) => !isOnline(member), 'recover-first', 'members-offline');
}

/** Refuses if instances would still run on the member after its evacuation, or if Lockstep would stop itself. */
export function guardFates(context: PlannerContext, { member, fates }: StopAssessment): readonly Reason[] {
  const { cluster, ownHost } = context.input;
  const instances = (fates ?? []).filter(({ fate }) => fate.kind === 'left-running');
  const own = fates?.find(({ name, fate }) => name === ownHost?.hostname && isInterrupted(fate));
  return [
    ...refuseIf(
      instances.length > 0,
      'not-ok-to-stop',
      isEvacuated(requireReached(context, member))
        ? { of: 'partly-evacuated', cluster: cluster.name, member, running: instances.length }
        : { of: 'no-live-target', member, instances },
    ),
    ...refuseIf(own !== undefined, 'runs-lockstep', { of: 'runs-lockstep', member, instance: own?.name ?? null }),
  ];
}

/** A member counts as evacuated or restored from the moment that work begins, and LXD would start the opposite beside it. */
export function guardStateChange({ input }: PlannerContext, member: MemberName): readonly Reason[] {
  const isChanging = isChangingState(input.maintenance ?? [], member);
  return refuseIf(isChanging, 'evacuation-running', { of: 'changing-state', member });
}

/** Advises the same request again after an evacuation or a restore that is running. */
export function suggestWait(
  { input }: PlannerContext,
  request: OperationRequest,
  reasons: readonly Reason[],
): Suggestion | null {
  if (!reasons.some(({ code }) => code === 'evacuation-running')) return null;
  return { hint: 'wait', command: { ...request, cluster: input.cluster.name } };
}

export function findWorkload({ input }: PlannerContext, member: string): Workload | null {
  const workload = findMaintenanceFacts(input.maintenance ?? [], member)?.workload;
  return workload?.ok === true ? workload.value : null;
}

export function isSameInstance(a: InstanceRef, b: InstanceRef): boolean {
  return a.project === b.project && a.name === b.name;
}

/** Refuses if the local volumes that a restore would move back do not fit on the member. */
export function guardReturnSpace({ input, reached }: PlannerContext, member: MemberName): readonly Reason[] {
  return checkRestoreSpace(reached, input.maintenance ?? [], member).map((blocker) => toStopReason(member, blocker));
}

export function isEvacuated({ liveRow }: ReachedMember): boolean {
  return liveRow?.state === 'evacuated';
}

/** From LXD 6.9 on, an evacuated member gives up its vote, and the only voter cannot. An unknown version counts. */
export function losesVoteByEvacuation({ facts }: ReachedMember): boolean {
  const release = parseReleaseVersion(facts.api?.version ?? '');
  return release === null || getDaemonRules(getPackaging(facts), release, null).has('evacuationEndsVote');
}

export function countInterrupted(fates: readonly InstanceFate[] | null): number {
  return fates?.filter(({ fate }) => isInterrupted(fate)).length ?? 0;
}

export function buildStateStage(
  context: PlannerContext,
  kind: 'evacuate' | 'restore',
  member: ReachedMember,
  options: EvacuationOptions = {},
): StageDraft {
  const params = { kind, run: getPlanRunId(context), waitS: getRebootSettings(context).evacuationTimeoutS };
  const stops = kind === 'evacuate' ? findStopScope(options) : undefined;
  return { members: [member], paramsFor: () => ({ ...params, ...(stops !== undefined && { stops }) }) };
}

/** A restore moves instances from any other member, so each must have reconnected to the member. */
export function buildReconnectStage(
  context: PlannerContext,
  host: ReachedMember,
  condition: { readonly ifMoved?: true } = {},
): StageDraft {
  const from = memberNames(inPhase(context, 'serving')).filter((member) => member !== host.member);
  return {
    members: from.length === 0 ? [] : [host],
    paramsFor: () => ({ kind: 'await-peer', peer: host.member, from, waitS: RECONNECT_WAIT_S, ...condition }),
  };
}

/**
 * Verifies a member's daemon and its state. The steps have checked the single instances, each against a list that was
 * made just before LXD moved it, because users may start and stop instances between the approval and the end.
 */
export function verifyMemberState(
  input: VerificationInput,
  member: MemberName,
  expected: 'evacuated' | 'created',
): readonly UnmetCondition[] {
  const unmet = input.plan.baseline.targets.flatMap((one) => (one.member === member ? checkMember(input, one) : []));
  if (unmet.length > 0) return unmet;
  const facts = input.observation.members.find((one) => one.member === member)?.facts;
  const state = findLiveRow(facts?.nodes, member)?.state;
  if (state !== expected) {
    const says = { of: 'state-differs', member, isEvacuated: state === 'evacuated' } as const;
    return [{ code: 'operation', member, says, lasting: true }];
  }
  if (expected === 'created') return [];
  const names = facts?.instances?.running.map(({ name }) => name);
  if (names === undefined) return [{ code: 'instances-unknown', member, lasting: false }];
  const says = { of: 'instances-remain', member, names } as const;
  return names.length === 0 ? [] : [{ code: 'operation', member, says, lasting: false }];
}
