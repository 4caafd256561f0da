/**
 * The rules for file systems that are short of space or read-only. `space-low` covers local storage pools, the space
 * under their loop files and the database's file system. What shares a file system is one problem. `disk-low` reports
 * when the database itself is at risk.
 */
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { DisksParams, LowSpace, LowThinPool } from '../../finding/kinds/disks.ts';
import type { KnownProblem, ProblemEnd } from '../../observation/known-problems.ts';
import type { DiskFacts, MemberFacts } from '../../observation/observation.ts';
import { type DiagnosisContext, findCurrentFatal, type ReachableMember } from '../diagnosis-context.ts';
import {
  DATABASE_SUBJECT,
  DISK_FACTOR,
  type FileSystem,
  findLowMetadata,
  hasLittleSpace,
  isDiskFull,
  isFull,
  isLow,
  lacksInodes,
  listFileSystems,
  toLoopSubject,
} from '../shared/disk-space.ts';
import { getThinPoolName, listPoolUsers, toStorageSubject } from '../shared/pool-state.ts';
import { hostEvidence, lineEvidence, reportIfAny } from '../shared/rule-helpers.ts';
import { has, isAbout, onMember, onStorage, type SourceTable } from '../shared/sources.ts';

/** Minimum free space. A raft segment is 8 MiB, and LXD stops writing when there is no room for a few segments. */
const MIN_FREE_BYTES = 64 * 1024 * 1024;

function getNeededBytes({ databaseBytes }: DiskFacts): number {
  return Math.max(DISK_FACTOR * databaseBytes, MIN_FREE_BYTES);
}

function isDiskLow({ facts: { disk } }: ReachableMember): boolean {
  return disk !== null && (disk.freeBytes < getNeededBytes(disk) || lacksInodes(disk));
}

export function checkDiskSpace(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const { disk } = node.facts;
    return disk !== null && isDiskLow(node) ? [{ ...node, disk, needed: getNeededBytes(disk) }] : [];
  });
  const free = affected.map(({ member, disk }) => ({
    member,
    bytes: disk.freeBytes,
    ...(lacksInodes(disk) ? { inodes: disk.freeInodes ?? 0 } : {}),
  }));
  const isAnyFull = affected.some(isDiskFull);
  return reportIfAny(affected, {
    kind: 'disk-low',
    says: { free, factor: DISK_FACTOR, isFull: isAnyFull },
    severity: isAnyFull ? 'critical' : 'warning',
    evidence: affected.map((node) =>
      hostEvidence(node, {
        shows: 'disk',
        databaseBytes: node.disk.databaseBytes,
        freeBytes: node.disk.freeBytes,
        neededBytes: node.needed,
      }),
    ),
  });
}

export function checkReadOnlyDisk(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(({ facts }) => facts.isDiskReadOnly === true);
  return reportIfAny(affected, {
    kind: 'disk-read-only',
    says: {},
    severity: 'critical',
    evidence: affected.flatMap((node) => [
      hostEvidence(node, { shows: 'read-only' }),
      ...lineEvidence(node, findCurrentFatal(node)),
    ]),
  });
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

/** A pool whose file system is still short of space has joined another problem, and so has a database with `disk-low`. */
function findSpaceEnd(problem: KnownProblem, { facts }: ReachableMember): ProblemEnd | null {
  const own = listFileSystems(facts).find(
    ({ subject, pools, loopPools }) =>
      isAbout(problem, subject) ||
      pools.some(({ name }) => isAbout(problem, name)) ||
      loopPools.some(({ name }) => isAbout(problem, toLoopSubject(name))),
  );
  const { poolSpace } = facts;
  if (own !== undefined && isLow(own)) return poolSpace === undefined ? null : 'obsolete';
  if (own !== undefined) return 'cleared';
  if (poolSpace === undefined || isAbout(problem, DATABASE_SUBJECT)) return null;
  return poolSpace.some(({ name }) => isAbout(problem, name) || isAbout(problem, toLoopSubject(name)))
    ? null
    : 'deleted';
}

export const DISKS_SOURCES: SourceTable<DisksParams> = {
  'disk-low': onMember(has('disk')),
  'disk-read-only': onMember(has('isDiskReadOnly')),
  'space-low': onStorage(findSpaceEnd),
};
