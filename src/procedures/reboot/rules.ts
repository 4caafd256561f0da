/**
 * The operation `reboot` evacuates, reboots and restores one member at a time, the leader last. The same guards that
 * allow the plan are evaluated again before each evacuation and each reboot, so a member that is not back, or any other
 * that has failed, keeps the next one from starting.
 */
import { memberNames, type MemberName, type RunId } from '../../domain/common/ids.ts';
import { needsReboot } from '../../domain/diagnosis/shared/reboot-need.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import { findMaintenanceFacts } from '../../domain/maintenance/stop-checks/gate-input.ts';
import type { EvacuationOptions, RebootTypes } from '../../domain/plan/operations/evacuation.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { InstanceFate } from '../../domain/maintenance/stop-results.ts';
import type { InstanceRef, MaintenanceFacts, OvnDatabaseName } from '../../domain/observation/maintenance-facts.ts';
import { guardHealth } from '../shared/guard-health.ts';
import { guardIdentities, guardMembers } from '../shared/guard-members.ts';
import { buildHealingWarnings, withHealingDisabled } from '../shared/healing.ts';
import { listApprovedMembers, type PlannerContext, type ReachedMember } from '../shared/planner-context.ts';
import { dedupeReasons, type Reason, refuseIf, refuseMembersIf } from '../shared/reasons.ts';
import { getPlanRunId, type StageDraft } from '../shared/stage-drafts.ts';
import { buildInstalledTargets } from '../shared/targets.ts';
import { checkCluster } from '../../domain/verification/cluster.ts';
import type { UnmetCondition, VerificationInput } from '../../domain/verification/types.ts';
import {
  assessHost,
  buildReconnectStage,
  buildStateStage,
  countInterrupted,
  GATE_WAIT_S,
  getRebootSettings,
  guardConfirmedCount,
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
} from '../shared/evacuation.ts';
import { guardLiveMigrations, guardReturningDisks, suggestStopInPlace } from '../shared/evacuation-choice.ts';
import type { ProcedureRules, Suggestion } from '../procedure.ts';
import { isOnlyVoter } from '../shared/plan-stops.ts';
import { toStopReason } from '../shared/stop-reasons.ts';
import { guardStart } from '../shared/start.ts';
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import { findLeaderName, MAX_MEMBERS_WITH_ONE_VOTER } from '../../domain/cluster/raft.ts';

type RebootRequest = OperationRequest<'reboot'>;

export const reboot: ProcedureRules<'reboot'> = {
  needsMaintenanceFacts: () => true,
  findBlockers,
  suggest,
  stages: buildStages,
  declaresOutage: isOnlyVoter,
  details: describeReboot,
  targets: (context) => buildInstalledTargets(context, context.reached),
  effects: (context, request) => ({
    instancesStopped: countInstances(context, request),
    warnings: buildHealingWarnings(context),
  }),
  checkGate(context, { check, member }, { details, options }) {
    if (check === 'ok-to-restore') return guardReturnSpace(context, member);
    const unhealthy = guardCluster(context);
    return unhealthy.length > 0 ? unhealthy : guardHost(context, member, { allowsOutage: details.hasOutage, options });
  },
  verify,
};

function suggest(context: PlannerContext, request: RebootRequest, reasons: readonly Reason[]): Suggestion | null {
  const says = reasons[0]?.says;
  const cluster = context.input.cluster.name;
  if (says?.of === 'kernel-unknown') {
    return { hint: 'by-name', command: { ...buildNextCommand('reboot', cluster), members: says.members } };
  }
  if (says?.of === 'copies-back') {
    const restore = buildNextCommand('restore', cluster, { 'move-instances': true });
    return { hint: 'none', command: { ...restore, members: [says.member] } };
  }
  return suggestWait(context, request, reasons) ?? suggestStopInPlace(context, request, findBlockers);
}

