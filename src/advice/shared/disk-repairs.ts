/** The commands that leave an instance with one volume, on the member that has its record. */
import { type DiskCopy, mayHaveData, type SplitDisk } from '../../domain/cluster/instance-disks.ts';
import type { ManualStep, MemberCommand, ShellCommand, VolumeTarget } from '../../domain/remediation/shell-command.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { formatReported } from '../../text/grammar.ts';
import { formatProcessName } from '../../text/stop-gate.ts';

const DIRECTORY_DRIVERS: readonly string[] = ['dir', 'btrfs'];

/** For disks of which only one copy can have the data. */
export function listDiskRepairs(context: PlannerContext, disks: readonly SplitDisk[]): readonly ManualStep[] {
  return disks.flatMap((disk) =>
    disk.copies.filter(mayHaveData).map((kept) => ({
      text: `Keep ${formatCopy(kept)}`,
      commands: listCommands(context, disk, kept),
    })),
  );
}

export function listDiskChoices(context: PlannerContext, disks: readonly SplitDisk[]): readonly ManualStep[] {
  return disks.flatMap((disk) =>
    disk.copies.filter(mayHaveData).map((kept) => {
      const rest = toTarget(kept).isDirectory
        ? "Any other is moved to a folder in its pool's directory"
        : 'Any other stays in its pool, where it blocks a move to that member until you rename or delete it';
      return {
        text: `Only if ${formatCopy(kept)} is the one to keep. ${rest}`,
        commands: listCommands(context, disk, kept),
      };
    }),
  );
}

export function listDiskInspections(context: PlannerContext, disks: readonly SplitDisk[]): readonly MemberCommand[] {
  const commands = disks.flatMap((disk) =>
    disk.copies.filter(mayHaveData).flatMap((copy) => {
      const target = toTarget(copy);
      const what = copy.driver === 'zfs' ? 'zfs-volumes' : 'lvm';
      return runWith(context, copy, target.isDirectory ? { of: 'show-disk', ...target } : { of: 'inspect', what });
    }),
  );
  return [...new Map(commands.map((command) => [JSON.stringify(command), command])).values()];
}

/** The other copies go first, so that the finding lasts until the last command, and then still names the right copy. */
function listCommands(context: PlannerContext, disk: SplitDisk, kept: DiskCopy): readonly MemberCommand[] {
  const { recordedOn, copies } = disk;
  const removals = copies
    .filter((copy) => copy !== kept)
    .flatMap((copy) => {
      const guards = { keptId: kept.id, recordedOn, isEmpty: !mayHaveData(copy) };
      return runWith(context, copy, { of: 'set-disk-aside', ...toTarget(copy), ...guards });
    });
  if (kept.member === recordedOn) return removals;
  return [...removals, ...runWith(context, kept, { of: 'adopt-disk', ...toTarget(kept) })];
}

/** A member that is not configured gets no command. It has a finding of its own. */
function runWith({ members }: PlannerContext, copy: DiskCopy, run: ShellCommand): readonly MemberCommand[] {
  return members.filter(({ member }) => member === copy.member).map(({ member }) => ({ member, run }));
}

function toTarget({ id, name, member, pool, isVm, driver }: DiskCopy): VolumeTarget {
  const folder = isVm ? 'virtual-machines' : 'containers';
  return { id, name, member, pool, folder, isDirectory: DIRECTORY_DRIVERS.includes(driver) };
}

function formatCopy({ name, member }: DiskCopy): string {
  return `the disk of ${formatProcessName(name)} on ${formatReported(member)}`;
}
