/** Hints for the `doctor` checks of a member's host and of local storage that fail or warn. */
import type { StoreBlock } from '../../domain/observation/snap-updates.ts';
import { formatSeconds } from '../../text/time.ts';
import { formatLockPath, formatShellCommand, formatSnapCommand } from '../../text/shell-commands.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { UncheckedSource } from '../../domain/diagnosis/types.ts';

export function formatSnapMissingHint(member: string, install: 'not-a-snap' | 'absent', pkg: Packaging): string {
  return install === 'not-a-snap'
    ? `${pkg.product} on this member is not installed from a package that Lockstep knows. It supports only the LXD snap and Debian's and Zabbly's packages.`
    : `Neither LXD nor Incus is installed on ${member}. Install what the other members have, or remove it from the configuration.`;
}

/** Optional commands on a member, each with the effect of its absence. */
function getOptionalCommandEffects(pkg: Packaging): Readonly<Record<string, string>> {
  return {
    curl: `Lockstep queries ${pkg.product} through the slower command-line client, and cannot test the connections between members`,
    logger: "changes are not recorded in the member's journal",
    openssl: 'Lockstep cannot renew or repair the cluster certificate',
    sqlite3: `Lockstep cannot read the database tables of a member while its ${pkg.product} is down`,
  };
}

/** Returns the effect of a missing optional command, or null if the command is required. */
export function findMissingCommandEffect(command: string, pkg: Packaging): string | null {
  return getOptionalCommandEffects(pkg)[command] ?? null;
}

export const AUTOMATIC_REBOOT = {
  enabled: {
    detail: 'unattended-upgrades may reboot this host by itself, without an evacuation or a check of the quorum.',
    next: 'Set Unattended-Upgrade::Automatic-Reboot to "false". To find the file that turns it on, run this on the host:',
    command: 'grep -ri Automatic-Reboot /etc/apt',
  },
  unread: 'Whether unattended-upgrades may reboot this host is unknown. Check that "apt-config dump" works there.',
} as const;

export const BLOCKED_CURL_HINT =
  "curl cannot connect to the daemon's socket, although the daemon responds, so runs would fail. Allow the socket and /dev/shm in curl's AppArmor profile.";

export function formatMissingCommandsHint(
  member: string,
  missing: readonly { readonly name: string; readonly package: string }[],
  pkg: Packaging,
): string {
  const names = missing.map(({ name }) => {
    const effect = findMissingCommandEffect(name, pkg);
    return effect === null ? name : `${name} (without it, ${effect})`;
  });
  const packages = [...new Set(missing.map((each) => each.package))];
  return `Missing commands: ${names.join(', ')}. Run on ${member}: ${formatShellCommand({ of: 'install-packages', packages }, pkg)}`;
}

export function formatInvalidLockFileHint(pkg: Packaging): string {
  return `${formatLockPath(pkg)} is not a valid lock file. Find out who created it, then remove it.`;
}

/** `offsetMs` is positive if the member's clock is ahead, and null if the clock could not be read. */
export function formatClockSkewHint(offsetMs: number | null): string {
  if (offsetMs === null) return 'Could not read the clock of this member. Run doctor again.';
  const seconds = Math.round(Math.abs(offsetMs) / 1000);
  return `The clock is ${formatSeconds(seconds)} ${offsetMs > 0 ? 'ahead' : 'behind'}. Check time synchronization with timedatectl.`;
}

/** Warns about low disk space in Lockstep's own data directory. */
export function formatLowDiskSpaceHint(freeBytes: number): string {
  return `Only ${Math.round(freeBytes / 1024 ** 2)} MiB of disk space is left. Free up space or move the data directory.`;
}

/** `entry` is the sequence number at which the hash chain breaks, or 0 if the indexes are corrupt instead. */
export function formatCorruptTimelineHint(entry: number): string {
  const problem =
    entry === 0 ? "The timeline's indexes are corrupt" : `The timeline's hash chain is broken at entry ${entry}`;
  return `${problem}. Restore the data directory from a backup.`;
}

export function formatSnapStoreBlockedHint(member: string, { opensAt, isKeptByUpgrade }: StoreBlock): string {
  const blocked = `Snap store access is blocked on ${member}, so none of its snaps are refreshed.`;
  if (isKeptByUpgrade === true) return `${blocked} An upgrade did not finish. The status command shows what to do.`;
  return opensAt === null
    ? `${blocked} If this is not intended, run: ${formatSnapCommand({ of: 'unblock-store' })}`
    : `${blocked} An upgrade blocked access until ${new Date(opensAt).toISOString().slice(11, 16)} UTC.`;
}

export const UNCHECKED_HINTS: Readonly<Record<UncheckedSource['source'], string>> = {
  ceph: `Make "ceph health" work as root on at least one member. It needs Ceph's client and an administrator's key.`,
  ovn: "If OVN's database servers run on the members, make sure that root can run ovn-appctl there. Otherwise, monitor them separately.",
  pools:
    'Update lockstep-member if it is outdated, and install curl. An inactive thin pool is checked once an instance on it starts.',
  instances: 'Update lockstep-member if it is outdated. A cluster with more than 20,000 instances is not checked.',
};
