/**
 * The store as a run uses it: another process that holds the database for a while, or a disk without room, is no reason to leave members
 * half-way. A commit is made wholly or not at all, so it is asked for again, for as long as nobody else may take the cluster over.
 * Owns the pauses, and who is told when.
 */
import { isPassing, type Store, type StoreError } from '../ports/store.ts';
import type { Clock, Timers } from '../ports/system.ts';

export interface Patience {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Nothing is waited for past this time, ms. Asked each time: it may move. */
  readonly until: () => number;
  /** Fires when the process ends: whoever comes next reads what is there. */
  readonly draining: AbortSignal;
  /** Called once, after a while. */
  readonly onTrouble: (error: StoreError, since: number) => void;
  /** Called when it goes on after that. */
  readonly onOver: (since: number) => void;
}

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 2_000;
const TOLD_AFTER_MS = 10_000;

export function patientStore(store: Store, patience: Patience): Store {
  const { clock, timers, until, draining, onTrouble, onOver } = patience;
  /** Those that wait now: several steps run side by side, and what only reads may go on all the while. */
  let waiting = 0;
  let toldSince: number | null = null;

  async function insist(ask: () => Promise<unknown>): Promise<unknown> {
    const since = clock.nowMs();
    try {
      return await ask();
    } catch (error) {
      if (!isPassing(error)) throw error;
      waiting += 1;
      return await askAgain(ask, since, error).finally(settle);
    }
  }

  async function askAgain(ask: () => Promise<unknown>, since: number, first: StoreError): Promise<unknown> {
    let last = first;
    for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MS)) {
      if (draining.aborted || clock.nowMs() >= until()) throw last;
      if (toldSince === null && clock.nowMs() - since >= TOLD_AFTER_MS) {
        toldSince = since;
        onTrouble(last, since);
      }
      await timers.sleep(pause, draining);
      try {
        return await ask();
      } catch (error) {
        if (!isPassing(error)) throw error;
        last = error;
      }
    }
  }

  function settle(): void {
    waiting -= 1;
    if (waiting > 0 || toldSince === null) return;
    onOver(toldSince);
    toldSince = null;
  }

  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      if (typeof value !== 'function') return value;
      return (...args: readonly unknown[]) => insist(async (): Promise<unknown> => Reflect.apply(value, target, args));
    },
  });
}
