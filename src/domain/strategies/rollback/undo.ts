/** What of the earlier run is to be undone: a file that LXD has not taken, or the build that its patch led away from. */
import { patchMark } from '../../common/ids.ts';
import type { GivenUp } from '../../plan/effects.ts';
import { moveTo, type Move, type MoveAnswer } from '../shared/move.ts';
import { targetWithCount } from '../shared/target-build.ts';
import type { PlannerView, ReachedMember } from '../shared/view.ts';

/** Members on which that run's own file still lies. */
export function unconsumed(view: PlannerView): readonly ReachedMember[] {
  const undo = view.input.undo ?? null;
  if (undo === null) return [];
  const mark = patchMark(undo.run);
  return view.reached.filter(({ facts }) => (facts.leftovers?.patchGlobal ?? '').split('\n')[0] === mark);
}

/** True if removing the files undoes the run. Once one member has applied its copy, the others' copies go and all members move too. */
export function isOnlyFiles(view: PlannerView): boolean {
  const { count = null, givenUp } = view.input.undo ?? {};
  const isApplied = count !== null && view.rows?.rows.every(({ apiExtensions }) => apiExtensions !== count) === true;
  return unconsumed(view).length > 0 && (givenUp !== undefined || !isApplied);
}

/** Whether every leftover patch file is that run's own, which the rollback removes first. */
export function hasOnlyOwnFiles(view: PlannerView): boolean {
  const own = unconsumed(view);
  return view.reached.every((member) => {
    const { leftovers } = member.facts;
    return leftovers?.patchLocal === false && (leftovers.patchGlobal === null || own.includes(member));
  });
}

export function undoMoveOf(view: PlannerView): MoveAnswer {
  const count = view.input.undo?.count ?? null;
  if (count === null) return { kind: 'unknown', reason: { of: 'no-patch-written' } };
  const answer = targetWithCount(view, count);
  return answer.kind === 'unknown' ? answer : { kind: 'move', move: moveTo(view, answer.target) };
}

export function requireUndoMove(view: PlannerView): Move {
  const answer = undoMoveOf(view);
  if (answer.kind === 'unknown') throw new Error(`a rollback was planned without a build: ${answer.reason.of}`);
  return answer.move;
}

/** The rollback of a run that gave a member up leaves that one alone too. */
export function givenUpBefore(view: PlannerView): GivenUp | null {
  const givenUp = view.input.undo?.givenUp;
  if (givenUp === undefined || view.members.some(({ member, facts }) => member === givenUp.member && facts !== null)) {
    return null;
  }
  return { ...givenUp, followUp: { code: 'not-looked-at' } };
}
