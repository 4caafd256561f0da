/**
 * Builds the parameters of the SQL statement that corrects the nodes table. It updates, by ID, every row that records
 * more API extensions than the members' binary has, but only if the row still has the schema and one of the counts that
 * the probe read. A row that has changed since is left alone. The step that writes the statement adds its expiry time.
 */
import type { PatchParams } from '../../domain/plan/step-kinds.ts';
import { getHealingPatchParams } from './healing.ts';
import type { PlannerContext } from './planner-context.ts';

/** Maximum TTL of a patch, in seconds. A leftover patch file without an expiry can take down a healthy cluster. */
const MAX_PATCH_TTL_S = 900;

export function requirePatchParams(context: PlannerContext, lifetimeS: number): PatchParams {
  const { binary, stale } = context;
  if (binary === null || stale.length === 0) throw new Error('patch was planned without rows to change');
  return {
    target: binary.extensions,
    schema: binary.schema,
    rowIds: uniqueAscending(stale.map(({ id }) => id)),
    oldCounts: uniqueAscending(stale.map(({ apiExtensions }) => apiExtensions)),
    lifetimeS: Math.min(lifetimeS, MAX_PATCH_TTL_S),
    ...getHealingPatchParams(context),
  };
}

export function uniqueAscending(numbers: readonly number[]): readonly number[] {
  return [...new Set(numbers)].sort((a, b) => a - b);
}
