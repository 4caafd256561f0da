/**
 * The order of an upgrade. The API is down from the moment the last old LXD stops until the database accepts the new version, so that
 * member goes alone, and all others are back in the quorum before it stops.
 */
import type { Move } from '../shared/move.ts';
import { approvedMembers, type PlannerView, type ReachedMember } from '../shared/view.ts';
import type { RaftNode } from '../../observation/observation.ts';

/** Members that are installed at the same time. */
export type Batch = readonly ReachedMember[];

/**
 * One member first, which shows that the new LXD starts; then the other non-voters together; then the voters, as many at a time as the
 * quorum can spare; then the leader; then the last voter. All at once where the new LXD crash-loops until the rows are patched: an
 * installed member then has no vote to give.
 *
 * The leader is not last, because LXD can panic on a waiting member that became leader only seconds before the upgrade completes, which
 * costs an election. It hands over to the first voter in raft order, so the voters go in that order.
 */
export function batchesOf(view: PlannerView, { moving, rowsNeed }: Move): readonly Batch[] {
  const members = moving.map(({ member }) => member);
  if (rowsNeed === 'patch' || members.length < 2) return [members];
  const voters = votersOf(view);
  const spare = Math.floor((raftOf(view).filter(({ role }) => role === 'voter').length - 1) / 2);
  const size = Math.max(1, spare);
  // The leader may change while the plan waits for its approval; that is no reason to ask for another one.
  const approved = approvedMembers(view, 'install-staged');
  const isSame = approved.flat().length === members.length && approved.flat().every((one) => members.includes(one));
  if (isSame && approved.every((batch) => batch.filter((one) => voters.includes(one)).length <= size)) return approved;

  const leader = members.filter((member) => member.phase === 'serving' && isLeader(view, member)).slice(0, 1);
  const others = members.filter((member) => !leader.includes(member)).toSorted((a, b) => compare(view, voters, a, b));
  // Without a voter to spare, nobody answers while the leader restarts: then it is the last one.
  const last = spare < 1 && leader.length > 0 ? [] : others.slice(-1);
  const before = others.filter((member) => !last.includes(member));
  const first = members.length === view.reached.length ? before.slice(0, 1) : [];
  const middle = before.slice(first.length);
  const voting = middle.filter((member) => voters.includes(member));
  const groups = Array.from({ length: Math.ceil(voting.length / size) }, (_, at) =>
    voting.slice(at * size, (at + 1) * size),
  );
  const batches = [first, middle.filter((member) => !voting.includes(member)), ...groups, leader, last];
  return batches.filter((batch) => batch.length > 0);
}

/** Members that are down already go first, then non-voters, then voters in raft order. */
function compare(view: PlannerView, voters: readonly ReachedMember[], a: ReachedMember, b: ReachedMember): number {
  const rankOf = (member: ReachedMember): number =>
    2 * Number(member.phase === 'serving') + Number(voters.includes(member));
  return rankOf(a) - rankOf(b) || (nodeOf(view, a)?.id ?? 0) - (nodeOf(view, b)?.id ?? 0);
}

/** A member whose role is not known counts as a voter. */
export function votersOf(view: PlannerView): readonly ReachedMember[] {
  return view.reached.filter((member) => {
    const role = nodeOf(view, member)?.role;
    return role !== 'stand-by' && role !== 'spare';
  });
}

function raftOf({ reached }: PlannerView): readonly RaftNode[] {
  const read = reached.filter(({ facts }) => (facts.raft ?? []).length > 0);
  return (read.find(({ phase }) => phase === 'serving') ?? read[0])?.facts.raft ?? [];
}

function nodeOf(view: PlannerView, { facts }: ReachedMember): RaftNode | undefined {
  return raftOf(view).find(({ address }) => address === facts.clusterAddress);
}

function isLeader({ reached }: PlannerView, { member }: ReachedMember): boolean {
  return reached.some(({ facts }) =>
    facts.clusterList?.some((entry) => entry.name === member && entry.isLeader === true),
  );
}
