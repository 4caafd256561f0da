/**
 * Queues a timeline entry as a thread reply to a run's or an incident's chat cards. The outbox delivers it, so it
 * survives a chat outage or a restart.
 */
import type { TimelineEntry } from '../domain/timeline/timeline.ts';
import type { CardSubject, Store } from './store.ts';

/** Posts the entry in the thread of each public card of `parent`. */
export async function announceEntry(
  deps: { readonly store: Pick<Store, 'listCards' | 'addCard'> },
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
