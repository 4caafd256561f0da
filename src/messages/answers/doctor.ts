/** Hints for the `doctor` checks of members and local storage that fail or warn. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { MemberObservation, Reachability } from '../../domain/observation/observation.ts';
import { LOCK_FILE_PATH } from '../../domain/diagnosis/lock-files.ts';
import { formatLockHolders } from '../lock-holders.ts';

type MemberAddress = Pick<MemberObservation, 'member' | 'host' | 'port'>;
type FailedReach = Exclude<Reachability, { readonly kind: 'answered' }>;

export function formatConnectivityHint(
  { name, ssh }: ClusterConfig,
  member: MemberAddress,
  reach: FailedReach,
): string {
  const login = `ssh ${ssh.user}@${member.host}`;
  switch (reach.kind) {
    case 'timed-out':
    case 'lost':
      return `Lockstep logged in to ${member.member} but did not get a complete response. Check for high load, a hung disk or a blocked command: ${login}`;
    case 'unreachable':
      return `Check that ${member.host}:${member.port} is reachable: ${login}`;
    case 'host-key-refused':
      return formatHostKeyHint(name, ssh.knownHostsPath, member, reach.reason);
    case 'auth-failed':
      return `Add Lockstep's public key to the authorized_keys file of user ${ssh.user} on ${member.member}.`;
    case 'sudo-refused':
      return `Allow ${ssh.user} to run sudo -n on ${member.member} (see deploy/sudoers), or set ssh.user to root and sudo to false.`;
    case 'busy':
      return `Lockstep is running a step on ${member.member}. Run doctor again when it has finished.`;
    case 'garbled':
      return `${member.member} returned unexpected output instead of the probe result. Check for a login banner or a forced SSH command.`;
    default:
      return assertNever(reach);
  }
}

function formatHostKeyHint(
  cluster: string,
  knownHosts: string,
  { member, host }: MemberAddress,
  reason: Extract<Reachability, { readonly kind: 'host-key-refused' }>['reason'],
): string {
  switch (reason) {
    case 'unknown':
      return `Check the host key fingerprint on the console of ${member}, then run: lockstep trust ${cluster}`;
    case 'changed':
      return `The host key of ${host} has changed. Find out why first, and only then remove the old entry from ${knownHosts}.`;
    case 'revoked':
      return `The host key of ${host} is marked as revoked in ${knownHosts}. Do not connect to this host.`;
    case 'known-hosts-unreadable':
      return `Make ${knownHosts} readable, or create it with: lockstep trust ${cluster}`;
    default:
      return assertNever(reason);
  }
}

export function formatSnapMissingHint(member: string, install: 'not-a-snap' | 'absent'): string {
  return install === 'not-a-snap'
    ? 'LXD on this member was not installed from the snap. Lockstep supports only the LXD snap.'
    : `Install the LXD snap on ${member}, or remove the member from the configuration.`;
}

/** Optional commands on a member, each with the effect of its absence. */
const OPTIONAL_COMMAND_EFFECTS: Readonly<Record<string, string>> = {
  curl: 'Lockstep queries LXD through the slower command-line client',
  sqlite3: 'Lockstep cannot read the database tables of a member while its LXD is down',
};

/** Returns the effect of a missing optional command, or null if the command is required. */
export function findMissingCommandEffect(command: string): string | null {
  return OPTIONAL_COMMAND_EFFECTS[command] ?? null;
}

export function formatMissingCommandsHint(
  member: string,
  missing: readonly { readonly name: string; readonly package: string }[],
): string {
  const names = missing.map(({ name }) => {
    const effect = findMissingCommandEffect(name);
    return effect === null ? name : `${name} (without it, ${effect})`;
  });
  const packages = [...new Set(missing.map((each) => each.package))].join(' ');
  return `Missing commands: ${names.join(', ')}. Run on ${member}: sudo apt install ${packages}`;
}

export function formatInvalidLockFileHint(): string {
  return `${LOCK_FILE_PATH} is not a valid lock file. Find out who created it, then remove it.`;
}

export function formatLockedHint(lock: Parameters<typeof formatLockHolders>[0][number]): string {
  return `Locked by ${formatLockHolders([lock])}. Finish or abort that run in the installation that owns it, or wait for the lock to expire.`;
}

/** `offsetMs` is positive if the member's clock is ahead, and null if the clock could not be read. */
export function formatClockSkewHint(offsetMs: number | null): string {
  if (offsetMs === null) return 'Could not read the clock of this member. Run doctor again.';
  const seconds = Math.round(Math.abs(offsetMs) / 1000);
  return `The clock is ${seconds} s ${offsetMs > 0 ? 'ahead' : 'behind'}. Check time synchronization with timedatectl.`;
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

/** `opensAt` is the epoch ms at which a timer unblocks snap store access, or null if there is no timer. */
export function formatSnapStoreBlockedHint(member: string, opensAt: number | null): string {
  const blocked = `Snap store access is blocked on ${member}, so none of its snaps are refreshed.`;
  return opensAt === null
    ? `${blocked} If this is not intended, run: sudo snap unset system store.access`
    : `${blocked} An upgrade blocked access until ${new Date(opensAt).toISOString().slice(11, 16)} UTC.`;
}
