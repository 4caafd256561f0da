/** Different binaries are what it is there for; rows that would have to be corrected are another strategy's. */
import { guardMembers } from '../shared/guard-members.ts';
import { guardMove } from '../shared/guard-move.ts';
import { guardCounts, guardLatent } from '../shared/guard-versions.ts';
import { moveOf } from '../shared/move.ts';
import { notNow, when, withoutRepeats, type Reason } from '../shared/reasons.ts';
import type { PlannerView } from '../shared/view.ts';

export function against(view: PlannerView): readonly Reason[] {
  const { to } = view.input;
  if (view.binary !== null) return [notNow({ of: 'same-already' })];
  const answer = moveOf(view);
  const common = [...guardMembers(view), ...guardLatent(view), ...guardCounts(view)];
  if (answer.kind === 'unknown') {
    const code = to === undefined || to === null ? 'mixed-binaries' : 'unknown-version';
    return withoutRepeats([...common, { code, says: answer.reason }]);
  }
  const { move } = answer;
  return withoutRepeats([
    ...common,
    ...when(move.rowsNeed === 'patch' || move.rowsNeed === 'stuck', 'roll-forward', {
      of: 'rows-above',
      rows: move.above.map(({ name }) => name),
      extensions: move.target.extensions,
    }),
    ...guardMove(view, move),
  ]);
}
