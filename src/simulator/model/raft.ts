/**
 * Leader election and heartbeats of the simulated dqlite cluster. Quorum requires the dqlite nodes of a majority of
 * voters to be up, whatever the phase of their daemons. A lost leader is replaced by an election. Heartbeats require a
 * leader whose daemon has completed its startup check.
 */
import { findConnectionError, isConnected } from './network.ts';
import { mapNodes, listNodeRows, type SimulatedNodeRow } from './tables.ts';
import type { SimulatedCluster, SimulatedMember } from './types.ts';
import { OFFLINE_MEMBER, raiseWarning, resolveWarning } from './warnings.ts';
import { nextRandomInt, logFromLxd, requireBuild, schedule } from './world.ts';
import type { World } from './world.ts';
import { formatHeartbeatTime, formatOutOfDateWarning } from './log-messages.ts';

function nodeIsUp(member: SimulatedMember): boolean {
  return member.daemon?.dqliteUp === true && member.daemon.frozen !== true && isConnected(member);
}

function hasQuorum(state: SimulatedCluster): boolean {
  const voters = state.members.filter((member) => member.role === 'voter' && member.faults.removed !== true);
  return voters.filter(nodeIsUp).length * 2 > voters.length;
}

/** Returns whether the member can currently read and write the global database. */
export function canWrite(state: SimulatedCluster, member: SimulatedMember): boolean {
  return state.leader !== null && isConnected(member) && hasQuorum(state);
}

/**
 * Drops a leader that is down or has lost quorum, and schedules an election if needed. Call this whenever a dqlite node
 * starts or stops.
 */
export function updateLeader(world: World): void {
  const { state } = world;
  const leader = state.members.find((member) => member.name === state.leader);
  if (leader === undefined || !nodeIsUp(leader) || !hasQuorum(state)) state.leader = null;
  if (state.leader !== null || !hasQuorum(state)) return;
  if (!state.agenda.some((entry) => entry.what.kind === 'elect'))
    schedule(world, world.timing.electionMs, { kind: 'elect' });
}

/** Elects the voter that has been up the longest, because it has the longest Raft log. */
export function electLeader(world: World): void {
  const { state } = world;
  if (state.leader !== null || !hasQuorum(state)) return;
  const [first] = state.members
    .filter((member) => member.role === 'voter' && nodeIsUp(member))
    .sort((a, b) => (a.daemon?.startedAt ?? 0) - (b.daemon?.startedAt ?? 0));
  state.leader = first?.name ?? null;
}

/** A member saves the list of Raft nodes from each heartbeat, so it cannot answer while its disk is full. */
function answersHeartbeats(member: SimulatedMember): boolean {
  const phase = member.daemon?.phase;
  const isUp = nodeIsUp(member) && (phase === 'serving' || phase === 'waiting' || phase === 'aligned');
  return isUp && member.faults.freeBytes > 0;
}

function reportHeartbeat(world: World, leader: SimulatedMember, row: SimulatedNodeRow): void {
  const member = world.state.members.find(({ address }) => address === row.address);
  if (member === undefined) return;
  const warning = { type_code: OFFLINE_MEMBER, entity_id: row.id };
  if (answersHeartbeats(member)) {
    for (const one of world.state.members) resolveWarning(world.state, one, warning);
    return;
  }
  const error = findConnectionError(leader, member);
  if (error === null) return;
  const message = `Failed to send heartbeat request: Put "https://${row.address}/internal/database": ${error}`;
  raiseWarning(world.state, leader, warning, message);
}

/**
 * Runs one heartbeat round: updates the heartbeat time of every responding member, and has online members check whether
 * they are out of date.
 */
export function runHeartbeat(world: World): void {
  const { state } = world;
  const leader = state.members.find((member) => member.name === state.leader);
  if (leader === undefined || !answersHeartbeats(leader) || state.transaction !== null) return;
  const answering = new Set(state.members.filter(answersHeartbeats).map((member) => member.address));
  const at = formatHeartbeatTime(state.now + leader.faults.clockOffsetMs);
  state.database = mapNodes(state.database, (row) =>
    answering.has(String(row['address'])) ? { ...row, heartbeat: at } : row,
  );
  for (const row of listNodeRows(state.database)) reportHeartbeat(world, leader, row);
  for (const member of state.members) {
    if (member.daemon?.phase === 'serving' && answersHeartbeats(member)) checkOutOfDate(world, member);
  }
}

/**
 * LXD compares the rows in the nodes table, including those of evacuated members, rather than the binaries. A member
 * that is behind refreshes its own snap, even if refreshes are held.
 */
function checkOutOfDate(world: World, member: SimulatedMember): void {
  const { state } = world;
  const rows = listNodeRows(state.database);
  const ownRow = rows.find((row) => row.address === member.address);
  if (ownRow === undefined || !rows.some((row) => row.schema > ownRow.schema || row.extensions > ownRow.extensions))
    return;
  if (state.now - member.lastOutOfDateAt < world.timing.outOfDateMs * 2) return;
  member.lastOutOfDateAt = state.now;
  logFromLxd(world, member, 'warning', formatOutOfDateWarning(requireBuild(state, member.revision)));
  schedule(world, nextRandomInt(world, world.timing.outOfDateMs), { kind: 'auto-refresh', member: member.name });
}
