/** Stages of `patch-in-place`. */
import {
  buildAwaitConsumedStage,
  buildAwaitReadyStage,
  buildBackupStage,
  READY_TIMEOUT_S,
  buildRemovePatchStage,
  getPlanRunId,
  buildWritePatchStage,
  type StageDraft,
} from '../shared/drafts.ts';
import { withHealingDisabled } from '../shared/healing.ts';
import { requirePatchParams } from '../shared/patch.ts';
import { listApprovedMembers, inPhase, type PlannerContext, type ReachedMember } from '../shared/view.ts';

export function buildPatchInPlaceStages(context: PlannerContext): readonly StageDraft[] {
  const run = getPlanRunId(context);
  const patch = requirePatchParams(context, 300);
  const patched = listMembersToPatch(context);
  return withHealingDisabled(context, [
    buildBackupStage(context, run, false),
    buildWritePatchStage(patched, run, patch),
    buildAwaitConsumedStage(patched),
    buildAwaitReadyStage(context.reached, READY_TIMEOUT_S),
    buildRemovePatchStage(context, run),
  ]);
}

/**
 * Lists the members that get the patch file. In a single probe a crash-looping member can appear to be waiting, so the
 * approved list is kept as long as one of its members is still crash-looping.
 */
export function listMembersToPatch(context: PlannerContext): readonly ReachedMember[] {
  const [approved = []] = listApprovedMembers(context, 'write-patch');
  return approved.some(({ phase }) => phase === 'crash-looping') ? approved : inPhase(context, 'crash-looping');
}
