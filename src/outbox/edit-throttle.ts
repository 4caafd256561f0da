/**
 * How often cards that show progress may be edited: a platform counts all edits together, so that several runs at once share what one
 * run may have. Pure but for its memory.
 */
import type { Platform } from '../domain/policy/person.ts';
import type { Card } from '../ports/store.ts';

export interface Pace {
  /** Time until the card may be edited again, in ms; 0 or less when it may. */
  pauseOf(card: Card, now: number): number;
  shown(card: Card, now: number): void;
}

/** A card that was edited within this time is taken for one that will be again. */
const LIVELY_MS = 30_000;

interface Shown {
  readonly platform: Platform;
  readonly at: number;
  readonly wasEdit: boolean;
}

export function createPace(minEditMs: number): Pace {
  const last = new Map<string, Shown>();

  function lively(platform: Platform, now: number): number {
    return [...last.values()].filter((one) => one.wasEdit && one.platform === platform && now - one.at < LIVELY_MS)
      .length;
  }

  return {
    pauseOf({ id, address }, now) {
      const shown = last.get(id);
      return shown === undefined ? 0 : shown.at + minEditMs * Math.max(1, lively(address.platform, now)) - now;
    },
    shown({ id, address, externalId, subject }, now) {
      for (const [old, { at }] of last) if (now - at > LIVELY_MS) last.delete(old);
      if (subject.kind === 'run') last.set(id, { platform: address.platform, at: now, wasEdit: externalId !== null });
    },
  };
}
