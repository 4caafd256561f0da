/** Why a host would not come back from a reboot, and what repairs it. A refusal and the advice say the same. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { BootDoubt } from '../domain/diagnosis/shared/next-boot.ts';
import type { BootHazard } from '../domain/finding/kinds/host.ts';
import type { ShellCommand } from '../domain/remediation/shell-command.ts';
import { formatFailedHost, formatVerdict } from './failed-updates.ts';
import { listTruncated } from './grammar.ts';

export interface BootRepair {
  /** An instruction without a final period. */
  readonly text: string;
  readonly commands: readonly ShellCommand[];
}

export const USE_HOST_ZFS: readonly ShellCommand[] = [
  { of: 'install-packages', packages: ['zfsutils-linux'] },
  { of: 'use-host-zfs' },
];

export function formatBootHazard(member: string, hazard: BootHazard): string {
  switch (hazard.kind) {
    case 'packages-unfinished':
      return `dpkg has not finished installing ${listTruncated(hazard.packages)} on ${member}, so the host may not boot.`;
    case 'kernel-failed':
      return `${member} would boot kernel ${hazard.kernel}, which ${formatVerdict(hazard.failure)} on ${formatFailedHost(hazard.failure)}.`;
    case 'packages-failed':
      return `A reboot of ${member} would load updated packages, and the same ones may have failed on ${formatFailedHost(hazard.failure)}.`;
    case 'initrd-missing':
      return `Kernel ${hazard.kernel} on ${member} has a missing or empty initrd, so the host may not boot.`;
    case 'zfs-tools-missing':
      return (
        `Kernel ${hazard.kernel} on ${member} has ZFS ${hazard.module}, but the LXD snap has ` +
        `${hazard.tools.length === 0 ? 'no ZFS tools' : `tools only for ZFS ${listTruncated(hazard.tools)}`}, so no ZFS pool would load after a reboot.`
      );
    default:
      return assertNever(hazard);
  }
}

export function formatBootDoubt(member: string, doubt: BootDoubt): string {
  switch (doubt) {
    case 'installing':
      return `apt or dpkg is installing packages that ${member} needs to boot. Wait until it has finished.`;
    case 'packages':
      return `dpkg's status could not be read from ${member}, so it is unknown whether the host would boot. Check it there with dpkg --audit.`;
    case 'zfs-version':
      return `The ZFS version of the next kernel could not be read from ${member}, so it is unknown whether the LXD snap has tools for it. Check there that modinfo is installed and finds the module.`;
    case 'pools':
      return `The storage pools of ${member} could not be listed, and the LXD snap has no tools for the ZFS module of its next kernel.`;
    case 'other-hosts':
      return `The instances or pools of the hosts that run ${member}'s next kernel could not be read, so it is unknown whether they work with it. Check them with status.`;
    default:
      return assertNever(doubt);
  }
}

/** Returns the usual repair, followed by the alternatives. */
export function listBootRepairs(member: string, hazard: BootHazard): readonly [BootRepair, ...BootRepair[]] {
  switch (hazard.kind) {
    case 'packages-unfinished': {
      const commands: ShellCommand[] = [{ of: hazard.includesDaemon ? 'configure-packages' : 'configure-pending' }];
      if (hazard.halfInstalled.length > 0) commands.push({ of: 'reinstall-packages', packages: hazard.halfInstalled });
      const text = `Finish the installation on ${member}, and fix what stops it, such as a full /boot or a DKMS module`;
      return [{ text, commands }];
    }
    case 'kernel-failed':
      return [buildKernelRemoval(member, hazard.kernel)];
    case 'packages-failed': {
      const text = `Fix the cause on ${hazard.failure.member}. If it is a package, find it in /var/log/apt/history.log there, and install a working version on ${member}`;
      return [{ text, commands: [] }];
    }
    case 'initrd-missing':
      return [
        {
          text: `Make sure that /boot on ${member} has free space, and build the initrd`,
          commands: [{ of: 'reconfigure-kernel', kernel: hazard.kernel }],
        },
      ];
    case 'zfs-tools-missing':
      return listZfsRepairs(member, hazard);
    default:
      return assertNever(hazard);
  }
}

function buildKernelRemoval(member: string, kernel: string): BootRepair {
  return {
    text: `To stay on the current kernel, remove the new one from ${member}. apt also removes the kernel's metapackage, so kernel updates stop until you install that again`,
    commands: [{ of: 'remove-kernel', kernel }],
  };
}

function listZfsRepairs(
  member: string,
  { kernel, isRunning, module, supportsExternal }: Extract<BootHazard, { kind: 'zfs-tools-missing' }>,
): readonly [BootRepair, ...BootRepair[]] {
  const upgrade: BootRepair = { text: `Upgrade LXD to a release whose snap has tools for ZFS ${module}`, commands: [] };
  const external: BootRepair = {
    text: `If ${member} can install ZFS tools that support that module, make the snap use them from its next start`,
    commands: USE_HOST_ZFS,
  };
  const others = supportsExternal ? [external] : [];
  return isRunning ? [upgrade, ...others] : [buildKernelRemoval(member, kernel), upgrade, ...others];
}
