/** The API's lists of projects, warnings and operations, with the fields of LXD 6.10. */
import { listNodeRows } from '../model/tables.ts';
import { OFFLINE_MEMBER } from '../model/warnings.ts';
import type { RaftGroup } from '../model/types.ts';
import { getGroup, type World } from '../model/world.ts';
import { listOperationsByStatus, type OperationBody } from './evacuation-api.ts';
import type { ToolContext } from './tool.ts';

/** Returns the response's `metadata`, or null if the path is not one of these lists. */
export function findListing({ world, member }: ToolContext, url: string): object | null {
  const [path, query = ''] = url.split('?');
  if (path === '/1.0/projects') return ['/1.0/projects/default'];
  if (path === '/1.0/warnings') return listWarnings(getGroup(world.state, member));
  if (path !== '/1.0/operations') return null;
  const byStatus = listOperations(world);
  if (query.includes('recursion=1')) return byStatus;
  const toUrls = (operations: readonly OperationBody[]): readonly string[] =>
    operations.map(({ id }) => `/1.0/operations/${id}`);
  return Object.fromEntries(Object.entries(byStatus).map(([status, operations]) => [status, toUrls(operations)]));
}

const WARNING_STATUSES = ['', 'new', 'acknowledged', 'resolved'];
const WARNING_TYPES = new Map<unknown, { readonly name: string; readonly severity: string }>([
  [13, { name: 'Time skew detected between leader and local', severity: 'low' }],
  [20, { name: 'Network unavailable', severity: 'high' }],
  [21, { name: 'Offline cluster member', severity: 'low' }],
  [22, { name: 'Failed to autostart instance', severity: 'low' }],
  [24, { name: 'Storage pool unavailable', severity: 'high' }],
]);

function listWarnings({ database }: RaftGroup): readonly object[] {
  const names = new Map<unknown, string>(listNodeRows(database).map(({ id, name }) => [id, name]));
  return (database['warnings']?.rows ?? []).map((row) => ({
    uuid: row['uuid'],
    location: names.get(row['node_id']) ?? '',
    project: row['project_id'] == null ? '' : 'default',
    type: WARNING_TYPES.get(row['type_code'])?.name ?? 'Undefined warning',
    count: row['count'],
    first_seen_at: row['first_seen_date'],
    last_seen_at: row['last_seen_date'],
    last_message: row['last_message'],
    severity: WARNING_TYPES.get(row['type_code'])?.severity ?? 'low',
    status: WARNING_STATUSES[Number(row['status'])],
    entity_url: row['type_code'] === OFFLINE_MEMBER ? `/1.0/cluster/members/${names.get(row['entity_id']) ?? ''}` : '',
  }));
}

/** Besides evacuations, each open `lxc` session on an online member is an `exec` operation, which has secrets in its `metadata`. */
function listOperations(world: World): Readonly<Record<string, readonly OperationBody[]>> {
  const sessions = world.state.members.flatMap(({ name, daemon, host, instances }) => {
    if (daemon?.phase !== 'serving') return [];
    const startedAt = new Date(daemon.startedAt).toISOString();
    return host.sessions
      .filter(({ app }) => app === 'lxc')
      .map(({ pid }) => ({
        id: `00000000-0000-4000-8000-${String(pid).padStart(12, '0')}`,
        class: 'websocket',
        description: 'Executing command',
        created_at: startedAt,
        updated_at: startedAt,
        status: 'Running',
        status_code: 103,
        resources: { instances: instances.slice(0, 1).map((instance) => `/1.0/instances/${instance.name}`) },
        metadata: { command: ['bash'], fds: { control: `simulated-secret-${String(pid)}` } },
        may_cancel: false,
        err: '',
        err_code: 0,
        child_count: 0,
        location: name,
      }));
  });
  const byStatus = listOperationsByStatus(world);
  return sessions.length === 0 ? byStatus : { ...byStatus, running: [...(byStatus['running'] ?? []), ...sessions] };
}
