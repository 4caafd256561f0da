/**
 * The rules that `reboot` and `update-hosts` share. Both take one host at a time, the leader last. The same guards that
 * allow the plan are evaluated again before each evacuation and each reboot, so a member that is not back, or any other
 * that has failed, keeps the next one from starting.
 */
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { findLeaderName, MAX_MEMBERS_WITH_ONE_VOTER } from '../../domain/cluster/raft.ts';
import { assessNextBoot } from '../../domain/diagnosis/shared/next-boot.ts';
import { needsReboot } from '../../domain/diagnosis/shared/reboot-need.ts';
import { findMaintenanceFacts } from '../../domain/maintenance/stop-checks/gate-input.ts';
import { checkBoot } from '../../domain/maintenance/stop-checks/host.ts';
import type { InstanceFate } from '../../domain/maintenance/stop-results.ts';
import type { InstanceRef, MaintenanceFacts } from '../../domain/observation/maintenance-facts.ts';
import type { EvacuationOptions, RebootExpectation, RebootTypes } from '../../domain/plan/operations/evacuation.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { PlanEffects } from '../../domain/plan/effects.ts';
import type { StageGate } from '../../domain/plan/step.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { SkipReason } from '../../domain/timeline/run-details.ts';
import { checkCluster } from '../../domain/verification/cluster.ts';
import type { UnmetCondition, VerificationInput } from '../../domain/verification/types.ts';
import type { ProcedureRules, Suggestion } from '../procedure.ts';
import { guardLiveMigrations, guardReturningDisks, suggestStopInPlace } from './evacuation-choice.ts';
import {
  assessHost,
  countInterrupted,
  getRebootSettings,
  guardCopies,
  guardFates,
  guardOnline,
  guardReturnSpace,
  guardStateChange,
  isEvacuated,
  losesVoteByEvacuation,
  requireReached,
  suggestWait,
  verifyMemberState,
} from './evacuation.ts';
import { guardHealth } from './guard-health.ts';
import { guardIdentities, guardMembers } from './guard-members.ts';
import { buildHealingWarnings } from './healing.ts';
import { isOnlyVoter } from './plan-stops.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import { dedupeReasons, type Reason, refuseIf, refuseMembersIf } from './reasons.ts';
import { findRevision } from './reboot-stages.ts';
import { guardSiteChecks } from './site-checks.ts';
import { guardStart } from './start.ts';
import { toStopReason } from './stop-reasons.ts';
import { buildInstalledTargets } from './targets.ts';

type HostOperation = 'reboot' | 'update-hosts';
type HostRequest = OperationRequest<HostOperation>;

/** `excluded`: the plan has no stages for the host's reboot. */
export type HostForecast = RebootExpectation | 'excluded';

/** Says whether a host is expected to reboot, or returns undefined if it reboots in any case. */
type RebootForecast = (host: ReachedMember) => HostForecast | undefined;

export const ROLLING_REBOOT_RULES = {
  needsMaintenanceFacts: () => true,
  declaresOutage: isOnlyVoter,
  targets: (context) => buildInstalledTargets(context, context.reached),
  effects: (context, request) => describeEffects(context, request, () => 'reboot'),
  checkGate,
  verify,
} satisfies Partial<ProcedureRules<HostOperation>>;

export function describeEffects(
  context: PlannerContext,
  request: HostRequest,
  forecast: RebootForecast,
): Partial<PlanEffects> {
  const rebootable = selectHosts(context, request).filter((host) => forecast(host) !== 'excluded');
  const hosts = rebootable.filter((host) => !isBound(context, request, forecast(host)));
  return {
    instancesStopped: countInstances(context, hosts, request.options),
    warnings: rebootable.length === 0 ? [] : buildHealingWarnings(context),
  };
}

/**
 * Whether the plan promises that a host stays up. People approve an update by day because its card announces no reboot.
 * A scheduled one is too far away for that promise, unless the request excludes the reboot.
 */
