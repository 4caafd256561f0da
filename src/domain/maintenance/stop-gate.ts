/**
 * The stop gate: decides whether a member may stop now. `ok-to-stop` shows its answer, and operations ask it before
 * each member. A check that lacks a fact blocks.
 */
import { memberNames, type MemberName } from '../common/ids.ts';
import { err } from '../common/result.ts';
import type { DiagnosisContext, MemberContext } from '../diagnosis/diagnosis-context.ts';
import { checkOwnPools, checkSilentPools, checkZfsAtBoot, noteUnmeasuredPools } from './storage-gate.ts';
import { listUnusablePools } from '../diagnosis/shared/pools.ts';
import type { Fate, StopAssessment, StopBlocker, StopCheck, StopNote } from './stop-results.ts';
import type {
  InstanceRef,
  MaintenanceFacts,
  MaintenanceObservation,
  MemberInstance,
  OvnDatabase,
  Reading,
} from '../observation/maintenance-facts.ts';
import type { MemberFacts } from '../observation/observation.ts';
import { isReplacedByOtherRelease } from '../diagnosis/facts/installed-binary.ts';
import { getDaemonRules } from '../observation/daemon-rules.ts';
import {
  crashesEvacuation,
  failsOnProtection,
  failsToRefresh,
  failsWithoutTarget,
  isInterrupted,
  isStatefulVm,
  leavesVolume,
  listTargets,
  predictFate,
  type EvacuationContext,
} from './instance-fate.ts';
import { hasCurrentHeartbeat, predictStop, type StopForecast } from './predict-stop.ts';
import { getClusterView, listConnected } from '../diagnosis/shared/cluster-view.ts';
import { countMajority } from '../cluster/raft.ts';
import { isDown, isReady, lacksDatabase } from '../cluster/liveness.ts';
import { findLiveRow, hasLiveRead } from '../cluster/freshness.ts';
import { assessOperations, type StopTime } from './running-operations.ts';
import { isDisabledAtBoot, isUnasked } from '../cluster/host-state.ts';

export interface StopGateInput {
  /** Scope `daemon` needs only the member's own facts. */
  readonly maintenance: MaintenanceObservation;
  readonly member: MemberName;
  /** `daemon`: only LXD restarts, and instances keep running. `host`: the member is evacuated and its host stops. */
  readonly scope: 'daemon' | 'host';
  /** The evacuation stops every instance, whatever its `cluster.evacuate`. */
  readonly stopsInPlace?: boolean;
  /** The caller evacuates the member even if no instance runs on it. */
  readonly alwaysEvacuates?: boolean;
  /** By default, the member would stop now. */
  readonly time?: StopTime;
}

/** One check's share of the assessment. */
type CheckResult = Partial<Omit<StopAssessment, 'member'>>;

export function assessStop(context: DiagnosisContext, input: StopGateInput): StopAssessment {
  const hostChecks: readonly CheckResult[] =
    input.scope === 'host'
      ? [
          checkInstances(context, input),
          checkCeph(input),
          checkOvn(input),
          checkHost(context, input),
          checkZfsAtBoot(context, input.member),
        ]
      : [];
  const results = [
    checkQuorum(context, input.member),
    checkOperations(context, input),
    { blockers: checkHalfUpgraded(context) },
    ...hostChecks,
  ];
  return {
    member: input.member,
    blockers: results.flatMap(({ blockers }) => blockers ?? []),
    notes: results.flatMap(({ notes }) => notes ?? []),
    quorum: results.find(({ quorum }) => quorum !== undefined)?.quorum ?? null,
    fates: results.find(({ fates }) => fates !== undefined)?.fates ?? null,
  };
}

/** Whether the blocker can end without anyone changing the cluster, so that asking again is useful. */
export function canClear(blocker: StopBlocker): boolean {
  if (blocker.kind === 'ovn') return blocker.servers > blocker.needed;
  if (blocker.kind === 'only-voter' || blocker.kind === 'disabled-at-boot' || blocker.kind === 'zfs-module-missing')
    return false;
  return !('instances' in blocker);
}

