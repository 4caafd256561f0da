/**
 * The outbox delivers pending cards. A card is rendered at delivery time and then posted or edited, so several changes
 * collapse into one edit. Pending cards are kept in Lockstep's database and survive a restart. A slow or broken chat
 * platform never delays a run or another platform. This module schedules the delivery rounds. `deliver.ts` delivers
 * a single card, and `webhook-events.ts` the events for the webhook.
 */
import { AsyncResource } from 'node:async_hooks';
import type { Platform } from '../domain/common/person.ts';
import type { Card } from '../ports/store.ts';
import { createDeliverer, type Deliverer, type NextAttempt, type OutboxDeps } from './deliver.ts';
import { createDeliveryRecords } from './delivery-records.ts';
import { createWebhookDeliverer } from './webhook-events.ts';
import { createRateLimits } from './rate-limits.ts';

export type { OutboxDeps } from './deliver.ts';

export interface Outbox {
  /** Signals that a card may be due. Never blocks and never throws. */
  kick(): void;
  /**
   * Resolves when no cards are pending on the connected platforms, or on the given platform. Cards that are blocked
   * until an administrator fixes something are ignored.
   */
  idle(platform?: Platform): Promise<void>;
  /** Finishes the deliveries in progress and starts no new ones. */
  stop(): Promise<void>;
}

const MIN_EDIT_MS = 2_000;
/** The maximum interval between delivery rounds while cards are pending. */
const ROUND_INTERVAL_MS = 2_000;
/** The maximum interval between delivery rounds while all pending cards are blocked. */
const BLOCKED_ROUND_INTERVAL_MS = 30_000;
const STORE_RETRY_MS = 5_000;

/** Creates one worker per platform, so that a hanging delivery on one platform does not delay the others. */
export function createOutbox(deps: OutboxDeps): Outbox {
  const workers = new Map<Platform | 'webhook', Outbox>();
  for (const platform of deps.chats.keys()) workers.set(platform, createWorker(deps, createCardRound(deps, platform)));
  if (deps.webhook !== undefined)
    workers.set('webhook', createWorker(deps, createWebhookDeliverer(deps, deps.webhook)));
  return {
    kick() {
      for (const worker of workers.values()) worker.kick();
    },
    async idle(platform) {
      if (platform === undefined) await Promise.all([...workers.values()].map((worker) => worker.idle()));
      else await workers.get(platform)?.idle();
    },
    async stop() {
      await Promise.all([...workers.values()].map((worker) => worker.stop()));
    },
  };
}

/** Resolves to null if nothing is pending. */
type Round = (stopping: AbortSignal) => Promise<NextAttempt | null>;

function createWorker(deps: OutboxDeps, deliverPending: Round): Outbox {
  const stopping = new AbortController();
  let isKicked = false;
  let wake = new AbortController();
  let running: Promise<void> | null = null;
  let idleWaiters: (() => void)[] = [];

  function notifyIdleWaiters(): void {
    for (const notify of idleWaiters.splice(0)) notify();
  }

  function kick(): void {
    isKicked = true;
    wake.abort();
    if (stopping.signal.aborted || running !== null) return;
    running = startRounds().finally(() => {
      running = null;
      if (isKicked && !stopping.signal.aborted) kick();
      else notifyIdleWaiters();
    });
  }

  /**
   * Runs deliveries outside the async context of the command that triggered them, so that no adapter mistakes a card
   * for the reply to that command.
   */
  const startRounds = AsyncResource.bind(() => runRounds());

  async function runRounds(): Promise<void> {
    // A kick can come from inside a transaction, which has ended once this continues.
    await Promise.resolve();
    while (!stopping.signal.aborted) {
      isKicked = false;
      wake = new AbortController();
      const wait = await runRound();
      if (wait === null) return;
      if (wait > 0) await deps.timers.sleep(wait, wake.signal);
    }
  }

  /** Runs one delivery round. Returns the delay until the next round, or null if no cards are pending. */
  async function runRound(): Promise<number | null> {
    try {
      const next = await deliverPending(stopping.signal);
      if (isKicked) return 0;
      if (next === null) return null;
      if (next.isStuck) notifyIdleWaiters();
      return next.inMs;
    } catch (cause) {
      if (stopping.signal.aborted) return null;
      deps.log.error('outbox cannot access the database', {}, cause);
      return STORE_RETRY_MS;
    }
  }

  return {
    kick,
    idle() {
      if (stopping.signal.aborted) return running ?? Promise.resolve();
      return new Promise((resolve) => {
        idleWaiters.push(resolve);
        kick();
      });
    },
    async stop() {
      stopping.abort();
      wake.abort();
      await running;
    },
  };
}

function createCardRound(deps: OutboxDeps, platform: Platform): Round {
  const limits = createRateLimits(deps.clock, deps.present);
  const records = createDeliveryRecords(deps.store, deps.log);
  const deliverer = createDeliverer(deps, deps.minEditMs ?? MIN_EDIT_MS, limits, records);
  return async (stopping) => {
    const isSaved = await records.flush();
    const own = (await records.listPending()).filter(({ address }) => address.platform === platform);
    const pending = await limits.order(own);
    if (pending.length > 0) return deliverAll(deliverer, pending, stopping);
    return isSaved ? null : { inMs: STORE_RETRY_MS, isStuck: true };
  };
}

/**
 * Delivers the cards in order, so that a parent is posted before its children. Returns the delay until the next round,
 * and whether all cards are blocked.
 */
async function deliverAll(deliverer: Deliverer, pending: readonly Card[], stopping: AbortSignal): Promise<NextAttempt> {
  const stuck = new Set<string>();
  let inMs = Number.MAX_SAFE_INTEGER;
  for (const card of pending) {
    if (stopping.aborted) break;
    const due = await deliverer.deliver(card, pending, stuck);
    if (due.isStuck) stuck.add(card.id);
    inMs = Math.min(inMs, due.inMs);
  }
  const isStuck = stuck.size === pending.length;
  return { inMs: Math.min(inMs, isStuck ? BLOCKED_ROUND_INTERVAL_MS : ROUND_INTERVAL_MS), isStuck };
}
