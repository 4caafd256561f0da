/**
 * The public API responses that a probe reads: `/1.0`, the cluster members with LXD's status messages, and the
 * configuration. As in LXD, a member's status is derived only from the nodes table and does not show whether the member
 * is actually online.
 */
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { listExtensionNames } from '../builds.ts';
import { getRole } from '../model/local-database.ts';
import { executeSql, type SqlDatabase } from '../model/sql.ts';
import { getConfigValue, listNodeRows, VOTER } from '../model/tables.ts';
import type { SimulatedNodeRow } from '../model/tables.ts';
import { getGroup, requireBuild } from '../model/world.ts';
import type { World } from '../model/world.ts';
import type { ToolContext } from './tool.ts';

/** By the state of a member's row. Only Incus has the last two. */
const MAINTENANCE_STATUSES: Readonly<Record<number, string>> = { 2: 'Evacuated', 3: 'Evacuating', 4: 'Restoring' };

export function buildServerInfo({ world, member }: ToolContext): Readonly<Record<string, unknown>> {
  const build = requireBuild(world.state, member.daemon?.revision ?? member.revision);
  return {
    api_extensions: listExtensionNames(build.release).slice(0, build.extensions),
    api_status: 'stable',
    api_version: '1.0',
    auth: 'trusted',
    public: false,
    auth_methods: ['tls'],
    config: {
      ...clusterConfig(getGroup(world.state, member).database),
      'cluster.https_address': member.address,
      'core.https_address': member.address,
    },
    environment: {
      addresses: [member.address],
      architectures: ['x86_64', 'i686'],
      certificate_fingerprint: member.daemon?.certificate?.fingerprint,
      driver: 'lxc',
      kernel: 'Linux',
      kernel_architecture: 'x86_64',
      os_name: 'Ubuntu',
      project: 'default',
      server: getPackaging(member).product.toLowerCase(),
      server_clustered: true,
      server_name: member.name,
      server_version: build.release,
    },
  };
}

/**
 * Returns the cluster configuration. All daemons share one copy, so a change through the API takes effect everywhere
 * immediately.
 */
function clusterConfig(database: SqlDatabase): Readonly<Record<string, string>> {
  const rows = database['config']?.rows ?? [];
  return Object.fromEntries(rows.map((row) => [String(row['key']), String(row['value'])]));
}

interface MemberStatus {
  readonly status: string;
  readonly message: string;
}

function formatGoDuration(ms: number): string {
  const seconds = ms / 1000;
  const minutes = Math.floor(seconds / 60);
  return minutes === 0 ? `${seconds.toFixed(3)}s` : `${String(minutes)}m${(seconds % 60).toFixed(3)}s`;
}

function computeMemberStatus(world: World, row: SimulatedNodeRow, database: SqlDatabase): MemberStatus {
  const rows = listNodeRows(database);
  const threshold = Number(getConfigValue(database, 'cluster.offline_threshold') ?? 20) * 1000;
  const age = world.state.now - row.heartbeat;
  if (row.state === 1) return { status: 'Pending', message: 'Member is pending' };
  if (age > threshold) {
    const at = new Date(row.heartbeat).toISOString().replace('T', ' ').replace('Z', ' +0000 UTC');
    return { status: 'Offline', message: `No heartbeat for ${formatGoDuration(age)} (${at})` };
  }
  const status = MAINTENANCE_STATUSES[row.state];
  if (status !== undefined) return { status, message: 'Unavailable due to maintenance' };
  const online = { status: 'Online', message: 'Fully operational' };
  const owner = world.state.members.find((member) => member.address === row.address || member.name === row.name);
  const build = requireBuild(world.state, owner?.daemon?.revision ?? owner?.revision ?? '');
  const isOlder = rows.some((other) => other.schema > row.schema || other.extensions > row.extensions);
  if (isOlder && getPackaging(world.state).product === 'Incus') {
    return { status: 'Blocked', message: 'Needs updating to newer version' };
  }
  if (!build.hasFix) return online;
  if (isOlder) return { status: 'Blocked', message: 'LXD version is older than other members' };
  if (rows.some((other) => other.schema < row.schema || other.extensions < row.extensions)) {
    return { status: 'Blocked', message: 'LXD version is newer than other members' };
  }
  return online;
}

/** The API's names for the raft roles, by their number. */
const API_ROLES = [['database'], ['database-standby']];

export function listClusterMembers({ world, member }: ToolContext): readonly { readonly server_name: string }[] {
  const { database, leader, log } = getGroup(world.state, member);
  return listNodeRows(database).map((row) => {
    const role = getRole(log.configuration, row);
    const roles = API_ROLES[role] ?? [];
    return {
      server_name: row.name,
      url: `https://${row.address}`,
      database: role === VOTER,
      ...computeMemberStatus(world, row, database),
      architecture: 'x86_64',
      failure_domain: 'default',
      description: '',
      config: {},
      groups: ['default'],
      roles: leader === row.name ? ['database-leader', ...roles] : roles,
    };
  });
}

/** Applies a PATCH of the server configuration. Returns an error message, or null on success. */
export function setConfig(context: ToolContext, body: string): string | null {
  const request = parseJson(body);
  if (request === undefined) return 'invalid JSON';
  const config = isRecord(request) ? request['config'] : null;
  if (!isRecord(config)) return 'no config';
  for (const [key, value] of Object.entries(config)) setConfigKey(context, key, String(value));
  return null;
}

function setConfigKey({ world, member }: ToolContext, key: string, value: string): void {
  const quote = (text: string): string => `'${text.replaceAll("'", "''")}'`;
  const sql = `INSERT OR REPLACE INTO config (key, value) VALUES (${quote(key)}, ${quote(value)})`;
  const group = getGroup(world.state, member);
  group.database = executeSql(group.database, sql, world.state.now).database;
}
