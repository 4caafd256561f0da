/**
 * Predicts what an evacuation does to each instance. The rules are those of canonical/lxd: `evacuateInstances`,
 * `canMigrate`, each device's `CanMigrate`, and `GetCandidateMembers`.
 */
import type { Fate } from '../message-params/stop-gate.ts';
import type { InstanceDevice, MemberInstance, SchedulerMember, Workload } from '../observation/maintenance-facts.ts';
import { isAtLeast } from '../observation/release.ts';

export interface EvacuationContext {
  readonly workload: Workload;
  /** The other members that are online and not evacuated. */
  readonly targets: readonly string[];
  /** The version of LXD on the evacuated member, or the one that its product was forked from. */
  readonly version: string | null;
  readonly isFork?: boolean;
}

const REMOTE_DRIVERS = ['ceph', 'cephfs', 'cephobject', 'powerflex', 'powerstore', 'pure', 'alletra'];
/** The other architectures that a host can run, by LXD's numeric IDs (`shared/osarch`). */
const PERSONALITIES: Readonly<Record<number, readonly number[]>> = {
  2: [1],
  3: [13],
  4: [3, 13, 14],
  6: [5],
  10: [9],
  14: [3, 13],
};

export function predictFate(instance: MemberInstance, context: EvacuationContext): Fate {
  const mode = instance.evacuateMode;
  const device = isDecidedByDevices(instance) ? instance.devices.find((one) => !canMove(one, context)) : undefined;
  const isMovable = mode !== 'stop' && device === undefined;
  const isLive = isMovable && (mode === 'live-migrate' || (mode !== 'migrate' && isStatefulVm(instance)));
  const hasTarget = context.workload.members.some(
    (member) => context.targets.includes(member.name) && canHost(member, instance),
  );
  if (!instance.isRunning) {
    // LXD starts an instance after moving it, except after a live migration.
    const isStarted = instance.startsAutomatically && !isLive;
    return isMovable && hasTarget ? { kind: 'moved', isStarted } : { kind: 'unaffected' };
  }
  if (isLive) return { kind: hasTarget ? 'live-migrated' : 'left-running' };
  if (instance.isEphemeral) return { kind: 'deleted' };
  if (device !== undefined) return { kind: 'stopped', cause: 'device', device: device.name };
  if (!isMovable || !hasTarget) return { kind: 'stopped', cause: isMovable ? 'no-target' : 'policy', device: null };
  const root = instance.devices.find(({ isRootDisk }) => isRootDisk);
  return { kind: 'migrated', copiesDisk: !isRemotePool(root?.pool ?? null, context) };
}

/** Whether the instance's users notice downtime if its member is evacuated and rebooted. */
export function isInterrupted({ kind }: Fate): boolean {
  return kind === 'migrated' || kind === 'stopped' || kind === 'left-running' || kind === 'deleted';
}

/**
 * Before LXD 6.8, the check whether a disk without a pool can move dereferences a nil pointer, which ends the daemon.
 * It is made for stopped instances too. An unknown version counts as affected. Incus is not.
 */
export function crashesEvacuation(instance: MemberInstance, { version, isFork }: EvacuationContext): boolean {
  return (
    isFork !== true &&
    !isAtLeast(version, '6.8') &&
    isDecidedByDevices(instance) &&
    instance.devices.some(({ type, isRootDisk, pool }) => type === 'disk' && !isRootDisk && pool === null)
  );
}

/** Incus has further modes, which stop an instance in other ways. */
export function hasKnownMode({ evacuateMode }: MemberInstance): boolean {
  return ['auto', 'stop', 'migrate', 'live-migrate'].includes(evacuateMode);
}

/**
 * Before LXD 5.0.3 and 5.13, a move from a local pool ends with an API request to delete the original. An unknown version
 * counts as affected.
 */
export function failsOnProtection(instance: MemberInstance, context: EvacuationContext): boolean {
  const { version } = context;
  const isFixed = isAtLeast(version, '5.13') || (isAtLeast(version, '5.0.3') && !isAtLeast(version, '5.1'));
  const root = instance.devices.find(({ isRootDisk }) => isRootDisk);
  return instance.isDeleteProtected && !isFixed && !isRemotePool(root?.pool ?? null, context);
}

function isDecidedByDevices({ evacuateMode }: MemberInstance): boolean {
  return !['stop', 'migrate', 'live-migrate'].includes(evacuateMode);
}

/** Only these can move live. A container would need CRIU, which the snap leaves off and LXD 6.6 has dropped. */
export function isStatefulVm({ type, isStateful }: MemberInstance): boolean {
  return type === 'virtual-machine' && isStateful;
}

function canMove(device: InstanceDevice, context: EvacuationContext): boolean {
  if (device.type === 'disk') return device.isRootDisk || isRemotePool(device.pool, context);
  if (device.type !== 'nic') return device.type === 'none' || device.type === 'tpm';
  const { networks } = context.workload;
  if (device.network !== null) return networks.some(({ name, type }) => name === device.network && type !== 'physical');
  return isAtLeast(context.version, '5.0.3') && networks.some(({ name }) => name === device.parentBridge);
}

function isRemotePool(pool: string | null, { workload }: EvacuationContext): boolean {
  return workload.pools.some(({ name, driver }) => name === pool && REMOTE_DRIVERS.includes(driver));
}

/** Whether LXD's scheduler would place the instance on the member. */
export function canHost(
  member: SchedulerMember,
  instance: Pick<MemberInstance, 'architecture' | 'allowedGroups'>,
): boolean {
  return (
    member.acceptsInstances &&
    [member.architecture, ...(PERSONALITIES[member.architecture] ?? [])].includes(instance.architecture) &&
    (instance.allowedGroups?.some((group) => member.groups.includes(group)) ?? true)
  );
}
