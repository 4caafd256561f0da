/**
 * The leader's heartbeat round. It records which members respond, adjusts their raft roles, and sends them the raft
 * configuration. It requires a leader whose daemon has completed its startup check.
 */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { formatHeartbeatTime, formatOutOfDateWarning } from './log-messages.ts';
import { copyTrustStore, saveRaftNodes } from './local-database.ts';
import { findConnectionError, isLinked } from './network.ts';
import { changeConfiguration, findLeader, isNodeUp, listGroups } from './raft.ts';
import { listNodeRows, mapNodes, SPARE, STAND_BY, VOTER, type SimulatedNodeRow } from './tables.ts';
import type { RaftGroup, RaftRow, SimulatedMember } from './types.ts';
import { OFFLINE_MEMBER, raiseWarning, resolveWarning } from './warnings.ts';
import { logFromLxd, nextRandomInt, requireBuild, schedule, type World } from './world.ts';

export const MAX_VOTERS = 3;
export const MAX_STAND_BYS = 2;

/** A member saves the list of Raft nodes from each heartbeat, so it cannot answer while its disk is full. */
function answersHeartbeats(member: SimulatedMember): boolean {
  const phase = member.daemon?.phase;
  const isUp = isNodeUp(member) && (phase === 'serving' || phase === 'waiting' || phase === 'aligned');
  return isUp && member.faults.freeBytes > 0;
}

export function runHeartbeat(world: World): void {
  for (const group of listGroups(world.state)) runRound(world, group);
}

function runRound(world: World, group: RaftGroup): void {
  const { state } = world;
  const leader = findLeader(state, group);
  if (leader === null || state.transaction !== null) return;
  // A real leader hands over before it waits for its operations. The model has it send its successor's heartbeats.
  if (!answersHeartbeats(leader) && leader.daemon?.drain === undefined) return;
  const rows = listNodeRows(group.database);
  // A heartbeat needs only the link from the leader, so a member answers it even if it cannot use the database.
  const answering = state.members.filter(
    (member) =>
      (group.connected.includes(member.name) || !isLinked(member, leader)) &&
      answersHeartbeats(member) &&
      (member === leader || findConnectionError(leader, member, state.now) === null),
  );
  const addresses = new Set(answering.map(({ address }) => address));
  const at = formatHeartbeatTime(state.now + leader.faults.clockOffsetMs);
  group.database = mapNodes(group.database, (row) =>
    addresses.has(String(row['address'])) ? { ...row, heartbeat: at } : row,
  );
  for (const row of rows) reportHeartbeat(world, leader, row, answering);
  if (leader.daemon?.phase === 'serving') adjustRoles(world, group, leader, addresses);
  for (const member of answering) {
    saveRaftNodes(world, member, group.log.configuration);
    copyTrustStore(world, member, group.database);
    if (member.daemon?.phase === 'serving') checkOutOfDate(world, group, member);
  }
}

function reportHeartbeat(
  { state }: World,
  leader: SimulatedMember,
  row: SimulatedNodeRow,
  answering: readonly SimulatedMember[],
): void {
  const member = state.members.find(({ address }) => address === row.address);
  if (member === undefined) return;
  const warning = { type_code: OFFLINE_MEMBER, entity_id: row.id };
  if (answering.includes(member)) {
    for (const one of state.members) resolveWarning(state, one, warning);
    return;
  }
  const error = findConnectionError(leader, member, state.now);
  if (error === null) return;
  const message = `Failed to send heartbeat request: Put "https://${row.address}/internal/database": ${error}`;
  raiseWarning(state, leader, warning, message);
}

/** Adds members that the configuration lacks as spares, and then changes one role at a time until none needs to. */
function adjustRoles(world: World, group: RaftGroup, leader: SimulatedMember, answering: ReadonlySet<string>): void {
  const rows = listNodeRows(group.database);
  for (const { id, address, name } of rows) {
    const { configuration } = group.log;
    if (configuration.some((node) => node.address === address || node.id === id)) continue;
    changeConfiguration(world, group, [...configuration, { id, address, role: SPARE, name }]);
  }
  const now = world.state.now + leader.faults.clockOffsetMs;
  const isOffline = ({ address }: RaftRow): boolean =>
    !rows.some((row) => row.address === address && now - row.heartbeat <= world.timing.offlineMs);
  while (group.leader !== null) {
    const { configuration } = group.log;
    // A promotion needs the member to catch up with the log.
    const isReplicable = ({ name }: RaftRow): boolean => group.connected.includes(name);
    const candidates = configuration.filter(
      (node) => answering.has(node.address) && isReplicable(node) && !isOffline(node),
    );
    const changed = findRoleChange(configuration, leader, candidates, configuration.filter(isOffline));
    if (changed === null) return;
    changeConfiguration(
      world,
      group,
      configuration.map((node) => (node.id === changed.id ? changed : node)),
    );
  }
}

/**
 * Follows canonical/go-dqlite, `app/roles.go`. An offline member keeps its role until another can take it, and in a
 * cluster of two only the leader votes.
 */
function findRoleChange(
  configuration: readonly RaftRow[],
  leader: SimulatedMember,
  candidates: readonly RaftRow[],
  offline: readonly RaftRow[],
): RaftRow | null {
  const assign = (node: RaftRow | undefined, role: number): RaftRow | null =>
    node === undefined ? null : { ...node, role };
  const select = (nodes: readonly RaftRow[], role: number): readonly RaftRow[] =>
    nodes.filter((node) => node.role === role && node.address !== leader.address);
  if (configuration.length < MAX_VOTERS) return assign(select(configuration, VOTER)[0], SPARE);
  const online = configuration.filter((node) => !offline.includes(node));
  const [spare] = select(candidates, SPARE);
  if (select(online, VOTER).length + 1 < MAX_VOTERS) return assign(select(candidates, STAND_BY)[0] ?? spare, VOTER);
  if (select(offline, VOTER).length > 0) return assign(select(offline, VOTER)[0], SPARE);
  if (select(online, STAND_BY).length < MAX_STAND_BYS) return assign(spare, STAND_BY);
  return assign(select(offline, STAND_BY)[0], SPARE);
}

/**
 * LXD compares the rows in the nodes table, including those of evacuated members, rather than the binaries. A member
 * that is behind refreshes its own snap, even if refreshes are held.
 */
function checkOutOfDate(world: World, group: RaftGroup, member: SimulatedMember): void {
  const { state } = world;
  const rows = listNodeRows(group.database);
  const ownRow = rows.find((row) => row.address === member.address);
  if (ownRow === undefined || !rows.some((row) => row.schema > ownRow.schema || row.extensions > ownRow.extensions))
    return;
  if (state.now - member.lastOutOfDateAt < world.timing.outOfDateMs * 2) return;
  member.lastOutOfDateAt = state.now;
  logFromLxd(world, member, 'warning', formatOutOfDateWarning(requireBuild(state, member.revision)));
  if (!getPackaging(member).hasSnapd) return;
  schedule(world, nextRandomInt(world, world.timing.outOfDateMs), { kind: 'auto-refresh', member: member.name });
}
