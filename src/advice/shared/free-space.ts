/** The steps that make room on a file system or in a storage pool. */
import type { ThinPoolName } from '../../domain/finding/shared-params.ts';
import type { MemberCommand, ShellCommand, StorageToolCommand } from '../../domain/remediation/shell-command.ts';
import { draftManual, type Members, type StepDraft } from './step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { formatReported, listTruncated } from '../../text/grammar.ts';

export function draftFreeSpace({ pkg }: PlannerContext, members: Members): StepDraft {
  const text = `Free up disk space on ${listTruncated(members)}, but delete nothing in ${pkg.dataDir}/database`;
  return draftManual('free-disk-space', members, text, 'disk');
}

export const MIB = 1024 ** 2;

export function runTools(
  members: Members,
  lacksTools: boolean,
  ...commands: readonly StorageToolCommand[]
): readonly MemberCommand[] {
  return runOn(
    members,
    ...commands.map((command): ShellCommand => (lacksTools ? { of: 'with-daemon-tools', command } : command)),
  );
}

export function formatRoomAdvice(group: string): string {
  return `If volume group ${formatReported(group)} has no free space, first add a disk to it with vgextend`;
}

/** Doubles the metadata. */
export function buildMetadataExtension({ group, name }: ThinPoolName, metadataBytes: number): StorageToolCommand {
  return { of: 'extend-thin-metadata', group, name, mebibytes: Math.ceil(metadataBytes / MIB) };
}
