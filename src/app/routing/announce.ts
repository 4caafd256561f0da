/**
 * Posts timeline entries as cards in the thread of a run or incident. They go through the outbox, so they survive a
 * chat outage or a restart.
 */
import type { Run } from '../../domain/run/run.ts';
import type { TimelineEntry, TimelineKind } from '../../domain/timeline/timeline.ts';
import type { CardSubject } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';

export async function announceLatestEntry(deps: Pick<AppDeps, 'store'>, run: Run, kind: TimelineKind): Promise<void> {
  const entries = await deps.store.listTimeline({ run: run.id });
  const entry = entries.findLast((each) => each.kind === kind);
  if (entry !== undefined) await announceEntry(deps, { kind: 'run', run: run.id }, entry);
}

/** Posts the entry in the thread of each public card of `parent`. */
export async function announceEntry(
  deps: Pick<AppDeps, 'store'>,
  parent: CardSubject,
  { sequence }: TimelineEntry,
): Promise<void> {
  const subject = { kind: 'timeline-entry', sequence } as const;
  for (const card of await deps.store.listCards(parent)) {
    if (card.address.user !== null) continue;
    // The card ID is deterministic, which makes this call idempotent.
    await deps.store.addCard({ id: `${card.id}-t${sequence}`, subject, address: card.address, parent: card.id });
  }
}
