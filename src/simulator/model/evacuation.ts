/**
 * Evacuation and restore of a simulated member, as LXD 5.21 performs them: the member's state changes first, the
 * instances are handled one at a time, and a failure resets the state but undoes no move.
 */
import { endInstances, findStartError, startInstance } from './daemon.ts';
import { addOperation, endOperation } from './operations.ts';
import { isEvacuated, listNodeRows, mapNodes } from './tables.ts';
import type { Instance, MemberOperation, SimulatedMember } from './types.ts';
import { listRecordedInstances, getGroup, recordImpact, requireMember, schedule, type World } from './world.ts';

export const ORIGIN_KEY = 'volatile.evacuate.origin';
export const POWER_KEY = 'volatile.last_state.power';

/** The time that LXD needs for each instance, in ms. */
const INSTANCE_MS = 400;

export function beginStateChange(
  world: World,
  member: SimulatedMember,
  action: MemberOperation['action'],
  mode?: string,
): MemberOperation {
  const { state } = world;
  const displaced = state.members
    .filter(
      (other) =>
        other !== member && listNodeRows(getGroup(state, member).database).some(({ name }) => name === other.name),
    )
    .flatMap(({ instances }) => instances.filter(({ config }) => config?.[ORIGIN_KEY] === member.name));
  const pending = [...listRecordedInstances(member), ...(action === 'restore' ? displaced : [])].map(
    ({ name }) => name,
  );
  const operation = Object.assign(addOperation(world, member, action, pending), { mode });
  if (isEvacuated(getGroup(state, member).database, member.name) === (action === 'evacuate')) {
    endOperation(world, operation, `Cluster member is already ${action === 'evacuate' ? 'evacuated' : 'restored'}`);
    return operation;
  }
  setMemberState(world, member, action === 'evacuate' ? 'evacuated' : 'created');
  schedule(world, INSTANCE_MS, { kind: 'operation', id: operation.id });
  return operation;
}

/** Starts an instance on request. The operation has ended when this returns. */
export function runInstanceStart(world: World, member: SimulatedMember, instance: Instance): MemberOperation {
  const operation = addOperation(world, member, 'start', []);
  const isRefused = isEvacuated(getGroup(world.state, member).database, member.name);
  const error = !isRefused && instance.pid === null ? startAndRecord(world, member, instance) : null;
  endOperation(world, operation, isRefused ? 'Cluster member is evacuated' : error);
  return operation;
}

/** Returns the name of the storage pool that holds the instance's root disk. */
export function getRootPool({ devices }: Instance): string {
  return devices?.['root']?.['pool'] ?? 'local';
}

/**
 * Moves an instance from a member that is down. LXD only changes the record, so the instance must be on shared storage.
 * The operation has ended when this returns.
 */
export function runOfflineMove(
  world: World,
  { member, instance }: LocatedInstance,
  target: SimulatedMember,
): MemberOperation {
  const operation = addOperation(world, target, 'move', []);
  const row = listNodeRows(getGroup(world.state, target).database).find(({ name }) => name === member.name);
  const isOffline = world.state.now - (row?.heartbeat ?? 0) > world.timing.offlineMs;
  const isMovable = isOffline && getRootPool(instance) !== 'local';
  const error = isMovable ? moveRecord(member, target, instance) : `Unable to connect to: ${member.address}`;
  endOperation(world, operation, error);
  return operation;
}

/** If the instance is running, it goes on running where it was. */
function moveRecord(from: SimulatedMember, to: SimulatedMember, instance: Instance): string | null {
  const error = moveInstance(from, to, instance);
  if (error !== null || instance.pid === null) return error;
  from.instances.push({ ...instance, config: {}, isStray: true });
  instance.pid = null;
  return null;
}

/** Evacuates an offline member: its instances on shared storage move to an online member, and start. */
export function healMember(world: World, leader: SimulatedMember, member: SimulatedMember): void {
  const { state } = world;
  const group = getGroup(state, leader);
  group.database = mapNodes(group.database, (row) => (row['name'] === member.name ? { ...row, state: 2 } : row));
  recordImpact(world, member, 'healed');
  const target = state.members.find(
    (one) => isOnline(one) && group.connected.includes(one.name) && !isEvacuated(group.database, one.name),
  );
  for (const instance of listRecordedInstances(member).filter((one) => getRootPool(one) !== 'local')) {
    if (target === undefined) return;
    if ((group.log.recovery ?? 0) < (state.recovery ?? 0)) {
      // The old cluster changes only its own records.
      const copy: Instance = { ...instance, pid: null, config: {}, isStray: true };
      target.instances.push(copy);
      startInstance(world, target, copy);
      continue;
    }
    if (moveRecord(member, target, instance) !== null) return;
    instance.config = { [ORIGIN_KEY]: member.name, ...instance.config };
    if (instance.autostart) startAndRecord(world, target, instance);
  }
}

interface LocatedInstance {
  readonly member: SimulatedMember;
  readonly instance: Instance;
}

export function findInstance({ state }: World, name: string): LocatedInstance | null {
  for (const member of state.members) {
    const instance = listRecordedInstances(member).find((one) => one.name === name);
    if (instance !== undefined) return { member, instance };
  }
  return null;
}

