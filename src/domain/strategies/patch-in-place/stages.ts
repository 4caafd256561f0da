/** One file on one member that crash-loops. */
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
import { approvedOrFirst, inPhase, type PlannerView, type ReachedMember } from '../shared/view.ts';

export function stages(view: PlannerView): readonly StageDraft[] {
  const run = runOf(view);
  const patch = requirePatch(view, 300);
  const chosen = chooseLooper(view);
  return withHealing(view, [
    backUp(view, run, false),
    writePatch([chosen], run, patch),
    awaitConsumed([chosen]),
    awaitReady(view.reached, READY_S),
    removePatch(view, run),
  ]);
}

/** A crash-looping voter, since voters are up when there is a leader at all; else the first that crash-loops. */
export function chooseLooper(view: PlannerView): ReachedMember {
  const loopers = inPhase(view, 'crash-looping');
  const voters = loopers.filter(({ facts }) =>
    facts.raft?.some(({ address, role }) => role === 'voter' && address === facts.clusterAddress),
  );
  const chosen = approvedOrFirst(view, 'write-patch', voters.length > 0 ? voters : loopers);
  if (chosen === null) throw new Error('patch-in-place was planned without a crash-looping member');
  return chosen;
}