const BLOCKER_CHECKS: Record<Exclude<StopBlocker, { instances: unknown } | { kind: 'unknown' }>['kind'], StopCheck> = {
  quorum: 'quorum',
  links: 'quorum',
  'only-voter': 'quorum',
  operations: 'operations',
  'disabled-at-boot': 'host',
  'zfs-module-missing': 'host',
  'pool-failed': 'instances',
  'target-unavailable': 'instances',
  'resources-unavailable': 'instances',
  'half-upgraded': 'instances',
  ceph: 'ceph',
  'ceph-unclean': 'ceph',
  ovn: 'ovn',
  inhibitor: 'host',
};

export function getBlockerCheck(blocker: StopBlocker): StopCheck {
  if ('instances' in blocker) return 'instances';
  return blocker.kind === 'unknown' ? blocker.check : BLOCKER_CHECKS[blocker.kind];
}

export function findMaintenanceFacts(maintenance: MaintenanceObservation, member: MemberName): MaintenanceFacts | null {
  const facts = maintenance.find((one) => one.member === member)?.facts;
  return facts?.ok === true ? facts.value : null;
}

/** Returns one part of the member's facts. The error is null if the member was not asked. */
function readOwn<T>(
  { maintenance, member }: StopGateInput,
  select: (facts: MaintenanceFacts) => Reading<T>,
): Reading<T> | { readonly ok: false; readonly error: null } {
  const facts = maintenance.find((one) => one.member === member)?.facts ?? err(null);
  return facts.ok ? select(facts.value) : facts;
}

function checkQuorum(context: DiagnosisContext, member: MemberName): CheckResult {
  const forecast = predictStop(context, { stopped: [member] });
  // An unasked member may be the leader of a cluster that the others know nothing about.
  const mayLead = context.reached.some((one) => one.member === member && isUnasked(one));
  const isRead = forecast.areVotersKnown && (forecast.outage !== 'already-down' || context.reached.some(isReady));
  if (mayLead || !isRead) return { blockers: [{ kind: 'unknown', check: 'quorum', text: null }] };
  const { voters, remaining, needed, stopsVoter: isVoter } = forecast;
  if (forecast.outage === 'already-down') {
    const margin = { voters, remaining: 0, needed };
    const lost: StopBlocker = { kind: 'quorum', ...margin, offline: forecast.offline };
    return { quorum: { ...margin, isVoter }, blockers: [voters === 1 && isVoter ? { kind: 'only-voter' } : lost] };
  }
  const blocker = toQuorumBlocker(forecast);
  return {
    quorum: { voters, remaining, needed, isVoter },
    blockers: blocker === null ? [] : [blocker],
    notes: blocker === null ? listQuorumNotes(forecast) : [],
  };
}

function listQuorumNotes({ untested, unwritable }: StopForecast): readonly StopNote[] {
  const notes = [
    { kind: 'links-untested', members: untested },
    { kind: 'voter-disk', members: unwritable },
  ] as const;
  return notes.filter(({ members }) => members.length > 0);
}

/** Returns null if the stop loses no write. */
export function toQuorumBlocker(forecast: StopForecast): StopBlocker | null {
  const { outage, voters, remaining, needed, offline, cutOff, brokenLinks: links } = forecast;
  if (outage === 'only-voter') return { kind: 'only-voter' };
  if (outage === 'partial') return { kind: 'links', members: cutOff, links };
  if (outage !== 'total') return null;
  return { kind: 'quorum', voters, remaining, needed, offline, ...(links.length > 0 && { links }) };
}

/** The daemon chooses targets by their heartbeats, so a member counts even if it is not configured or cannot be probed. */
function isTarget(context: DiagnosisContext, name: string): boolean {
  if (findLiveRow(context.rows, name)?.state !== 'created') return false;
  const hasHeartbeat = context.heartbeats.get(name)?.isLate === false;
  const node = context.members.find(({ member }) => member === name);
  if (node === undefined) return hasHeartbeat;
  return !isDown(node) && (hasHeartbeat || (isReady(node) && hasCurrentHeartbeat(context, node)));
}

function checkOperations(context: DiagnosisContext, input: StopGateInput): CheckResult {
  if (context.members.some(({ member, phase }) => member === input.member && phase === 'stopped')) return {};
  const reading = readOwn(input, ({ operations }) => operations);
  if (!reading.ok) return { blockers: [{ kind: 'unknown', check: 'operations', text: reading.error }] };
  return assessOperations(context, input.member, reading.value, input.time ?? { kind: 'now' });
}

