/**
 * Names the source of every kind of problem, and so decides what it means that a probe does not show one.
 *
 * Invariant: a problem has ended only if the source that would show it was read, or its subject is gone.
 */
import { type CheckId, CHECK_IDS } from '../../finding/check-ids.ts';
import { getResourceKey } from '../host/resources.ts';
import { findDegradedEnd, findPoolEnd, findSilenceEnd, findSpaceEnd, findZfsModuleEnd } from './storage-sources.ts';
import { hasLiveRead } from '../../cluster/freshness.ts';
import { isUnprivileged } from '../../cluster/host-state.ts';
import { isOnline, servesDatabase, isReady } from '../../cluster/liveness.ts';
import { groupCopies, readPlacement, type Placement } from '../../cluster/instances.ts';
import { findOwnOperations } from '../../cluster/operations.ts';
import { isOngoing } from '../daemon/history.ts';
import { getCephUse, isOvnUninstalled, hasCephAnswer, OVN_DATABASES, hasOvnAnswer } from '../../cluster/services.ts';
import { isFindingKind, type FindingKind, getProblemTraits } from '../../finding/finding-kinds.ts';
import { CHECK_DEFINITIONS } from '../check-evidence.ts';
import { getClusterView } from '../cluster-view.ts';
import { listStaleEntries } from '../health.ts';
import { HOST_DOWN } from '../../finding/subjects.ts';
import {
  type ReachableMember,
  type MemberContext,
  type DiagnosisContext,
  hasHeartbeatSince,
  isStandalone,
} from '../diagnosis-context.ts';
import type { MemberFacts } from '../../observation/observation.ts';
import type { Diagnosis } from '../types.ts';
import type { KnownProblem, ProblemEnd } from '../../observation/known-problems.ts';
import { findExcusedService } from './load-excuse.ts';
import { hasRootCause } from '../rule-helpers.ts';

/** `outage` lasts while a member does not work, whatever its symptoms are. */
export type ProblemKind = FindingKind | 'outage';

/** What one probe has read. */
interface Readings {
  readonly context: DiagnosisContext;
  readonly diagnosis: Pick<Diagnosis, 'findings' | 'checks'>;
  /** The members that are still in the cluster, and those of them that were probed as root. */
  readonly members: ReadonlyMap<string, MemberContext>;
  readonly probed: ReadonlyMap<string, ReachableMember>;
  readonly placement: Placement;
  readonly running: ReturnType<typeof groupCopies>;
  readonly interrupted: ReadonlySet<string>;
}

/** Returns null if the problem's state is unknown. */
type Source = (problem: KnownProblem, readings: Readings) => ProblemEnd | null;
type MemberTest = (node: ReachableMember, readings: Readings, problem: KnownProblem) => boolean;

/** Returns a function that says how a problem has ended that the diagnosis does not show, or null if that is unknown. */
export function createEndFinder(
  context: DiagnosisContext,
  diagnosis: Readings['diagnosis'],
): (problem: KnownProblem) => ProblemEnd | null {
  const removed = listStaleEntries(diagnosis);
  const byName = <T extends MemberContext>(nodes: readonly T[]): ReadonlyMap<string, T> =>
    new Map(nodes.filter(({ member }) => !removed.includes(member)).map((node) => [node.member, node]));
  let placement: Readings['placement'] | undefined;
  let running: Readings['running'] | undefined;
  const readings: Readings = {
    context,
    diagnosis,
    members: byName(context.members),
    probed: byName(context.reached.filter((node) => !isUnprivileged(node))),
    // Both are large, and only a problem about an instance needs them.
    get placement() {
      return (placement ??= readPlacement(context.reached.filter((node) => isOnline(node) && !isStandalone(node))));
    },
    get running() {
      return (running ??= groupCopies(context.reached));
    },
    interrupted: new Set(context.observation.interrupted?.map(({ name }) => name)),
  };
  return (problem) => {
    if (problem.member !== null && !readings.members.has(problem.member)) return 'member-removed';
    return isFindingKind(problem.kind) ? SOURCES[problem.kind](problem, readings) : readOutage(problem, readings);
  };
}

