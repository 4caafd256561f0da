/** Remembers which instances have run, because the recorded power state also comes with an import or a snapshot. */
import { readPlacement } from '../cluster/instances.ts';
import { isOnline } from '../cluster/liveness.ts';
import { type DiagnosisContext, isStandalone } from '../diagnosis/diagnosis-context.ts';

export function advanceSeenRunning({ reached }: DiagnosisContext, before: readonly string[] = []): readonly string[] {
  const running = new Set(reached.flatMap(({ facts }) => facts.instances?.running.map(({ name }) => name) ?? []));
  const missing = before.filter((name) => !running.has(name));
  if (missing.length === 0) return before.length === running.size ? before : [...running];
  const { isComplete, locations, stopped } = readPlacement(
    reached.filter((node) => isOnline(node) && !isStandalone(node)),
  );
  return [...running, ...missing.filter((name) => !isComplete || (locations.has(name) && stopped?.has(name) !== true))];
}
