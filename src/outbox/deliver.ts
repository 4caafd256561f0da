/**
 * One card to its chat: under its parent's thread, not more often than allowed, with growing pauses after failures. Owns what a
 * delivery's answer means for the card; never throws for what a chat or a renderer does.
 */
import { assertNever } from '../domain/common/assert-never.ts';
import type { Platform } from '../domain/policy/person.ts';
import type { Address, ChatPort, Delivery } from '../ports/chat.ts';
import type { Present } from '../ports/present.ts';
import type { Card, Store } from '../ports/store.ts';
import type { Clock, Log, Timers } from '../ports/system.ts';
import { undeliveredWords } from '../messages/deliveries.ts';
import { isInProgress, isNews } from './card-subject.ts';
import { createPace } from './edit-throttle.ts';

const BACK_OFF_MS = 1_000;
const MOST_BACK_OFF_MS = 60_000;
/** For what somebody has to mend: they may do it in a minute, or next week. */
const BLOCKED_MS = 5_000;
const MOST_BLOCKED_MS = 10 * 60_000;

export interface OutboxDeps {
  readonly store: Store;
  readonly chats: ReadonlyMap<Platform, ChatPort>;
  readonly present: Present;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  /** Least time between two edits of the card of a running run, in ms; other states are shown at once. Default 2000. */
  readonly minEditMs?: number;
}

export interface Due {
  /** Time until this card has to be looked at again, in ms: 0 when it was delivered (it may be behind again). */
  readonly inMs: number;
  /** It waits for a person to mend something, or for a card that does. */
  readonly isStuck: boolean;
}

export interface Deliverer {
  /** `behind` are the cards of this round, `stuck` those among them that were found to be so before this one. */
  deliver(card: Card, behind: readonly Card[], stuck: ReadonlySet<string>): Promise<Due>;
}

type Place =
  | { readonly kind: 'here'; readonly address: Address }
  | { readonly kind: 'later'; readonly parent: string }
  | { readonly kind: 'gone' };

/** A card that this process tried in vain. */
interface Failed extends Pick<Address, 'platform' | 'channel'> {
  readonly revision: number;
  readonly isBlocked: boolean;
}

const DONE: Due = { inMs: 0, isStuck: false };

