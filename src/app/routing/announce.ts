/**
 * Posts timeline entries as cards in the thread of a run or incident. They go through the outbox, so they survive a
 * chat outage or a restart.
 */
import type { Run } from '../../domain/run/run.ts';
import type { TimelineKind } from '../../domain/timeline/timeline.ts';
import { announceEntry } from '../../ports/thread-replies.ts';
import type { AppDeps } from '../context/deps.ts';

export async function announceLatestEntry(deps: Pick<AppDeps, 'store'>, run: Run, kind: TimelineKind): Promise<void> {
  const entries = await deps.store.listTimeline({ run: run.id });
  const entry = entries.findLast((each) => each.kind === kind);
  if (entry !== undefined) await announceEntry(deps, { kind: 'run', run: run.id }, entry);
}
