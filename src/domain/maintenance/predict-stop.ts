/**
 * The one answer to "what happens to the database if these members stop?". The stop gate, every plan's downtime and every
 * advised command ask it.
 *
 * Raft nodes send their messages over connections of their own, so a leader needs both directions of its links to a
 * majority of the voters. Any member can write while it reaches that leader.
 */
import { findSilenceMs } from '../cluster/freshness.ts';
import { findClusterVoters, listLiving } from '../cluster/history.ts';
import { isOnline, isReady } from '../cluster/liveness.ts';
import { countMajority, findLeaderName, isRaftEntryOf, isVoter } from '../cluster/raft.ts';
import { type MemberName, memberNames } from '../common/ids.ts';
import { type ClusterView, getClusterView, listConnected } from '../diagnosis/shared/cluster-view.ts';
import type { DiagnosisContext, MemberContext, ReachableMember } from '../diagnosis/diagnosis-context.ts';
import { isDiskFull } from '../diagnosis/shared/disk-space.ts';
import type { LinkEnds } from './stop-results.ts';
import type { RaftNode } from '../observation/observation.ts';

export interface StopForecast {
  /**
   * - `none`: every member that can write now still can after an election, and so can a stopped one when it is back.
   * - `partial`: the quorum survives, but `cutOff` may be unable to reach its leader.
   * - `total`: no member can write while these are stopped.
   * - `only-voter`: the same, and unavoidable, because the cluster has no other voter.
   * - `already-down`: no member can write now.
   */
  readonly outage: 'none' | 'partial' | 'total' | 'only-voter' | 'already-down';
  /** False if no raft configuration was read. Every member then counts as a voter. */
  readonly areVotersKnown: boolean;
  readonly voters: number;
  readonly needed: number;
  /** The largest number of voters that stay up and are connected to one of them. */
  readonly remaining: number;
  readonly stopsVoter: boolean;
  /** The other voters that are not known to be online. */
  readonly offline: readonly string[];
  readonly cutOff: readonly MemberName[];
  /** The broken links that cause the outage. */
  readonly brokenLinks: readonly LinkEnds[];
  /** The members whose links the forecast takes for working without a test. */
  readonly untested: readonly MemberName[];
  /** The voters with a full or read-only disk, if the others alone are no majority. They still vote, but may soon fail. */
  readonly unwritable: readonly MemberName[];
}

const STANDALONE: StopForecast = {
  outage: 'only-voter',
  areVotersKnown: true,
  voters: 1,
  needed: 1,
  remaining: 0,
  stopsVoter: true,
  offline: [],
  cutOff: [],
  brokenLinks: [],
  untested: [],
  unwritable: [],
};

interface Change {
  readonly stopped: readonly MemberName[];
  /** The members that are online by then, whatever their state is now. */
  readonly started?: readonly MemberName[];
}

interface Voter {
  readonly name: string;
  /** Undefined if the voter is not configured. */
  readonly node: MemberContext | undefined;
}

/**
 * Roles move whenever a member stops, and each member learns of that with the next heartbeat. The leader's list is the
 * current one. If the leader is unknown, the list that leaves the smallest margin counts.
 */
export function predictStop(context: DiagnosisContext, change: Change): StopForecast {
  if (context.reached.some(({ member, facts }) => change.stopped.includes(member) && facts.clustered === false))
    return STANDALONE;
  const { serving } = getClusterView(context);
  const informed = serving.filter(({ facts }) => facts.raft?.some(isVoter));
  const leaders = informed.filter((node) => findLeaderName(node) === node.member);
  const lists = (leaders.length > 0 ? leaders : informed).map(({ facts }) => facts.raft);
  const distinct = [...new Map(lists.map((raft) => [JSON.stringify(raft), raft])).values()];
  const [worst] = distinct
    .map((raft) => predictWithVoters(context, change, raft))
    .toSorted((a, b) => a.remaining - a.needed - (b.remaining - b.needed));
  // While the database works, the list of a member that does not use it may be outdated.
  return (
    worst ?? predictWithVoters(context, change, serving.length > 0 ? null : findClusterVoters(context.members).raft)
  );
}

/** Whether writes that are possible now would fail. */
export function losesWrites({ outage }: StopForecast): boolean {
  return outage !== 'none' && outage !== 'already-down';
}