export function isBound({ input }: PlannerContext, { name }: HostRequest, expected: HostForecast | undefined): boolean {
  if (expected === 'excluded') return true;
  return name === 'update-hosts' && input.isScheduled !== true && expected !== 'reboot';
}

export function suggestForHosts<R extends HostRequest>(
  context: PlannerContext,
  request: R,
  reasons: readonly Reason[],
  findBlockers: (context: PlannerContext, request: R) => readonly Reason[],
): Suggestion | null {
  const says = reasons[0]?.says;
  const cluster = context.input.cluster.name;
  if (says?.of === 'site-check-unusable') return { hint: 'fix', command: { ...request, cluster } };
  if (says?.of === 'copies-back') {
    const restore = buildNextCommand('restore', cluster, { 'move-instances': true });
    return { hint: 'none', command: { ...restore, members: [says.member] } };
  }
  return suggestWait(context, request, reasons) ?? suggestStopInPlace(context, request, findBlockers);
}

/** The other functions of this module require that this finds nothing. */
export function guardReadings(context: PlannerContext, request: HostRequest): readonly Reason[] {
  const unhealthy = guardCluster(context);
  if (unhealthy.length > 0) return unhealthy;
  const running = context.reached.flatMap(({ member }) => guardStateChange(context, member));
  if (running.length > 0) return running;
  return selectHosts(context, request).flatMap(({ member }) => guardUnread(context, member));
}

function guardUnread(context: PlannerContext, member: MemberName): readonly Reason[] {
  if (findFacts(context, { member }) !== null) return [];
  return guardHost(context, member, { allowsOutage: true, options: {} }).slice(0, 1);
}

/**
 * A host that is not expected to reboot need not be able to, because its gate protects it. A scheduled request asks it
 * of all hosts, so that the requester can remove an obstacle in time. The plan must name the instances of every host, so
 * a host on which they are unread is refused in any case.
 */
export function guardHosts(context: PlannerContext, request: HostRequest, forecast: RebootForecast): readonly Reason[] {
  const { options } = request;
  const hosts = selectHosts(context, request);
  const rebootable = hosts.filter((host) => forecast(host) !== 'excluded');
  const stopping = rebootable.filter((host) => context.input.isScheduled || (forecast(host) ?? 'reboot') === 'reboot');
  const guarded = hosts.filter(
    (host) => stopping.includes(host) || assessHost(context, host.member, options).fates === null,
  );
  const allowsOutage = context.members.length <= MAX_MEMBERS_WITH_ONE_VOTER;
  return [
    ...refuseMembersIf(hosts, (one) => findFacts(context, one)?.bootId === null, 'probe-incomplete', 'boot-unread'),
    ...refuseMembersIf(hosts, (one) => findRevision(one) === null, 'probe-incomplete', 'version-unread'),
    ...rebootable.flatMap(({ member }) => guardSiteChecks(context, member)),
    ...guarded.flatMap(({ member }) => guardHost(context, member, { allowsOutage, options })),
    ...rebootable
      .filter((host) => !isEvacuated(host))
      .flatMap(({ member }) => guardReturningDisks(context, member, options, 'recover-first')),
  ];
}

export function checkRebootDue(
  context: PlannerContext,
  host: ReachedMember,
  isRestarted: (service: string) => boolean = () => false,
): RebootExpectation {
  const outdated = findFacts(context, host)?.outdatedServices ?? [];
  const isDue = needsReboot(
    host.observation,
    outdated.filter((service) => !isRestarted(service)),
  );
  if (isDue === null) return 'unknown';
  return isDue ? 'reboot' : 'no-reboot';
}

/** Whether the approved plan promises that the host does not reboot. */
export function staysUp({ input }: PlannerContext, member: MemberName): boolean {
  const details = input.approved?.operation?.details;
  return (
    details !== undefined && 'hosts' in details && details.hosts.some((host) => host.member === member && host.staysUp)
  );
}

