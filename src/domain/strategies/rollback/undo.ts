/** Determines what a rollback must undo. */
import { buildPatchHeader } from '../../common/ids.ts';
import type { ExcludedMember } from '../../plan/effects.ts';
import { buildVersionChange, type VersionChange, type VersionChangeResult } from '../shared/move.ts';
import { resolveTargetByCount } from '../shared/target-build.ts';
import type { PlannerContext, ReachedMember } from '../shared/view.ts';

/** Lists the members that still have the patch file of the run being rolled back. */
export function listUnconsumedPatchMembers(context: PlannerContext): readonly ReachedMember[] {
  const undo = context.input.undo ?? null;
  if (undo === null) return [];
  const header = buildPatchHeader(undo.run);
  return context.reached.filter(({ facts }) => (facts.leftovers?.patchGlobal ?? '').split('\n')[0] === header);
}

/**
 * Whether removing the patch files is enough to undo the run. Once any member has applied its copy, the rollback must
 * also change the version of all members.
 */
export function isFileRemovalOnly(context: PlannerContext): boolean {
  const { count = null, givenUp } = context.input.undo ?? {};
  const isApplied = count !== null && context.rows?.rows.every(({ apiExtensions }) => apiExtensions !== count) === true;
  return listUnconsumedPatchMembers(context).length > 0 && (givenUp !== undefined || !isApplied);
}

/** Whether every leftover patch file belongs to the run being rolled back. The rollback removes those files first. */
export function hasOnlyOwnFiles(context: PlannerContext): boolean {
  const own = listUnconsumedPatchMembers(context);
  return context.reached.every((member) => {
    const { leftovers } = member.facts;
    return leftovers?.patchLocal === false && (leftovers.patchGlobal === null || own.includes(member));
  });
}

export function resolveRollbackChange(context: PlannerContext): VersionChangeResult {
  const count = context.input.undo?.count ?? null;
  if (count === null) return { kind: 'unknown', reason: { of: 'no-patch-written' } };
  const result = resolveTargetByCount(context, count);
  return result.kind === 'unknown' ? result : { kind: 'move', change: buildVersionChange(context, result.target) };
}

export function requireRollbackChange(context: PlannerContext): VersionChange {
  const result = resolveRollbackChange(context);
  if (result.kind === 'unknown') throw new Error(`a rollback was planned without a build: ${result.reason.of}`);
  return result.change;
}

/** If the original run excluded a dead member that is still unreachable, the rollback excludes it too. */
export function findPreviouslyExcluded(context: PlannerContext): ExcludedMember | null {
  const excluded = context.input.undo?.givenUp;
  if (
    excluded === undefined ||
    context.members.some(({ member, facts }) => member === excluded.member && facts !== null)
  ) {
    return null;
  }
  return { ...excluded, followUp: { code: 'not-looked-at' } };
}
