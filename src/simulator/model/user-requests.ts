/** What the cluster's users ask of their instances. Each request is an operation that takes time, and can fail. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { endInstances } from './daemon.ts';
import { findInstance, moveInstance, POWER_KEY, startAndRecord, withoutKey } from './evacuation.ts';
import { addOperation, endOperation } from './operations.ts';
import { canWrite } from './raft.ts';
import { isEvacuated, listNodeRows } from './tables.ts';
import type { Instance, MemberOperation, SimulatedMember, UserRequest } from './types.ts';
import { getGroup, requireMember, schedule, type World } from './world.ts';

const NO_DATABASE = 'Failed to begin transaction: context deadline exceeded';
const NOT_FOUND = 'Instance not found';

/** Returns the request's operation, or the error with which LXD refuses it. */
export function submitRequest(world: World, request: UserRequest): MemberOperation | string {
  const found = findInstance(world, request.instance);
  const target = 'target' in request ? requireMember(world.state, request.target) : null;
  if (request.kind === 'create' && found !== null) return 'Instance already exists';
  const member = request.kind === 'create' ? target : found?.member;
  if (member == null) return NOT_FOUND;
  const refusal =
    findRefusal(world, member) ??
    (target && findRefusal(world, target)) ??
    findStateError(world, request, member, found?.instance);
  if (refusal !== null) return refusal;
  const operation = addOperation(world, member, request.kind, []);
  operation.request = request;
  // The target of a move receives the instance in an operation of its own.
  const receivers = request.kind === 'move' && target !== null ? [addOperation(world, target, 'create', [])] : [];
  const waitMs = request.kind === 'restart' ? request.durationMs / 2 : request.durationMs;
  for (const { id } of [operation, ...receivers]) schedule(world, waitMs, { kind: 'operation', id });
  return operation;
}

function findRefusal({ state }: World, member: SimulatedMember): string | null {
  const { daemon, address, name } = member;
  if (daemon?.drain !== undefined) return `${getPackaging(member).product} is shutting down`;
  if (daemon?.phase !== 'serving' || daemon.frozen === true) return `Unable to connect to: ${address}`;
  if (!canWrite(state, member)) return NO_DATABASE;
  return listNodeRows(getGroup(state, member).database).some((row) => row.name === name) ? null : NOT_FOUND;
}

function findStateError(
  { state }: World,
  request: UserRequest,
  member: SimulatedMember,
  instance: Instance | undefined,
): string | null {
  const { kind } = request;
  const host = 'target' in request ? request.target : member.name;
  const needsHost = ['create', 'start', 'restart', 'move'].includes(kind);
  if (needsHost && isEvacuated(getGroup(state, member).database, host)) return 'Cluster member is evacuated';
  const isRunning = instance !== undefined && instance.pid !== null;
  if (isRunning) return ['start', 'move', 'delete'].includes(kind) ? 'The instance is running' : null;
  return ['stop', 'restart', 'exec'].includes(kind) ? 'The instance is not running' : null;
}

/** Ends a request's operation, or the first half of a restart. */
export function continueRequest(world: World, operation: MemberOperation): void {
  const { request } = operation;
  const member = requireMember(world.state, operation.member);
  if (!canWrite(world.state, member)) {
    // LXD tries only once to delete the row.
    operation.keepsRow = true;
    endOperation(world, operation, NO_DATABASE);
    return;
  }
  const error = request === undefined ? null : applyRequest(world, member, request);
  if (error !== null || request?.kind !== 'restart') {
    endOperation(world, operation, error);
    return;
  }
  operation.request = { ...request, kind: 'start' };
  schedule(world, request.durationMs / 2, { kind: 'operation', id: operation.id });
}

/** An evacuation or another user may have changed the instance since the request was accepted. */
function applyRequest(world: World, member: SimulatedMember, request: UserRequest): string | null {
  const instance = member.instances.find(({ name, isStray }) => name === request.instance && isStray !== true);
  const error = findStateError(world, request, member, instance);
  if (error !== null) return error;
  if (request.kind === 'create') {
    const devices = { root: { type: 'disk', path: '/', pool: request.pool } };
    member.instances.push({ name: request.instance, pid: null, kind: 'container', autostart: false, devices });
    return null;
  }
  if (instance === undefined) return NOT_FOUND;
  switch (request.kind) {
    case 'start':
      return startAndRecord(world, member, instance);
    case 'stop':
    case 'restart':
      stopOnRequest(world, member, instance);
      return null;
    case 'move': {
      const target = requireMember(world.state, request.target);
      const isReceiving = target.daemon?.drain !== undefined || findRefusal(world, target) === null;
      return isReceiving ? moveInstance(member, target, instance) : `Unable to connect to: ${target.address}`;
    }
    case 'delete':
      member.instances = member.instances.filter((one) => one !== instance);
      return null;
    case 'snapshot':
    case 'exec':
      return null;
    default:
      return assertNever(request);
  }
}

function stopOnRequest(world: World, member: SimulatedMember, instance: Instance): void {
  endInstances(world, member, [instance]);
  instance.autostart = false;
  instance.config = withoutKey(instance, POWER_KEY);
}

/** Injects a fault: the instance's processes are killed, so LXD does not notice and still records it as running. */
export function killInstance(world: World, member: SimulatedMember, instance: Instance): void {
  endInstances(world, member, [instance]);
  instance.config = { ...instance.config, [POWER_KEY]: 'RUNNING' };
}