function clearedIf(isRead: boolean): ProblemEnd | null {
  return isRead ? 'cleared' : null;
}

/** The source is shared, so one member's reading is enough. A reinstalled member reads a database of its own. */
function onAnyMember(...tests: readonly MemberTest[]): Source {
  return (problem, readings) =>
    clearedIf(
      [...readings.probed.values()].some(
        (node) => !isStandalone(node) && tests.every((test) => test(node, readings, problem)),
      ),
    );
}

/** The source is on the problem's member. */
function onMember(...tests: readonly MemberTest[]): Source {
  return (problem, readings) => {
    if (problem.member === null) return onAnyMember(...tests)(problem, readings);
    const node = readings.probed.get(problem.member);
    return clearedIf(node !== undefined && tests.every((test) => test(node, readings, problem)));
  };
}

/** The rule compares members, so all that took part in the comparison must pass `test` again. */
function acrossMembers(test: MemberTest, ...ownTests: readonly MemberTest[]): Source {
  return (problem, readings) => {
    const areRead = [...readings.members.values()].every(({ member }) => {
      const node = readings.probed.get(member);
      if (problem.unseen.includes(member) || node?.facts.install === 'absent') return true;
      return node !== undefined && test(node, readings, problem);
    });
    return areRead ? onMember(test, ...ownTests)(problem, readings) : null;
  };
}

/** While a member is offline, one fault can mask another of the same check, so the whole check has to pass. */
function proves(check: CheckId): MemberTest {
  return (node, { context, diagnosis }) => {
    if (servesDatabase(node)) return CHECK_DEFINITIONS[check].isProven(node, context);
    const results = diagnosis.checks.find(({ member }) => member === node.member)?.results ?? [];
    return results.some((result) => result.check === check && result.state === 'passed');
  };
}

function has(...names: readonly (keyof MemberFacts)[]): MemberTest {
  return ({ facts }) => names.every((name) => facts[name] != null);
}

function hasPart(name: string): MemberTest {
  return ({ facts }) => facts.unreadParts?.includes(name) !== true;
}

/** Without curl or a current member program, only the member's symptoms show a broken link. */
function hasTestedLinks({ facts: { connectivity, program, lacks } }: ReachableMember): boolean {
  return connectivity?.peers != null || program?.isCurrent !== true || lacks?.includes('curl') === true;
}

/** The first heartbeat after a repair takes a few seconds. Until then, the leader's own test stands for it. */
function provesInboundLinks(node: ReachableMember, readings: Readings, problem: KnownProblem): boolean {
  const { serving, leader, getLinkState } = getClusterView(readings.context);
  const isReached = serving.some(({ member }) => member === leader && getLinkState(member, node.member) === 'working');
  return isReached || proves('heartbeat')(node, readings, problem);
}

/** The blame for a link can move to its other end, which repairs nothing. */
function hasNoBrokenLink({ member }: ReachableMember, { diagnosis }: Readings): boolean {
  return !diagnosis.findings.some(({ kind, says }) => kind === 'peer-unreachable' && says.peers.includes(member));
}

function hasBuild({ installed, version }: ReachableMember): boolean {
  return installed !== null && version !== null;
}

function hasInstallation(node: ReachableMember, { context }: Readings): boolean {
  return CHECK_DEFINITIONS.snap.isProven(node, context);
}

/** A member that Lockstep cannot probe works if the others have had a heartbeat from it since. */
function readOutage({ member, since }: KnownProblem, { context, members, probed }: Readings): ProblemEnd | null {
  const node = members.get(member ?? '');
  if (node === undefined || node.isSilent === true) return null;
  if (probed.has(node.member)) return clearedIf(isOnline(node));
  // A busy member may have been stopped a moment ago.
  return clearedIf(node.observation.reach.kind !== 'busy' && hasHeartbeatSince(context, node, since));
}

