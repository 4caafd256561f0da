/**
 * What Lockstep says and advises about file systems that are short of space or read-only. The storage lab follows each
 * step for a pool, and then writes in a container.
 */
import type { DisksParams, LowSpace, LowThinPool } from '../../domain/finding/kinds/disks.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { StorageToolCommand } from '../../domain/remediation/shell-command.ts';
import { draftManual, type StepDraft, type Subject } from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import {
  formatMebibytes,
  formatSize,
  formatReported,
  inflect,
  joinSentences,
  listTruncated,
} from '../../text/grammar.ts';
import type { AdviceTable, FindingText } from '../shared/advice-table.ts';
import { buildMetadataExtension, draftFreeSpace, formatRoomAdvice, MIB, runTools } from '../shared/free-space.ts';
import { formatPools, formatPoolUsers } from '../shared/pool-users.ts';

export const DISKS_ADVICE: AdviceTable<keyof DisksParams> = {
  'disk-low': {
    describe: ({ says: { free, factor, isFull } }, pkg) => {
      const names = listTruncated(free.map(({ member }) => member));
      const amounts = free.map(({ member, bytes, inodes }) => {
        const amount = inodes === undefined ? formatMebibytes(bytes) : `${inodes} inodes`;
        return free.length === 1 ? `${amount} free` : `${amount} free on ${member}`;
      });
      const required = `Free space must be ${factor} times the database size and at least 64 MiB, because Lockstep backs up the database directory before any change and ${pkg.product} writes 8 MiB segments.`;
      return {
        name: isFull
          ? `The disk of the ${pkg.product} database is full on ${names}`
          : `Low disk space for the ${pkg.product} database on ${names}`,
        details: listTruncated(amounts),
        cause: isFull
          ? `${pkg.product} cannot write its database on a full disk, which makes queries hang or fail. An ${pkg.product} that restarts on a full disk does not come back. ${required}`
          : `${required} If the disk fills up, ${pkg.product} cannot start its database and will fail on its next restart.`,
      };
    },
    steps: ({ members }, context) => draftFreeSpace(context, members),
  },
  'disk-read-only': {
    describe: ({ members }, pkg) => ({
      name: `The disk of the ${pkg.product} database is read-only on ${listTruncated(members)}`,
      cause:
        `The kernel makes a file system read-only after an I/O error or when it finds corruption, so the disk may be failing. ` +
        `${pkg.product} cannot write its database there, and cannot start once it has stopped. Instances whose volumes are on that file system cannot write either.`,
    }),
    steps: ({ members, names }) =>
      draftManual(
        'repair-disk',
        members,
        `Read the kernel log on ${names} and check the disk. Then repair the file system with fsck, which usually takes a reboot`,
        'file-system',
      ),
  },
  'space-low': {
    describe: ({ members, says }, pkg) => {
      const where = `on ${listTruncated(members)}`;
      if (says.isFull) return formatFull(where, says);
      return says.thin?.metadata === undefined
        ? formatLow(where, says, pkg)
        : formatLowMetadata(where, says, says.thin.metadata);
    },
    steps: draftSpaceRepair,
  },
};

function formatFull(where: string, says: LowSpace): FindingText {
  const { pools, loopPools = [], lacksInodes, instanceCount } = says;
  const all = [...pools, ...loopPools];
  const subject =
    loopPools.length > 0
      ? `The disk under storage ${formatPools(all)} is`
      : `Storage ${formatPools(pools)} ${inflect(pools.length, 'is', 'are')}`;
  return {
    name: `${subject} full ${where}`,
    details: instanceCount === 0 ? undefined : `${formatPoolUsers(says)} cannot write`,
    cause: joinSentences(
      `There ${lacksInodes ? 'are' : 'is'} ${formatFree(says)}. Writes fail, which can damage the data of a running instance, and a stopped one may not start.`,
      formatLoopFiles(says),
    ),
  };
}

function formatFree({ lacksInodes, freeBytes, totalBytes }: LowSpace): string {
  return lacksInodes ? 'no inodes left' : `${formatSize(freeBytes)} of ${formatSize(totalBytes)} free`;
}

