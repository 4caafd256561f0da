/** The steps for local storage. The storage lab follows each of them, and then writes in a container. */
import { assertNever } from '../../../domain/common/assert-never.ts';
import type { MemberName } from '../../../domain/common/ids.ts';
import type { FindingData } from '../../../domain/finding/finding-kinds.ts';
import type {
  ManualStep,
  MemberCommand,
  ShellCommand,
  StorageToolCommand,
} from '../../../domain/remediation/shell-command.ts';
import type { FailedPool, PoolFailure } from '../../../domain/finding/kinds/storage.ts';
import type { LowThinPool } from '../../../domain/finding/kinds/disks.ts';
import type { ThinPoolName } from '../../../domain/finding/shared-params.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../../procedures/shared/planner-context.ts';
import { formatReported, inflect, listTruncated } from '../../../text/grammar.ts';
import { formatProjectName } from '../../../text/storage-names.ts';
import { buildPart, draftManual, inspectOn, type StepDraft, type StepRules, type Subject } from '../step-drafts.ts';
import { draftFreeSpace, draftResourceRepair } from './host.ts';
import { advisePool } from './pool-hints.ts';

const MIB = 1024 ** 2;

export const STORAGE_STEPS = {
  'space-low': draftSpaceRepair,
  'pool-unavailable': (finding) =>
    'failure' in finding.says
      ? draftPoolRepair(finding, finding.says)
      : draftResourceRepair(finding, finding.says, 'fix-storage-pool', advisePool),
  'pool-degraded': ({ members, names, says: { zpool, lacksTools } }) => ({
    ...draftManual('investigate', members, `Replace the failed disk of zpool ${formatReported(zpool)} on ${names}`),
    commands: runTools(members, lacksTools, { of: 'show-zpool', zpool }),
    choices: [
      {
        text: 'If the disk was only disconnected and works again, let ZFS use it',
        commands: runTools(members, lacksTools, { of: 'clear-zpool', zpool }),
      },
    ],
  }),
  'zfs-module-missing': ({ members, names, says: { kernel, isRunning } }) => {
    const removal = buildPart(
      'If ZFS does not support that kernel yet, remove it. Install any package that apt removes with it again later, or kernel updates stop',
      members,
      { of: 'remove-kernel', kernel },
    );
    return {
      ...draftManual('investigate', members, `Build the ZFS module for kernel ${kernel} on ${names}`),
      commands: runOn(
        members,
        { of: 'install-packages', packages: [`linux-headers-${kernel}`] },
        { of: 'build-modules', kernel },
      ),
      choices: [
        buildPart('If your ZFS module comes from a package instead of DKMS, install that for this kernel', []),
        ...(isRunning ? [] : [removal]),
      ],
    };
  },
} satisfies Partial<StepRules<FindingData['kind']>>;

type Members = readonly MemberName[];
type Place = Pick<Subject, 'members' | 'names' | 'product'>;