function readLogin({ member }: KnownProblem, { members }: Readings): ProblemEnd | null {
  return clearedIf(members.get(member ?? '')?.reachable === true);
}

function readHost(problem: KnownProblem, readings: Readings): ProblemEnd | null {
  return readLogin(problem, readings) ?? (problem.subject === HOST_DOWN ? readOutage(problem, readings) : null);
}

/** The subject of an incomplete probe or check is that check. Only a start proves that a version is accepted. */
function readCheck(problem: KnownProblem, readings: Readings): ProblemEnd | null {
  const check = CHECK_IDS.find((one) => one === problem.subject) ?? 'database';
  return onMember(proves(check), (node) => check !== 'versions' || isReady(node))(problem, readings);
}

/** An older member program lists neither pools nor networks, and its log stands in. */
function readResource(fact: 'pools' | 'networks'): Source {
  return ({ member, subject }, { probed }) => {
    const node = probed.get(member ?? '');
    if (node === undefined || !servesDatabase(node)) return null;
    const { [fact]: all, program, unreadParts } = node.facts;
    if (all == null)
      return clearedIf(all === undefined && program?.isCurrent !== true && unreadParts?.includes('log') !== true);
    const resource = all.find((one) => getResourceKey(one) === subject);
    return resource === undefined && subject !== null
      ? 'deleted'
      : clearedIf(resource === undefined || resource.state === 'created');
  };
}

/** The source is the storage of the problem's member. */
function onStorage(findEnd: (problem: KnownProblem, node: ReachableMember) => ProblemEnd | null): Source {
  return (problem, { probed }) => {
    const node = probed.get(problem.member ?? '');
    return node === undefined ? null : findEnd(problem, node);
  };
}

/** The daemon must have the pool, and its readings must not speak against that. */
function readPool(problem: KnownProblem, readings: Readings): ProblemEnd | null {
  const end = readResource('pools')(problem, readings);
  return end === 'cleared' ? onStorage(findPoolEnd)(problem, readings) : end;
}

function readStoppedInstance({ kind, member, subject }: KnownProblem, readings: Readings): ProblemEnd | null {
  const { running, placement, interrupted } = readings;
  if (running.has(subject ?? '')) return 'cleared';
  if (!placement.isComplete) return null;
  if (subject === null) return 'obsolete';
  if (!placement.locations.has(subject)) return 'deleted';
  if (kind === 'instance-down' && placement.stopped?.has(subject) === true) return 'stopped';
  const rule = interrupted.has(subject) ? 'instance-left-stopped' : 'instance-down';
  return kind === rule && placement.locations.get(subject) === member ? null : 'obsolete';
}

function readCeph(_problem: KnownProblem, { context: { reached } }: Readings): ProblemEnd | null {
  if (reached.some(hasCephAnswer)) return 'cleared';
  return getCephUse(reached) === 'unused' ? 'deleted' : null;
}

/** Only the leader knows whether it hears from all servers, unless all of them have answered. */
function readOvn({ subject }: KnownProblem, { members }: Readings): ProblemEnd | null {
  const hosts = [...members.values()];
  const names = OVN_DATABASES.filter((name) => subject?.startsWith(name) ?? true);
  if (names.every((name) => isOvnUninstalled(hosts, name))) return 'deleted';
  return clearedIf(
    names.every((name) => {
      const views = hosts.flatMap(({ facts }) => facts?.ovn?.filter((view) => view.name === name) ?? []);
      const wasSilent = subject !== null && subject !== name;
      if (views.length === 0 || wasSilent) return hosts.some((host) => hasOvnAnswer(host, name));
      const areAllRead = hosts.every((host) => hasOvnAnswer(host, name) || isOvnUninstalled([host], name));
      return areAllRead || views.some(({ isLeader, servers }) => isLeader === true || servers === views.length);
    }),
  );
}