function findBlockers(context: PlannerContext, request: RebootRequest): readonly Reason[] {
  const unhealthy = guardCluster(context);
  if (unhealthy.length > 0) return unhealthy;
  const running = context.reached.flatMap(({ member }) => guardStateChange(context, member));
  if (running.length > 0) return running;
  const { options } = request;
  const candidates = listCandidates(context, request);
  const unread = candidates.filter((one) => findFacts(context, one) === null);
  if (unread.length > 0)
    return unread.flatMap(({ member }) => guardHost(context, member, { allowsOutage: true, options: {} }).slice(0, 1));
  const hosts = selectHosts(context, request);
  const allowsOutage = context.members.length <= MAX_MEMBERS_WITH_ONE_VOTER;
  return [
    ...(hosts.length === 0 ? guardNeed(candidates) : []),
    ...refuseMembersIf(hosts, (one) => findFacts(context, one)?.bootId === null, 'probe-incomplete', 'boot-unread'),
    ...refuseMembersIf(hosts, (one) => findRevision(one) === null, 'probe-incomplete', 'version-unread'),
    ...hosts.flatMap(({ member }) => guardHost(context, member, { allowsOutage, options })),
    ...hosts
      .filter((host) => !isEvacuated(host))
      .flatMap(({ member }) => guardReturningDisks(context, member, options, 'recover-first')),
    ...(options['include-new-instances']
      ? []
      : guardConfirmedCount(context, countInstances(context, request), { canIncludeNew: true })),
  ];
}

