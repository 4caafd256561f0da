/**
 * LXD's tables of instances and of everything that belongs to them. The model keeps instances on the members, so these
 * tables are generated for each query that reads them.
 */
import { getRootPool, POWER_KEY } from '../model/evacuation.ts';
import { hasRow } from '../model/operations.ts';
import type { SqlDatabase, SqlRow } from '../model/sql.ts';
import { listNodeRows } from '../model/tables.ts';
import type { Instance, MemberOperation, SimulatedCluster } from '../model/types.ts';
import { listRecordedInstances, requireBuild, requireMember } from '../model/world.ts';
import { isAtLeast } from '../../domain/observation/release.ts';

type Settings = Readonly<Record<string, string>>;

const X86_64 = 2;
const FIRST_ROOT_VOLUME_ID = 1000;
const VOLUME_TYPES: Readonly<Record<Instance['kind'], number>> = { container: 0, 'virtual-machine': 3 };
/** LXD stores a device's type as its index in this list. */
const DEVICE_TYPES = ['none', 'nic', 'disk', 'unix-char', 'unix-block', 'usb', 'gpu', 'infiniband', 'proxy'];
const DEFAULT_DEVICES: Readonly<Record<string, Settings>> = {
  root: { type: 'disk', path: '/', pool: 'local' },
  eth0: { type: 'nic', network: 'lxdbr0' },
};

const COLUMNS = {
  config: 'id key value',
  nodes: 'id name arch',
  nodes_config: 'node_id key value',
  nodes_cluster_groups: 'node_id group_id',
  cluster_groups: 'id name',
  projects: 'id name',
  projects_config: 'project_id key value',
  instances: 'id node_id name project_id type architecture ephemeral',
  instances_config: 'instance_id key value',
  instances_devices: 'id instance_id name type',
  instances_devices_config: 'instance_device_id key value',
  instances_profiles: 'instance_id profile_id apply_order',
  profiles_config: 'profile_id key value',
  profiles_devices: 'id profile_id name type',
  profiles_devices_config: 'profile_device_id key value',
  operations: 'id uuid node_id type project_id',
  instances_snapshots: 'instance_id name',
  instances_backups: 'instance_id name',
  storage_pools: 'id name driver state',
  storage_pools_config: 'storage_pool_id node_id key value',
  storage_volumes: 'id name storage_pool_id node_id type project_id',
  storage_volumes_snapshots: 'storage_volume_id name',
  storage_volumes_backups: 'storage_volume_id name',
  storage_buckets: 'name storage_pool_id node_id project_id',
  networks: 'id project_id name state type',
  networks_forwards: 'network_id node_id listen_address',
  networks_load_balancers: 'network_id node_id listen_address',
};

/** The rows of LXD's tables, with only the columns that Lockstep reads. A missing table is empty. */
export type WorkloadRows = Readonly<Record<string, readonly SqlRow[]>>;

export function isWorkloadQuery(sql: string): boolean {
  return /^\s*SELECT\b/.test(sql) && /\b(?:instances|sqlite_master)\b/.test(sql);
}

/** Returns the database with the generated tables added. */
export function addWorkloadTables(state: SimulatedCluster, database: SqlDatabase): SqlDatabase {
  const generated = buildWorkloadDatabase(listRows(state, database));
  return { ...database, ...generated, ...(database['nodes'] && { nodes: database['nodes'] }) };
}

export function buildWorkloadDatabase(rows: WorkloadRows): SqlDatabase {
  return Object.fromEntries(
    Object.entries(COLUMNS).map(([name, columns]) => [
      name,
      { columns: columns.split(' '), rows: rows[name] ?? [], key: null },
    ]),
  );
}

/** LXD's number for an evacuation. A restore has the next one. */
function getEvacuationType(release: string): number {
  if (isAtLeast(release, '6.7')) return 57;
  return isAtLeast(release, '5.15') ? 55 : 54;
}

const INSTANCE_OPERATION_TYPES = {
  create: 8,
  move: 11,
  delete: 15,
  start: 16,
  stop: 17,
  restart: 18,
  exec: 19,
  snapshot: 20,
};

function getOperationType(action: MemberOperation['action'], release: string): number {
  if (action !== 'evacuate' && action !== 'restore') return INSTANCE_OPERATION_TYPES[action];
  return getEvacuationType(release) + Number(action === 'restore');
}

function listRows(state: SimulatedCluster, database: SqlDatabase): WorkloadRows {
  const { members, operations = [] } = state;
  const stored = Object.fromEntries(Object.entries(database).map(([name, { rows }]) => [name, rows]));
  const nodeIds = new Map(listNodeRows(database).map(({ id, name }) => [name, id]));
  // Numbered by name, so that an instance keeps its ID when it moves. Those of a removed member have no record.
  const instances = members
    .flatMap((member) =>
      listRecordedInstances(member).map((one) => ({ ...one, node_id: nodeIds.get(member.name) ?? null })),
    )
    .sort((a, b) => a.name.localeCompare(b.name))
    .map((one, index) => ({ ...one, id: index + 1, type: one.kind === 'container' ? 0 : 1 }))
    .filter(({ node_id }) => node_id !== null);
  const rootVolumes = instances.map((one) => ({
    id: FIRST_ROOT_VOLUME_ID + one.id,
    name: one.name,
    storage_pool_id: stored['storage_pools']?.find(({ name }) => name === getRootPool(one))?.['id'] ?? null,
    node_id: getRootPool(one) === 'local' ? one.node_id : null,
    type: VOLUME_TYPES[one.kind],
    project_id: 1,
  }));
  const devices = instances
    .flatMap((one) =>
      Object.entries({ ...DEFAULT_DEVICES, ...one.devices }).map(([name, config]) => ({ name, config, owner: one.id })),
    )
    .map((one, id) => ({ ...one, id }));
  return {
    ...stored,
    instances: instances.map(({ id, name, node_id, type, ephemeral }) => ({
      id,
      name,
      node_id,
      project_id: 1,
      type,
      architecture: X86_64,
      ephemeral: ephemeral ? 1 : 0,
    })),
    instances_config: instances.flatMap((one) =>
      Object.entries(listSettings(one)).map(([key, value]) => ({ instance_id: one.id, key, value })),
    ),
    instances_devices: devices.map(({ id, owner, name, config }) => ({
      id,
      instance_id: owner,
      name,
      type: DEVICE_TYPES.indexOf(config['type'] ?? 'none'),
    })),
    instances_devices_config: devices.flatMap(({ id, config }) =>
      Object.entries(config).map(([key, value]) => ({ instance_device_id: id, key, value })),
    ),
    operations: operations.filter(hasRow).map(({ id, member, action }, index) => ({
      id: index + 1,
      uuid: id,
      node_id: nodeIds.get(member) ?? null,
      type: getOperationType(action, requireBuild(state, requireMember(state, member).revision).release),
      project_id: 1,
    })),
    storage_volumes: [...(stored['storage_volumes'] ?? []), ...rootVolumes],
    networks: (stored['networks'] ?? []).map((row) => ({ ...row, type: 0 })),
  };
}

function listSettings({ autostart, pid, config }: Instance): Settings {
  return {
    'boot.autostart': String(autostart),
    ...config,
    ...(pid === null ? {} : { [POWER_KEY]: 'RUNNING' }),
  };
}
