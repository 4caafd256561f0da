/**
 * Throttles edits of progress cards. A chat platform applies one rate limit to all edits, so concurrent runs share the
 * edit rate of a single run.
 */
import type { Platform } from '../domain/common/person.ts';
import type { Card } from '../ports/store.ts';

export interface EditThrottle {
  /** Returns the time in ms until the card may be edited again. 0 or less means that it may be edited now. */
  getDelayMs(card: Card, now: number): number;
  /** Returns true for the first call about an active card, which may then be edited early. */
  skipOnce(card: Card): boolean;
  recordDelivery(card: Card, now: number): void;
}

/**
 * A card that was edited within this time counts as active and takes a share of the chat platform's edit rate limit.
 */
const ACTIVE_WINDOW_MS = 30_000;

interface LastDelivery {
  readonly platform: Platform;
  readonly at: number;
  readonly wasEdit: boolean;
}

export function createEditThrottle(minEditMs: number): EditThrottle {
  const deliveries = new Map<string, LastDelivery>();
  const skipped = new Set<string>();

  function countActiveCards(platform: Platform, now: number): number {
    return [...deliveries.values()].filter(
      (delivery) => delivery.wasEdit && delivery.platform === platform && now - delivery.at < ACTIVE_WINDOW_MS,
    ).length;
  }

  return {
    getDelayMs({ id, address }, now) {
      const previous = deliveries.get(id);
      return previous === undefined
        ? 0
        : previous.at + minEditMs * Math.max(1, countActiveCards(address.platform, now)) - now;
    },
    skipOnce({ id }) {
      const isFirst = !skipped.has(id);
      skipped.add(id);
      return isFirst;
    },
    recordDelivery({ id, address, externalId, subject }, now) {
      for (const [cardId, { at }] of deliveries) if (now - at > ACTIVE_WINDOW_MS) deliveries.delete(cardId);
      for (const cardId of skipped) if (!deliveries.has(cardId)) skipped.delete(cardId);
      if (subject.kind !== 'timeline-entry')
        deliveries.set(id, { platform: address.platform, at: now, wasEdit: externalId !== null });
    },
  };
}
