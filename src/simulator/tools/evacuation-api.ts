/** The part of the simulated API that evacuates and restores a member, and reports on the instances that it moves. */
import { hasKeys, parseJsonAs } from '../json.ts';
import { beginStateChange, findInstance, runInstanceStart, runOfflineMove } from '../model/evacuation.ts';
import { describeInterface } from '../model/instance-network.ts';
import { listMemberOperations } from '../model/operations.ts';
import type { Instance, MemberOperation, SimulatedMember } from '../model/types.ts';
import type { World } from '../model/world.ts';

export type ApiCall = Readonly<Record<'method' | 'path' | 'body', string>>;

export type ApiAnswer =
  | { readonly kind: 'metadata'; readonly metadata: unknown }
  | { readonly kind: 'error'; readonly status: number; readonly error: string }
  /** The request waits for an operation that is still running. */
  | { readonly kind: 'pending' };

export const DESCRIPTIONS = {
  evacuate: 'Evacuating cluster member',
  restore: 'Restoring cluster member',
  start: 'Starting instance',
  move: 'Migrating instance',
  create: 'Creating instance',
  stop: 'Stopping instance',
  restart: 'Restarting instance',
  snapshot: 'Snapshotting instance',
  delete: 'Deleting instance',
  exec: 'Executing command',
} as const;

const NO_EVENT_CONNECTION = 'Missing event connection with target cluster member';

/** Returns null for a request that belongs to another part of the API. */
export function serveEvacuation(world: World, { method, path, body }: ApiCall): ApiAnswer | null {
  const url = new URL(path, 'http://lxd');
  const [collection, ...names] = url.pathname.split('/').slice(2).map(decodeURIComponent);
  const [first = '', second = '', third] = names;
  if (collection === 'cluster' && first === 'members' && third === 'state' && method === 'POST') {
    return changeMemberState(world, second, body);
  }
  if (collection === 'operations' && second === 'wait') return awaitOperation(world, first);
  const target = world.state.members.find(({ name }) => name === url.searchParams.get('target'));
  if (collection === 'instances' && second === 'state' && method === 'GET') return serveInstanceState(world, first);
  if (collection === 'instances' && first !== '') return serveInstance(world, first, { method, body }, target);
  return collection === undefined && target !== undefined && !isOnline(target)
    ? refuse(500, NO_EVENT_CONNECTION)
    : null;
}

export interface OperationBody {
  readonly id: string;
  readonly status: string;
  readonly location: string;
  readonly [field: string]: unknown;
}

/** Describes an operation as the API does. */
function describeOperation({ id, action, member, createdAt, endedAt, error, request }: MemberOperation): OperationBody {
  const ended = error === null ? { status: 'Success', status_code: 200 } : { status: 'Failure', status_code: 400 };
  return {
    id,
    class: action === 'exec' ? 'websocket' : 'task',
    description: DESCRIPTIONS[action],
    created_at: new Date(createdAt).toISOString(),
    updated_at: new Date(endedAt ?? createdAt).toISOString(),
    ...(endedAt === null ? { status: 'Running', status_code: 103 } : ended),
    resources: request === undefined ? null : { instances: [`/1.0/instances/${request.instance}`] },
    metadata: null,
    may_cancel: false,
    err: error ?? '',
    location: member,
  };
}

/** Groups the operations by status, as `GET /1.0/operations?recursion=1` does. */
export function listOperationsByStatus(world: World): Readonly<Record<string, readonly OperationBody[]>> {
  const groups: Record<string, OperationBody[]> = {};
  for (const operation of listMemberOperations(world).map(describeOperation)) {
    (groups[operation.status.toLowerCase()] ??= []).push(operation);
  }
  return groups;
}

function changeMemberState(world: World, name: string, body: string): ApiAnswer {
  const member = world.state.members.find((one) => one.name === name);
  const action = (['evacuate', 'restore'] as const).find((word) => body.includes(`"${word}"`));
  if (member === undefined) return refuse(404, 'Cluster member not found');
  if (action === undefined) return refuse(400, 'Unknown action');
  if (!isOnline(member)) return refuse(500, NO_EVENT_CONNECTION);
  const mode = /"mode":"(\w+)"/.exec(body)?.[1];
  return { kind: 'metadata', metadata: describeOperation(beginStateChange(world, member, action, mode)) };
}

function awaitOperation(world: World, id: string): ApiAnswer {
  const operation = listMemberOperations(world).find((one) => one.id === id);
  if (operation === undefined) return refuse(404, 'Operation not found');
  if (operation.endedAt === null) return { kind: 'pending' };
  return operation.error === null
    ? { kind: 'metadata', metadata: describeOperation(operation) }
    : refuse(500, operation.error);
}

function serveInstance(
  world: World,
  name: string,
  { method, body }: Omit<ApiCall, 'path'>,
  target?: SimulatedMember,
): ApiAnswer {
  const found = findInstance(world, name);
  if (found === null) return refuse(404, 'Instance not found');
  const { member, instance } = found;
  if (method === 'POST' && target !== undefined && isOnline(target)) {
    return { kind: 'metadata', metadata: describeOperation(runOfflineMove(world, found, target)) };
  }
  if (!isOnline(member)) return refuse(500, NO_EVENT_CONNECTION);
  if (method === 'PATCH') {
    const patch = parseJsonAs(body, (value): value is Pick<Instance, 'config'> => hasKeys(value, ['config']));
    const settings = Object.entries({ ...instance.config, ...patch?.config });
    instance.config = Object.fromEntries(settings.filter(([, value]) => value !== ''));
    return { kind: 'metadata', metadata: {} };
  }
  if (method === 'PUT') {
    return { kind: 'metadata', metadata: describeOperation(runInstanceStart(world, member, instance)) };
  }
  const status =
    instance.pid === null ? { status: 'Stopped', status_code: 102 } : { status: 'Running', status_code: 103 };
  return {
    kind: 'metadata',
    metadata: { name, description: '', type: instance.kind, ...status, location: member.name },
  };
}

function serveInstanceState(world: World, name: string): ApiAnswer {
  const found = findInstance(world, name);
  if (found === null) return refuse(404, 'Instance not found');
  const { pid } = found.instance;
  const network = pid === null ? null : { eth0: describeInterface(found.member, found.instance) };
  return { kind: 'metadata', metadata: { network, pid: pid ?? 0, processes: pid === null ? 0 : 1 } };
}

function isOnline({ daemon, faults }: SimulatedMember): boolean {
  return daemon?.phase === 'serving' && !faults.partitioned;
}

export function refuse(status: number, error: string): ApiAnswer {
  return { kind: 'error', status, error };
}
