/**
 * The life cycle of a simulated LXD daemon: process start, finding a leader, the startup check's transaction, waiting
 * or becoming ready, signals and exit. It models LXD both with and without its version skew fix (canonical/lxd#15314).
 * How systemd reacts to an exit is modeled in `unit.ts`.
 */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { isAtLeast } from '../../domain/observation/release.ts';
import { instanceCmdline } from '../processes.ts';
import { loadCertificate } from './certificates.ts';
import { runHeartbeat } from './heartbeat.ts';
import { copyTrustStore, getRole, listRaftNodes, loadLocalDatabase } from './local-database.ts';
import { changeLxcfs } from './lxcfs.ts';
import { findConnectionError, isConnected, isRejected } from './network.ts';
import { deleteOperations, endOperation, listRunningOperations } from './operations.ts';
import { canWrite, updateLeader } from './raft.ts';
import { openDatabaseFiles } from './recovery.ts';
import { runStartupCheck } from './startup-check.ts';
import { getConfigValue, getSchemaVersion, isEvacuated, VOTER } from './tables.ts';
import type { Daemon, DaemonSignal, Instance, SimulatedMember } from './types.ts';
import { mountPool, retryPool, startNetwork } from './warnings.ts';
import {
  listRecordedInstances,
  nextRandomInt,
  getGroup,
  COMMON_DIR,
  getPaths,
  logFromDaemon,
  logFromLxd,
  allocateRecordPid,
  recordImpact,
  requireBuild,
  schedule,
} from './world.ts';
import type { World } from './world.ts';
import {
  formatBindError,
  formatDialWarning,
  formatGlobalDatabaseError,
  formatNoLeaderError,
  formatStartFailedError,
  formatWaitWarning,
} from './log-messages.ts';

/** Returns the daemon's PID. */
export function startDaemon(world: World, member: SimulatedMember): number {
  const { state, timing } = world;
  const pid = world.processes.startDaemon(member, requireBuild(state, member.revision));
  member.daemon = {
    pid,
    revision: member.revision,
    startedAt: state.now,
    phase: 'starting',
    listening: false,
    dqliteUp: false,
    attempts: 0,
    queued: [],
  };
  if (getPackaging(member).hasSnapd) world.disk(member).write(`${COMMON_DIR}/lxd.pid`, `${String(pid)}\n`);
  schedule(world, timing.listenMs, { kind: 'listen', member: member.name, pid });
  return pid;
}

/** How long LXD tries to bind its cluster address. It does not answer on its socket in the meantime. */
const BIND_TIMEOUT_MS = 60_000;

/**
 * Starts answering on the socket and brings up the dqlite node. Startup fails instead if the local database is too new
 * for this binary, or if the host or the member's files have a fault.
 */
export function onListen(world: World, member: SimulatedMember, daemon: Daemon): void {
  const build = requireBuild(world.state, daemon.revision);
  loadLocalDatabase(world, member);
  const local = getSchemaVersion(member.local);
  if (local > build.localSchema) {
    const cause = `schema version '${String(local)}' is more recent than expected '${String(build.localSchema)}'`;
    failStart(world, member, daemon, `Failed to open local database: ${cause}`);
    return;
  }
  const bindError = member.faults.addressLost === true ? formatBindError(member.address) : null;
  const error = loadCertificate(world, member) ?? openDatabaseFiles(world, member, daemon) ?? bindError;
  if (error === formatBindError(member.address) && world.state.now - daemon.startedAt < BIND_TIMEOUT_MS) {
    schedule(world, world.timing.retryMs, { kind: 'listen', member: member.name, pid: daemon.pid });
    return;
  }
  if (error !== null) {
    failStart(world, member, daemon, error);
    return;
  }
  daemon.listening = true;
  daemon.dqliteUp = true;
  updateLeader(world);
  const wait = world.timing.connectMs - world.timing.listenMs + nextRandomInt(world, world.timing.jitterMs);
  schedule(world, wait, { kind: 'connect', member: member.name, pid: daemon.pid });
}