function runTools(
  members: Members,
  lacksTools: boolean,
  ...commands: readonly StorageToolCommand[]
): readonly MemberCommand[] {
  return runOn(
    members,
    ...commands.map((command): ShellCommand => (lacksTools ? { of: 'with-daemon-tools', command } : command)),
  );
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
  if (says.isSum === true)
    return draftManual(
      'investigate',
      members,
      `Read the use of ${pools}'s data and metadata on ${names} with lvs`,
      'lvm',
    );
  if (says.thin !== undefined) return draftThinExtension(finding, says.thin);
  const text = `Delete snapshots, images or data that you no longer need on ${names}, or enlarge ${pools}`;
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

function formatRoomAdvice(group: string): string {
  return `If volume group ${formatReported(group)} has no free space, first add a disk to it with vgextend`;
}

/** Doubles the metadata. */
function buildMetadataExtension({ group, name }: ThinPoolName, metadataBytes: number): StorageToolCommand {
  return { of: 'extend-thin-metadata', group, name, mebibytes: Math.ceil(metadataBytes / MIB) };
}

function draftPoolRepair(place: Place, says: FailedPool): StepDraft {
  const { members, names, product } = place;
  const { failure, lacksTools } = says;
  const pool = formatReported(says.pool);
  const draft = (text: string, commands: readonly MemberCommand[]): StepDraft => ({
    ...draftManual('fix-storage-pool', members, text),
    commands,
  });
  switch (failure.of) {
    case 'zpool':
      return draftZpoolRepair(place, failure, says);
    case 'thin-metadata': {
      const { thinPool, metadataBytes } = failure;
      const { group } = thinPool;
      return draft(
        `Enlarge the metadata of storage pool ${pool} on ${names}. ${formatRoomAdvice(group)}. Afterward, status names the containers that need a restart`,
        runTools(
          members,
          lacksTools,
          { of: 'show-volume-group', group },
          buildMetadataExtension(thinPool, metadataBytes),
        ),
      );
    }
    case 'thin-error': {
      const { group } = failure.thinPool;
      return draft(
        `Check the disks of volume group ${formatReported(group)} on ${names}. Once they work, the thin pool has to be activated again, which usually takes a reboot. If that fails, see "Metadata check and repair" in lvmthin(7)`,
        [...inspectOn(members, 'kernel-log'), ...runTools(members, lacksTools, { of: 'show-volume-group', group })],
      );
    }
    // Mounting it again takes less, but fails for good while any other mount namespace has a copy of the mount.
    case 'read-only':
      return draftManual(
        'repair-disk',
        members,
        `Read the kernel log on ${names}, and make sure that the disk under storage pool ${pool} works and has free space. ` +
          `Then reboot ${names} by hand, which interrupts all of its instances. Until then, do not stop those in the pool, because they cannot start again`,
        'kernel-log',
      );
    case 'unmounted':
      return draft(`Restart ${product} on ${names} to mount storage pool ${pool}`, runOn(members, { of: 'reload' }));
    case 'volumes':
      return draftVolumeRepair(place, says.pool, failure);
    case 'error': {
      const [clause, inspection] = advisePool({ driver: says.driver, source: null, said: failure.said });
      return draft(`For storage pool ${pool} on ${names}, ${clause}`, inspectOn(members, inspection));
    }
    default:
      return assertNever(failure);
  }
}

function draftZpoolRepair(
  { members, names }: Place,
  { zpool, isLoop }: Extract<PoolFailure, { of: 'zpool' }>,
  { lacksTools }: FailedPool,
): StepDraft {
  const cause = isLoop
    ? `Make sure that the disk under the loop file on ${names} works and has free space`
    : `Reconnect the failed disks on ${names}`;
  const text = `${cause}, and then resume zpool ${formatReported(zpool)}. Its instances continue without a restart`;
  return {
    ...draftManual('fix-storage-pool', members, text),
    commands: runTools(members, lacksTools, { of: 'show-zpool', zpool }, { of: 'clear-zpool', zpool }),
    choices: [
      {
        text: 'If the zpool still lists data errors afterward, scrub it to see which are real',
        commands: runTools(members, lacksTools, { of: 'scrub-zpool', zpool }),
      },
    ],
  };
}

function draftVolumeRepair(
  { members, names }: Place,
  pool: string,
  { volumes }: Extract<PoolFailure, { of: 'volumes' }>,
): StepDraft {
  const containers = volumes.filter(({ type }) => type === 'container');
  const custom = volumes.filter(({ type }) => type === 'custom').map(({ name }) => formatProjectName(name));
  const stopped = containers.filter(({ isRunning }) => !isRunning);
  const parts = [
    ...(containers.length === 0
      ? []
      : [
          `detach the read-only ${inflect(containers.length, 'volume', 'volumes')} and restart each container that runs, because a restart alone leaves it stopped`,
        ]),
    ...(custom.length === 0
      ? []
      : [`stop all instances that use volume ${listTruncated(custom)} (its used_by), and start them again`]),
  ];
  const commands = containers.flatMap(({ name, isRunning }): readonly ShellCommand[] => [
    { of: 'detach-volume', pool, name },
    ...(isRunning ? [{ of: 'force-restart-instance', name } as const] : []),
  ]);
  const check = `Check in the kernel log on ${names} that the pool's disks report no new errors`;
  const starts: readonly ManualStep[] = stopped.map(({ name }) =>
    buildPart(`If ${formatProjectName(name)} should run, start it`, members, { of: 'start-instance', name }),
  );
  return {
    ...draftManual('fix-storage-pool', members, `${check}. Then ${parts.join('. Also ')}. The last writes may be lost`),
    commands: runOn(members, { of: 'inspect', what: 'kernel-log' }, ...commands),
    choices: [
      ...starts,
      buildPart('If a volume is still read-only afterward, another mount namespace holds it, which takes a reboot', []),
    ],
  };
}
