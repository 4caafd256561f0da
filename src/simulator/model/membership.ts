/** The forced removal of a member, and of a raft node that has no member. Both run on the leader. */
import { runHeartbeat } from './heartbeat.ts';
import { changeConfiguration, findLeader, updateLeader } from './raft.ts';
import type { SqlDatabase, SqlRow } from './sql.ts';
import { listNodeRows } from './tables.ts';
import type { RaftGroup } from './types.ts';
import type { World } from './world.ts';
import { copyTrustStore } from './local-database.ts';

/** Returns false if the configuration has no node with this address. */
export function removeRaftNode(world: World, group: RaftGroup, address: string): boolean {
  const remaining = group.log.configuration.filter((node) => node.address !== address);
  if (remaining.length === group.log.configuration.length) return false;
  changeConfiguration(world, group, remaining);
  return true;
}

/**
 * Simulates `lxc cluster remove --force`. The member is not contacted, so it keeps its files and its instances. Returns
 * false if the cluster has no member of this name.
 */
export function removeMember(world: World, group: RaftGroup, name: string): boolean {
  const row = listNodeRows(group.database).find((one) => one.name === name && one.state !== 1);
  const leader = findLeader(world.state, group);
  if (row === undefined || leader === null) return false;
  removeRaftNode(world, group, row.address);
  group.database = purgeRecords(group.database, row.id, name);
  copyTrustStore(world, leader, group.database);
  updateLeader(world);
  runHeartbeat(world);
  return true;
}

/** Deletes the member's row, every row that refers to it, and the images that no other member has. */
function purgeRecords(database: SqlDatabase, nodeId: number, member: string): SqlDatabase {
  const copies = database['images_nodes']?.rows ?? [];
  const isPurged = (table: string, row: SqlRow): boolean => {
    if (table === 'identities' || table === 'certificates') return row['name'] === member;
    if (table !== 'images') return row[table === 'nodes' ? 'id' : 'node_id'] === nodeId;
    return !copies.some((copy) => copy['image_id'] === row['id'] && copy['node_id'] !== nodeId);
  };
  return Object.fromEntries(
    Object.entries(database).map(([name, table]) => [
      name,
      { ...table, rows: table.rows.filter((row) => !isPurged(name, row)) },
    ]),
  );
}
