/** Identifies the dead member. */
import type { NodeRow } from '../../observation/observation.ts';
import { findCommonBinary, type PlannerContext } from '../shared/view.ts';

interface DeadMember {
  readonly member: PlannerContext['members'][number]['member'];
  readonly row: NodeRow;
}

/**
 * Returns the dead member and its row. The dead member is never guessed: it must be the only configured member that is
 * unreachable, or the result is null.
 */
export function findDeadMember(context: PlannerContext): DeadMember | null {
  const unreached = context.members.filter(({ facts }) => facts === null);
  const [only, another] = unreached;
  if (only === undefined || another !== undefined || only.row === null) return null;
  return { member: only.member, row: only.row };
}

/** Returns the dead member together with the common binary of the surviving members. */
export function requireDeadMember(
  context: PlannerContext,
): DeadMember & { readonly binary: NonNullable<PlannerContext['binary']> } {
  const dead = findDeadMember(context);
  if (dead === null || context.binary === null) throw new Error('unblock-dead-row was planned without a dead member');
  return { ...dead, binary: context.binary };
}

/**
 * Returns a planner context in which the common binary is that of the surviving members, and the dead member's row is
 * the only one to change.
 */
export function toSurvivorContext(context: PlannerContext): PlannerContext {
  const binary = findCommonBinary(context.reached);
  const row = findDeadMember(context)?.row ?? null;
  const differs = row !== null && binary !== null && row.apiExtensions !== binary.extensions;
  return { ...context, binary, stale: differs && row.state === 'created' ? [row] : [] };
}

/**
 * Whether the patch raises the dead member's recorded API extension count, which happens if the member missed an
 * upgrade.
 */
export function raisesDeadRow(context: PlannerContext): boolean {
  const count = findDeadMember(context)?.row.apiExtensions ?? null;
  return count !== null && context.binary !== null && count < context.binary.extensions;
}