/** Opens the cluster database: waits indefinitely for a leader, then takes the single write transaction. */
export function onConnect(world: World, member: SimulatedMember, daemon: Daemon): void {
  if (daemon.phase !== 'starting' && daemon.phase !== 'waiting') return;
  const { state, timing } = world;
  const retry = { kind: 'connect', member: member.name, pid: daemon.pid } as const;
  if (!canWrite(state, member)) {
    daemon.attempts += 1;
    logNoLeader(world, member, daemon);
    daemon.phase = 'starting';
    schedule(world, daemon.attempts < 10 ? timing.retryMs : timing.retryMs * 7, retry);
    return;
  }
  if (state.transaction !== null) {
    schedule(world, timing.transactionMs, retry);
    return;
  }
  daemon.phase = 'checking';
  const checked = runStartupCheck({
    packaging: getPackaging(member).id,
    database: getGroup(state, member).database,
    build: requireBuild(state, daemon.revision),
    address: member.address,
    patch: world.disk(member).read(getPaths(member).patch),
    patchPath: `/${getPaths(member).patch}`,
    nowMs: state.now + member.faults.clockOffsetMs,
  });
  if (checked.patchConsumed) world.disk(member).remove(getPaths(member).patch);
  state.transaction = { member: member.name, pid: daemon.pid, outcome: checked.outcome };
  schedule(world, timing.transactionMs, { kind: 'commit', member: member.name, pid: daemon.pid });
}

/** Returns the other members that the member's own `raft_nodes` lists as voters. */
function listOtherVoters({ state }: World, member: SimulatedMember): readonly SimulatedMember[] {
  const nodes = listRaftNodes(member);
  return state.members.filter((other) => other !== member && getRole(nodes, other) === VOTER);
}

/** Logs one failed attempt to reach each voter, as a member does that is cut off or that the others reject. */
function logFailedDials(world: World, member: SimulatedMember): void {
  for (const peer of listOtherVoters(world, member)) {
    const error = findConnectionError(member, peer, world.state.now);
    if (error !== null) logFromLxd(world, member, 'warning', formatDialWarning(peer.address, error));
  }
}

/** What a running daemon does and logs on its own between two heartbeats. */
export function runPeriodicTasks(world: World, member: SimulatedMember): void {
  const { daemon, faults } = member;
  if (daemon?.listening !== true || daemon.frozen === true || faults.partitioned) return;
  const isCut = !isConnected(member) || (faults.cuts !== undefined && !canWrite(world.state, member));
  if (isCut || isRejected(world.state, member)) logFailedDials(world, member);
  if (daemon.phase !== 'serving' || !canWrite(world.state, member)) return;
  retryPool(world, member);
  if (faults.freeBytes === 0) {
    logFromLxd(world, member, 'error', 'Error updating raft members', { err: 'database or disk is full' });
  }
}

function logNoLeader(world: World, member: SimulatedMember, daemon: Daemon): void {
  if (daemon.attempts === 1) {
    const [peer = member] = listOtherVoters(world, member);
    logFromLxd(world, member, 'warning', `Dqlite: attempt 1: server ${peer.address}: no known leader`);
  }
  if (daemon.attempts === 7 || (daemon.attempts > 15 && daemon.attempts % 5 === 0)) {
    logFromLxd(world, member, 'error', 'Failed connecting to global database', {
      attempt: String(daemon.attempts),
      err: formatNoLeaderError(member),
    });
  }
}

/**
 * Ends the transaction of LXD's startup check. Without quorum at this point, its changes are lost, but
 * `patch.global.sql` has already been removed.
 */
export function onCommit(world: World, member: SimulatedMember, daemon: Daemon): void {
  const { state, timing } = world;
  const transaction = state.transaction;
  if (transaction?.pid !== daemon.pid) return;
  state.transaction = null;
  const { outcome } = transaction;
  const build = requireBuild(state, daemon.revision);
  if (outcome.kind === 'fatal') {
    failStart(world, member, daemon, formatGlobalDatabaseError(build, outcome.cause));
    return;
  }
  if (!canWrite(state, member)) {
    daemon.phase = 'starting';
    schedule(world, timing.retryMs, { kind: 'connect', member: member.name, pid: daemon.pid });
    return;
  }
  getGroup(state, member).database = outcome.database;
  if (outcome.kind === 'wait') {
    daemon.phase = 'waiting';
    logFromLxd(world, member, 'warning', formatWaitWarning(build));
    schedule(world, timing.recheckMs, { kind: 'connect', member: member.name, pid: daemon.pid });
    return;
  }
  daemon.phase = 'aligned';
  notifyWaiting(world, member);
  schedule(world, timing.readyMs, { kind: 'ready', member: member.name, pid: daemon.pid });
}

