/** Pauses a channel that a platform has rate-limited, and lets mentions overtake its other cards until it has caught up. */
import type { Card } from '../ports/store.ts';
import type { CardPresenter } from '../ports/card-presenter.ts';
import type { Clock } from '../ports/system.ts';

export interface RateLimits {
  pause(card: Card, ms: number): void;
  /** 0 means that the card's channel is not paused. A pause lasts at least until the cards are ordered again. */
  getDelayMs(card: Card): number;
  /** Takes all pending cards of the platform, oldest first, and returns them in the order of delivery. */
  order(pending: readonly Card[]): Promise<readonly Card[]>;
}

/** Each platform needs its own. */
export function createRateLimits(clock: Clock, present: CardPresenter): RateLimits {
  const pausedUntil = new Map<string, number>();
  const unordered = new Set<string>();
  let mentions = new Map<string, boolean>();

  /** The delivery reports a card that cannot be rendered. */
  async function hasMention({ subject, address }: Card): Promise<boolean> {
    const rendered = await present.render(subject, address.platform).catch(() => null);
    return rendered?.calls?.some((principal) => principal.startsWith(`${address.platform}:`)) === true;
  }

  return {
    pause({ address }, ms) {
      pausedUntil.set(address.channel, clock.monotonicMs() + ms);
      unordered.add(address.channel);
    },
    getDelayMs({ address: { channel } }) {
      return Math.max(Number(unordered.has(channel)), (pausedUntil.get(channel) ?? -Infinity) - clock.monotonicMs());
    },
    async order(pending) {
      unordered.clear();
      const busy = new Set(pending.map(({ address }) => address.channel));
      for (const channel of pausedUntil.keys()) if (!busy.has(channel)) pausedUntil.delete(channel);
      const earlier = mentions;
      mentions = new Map();
      for (const card of pending) {
        if (card.externalId === null && pausedUntil.has(card.address.channel))
          mentions.set(card.id, earlier.get(card.id) ?? (await hasMention(card)));
      }
      const urgent = new Set(pending.flatMap(({ id, parent }) => (mentions.get(id) === true ? [id, parent] : [])));
      return pending.toSorted((a, b) => Number(urgent.has(b.id)) - Number(urgent.has(a.id)));
    },
  };
}
