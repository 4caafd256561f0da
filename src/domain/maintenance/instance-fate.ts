/** Predicts what an evacuation does to each instance, as the daemons' `evacuateInstances` and `CanMigrate` decide it. */
import type { Fate, StopCause, StopScope } from './stop-results.ts';
import type { InstanceDevice, MemberInstance, SchedulerMember, Workload } from '../observation/maintenance-facts.ts';
import { type DaemonRules, LOCAL_DRIVERS, REFRESHABLE_DRIVERS } from '../observation/daemon-rules.ts';

export interface EvacuationContext {
  readonly workload: Workload;
  /** The other members that are online and not evacuated. */
  readonly targets: readonly string[];
  readonly rules: DaemonRules;
}

/** Source prefixes of disks that the daemon generates on any member, and of Ceph disks that have no storage pool. */
const GENERATED_SOURCES = ['cloud-init:', 'agent:', 'tmpfs:', 'tmpfs-overlay:'];
const CEPH_SOURCES = ['ceph:', 'cephfs:'];
/** The other architectures that a host can run, by LXD's numeric IDs (`shared/osarch`). */
const PERSONALITIES: Record<number, number[]> = { 2: [1], 3: [13], 4: [3, 13, 14], 6: [5], 10: [9], 14: [3, 13] };

export function predictFate(instance: MemberInstance, context: EvacuationContext): Fate {
  const { evacuateMode: mode, devices, isRunning, placementGroup } = instance;
  if (!context.rules.modes.includes(mode)) return { kind: 'unknown', subject: 'mode', name: mode, isRunning };
  if (mode === 'stop') return predictStoppedFate(instance, 'policy');
  if (mode === 'force-stop' || mode === 'stateful-stop') return predictStoppedFate(instance, mode);
  const verdicts = mode === 'auto' ? devices.map((device) => canMove(device, instance, context)) : [];
  const [pinned, unknown] = [devices[verdicts.indexOf(false)], devices[verdicts.indexOf(null)]];
  if (pinned !== undefined) return predictStoppedFate(instance, 'device', pinned.name);
  if (unknown !== undefined) return { kind: 'unknown', subject: 'device', name: unknown.name, isRunning };
  const isLive = mode === 'live-migrate' || (mode === 'auto' && isStatefulVm(instance));
  if (listTargets(instance, context).length === 0) {
    const keepsRunning = isLive && isRunning && !context.rules.has('stopsWithoutTarget');
    return keepsRunning ? { kind: 'left-running' } : predictStoppedFate(instance, 'no-target');
  }
  if (placementGroup !== null) return { kind: 'unknown', subject: 'placement', name: placementGroup, isRunning };
  const isRemote = isRemotePool(findRootPool(instance), context);
  if (isRemote === null) return { kind: 'unknown', subject: 'pool', name: findRootPool(instance), isRunning };
  const isStarted = instance.startsAutomatically && (!isLive || context.rules.has('startsAfterAnyMove'));
  if (!isRunning) return { kind: 'moved', isStarted };
  if (isLive) return { kind: 'live-migrated' };
  return instance.isEphemeral ? { kind: 'deleted' } : { kind: 'migrated', copiesDisk: !isRemote };
}

function predictStoppedFate(instance: MemberInstance, cause: StopCause, device: string | null = null): Fate {
  if (!instance.isRunning) return { kind: 'unaffected' };
  return instance.isEphemeral ? { kind: 'deleted' } : { kind: 'stopped', cause, device };
}

/** Whether the instance's users may notice downtime if its member is evacuated and rebooted. */
export function isInterrupted({ kind }: Fate): boolean {
  return kind !== 'live-migrated' && kind !== 'moved' && kind !== 'unaffected';
}

/** Whether the instance may end up on another member. */
export function isMoved({ kind }: Fate): boolean {
  return kind === 'migrated' || kind === 'live-migrated' || kind === 'moved' || kind === 'unknown';
}

export function hasLocalDisk(instance: MemberInstance, workload: Workload): boolean {
  return LOCAL_DRIVERS.includes(findDriver(findRootPool(instance), { workload }));
}

/** The daemon checks stopped instances too. With any `stops`, the step sets the mode `stop` on one with a host path. */
export function crashesEvacuation(instance: MemberInstance, { rules }: EvacuationContext, stops?: StopScope): boolean {
  const disks = instance.devices.filter(
    ({ type, isRootDisk, pool }) => type === 'disk' && !isRootDisk && pool === null,
  );
  if (stops !== undefined && disks.some(({ sourcePrefix }) => sourcePrefix === null)) return false;
  return instance.evacuateMode === 'auto' && disks.length > 0 && !rules.has('survivesDiskWithoutPool');
}

export function failsOnProtection(instance: MemberInstance, context: EvacuationContext): boolean {
  const isAffected = instance.isDeleteProtected && !context.rules.has('movesDeleteProtected');
  return isAffected && isRemotePool(findRootPool(instance), context) !== true;
}

