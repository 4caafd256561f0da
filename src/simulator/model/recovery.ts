/** What LXD does to a member's database files while the database is not running: a forced recovery, and the start. */
import { listRaftNodes, saveRaftNodes } from './local-database.ts';
import { appendClosedSegment, EMPTY_LOG, getHead, loadLog, readCurrentTerm, writeCurrentTerm } from './raft-log.ts';
import { allocateEntryId } from './raft.ts';
import { createGlobalDatabase, VOTER } from './tables.ts';
import type { Daemon, RaftRow, SimulatedMember } from './types.ts';
import { recordImpact, requireBuild, type World } from './world.ts';

function findOwnNode(member: SimulatedMember): RaftRow | undefined {
  return listRaftNodes(member).find(({ address }) => address === member.address);
}

/**
 * Simulates `lxd cluster recover-from-quorum-loss`, which makes the member the only voter. dqlite gives the new entry
 * term 1, so until the next election the old logs of other members look newer. Returns LXD's error, or null on success.
 */
export function recoverFromQuorumLoss(world: World, member: SimulatedMember): string | null {
  const own = findOwnNode(member);
  if (own === undefined) return 'This cluster member has no raft role';
  const disk = world.disk(member);
  const log = loadLog(disk);
  if (typeof log === 'string') return `Failed to recover database state: recover failed with error code 1: io: ${log}`;
  const configuration = [{ ...own, role: VOTER }];
  appendClosedSegment(disk, log, [{ term: 1, id: allocateEntryId(world.state), configuration, isForced: true }]);
  saveRaftNodes(world, member, configuration);
  recordImpact(world, member, 'raft-reconfigured');
  return null;
}

/** dqlite takes the node with id 1 for the founder of a new cluster if it finds neither a log nor a term. */
function foundNewDatabase(world: World, member: SimulatedMember, own: RaftRow): void {
  const { state } = world;
  const { schema, extensions } = requireBuild(state, member.revision);
  const row = { id: 1, name: 'none', address: member.address, schema, extensions, heartbeat: state.now, state: 0 };
  const tables = createGlobalDatabase([row], schema, state.now);
  const configuration = [{ ...own, role: VOTER }];
  appendClosedSegment(world.disk(member), EMPTY_LOG, [{ term: 1, id: allocateEntryId(state), configuration, tables }]);
  writeCurrentTerm(world.disk(member), 1);
  recordImpact(world, member, 'database-founded');
}

/** Starts the daemon's dqlite node from the files that it finds. Returns LXD's error, or null on success. */
export function openDatabaseFiles(world: World, member: SimulatedMember, daemon: Daemon): string | null {
  const disk = world.disk(member);
  const own = findOwnNode(member);
  if (own?.id === 1 && readCurrentTerm(disk) === 0 && loadLog(disk) === EMPTY_LOG) foundNewDatabase(world, member, own);
  const log = loadLog(disk);
  if (typeof log === 'string') return `Failed to start dqlite server: raft_start(): io: ${log}`;
  daemon.log = getHead(log);
  return null;
}
