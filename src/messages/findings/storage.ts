/** Messages for findings about local storage pools and the space under them. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { FailedPool } from '../../domain/finding/kinds/storage.ts';
import type { LowSpace } from '../../domain/finding/kinds/disks.ts';
import type { PoolUsers } from '../../domain/finding/shared-params.ts';
import type { SilentPool } from '../../domain/finding/kinds/probe.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import {
  formatMebibytes,
  formatReported,
  inflect,
  joinSentences,
  listAll,
  listTruncated,
  quoteOutput,
} from '../../text/grammar.ts';
import { formatProjectName } from '../../text/storage-names.ts';
import type { FindingMessages, FindingText } from './types.ts';

export const STORAGE_FINDING_MESSAGES: FindingMessages<'space-low' | 'pool-degraded' | 'zfs-module-missing'> = {
  'space-low': ({ members, says }, pkg) => {
    const where = `on ${listTruncated(members)}`;
    if (says.isFull) return formatFull(where, says);
    if (says.isSum === true) return formatSum(where, says, pkg);
    return says.thin?.metadata === undefined
      ? formatLow(where, says, pkg)
      : formatLowMetadata(where, says, says.thin.metadata);
  },

  'pool-degraded': ({ members, says: { zpool, pools, disks } }) => ({
    title: `Storage ${formatPools(pools)} ${inflect(pools.length, 'has', 'have')} lost ${disks.length > 1 ? `${disks.length} disks` : 'a disk'} on ${listTruncated(members)}`,
    cause:
      `ZFS no longer uses ${disks.length === 0 ? 'a disk' : listTruncated(disks.map(formatReported))} in zpool ${formatReported(zpool)}. ` +
      `The zpool still works, but with less redundancy, so another failed disk can stop it and lose its data.`,
  }),

  'zfs-module-missing': ({ members, says: { kernel, pools } }) => ({
    title: `Do not reboot ${listTruncated(members)}: its next kernel has no ZFS module`,
    cause:
      `Kernel ${kernel} is installed without the ZFS module, usually because its DKMS build has failed. ` +
      `Storage ${formatPools(pools)} ${inflect(pools.length, 'works', 'work')} now, but would not load after a reboot, and no instance on ${inflect(pools.length, 'it', 'them')} would start.`,
  }),
};

function formatFull(where: string, says: LowSpace): FindingText {
  const { pools, loopPools = [], lacksInodes, instanceCount } = says;
  const all = [...pools, ...loopPools];
  const subject =
    loopPools.length > 0
      ? `The disk under storage ${formatPools(all)} is`
      : `Storage ${formatPools(pools)} ${inflect(pools.length, 'is', 'are')}`;
  return {
    title: `${subject} full ${where}${instanceCount === 0 ? '' : `, so ${formatPoolUsers(says)} cannot write`}`,
    cause: joinSentences(
      `There ${lacksInodes ? 'are' : 'is'} ${formatFree(says)}. Writes fail, which can damage the data of a running instance, and a stopped one may not start.`,
      formatLoopFiles(says),
    ),
  };
}

function formatLow(where: string, says: LowSpace, pkg: Packaging): FindingText {
  const { pools, loopPools = [], instanceCount } = says;
  const all = [...pools, ...loopPools];
  const subject = all.length === 0 ? `the ${pkg.product} database` : `storage ${formatPools(all)}`;
  return {
    title: `Space is running out ${where} ${loopPools.length > 0 ? 'on the disk under' : 'for'} ${subject} (${formatFree(says)})`,
    cause: joinSentences(
      `Less than a tenth is free${instanceCount === 0 ? '' : `, and ${formatPoolUsers(says)} cannot write once it is full`}.`,
      formatLoopFiles(says),
      says.hasDatabase
        ? `The ${pkg.product} database is on this file system, and ${pkg.product} fails if it fills up.`
        : null,
    ),
  };
}

function formatLoopFiles({ loopPools = [] }: LowSpace): string | null {
  if (loopPools.length === 0) return null;
  const subject = inflect(loopPools.length, 'is a loop file that grows', 'are loop files that grow');
  return `Storage ${formatPools(loopPools)} ${subject} on this disk, so the free space inside does not help.`;
}

function formatLowMetadata(
  where: string,
  says: LowSpace,
  metadata: Pick<LowSpace, 'freeBytes' | 'totalBytes'>,
): FindingText {
  const percent = Math.floor(100 - (100 * metadata.freeBytes) / metadata.totalBytes);
  return {
    title: `The metadata of storage ${formatPools(says.pools)} is ${percent}% full ${where}`,
    cause:
      `The thin pool turns read-only when its metadata is full${says.instanceCount === 0 ? '' : `, and ${formatPoolUsers(says)} cannot write from then on`}. ` +
      `Its data has ${formatFree(says)}.`,
  };
}

function formatSum(where: string, says: LowSpace, { product }: Packaging): FindingText {
  const percent = Math.floor(100 - (100 * says.freeBytes) / says.totalBytes);
  return {
    title: `Storage ${formatPools(says.pools)} may be running out of space ${where}`,
    cause:
      `${product} reports ${percent === 100 ? 'at least ' : ''}${percent}% in use, but this version adds the used share of the thin pool's metadata to that of its data. ` +
      `The pool can still have a quarter or more free. A current lockstep-member reads the two separately.`,
  };
}

export function formatFailedPool(member: string, says: FailedPool, { product }: Packaging): FindingText {
  const { failure, instanceCount } = says;
  const pool = `Storage pool ${formatReported(says.pool)}`;
  const effect = (verb: string): string => (instanceCount === 0 ? '' : `, so ${formatPoolUsers(says)} ${verb}`);
  switch (failure.of) {
    case 'zpool':
      return {
        title: `${pool} ${failure.state === 'SUSPENDED' ? 'is suspended' : 'has failed'} on ${member}${effect('cannot write')}`,
        cause:
          `ZFS has stopped zpool ${formatReported(failure.zpool)} after I/O errors${failure.isLoop ? ', which a full disk under its loop file causes too' : ''}. ` +
          `Every write hangs, and the zpool does not resume by itself once the cause is fixed.`,
      };
    case 'thin-metadata':
      return {
        title: `The metadata of storage pool ${formatReported(says.pool)} is full on ${member}${effect('cannot write')}`,
        cause: `The kernel has made the thin pool read-only, however much space its data has left. Deleting data does not help, because that needs a write too.`,
      };
    case 'thin-error':
      return {
        title: `${pool} has failed on ${member}${effect('cannot write')}`,
        cause: `The kernel has stopped writing to the thin pool after an error in its metadata, so a disk of volume group ${formatReported(failure.thinPool.group)} may be failing.`,
      };
    case 'read-only':
      return {
        title: `${pool} is read-only on ${member}${effect('cannot write')}`,
        cause: `The kernel makes a file system read-only after an I/O error, as on a failing disk or a full disk under a loop file. It stays read-only after the cause is fixed.`,
      };
    case 'unmounted':
      return {
        title: `${pool} is not mounted on ${member}${effect('cannot start')}`,
        cause: `Its Btrfs file system was unmounted, and ${product} mounts it again only when it starts.`,
      };
    case 'volumes': {
      const count = failure.volumes.length;
      const names = failure.volumes.map(({ type, name }) =>
        type === 'custom' ? `volume ${formatProjectName(name)}` : formatProjectName(name),
      );
      return {
        title: `The file ${inflect(count, 'system', 'systems')} of ${listTruncated(names)} in storage pool ${formatReported(says.pool)} ${inflect(count, 'is', 'are')} read-only on ${member}`,
        cause: `A file system stops writing after an I/O error, as when its thin pool was full or a disk has failed. It stays read-only until it is mounted again.`,
      };
    }
    case 'error':
      return {
        title: `${pool} is unavailable on ${member}${effect('cannot run')}`,
        cause: `${product} is online, but cannot use the pool: ${quoteOutput(failure.said)}.`,
      };
    default:
      return assertNever(failure);
  }
}

export function formatSilentPool(member: string, says: SilentPool, { product }: Packaging): FindingText {
  const { pool, said, instanceCount } = says;
  return {
    title: `Storage pool ${formatReported(pool)} gives no answer on ${member}`,
    cause: joinSentences(
      said === null
        ? 'The pool could not be measured in time, which happens when its disk hangs or the host is very busy.'
        : `${product} could not measure the pool: ${quoteOutput(said)}.`,
      instanceCount === 0 ? null : `It is unknown whether ${formatPoolUsers(says)} can write.`,
      'Lockstep moves no instance to it until it answers.',
    ),
  };
}

function formatPools(names: readonly string[]): string {
  return `${inflect(names.length, 'pool', 'pools')} ${listTruncated(names.map(formatReported))}`;
}

function formatFree({ lacksInodes, freeBytes, totalBytes }: LowSpace): string {
  return lacksInodes ? 'no inodes left' : `${formatSize(freeBytes)} of ${formatSize(totalBytes)} free`;
}

function formatSize(bytes: number): string {
  const gibibytes = bytes / 1024 ** 3;
  return gibibytes < 1 ? formatMebibytes(bytes) : `${gibibytes.toFixed(gibibytes < 10 ? 1 : 0)} GiB`;
}

const MAX_NAMED_INSTANCES = 3;

export function formatPoolUsers({ instances, instanceCount }: PoolUsers): string {
  const shown = instances.slice(0, MAX_NAMED_INSTANCES).map(formatProjectName);
  return listAll(instanceCount > shown.length ? [...shown, `${instanceCount - shown.length} more`] : shown);
}
