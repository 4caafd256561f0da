/**
 * Which members share which history of the database. A quorum recovery starts a new history on the survivors, and the
 * dead members keep the old one. Both can have a leader, so a working database alone does not make a member part of the
 * cluster.
 */
import { type MemberName, memberNames } from '../common/ids.ts';
import type { ClusterObservation, MemberFacts, MemberObservation } from '../observation/observation.ts';
import { findVoters, type Voters, type ClusterMember, findRaftEntry, isLockedOut } from './raft.ts';
import { findUnusedRewrite } from './start-patch.ts';
import { hasLiveRead, isLive } from './freshness.ts';

/**
 * - `current`: the member shares the cluster's history, as far as the probe shows.
 * - `given-up`: it was declared dead.
 * - `old`: it survived a quorum recovery, but counts on the votes of the dead. Either the recovery has not reached it, or
 *   the dead members have returned and taken it over.
 */
export type History = 'current' | 'given-up' | 'old';

export interface PlacedMember extends ClusterMember {
  readonly history: History;
}

/** Lists the members that a run has declared dead, and those that a working database has locked out. */
export function listDeadMembers({ members, declaredDead = [] }: ClusterObservation): readonly MemberName[] {
  const lockedOut = new Set(members.flatMap(({ facts }) => listLockedOutRows(facts)));
  // A host that has joined again under another name reads the database in which its old row is locked out.
  const hasRejoined = ({ member, facts }: MemberObservation): boolean =>
    listLockedOutRows(facts).includes(member) && (facts?.api?.serverName ?? member) !== member;
  const names = members.filter((one) => lockedOut.has(one.member) && !hasRejoined(one)).map(({ member }) => member);
  return [...new Set([...declaredDead.map(({ member }) => member), ...names])];
}

function listLockedOutRows(facts: MemberFacts | null): readonly string[] {
  return isLive(facts?.nodes) ? facts.nodes.rows.filter(isLockedOut).map(({ name }) => name) : [];
}

/** Returns the history of every configured member. */
export function assignHistories(observation: ClusterObservation): ReadonlyMap<MemberName, History> {
  const dead = listDeadMembers(observation);
  const outvoted = observation.members.filter(({ member }) =>
    observation.declaredDead?.some((one) => one.member === member && one.isQuorumRecovery),
  );
  return new Map(
    observation.members.map(({ member, facts }) => {
      if (dead.includes(member)) return [member, 'given-up'];
      return [member, outvoted.some((one) => countsOn(facts, one, observation)) ? 'old' : 'current'];
    }),
  );
}

/** `raft_nodes` follows the leader's heartbeats, so a live read of the nodes table can be ahead of it. */
function countsOn(facts: MemberFacts | null, dead: MemberObservation, { declaredDead }: ClusterObservation): boolean {
  const entry = findRaftEntry({ ...dead, row: null }, facts?.raft ?? null);
  // A host that was wiped and has joined again has a new ID.
  const rowId = declaredDead?.find(({ member }) => member === dead.member)?.rowId ?? null;
  if (entry?.role !== 'voter' || (rowId !== null && entry.id > rowId)) return false;
  return !isLive(facts?.nodes) || facts.nodes.rows.some(({ address }) => address === entry.address);
}

/** Lists the members that have the old history, if its database answers on any of them. */
export function listOldClusterMembers(observation: ClusterObservation): readonly MemberName[] {
  const histories = assignHistories(observation);
  const old = observation.members.filter(({ member }) => histories.get(member) !== 'current');
  return old.some(hasLiveRead) ? memberNames(old) : [];
}

export function isDeclaredDead({ history }: PlacedMember): boolean {
  return history === 'given-up';
}

/** Lists the members that may count for the quorum. */
export function listLiving<T extends PlacedMember>(members: readonly T[]): readonly T[] {
  return members.filter((member) => !isDeclaredDead(member));
}

/** Whether a quorum recovery has made the member the only voter, and LXD has not added the others again. */
export function isRewritten({ facts }: ClusterMember): boolean {
  return findUnusedRewrite(facts)?.isSource === true || facts?.raft?.length === 1;
}

/** Returns the voters of the cluster's history. The old configuration counts only if no survivor has a newer one. */
export function findClusterVoters(members: readonly PlacedMember[]): Voters {
  const current = findVoters(
    members.filter(({ history }) => history === 'current'),
    members.length,
  );
  return current.raft === null ? findVoters(listLiving(members), members.length) : current;
}
