/**
 * The patch goes on every crash-looping member. LXD deletes the file before it commits, and members without one exit on the version
 * check in the same second, so a single file is often lost together with the quorum. After the first commit the other copies match no row.
 */
import {
  awaitConsumed,
  awaitReady,
  backUp,
  READY_S,
  removePatch,
  runOf,
  writePatch,
  type StageDraft,
} from '../shared/drafts.ts';
import { withHealing } from '../shared/healing.ts';
import { requirePatch } from '../shared/patch.ts';
import { approvedMembers, inPhase, type PlannerView, type ReachedMember } from '../shared/view.ts';

export function stages(view: PlannerView): readonly StageDraft[] {
  const run = runOf(view);
  const patch = requirePatch(view, 300);
  const patched = patchedMembers(view);
  return withHealing(view, [
    backUp(view, run, false),
    writePatch(patched, run, patch),
    awaitConsumed(patched),
    awaitReady(view.reached, READY_S),
    removePatch(view, run),
  ]);
}

/** A crash-looping member can look like a waiting one in a single probe, so the approved members stay while one of them still loops. */
export function patchedMembers(view: PlannerView): readonly ReachedMember[] {
  const [approved = []] = approvedMembers(view, 'write-patch');
  return approved.some(({ phase }) => phase === 'crash-looping') ? approved : inPhase(view, 'crash-looping');
}
