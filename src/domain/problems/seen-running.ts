/** Remembers which instances have run, because the recorded power state also comes with an import or a snapshot. */
import { groupCopies, readPlacement } from '../cluster/instances.ts';
import { isOnline } from '../cluster/liveness.ts';
import { type DiagnosisContext, isStandalone } from '../diagnosis/diagnosis-context.ts';

export function advanceSeenRunning({ reached }: DiagnosisContext, before: readonly string[] = []): readonly string[] {
  const { isComplete, locations, stopped } = readPlacement(
    reached.filter((node) => isOnline(node) && !isStandalone(node)),
  );
  const kept = before.filter((name) => !isComplete || (locations.has(name) && stopped?.has(name) !== true));
  return [...new Set([...kept, ...groupCopies(reached).keys()])].toSorted();
}
