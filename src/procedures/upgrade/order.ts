/**
 * Determines the order in which members are upgraded. The API is down from when the last old LXD stops until the
 * database accepts the new version. The last member is therefore upgraded alone, after all others have rejoined the
 * quorum.
 */
import type { VersionChange } from '../shared/version-change.ts';
import { listApprovedMembers, type PlannerContext, type ReachedMember } from '../shared/planner-context.ts';
import type { RaftNode } from '../../domain/observation/observation.ts';
import { isReleaseBroken } from './target.ts';
import { findLeaderName, findRaftEntry } from '../../domain/cluster/raft.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { predictStop } from '../../domain/maintenance/predict-stop.ts';
import { isReady } from '../../domain/cluster/liveness.ts';
import { isBinaryReplaced } from '../../domain/diagnosis/facts/installed-binary.ts';
import { findClusterVoters } from '../../domain/cluster/history.ts';

/** Members that are upgraded at the same time. */
export type UpgradeBatch = readonly ReachedMember[];

/**
 * Splits the members into batches: one canary that shows that the new LXD starts, then all other non-voters, then the
 * voters in groups that the quorum can spare, then the leader, and finally the last voter. If the new LXD will
 * crash-loop until the nodes table is patched, all members form one batch, because an upgraded member cannot vote
 * anyway. The same applies if the installed release is broken.
 *
 * The leader is not last, because LXD can panic on a waiting member that became leader seconds before the upgrade
 * completes, which costs an election. The leader hands over to the first voter in Raft order, so the voters are
 * upgraded in that order.
 */
export function planBatches(context: PlannerContext, { changing, rowFix }: VersionChange): readonly UpgradeBatch[] {
  const members = changing.map(({ member }) => member);
  if (rowFix === 'patch' || isReleaseBroken(context) || members.length < 2) return [members];
  const voters = members.filter(({ member }) => predictStop(context, { stopped: [member] }).stopsVoter);
  // Keep the approved order if it is still safe. A leader change while the plan awaits approval should not require a
  // new approval.
  const approved = listApprovedMembers(context, 'install-staged');
  const isSame = approved.flat().length === members.length && approved.flat().every((one) => members.includes(one));
  if (isSame && approved.every((batch) => batch.length === 1 || canSpare(context, batch))) return approved;

  const leader = members.filter((member) => isWorking(member) && isLeader(context, member)).slice(0, 1);
  const others = members
    .filter((member) => !leader.includes(member))
    .toSorted((a, b) => compareUpgradeOrder(context, voters, a, b));
  // If the quorum cannot spare a voter, the API is down while the leader restarts, so the leader is upgraded last.
  const last = leader.length > 0 && !canSpare(context, leader) ? [] : others.slice(-1);
  const before = others.filter((member) => !last.includes(member));
  const first = members.length === context.reached.length ? before.slice(0, 1) : [];
  const middle = before.slice(first.length);
  const voting = middle.filter((member) => voters.includes(member));
  const groups = groupVoters(context, voting);
  const batches = [first, middle.filter((member) => !voting.includes(member)), ...groups, leader, last];
  return batches.filter((batch) => batch.length > 0);
}

/** Splits the voters, in their order, into the largest groups that the quorum can spare. */
function groupVoters(context: PlannerContext, voters: readonly ReachedMember[]): readonly UpgradeBatch[] {
  const groups: ReachedMember[][] = [];
  for (const voter of voters) {
    const last = groups.at(-1);
    if (last !== undefined && canSpare(context, [...last, voter])) last.push(voter);
    else groups.push([voter]);
  }
  return groups;
}

/** Whether the other members keep the quorum if they all vote, as they do while they wait for the upgrade to end. */
function canSpare(context: PlannerContext, batch: UpgradeBatch): boolean {
  const change = { stopped: memberNames(batch), started: memberNames(context.reached) };
  const { areVotersKnown, remaining, needed } = predictStop(context, change);
  return areVotersKnown && remaining >= needed;
}

/** A daemon whose binary was replaced may be unable to start instances. */
function isWorking(member: ReachedMember): boolean {
  return isReady(member) && !isBinaryReplaced(member.facts);
}

/** Sorts members that are not working first, then non-voters, then voters in Raft order. */
function compareUpgradeOrder(
  context: PlannerContext,
  voters: readonly ReachedMember[],
  a: ReachedMember,
  b: ReachedMember,
): number {
  const getRank = (member: ReachedMember): number => 2 * Number(isWorking(member)) + Number(voters.includes(member));
  return (
    getRank(a) - getRank(b) ||
    (findRaftEntry(a, getRaftNodes(context))?.id ?? 0) - (findRaftEntry(b, getRaftNodes(context))?.id ?? 0)
  );
}

function getRaftNodes({ members }: PlannerContext): readonly RaftNode[] {
  return findClusterVoters(members).raft ?? [];
}

function isLeader({ reached }: PlannerContext, { member }: ReachedMember): boolean {
  return reached.some((one) => findLeaderName(one) === member);
}
