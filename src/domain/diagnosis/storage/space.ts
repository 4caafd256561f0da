/**
 * The rule for space that runs out: in a member's local storage pools, under their loop files, or on the file system of
 * its database. What shares a file system is one problem. `disk-low` reports when the database itself is at risk.
 */
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { LowSpace, LowThinPool } from '../../finding/kinds/disks.ts';
import { getDaemonRules } from '../../observation/daemon-rules.ts';
import type { MemberFacts } from '../../observation/observation.ts';
import { getPackaging } from '../../observation/packaging.ts';
import type { FreeSpace, LocalPool } from '../../observation/storage-facts.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { isDiskLow, lacksInodes } from '../host/host.ts';
import { getThinPoolName, getZpool, listPoolUsers, toStorageSubject } from './pool-state.ts';

const LOW_SHARE = 0.1;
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
  /** See `LowSpace.isSum`. */
  readonly isSum?: true;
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
  const { name, space, loopDisk, thinPool } = pool;
  const readings: FileSystem[] = [];
  if (space !== null && thinPool !== null)
    readings.push({ subject: name, space, pools: [pool], loopPools: [], ...(isSum(pool, facts) && { isSum: true }) });
  if (loopDisk != null) readings.push({ subject: toLoopSubject(name), space: loopDisk, pools: [], loopPools: [pool] });
  return readings;
}

export function toLoopSubject(pool: string): string {
  return `${pool}.img`;
}

function isSum({ driver, thin }: LocalPool, facts: MemberFacts): boolean {
  if (driver !== 'lvm' || thin !== undefined) return false;
  return !getDaemonRules(getPackaging(facts), facts.api?.version ?? null, null).has('reportsThinDataAlone');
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

function hasLittleSpace(space: FreeSpace): boolean {
  return space.freeBytes < space.totalBytes * LOW_SHARE || lacksInodes(space);
}

/** Metadata that is exhausted has made the pool read-only, which is a failure and no longer a shortage. */
function findLowMetadata({ pools: [pool] }: FileSystem): FreeSpace | null {
  const thin = pool?.thin;
  if (thin === undefined || thin.mode === 'failed' || thin.mode === 'ro') return null;
  return hasLittleSpace(thin.metadata) ? thin.metadata : null;
}

export function isLow(fileSystem: FileSystem): boolean {
  return hasLittleSpace(fileSystem.space) || findLowMetadata(fileSystem) !== null;
}

/** Whether writes of instances fail there. The daemon's sum reaches the total while a quarter of the pool is free. */
function isFull({ space, pools, loopPools, isSum: isOverstated }: FileSystem): boolean {
  if (isOverstated === true || pools.length + loopPools.length === 0) return false;
  const limit = Math.min(Math.max(space.totalBytes * FULL.share, FULL.minBytes), FULL.maxBytes);
  return space.freeBytes < limit || lacksInodes(space);
}

export function listFullPools(facts: MemberFacts): readonly string[] {
  return listFileSystems(facts)
    .filter(isFull)
    .flatMap(({ pools, loopPools }) => [...pools, ...loopPools].map(({ name }) => name));
}

export function spaceRules({ reached }: DiagnosisContext): readonly Finding[] {
  return reached.flatMap((node) =>
    listFileSystems(node.facts)
      .filter(isLow)
      .filter(({ pools, loopPools }) => pools.length + loopPools.length > 0 || !isDiskLow(node))
      .map((fileSystem) => reportLowSpace(node, fileSystem)),
  );
}

function reportLowSpace({ member, facts }: ReachableMember, fileSystem: FileSystem): Finding {
  const { subject, space, pools, loopPools } = fileSystem;
  const thin = describeThinPool(fileSystem, facts);
  const dataset = pools.find(({ driver }) => driver === 'zfs')?.device;
  const says: LowSpace = {
    pools: pools.map(({ name }) => toSingleLine(name)),
    ...(loopPools.length > 0 && { loopPools: loopPools.map(({ name }) => toSingleLine(name)) }),
    hasDatabase: subject === DATABASE_SUBJECT,
    freeBytes: space.freeBytes,
    totalBytes: space.totalBytes,
    lacksInodes: lacksInodes(space),
    isFull: isFull(fileSystem),
    ...listPoolUsers([...pools, ...loopPools]),
    ...(thin !== null && { thin }),
    ...(dataset !== undefined && { dataset: toSingleLine(dataset) }),
    ...(fileSystem.isSum === true && { isSum: true }),
  };
  return createFinding(
    { kind: 'space-low', members: [member], says },
    {
      severity: says.isFull ? 'critical' : 'warning',
      subjects: [{ member, subject: toStorageSubject(member, subject), extent: measureShortage(fileSystem) }],
      evidence: [],
    },
  );
}

/** Each halving of the free space adds one. Low metadata counts as the same share of the pool's size. */
function measureShortage(fileSystem: FileSystem): number {
  const { freeBytes, totalBytes } = fileSystem.space;
  const metadata = findLowMetadata(fileSystem);
  const metadataBytes = metadata === null ? Infinity : (totalBytes * metadata.freeBytes) / metadata.totalBytes;
  return -Math.log2(1 + Math.min(freeBytes, metadataBytes));
}

function describeThinPool(fileSystem: FileSystem, facts: MemberFacts): LowThinPool | null {
  const [pool] = fileSystem.pools;
  if (typeof pool?.thinPool !== 'string') return null;
  const metadata = findLowMetadata(fileSystem);
  return {
    ...getThinPoolName(pool),
    isDataLow: hasLittleSpace(fileSystem.space),
    ...(metadata !== null && { metadata }),
    isResizable: pool.loopDisk !== undefined && facts.api?.extensions.includes('storage_pool_loop_resize') === true,
    lacksTools: pool.lacksTools === true,
  };
}
