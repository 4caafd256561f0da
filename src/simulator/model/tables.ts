/**
 * The relevant tables of LXD's global and local databases, with typed access to `nodes`. The columns are those of LXD
 * 5.0 to 6.9.
 */
import type { SqlDatabase, SqlRow, SqlTable } from './sql.ts';
import { formatHeartbeatTime } from './log-messages.ts';
import type { RaftRow } from './types.ts';

export interface SimulatedNodeRow {
  readonly id: number;
  readonly name: string;
  readonly address: string;
  readonly schema: number;
  readonly extensions: number;
  /** The time of the last heartbeat, in ms since the epoch. */
  readonly heartbeat: number;
  /** The member state: 0 created, 1 pending, 2 evacuated. */
  readonly state: number;
}

const NODES_COLUMNS = [
  'id',
  'name',
  'description',
  'address',
  'schema',
  'api_extensions',
  'heartbeat',
  'state',
  'arch',
  'failure_domain_id',
] as const;

function table(columns: readonly string[], rows: readonly SqlRow[], key: string | null = null): SqlTable {
  return { columns, rows, key };
}

export function createGlobalDatabase(nodes: readonly SimulatedNodeRow[], schema: number, nowMs: number): SqlDatabase {
  const at = Math.floor(nowMs / 1000);
  return {
    nodes: table(
      NODES_COLUMNS,
      nodes.map((node) => ({
        id: node.id,
        name: node.name,
        description: '',
        address: node.address,
        schema: node.schema,
        api_extensions: node.extensions,
        heartbeat: formatHeartbeatTime(node.heartbeat),
        state: node.state,
        arch: 2,
        failure_domain_id: null,
      })),
      'name',
    ),
    config: table(['id', 'key', 'value'], [], 'key'),
    schema: table(['id', 'version', 'updated_at'], [{ id: 1, version: schema, updated_at: at }], 'version'),
    nodes_config: table(['id', 'node_id', 'key', 'value'], []),
    ...createResourceTables(nodes.map(({ id }) => id)),
    ...STORAGE_TABLES,
    storage_buckets: table(['id', 'name', 'storage_pool_id'], []),
    instances_config: table(['id', 'instance_id', 'key', 'value'], []),
    profiles_config: table(['id', 'key', 'value'], []),
    nodes_roles: table(['node_id', 'role'], []),
  };
}

/** The custom volumes and images, of which a new cluster has none. */
const STORAGE_TABLES: SqlDatabase = {
  storage_volumes: table(['id', 'name', 'storage_pool_id', 'node_id', 'type', 'project_id'], []),
  images: table(['id', 'fingerprint', 'project_id'], []),
  images_aliases: table(['id', 'name', 'image_id'], []),
  images_nodes: table(['id', 'image_id', 'node_id'], []),
};

export const POOL_SOURCE = '/srv/lxd';

const WARNINGS_COLUMNS = [
  'id',
  'node_id',
  'project_id',
  'entity_type_code',
  'entity_id',
  'uuid',
  'type_code',
  'status',
  'first_seen_date',
  'last_seen_date',
  'updated_date',
  'last_message',
  'count',
] as const;

/** Creates the tables of one storage pool, one network and no warnings. State 1 means created. */
function createResourceTables(nodeIds: readonly number[]): SqlDatabase {
  const perNode = (row: SqlRow): readonly SqlRow[] => nodeIds.map((id) => ({ id, node_id: id, ...row }));
  return {
    projects: table(['id', 'name'], [{ id: 1, name: 'default' }]),
    storage_pools: table(
      ['id', 'name', 'driver', 'state'],
      [{ id: 1, name: 'local', driver: 'dir', state: 1 }],
      'name',
    ),
    storage_pools_nodes: table(
      ['id', 'storage_pool_id', 'node_id', 'state'],
      perNode({ storage_pool_id: 1, state: 1 }),
    ),
    storage_pools_config: table(
      ['id', 'storage_pool_id', 'node_id', 'key', 'value'],
      perNode({ storage_pool_id: 1, key: 'source', value: POOL_SOURCE }),
    ),
    networks: table(['id', 'project_id', 'name', 'state'], [{ id: 1, project_id: 1, name: 'lxdbr0', state: 1 }]),
    networks_nodes: table(['id', 'network_id', 'node_id', 'state'], perNode({ network_id: 1, state: 1 })),
    warnings: table(WARNINGS_COLUMNS, []),
  };
}

export const VOTER = 0;
export const STAND_BY = 1;
export const SPARE = 2;

export function createLocalDatabase(
  raft: readonly RaftRow[],
  address: string,
  schema: number,
  nowMs: number,
): SqlDatabase {
  const at = Math.floor(nowMs / 1000);
  return {
    raft_nodes: table(
      ['id', 'address', 'role', 'name'],
      raft.map((row) => ({ ...row })),
      'id',
    ),
    config: table(
      ['id', 'key', 'value'],
      [
        { id: 1, key: 'cluster.https_address', value: address },
        { id: 2, key: 'core.https_address', value: address },
      ],
      'key',
    ),
    schema: table(['id', 'version', 'updated_at'], [{ id: 1, version: schema, updated_at: at }], 'version'),
    patches: table(['id', 'name', 'applied_at'], [], 'name'),
  };
}

/** Each member reads all rows several times per event. */
const NODE_ROWS = new WeakMap<SqlDatabase, readonly SimulatedNodeRow[]>();

export function listNodeRows(database: SqlDatabase): readonly SimulatedNodeRow[] {
  const rows = NODE_ROWS.get(database) ?? readNodeRows(database);
  NODE_ROWS.set(database, rows);
  return rows;
}

function readNodeRows(database: SqlDatabase): readonly SimulatedNodeRow[] {
  return (database['nodes']?.rows ?? []).map((row) => ({
    id: Number(row['id']),
    name: String(row['name']),
    address: String(row['address']),
    schema: Number(row['schema']),
    extensions: Number(row['api_extensions']),
    heartbeat: Date.parse(String(row['heartbeat'])),
    state: Number(row['state']),
  }));
}

/**
 * Returns a copy of the database with `change` applied to each row of the nodes table. `change` works with raw column
 * names.
 */
export function mapNodes(database: SqlDatabase, change: (row: SqlRow) => SqlRow): SqlDatabase {
  const nodes = database['nodes'];
  if (nodes === undefined) return database;
  return { ...database, nodes: { ...nodes, rows: nodes.rows.map(change) } };
}

/** Returns the highest version in the `schema` table. */
export function getSchemaVersion(database: SqlDatabase): number {
  return Math.max(0, ...(database['schema']?.rows ?? []).map((row) => Number(row['version'])));
}

export function getConfigValue(database: SqlDatabase, key: string): string | null {
  const row = database['config']?.rows.find((one) => one['key'] === key);
  const value = row?.['value'];
  return value === undefined || value === null ? null : String(value);
}

export function isEvacuated(database: SqlDatabase, member: string): boolean {
  return listNodeRows(database).some(({ name, state }) => name === member && state === 2);
}
