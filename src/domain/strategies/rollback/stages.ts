/** The file goes, or all members go forward together. */
import { removePatch, type StageDraft } from '../shared/drafts.ts';
import { moveStages } from '../shared/move-stages.ts';
import type { PlannerView } from '../shared/view.ts';
import { requireUndoMove, unconsumed } from './undo.ts';

export function stages(view: PlannerView): readonly StageDraft[] {
  const undo = view.input.undo ?? null;
  // Its absence is asserted on every member.
  if (undo !== null && unconsumed(view).length > 0) return [removePatch(view, undo.run)];
  return moveStages(view, requireUndoMove(view));
}
