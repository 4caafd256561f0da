/** Remembers which instances have run, because the recorded power state also comes with an import or a snapshot. */
import { type groupCopies, readPlacement } from '../cluster/instances.ts';
import { isOnline } from '../cluster/liveness.ts';
import { type DiagnosisContext, isStandalone } from '../diagnosis/diagnosis-context.ts';

export function advanceSeenRunning(
  { reached }: DiagnosisContext,
  running: ReturnType<typeof groupCopies>,
  before: readonly string[] = [],
): readonly string[] {
  const missing = before.filter((name) => !running.has(name));
  if (missing.length === 0) return before.length === running.size ? before : [...running.keys()];
  const { isComplete, locations, stopped } = readPlacement(
    reached.filter((node) => isOnline(node) && !isStandalone(node)),
  );
  return [
    ...running.keys(),
    ...missing.filter((name) => !isComplete || (locations.has(name) && stopped?.has(name) !== true)),
  ];
}
