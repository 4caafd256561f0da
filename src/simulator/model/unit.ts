/**
 * A member's simulated systemd, limited to the daemon's units: start, restart on failure, socket activation, and the
 * snap's start and stop scripts with their `state` file. A package has no such scripts: its service is `activating`
 * until the daemon is ready. The behavior of LXD itself is modeled in `daemon.ts`.
 */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { clearDaemon, signalDaemon, startDaemon } from './daemon.ts';
import { killLxcfs, startLxcfs } from './lxcfs.ts';
import type { SimulatedMember, StopJob } from './types.ts';
import { COMMON_DIR, writeJournal, allocateRecordPid, recordImpact, schedule, logFromSystemd } from './world.ts';
import type { World } from './world.ts';

const STATE_FILE = `${COMMON_DIR}/state`;

function describeUnit(member: SimulatedMember): string {
  const { hasSnapd, service, product } = getPackaging(member);
  return `${service} - ${hasSnapd ? 'Service for snap application lxd.daemon' : `${product} - Main daemon`}`;
}

function setUnitState(
  world: World,
  member: SimulatedMember,
  active: SimulatedMember['unit']['active'],
  sub: string,
): void {
  member.unit.active = active;
  member.unit.sub = sub;
  member.unit.changedAt = world.state.now;
}

/** Starts the service, as `systemctl start` or a connection to the socket does. */
export function startUnit(world: World, member: SimulatedMember): void {
  const { unit } = member;
  if (unit.stop !== null) {
    unit.stop.startAfter = true;
    return;
  }
  if (unit.active === 'active' || unit.active === 'activating') return;
  unit.restarts = 0;
  runStartScript(world, member);
}

/** Simulates the snap's start script, which empties the `state` file before it starts LXD. */
export function runStartScript(world: World, member: SimulatedMember): void {
  const { unit } = member;
  // The start script kills any LXD that is still running.
  if (member.daemon !== null) {
    world.processes.endDaemon(member, member.daemon.pid, 137);
    clearDaemon(world, member);
  }
  unit.result = 'success';
  if (!getPackaging(member).hasSnapd) {
    setUnitState(world, member, 'activating', 'start-post');
    logFromSystemd(world, member, `Starting ${describeUnit(member)}...`);
    startLxcfs(world, member);
    unit.mainPid = startDaemon(world, member);
    schedule(world, world.timing.startTimeoutMs, { kind: 'restart', member: member.name });
    return;
  }
  unit.mainPid = allocateRecordPid(world);
  setUnitState(world, member, 'active', 'running');
  logFromSystemd(world, member, `Started ${describeUnit(member)}.`);
  world.disk(member).write(STATE_FILE, '');
  startLxcfs(world, member);
  writeJournal(world, member, 'lxd.daemon', unit.mainPid, '=> Starting LXD');
  startDaemon(world, member);
}

/** Simulates how the start script and then systemd react when the daemon exits. `code` is 137 for SIGKILL. */
export function onDaemonExit(world: World, member: SimulatedMember, code: number): void {
  const { unit } = member;
  clearDaemon(world, member);
  // The start script has already exited, so nothing reacts to the daemon's exit.
  if (unit.mainPid === 0) return;
  const failed = getPackaging(member).hasSnapd ? endStartScript(world, member, code) : code !== 0;
  unit.mainPid = 0;
  unit.result = failed ? 'exit-code' : 'success';
  if (failed) {
    logFromSystemd(
      world,
      member,
      `${getPackaging(member).service}: Main process exited, code=exited, status=1/FAILURE`,
    );
    // systemd goes on waiting for the daemon to become ready, until the start times out.
    if (unit.sub === 'start-post') return;
    logFromSystemd(world, member, `${getPackaging(member).service}: Failed with result 'exit-code'.`);
  } else {
    logFromSystemd(world, member, `${getPackaging(member).service}: Deactivated successfully.`);
  }
  if (unit.stop !== null) {
    finishStop(world, member, unit.stop, code);
    return;
  }
  if (!failed || !member.faults.restartOnFailure) {
    setUnitState(world, member, failed ? 'failed' : 'inactive', failed ? 'failed' : 'dead');
    return;
  }
  setUnitState(world, member, 'activating', 'auto-restart');
  schedule(world, world.timing.restartMs, { kind: 'restart', member: member.name });
}

/** Returns whether the snap's start script fails after the daemon has exited with this code. */
function endStartScript(world: World, member: SimulatedMember, code: number): boolean {
  const reloading = world.disk(member).read(STATE_FILE)?.trim() === 'reload';
  const outcome = reloading ? 'is reloading' : code === 0 ? 'exited cleanly' : 'failed to start';
  writeJournal(world, member, 'lxd.daemon', member.unit.mainPid, `=> LXD ${outcome}`);
  if (!reloading) world.disk(member).write(STATE_FILE, code === 0 ? 'shutdown\n' : 'crashed\n');
  return code !== 0 || reloading;
}

/** Starts a failed daemon again, or one whose start has timed out. */
export function onRestart(world: World, member: SimulatedMember): void {
  const { unit } = member;
  if (unit.sub === 'start-post' && world.state.now - unit.changedAt >= world.timing.startTimeoutMs) {
    unit.restarts += 1;
    stopUnit(world, member, null);
    if (unit.stop === null) runStartScript(world, member);
    else unit.stop.startAfter = true;
    return;
  }
  if (unit.sub !== 'auto-restart') return;
  unit.restarts += 1;
  logFromSystemd(
    world,
    member,
    `${getPackaging(member).service}: Scheduled restart job, restart counter is at ${String(unit.restarts)}.`,
  );
  runStartScript(world, member);
}