/** Such a member may be unable to start an instance that is moved to it, or that is stopped on it. */
export function checkHalfUpgraded({ reached }: DiagnosisContext): readonly StopBlocker[] {
  const members = memberNames(reached.filter(({ facts }) => isReplacedByOtherRelease(facts)));
  return members.length === 0 ? [] : [{ kind: 'half-upgraded', members }];
}

function checkInstances(context: DiagnosisContext, input: StopGateInput): CheckResult {
  const reading = readOwn(input, ({ workload }) => workload);
  if (!reading.ok) return { blockers: [{ kind: 'unknown', check: 'instances', text: reading.error }] };
  const own = context.reached.find(({ member }) => member === input.member);
  // Only the rows of its own database say which members can take its instances.
  if (own === undefined || !hasLiveRead(own))
    return { blockers: [{ kind: 'unknown', check: 'instances', text: null }] };
  const evacuation = {
    workload: reading.value,
    targets: reading.value.members
      .map(({ name }) => name)
      .filter((name) => name !== input.member && isTarget(context, name)),
    rules: getDaemonRules(context.pkg, own.facts.api?.version ?? null, own.version),
  };
  // An evacuated member is not evacuated again, so whatever still runs there stops with the host.
  const isEvacuated = own.liveRow?.state === 'evacuated';
  const instances = reading.value.instances.map((original) => {
    const instance = isEvacuated || input.stopsInPlace === true ? { ...original, evacuateMode: 'stop' } : original;
    const fate = predictFate(instance, evacuation);
    if (fate.kind !== 'stopped') return { ...instance, fate };
    const cause = input.stopsInPlace === true ? 'requested' : fate.cause;
    return { ...instance, fate: isEvacuated ? ({ kind: 'left-running' } as const) : { ...fate, cause } };
  });
  // The daemon checks whether an instance can move before it applies the request's mode.
  const inspected = isEvacuated ? [] : reading.value.instances;
  const withFate = (...kinds: readonly Fate['kind'][]) => instances.filter(({ fate }) => kinds.includes(fate.kind));
  const moved = withFate('migrated', 'live-migrated', 'moved', 'unknown');
  // The restore finds these running.
  const started = instances.filter(({ fate }) => fate.kind === 'moved' && fate.isStarted);
  const stopped = [...instances.filter(({ fate }) => isInterrupted(fate)), ...started];
  const arriving = [...withFate('migrated', 'live-migrated'), ...started];
  const live = [...withFate('live-migrated'), ...started.filter(({ evacuateMode }) => evacuateMode === 'live-migrate')];
  const suspended = withFate('stopped').filter(({ evacuateMode }) => evacuateMode === 'stateful-stop');
  const affected = [
    ['ephemeral', stopped.filter(({ isEphemeral }) => isEphemeral)],
    ['evacuation-crash', inspected.filter((instance) => crashesEvacuation(instance, evacuation))],
    ['not-live', live.filter((instance) => !isStatefulVm(instance))],
    ['not-refreshable', arriving.filter((instance) => failsToRefresh(instance, evacuation))],
    ['not-stateful', suspended.filter((instance) => !isStatefulVm(instance))],
    ['start-protected', stopped.filter(({ isRunning, isStartProtected }) => isRunning && isStartProtected)],
    ['local-volume', arriving.filter((instance) => leavesVolume(instance, evacuation))],
    ['no-target', instances.filter((instance) => failsWithoutTarget(instance, evacuation))],
    ['left-running', withFate('left-running')],
  ] as const;
  const blockers = affected.flatMap(([kind, list]): readonly StopBlocker[] =>
    list.length === 0 ? [] : [{ kind, instances: list.map(toRef) }],
  );
  const touched = [...moved, ...instances.filter(({ isRunning }) => isRunning)];
  const listArrivals = (member: MemberName): readonly MemberInstance[] =>
    moved.filter((instance) => listTargets(instance, evacuation).includes(member));
  const needsEvacuation = !isEvacuated && (input.alwaysEvacuates === true || instances.some((one) => one.isRunning));
  return {
    fates: instances.map(({ project, name, fate }) => ({ project, name, fate })),
    blockers: [
      ...(needsEvacuation ? checkOwnResources(own.facts, evacuation) : []),
      ...checkOwnPools(own, touched),
      ...checkSilentPools(context, (member) => (member === own.member ? touched : listArrivals(member))),
      ...blockers,
      ...checkMoves(moved, evacuation),
      ...checkTargets(context, evacuation, moved),
      ...checkTargetLinks(context, own, listPossibleTargets(evacuation, moved)),
    ],
    notes: [...noteUncheckedTargets(context, evacuation, moved), ...noteUnmeasuredPools(context, listArrivals)],
  };
}

