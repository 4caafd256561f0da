/** Preconditions of `rollback`. */
import type { ExcludedMember } from '../../plan/effects.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardVersionChange } from '../shared/guard-move.ts';
import { guardCounts, guardLatentSkew } from '../shared/guard-versions.ts';
import { notApplicable, refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import type { PlannerContext } from '../shared/view.ts';
import { hasOnlyOwnFiles, isFileRemovalOnly, resolveRollbackChange } from './undo.ts';

export function findRollbackBlockers(context: PlannerContext): readonly Reason[] {
  if ((context.input.undo ?? null) === null) return [notApplicable({ of: 'no-run-named' })];
  const excluded = context.input.undo?.givenUp;
  if (isFileRemovalOnly(context))
    return guardMembers(context).filter((reason) => !isOnlyExcludedUnreachable(context, reason, excluded));
  if (excluded !== undefined) {
    return [{ code: 'rollback-not-possible', says: { of: 'given-up', member: excluded.member } }];
  }
  const result = resolveRollbackChange(context);
  if (result.kind === 'unknown') return [{ code: 'rollback-not-possible', says: result.reason }];
  const { change } = result;
  if (change.changing.length === 0) return [{ code: 'rollback-not-possible', says: { of: 'undone-already' } }];
  return dedupeReasons([
    ...guardMembers(context),
    ...guardLatentSkew(context),
    ...guardCounts(context),
    ...refuseIf(change.rowFix !== 'none', 'rollback-not-possible', { of: 'rows-above-undo' }),
    ...guardVersionChange(context, change).filter(
      ({ code }) => code !== 'patch-left-over' || !hasOnlyOwnFiles(context),
    ),
  ]);
}

/**
 * Whether the reason is only that the excluded member is unreachable, which does not block the rollback. Any other
 * unreachable member does.
 */
function isOnlyExcludedUnreachable(
  context: PlannerContext,
  { code }: Reason,
  excluded: ExcludedMember | undefined,
): boolean {
  if (excluded === undefined || code !== 'member-unreachable') return false;
  return context.members.every(({ member, facts }) => facts !== null || member === excluded.member);
}
