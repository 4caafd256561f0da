/** Leftover patch files are removed. If the patch was applied, all members then go forward together. */
import { removePatch, type StageDraft } from '../shared/drafts.ts';
import { moveStages } from '../shared/move-stages.ts';
import type { PlannerView } from '../shared/view.ts';
import { isOnlyFiles, requireUndoMove, unconsumed } from './undo.ts';

export function stages(view: PlannerView): readonly StageDraft[] {
  const undo = view.input.undo ?? null;
  // Its absence is asserted on every member.
  const removal = undo !== null && unconsumed(view).length > 0 ? [removePatch(view, undo.run)] : [];
  return isOnlyFiles(view) ? removal : [...removal, ...moveStages(view, requireUndoMove(view))];
}
