/**
 * The rule for space that runs out, in a member's local storage pools or on the file system of its database. What shares
 * a file system is one problem. `disk-low` takes over when the database itself is at risk.
 */
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { FreeSpace, MemberFacts, PoolSpace } from '../../observation/observation.ts';
import { toSingleLine } from '../../common/truncate.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { isDiskLow, lacksInodes } from './host.ts';

const LOW_SHARE = 0.1;
const MIB = 1024 ** 2;
/** A write can fail before the last byte is used, and LVM reports only hundredths of a percent. */
const FULL = { share: 0.001, minBytes: 8 * MIB, maxBytes: 1024 * MIB };

/** The subject of the database's file system, with or without pools on it. Any other is named after its first pool. */
export const DATABASE_SUBJECT = 'database';

export function isLow(space: FreeSpace): boolean {
  return space.freeBytes < space.totalBytes * LOW_SHARE || lacksInodes(space);
}

function isFull(space: FreeSpace): boolean {
  const limit = Math.min(Math.max(space.totalBytes * FULL.share, FULL.minBytes), FULL.maxBytes);
  return space.freeBytes < limit || lacksInodes(space);
}

export function listFullPools({ poolSpace = [] }: MemberFacts): readonly string[] {
  return poolSpace.filter(({ space }) => space !== null && isFull(space)).map(({ name }) => name);
}

interface FileSystem {
  readonly subject: string;
  readonly space: FreeSpace;
  readonly pools: readonly PoolSpace[];
}

export function listFileSystems({ facts: { disk, poolSpace = [] } }: ReachableMember): readonly FileSystem[] {
  const found: FileSystem[] =
    disk?.totalBytes === undefined
      ? []
      : [{ subject: DATABASE_SUBJECT, space: { ...disk, totalBytes: disk.totalBytes }, pools: [] }];
  for (const pool of poolSpace.toSorted((a, b) => a.name.localeCompare(b.name))) {
    const { name, space } = pool;
    if (space === null) continue;
    const at = found.findIndex((other) => isSameFileSystem(other, pool.driver, space));
    const shared = found[at];
    if (shared === undefined) found.push({ subject: name, space, pools: [pool] });
    else found[at] = { ...shared, pools: [...shared.pools, pool] };
  }
  return found;
}

/** The datasets of a zpool have sizes of their own, but share its free space. */
function isSameFileSystem({ subject, space, pools }: FileSystem, driver: string, other: FreeSpace): boolean {
  const isNear = Math.abs(space.freeBytes - other.freeBytes) <= 16 * MIB;
  if (driver === 'zfs') return pools[0]?.driver === 'zfs' && isNear;
  // The pools may have been measured some minutes before the database's file system.
  return driver !== 'lvm' && space.totalBytes === other.totalBytes && (isNear || subject === DATABASE_SUBJECT);
}

export function spaceRules({ reached }: DiagnosisContext): readonly Finding[] {
  return reached.flatMap((node) =>
    listFileSystems(node)
      .filter(({ space }) => isLow(space))
      .filter(
        ({ subject, space, pools }) =>
          subject !== DATABASE_SUBJECT || !isDiskLow(node) || (pools.length > 0 && isFull(space)),
      )
      .map((fileSystem) => reportLowSpace(node, fileSystem)),
  );
}

function reportLowSpace({ member }: ReachableMember, { subject, space, pools }: FileSystem): Finding {
  const { freeBytes, totalBytes } = space;
  const says = {
    pools: pools.map(({ name }) => toSingleLine(name)),
    hasDatabase: subject === DATABASE_SUBJECT,
    freeBytes,
    totalBytes,
    lacksInodes: lacksInodes(space),
    isFull: pools.length > 0 && isFull(space),
    instances: pools.flatMap(({ instances }) => instances.map(toSingleLine)),
    instanceCount: pools.reduce((sum, { instanceCount }) => sum + instanceCount, 0),
  };
  return createFinding(
    { kind: 'space-low', members: [member], says },
    {
      severity: says.isFull ? 'critical' : 'warning',
      // Each halving of the free space adds one.
      subjects: [{ member, subject: toSpaceSubject(member, subject), extent: -Math.log2(1 + freeBytes) }],
      evidence: [],
    },
  );
}

/** It has the member's name, so that accepting one member's warning covers no other. */
export function toSpaceSubject(member: string, name: string): string {
  return `${member}/${name}`;
}