/**
 * Returns null unless the probe shows that the stages for these members' reboots can be skipped, and otherwise why each
 * can. A host that would not boot is not skipped, so that its gate pauses the run before the next host gets the same
 * packages.
 */
export function findSkippable(
  context: PlannerContext,
  members: readonly MemberName[],
): ReadonlyMap<MemberName, SkipReason> | null {
  const hosts = context.reached.filter(({ member }) => members.includes(member));
  const isSettled = (host: ReachedMember): boolean =>
    findFacts(context, host) !== null &&
    (checkRebootDue(context, host) !== 'reboot' || staysUp(context, host.member)) &&
    assessNextBoot(context.input.observation, host.observation).kind === 'safe';
  if (hosts.length < members.length || !hosts.every(isSettled)) return null;
  return new Map(hosts.map((host) => [host.member, SKIP_REASONS[checkRebootDue(context, host)]]));
}

const SKIP_REASONS: Readonly<Record<RebootExpectation, SkipReason>> = {
  reboot: 'not-planned',
  'no-reboot': 'not-due',
  unknown: 'not-decidable',
};

function checkGate(
  context: PlannerContext,
  { check, member }: StageGate,
  { details, options }: PlannedOperation<HostOperation>,
): readonly Reason[] {
  if (check === 'ok-to-restore') return guardReturnSpace(context, member);
  const unhealthy = guardCluster(context);
  if (unhealthy.length > 0 || check === 'cluster-healthy') return unhealthy;
  if (check === 'ok-to-boot')
    return (checkBoot(context, member).blockers ?? []).map((blocker) => toStopReason(member, blocker));
  return guardHost(context, member, { allowsOutage: details.hasOutage, options });
}

/** Every member must be online, and nothing may be pending that a start of LXD would set off. */
function guardCluster(context: PlannerContext): readonly Reason[] {
  const unavailable = [...guardMembers(context), ...guardOnline(context.reached)];
  if (unavailable.length > 0) return dedupeReasons(unavailable);
  return dedupeReasons([
    ...guardIdentities(context),
    ...guardCopies(context),
    ...guardStart(context, memberNames(context.reached)),
    // The run makes no backup.
    ...guardHealth(context).filter(({ code }) => code !== 'disk-low'),
  ]);
}

function guardHost(
  context: PlannerContext,
  member: MemberName,
  { allowsOutage, options }: { readonly allowsOutage: boolean; readonly options: EvacuationOptions },
): readonly Reason[] {
  const assessment = assessHost(context, member, options);
  const blockers = assessment.blockers.filter(({ kind }) => kind !== 'only-voter' || !allowsOutage);
  const host = requireReached(context, member);
  const staysVoter = blockers.length < assessment.blockers.length && !isEvacuated(host) && losesVoteByEvacuation(host);
  const bootId = findFacts(context, { member })?.bootId ?? null;
  const isOwnHost = bootId !== null && bootId === context.input.ownHost?.bootId;
  return [
    ...blockers.map((blocker) => toStopReason(member, blocker)),
    ...refuseIf(staysVoter, 'not-ok-to-stop', { of: 'only-voter-stays', member }),
    ...guardFates(context, assessment),
    ...guardLiveMigrations(context, member, options),
    ...refuseIf(isOwnHost, 'runs-lockstep', { of: 'runs-lockstep', member, instance: null }),
  ];
}

function findFacts({ input }: PlannerContext, { member }: { readonly member: MemberName }): MaintenanceFacts | null {
  return findMaintenanceFacts(input.maintenance ?? [], member);
}

/** An approved plan keeps the order of its hosts, even if the leader has changed. */
export function selectHosts(context: PlannerContext, { members }: HostRequest): readonly ReachedMember[] {
  const approved = context.input.approved?.operation?.details;
  if (approved !== undefined && 'hosts' in approved)
    return approved.hosts.flatMap(({ member }) => context.reached.filter((host) => host.member === member));
  const leader = findLeader(context);
  const hosts = members.length === 0 ? context.reached : members.map((name) => requireReached(context, name));
  return hosts.toSorted((a, b) => Number(a.member === leader) - Number(b.member === leader));
}