function checkOwnResources(facts: MemberFacts, { rules }: EvacuationContext): readonly StopBlocker[] {
  if (!rules.has('needsResourcesToEvacuate')) return [];
  const [pools, networks] = [listUnavailable(facts.pools), listUnavailable(facts.networks)];
  return pools.length + networks.length === 0 ? [] : [{ kind: 'resources-unavailable', pools, networks }];
}

function listUnavailable(resources: MemberFacts['pools']): readonly string[] {
  return (resources ?? []).filter(({ state }) => state === 'unavailable').map(({ name }) => name);
}

type MoveBlocker = Extract<StopBlocker, { readonly kind: 'has-backups' | 'delete-protected' }>;

/** Lists what would go wrong if these instances moved to another member, in an evacuation or a restore. */
export function checkMoves(moved: readonly MemberInstance[], evacuation: EvacuationContext): readonly MoveBlocker[] {
  const backedUp = moved.filter(({ backups }) => backups.length > 0);
  const blockers: readonly MoveBlocker[] = [
    { kind: 'has-backups', instances: backedUp.map(toRef), backups: backedUp.flatMap(({ backups }) => backups) },
    { kind: 'delete-protected', instances: moved.filter((one) => failsOnProtection(one, evacuation)).map(toRef) },
  ];
  return blockers.filter(({ instances }) => instances.length > 0);
}

/** LXD chooses a target by its number of instances alone. */
function checkTargets(
  { reached }: DiagnosisContext,
  evacuation: EvacuationContext,
  moved: readonly MemberInstance[],
): readonly StopBlocker[] {
  const unfit = reached.filter(({ member, facts }) => {
    const pools = new Set<string | null>(listUnusablePools(facts));
    const networks = new Set<string | null>(listUnavailable(facts.networks));
    const isAffected = (instance: MemberInstance): boolean =>
      instance.devices.some(({ pool, network }) => pools.has(pool) || networks.has(network)) &&
      listTargets(instance, evacuation).includes(member);
    return moved.some(isAffected);
  });
  return unfit.length === 0 ? [] : [{ kind: 'target-unavailable', members: memberNames(unfit) }];
}

function listPossibleTargets(evacuation: EvacuationContext, moved: readonly MemberInstance[]): readonly string[] {
  return evacuation.targets.filter((name) =>
    moved.some((instance) => listTargets(instance, evacuation).includes(name)),
  );
}

/** A member that answers heartbeats is a target, even if it has no database or no link with the source. */
function checkTargetLinks(
  context: DiagnosisContext,
  source: MemberContext,
  targets: readonly string[],
): readonly StopBlocker[] {
  const connected = listConnected(getClusterView(context), source, context.reached);
  const cutOff = context.reached.filter(
    (node) => targets.includes(node.member) && (lacksDatabase(node) || !connected.includes(node)),
  );
  return cutOff.length === 0 ? [] : [{ kind: 'target-unavailable', members: memberNames(cutOff), isCutOff: true }];
}

function noteUncheckedTargets(
  { reached }: DiagnosisContext,
  evacuation: EvacuationContext,
  moved: readonly MemberInstance[],
): readonly StopNote[] {
  const members = listPossibleTargets(evacuation, moved).filter(
    (name) => !reached.some((one) => one.member === name && isReady(one)),
  );
  return members.length === 0 ? [] : [{ kind: 'targets-unchecked', members }];
}

/** systemd lets root reboot despite an inhibitor lock. */
function checkHost({ reached }: DiagnosisContext, { maintenance, member }: StopGateInput): CheckResult {
  const { inhibitors: holders = [], inhibitorsError: text } = findMaintenanceFacts(maintenance, member) ?? {};
  const snaps = listUnheldCompanions(reached);
  const isDisabled = reached.some((one) => one.member === member && one.phase === 'serving' && isDisabledAtBoot(one));
  return {
    blockers: [
      ...(holders.length === 0 ? [] : [{ kind: 'inhibitor', holders } as const]),
      ...(text === undefined ? [] : [{ kind: 'unknown', check: 'host', text } as const]),
      ...(isDisabled ? [{ kind: 'disabled-at-boot' } as const] : []),
    ],
    notes: snaps.length === 0 ? [] : [{ kind: 'companions-not-held', snaps }],
  };
}

