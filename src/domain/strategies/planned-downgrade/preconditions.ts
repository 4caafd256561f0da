/** The whole cluster lower, because a person wants it. */
import { guardMembers } from '../shared/guard-members.ts';
import { guardMove } from '../shared/guard-move.ts';
import { guardCounts, guardLatent } from '../shared/guard-versions.ts';
import { moveOf, type Move } from '../shared/move.ts';
import { notNow, when, withoutRepeats, type Reason } from '../shared/reasons.ts';
import type { PlannerView } from '../shared/view.ts';

export function against(view: PlannerView): readonly Reason[] {
  const { to, cluster } = view.input;
  if (to === undefined || to === null) return [notNow({ of: 'no-target-named', cluster: cluster.name })];
  const answer = moveOf(view);
  const common = [...guardMembers(view), ...guardLatent(view), ...guardCounts(view)];
  if (answer.kind === 'unknown') {
    return withoutRepeats([...common, { code: 'unknown-version', says: answer.reason }]);
  }
  const { move } = answer;
  return withoutRepeats([
    ...common,
    ...guardLower(view, move),
    ...when(move.target.hasFix === null, 'unknown-version', { of: 'fix-unknown' }),
    ...when(move.rowsNeed === 'stuck', 'somebody-serves', { of: 'rows-stuck' }),
    ...guardMove(view, move),
  ]);
}

function guardLower(view: PlannerView, { target, moving, above }: Move): readonly Reason[] {
  if (moving.length === 0) {
    return above.length === 0 ? [{ code: 'in-step', says: { of: 'build-already' } }] : [notNow({ of: 'rows-only' })];
  }
  const highest = Math.max(...view.reached.map(({ installed }) => installed?.extensions ?? 0));
  return when(above.length === 0 && target.extensions >= highest, 'strategy-not-available', {
    of: 'not-lower',
    extensions: target.extensions,
  });
}
