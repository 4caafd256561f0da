/** What to do about a check of `doctor` that a member fails. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { MemberObservation, Reach } from '../../domain/observation/observation.ts';
import { MARKER_PATH } from '../../domain/diagnosis/held.ts';
import { holderWords } from '../markers.ts';

type Member = Pick<MemberObservation, 'member' | 'host' | 'port'>;
type Refused = Exclude<Reach, { readonly kind: 'answered' }>;

export function reachFaultWords({ name, ssh }: ClusterConfig, member: Member, reach: Refused): string {
  const login = `ssh ${ssh.user}@${member.host}`;
  switch (reach.kind) {
    case 'timed-out':
    case 'lost':
      return `${member.member} let Lockstep in and then gave no whole answer: look for load, a hanging disk or a command that waits there: ${login}`;
    case 'unreachable':
      return `Check that ${member.host}:${member.port} answers: ${login}`;
    case 'host-key-refused':
      return hostKeyWords(name, ssh.knownHostsPath, member, reach.reason);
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

function hostKeyWords(
  cluster: string,
  knownHosts: string,
  { member, host }: Member,
  reason: Extract<Reach, { readonly kind: 'host-key-refused' }>['reason'],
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

export function noSnapWords(member: string, install: 'not-a-snap' | 'absent'): string {
  return install === 'not-a-snap'
    ? 'LXD here is not the snap; Lockstep knows the snap alone.'
    : `Install the LXD snap on ${member}, or take it out of the configuration.`;
}

/** What goes on without a command, poorer. */
const WITHOUT: Readonly<Record<string, string>> = {
  curl: 'LXD is asked through its command line, which is slower',
  sqlite3: 'the tables of a member whose LXD does not answer can’t be read',
};

/** Null for a command without which nothing works. */
export function withoutWords(command: string): string | null {
  return WITHOUT[command] ?? null;
}

export function missingCommandsWords(
  member: string,
  missing: readonly { readonly name: string; readonly package: string }[],
): string {
  const names = missing.map(({ name }) => {
    const without = withoutWords(name);
    return without === null ? name : `${name} (without it ${without})`;
  });
  const packages = [...new Set(missing.map((each) => each.package))].join(' ');
  return `Not found there: ${names.join(', ')}. On ${member}: sudo apt install ${packages}`;
}

export function noMarkerWords(): string {
  return `Something lies at ${MARKER_PATH} that is no marker: find out who put it there and remove it.`;
}

export function heldWords(marker: Parameters<typeof holderWords>[0][number]): string {
  return `Held by ${holderWords([marker])}: finish or abort that run there, or wait for its deadline.`;
}

/** `offsetMs`: above 0 where the member's clock is ahead; null where it could not be read. */
export function clockWords(offsetMs: number | null): string {
  if (offsetMs === null) return 'The clock could not be read; type doctor again.';
  const seconds = Math.round(Math.abs(offsetMs) / 1000);
  return `The clock is ${seconds} s ${offsetMs > 0 ? 'ahead' : 'behind'}: check time synchronisation (timedatectl).`;
}

/** On Lockstep's own disk. */
export function littleRoomWords(freeBytes: number): string {
  return `${Math.round(freeBytes / 1024 ** 2)} MiB are free: make room, or move the data directory.`;
}

/** `entry`: at which the chain breaks; 0 where that is not what is wrong. */
export function damagedTimelineWords(entry: number): string {
  const what = entry === 0 ? "The timeline's indexes are damaged" : `The timeline's chain breaks at entry ${entry}`;
  return `${what}: restore the data directory from a copy.`;
}

/** `opensAt`: ms UTC; null without a timer. */
export function storeClosedWords(member: string, opensAt: number | null): string {
  const closed = `The snap store is closed on ${member}, so no snap is refreshed there.`;
  return opensAt === null
    ? `${closed} If that is not intended: sudo snap unset system store.access`
    : `${closed} An upgrade closed it until ${new Date(opensAt).toISOString().slice(11, 16)} UTC.`;
}