/** An excuse ends with an answer, or with the outage that replaces it. Lockstep 0.5.0 has stored other subjects too. */
function readLostSource(problem: KnownProblem, readings: Readings): ProblemEnd | null {
  if (problem.subject === 'ceph') return readCeph(problem, readings);
  if (problem.subject?.startsWith(`${problem.member}/`) === true) return onStorage(findSilenceEnd)(problem, readings);
  const service = findExcusedService(problem);
  if (service === undefined) return 'obsolete';
  if (readings.diagnosis.findings.some(({ kind }) => getProblemTraits(kind).service === service)) return 'obsolete';
  return service === 'ceph' ? readCeph(problem, readings) : readOvn({ ...problem, subject: null }, readings);
}

const INSTALLATION = onMember(hasInstallation, has('leftovers'));
const FILES = onMember(has('leftovers'));
const PROCESSES = onMember(has('instances'));
const DAEMON = onMember(proves('daemon'), has('unit'), isReady);
const MEMBERSHIP = onMember(proves('membership'), has('raft', 'api'), isOnline);
const NODES_TABLE = onAnyMember(isOnline);
const OWN_VERSION = onMember(proves('versions'), hasBuild, hasLiveRead);
const ALL_VERSIONS = acrossMembers(hasBuild, proves('versions'), hasLiveRead);
const DATABASE = onMember(proves('database'));
const VALIDITY = onMember(({ facts }) => facts.certificates?.cluster != null && facts.certificates.server !== null);
const COPIES = acrossMembers(
  has('instances'),
  (_, { running }, { subject }) => (running.get(subject ?? '')?.length ?? 0) < 2,
);
const PLACEMENT = onMember(has('instances'), (_, { placement, running }, { subject }) => {
  return !running.has(subject ?? '') || (placement.isComplete && placement.moving.size + placement.changing.size === 0);
});

