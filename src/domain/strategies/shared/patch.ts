/**
 * The guarded statement (recovery rules): every row above the target, by id, only while it holds one of the counts that were read
 * and the schema is the one that was read. The writer adds the deadline. A row that changed meanwhile is left alone.
 */
import type { PatchParams } from '../../plan/step.ts';
import { healingInFile } from './healing.ts';
import type { PlannerView } from './view.ts';

/** A leftover without a deadline once stranded a healthy cluster; 15 minutes is the most that is allowed. */
const MAX_LIFETIME_S = 900;

export function requirePatch(view: PlannerView, lifetimeS: number): PatchParams {
  const { binary, stale } = view;
  if (binary === null || stale.length === 0) throw new Error('a patch was planned without rows to change');
  return {
    target: binary.extensions,
    schema: binary.schema,
    rowIds: ascending(stale.map(({ id }) => id)),
    oldCounts: ascending(stale.map(({ apiExtensions }) => apiExtensions)),
    lifetimeS: Math.min(lifetimeS, MAX_LIFETIME_S),
    ...healingInFile(view),
  };
}

export function ascending(numbers: readonly number[]): readonly number[] {
  return [...new Set(numbers)].sort((a, b) => a - b);
}
