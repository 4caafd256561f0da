/** A file that LXD has not taken can always go; the way back to the build of before has the guards of any move. */
import type { GivenUp } from '../../plan/effects.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardMove } from '../shared/guard-move.ts';
import { guardCounts, guardLatent } from '../shared/guard-versions.ts';
import { notNow, when, withoutRepeats, type Reason } from '../shared/reasons.ts';
import type { PlannerView } from '../shared/view.ts';
import { hasOnlyOwnFiles, isOnlyFiles, undoMoveOf } from './undo.ts';

export function against(view: PlannerView): readonly Reason[] {
  if ((view.input.undo ?? null) === null) return [notNow({ of: 'no-run-named' })];
  const givenUp = view.input.undo?.givenUp;
  if (isOnlyFiles(view)) return guardMembers(view).filter((reason) => !isAbout(view, reason, givenUp));
  if (givenUp !== undefined) {
    return [{ code: 'rollback-not-possible', says: { of: 'given-up', member: givenUp.member } }];
  }
  const answer = undoMoveOf(view);
  if (answer.kind === 'unknown') return [{ code: 'rollback-not-possible', says: answer.reason }];
  const { move } = answer;
  if (move.moving.length === 0) return [{ code: 'rollback-not-possible', says: { of: 'undone-already' } }];
  return withoutRepeats([
    ...guardMembers(view),
    ...guardLatent(view),
    ...guardCounts(view),
    ...when(move.rowsNeed !== 'none', 'rollback-not-possible', { of: 'rows-above-undo' }),
    ...guardMove(view, move).filter(({ code }) => code !== 'patch-left-over' || !hasOnlyOwnFiles(view)),
  ]);
}

/** That the member which was given up is not reached speaks against nothing; where another one is missing too, it does. */
function isAbout(view: PlannerView, { code }: Reason, givenUp: GivenUp | undefined): boolean {
  if (givenUp === undefined || code !== 'member-unreachable') return false;
  return view.members.every(({ member, facts }) => facts !== null || member === givenUp.member);
}
