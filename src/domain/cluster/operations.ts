/** The operations on instances that the cluster database lists as in progress. */
import { HOUR_MS } from '../time/units.ts';
import type { KnownOperation } from '../observation/known-problems.ts';
import type { PlacedMember } from './history.ts';
import { isOnline } from './liveness.ts';

/** An operation that has lasted this long may be stuck. Only the copy of a very large volume takes longer. */
export const MAX_OPERATION_MS = 2 * HOUR_MS;

type OperationId = Pick<KnownOperation, 'member' | 'id'>;

/**
 * Returns the member's own operations, or null if it has not reported them with their IDs. Those of a daemon that has
 * died stay in the database, so no other member's reading counts.
 */
export function findOwnOperations(node: PlacedMember): readonly OperationId[] | null {
  const { member, facts } = node;
  const own = isOnline(node) ? facts?.records?.find((one) => one.member === member) : undefined;
  if (own === undefined) return null;
  return own.operationIds?.map((id) => ({ member, id })) ?? (own.isMoving ? null : []);
}

export function isSameOperation(a: OperationId, b: OperationId): boolean {
  return a.member === b.member && a.id === b.id;
}