function findLeader({ reached }: PlannerContext): MemberName | null {
  const leader = findLeaderName(...reached);
  return reached.find(({ member }) => member === leader)?.member ?? null;
}

function countInstances(context: PlannerContext, hosts: readonly ReachedMember[], options: EvacuationOptions): number {
  return countInterrupted(hosts.flatMap(({ member }) => assessHost(context, member, options).fates ?? []));
}

export function describeHosts(
  context: PlannerContext,
  request: HostRequest,
  forecast: RebootForecast,
): RebootTypes['details'] {
  const hosts = selectHosts(context, request).map((host) => ({
    host,
    expected: forecast(host),
    ...assessHost(context, host.member, request.options),
  }));
  const { returnTimeoutS, settleS } = getRebootSettings(context);
  return {
    hosts: hosts.map(({ host, expected, member, fates, notes }) => ({
      member,
      isEvacuated: isEvacuated(host),
      fates: fates ?? [],
      guests: listGuests(findFacts(context, host), member, fates ?? []),
      // The plan has one warning for all hosts instead.
      notes: notes.filter(({ kind }) => kind !== 'links-untested'),
      osds: listOsds(findFacts(context, host)),
      ...(expected !== undefined && { expected: expected === 'excluded' ? 'no-reboot' : expected }),
      ...(isBound(context, request, expected) && { staysUp: true as const }),
    })),
    leader: findLeader(context),
    notNeeded: [],
    hasOutage: hosts.some(
      ({ expected, blockers }) =>
        !isBound(context, request, expected) && blockers.some(({ kind }) => kind === 'only-voter'),
    ),
    returnTimeoutS,
    settleS,
  };
}

function listGuests(
  facts: MaintenanceFacts | null,
  member: MemberName,
  fates: readonly InstanceFate[],
): readonly InstanceRef[] {
  const instances = facts?.workload.ok === true ? facts.workload.value.instances : [];
  const guests = instances.filter(({ origin }) => origin !== null && origin !== member);
  return fates
    .filter(({ fate }) => fate.kind === 'migrated' || fate.kind === 'live-migrated' || fate.kind === 'moved')
    .filter(({ project, name }) => guests.some((guest) => guest.project === project && guest.name === name))
    .map(({ project, name }) => ({ project, name }));
}

function listOsds(facts: MaintenanceFacts | null): readonly number[] {
  return facts?.ceph.ok === true ? (facts.ceph.value?.osds ?? []) : [];
}

/** `input.plan` lacks the stages that the run has skipped. */
function verify(input: VerificationInput, { details }: PlannedOperation<HostOperation>): readonly UnmetCondition[] {
  const reboots = input.plan.stages.flatMap(({ steps }) => steps).filter(({ call }) => call.kind === 'reboot');
  return [
    ...details.hosts
      .filter(({ member }) => memberNames(reboots).includes(member))
      .flatMap((host) => verifyMemberState(input, host.member, host.isEvacuated ? 'evacuated' : 'created')),
    ...checkBootIds(input),
    // Each host's own steps have already waited for a new heartbeat.
    ...checkCluster(input).filter(({ code }) => code !== 'heartbeat'),
  ];
}

function checkBootIds({ plan, observation }: VerificationInput): readonly UnmetCondition[] {
  const planned = plan.stages
    .flatMap(({ steps }) => steps)
    .flatMap(({ call }) => (call.kind === 'reboot' ? (call.bootId ?? []) : []));
  return observation.members
    .filter(({ facts }) => planned.includes(facts?.bootId ?? ''))
    .map(({ member }) => ({ code: 'operation', member, says: { of: 'same-boot', member }, lasting: true }));
}
