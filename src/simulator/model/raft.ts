/**
 * Elections and replication of the simulated dqlite cluster. Each daemon follows the configuration in its own log, so
 * members whose logs disagree can elect two leaders. Quorum requires the dqlite nodes of a majority of voters to be up,
 * whatever the phase of their daemons.
 */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { getRole, listRaftNodes } from './local-database.ts';
import { areLinked, canReplicate, isConnected, isLinked, isSilentlyCut } from './network.ts';
import { appendClosedSegment, appendEntry, applyChange, EMPTY_LOG, getHead, installSnapshot } from './raft-log.ts';
import { loadLog, readCurrentTerm, writeCurrentTerm, type LogChange } from './raft-log.ts';
import { SPARE, VOTER } from './tables.ts';
import type { LogHead, RaftGroup, RaftRow, SimulatedCluster, SimulatedMember } from './types.ts';
import { getGroup, schedule, type World } from './world.ts';

/** The number of entries after which each member replaces its segments with a snapshot. */
const SNAPSHOT_INTERVAL = 256;

export function isNodeUp(member: SimulatedMember): boolean {
  return member.daemon?.dqliteUp === true && member.daemon.frozen !== true && isConnected(member);
}

function isInRaft(member: SimulatedMember): boolean {
  return isNodeUp(member) && member.daemon?.usesOldLeader !== true;
}

export function listGroups(state: SimulatedCluster): readonly RaftGroup[] {
  return [state, ...state.splits];
}

export function findLeader(state: SimulatedCluster, group: RaftGroup): SimulatedMember | null {
  return state.members.find(({ name }) => name === group.leader) ?? null;
}

function isMajority(configuration: readonly RaftRow[], members: readonly SimulatedMember[]): boolean {
  const voters = configuration.filter(({ role }) => role === VOTER);
  return members.filter((member) => getRole(configuration, member) === VOTER).length * 2 > voters.length;
}

/** Returns the voters and stand-bys that receive the leader's log, including the leader. */
function listReplicas(state: SimulatedCluster, group: RaftGroup): readonly SimulatedMember[] {
  const leader = findLeader(state, group);
  return state.members.filter(
    (member) =>
      group.connected.includes(member.name) &&
      isInRaft(member) &&
      getRole(group.log.configuration, member) !== SPARE &&
      (leader === null || areLinked(leader, member)),
  );
}

function hasQuorum(state: SimulatedCluster, group: RaftGroup): boolean {
  return group.leader !== null && isMajority(group.log.configuration, listReplicas(state, group));
}

/** Returns whether the member can currently read and write the global database. */
export function canWrite(state: SimulatedCluster, member: SimulatedMember): boolean {
  const group = getGroup(state, member);
  if (state.now < (member.daemon?.stalledUntil ?? 0)) return false;
  return group.connected.includes(member.name) && isConnected(member) && hasQuorum(state, group);
}

/** Writes the first log of a cluster that has none: its configuration and its current database. */
export function createLogs(world: World): void {
  const { state } = world;
  const configuration = state.members.slice(0, 1).flatMap(listRaftNodes);
  const changes = [
    { term: 1, id: allocateEntryId(state), configuration },
    { term: 1, id: allocateEntryId(state), tables: state.database },
  ];
  state.log = changes.reduce(applyChange, EMPTY_LOG);
  for (const member of state.members) {
    const isReplica = getRole(configuration, member) !== SPARE;
    writeCurrentTerm(world.disk(member), state.term);
    if (isReplica) appendClosedSegment(world.disk(member), EMPTY_LOG, changes);
    if (member.daemon?.dqliteUp === true) member.daemon.log = getHead(isReplica ? state.log : EMPTY_LOG);
  }
}

export function allocateEntryId(state: SimulatedCluster): number {
  state.order += 1;
  return state.order;
}

/** Appends the tables that have changed since the last entry to the logs of the voters and stand-bys. */
export function replicateChanges(world: World): void {
  for (const group of listGroups(world.state)) {
    const { database, log } = group;
    if (database === log.database || !hasQuorum(world.state, group)) continue;
    const changed = Object.entries(database).filter(
      ([name, table]) => table !== log.database[name] && JSON.stringify(table) !== JSON.stringify(log.database[name]),
    );
    if (changed.length > 0) commitEntry(world, group, { tables: Object.fromEntries(changed) });
    group.database = group.log.database;
  }
}

export function changeConfiguration(world: World, group: RaftGroup, configuration: readonly RaftRow[]): void {
  replicateChanges(world);
  commitEntry(world, group, { configuration });
  group.database = group.log.database;
  updateLeader(world);
}

function commitEntry(world: World, group: RaftGroup, content: Omit<LogChange, 'term' | 'id'>): void {
  const previous = group.log;
  const replicas = listReplicas(world.state, group);
  const change = { term: group.term, id: allocateEntryId(world.state), ...content };
  group.log = applyChange(previous, change);
  for (const member of replicas) {
    const canAppend = member.daemon?.log?.id === previous.id && group.log.index % SNAPSHOT_INTERVAL !== 0;
    updateReplica(world, group, member, canAppend ? change : null);
  }
}

/** Sends the member one entry or, for null, a snapshot. */
function updateReplica(world: World, group: RaftGroup, member: SimulatedMember, change: LogChange | null): void {
  const disk = world.disk(member);
  if (member.daemon === null) return;
  if (member.daemon.log?.term !== group.term) writeCurrentTerm(disk, group.term);
  // cowsql's leader does not send a member again what it has already sent, although the member has discarded it.
  const isOverlooked = member.daemon.log?.index === 0 && member.replicatedTerm === group.term;
  if (isOverlooked && getPackaging(member).resyncNeedsLeaderChange) return;
  member.replicatedTerm = group.term;
  if (change === null) installSnapshot(disk, group.log, world.state.now);
  else appendEntry(disk, change);
  member.daemon.log = getHead(group.log);
}

