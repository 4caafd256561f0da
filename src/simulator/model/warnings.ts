/** LXD's `warnings` table, and the storage pool and network that raise a warning while they are unavailable. */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { formatHeartbeatTime } from './log-messages.ts';
import type { SqlRow } from './sql.ts';
import { listNodeRows, POOL_SOURCE } from './tables.ts';
import type { RaftGroup, SimulatedCluster, SimulatedMember } from './types.ts';
import { getGroup, getPaths, logFromLxd, type World } from './world.ts';

/** Identifies a warning: LXD's type code, and the id of the member or pool that it is about. */
interface WarningKey {
  readonly type_code: number;
  readonly entity_id: number;
  readonly project_id?: number;
}

export const OFFLINE_MEMBER = 21;
const POOL_UNAVAILABLE: WarningKey = { type_code: 24, entity_id: 1 };
const NETWORK_UNAVAILABLE: WarningKey = { type_code: 20, entity_id: 1, project_id: 1 };
const NEW = 1;
const RESOLVED = 3;
const POOL_RETRY_MS = 60_000;

function listRows({ database }: RaftGroup): readonly SqlRow[] {
  return database['warnings']?.rows ?? [];
}

function saveRows(group: RaftGroup, rows: readonly SqlRow[]): void {
  const table = group.database['warnings'];
  if (table !== undefined) group.database = { ...group.database, warnings: { ...table, rows } };
}

function findNodeId(state: SimulatedCluster, member: SimulatedMember): number | null {
  return listNodeRows(getGroup(state, member).database).find(({ name }) => name === member.name)?.id ?? null;
}

/** Incus lacks LXD's type 16, so its later types are one lower. */
function getTypeCode(member: SimulatedMember, key: WarningKey): number {
  return key.type_code - (getPackaging(member).product === 'Incus' && key.type_code > 16 ? 1 : 0);
}

function findWarning(state: SimulatedCluster, member: SimulatedMember, key: WarningKey): SqlRow | undefined {
  const nodeId = findNodeId(state, member);
  return listRows(getGroup(state, member)).find(
    (row) =>
      row['node_id'] === nodeId && row['type_code'] === getTypeCode(member, key) && row['entity_id'] === key.entity_id,
  );
}

export function raiseWarning(state: SimulatedCluster, member: SimulatedMember, key: WarningKey, message: string): void {
  const rows = listRows(getGroup(state, member));
  const previous = findWarning(state, member, key);
  const at = formatHeartbeatTime(state.now);
  const id = Math.max(0, ...rows.map((row) => Number(row['id']))) + 1;
  const row = {
    id,
    uuid: `00000000-0000-4000-8000-${String(id).padStart(12, '0')}`,
    node_id: findNodeId(state, member),
    first_seen_date: at,
    ...key,
    type_code: getTypeCode(member, key),
    ...previous,
    status: NEW,
    last_seen_date: at,
    updated_date: at,
    last_message: message,
    count: Number(previous?.['count'] ?? 0) + 1,
  };
  saveRows(getGroup(state, member), [...rows.filter((one) => one !== previous), row]);
}

/** Resolves a warning that this member has raised. */
export function resolveWarning(state: SimulatedCluster, member: SimulatedMember, key: WarningKey): void {
  const warning = findWarning(state, member, key);
  if (warning === undefined || warning['status'] === RESOLVED) return;
  saveRows(
    getGroup(state, member),
    listRows(getGroup(state, member)).map((row) => (row === warning ? { ...row, status: RESOLVED } : row)),
  );
}

/** Mounts the storage pool, as LXD does when it starts. */
export function mountPool(world: World, member: SimulatedMember): void {
  if (member.faults.poolMissing !== true && member.packages?.harm !== 'pool') {
    resolveWarning(world.state, member, POOL_UNAVAILABLE);
    return;
  }
  const target = `/${getPaths(member).data}/storage-pools/local`;
  const err = `Failed to mount "${POOL_SOURCE}" on "${target}" using "none": no such file or directory`;
  logFromLxd(world, member, 'error', 'Failed mounting storage pool', { err, pool: 'local' });
  raiseWarning(world.state, member, POOL_UNAVAILABLE, err);
}

/** Creates the bridge, as LXD does when it starts. */
export function startNetwork({ state }: World, member: SimulatedMember): void {
  if (member.packages?.harm !== 'network') resolveWarning(state, member, NETWORK_UNAVAILABLE);
  else raiseWarning(state, member, NETWORK_UNAVAILABLE, 'Failed starting: Unknown device type');
}

/** Whether the member's last attempt to bring up the pool or the network has failed. */
export function isUnavailable(state: SimulatedCluster, member: SimulatedMember, resource: 'pool' | 'network'): boolean {
  const warning = findWarning(state, member, resource === 'pool' ? POOL_UNAVAILABLE : NETWORK_UNAVAILABLE);
  return warning !== undefined && warning['status'] !== RESOLVED;
}

/** Mounts an unavailable pool again if the last attempt was at least `afterMs` ago. */
export function retryPool(world: World, member: SimulatedMember, afterMs = POOL_RETRY_MS): void {
  const warning = findWarning(world.state, member, POOL_UNAVAILABLE);
  if (warning === undefined || warning['status'] === RESOLVED) return;
  if (world.state.now - Date.parse(String(warning['last_seen_date'])) >= afterMs) mountPool(world, member);
}
