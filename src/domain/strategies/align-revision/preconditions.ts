/** Preconditions of `align-revision`. */
import { guardMembers } from '../shared/guard-members.ts';
import { guardVersionChange } from '../shared/guard-move.ts';
import { guardCounts, guardLatentSkew } from '../shared/guard-versions.ts';
import { resolveVersionChange } from '../shared/move.ts';
import { notApplicable, refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import type { PlannerContext } from '../shared/view.ts';

export function findAlignRevisionBlockers(context: PlannerContext): readonly Reason[] {
  const { to } = context.input;
  if (context.binary !== null) return [notApplicable({ of: 'same-already' })];
  const result = resolveVersionChange(context);
  const common = [...guardMembers(context), ...guardLatentSkew(context), ...guardCounts(context)];
  if (result.kind === 'unknown') {
    const code = to === undefined || to === null ? 'mixed-binaries' : 'unknown-version';
    return dedupeReasons([...common, { code, says: result.reason }]);
  }
  const { change } = result;
  return dedupeReasons([
    ...common,
    ...refuseIf(change.rowFix === 'patch' || change.rowFix === 'stuck', 'roll-forward', {
      of: 'rows-above',
      rows: change.rowsAhead.map(({ name }) => name),
      extensions: change.target.extensions,
    }),
    ...guardVersionChange(context, change),
  ]);
}
