/** Lists a member's file systems with the pools that they hold, and decides which are low on space or full. */
import type { DiskFacts, MemberFacts } from '../../observation/observation.ts';
import type { FreeSpace, LocalPool } from '../../observation/storage-facts.ts';
import type { ReachableMember } from '../diagnosis-context.ts';
import { findPoolSpace, getZpool, LOW_SHARE } from './pool-state.ts';

/** Required free space as a multiple of the database size: room for the backup, the database and one more copy. */
export const DISK_FACTOR = 3;

const DISK_CRITICAL_BYTES = 8 * 1024 * 1024;
/** dqlite creates a few files for every segment and snapshot. */
const MIN_FREE_INODES = 16;

export function lacksInodes({ freeInodes = MIN_FREE_INODES }: Pick<DiskFacts, 'freeInodes'>): boolean {
  return freeInodes < MIN_FREE_INODES;
}

export function isDiskFull({ facts: { disk } }: ReachableMember): boolean {
  return disk !== null && (disk.freeBytes < DISK_CRITICAL_BYTES || lacksInodes(disk));
}

const MIB = 1024 ** 2;
/** A write can fail before the last byte is used, and LVM reports only hundredths of a percent. */
const FULL = { share: 0.001, minBytes: 8 * MIB, maxBytes: 1024 * MIB };
/** The datasets of a zpool share its free space unless a quota limits one, but they are not measured at the same instant. */
const ZPOOL_TOLERANCE_BYTES = 16 * MIB;

/** The subject of the database's file system, with or without pools on it. Any other is named after its first pool. */
export const DATABASE_SUBJECT = 'database';

/** A file system, a zpool or a thin pool. */
export interface FileSystem {
  readonly subject: string;
  readonly space: FreeSpace;
  readonly pools: readonly LocalPool[];
  /** The pools whose loop files are on it. A loop file is sparse, so it needs the disk's space for every new block. */
  readonly loopPools: readonly LocalPool[];
}

export function listFileSystems(facts: MemberFacts): readonly FileSystem[] {
  const { disk, poolSpace = [] } = facts;
  const pools = poolSpace.toSorted((a, b) => a.name.localeCompare(b.name));
  const readings = pools.flatMap((pool) => listReadings(pool, facts));
  const found: FileSystem[] = [];
  if (disk?.totalBytes !== undefined)
    found.push({
      subject: DATABASE_SUBJECT,
      space: { ...disk, totalBytes: disk.totalBytes },
      pools: [],
      loopPools: [],
    });
  for (const reading of readings) {
    const at = found.findIndex((other) => isSameFileSystem(other, reading));
    const shared = found[at];
    if (shared === undefined) found.push(reading);
    else found[at] = merge(shared, reading);
  }
  return found;
}

/** Without a thin pool, LVM reserves the whole of each volume, so a full volume group harms no instance. */
function listReadings(pool: LocalPool, facts: MemberFacts): readonly FileSystem[] {
  const { name, loopDisk, thinPool } = pool;
  const space = findPoolSpace(pool, facts);
  const readings: FileSystem[] = [];
  if (space !== null && thinPool !== null) readings.push({ subject: name, space, pools: [pool], loopPools: [] });
  if (loopDisk != null) readings.push({ subject: toLoopSubject(name), space: loopDisk, pools: [], loopPools: [pool] });
  return readings;
}

export function toLoopSubject(pool: string): string {
  return `${pool}.img`;
}

/** A directory with a quota has the ID of its file system, but a size of its own. */
function isSameFileSystem(a: FileSystem, b: FileSystem): boolean {
  const { fileSystemId, totalBytes, freeBytes } = a.space;
  if (fileSystemId !== undefined) return fileSystemId === b.space.fileSystemId && totalBytes === b.space.totalBytes;
  const [zpool, other] = [a, b].map(({ pools: [pool] }) => (pool?.zpoolState === undefined ? null : getZpool(pool)));
  return zpool !== null && zpool === other && Math.abs(freeBytes - b.space.freeBytes) <= ZPOOL_TOLERANCE_BYTES;
}

/** The readings are from different moments, and copies of a disk have the same ID, so the worse one counts. */
function merge(first: FileSystem, second: FileSystem): FileSystem {
  const isSecondWorse =
    !lacksInodes(first.space) && (lacksInodes(second.space) || second.space.freeBytes < first.space.freeBytes);
  return {
    subject: first.subject,
    space: isSecondWorse ? second.space : first.space,
    pools: [...first.pools, ...second.pools],
    loopPools: [...first.loopPools, ...second.loopPools],
  };
}

export function hasLittleSpace(space: FreeSpace): boolean {
  return space.freeBytes < space.totalBytes * LOW_SHARE || lacksInodes(space);
}

/** Metadata that is exhausted has made the pool read-only, which is a failure and no longer a shortage. */
export function findLowMetadata({ pools: [pool] }: FileSystem): FreeSpace | null {
  const thin = pool?.thin;
  if (thin === undefined || thin.mode === 'failed' || thin.mode === 'ro') return null;
  return hasLittleSpace(thin.metadata) ? thin.metadata : null;
}

export function isLow(fileSystem: FileSystem): boolean {
  return hasLittleSpace(fileSystem.space) || findLowMetadata(fileSystem) !== null;
}

/** Whether writes of instances fail there. */
export function isFull({ space, pools, loopPools }: FileSystem): boolean {
  if (pools.length + loopPools.length === 0) return false;
  const limit = Math.min(Math.max(space.totalBytes * FULL.share, FULL.minBytes), FULL.maxBytes);
  return space.freeBytes < limit || lacksInodes(space);
}

export function listFullPools(facts: MemberFacts): readonly string[] {
  return listFileSystems(facts)
    .filter(isFull)
    .flatMap(({ pools, loopPools }) => [...pools, ...loopPools].map(({ name }) => name));
}
