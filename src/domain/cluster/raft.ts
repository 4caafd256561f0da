/** The raft configuration: which entry is a member's, who votes, and what a majority is. */
import type { MemberName } from '../common/ids.ts';
import type { DaemonPhase, MemberFacts, RaftNode, MemberRow } from '../observation/observation.ts';
import { hasLiveRead } from './freshness.ts';

/** A configured member, as the diagnosis and the planner both know it. */
export interface ClusterMember {
  readonly member: MemberName;
  /** Its SSH host. */
  readonly host: string;
  /** Null if the member did not respond to the probe. */
  readonly facts: MemberFacts | null;
  readonly row: MemberRow | null;
  readonly phase: DaemonPhase;
}

/** A quorum recovery records the dead members with port 1, so that the survivors never connect to their LXD. */
export function isLockedOut({ address }: Pick<RaftNode, 'address'>): boolean {
  return address.endsWith(':1');
}

export function getAddressHost(address: string): string {
  return address.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
}

/** The address decides, if it is known. A stopped member reports it only if its host can read SQLite files. */
export function isRaftEntryOf(
  { member, host, facts, row }: Omit<ClusterMember, 'phase'>,
  entry: Pick<RaftNode, 'address' | 'name'>,
): boolean {
  const address = facts?.clusterAddress ?? row?.address ?? null;
  if (address === null) return entry.name ? entry.name === member : getAddressHost(entry.address) === host;
  const isPortKnown = !isLockedOut(entry) && !isLockedOut({ address });
  return isPortKnown ? entry.address === address : getAddressHost(entry.address) === getAddressHost(address);
}

/** By default, looks in the member's own `raft_nodes`. */
export function findRaftEntry(
  member: Omit<ClusterMember, 'phase'>,
  raft: readonly RaftNode[] | null = member.facts?.raft ?? null,
): RaftNode | null {
  return raft?.find((entry) => isRaftEntryOf(member, entry)) ?? null;
}

export function isVoter({ role }: RaftNode): boolean {
  return role === 'voter';
}

export function countMajority(total: number): number {
  return Math.floor(total / 2) + 1;
}

export interface Voters {
  /** The whole configuration. Null if none could be read, and every member is then taken for a voter. */
  readonly raft: readonly RaftNode[] | null;
  readonly total: number;
  readonly needed: number;
}

/**
 * Returns the voters according to the best informed of `readers`. Members learn of role changes from heartbeats, so a
 * daemon that is online knows more than one that waits, and that one more than a stopped one.
 */
export function findVoters(readers: readonly ClusterMember[], memberCount: number = readers.length): Voters {
  const informed = readers.filter(({ facts }) => facts?.raft?.some(isVoter) === true);
  const inPhase = (wanted: DaemonPhase): ClusterMember | undefined => informed.find(({ phase }) => phase === wanted);
  const online = informed.find((one) => one.phase === 'serving' && hasLiveRead(one));
  const raft = (online ?? inPhase('serving') ?? inPhase('waiting') ?? informed[0])?.facts?.raft ?? null;
  const total = raft?.filter(isVoter).length ?? memberCount;
  return { raft, total, needed: countMajority(total) };
}

export function selectVoters<T extends ClusterMember>({ raft }: Voters, members: readonly T[]): readonly T[] {
  return members.filter((member) => raft === null || findRaftEntry(member, raft)?.role === 'voter');
}

/** Whether these members are a majority of the voters by their own account. False if the voters are unknown. */
export function formMajority(members: readonly ClusterMember[]): boolean {
  const voters = findVoters(members);
  return voters.raft !== null && selectVoters(voters, members).length >= voters.needed;
}

/** Returns the leader according to the first of these members whose cluster list names one. */
export function findLeaderName(...readers: readonly Pick<ClusterMember, 'facts'>[]): string | null {
  for (const { facts } of readers) {
    const leader = facts?.clusterList?.find(({ isLeader }) => isLeader);
    if (leader !== undefined) return leader.name;
  }
  return null;
}

/** A cluster of up to this size has one voter, so its reboot is an outage that the approver accepts. */
export const MAX_MEMBERS_WITH_ONE_VOTER = 2;
