/**
 * Delivers a single card to its chat: resolves the thread of its parent card, throttles edits, drops outdated cards,
 * backs off after failures and records the result. Chat and renderer errors are handled here and never thrown.
 */
import { assertNever } from '../domain/common/assert-never.ts';
import type { Platform } from '../domain/common/person.ts';
import { isEnded, type Run } from '../domain/run/run.ts';
import { isDaemonBack } from '../domain/run/steps.ts';
import { computeBackoffMs } from '../domain/time/backoff.ts';
import { DAY_MS } from '../domain/time/units.ts';
import type { TimelineEntry } from '../domain/timeline/timeline.ts';
import { formatUndeliveredReason } from '../messages/deliveries.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../ports/chat.ts';
import type { CardPresenter } from '../ports/card-presenter.ts';
import { type Card, type CardSubject, type Store, StoreError } from '../ports/store.ts';
import type { Clock, Log, Timers } from '../ports/system.ts';
import type { Webhook } from '../ports/webhook.ts';
import { recordCopies } from '../ports/record-copies.ts';
import type { DeliveryRecords } from './delivery-records.ts';
import { createEditThrottle } from './edit-throttle.ts';
import type { RateLimits } from './rate-limits.ts';

const RETRY_BACKOFF_MS = 1_000;
const MAX_RETRY_BACKOFF_MS = 60_000;
/**
 * The initial backoff for a delivery that is blocked until an administrator fixes something, which may take a minute or
 * a week.
 */
const BLOCKED_BACKOFF_MS = 5_000;
const MAX_BLOCKED_BACKOFF_MS = 10 * 60_000;

/** Discord's client waits out a short rate limit by itself, which shows only as a slow post. */
const SLOW_POST_MS = 2_000;

export interface OutboxDeps {
  readonly store: Store;
  readonly chats: ReadonlyMap<Platform, ChatPort>;
  readonly webhook?: Webhook | undefined;
  /** Called after each attempt to deliver an event. */
  readonly onWebhookResult?: (result: DeliveryResult) => Promise<void>;
  /** The webhook gets no event for such an entry. */
  readonly isOutdatedReminder?: (entry: TimelineEntry) => boolean;
  /** Returns where to post a card that its channel has refused, or null if it has no other place. */
  readonly findNewAddress?: (card: Card) => Address | null;
  readonly present: CardPresenter;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  /**
   * The minimum interval between edits of a card that shows a running run. Other states are shown immediately. Defaults to 2000
   * ms.
   */
  readonly minEditMs?: number;
}

export interface NextAttempt {
  /**
   * The time until the card must be checked again. 0 after a delivery, because the card may already have a newer
   * revision.
   */
  readonly inMs: number;
  /** Whether delivery of the card, or of its parent card, is blocked until a chat administrator fixes something. */
  readonly isStuck: boolean;
}

export interface Deliverer {
  /**
   * `pending` lists all cards of the current delivery round. `stuck` holds the IDs of those already found to be blocked
   * in this round.
   */
  deliver(card: Card, pending: readonly Card[], stuck: ReadonlySet<string>): Promise<NextAttempt>;
}

type Destination =
  | { readonly kind: 'here'; readonly address: Address }
  | { readonly kind: 'later'; readonly parent: string }
  | { readonly kind: 'gone' };

/** A failed delivery attempt by this process. */
interface FailedAttempt extends Pick<Address, 'platform' | 'channel'> {
  readonly revision: number;
  readonly isBlocked: boolean;
  /** On the monotonic clock, which cannot be set back. */
  readonly retryAt: number;
}

const DONE: NextAttempt = { inMs: 0, isStuck: false };