/** Explains why `--needed` has selected no host. */
function guardNeed(candidates: readonly ReachedMember[]): readonly Reason[] {
  const unknown = memberNames(candidates.filter(({ observation }) => needsReboot(observation) === null));
  return unknown.length === 0
    ? [{ code: 'nothing-to-do', says: { of: 'no-reboot-needed', members: memberNames(candidates) } }]
    : [{ code: 'unknown-version', says: { of: 'kernel-unknown', members: unknown } }];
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

function findRevision({ facts, revision }: ReachedMember): string | null {
  return facts.package?.version ?? revision;
}

function listCandidates(context: PlannerContext, { members }: RebootRequest): readonly ReachedMember[] {
  return members.length === 0 ? context.reached : members.map((name) => requireReached(context, name));
}

/** An approved plan keeps its hosts and their order, even if the leader has changed or another host needs a reboot. */
function selectHosts(context: PlannerContext, request: RebootRequest): readonly ReachedMember[] {
  if (context.input.approved !== undefined) return listApprovedMembers(context, 'reboot').flat();
  const leader = findLeader(context);
  return listCandidates(context, request)
    .filter((one) => request.options.needed !== true || needsReboot(one.observation) === true)
    .toSorted((a, b) => Number(a.member === leader) - Number(b.member === leader));
}

function findLeader({ reached }: PlannerContext): MemberName | null {
  const leader = findLeaderName(...reached);
  return reached.find(({ member }) => member === leader)?.member ?? null;
}

function countInstances(context: PlannerContext, request: RebootRequest): number {
  return countInterrupted(
    selectHosts(context, request).flatMap(({ member }) => assessHost(context, member, request.options).fates ?? []),
  );
}

function describeReboot(context: PlannerContext, request: RebootRequest): RebootTypes['details'] {
  const hosts = selectHosts(context, request).map((host) => ({
    host,
    ...assessHost(context, host.member, request.options),
  }));
  const { returnTimeoutS, settleS } = getRebootSettings(context);
  const leftOut = listCandidates(context, request).filter((one) => !hosts.some(({ host }) => host === one));
  const unknown = leftOut.filter(({ observation }) => needsReboot(observation) === null);
  return {
    hosts: hosts.map(({ host, member, fates, notes }) => ({
      member,
      isEvacuated: isEvacuated(host),
      fates: fates ?? [],
      guests: listGuests(findFacts(context, host), member, fates ?? []),
      // The plan has one warning for all hosts instead.
      notes: notes.filter(({ kind }) => kind !== 'links-untested'),
      osds: listOsds(findFacts(context, host)),
    })),
    leader: findLeader(context),
    notNeeded: memberNames(leftOut.filter((one) => !unknown.includes(one))),
    ...(unknown.length > 0 && { needUnknown: memberNames(unknown) }),
    hasOutage: hosts.some(({ blockers }) => blockers.some(({ kind }) => kind === 'only-voter')),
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

/** snapd may refresh LXD right after a boot, which would leave that member waiting for the others. */
function buildStages(context: PlannerContext, request: RebootRequest): readonly StageDraft[] {
  const unheld = context.reached.filter(({ facts }) => context.pkg.hasSnapd && facts.snap?.held !== true);
  return withHealingDisabled(context, [
    { members: unheld, paramsFor: () => ({ kind: 'hold-refreshes' }) },
    ...selectHosts(context, request).flatMap((host) => buildHostStages(context, host, request.options)),
    { members: unheld, paramsFor: () => ({ kind: 'release-hold' }) },
  ]);
}

function buildHostStages(
  context: PlannerContext,
  host: ReachedMember,
  options: EvacuationOptions,
): readonly StageDraft[] {
  const { member } = host;
  const revision = findRevision(host);
  const facts = findFacts(context, host);
  const bootId = facts?.bootId ?? null;
  if (facts === null || bootId === null || revision === null) throw new Error(`the host of ${member} is unknown`);
  const run = getPlanRunId(context);
  const { returnTimeoutS: waitS, settleS } = getRebootSettings(context);
  const members = [host];
  const gate = { check: 'ok-to-stop', member, waitS: GATE_WAIT_S };
  const stopping: readonly StageDraft[] = [
    ...(isEvacuated(host) ? [] : [buildStateStage(context, 'evacuate', host, options)]),
    ...buildBeforeRebootStages(host, run, facts),
    { members, paramsFor: () => ({ kind: 'reboot', run, bootId, waitS }) },
  ];
  const restoring: readonly StageDraft[] = [
    buildReconnectStage(context, host),
    {
      ...buildStateStage(context, 'restore', host),
      ...(options['move-instances'] && { gate: { ...gate, check: 'ok-to-restore' } }),
    },
    { members: settleS === 0 ? [] : members, paramsFor: () => ({ kind: 'settle', run, settleS }) },
  ];
  return [
    ...stopping.map((stage, index) => ({
      ...stage,
      gate: index === 0 ? { ...gate, isCheckpoint: true as const } : gate,
    })),
    {
      members,
      paramsFor: () => ({
        kind: 'await-online',
        ...(!context.pkg.hasSnapd && { isPackage: true }),
        run,
        revision,
        waitS,
      }),
    },
    ...buildAfterRebootStages(host, run, facts),
    ...(isEvacuated(host) ? [] : restoring),
  ];
}

function verify(input: VerificationInput, { details }: PlannedOperation<'reboot'>): readonly UnmetCondition[] {
  return [
    ...details.hosts.flatMap((host) =>
      verifyMemberState(input, host.member, host.isEvacuated ? 'evacuated' : 'created'),
    ),
    ...checkBootIds(input),
    // Each host's own steps have already waited for a new heartbeat.
    ...checkCluster(input).filter(({ code }) => code !== 'heartbeat'),
  ];
}

function checkBootIds({ plan, observation }: VerificationInput): readonly UnmetCondition[] {
  const planned = plan.stages
    .flatMap(({ steps }) => steps)
    .flatMap(({ call }) => (call.kind === 'reboot' ? call.bootId : []));
  return observation.members
    .filter(({ facts }) => planned.includes(facts?.bootId ?? ''))
    .map(({ member }) => ({ code: 'operation', member, says: { of: 'same-boot', member }, lasting: true }));
}

/** Timeouts in seconds. Ceph has to copy what was written while the OSDs were down. */
const CEPH_TIMEOUT_S = 1800;
const OVN_TIMEOUT_S = 300;

/** The stages for Ceph and OVN around the reboot of one host. There are none for a host that runs neither. */
function buildBeforeRebootStages(member: ReachedMember, run: RunId, facts: MaintenanceFacts): readonly StageDraft[] {
  return hasOsds(facts) ? [{ members: [member], paramsFor: () => ({ kind: 'set-noout', run }) }] : [];
}

function buildAfterRebootStages(member: ReachedMember, run: RunId, facts: MaintenanceFacts): readonly StageDraft[] {
  const databases: readonly OvnDatabaseName[] = facts.ovn.ok ? facts.ovn.value.map(({ name }) => name) : [];
  const steps: StepParams[] = [];
  if (hasOsds(facts)) steps.push({ kind: 'unset-noout', run });
  if (facts.ceph.ok && facts.ceph.value !== null) steps.push({ kind: 'await-ceph', waitS: CEPH_TIMEOUT_S });
  if (databases.length > 0) steps.push({ kind: 'await-ovn', databases, waitS: OVN_TIMEOUT_S });
  return steps.map((params) => ({ members: [member], paramsFor: () => params }));
}

function hasOsds({ ceph }: MaintenanceFacts): boolean {
  return ceph.ok && ceph.value !== null && ceph.value.osds.length > 0;
}
