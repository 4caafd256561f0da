/** Lists every line that Lockstep can print, from the tables in `src/text/shell-commands.ts`. */
import type { ShellCommand } from '../../../../src/domain/remediation/shell-command.ts';
import { COMMAND_LINES, INSPECTION_LINES } from '../../../../src/text/shell-commands.ts';

export const PACKAGINGS = ['snap', 'incus', 'lxd'] as const;
export type CommandPackaging = (typeof PACKAGINGS)[number];

/** The fields that select between different lines of one command, by being set or not. */
export const SWITCHES: Readonly<Record<string, readonly string[]>> = {
  start: ['isReset'],
  debug: ['isOn'],
  'kill-instance': ['isVm', 'isShared'],
  'link-instance': ['isVm'],
  'release-volumes': ['isShared'],
  'set-disk-aside': ['isDirectory', 'isEmpty'],
  'adopt-disk': ['isDirectory'],
  'apt-install': ['version'],
  'remove-kernel': ['mayBeRunning'],
  'downgrade-packages': ['added'],
  refresh: ['isDevmode'],
  'write-patch': ['retryS'],
  'new-certificate': ['isSupplied', 'usesApi'],
};

const SNAP_ONLY = [
  'inspect:snap-changes',
  'enable-snap',
  'rewrite-units',
  'remount',
  'hold-refreshes',
  'hold-snaps',
  'release-hold',
  'release-system-hold',
  'unblock-store',
  'switch-channel',
  'restore-cohort',
  'show-change',
  'abort-change',
  'stop-activation',
  'restart-snapd',
  'refresh',
  'install-snap',
  'install-base',
  'refresh-snapd',
  'use-host-zfs',
  'remove-from-microcloud',
  'remove-from-microceph',
  'remove-from-ceph',
];
/** Incus does not compare API extension counts, and only the snap's daemon retries a failed start at once. */
const NOT_PRINTED = { snap: [], lxd: ['write-patch+retryS'], incus: ['write-patch', 'write-patch+retryS'] };
const PACKAGES_ONLY = ['apt-install', 'configure-packages', 'release-apt', 'start-shutdown-unit'];

/** Such as `reload`, `inspect:disk` or `kill-instance+isVm`. */
export function nameVariant(command: ShellCommand): string {
  if (command.of === 'inspect') return `inspect:${command.what}`;
  return [command.of, ...(SWITCHES[command.of] ?? []).filter((field) => Reflect.get(command, field))].join('+');
}

export const VARIANTS: readonly string[] = Object.keys(COMMAND_LINES).flatMap((of) =>
  of === 'inspect'
    ? Object.keys(INSPECTION_LINES).map((what) => `inspect:${what}`)
    : (SWITCHES[of] ?? []).reduce((names, field) => [...names, ...names.map((name) => `${name}+${field}`)], [of]),
);

/** A command that is not listed above counts as printed for every packaging. */
export function isPrinted(variant: string, packaging: CommandPackaging): boolean {
  // For a virtual machine, `isShared` does not change the line.
  if (NOT_PRINTED[packaging].includes(variant) || variant === 'kill-instance+isVm+isShared') return false;
  // Only a directory can be found empty.
  if (variant === 'set-disk-aside+isEmpty') return false;
  return !(packaging === 'snap' ? PACKAGES_ONLY : SNAP_ONLY).includes(variant.replace(/\+.*/, ''));
}
