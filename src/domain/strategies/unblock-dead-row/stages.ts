/**
 * A file on every living member: with one voter gone the others need each other for a majority, and one that has no file of its own may
 * fail and go while another one's transaction is under way. The file may be taken at different moments; the guard makes all but the
 * first do nothing.
 */
import type { PatchParams } from '../../plan/step.ts';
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
import type { PlannerView } from '../shared/view.ts';
import { deadRowView, raises } from './dead.ts';

/** In s: a waiting daemon looks again after a minute at the latest. */
const CONSUME_WAITING_S = 90;

export function stages(whole: PlannerView): readonly StageDraft[] {
  const view = deadRowView(whole);
  const run = runOf(view);
  const params = requirePatch(view, 300);
  const patch: PatchParams = raises(view) ? { ...params, mayRaise: true } : params;
  return withHealing(view, [
    backUp(view, run, false),
    writePatch(view.reached, run, patch),
    awaitConsumed(view.reached, CONSUME_WAITING_S),
    awaitReady(view.reached, READY_S),
    removePatch(view, run),
  ]);
}
