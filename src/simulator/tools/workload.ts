/**
 * Answers the stop gate's query for a member's instances, and returns null for any other query. The model keeps
 * instances on the members, so LXD's tables are generated just for this query.
 */
import { executeSql, type SqlDatabase, type SqlResult, type SqlRow } from '../model/sql.ts';
import { listNodeRows } from '../model/tables.ts';
import type { Instance } from '../model/types.ts';
import type { World } from '../model/world.ts';

type Settings = Readonly<Record<string, string>>;

const X86_64 = 2;
/** LXD stores a device's type as its index in this list. */
const DEVICE_TYPES = ['none', 'nic', 'disk', 'unix-char', 'unix-block', 'usb', 'gpu', 'infiniband', 'proxy'];
const DEFAULT_DEVICES: Readonly<Record<string, Settings>> = {
  root: { type: 'disk', path: '/', pool: 'local' },
  eth0: { type: 'nic', network: 'lxdbr0' },
};

const COLUMNS = {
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
  storage_pools: 'name driver',
  networks: 'name type',
};

/** The rows of LXD's tables, with only the columns that the query reads. A missing table is empty. */
export type WorkloadRows = Readonly<Record<string, readonly SqlRow[]>>;

export function runWorkloadQuery({ state }: World, sql: string): readonly SqlResult[] | null {
  if (!sql.includes("'cluster.evacuate'")) return null;
  return executeSql(buildWorkloadDatabase(listRows(state)), sql, state.now).results;
}

export function buildWorkloadDatabase(rows: WorkloadRows): SqlDatabase {
  return Object.fromEntries(
    Object.entries(COLUMNS).map(([name, columns]) => [
      name,
      { columns: columns.split(' '), rows: rows[name] ?? [], key: null },
    ]),
  );
}

function listRows({ members, database }: World['state']): WorkloadRows {
  const nodes = listNodeRows(database).map(({ id, name }) => ({ id, name, arch: X86_64 }));
  const instances = members
    .flatMap((member) => member.instances.map((one) => ({ ...one, member: member.name })))
    .map((one, id) => ({ ...one, id }));
  const devices = instances
    .flatMap((one) =>
      Object.entries({ ...DEFAULT_DEVICES, ...one.devices }).map(([name, config]) => ({ name, config, owner: one.id })),
    )
    .map((one, id) => ({ ...one, id }));
  return {
    nodes,
    projects: [{ id: 1, name: 'default' }],
    instances: instances.map(({ id, name, member, kind, ephemeral }) => ({
      id,
      name,
      node_id: nodes.find((node) => node.name === member)?.id ?? null,
      project_id: 1,
      type: kind === 'container' ? 0 : 1,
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
    storage_pools: [{ name: 'local', driver: 'zfs' }],
    networks: [{ name: 'lxdbr0', type: 0 }],
  };
}

function listSettings({ autostart, pid, config }: Instance): Settings {
  return {
    'boot.autostart': String(autostart),
    ...config,
    ...(pid === null ? {} : { 'volatile.last_state.power': 'RUNNING' }),
  };
}