const SOURCES: Readonly<Record<FindingKind, Source>> = {
  'in-step': () => 'obsolete',
  'member-unreachable': readHost,
  'auth-failed': readLogin,
  'host-key-changed': readLogin,
  'sudo-refused': readLogin,
  'program-missing': readLogin,
  'program-refused': readLogin,
  'not-root': onMember(has('program')),
  'program-outdated': acrossMembers(has('program')),
  'probe-incomplete': readCheck,
  'check-incomplete': readCheck,
  'source-unreadable': readLostSource,

  'clock-skew': acrossMembers(has('clockOffsetMs')),
  'disk-low': onMember(has('disk')),
  'space-low': onStorage(findSpaceEnd),
  'disk-read-only': onMember(has('isDiskReadOnly')),
  'address-missing': onMember((node) => node.facts.connectivity?.ownAddress === 'present' || hasLiveRead(node)),
  'lxcfs-dead': PROCESSES,
  'extension-bump-env': PROCESSES,
  'patch-left-over': FILES,
  'recovery-tarball': FILES,
  'lxd-debug': FILES,
  'held-elsewhere': FILES,
  'marker-unreadable': FILES,

  'lxd-missing': INSTALLATION,
  'not-a-snap': INSTALLATION,
  'packaging-differs': acrossMembers(hasInstallation),
  'units-missing': INSTALLATION,
  'shutdown-unit-inactive': onMember(hasInstallation, has('instances'), isReady),
  'refresh-in-progress': INSTALLATION,
  'refresh-blocked-by-lxd': INSTALLATION,
  'refresh-failed': acrossMembers(hasInstallation, has('leftovers')),
  'reboot-due': INSTALLATION,
  'store-closed': onMember(hasInstallation, hasPart('store')),
  'newer-in-channel': INSTALLATION,
  'channel-mismatch': acrossMembers(hasInstallation),
  'channel-differs': acrossMembers(hasInstallation),
  'auto-refresh-not-held': acrossMembers(hasInstallation),
  'microcloud-skew': acrossMembers(({ facts }) => facts.companions !== null),

  'daemon-down': DAEMON,
  'daemon-hung': DAEMON,
  'daemon-stopping': DAEMON,
  'socket-missing': DAEMON,
  'unit-failed-or-disabled': onMember(hasInstallation, isReady),
  'crash-loop-other-cause': DAEMON,
  'release-fails': DAEMON,
  'raft-damaged': DAEMON,
  'daemon-crashed': onMember(servesDatabase, has('unit'), hasPart('journal')),
  'error-recurring': onMember(servesDatabase, hasPart('log'), (node, _, { subject }) => {
    return node.facts.logSeries?.some((series) => series.key === subject && isOngoing(node, series)) !== true;
  }),

  'inventory-mismatch': acrossMembers(has('clustered'), has('api'), isOnline),
  'cluster-split': acrossMembers((node) => hasLiveRead(node) || node.phase === 'stopped'),
  'not-clustered': MEMBERSHIP,
  'own-row-missing': MEMBERSHIP,
  'name-outdated': MEMBERSHIP,
  'member-removed': MEMBERSHIP,
  'declared-dead': MEMBERSHIP,
  'stale-entry': MEMBERSHIP,
  'recovery-unfinished': onMember(has('leftovers'), isOnline),
  'dead-member-running': onMember(has('instances'), (node) => node.phase === 'stopped' || isOnline(node)),
  'raft-node-left-over': acrossMembers((node) => isOnline(node) && node.facts.raft !== null),
  'member-evacuated': NODES_TABLE,
  'evacuation-unfinished': onMember(isOnline, has('clusterList', 'records')),
  'operation-stuck': onMember(
    (node, _, { subject }) => findOwnOperations(node)?.every(({ id }) => id !== subject) === true,
  ),
  'member-pending': NODES_TABLE,
  'healing-on': onAnyMember(isOnline, has('settings')),

  'certificate-mismatch': acrossMembers(has('clusterCertificate'), has('api')),
  'certificate-expiring': VALIDITY,
  'certificate-expired': VALIDITY,
  'peer-unreachable': acrossMembers(hasTestedLinks, proves('peers'), provesInboundLinks, hasNoBrokenLink),
  'quorum-lost': onAnyMember((node) => node.history === 'current', proves('quorum')),
  'heartbeat-stale': onMember(proves('heartbeat')),
  'database-silent': DATABASE,
  'member-unresponsive': DATABASE,
  'database-slow': acrossMembers(
    servesDatabase,
    hasPart('log'),
    (_, { diagnosis }) => !hasRootCause(diagnosis.findings),
  ),

  'stale-counter': ALL_VERSIONS,
  'stale-counter-while-serving': ALL_VERSIONS,
  'mixed-binaries': ALL_VERSIONS,
  'latent-skew': ALL_VERSIONS,
  'upgrade-waiting': ALL_VERSIONS,
  'package-upgrade-unfinished': ALL_VERSIONS,
  'same-count-different-version': ALL_VERSIONS,
  'self-healing-version': OWN_VERSION,
  'schema-newer': OWN_VERSION,
  'row-ahead': onAnyMember(isOnline, hasBuild),
  'schema-inconsistent': OWN_VERSION,
  'local-schema-newer': OWN_VERSION,
  'running-differs-from-installed': onMember(hasBuild, has('process', 'unit'), isReady),
  'unknown-version': onMember(hasBuild),
  'dead-row-blocks': onAnyMember(isOnline, hasBuild),

  'pool-unavailable': readPool,
  'pool-degraded': onStorage(findDegradedEnd),
  'zfs-module-missing': onStorage(findZfsModuleEnd),
  'network-unavailable': readResource('networks'),
  'healing-stopped-networks': onMember(isOnline, hasBuild, has('clusterList', 'settings')),
  'lxd-warning': onMember(has('warnings')),
  'ceph-unhealthy': readCeph,
  'ovn-degraded': readOvn,

  'instance-duplicated': COPIES,
  'instance-unverified': COPIES,
  'instance-stray': PLACEMENT,
  'instance-left-stopped': readStoppedInstance,
  'instance-down': readStoppedInstance,
};
