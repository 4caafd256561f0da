/**
 * Advances a simulated cluster through time by dispatching its scheduled events. It also handles external events: a
 * signal to a daemon's process, and the exit of that process.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { onCommit, onConnect, onDrain, onListen, onReady, runPeriodicTasks, signalDaemon } from './daemon.ts';
import { continueStateChange } from './evacuation.ts';
import { runHeartbeat } from './heartbeat.ts';
import { deleteOperations, listMemberOperations } from './operations.ts';
import { finishInstallation } from './packages.ts';
import { closeLog } from './raft-log.ts';
import { canWrite, electLeader, replicateChanges, updateLeader } from './raft.ts';
import { onPower } from './reboot.ts';
import { addChange, findChangeInProgress, onChange, buildRefreshSteps, formatRunningAppsError } from './snapd.ts';
import type { Daemon, DaemonSignal, SimulationEvent, SimulatedMember } from './types.ts';
import { onDaemonExit, onRestart, onStopDeadline } from './unit.ts';
import { continueRequest } from './user-requests.ts';
import { findDaemonByPid, getChannelHead, requireMember, schedule, takeNextEvent } from './world.ts';
import type { World } from './world.ts';
import { runHealing } from './healing.ts';

/** Processes, in order, every event that is due at or before `until`. */
export function advance(world: World, until: number): void {
  for (;;) {
    replicateChanges(world);
    const event = takeNextEvent(world, until);
    if (event === null) break;
    handleEvent(world, event);
  }
  world.state.now = Math.max(world.state.now, until);
}

function handleEvent(world: World, event: SimulationEvent): void {
  switch (event.kind) {
    case 'listen':
      withDaemon(world, event, onListen);
      return;
    case 'connect':
      withDaemon(world, event, onConnect);
      return;
    case 'commit':
      withDaemon(world, event, onCommit);
      return;
    case 'ready':
      withDaemon(world, event, (_, member, daemon) => onReady(world, member, daemon, runHealing));
      return;
    case 'drain':
      withDaemon(world, event, onDrain);
      return;
    case 'exit':
      withDaemon(world, event, (_, member, daemon) => {
        if (daemon.dqliteUp) closeLog(world.disk(member));
        if (canWrite(world.state, member)) deleteOperations(world, member);
        world.processes.endDaemon(member, daemon.pid, event.code);
        onDaemonExit(world, member, event.code);
      });
      return;
    case 'restart':
      onRestart(world, requireMember(world.state, event.member));
      return;
    case 'stop-deadline':
      onStopDeadline(world, requireMember(world.state, event.member), event.deadline);
      return;
    case 'change':
      onChange(world, requireMember(world.state, event.member), event.id);
      return;
    case 'auto-refresh':
      autoRefresh(world, requireMember(world.state, event.member));
      return;
    case 'timer':
      runTimer(world, requireMember(world.state, event.member), event.unit);
      return;
    case 'operation':
      onOperation(world, event.id);
      return;
    case 'power':
      onPower(world, requireMember(world.state, event.member));
      return;
    case 'apt':
      finishInstallation(world, requireMember(world.state, event.member));
      return;
    case 'elect':
      electLeader(world);
      return;
    case 'heartbeat':
      updateLeader(world);
      runHeartbeat(world);
      for (const member of world.state.members) {
        runPeriodicTasks(world, member);
        runHealing(world, member);
      }
      schedule(world, world.timing.heartbeatMs, event);
      return;
    default:
      assertNever(event);
  }
}

/** How long an event for a daemon that is frozen by SIGSTOP is postponed, in ms. */
const FROZEN_RETRY_MS = 20;

function withDaemon(
  world: World,
  event: Extract<SimulationEvent, { readonly pid: number }>,
  handler: (world: World, member: SimulatedMember, daemon: Daemon) => void,
): void {
  const member = requireMember(world.state, event.member);
  const daemon = findDaemonByPid(member, event.pid);
  if (daemon === null) return;
  if (daemon.frozen === true) schedule(world, FROZEN_RETRY_MS, event);
  else handler(world, member, daemon);
}

/** How long an operation of a frozen daemon is postponed, in ms. */
const FROZEN_OPERATION_MS = 1000;

function onOperation(world: World, id: string): void {
  const operation = listMemberOperations(world).find((one) => one.id === id && one.endedAt === null);
  if (operation === undefined) return;
  const { action, member } = operation;
  if (action === 'evacuate' || action === 'restore') continueStateChange(world, operation);
  else if (requireMember(world.state, member).daemon?.frozen !== true) continueRequest(world, operation);
  else schedule(world, FROZEN_OPERATION_MS, { kind: 'operation', id });
}

/**
 * Simulates the `snap refresh lxd --cohort=+ --no-wait` that LXD runs on itself. A refresh hold does not prevent it.
 */
function autoRefresh(world: World, member: SimulatedMember): void {
  const head = getChannelHead(world.state, member);
  if (member.daemon?.phase !== 'serving' || head === member.revision) return;
  if (findChangeInProgress(member) !== null || formatRunningAppsError(member) !== null) return;
  if (member.host.settings['store.access'] === 'offline') return;
  const summary = 'Refresh "lxd" snap from "+" cohort';
  addChange(world, member, { kind: 'refresh-snap', summary, steps: buildRefreshSteps(head, { cohort: true }) });
}

/**
 * Fires a systemd timer. Does nothing if the timer was stopped in the meantime, or was restarted and is not due yet.
 */
function runTimer(world: World, member: SimulatedMember, unit: string): void {
  const timer = member.host.timers.find((one) => one.unit === unit && one.at <= world.state.now);
  member.host.timers = member.host.timers.filter((one) => one !== timer);
  if (timer !== undefined) world.processes.run(member, timer.argv);
}

/** Handles a signal that the real process behind a simulated daemon received. */
export function onDaemonSignal(world: World, name: string, pid: number, signal: DaemonSignal): void {
  const member = requireMember(world.state, name);
  if (findDaemonByPid(member, pid) !== null) signalDaemon(world, member, signal);
}

/** Handles an unexpected exit of the real process behind a simulated daemon, which means that a script sent SIGKILL. */
export function onDaemonProcessExit(world: World, name: string, pid: number): void {
  const member = requireMember(world.state, name);
  if (findDaemonByPid(member, pid) !== null) onDaemonExit(world, member, 137);
}

/** Resumes a frozen daemon and delivers the signals that it received in the meantime. */
function resumeDaemon(world: World, member: SimulatedMember, daemon: Daemon): void {
  daemon.frozen = false;
  for (const signal of daemon.queued.splice(0)) signalDaemon(world, member, signal);
}

/** Sends a signal, given by name or number, to the member's daemon. Used by `systemctl kill` and `kill`. */
export function killDaemon(world: World, member: SimulatedMember, signal: string): void {
  const { daemon } = member;
  if (daemon === null) return;
  if (signal === 'KILL' || signal === '9') {
    world.processes.endDaemon(member, daemon.pid, 137);
    onDaemonExit(world, member, 137);
    return;
  }
  if (signal !== 'STOP' && signal !== 'CONT') {
    signalDaemon(world, member, signal === 'PWR' || signal === '30' ? 'PWR' : 'TERM');
    return;
  }
  if (signal === 'STOP') daemon.frozen = true;
  else resumeDaemon(world, member, daemon);
  world.processes.showDaemonState?.(member, daemon);
  // The other members take a few seconds to notice a frozen leader, so the next heartbeat round replaces it.
  if (signal === 'CONT') updateLeader(world);
}