export function createDeliverer(
  deps: Omit<OutboxDeps, 'minEditMs'>,
  minEditMs: number,
  limits: RateLimits,
  records: DeliveryRecords,
): Deliverer {
  const { store, chats, clock, log } = deps;
  const throttle = createEditThrottle(minEditMs);
  const failed = new Map<string, FailedAttempt>();

  /** Retries the other blocked cards of a channel immediately: the fix that unblocked one card applies to them too. */
  function unblockChannel({ address }: Card): void {
    for (const [id, attempt] of failed) {
      if (attempt.isBlocked && attempt.platform === address.platform && attempt.channel === address.channel)
        failed.delete(id);
    }
  }

  async function deliver(card: Card, pending: readonly Card[], stuck: ReadonlySet<string>): Promise<NextAttempt> {
    const chat = chats.get(card.address.platform);
    if (chat === undefined) return { inMs: Number.MAX_SAFE_INTEGER, isStuck: false };
    const wait = Math.max(limits.getDelayMs(card), getBackoffDelay(card), loadEditDelay(card, chat));
    if (wait > 0) return { inMs: wait, isStuck: isBlocked(card) };
    const destination = await resolveDestination(card, pending);
    if (destination.kind === 'later') return { inMs: Number.MAX_SAFE_INTEGER, isStuck: stuck.has(destination.parent) };
    if (destination.kind === 'gone') return dropCard(card, formatUndeliveredReason('no-parent'));
    if (card.externalId === null && !(await isStillRelevant(store, card.subject, clock.nowMs()))) {
      return dropCard(card, formatUndeliveredReason('outdated'));
    }
    const startedAt = clock.monotonicMs();
    const result = await send(card, chat, destination.address);
    if (result?.kind === 'delivered' && card.externalId === null && clock.monotonicMs() - startedAt >= SLOW_POST_MS)
      limits.pause(card, 0);
    // After any other failure, the post may have arrived, and only a retry in the same channel can find that out.
    const isRefused = card.externalId === null && (result?.kind === 'blocked' || result?.kind === 'gone');
    const address = isRefused ? (deps.findNewAddress?.(card) ?? null) : null;
    return address === null ? recordResult(card, result) : moveCard(card, address);
  }

  async function moveCard(card: Card, address: Address): Promise<NextAttempt> {
    failed.delete(card.id);
    log.info('card was refused, moving it to the current channel', { card: card.id, channel: address.channel });
    try {
      await store.requeueCard(card.id, address);
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      return scheduleRetry(card, { kind: 'blocked', reason: error.problem.text }, MAX_RETRY_BACKOFF_MS);
    }
    return DONE;
  }

  /**
   * Returns the remaining backoff in ms. It is skipped after a restart, and for a new revision of a blocked card,
   * because the cause may have been fixed.
   */
  function getBackoffDelay(card: Card): number {
    const last = failed.get(card.id);
    if (last === undefined || (last.isBlocked && last.revision < card.revision)) return 0;
    return last.retryAt - clock.monotonicMs();
  }

  function isBlocked({ id }: Card): boolean {
    return failed.get(id)?.isBlocked === true;
  }

  /**
   * Returns the remaining edit throttle in ms. Only a card that shows a running run changes often enough to be
   * throttled, and the edit that says that LXD is back is not held up.
   */
  function loadEditDelay(card: Card, chat: ChatPort): number {
    const wait =
      card.externalId === null || chat.hasFreeEdits === true ? 0 : throttle.getDelayMs(card, clock.monotonicMs());
    const run = wait > 0 ? findShownRun(store, card.subject) : null;
    if (run?.state !== 'running') return 0;
    return isDaemonBack(run) && throttle.skipOnce(card) ? 0 : wait;
  }

  async function resolveDestination(card: Card, pending: readonly Card[]): Promise<Destination> {
    if (card.parent === null) return { kind: 'here', address: card.address };
    const parent = records.findCard(card.parent);
    if (parent === null) return { kind: 'gone' };
    if (parent.externalId !== null) {
      return { kind: 'here', address: { ...card.address, thread: await resolveThread(parent) } };
    }
    // If the parent card was never posted and is not pending, its thread will never exist.
    return pending.some(({ id }) => id === parent.id) ? { kind: 'later', parent: parent.id } : { kind: 'gone' };
  }

  /** Returns the thread of the outermost ancestor card. Nested cards all share that thread. */
  async function resolveThread(card: Card): Promise<string | null> {
    const parentCard = card.parent === null ? null : records.findCard(card.parent);
    if (parentCard !== null && parentCard.externalId !== null) return resolveThread(parentCard);
    return card.address.thread ?? card.externalId;
  }

  /** Renders the card, then posts or edits it, or deletes a copy. Returns null if there is nothing left to show. */
  async function send(card: Card, chat: ChatPort, address: Address): Promise<DeliveryResult | null> {
    try {
      if (card.isCopy === true) return (await chat.remove?.(address, card.externalId ?? '')) ?? null;
      const rendered = await deps.present.render(card.subject, address.platform);
      if (rendered === null) return null;
      if (card.externalId === null) return await post(chat, address, rendered, card.id);
      const edited = await chat.edit(address, card.externalId, rendered);
      if (edited.kind !== 'gone' || !(await isStillRelevant(store, card.subject, clock.nowMs()))) return edited;
      log.warn('card cannot be edited, posting it again', { card: card.id, reason: edited.reason });
      return await post(chat, address, rendered, `${card.id}-${card.revision}`);
    } catch (cause) {
      log.error('failed to render or send card', { card: card.id }, cause);
      return { kind: 'retry', afterMs: 0, reason: formatUndeliveredReason('fault') };
    }
  }

  /** An edit of the card cannot reach a file that was uploaded apart from it, so that is recorded as a copy. */
  async function post(
    chat: ChatPort,
    address: Address,
    rendered: RenderedMessage,
    nonce: string,
  ): Promise<DeliveryResult> {
    const delivery = await chat.post(address, rendered, nonce);
    if (delivery.kind === 'delivered') await recordCopies(deps, rendered, address, delivery.fileIds ?? []);
    return delivery;
  }

  async function recordResult(card: Card, delivery: DeliveryResult | null): Promise<NextAttempt> {
    if (delivery === null) return dropCard(card, formatUndeliveredReason('nothing-to-say'));
    if (delivery.kind === 'retry' && delivery.isRateLimit === true) {
      log.info('channel is rate-limited', { card: card.id, pause: delivery.afterMs });
      limits.pause(card, delivery.afterMs);
      return { inMs: delivery.afterMs, isStuck: false };
    }
    switch (delivery.kind) {
      case 'delivered':
        if (failed.get(card.id)?.isBlocked === true) unblockChannel(card);
        failed.delete(card.id);
        throttle.recordDelivery(card, clock.monotonicMs());
        await records.recordDelivery({ card: card.id, revision: card.revision, externalId: delivery.externalId });
        return DONE;
      case 'gone':
        return dropCard(card, delivery.reason);
      case 'blocked':
        return scheduleRetry(
          card,
          delivery,
          computeBackoffMs(card.attempts, BLOCKED_BACKOFF_MS, MAX_BLOCKED_BACKOFF_MS),
        );
      case 'retry':
        return scheduleRetry(
          card,
          delivery,
          Math.max(delivery.afterMs, computeBackoffMs(card.attempts, RETRY_BACKOFF_MS, MAX_RETRY_BACKOFF_MS)),
        );
      default:
        return assertNever(delivery);
    }
  }

  async function scheduleRetry(
    card: Card,
    { kind, reason }: Extract<DeliveryResult, { kind: 'blocked' | 'retry' }>,
    pause: number,
  ): Promise<NextAttempt> {
    const { platform, channel } = card.address;
    const retryAt = clock.monotonicMs() + pause;
    failed.set(card.id, { revision: card.revision, isBlocked: kind === 'blocked', retryAt, platform, channel });
    log.warn('card delivery failed, will retry', { card: card.id, attempts: card.attempts, pause, reason });
    await records.recordDeliveryFailure({ card: card.id, notBefore: clock.nowMs() + pause, gone: false, reason });
    return { inMs: pause, isStuck: kind === 'blocked' };
  }

  async function dropCard(card: Card, reason: string): Promise<NextAttempt> {
    failed.delete(card.id);
    log.warn('card cannot be delivered, dropping it', { card: card.id, reason });
    await records.recordDeliveryFailure({ card: card.id, notBefore: 0, gone: true, reason });
    return DONE;
  }

  return { deliver };
}