/** A member that has passed the version check notifies its peers, and waiting peers check again immediately. */
function notifyWaiting(world: World, member: SimulatedMember): void {
  if (member.faults.partitioned) return;
  for (const other of world.state.members) {
    if (other.daemon?.phase !== 'waiting' || other.faults.partitioned) continue;
    schedule(world, world.timing.transactionMs, { kind: 'connect', member: other.name, pid: other.daemon.pid });
  }
}

function failStart(world: World, member: SimulatedMember, daemon: Daemon, text: string): void {
  logFromLxd(world, member, 'error', formatStartFailedError(requireBuild(world.state, daemon.revision)), { err: text });
  logFromDaemon(world, member, `Error: ${text}`);
  beginExit(world, member, daemon, 1, world.timing.failMs);
}

function beginExit(world: World, member: SimulatedMember, daemon: Daemon, code: number, afterMs: number): void {
  daemon.phase = 'stopping';
  dumpDatabase(world, member, daemon);
  schedule(world, afterMs, { kind: 'exit', member: member.name, pid: daemon.pid, code });
}

/** Only voters dump the database when they exit. Without a leader, the dump is truncated to an empty file. */
function dumpDatabase(world: World, member: SimulatedMember, daemon: Daemon): void {
  if (getRole(listRaftNodes(member), member) !== VOTER) return;
  // A daemon that has not reached the other members has nothing newer than its last dump.
  if (!daemon.dqliteUp || isRejected(world.state, member)) return;
  const { leader, database } = getGroup(world.state, member);
  const rows = leader === null || member.faults.freeBytes === 0 ? '' : JSON.stringify(database);
  world.disk(member).write(`${getPaths(member).global}/db.bin`, rows);
}

/** `heal` is the healing task, which runs before the first heartbeat round. */
export function onReady(
  world: World,
  member: SimulatedMember,
  daemon: Daemon,
  heal: (world: World, member: SimulatedMember) => void,
): void {
  if (daemon.phase !== 'aligned') return;
  daemon.phase = 'serving';
  if (member.unit.sub === 'start-post') Object.assign(member.unit, { active: 'active', sub: 'running' });
  deleteOperations(world, member);
  mountPool(world, member);
  startNetwork(world, member);
  const { database, leader } = getGroup(world.state, member);
  for (const instance of isEvacuated(database, member.name) ? [] : member.instances) {
    if (!instance.autostart || instance.pid !== null || findStartError(member, instance) !== null) continue;
    startInstance(world, member, instance);
    recordImpact(world, member, `instance-started ${instance.name}`);
  }
  if (canWrite(world.state, member)) copyTrustStore(world, member, database);
  heal(world, member);
  if (leader === member.name) runHeartbeat(world);
  const [signal] = daemon.queued.splice(0);
  if (signal !== undefined) signalDaemon(world, member, signal);
}

/** Returns LXD's error if a bad update keeps the instance from starting on this member. */
export function findStartError({ packages }: SimulatedMember, { kind, devices }: Instance): string | null {
  const harm = packages?.harm;
  if (harm === 'containers' && kind === 'container') return 'Failed to run: forkstart: exit status 1';
  if (harm === 'pool' && (devices?.['root']?.['pool'] ?? 'local') === 'local')
    return 'Storage pool "local" unavailable on this server';
  return harm === 'network' ? 'Network "lxdbr0" unavailable on this server' : null;
}

export function startInstance(world: World, member: SimulatedMember, instance: Instance): void {
  const pid = allocateRecordPid(world);
  instance.pid = pid;
  if (instance.kind === 'container') instance.lxcfs = member.lxcfsPid;
  world.processes.addRecord(member, pid, instanceCmdline(instance, member));
}