/**
 * Connects the members to their leaders, drops a leader that is down or has lost quorum, and schedules an election if
 * needed. Call this whenever a dqlite node starts or stops.
 */
export function updateLeader(world: World): void {
  const { state } = world;
  stallLostConnections(world);
  connectMembers(state);
  for (const group of listGroups(state)) {
    if (!hasQuorum(state, group)) Object.assign(group, { leader: null, connected: [] });
    for (const member of listReplicas(state, group)) {
      if (member.daemon?.log?.id !== group.log.id) updateReplica(world, group, member, null);
    }
  }
  state.splits = state.splits.filter(({ leader }) => leader !== null);
  if (findElection(state) === null || state.agenda.some((entry) => entry.what.kind === 'elect')) return;
  schedule(world, world.timing.electionMs, { kind: 'elect' });
}

/** A daemon waits on its connection to a vanished leader until TCP gives up, even if another leader exists by then. */
function stallLostConnections({ state, timing }: World): void {
  for (const group of listGroups(state)) {
    const leader = findLeader(state, group);
    for (const member of state.members.filter(({ name }) => group.connected.includes(name))) {
      if (leader === null || member === leader || member.daemon === null || !isSilentlyCut(member, leader)) continue;
      // The random generator is left alone, so that the delay changes nothing else in a seed's history.
      const share = ((member.daemon.pid * 7) % 11) / 10;
      member.daemon.stalledUntil = state.now + timing.deadConnectionMs + share * timing.deadConnectionJitterMs;
    }
  }
}

/**
 * A member stays with the leader whose log it receives, and any other takes the first leader that it can reach. One
 * whose log makes it the only voter follows no other leader, because it elects itself when it starts. The exception
 * is a leader from before a forced recovery: see `yieldsToOldLeader`.
 */
function connectMembers(state: SimulatedCluster): void {
  const chosen = state.members.map((member) => {
    const isOnlyVoter = isMajority(member.daemon?.log?.configuration ?? [], [member]);
    const accepting = listGroups(state).filter((group) => {
      const leader = findLeader(state, group);
      if (leader === null || !isNodeUp(leader) || !isNodeUp(member)) return false;
      return isLinked(member, leader) && canReplicate(member, leader);
    });
    const old = accepting.find(({ log }) => (log.recovery ?? 0) < (member.daemon?.log?.recovery ?? 0));
    if (old !== undefined && member.daemon !== null && member.faults.yieldsToOldLeader === true) {
      member.daemon.usesOldLeader = true;
      return old;
    }
    const reachable = accepting.filter((group) => group !== old && (!isOnlyVoter || group.leader === member.name));
    const replicating = reachable.filter(({ log }) => getRole(log.configuration, member) !== SPARE);
    return replicating.find(({ connected }) => connected.includes(member.name)) ?? replicating[0] ?? reachable[0];
  });
  for (const group of listGroups(state)) {
    group.connected = state.members.filter((_, index) => chosen[index] === group).map(({ name }) => name);
  }
}

function isNewer(one: LogHead, other: LogHead): boolean {
  return one.term === other.term ? one.index > other.index : one.term > other.term;
}

interface Election {
  readonly winner: SimulatedMember;
  readonly supporters: readonly SimulatedMember[];
}

/**
 * Finds the voter that has been up the longest among those that can win. A member gives its vote unless it receives a
 * leader's log or has a newer log than the candidate.
 */
function findElection(state: SimulatedCluster): Election | null {
  const led = listGroups(state).flatMap((group) => listReplicas(state, group));
  const free = state.members
    .filter((member) => isInRaft(member) && !led.includes(member))
    .sort((a, b) => (a.daemon?.startedAt ?? 0) - (b.daemon?.startedAt ?? 0));
  for (const winner of free) {
    const log = winner.daemon?.log ?? EMPTY_LOG;
    if (getRole(log.configuration, winner) !== VOTER) continue;
    const supporters = free.filter(
      (one) => areLinked(winner, one) && canReplicate(winner, one) && !isNewer(one.daemon?.log ?? EMPTY_LOG, log),
    );
    if (isMajority(log.configuration, supporters)) return { winner, supporters };
  }
  return null;
}

/** The winner's log becomes the database. If the cluster already has a leader, the winner leads a second cluster. */
export function electLeader(world: World): void {
  const { state } = world;
  const election = findElection(state);
  if (election === null) return;
  const { winner, supporters } = election;
  const log = winner.daemon?.log?.id === state.log.id ? state.log : loadLog(world.disk(winner));
  if (typeof log === 'string') return;
  const voters = supporters.filter((member) => getRole(log.configuration, member) === VOTER);
  const group: RaftGroup = {
    leader: winner.name,
    connected: voters.map(({ name }) => name),
    term: Math.max(log.term, ...voters.map((member) => readCurrentTerm(world.disk(member)))) + 1,
    log,
    database: log === state.log ? state.database : log.database,
  };
  for (const other of listGroups(state)) {
    other.connected = other.connected.filter((name) => !group.connected.includes(name));
  }
  if ((log.recovery ?? 0) > (state.recovery ?? 0)) state.recovery = log.recovery ?? 0;
  if (state.leader === null) Object.assign(state, group);
  else state.splits = [...state.splits, group];
  updateLeader(world);
}