function listUnheldCompanions(members: readonly { readonly facts: MemberFacts }[]): readonly string[] {
  const snaps = members.flatMap(({ facts }) => facts.companions ?? []);
  return [...new Set(snaps.filter(({ isHeld }) => !isHeld).map(({ name }) => name))];
}

function toRef({ project, name }: InstanceRef): InstanceRef {
  return { project, name };
}

function listReadFacts({ maintenance }: StopGateInput): readonly MaintenanceFacts[] {
  return maintenance.flatMap(({ facts }) => (facts?.ok === true ? [facts.value] : []));
}

function checkCeph(input: StopGateInput): CheckResult {
  const reading = readOwn(input, ({ ceph }) => ceph);
  if (!reading.ok) return { blockers: [{ kind: 'unknown', check: 'ceph', text: reading.error }] };
  if (reading.value === null) {
    const all = listReadFacts(input);
    const isUsed = all.some(
      ({ workload }) => workload.ok && workload.value.pools.some(({ driver }) => driver.startsWith('ceph')),
    );
    const isFound = all.some(({ ceph }) => !ceph.ok || ceph.value !== null);
    return isUsed && !isFound ? { notes: [{ kind: 'not-covered', service: 'ceph' }] } : {};
  }
  const { osdVerdict, monitorVerdict, hasNoout, placementGroups: total, cleanPlacementGroups: clean } = reading.value;
  const blockers: StopBlocker[] = [];
  if (osdVerdict?.isOk === false) blockers.push({ kind: 'ceph', daemon: 'osd', text: osdVerdict.text });
  if (monitorVerdict?.isOk === false) blockers.push({ kind: 'ceph', daemon: 'mon', text: monitorVerdict.text });
  // Ceph's own verdict needs only active groups, but a reboot then waits until all are clean.
  if (blockers.length === 0 && clean < total) blockers.push({ kind: 'ceph-unclean', clean, total });
  const notes: readonly StopNote[] = hasNoout ? [{ kind: 'noout-set' }] : [];
  return { blockers, notes };
}

function checkOvn(input: StopGateInput): CheckResult {
  const reading = readOwn(input, ({ ovn }) => ovn);
  if (!reading.ok) return { blockers: [{ kind: 'unknown', check: 'ovn', text: reading.error }] };
  const all = listReadFacts(input);
  const isUsed = all.some(({ workload }) => workload.ok && workload.value.networks.some(({ type }) => type === 'ovn'));
  if (isUsed && all.every(({ ovn }) => ovn.ok && ovn.value.length === 0)) {
    return { notes: [{ kind: 'not-covered', service: 'ovn' }] };
  }
  const reports = all.flatMap(({ ovn }) => (ovn.ok ? ovn.value : []));
  const blockers = reading.value.flatMap((database): readonly StopBlocker[] => {
    const servers = database.kind === 'clustered' ? database.servers.length : 1;
    const [remaining, needed] = [countOtherOvnServers(database, reports), countMajority(servers)];
    return remaining >= needed ? [] : [{ kind: 'ovn', database: database.name, servers, remaining, needed }];
  });
  return { blockers };
}

/**
 * Counts the other servers of the database that are known to work: those that report a leader themselves, the leader
 * that they name, and those from which the leader has heard within the election timer.
 */
function countOtherOvnServers(own: OvnDatabase, reports: readonly OvnDatabase[]): number {
  if (own.kind !== 'clustered') return 0;
  const working = reports.flatMap((report) => {
    if (report.kind !== 'clustered' || report.name !== own.name || report.clusterId !== own.clusterId) return [];
    if (!report.isConnected || report.leader === null) return [];
    const heard = report.servers.filter(({ lastMessageMs }) => (lastMessageMs ?? Infinity) <= report.electionTimerMs);
    return [report.serverId, report.leader, ...(report.leader === report.serverId ? heard.map(({ id }) => id) : [])];
  });
  return own.servers.filter(({ id }) => id !== own.serverId && working.includes(id)).length;
}
