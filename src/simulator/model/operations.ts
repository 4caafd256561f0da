/** LXD's operations. A daemon keeps its own in memory, and each has a row in the cluster database. */
import type { MemberOperation, SimulatedMember } from './types.ts';
import { requireMember, type World } from './world.ts';

/** LXD forgets an operation this long after its end. */
const RETENTION_MS = 5_000;

/** Lists the operations that LXD still knows. Those of a daemon that has exited are gone. */
export function listMemberOperations({ state }: World): readonly MemberOperation[] {
  return (state.operations ?? []).filter(
    ({ member, daemonStartedAt, endedAt }) =>
      requireMember(state, member).daemon?.startedAt === daemonStartedAt &&
      (endedAt === null || state.now - endedAt < RETENTION_MS),
  );
}

export function listRunningOperations(world: World, { name }: SimulatedMember): readonly MemberOperation[] {
  return listMemberOperations(world).filter(({ member, endedAt }) => member === name && endedAt === null);
}

export function hasRow({ endedAt, keepsRow }: MemberOperation): boolean {
  return endedAt === null || keepsRow === true;
}

export function addOperation(
  world: World,
  member: SimulatedMember,
  action: MemberOperation['action'],
  pending: string[],
): MemberOperation {
  const { state } = world;
  state.order += 1;
  const operation: MemberOperation = {
    id: `00000000-0000-4000-8000-${String(state.order).padStart(12, '0')}`,
    action,
    member: member.name,
    daemonStartedAt: member.daemon?.startedAt ?? 0,
    createdAt: state.now,
    endedAt: null,
    error: null,
    pending,
  };
  const known = new Set(listMemberOperations(world));
  state.operations = [...(state.operations ?? []).filter((one) => known.has(one) || hasRow(one)), operation];
  return operation;
}

export function endOperation({ state }: World, operation: MemberOperation, error: string | null): void {
  operation.endedAt = state.now;
  operation.error = error;
}

/** A daemon deletes its rows when it starts, and when it stops cleanly. */
export function deleteOperations({ state }: World, { name }: SimulatedMember): void {
  if (state.operations !== undefined) state.operations = state.operations.filter(({ member }) => member !== name);
}
