/** Stages of `rollback`. */
import { buildRemovePatchStage, type StageDraft } from '../shared/drafts.ts';
import { buildVersionChangeStages } from '../shared/move-stages.ts';
import type { PlannerContext } from '../shared/view.ts';
import { isFileRemovalOnly, requireRollbackChange, listUnconsumedPatchMembers } from './undo.ts';

export function buildRollbackStages(context: PlannerContext): readonly StageDraft[] {
  const undo = context.input.undo ?? null;
  // The removal step runs on every member, to assert that no patch file remains.
  const removal =
    undo !== null && listUnconsumedPatchMembers(context).length > 0 ? [buildRemovePatchStage(context, undo.run)] : [];
  return isFileRemovalOnly(context)
    ? removal
    : [...removal, ...buildVersionChangeStages(context, requireRollbackChange(context))];
}