export function failsWithoutTarget(instance: MemberInstance, context: EvacuationContext): boolean {
  if (!context.rules.has('failsWithoutTarget') || context.rules.has('stopsWithoutTarget')) return false;
  const fate = predictFate({ ...instance, isRunning: true, isEphemeral: false }, context);
  return fate.kind === 'left-running' || (fate.kind === 'stopped' && fate.cause === 'no-target');
}

/** Whether the daemon may move the instance to a member that lacks one of its custom volumes. */
export function leavesVolume(instance: MemberInstance, context: EvacuationContext): boolean {
  const targets = listTargets(instance, context);
  return instance.devices.some(({ holders }) => holders.length > 0 && targets.some((one) => !holders.includes(one)));
}

/** Incus's `refresh-migrate` copies a running container's root disk, and the local volumes that move with it. */
export function failsToRefresh({ evacuateMode, type, devices }: MemberInstance, context: EvacuationContext): boolean {
  if (evacuateMode !== 'refresh-migrate' || !context.rules.modes.includes(evacuateMode)) return false;
  const drivers = devices
    .filter(({ isRootDisk, holders }) => isRootDisk || holders.length === 0)
    .map(({ pool }) => findDriver(pool, context));
  const isUnfit = (driver: string): boolean => LOCAL_DRIVERS.includes(driver) && !REFRESHABLE_DRIVERS.includes(driver);
  return type !== 'container' || drivers.some(isUnfit);
}

/** Only these can save their state. A container would need CRIU, which the snap leaves off and LXD 6.6 has dropped. */
export function isStatefulVm({ type, isStateful }: MemberInstance): boolean {
  return type === 'virtual-machine' && isStateful;
}

/** Null if Lockstep does not know the device's type, driver or source. */
function canMove(device: InstanceDevice, { project }: MemberInstance, context: EvacuationContext): boolean | null {
  const { workload, rules } = context;
  if (device.type === 'disk') return device.isRootDisk || canMoveDisk(device, context);
  if (device.type !== 'nic') return device.type === 'unknown' ? null : device.type === 'none' || device.type === 'tpm';
  const findNetwork = (name: string | null, owner: string) =>
    workload.networks.find((one) => one.name === name && (one.project ?? owner) === owner);
  if (device.network === null) {
    return rules.has('movesNicByParentBridge') && findNetwork(device.parentBridge, 'default') !== undefined;
  }
  const { type = 'unknown' } = findNetwork(device.network, project) ?? findNetwork(device.network, 'default') ?? {};
  return type === 'unknown' ? null : type !== 'physical' || rules.has('movesNicOnPhysicalNetwork');
}

function canMoveDisk({ pool, sourcePrefix }: InstanceDevice, context: EvacuationContext): boolean | null {
  if (pool !== null) return isRemotePool(pool, context);
  if (sourcePrefix === null || CEPH_SOURCES.includes(sourcePrefix)) return false;
  return GENERATED_SOURCES.includes(sourcePrefix) ? context.rules.has('movesGeneratedDisk') : null;
}

function findRootPool({ devices }: MemberInstance): string {
  return devices.find(({ isRootDisk }) => isRootDisk)?.pool ?? '';
}

/** Null if Lockstep does not know the pool's driver. */
function isRemotePool(pool: string, context: EvacuationContext): boolean | null {
  const driver = findDriver(pool, context);
  return context.rules.remoteDrivers.includes(driver) || (LOCAL_DRIVERS.includes(driver) ? false : null);
}

function findDriver(pool: string | null, { workload }: Pick<EvacuationContext, 'workload'>): string {
  return workload.pools.find(({ name }) => name === pool)?.driver ?? '';
}

export function listTargets(instance: MemberInstance, { workload, targets, rules }: EvacuationContext): string[] {
  const group = rules.has('obeysInstanceGroup') ? instance.group : null;
  const limits = rules.has('obeysProjectGroups') ? instance : { ...instance, allowedGroups: null };
  const takesGroup = group !== null && rules.has('obeysGroupScheduler');
  const available = new Set(targets);
  return workload.members
    .filter(({ name, groups }) => available.has(name) && (group === null || groups.includes(group)))
    .filter((one) => canHost(takesGroup && one.scheduler === 'group' ? { ...one, scheduler: 'all' } : one, limits))
    .map(({ name }) => name);
}

/** Whether the scheduler would place a new instance on the member. */
export function canHost(
  member: SchedulerMember,
  instance: Pick<MemberInstance, 'architecture' | 'allowedGroups'>,
): boolean {
  return (
    !['manual', 'group'].includes(member.scheduler) &&
    [member.architecture, ...(PERSONALITIES[member.architecture] ?? [])].includes(instance.architecture) &&
    (instance.allowedGroups?.some((group) => member.groups.includes(group)) ?? true)
  );
}