/** An incident's card shows its newest run. */
function findShownRun(store: Store, subject: CardSubject): Run | null {
  if (subject.kind === 'timeline-entry') return null;
  const id = subject.kind === 'run' ? subject.run : store.findIncident(subject.incident)?.runs.at(-1);
  return id === undefined ? null : store.findRun(id);
}

/**
 * A card is not posted if its run or incident ended more than this long ago (a long weekend). The timeline still has
 * the information.
 */
const MAX_CARD_AGE_MS = 4 * DAY_MS;

/**
 * Returns whether a card's subject (a run, incident or timeline entry) is still active or ended recently enough for the
 * card to be posted.
 */
async function isStillRelevant(store: Store, subject: CardSubject, now: number): Promise<boolean> {
  const endedAt = await loadEndTime(store, subject);
  return endedAt === null || now - endedAt < MAX_CARD_AGE_MS;
}

/** Returns when a card's subject (a run, incident or timeline entry) ended, or null if it has not ended. */
async function loadEndTime(store: Store, subject: CardSubject): Promise<number | null> {
  switch (subject.kind) {
    case 'run': {
      const run = store.findRun(subject.run);
      return run !== null && isEnded(run.state) ? (run.endedAt ?? run.createdAt) : null;
    }
    case 'incident': {
      const incident = store.findIncident(subject.incident);
      return incident?.state === 'resolved' ? (incident.resolved?.at ?? incident.opened.at) : null;
    }
    case 'timeline-entry': {
      const entry = store.findTimelineEntry(subject.sequence);
      if (entry === null) return null;
      if (entry.incident !== null) return loadEndTime(store, { kind: 'incident', incident: entry.incident });
      return entry.run === null ? entry.recordedAt : loadEndTime(store, { kind: 'run', run: entry.run });
    }
    default:
      return assertNever(subject);
  }
}