/** Stops the member's instances and prevents LXD from starting them on this member again. */
export function evacuateInstances(world: World, member: SimulatedMember): void {
  for (const instance of endInstances(world, member)) {
    instance.config = { ...instance.config, 'volatile.last_state.power': 'RUNNING' };
  }
  for (const instance of member.instances) instance.autostart = false;
}

/** Stops the instances, by default all, and returns those that were running. */
export function endInstances(
  world: World,
  member: SimulatedMember,
  instances: readonly Instance[] = member.instances,
): readonly Instance[] {
  const running = instances.filter((instance) => instance.pid !== null);
  changeLxcfs(world, member, () => {
    for (const instance of running) {
      if (instance.pid !== null) world.processes.removeRecord(member, instance.pid);
      instance.pid = null;
    }
  });
  for (const operation of listRunningOperations(world, member)) {
    const isAffected = running.some(({ name }) => name === operation.request?.instance);
    if (operation.action === 'exec' && isAffected) endOperation(world, operation, 'The instance has stopped');
  }
  member.instances = member.instances.filter(({ isStray, pid }) => isStray !== true || pid !== null);
  return running;
}

function stopInstances(world: World, member: SimulatedMember): void {
  const stopped = endInstances(world, member, listRecordedInstances(member));
  for (const instance of stopped) instance.autostart = true;
  recordImpact(world, member, `instances-stopped ${stopped.map((instance) => instance.name).join(' ') || '-'}`);
}

/**
 * SIGTERM stops an online daemon and leaves its instances running, while SIGPWR shuts them down first. Without LXD's
 * version skew fix (`hasFix`), a daemon that is not ready defers the signal until it is ready. With the fix, it exits
 * immediately and changes nothing.
 */
export function signalDaemon(world: World, member: SimulatedMember, signal: DaemonSignal): void {
  const { daemon } = member;
  if (daemon === null || daemon.phase === 'stopping') return;
  const { timing, state } = world;
  if (daemon.frozen === true) {
    daemon.queued.push(signal);
    return;
  }
  if (daemon.phase !== 'serving') {
    if (!requireBuild(state, daemon.revision).hasFix) {
      daemon.queued.push(signal);
      return;
    }
    beginExit(world, member, daemon, 0, timing.cleanExitMs);
    return;
  }
  const minutes = getConfigValue(getGroup(state, member).database, 'core.shutdown_timeout') ?? SHUTDOWN_TIMEOUT_MIN;
  const waitMs = waitsForOperations(world, member, daemon) ? Number(minutes) * 60_000 : 0;
  daemon.phase = 'stopping';
  daemon.drain = { signal: member.faults.stopEndsInstances === true ? 'PWR' : signal, deadline: state.now + waitMs };
  onDrain(world, member, daemon);
}

const SHUTDOWN_TIMEOUT_MIN = 5;
const DRAIN_POLL_MS = 1000;

/** LXD 5.21.4 and 6.4 have dropped `waitForOperations`, so their exit cuts the operations off. */
function waitsForOperations({ state }: World, member: SimulatedMember, { revision }: Daemon): boolean {
  if (getPackaging(member).product === 'Incus') return true;
  const { release } = requireBuild(state, revision);
  return !isAtLeast(release, release.startsWith('6.') ? '6.4' : '5.21.4');
}

/** Continues the shutdown once no task or session is running, or `core.shutdown_timeout` has passed. */
export function onDrain(world: World, member: SimulatedMember, daemon: Daemon): void {
  if (daemon.drain === undefined) return;
  const { timing, state } = world;
  const { signal, deadline } = daemon.drain;
  if (state.now < deadline && listRunningOperations(world, member).length > 0) {
    schedule(world, DRAIN_POLL_MS, { kind: 'drain', member: member.name, pid: daemon.pid });
    return;
  }
  delete daemon.drain;
  if (signal === 'PWR') stopInstances(world, member);
  beginExit(world, member, daemon, 0, timing.cleanExitMs + (signal === 'PWR' ? timing.instanceStopMs : 0));
}

/** Clears a daemon that has exited or was killed, along with its dqlite node and any transaction that it held. */
export function clearDaemon(world: World, member: SimulatedMember): void {
  if (member.daemon !== null && world.state.transaction?.pid === member.daemon.pid) world.state.transaction = null;
  member.daemon = null;
  updateLeader(world);
}
