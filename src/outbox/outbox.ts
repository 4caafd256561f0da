/**
 * Delivery of cards: what the store says is behind is rendered at that moment and posted or edited, so that several changes become
 * one edit. Durable, since it keeps nothing that the store doesn't; a slow or broken chat never holds up a run, nor another chat.
 * Owns when the next round is; what one delivery does is in `deliver.ts`.
 */
import { AsyncResource } from 'node:async_hooks';
import type { Platform } from '../domain/policy/person.ts';
import type { Card } from '../ports/store.ts';
import { createDeliverer, type Deliverer, type Due, type OutboxDeps } from './deliver.ts';

export type { OutboxDeps } from './deliver.ts';

export interface Outbox {
  /** Something may be due. Never waits and never throws. */
  kick(): void;
  /**
   * Resolves when nothing is behind that this process has a chat for, but for what waits until a person has mended something. With a
   * platform, when that is so there.
   */
  idle(platform?: Platform): Promise<void>;
  /** Finishes the deliveries that are under way and begins no other. */
  stop(): Promise<void>;
}

const MIN_EDIT_MS = 2_000;
/** Longest time between two rounds while something is behind, in ms. */
const ROUND_MS = 2_000;
/** The same while all of it waits for a person. */
const STUCK_ROUND_MS = 30_000;
const STORE_PAUSE_MS = 5_000;

/** One lane per platform: a delivery that hangs on one holds up nothing on another. */
export function createOutbox(deps: OutboxDeps): Outbox {
  const deliverer = createDeliverer(deps, deps.minEditMs ?? MIN_EDIT_MS);
  const lanes = new Map([...deps.chats.keys()].map((platform) => [platform, createLane(deps, deliverer, platform)]));
  return {
    kick() {
      for (const lane of lanes.values()) lane.kick();
    },
    async idle(platform) {
      if (platform === undefined) await Promise.all([...lanes.values()].map((lane) => lane.idle()));
      else await lanes.get(platform)?.idle();
    },
    async stop() {
      await Promise.all([...lanes.values()].map((lane) => lane.stop()));
    },
  };
}

function createLane(deps: OutboxDeps, deliverer: Deliverer, platform: Platform): Outbox {
  const stopping = new AbortController();
  let isKicked = false;
  let wake = new AbortController();
  let running: Promise<void> | null = null;
  let idlers: (() => void)[] = [];

  function tellIdlers(): void {
    for (const tell of idlers.splice(0)) tell();
  }

  function kick(): void {
    isKicked = true;
    wake.abort();
    if (stopping.signal.aborted || running !== null) return;
    running = startRounds().finally(() => {
      running = null;
      if (isKicked && !stopping.signal.aborted) kick();
      else tellIdlers();
    });
  }

  /** A card belongs to no command, also when one made it: no adapter may take it for the answer to that one. */
  const startRounds = AsyncResource.bind(() => rounds());

  async function rounds(): Promise<void> {
    while (!stopping.signal.aborted) {
      isKicked = false;
      wake = new AbortController();
      const wait = await round();
      if (wait === null) return;
      if (wait > 0) await deps.timers.sleep(wait, wake.signal);
    }
  }

  /** Time until the next round; null when nothing is behind. */
  async function round(): Promise<number | null> {
    try {
      const behind = await findBehind(deps, platform);
      if (behind.length === 0) return isKicked ? 0 : null;
      const left = await deliverAll(deliverer, behind, stopping.signal);
      if (isKicked) return 0;
      if (left.isStuck) tellIdlers();
      return left.inMs;
    } catch (cause) {
      if (stopping.signal.aborted) return null;
      deps.log.error('the outbox could not use the store', {}, cause);
      return STORE_PAUSE_MS;
    }
  }

  return {
    kick,
    idle() {
      if (stopping.signal.aborted) return running ?? Promise.resolve();
      return new Promise((resolve) => {
        idlers.push(resolve);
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

/** All that is behind, oldest first, whether its time has come or not. */
async function findBehind({ store }: OutboxDeps, platform: Platform): Promise<readonly Card[]> {
  const behind = await store.dueCards(Number.MAX_SAFE_INTEGER);
  return behind.filter(({ address }) => address.platform === platform);
}

/** In their order: a parent is there before its children. Returns the wait for what is left, and whether all of it is stuck. */
async function deliverAll(deliverer: Deliverer, behind: readonly Card[], stopping: AbortSignal): Promise<Due> {
  const stuck = new Set<string>();
  let inMs = Number.MAX_SAFE_INTEGER;
  for (const card of behind) {
    if (stopping.aborted) break;
    const due = await deliverer.deliver(card, behind, stuck);
    if (due.isStuck) stuck.add(card.id);
    inMs = Math.min(inMs, due.inMs);
  }
  const isStuck = stuck.size === behind.length;
  return { inMs: Math.min(inMs, isStuck ? STUCK_ROUND_MS : ROUND_MS), isStuck };
}