/**
 * Simulates `systemctl stop`, which runs the snap's stop script. The script determines the stop reason from the `state`
 * file first, and then from the kind of snapd change in progress.
 */
export function stopUnit(world: World, member: SimulatedMember, changeKind: string | null): void {
  const { unit, daemon } = member;
  if (unit.stop !== null) return;
  if (daemon === null) {
    if (unit.sub === 'start-post') setUnitState(world, member, 'failed', 'failed');
    if (unit.active !== 'failed') setUnitState(world, member, 'inactive', 'dead');
    return;
  }
  if (world.disk(member).read(STATE_FILE)?.trim() === 'crashed') {
    stopUnitKeepingDaemon(world, member);
    return;
  }
  const refresh = ['refresh-snap', 'auto-refresh', 'install-snap'].includes(changeKind ?? '');
  const { hasSnapd } = getPackaging(member);
  const reason = hasSnapd ? (refresh ? 'snap refresh' : 'host shutdown') : 'stop';
  const { stopRefreshMs, stopShutdownMs, stopTimeoutMs } = world.timing;
  const waitMs = { 'snap refresh': stopRefreshMs, 'host shutdown': stopShutdownMs, stop: stopTimeoutMs }[reason];
  unit.stop = { reason, deadline: world.state.now + waitMs, startAfter: false };
  setUnitState(world, member, 'deactivating', hasSnapd ? 'stop' : 'stop-sigterm');
  logFromSystemd(world, member, `Stopping ${describeUnit(member)}...`);
  if (hasSnapd) writeJournal(world, member, 'lxd.daemon', allocateRecordPid(world), `=> Stop reason is: ${reason}`);
  schedule(world, waitMs, { kind: 'stop-deadline', member: member.name, deadline: unit.stop.deadline });
  signalDaemon(world, member, reason === 'host shutdown' ? 'PWR' : 'TERM');
}

/**
 * If the snap's `state` file contains `crashed`, the stop script exits immediately and systemd kills only the start
 * script. The daemon has left the unit's control group, so it keeps running.
 */
function stopUnitKeepingDaemon(world: World, member: SimulatedMember): void {
  logFromSystemd(world, member, `Stopping ${describeUnit(member)}...`);
  writeJournal(world, member, 'lxd.daemon', allocateRecordPid(world), '=> Stop reason is: crashed');
  member.unit.mainPid = 0;
  member.unit.result = 'success';
  setUnitState(world, member, 'inactive', 'dead');
  logFromSystemd(world, member, `Stopped ${describeUnit(member)}.`);
}

/**
 * Kills a daemon that did not exit in time. Without LXD's version skew fix (`hasFix`), a daemon that is not ready
 * responds only to SIGKILL.
 */
export function onStopDeadline(world: World, member: SimulatedMember, deadline: number): void {
  const { unit, daemon } = member;
  if (unit.stop?.deadline !== deadline || daemon === null) return;
  const text = '==> Forcefully stopping LXD after 9 minutes wait';
  if (getPackaging(member).hasSnapd) writeJournal(world, member, 'lxd.daemon', allocateRecordPid(world), text);
  recordImpact(world, member, 'daemon-killed');
  const { pid } = daemon;
  world.processes.endDaemon(member, pid, 137);
  onDaemonExit(world, member, 137);
}

/**
 * Completes a stop job. systemd marks the unit as failed if its main process exited with an error, even during a stop.
 */
function finishStop(world: World, member: SimulatedMember, stop: StopJob, code: number): void {
  member.unit.stop = null;
  if (stop.reason === 'host shutdown') {
    writeJournal(world, member, 'lxd.daemon', allocateRecordPid(world), '=> Stopping LXCFS');
    killLxcfs(world, member);
  }
  const failed = code !== 0;
  setUnitState(world, member, failed ? 'failed' : 'inactive', failed ? 'failed' : 'dead');
  logFromSystemd(world, member, `Stopped ${describeUnit(member)}.`);
  if (stop.startAfter) startUnit(world, member);
}

/** Simulates `systemctl reload`: the daemon exits, instances keep running, and systemd starts the daemon again. */
export function reloadUnit(world: World, member: SimulatedMember): void {
  // On a full disk the script cannot record the reason, so the daemon exits and stays down.
  if (member.faults.freeBytes > 0) world.disk(member).write(STATE_FILE, 'reload\n');
  signalDaemon(world, member, 'TERM');
}

export function startShutdownUnit(member: SimulatedMember): void {
  if (getPackaging(member).shutdownUnit !== null) member.isShutdownUnitActive = true;
}

/** Stopping a package's shutdown unit has a ready daemon shut its instances down and exit. */
export function stopShutdownUnit(world: World, member: SimulatedMember): void {
  if (member.isShutdownUnitActive === true && member.unit.active === 'active') signalDaemon(world, member, 'PWR');
  delete member.isShutdownUnitActive;
}

/** A package's other units require the socket, so they stop with it unless requirements are ignored. */
export function stopSocket(world: World, member: SimulatedMember, ignoresRequirements: boolean): void {
  member.socket.active = false;
  if (ignoresRequirements || getPackaging(member).shutdownUnit === null) return;
  stopShutdownUnit(world, member);
  stopUnit(world, member, null);
}

export function startSockets(member: SimulatedMember): void {
  for (const socket of [member.socket, member.userSocket]) {
    socket.active = true;
    socket.file = true;
  }
}

/** The socket files remain, and refuse connections. */
export function stopSockets(member: SimulatedMember): void {
  for (const socket of [member.socket, member.userSocket]) socket.active = false;
}