function predictWithVoters(context: DiagnosisContext, change: Change, raft: readonly RaftNode[] | null): StopForecast {
  const view = getClusterView(context);
  const voters = listVoters(context, raft);
  const needed = countMajority(voters.length);
  const others = voters.filter(({ node }) => node === undefined || !change.stopped.includes(node.member));
  const up = others.flatMap(({ node }) => (node !== undefined && canVote(context, node, change) ? [node] : []));
  const electable = up.filter((center) => listConnected(view, center, up).length >= needed);
  const keptLeader = electable.find(({ member }) => member === view.leader);
  const leaders = keptLeader === undefined ? electable : [keptLeader];
  // While the leader stays, so do the other members' connections to it, even if they could not be opened again.
  const connecting = view.serving.filter(({ member }) => keptLeader === undefined || change.stopped.includes(member));
  const toLeaders = listLinks(connecting, leaders);
  const required = keptLeader === undefined ? [...toLeaders, ...listLinks(leaders, connecting)] : toLeaders;
  const inState = (links: readonly LinkEnds[], state: string): readonly LinkEnds[] =>
    links.filter(({ from, to }) => view.getLinkState(from, to) === state);
  const brokenLinks = inState(leaders.length === 0 ? listLinks(up, up) : required, 'broken');
  const ready = up.filter(isReady);
  const untested = inState([...listLinks(ready, ready), ...listLinks(connecting, leaders.filter(isReady))], 'untested');
  const online = view.serving.length === 0 ? [] : up;
  const unwritable = memberNames(context.reached.filter(cannotWrite)).filter((name) => memberNames(up).includes(name));
  const stopsVoter = others.length < voters.length;
  return {
    outage: classifyOutage(view, { leaders, brokenLinks, isOnlyVoter: stopsVoter && voters.length === 1 }),
    areVotersKnown: raft !== null,
    voters: voters.length,
    needed,
    remaining: Math.max(0, ...up.map((center) => listConnected(view, center, up).length)),
    stopsVoter,
    offline: others.filter(({ node }) => !online.some((voter) => voter === node)).map(({ name }) => name),
    cutOff: leaders.length === 0 ? [] : memberNames(connecting).filter((name) => isCutOff(name, leaders, brokenLinks)),
    brokenLinks: [...new Map(brokenLinks.map((link) => [`${link.from} ${link.to}`, link])).values()],
    untested: memberNames(context.members).filter((name) => untested.some(({ from }) => from === name)),
    unwritable: up.length - unwritable.length < needed ? unwritable : [],
  };
}

function cannotWrite(node: ReachableMember): boolean {
  return isDiskFull(node) || node.facts.isDiskReadOnly === true;
}

function classifyOutage(
  { serving }: ClusterView,
  after: { leaders: readonly MemberContext[]; brokenLinks: readonly LinkEnds[]; isOnlyVoter: boolean },
): StopForecast['outage'] {
  if (serving.length === 0) return 'already-down';
  if (after.leaders.length === 0) return after.isOnlyVoter ? 'only-voter' : 'total';
  return after.brokenLinks.length === 0 ? 'none' : 'partial';
}

function isCutOff(member: MemberName, leaders: readonly MemberContext[], links: readonly LinkEnds[]): boolean {
  const isLeader = (name: MemberName): boolean => memberNames(leaders).includes(name);
  return links.some(({ from, to }) => (from === member && isLeader(to)) || (to === member && isLeader(from)));
}

function listLinks(sources: readonly MemberContext[], targets: readonly MemberContext[]): readonly LinkEnds[] {
  return memberNames(sources).flatMap((from) =>
    memberNames(targets).flatMap((to) => (from === to ? [] : [{ from, to }])),
  );
}

function listVoters({ members }: DiagnosisContext, raft: readonly RaftNode[] | null): readonly Voter[] {
  if (raft === null) return members.map((node) => ({ name: node.member, node }));
  return raft.filter(isVoter).map((entry) => {
    const node = members.find((candidate) => isRaftEntryOf(candidate, entry));
    return { name: node?.member ?? (entry.name || entry.address), node };
  });
}

/**
 * While the database works, a member that does not use it has a fault. So has one that misses heartbeats, as with a full
 * disk, unless the leader sends none. Without a database, a member only has to be running.
 */
function canVote(context: DiagnosisContext, node: MemberContext, { started = [] }: Change): boolean {
  if (started.includes(node.member)) return true;
  const { serving } = getClusterView(context);
  const areHeartbeatsSent = serving.some((member) => findSilenceMs(member) === null);
  if (serving.length > 0) return isOnline(node) && (hasCurrentHeartbeat(context, node) || !areHeartbeatsSent);
  const isAlive = node.facts !== null && node.phase !== 'stopped' && node.facts.process?.state !== 'suspended';
  return isAlive && listLiving([node]).length > 0;
}

/**
 * If the clocks differ, or a slow probe leaves the heartbeat's age in doubt, LXD's own verdict counts. `Evacuated` can
 * hide `Offline`.
 */
export function hasCurrentHeartbeat({ offlineThresholdMs }: DiagnosisContext, node: MemberContext): boolean {
  if (findSilenceMs(node) !== null) return false;
  if ((node.heartbeat?.maxAgeMs ?? Infinity) <= offlineThresholdMs) return true;
  return node.facts?.clusterList?.find(({ name }) => name === node.member)?.status === 'Online';
}
