import type { createCardRenderer } from '../../../src/app/run/render-card.ts';
import type { ChatPort } from '../../../src/ports/chat.ts';
import type { Card, Store } from '../../../src/ports/store.ts';

/** Delivers all due cards once, as the outbox does but without throttling or retries. */
export async function deliverCards(
  store: Store,
  present: ReturnType<typeof createCardRenderer>,
  chat: ChatPort,
  now: number,
): Promise<void> {
  for (const card of store.dueCards(now)) {
    const rendered = await present.render(card.subject, card.address.platform);
    if (rendered === null) continue;
    const address = { ...card.address, thread: await resolveThread(store, card) };
    const delivery =
      card.externalId === null
        ? await chat.post(address, rendered, card.id)
        : await chat.edit(address, card.externalId, rendered);
    if (delivery.kind !== 'delivered') throw new Error(`card delivery failed: ${delivery.kind}`);
    await store.recordDelivery({ card: card.id, revision: card.revision, externalId: delivery.externalId });
  }
}

async function resolveThread(store: Store, card: Card): Promise<string | null> {
  const parent = card.parent === null ? null : store.findCard(card.parent);
  if (parent === null) return card.address.thread;
  return (await resolveThread(store, parent)) ?? parent.externalId;
}
