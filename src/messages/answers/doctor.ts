/** What to do about a check of `doctor` that a member fails. */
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
      return `${member.member} let Lockstep in and then gave no whole answer: look for load, a hanging disk or a command that waits there: ${login}`;
    case 'unreachable':
      return `Check that ${member.host}:${member.port} answers: ${login}`;
    case 'host-key-refused':
      return formatHostKeyHint(name, ssh.knownHostsPath, member, reach.reason);
    case 'auth-failed':
      return `Put the public key of Lockstep into authorized_keys of ${ssh.user} on ${member.member}.`;
    case 'sudo-refused':
      return `Let ${ssh.user} run sudo -n on ${member.member} (deploy/sudoers), or set ssh.user to root and sudo to false.`;
    case 'busy':
      return `Lockstep is running a step on ${member.member}. Run doctor again when it has finished.`;
    case 'garbled':
      return `${member.member} answered with something else than the probe's answer: look for a login banner or a forced command.`;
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
      return `Compare the fingerprint with the one on ${member}'s own console, then: lockstep trust ${cluster}`;
    case 'changed':
      return `The key of ${host} is not the known one. Find out why before anything else; then remove the old line from ${knownHosts}.`;
    case 'revoked':
      return `The key of ${host} is marked as revoked in ${knownHosts}. Don't connect.`;
    case 'known-hosts-unreadable':
      return `Make ${knownHosts} readable, or create it with: lockstep trust ${cluster}`;
    default:
      return assertNever(reason);
  }
}

export function formatSnapMissingHint(member: string, install: 'not-a-snap' | 'absent'): string {
  return install === 'not-a-snap'
    ? 'LXD here is not the snap; Lockstep knows the snap alone.'
    : `Install the LXD snap on ${member}, or take it out of the configuration.`;
}

/** What goes on without a command, poorer. */
const OPTIONAL_COMMAND_EFFECTS: Readonly<Record<string, string>> = {
  curl: 'LXD is asked through its command line, which is slower',
  sqlite3: 'the tables of a member whose LXD does not answer can’t be read',
};

/** Null for a command without which nothing works. */
export function findMissingCommandEffect(command: string): string | null {
  return OPTIONAL_COMMAND_EFFECTS[command] ?? null;
}

export function formatMissingCommandsHint(
  member: string,
  missing: readonly { readonly name: string; readonly package: string }[],
): string {
  const names = missing.map(({ name }) => {
    const effect = findMissingCommandEffect(name);
    return effect === null ? name : `${name} (without it ${effect})`;
  });
  const packages = [...new Set(missing.map((each) => each.package))].join(' ');
  return `Not found there: ${names.join(', ')}. On ${member}: sudo apt install ${packages}`;
}

export function formatInvalidLockFileHint(): string {
  return `Something lies at ${LOCK_FILE_PATH} that is no marker: find out who put it there and remove it.`;
}

export function formatLockedHint(lock: Parameters<typeof formatLockHolders>[0][number]): string {
  return `Held by ${formatLockHolders([lock])}: finish or abort that run there, or wait for its deadline.`;
}

/** `offsetMs`: above 0 where the member's clock is ahead; null where it could not be read. */
export function formatClockSkewHint(offsetMs: number | null): string {
  if (offsetMs === null) return 'The clock could not be read; type doctor again.';
  const seconds = Math.round(Math.abs(offsetMs) / 1000);
  return `The clock is ${seconds} s ${offsetMs > 0 ? 'ahead' : 'behind'}: check time synchronisation (timedatectl).`;
}

/** On Lockstep's own disk. */
export function formatLowDiskSpaceHint(freeBytes: number): string {
  return `${Math.round(freeBytes / 1024 ** 2)} MiB are free: make room, or move the data directory.`;
}

/** `entry`: at which the chain breaks; 0 where that is not what is wrong. */
export function formatCorruptTimelineHint(entry: number): string {
  const problem = entry === 0 ? "The timeline's indexes are damaged" : `The timeline's chain breaks at entry ${entry}`;
  return `${problem}: restore the data directory from a copy.`;
}

/** `opensAt`: ms UTC; null without a timer. */
export function formatSnapStoreBlockedHint(member: string, opensAt: number | null): string {
  const blocked = `The snap store is closed on ${member}, so no snap is refreshed there.`;
  return opensAt === null
    ? `${blocked} If that is not intended: sudo snap unset system store.access`
    : `${blocked} An upgrade closed it until ${new Date(opensAt).toISOString().slice(11, 16)} UTC.`;
}
