/**
 * Decides whether a local pool works, has failed, or is unknown. The findings, the end of their problems and the stop gate
 * all ask here.
 *
 * Invariant: a pool that was asked works only if a reading has answered, and `listPoolGaps` names whatever else could not be read.
 */
import { toSingleLine } from '../../common/truncate.ts';
import type { PoolFailure, StorageParams } from '../../finding/kinds/storage.ts';
import type { PoolUsers, ThinPoolName } from '../../finding/shared-params.ts';
import { getDaemonRules } from '../../observation/daemon-rules.ts';
import type { MemberFacts } from '../../observation/observation.ts';
import { getPackaging } from '../../observation/packaging.ts';
import type { FreeSpace, LocalPool } from '../../observation/storage-facts.ts';
import { findPoolError } from './pool-errors.ts';

export type PoolState =
  | { readonly kind: 'working' }
  | { readonly kind: 'failed'; readonly failure: PoolFailure }
  | { readonly kind: 'unknown' };

/** A zpool can show OFFLINE or TRANSITIONING for a moment, and the daemon's answer then decides. */
const FAILED_ZPOOL_STATES: ReadonlySet<string> = new Set(['SUSPENDED', 'FAULTED', 'UNAVAIL', 'REMOVED']);

export function assessPool(pool: LocalPool, facts: MemberFacts): PoolState {
  const failure = findFailure(pool, facts);
  if (failure !== null) return { kind: 'failed', failure };
  const isWorking = findPoolSpace(pool, facts) !== null || isInactive(pool) || pool.isSkipped === true;
  return { kind: isWorking ? 'working' : 'unknown' };
}

/** Space is low if less than this share is free. */
export const LOW_SHARE = 0.1;

/**
 * Without the kernel's status, a thin pool has the daemon's figure. Older daemons add the metadata's use to it, so it
 * can show that there is room, but not that there is none.
 */
export function findPoolSpace({ driver, space, thin, thinPool }: LocalPool, facts: MemberFacts): FreeSpace | null {
  if (space === null || driver !== 'lvm' || thinPool === null || thin !== undefined) return space;
  const isExact = getDaemonRules(getPackaging(facts), facts.api?.version ?? null, null).has('reportsThinDataAlone');
  return isExact || space.freeBytes >= space.totalBytes * LOW_SHARE ? space : null;
}

/** A failure of the whole pool comes before that of its volumes, which cannot be repaired until the pool is. */
function findFailure(pool: LocalPool, facts: MemberFacts): PoolFailure | null {
  const { zpoolState = '', failedVolumes = [], error = '' } = pool;
  const isRunning = (name: string): boolean => facts.instances?.running.some((one) => one.name === name) === true;
  if (FAILED_ZPOOL_STATES.has(zpoolState))
    return { of: 'zpool', zpool: getZpool(pool), state: zpoolState, isLoop: pool.loopDisk !== undefined };
  const thinFailure = findThinFailure(pool);
  if (thinFailure !== null) return thinFailure;
  if (pool.isUnmounted === true) return { of: 'unmounted' };
  if (pool.isReadOnly === true) return { of: 'read-only' };
  if (findPoolError(error) !== null) return { of: 'error', said: toSingleLine(error) };
  if (failedVolumes.length === 0) return null;
  return { of: 'volumes', volumes: failedVolumes.map((volume) => ({ ...volume, isRunning: isRunning(volume.name) })) };
}

/** A thin pool without data space is full, which the rule for space reports. */
function findThinFailure(pool: LocalPool): PoolFailure | null {
  const { thin } = pool;
  if (thin === undefined) return null;
  const thinPool = getThinPoolName(pool);
  if (thin.mode === 'failed') return { of: 'thin-error', thinPool };
  if (thin.mode !== 'ro') return null;
  const { freeBytes, totalBytes } = thin.metadata;
  return freeBytes === 0 && !thin.needsCheck
    ? { of: 'thin-metadata', thinPool, metadataBytes: totalBytes }
    : { of: 'thin-error', thinPool };
}

/** LVM has no figures for a thin pool until the start of an instance activates it. The daemon has found it, though. */
function isInactive({ driver, error }: LocalPool): boolean {
  return driver === 'lvm' && error === 'Not supported';
}

export function getZpool({ device, name }: LocalPool): string {
  return toSingleLine(device?.split('/')[0] ?? name);
}

export function getThinPoolName({ device, thinPool, name }: LocalPool): ThinPoolName {
  return { group: toSingleLine(device ?? name), name: toSingleLine(thinPool ?? '') };
}

export function isDegraded({ zpoolState, failedDisks = [], zpoolErrors }: LocalPool): boolean {
  return zpoolState === 'DEGRADED' || failedDisks.length > 0 || zpoolErrors !== undefined;
}

/** Whether the zpool is known to have lost only redundancy. */
export function hasOnlyLostDisks({ disks, errors }: StorageParams['pool-degraded']): boolean {
  return disks.length > 0 && errors === undefined;
}

/**
 * What was not read of a pool that counts as working. `writes`: only its space was read. `disks`: the devices of its
 * zpool. `loop-disk`: the space under its loop file.
 */
export const POOL_GAPS = ['everything', 'inactive', 'writes', 'disks', 'loop-disk'] as const;
export type PoolGap = (typeof POOL_GAPS)[number];

export function listPoolGaps(pool: LocalPool): readonly PoolGap[] {
  if (pool.isSkipped === true) return ['everything'];
  if (isInactive(pool)) return ['inactive'];
  const gaps: PoolGap[] = [];
  if (!areWritesChecked(pool)) gaps.push('writes');
  else if (pool.driver === 'zfs' && pool.failedDisks === undefined) gaps.push('disks');
  if (pool.loopDisk === null) gaps.push('loop-disk');
  return gaps;
}

function areWritesChecked({ driver, zpoolState, thin, thinPool, failedVolumes, isReadOnly }: LocalPool): boolean {
  if (driver === 'zfs') return zpoolState !== undefined && failedVolumes !== undefined;
  if (driver === 'lvm') return (thin !== undefined || thinPool === null) && failedVolumes !== undefined;
  return isReadOnly !== undefined;
}

export function listPoolUsers(pools: readonly LocalPool[]): PoolUsers {
  return {
    instances: pools.flatMap(({ instances }) => instances.map(toSingleLine)),
    instanceCount: pools.reduce((sum, { instanceCount }) => sum + instanceCount, 0),
  };
}

/** A problem's subject has the member's name, so that accepting one member's warning covers no other. */
export function toStorageSubject(member: string, name: string): string {
  return `${member}/${name}`;
}