function formatLoopFiles({ loopPools = [] }: LowSpace): string | null {
  if (loopPools.length === 0) return null;
  const subject = inflect(loopPools.length, 'is a loop file that grows', 'are loop files that grow');
  return `Storage ${formatPools(loopPools)} ${subject} on this disk, so the free space inside does not help.`;
}

function formatLow(where: string, says: LowSpace, pkg: Packaging): FindingText {
  const { pools, loopPools = [], instanceCount } = says;
  const all = [...pools, ...loopPools];
  const subject = all.length === 0 ? `the ${pkg.product} database` : `storage ${formatPools(all)}`;
  return {
    name:
      loopPools.length > 0
        ? `Disk space is low ${where} under ${subject}`
        : `Space is running out ${where} for ${subject}`,
    details: formatFree(says),
    cause: joinSentences(
      `Less than a tenth is free${instanceCount === 0 ? '' : `, and ${formatPoolUsers(says)} cannot write once it is full`}.`,
      formatLoopFiles(says),
      says.hasDatabase
        ? `The ${pkg.product} database is on this file system, and ${pkg.product} fails if it fills up.`
        : null,
    ),
  };
}

function formatLowMetadata(
  where: string,
  says: LowSpace,
  metadata: Pick<LowSpace, 'freeBytes' | 'totalBytes'>,
): FindingText {
  const percent = Math.floor(100 - (100 * metadata.freeBytes) / metadata.totalBytes);
  return {
    name: `The metadata of storage ${formatPools(says.pools)} is filling up ${where}`,
    details: `${percent}% in use`,
    cause:
      `The thin pool turns read-only when its metadata is full${says.instanceCount === 0 ? '' : `, and ${formatPoolUsers(says)} cannot write from then on`}. ` +
      `Its data has ${formatFree(says)}.`,
  };
}

/** A shortage is no `free-disk-space`, for which other steps wait, unless it has already failed the pools. */
function draftSpaceRepair(finding: Subject<'space-low'>, context: PlannerContext): StepDraft {
  const { members, names, says } = finding;
  const pools = listTruncated(says.pools.map(formatReported));
  if (says.loopPools !== undefined) {
    const text = `Free up disk space on ${names}, but delete nothing in ${context.pkg.dataDir}, which has the loop files and the database`;
    return {
      ...draftManual(says.isFull ? 'free-disk-space' : 'investigate', members, text, 'storage'),
      isPreferred: true,
    };
  }
  if (says.pools.length === 0) return { ...draftFreeSpace(context, members), action: 'investigate' };
  if (says.thin !== undefined) return draftThinExtension(finding, says.thin);
  const text = `Delete snapshots, images or data that you no longer need on ${names}, or enlarge storage pool ${pools}`;
  const quota =
    says.dataset === undefined
      ? ''
      : `. If dataset ${formatReported(says.dataset)} has a quota, raising that may be enough`;
  return draftManual('investigate', members, `${text}${quota}`);
}

/** The metadata comes first, because the daemon gives all free space of a loop file's volume group to the data. */
function draftThinExtension({ members, names, says }: Subject<'space-low'>, thin: LowThinPool): StepDraft {
  const { group, name, metadata, lacksTools } = thin;
  const [pool = '', [member]] = [says.pools[0], members];
  const reason = says.isFull
    ? ' before you delete anything, because that fails while it is full. Afterward, status names the containers that need a restart'
    : ', or delete snapshots and volumes that you no longer need';
  const enlarge = `Enlarge storage pool ${formatReported(pool)} on ${names}${reason}`;
  if (thin.isResizable && metadata === undefined && member !== undefined) {
    // The file is a little larger than the thin pool in it.
    const mebibytes = Math.ceil((says.totalBytes * 1.25) / MIB) + 64;
    const commands = runOn(members, { of: 'resize-loop-pool', pool, member, mebibytes });
    return { ...draftManual('investigate', members, enlarge), commands };
  }
  const extensions: StorageToolCommand[] = [];
  if (metadata !== undefined) extensions.push(buildMetadataExtension(thin, metadata.totalBytes));
  if (thin.isDataLow) extensions.push({ of: 'extend-thin-data', group, name });
  return {
    ...draftManual('investigate', members, `${enlarge}. ${formatRoomAdvice(group)}`),
    commands: runTools(members, lacksTools, { of: 'show-volume-group', group }, ...extensions),
  };
}