/** Handles the next instance of an evacuation or a restore. */
export function continueStateChange(world: World, operation: MemberOperation): void {
  const member = requireMember(world.state, operation.member);
  const found = findInstance(world, operation.pending.shift() ?? '');
  const isEvacuation = operation.action === 'evacuate';
  let error: string | null = null;
  if (found !== null && (!isEvacuation || found.member === member)) {
    error = isEvacuation
      ? evacuateInstance(world, member, found.instance, operation)
      : restoreInstance(world, member, found);
  }
  if (error !== null)
    setMemberState(world, member, isEvacuation && member.staysEvacuated !== true ? 'created' : 'evacuated');
  if (error !== null || operation.pending.length === 0) endOperation(world, operation, error);
  else schedule(world, INSTANCE_MS, { kind: 'operation', id: operation.id });
}

/** Returns LXD's error, or null on success. */
function evacuateInstance(
  world: World,
  member: SimulatedMember,
  instance: Instance,
  { mode }: MemberOperation,
): string | null {
  const wasRunning = instance.pid !== null;
  if (wasRunning) {
    stop(world, member, instance);
    instance.config = { ...instance.config, [POWER_KEY]: 'RUNNING' };
  }
  if (wasRunning && instance.ephemeral === true) {
    member.instances = member.instances.filter((one) => one !== instance);
    recordImpact(world, member, `instance-deleted ${instance.name}`);
    return null;
  }
  const { connected, database } = getGroup(world.state, member);
  const [target] = world.state.members
    .filter((other) => isOnline(other) && connected.includes(other.name) && !isEvacuated(database, other.name))
    .sort((a, b) => a.instances.length - b.instances.length);
  if (mode === 'stop' || !canMigrate(instance) || target === undefined) return null;
  instance.config = { [ORIGIN_KEY]: member.name, ...instance.config };
  const error = moveInstance(member, target, instance);
  return error === null && (wasRunning || instance.autostart) ? startAndRecord(world, target, instance) : error;
}

function restoreInstance(world: World, origin: SimulatedMember, { member, instance }: LocatedInstance): string | null {
  if (member === origin) {
    const mustStart = instance.pid === null && instance.config?.[POWER_KEY] === 'RUNNING';
    return mustStart ? startAndRecord(world, origin, instance) : null;
  }
  if (!isOnline(member)) return `Failed getting instance "${instance.name}": Unable to connect to: ${member.address}`;
  const wasRunning = instance.pid !== null;
  if (wasRunning) stop(world, member, instance);
  const error = moveInstance(member, origin, instance);
  if (error !== null) return error;
  instance.config = withoutKey(instance, ORIGIN_KEY);
  return wasRunning ? startAndRecord(world, origin, instance) : null;
}

function canMigrate({ config, devices = {} }: Instance): boolean {
  const mode = config?.['cluster.evacuate'] ?? 'auto';
  if (mode !== 'auto') return mode.endsWith('migrate');
  return Object.values(devices).every(
    ({ type, path, network, pool = 'local' }) =>
      type === 'none' || type === 'tpm' || path === '/' || network !== undefined || pool !== 'local',
  );
}

export function moveInstance(from: SimulatedMember, to: SimulatedMember, instance: Instance): string | null {
  if (instance.failedMoves !== undefined && instance.failedMoves > 0) {
    instance.failedMoves -= 1;
    return `Failed migrating instance "${instance.name}" in project "default": no space left on device`;
  }
  from.instances = from.instances.filter((one) => one !== instance);
  to.instances.push(instance);
  return null;
}

/** Returns LXD's error, or null on success. */
export function startAndRecord(world: World, member: SimulatedMember, instance: Instance): string | null {
  const error = findStartError(member, instance);
  if (error !== null) {
    recordImpact(world, member, `start-failed ${instance.name}`);
    return `Failed to start instance "${instance.name}": ${error}`;
  }
  // LXD finds a stray copy running.
  const stray = member.instances.find(({ name, isStray }) => isStray === true && name === instance.name);
  member.instances = member.instances.filter((one) => one !== stray);
  if (stray === undefined) startInstance(world, member, instance);
  else Object.assign(instance, { pid: stray.pid, lxcfs: stray.lxcfs });
  instance.autostart = true;
  instance.config = withoutKey(instance, POWER_KEY);
  recordImpact(world, member, `instance-started ${instance.name}`);
  return null;
}

function stop(world: World, member: SimulatedMember, instance: Instance): void {
  endInstances(world, member, [instance]);
  instance.autostart = false;
  recordImpact(world, member, `instances-stopped ${instance.name}`);
}

export function withoutKey({ config = {} }: Instance, key: string): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(config).filter(([name]) => name !== key));
}

function isOnline({ daemon, faults }: SimulatedMember): boolean {
  return daemon?.phase === 'serving' && !faults.partitioned;
}

function setMemberState({ state }: World, member: SimulatedMember, to: 'evacuated' | 'created'): void {
  const group = getGroup(state, member);
  group.database = mapNodes(group.database, (row) =>
    row['name'] === member.name ? { ...row, state: to === 'evacuated' ? 2 : 0 } : row,
  );
}