export function createDeliverer(deps: Omit<OutboxDeps, 'minEditMs'>, minEditMs: number): Deliverer {
  const { store, chats, clock, log } = deps;
  const pace = createPace(minEditMs);
  const failed = new Map<string, Failed>();

  /** What somebody has mended for one card is mended for its neighbours. */
  function mended({ address }: Card): void {
    for (const [id, one] of failed) {
      if (one.isBlocked && one.platform === address.platform && one.channel === address.channel) failed.delete(id);
    }
  }

  async function deliver(card: Card, behind: readonly Card[], stuck: ReadonlySet<string>): Promise<Due> {
    const chat = chats.get(card.address.platform);
    if (chat === undefined) return { inMs: Number.MAX_SAFE_INTEGER, isStuck: false };
    const wait = Math.max(pauseOf(card), await editPause(card, chat));
    if (wait > 0) return { inMs: wait, isStuck: isBlocked(card) };
    const place = await findPlace(card, behind);
    if (place.kind === 'later') return { inMs: Number.MAX_SAFE_INTEGER, isStuck: stuck.has(place.parent) };
    if (place.kind === 'gone') return giveUp(card, undeliveredWords('no-parent'));
    if (card.externalId === null && !(await isNews(store, card.subject, clock.nowMs()))) {
      return giveUp(card, undeliveredWords('outdated'));
    }
    return settle(card, await send(card, chat, place.address));
  }

  /** A new revision, and a new process, may find that it was mended. */
  function pauseOf(card: Card): number {
    const last = failed.get(card.id);
    if (last === undefined || (last.isBlocked && last.revision < card.revision)) return 0;
    return card.notBefore - clock.nowMs();
  }

  function isBlocked({ id }: Card): boolean {
    return failed.get(id)?.isBlocked === true;
  }

  /** Only the card of a running run changes often enough to be held back. */
  async function editPause(card: Card, chat: ChatPort): Promise<number> {
    const wait = card.externalId === null || chat.hasFreeEdits === true ? 0 : pace.pauseOf(card, clock.nowMs());
    return wait > 0 && (await isInProgress(store, card.subject)) ? wait : 0;
  }

  async function findPlace(card: Card, behind: readonly Card[]): Promise<Place> {
    if (card.parent === null) return { kind: 'here', address: card.address };
    const parent = await store.findCard(card.parent);
    if (parent === null) return { kind: 'gone' };
    if (parent.externalId !== null) {
      return { kind: 'here', address: { ...card.address, thread: await threadOf(parent) } };
    }
    // Never posted and not waiting to be: its place is gone.
    return behind.some(({ id }) => id === parent.id) ? { kind: 'later', parent: parent.id } : { kind: 'gone' };
  }

  /** One thread, however deep it hangs: that of the outermost card. */
  async function threadOf(card: Card): Promise<string | null> {
    const above = card.parent === null ? null : await store.findCard(card.parent);
    if (above !== null && above.externalId !== null) return threadOf(above);
    return card.address.thread ?? card.externalId;
  }

  /** Null when there is nothing to say any more. */
  async function send(card: Card, chat: ChatPort, address: Address): Promise<Delivery | null> {
    try {
      const rendered = await deps.present.render(card.subject);
      if (rendered === null) return null;
      if (card.externalId === null) return await chat.post(address, rendered, card.id);
      const edited = await chat.edit(address, card.externalId, rendered);
      if (edited.kind !== 'gone' || !(await isNews(store, card.subject, clock.nowMs()))) return edited;
      log.warn('a card can not be changed any more and is posted anew', { card: card.id, reason: edited.reason });
      return await chat.post(address, rendered, `${card.id}-${card.revision}`);
    } catch (cause) {
      log.error('a card could not be rendered or sent', { card: card.id }, cause);
      return { kind: 'retry', afterMs: 0, reason: undeliveredWords('fault') };
    }
  }

  async function settle(card: Card, delivery: Delivery | null): Promise<Due> {
    if (delivery === null) return giveUp(card, undeliveredWords('nothing-to-say'));
    switch (delivery.kind) {
      case 'delivered':
        if (failed.get(card.id)?.isBlocked === true) mended(card);
        failed.delete(card.id);
        pace.shown(card, clock.nowMs());
        await store.recordDelivery({ card: card.id, revision: card.revision, externalId: delivery.externalId });
        return DONE;
      case 'gone':
        return giveUp(card, delivery.reason);
      case 'blocked':
        return tryAgain(card, delivery, growing(card, BLOCKED_MS, MOST_BLOCKED_MS));
      case 'retry':
        return tryAgain(card, delivery, Math.max(delivery.afterMs, growing(card, BACK_OFF_MS, MOST_BACK_OFF_MS)));
      default:
        return assertNever(delivery);
    }
  }

  async function tryAgain(
    card: Card,
    { kind, reason }: Extract<Delivery, { kind: 'blocked' | 'retry' }>,
    pause: number,
  ): Promise<Due> {
    const { platform, channel } = card.address;
    failed.set(card.id, { revision: card.revision, isBlocked: kind === 'blocked', platform, channel });
    log.warn('a card was not delivered and is tried again', { card: card.id, attempts: card.attempts, pause, reason });
    await store.recordDeliveryFailure({ card: card.id, notBefore: clock.nowMs() + pause, gone: false, reason });
    return { inMs: pause, isStuck: kind === 'blocked' };
  }

  async function giveUp(card: Card, reason: string): Promise<Due> {
    failed.delete(card.id);
    log.warn('a card can not be delivered and is given up', { card: card.id, reason });
    await store.recordDeliveryFailure({ card: card.id, notBefore: 0, gone: true, reason });
    return DONE;
  }

  return { deliver };
}

/** Twice as long after each failure. */
function growing({ attempts }: Card, first: number, most: number): number {
  return Math.min(first * 2 ** Math.min(attempts, 10), most);
}
