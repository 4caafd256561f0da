/**
 * Records the results of deliveries. A result that the database cannot take, as on a full disk, is kept in memory until
 * it can, so that its card is not sent again and the cards in its thread can follow.
 */
import { type Card, type Store, StoreError } from '../ports/store.ts';
import type { Log } from '../ports/system.ts';

type Delivery = Parameters<Store['recordDelivery']>[0];
type Failure = Parameters<Store['recordDeliveryFailure']>[0];

export interface DeliveryRecords extends Pick<Store, 'findCard' | 'recordDelivery' | 'recordDeliveryFailure'> {
  /** Returns all pending cards, oldest first, including those that are not due yet. */
  listPending(): Promise<readonly Card[]>;
  /** Tries to store the results that are only in memory, and returns whether none is left. */
  flush(): Promise<boolean>;
}

/** The failures are those since the delivery. */
interface Unsaved {
  readonly delivery?: Delivery | undefined;
  readonly failure?: Failure;
  readonly failureCount: number;
}

/** Each platform needs its own. */
export function createDeliveryRecords(store: Store, log: Log): DeliveryRecords {
  const unsaved = new Map<string, Unsaved>();

  async function save(card: string, { delivery, failure }: Unsaved): Promise<boolean> {
    try {
      if (delivery !== undefined) await store.recordDelivery(delivery);
      if (failure !== undefined) await store.recordDeliveryFailure(failure);
    } catch (error) {
      if (error instanceof StoreError) return false;
      unsaved.delete(card);
      throw error;
    }
    unsaved.delete(card);
    return true;
  }

  async function record(card: string, results: Unsaved): Promise<void> {
    unsaved.set(card, results);
    if (!(await save(card, results))) log.warn('cannot store the result of a delivery, will retry', { card });
  }

  function withUnsaved(card: Card): Card {
    const results = unsaved.get(card.id);
    if (results === undefined) return card;
    const { delivery, failureCount } = results;
    if (delivery === undefined) return { ...card, attempts: card.attempts + failureCount };
    return { ...card, externalId: delivery.externalId, deliveredRevision: delivery.revision, attempts: failureCount };
  }

  function isPending({ id, revision, deliveredRevision }: Card): boolean {
    return revision > deliveredRevision && unsaved.get(id)?.failure?.gone !== true;
  }

  return {
    recordDelivery: (delivery) => record(delivery.card, { delivery, failureCount: 0 }),
    recordDeliveryFailure(failure) {
      const { delivery, failureCount = 0 } = unsaved.get(failure.card) ?? {};
      return record(failure.card, { delivery, failure, failureCount: failureCount + 1 });
    },
    findCard(id) {
      const card = store.findCard(id);
      return card === null ? null : withUnsaved(card);
    },
    listPending: async () => store.dueCards(Number.MAX_SAFE_INTEGER).map(withUnsaved).filter(isPending),
    async flush() {
      for (const [card, results] of unsaved) if (!(await save(card, results))) return false;
      return true;
    },
  };
}
