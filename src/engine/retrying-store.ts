/**
 * Wraps the store so that a run retries temporary database errors. A database that is locked by another process, or a
 * full disk, should not leave the members half changed. Commits are atomic, so they are safe to retry, with backoff,
 * for as long as no other installation can take over the cluster.
 */
import { isTransientStoreError, type Store, type StoreError } from '../ports/store.ts';
import type { Clock, Timers } from '../ports/system.ts';

export interface StoreRetryOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Returns the deadline for retries (ms). It is called before each retry, because the deadline can change. */
  readonly until: () => number;
  /** Aborted on shutdown. Retries then stop, and the next process continues from the stored state. */
  readonly draining: AbortSignal;
  /** Called once when database errors have lasted for `NOTIFY_AFTER_MS`. */
  readonly onUnavailable: (error: StoreError, since: number) => void;
  /** Called when the last call that was being retried has succeeded, if `onUnavailable` was called. */
  readonly onRecovered: (since: number) => void;
}

const INITIAL_DELAY_MS = 100;
const MAX_DELAY_MS = 2_000;
const NOTIFY_AFTER_MS = 10_000;

export function createRetryingStore(store: Store, options: StoreRetryOptions): Store {
  const { clock, timers, until, draining, onUnavailable, onRecovered } = options;
  /** Number of calls that are being retried. Steps run in parallel, and reads may keep succeeding while writes fail. */
  let waiting = 0;
  let notifiedSince: number | null = null;

  async function awaitWithRetry(first: Promise<unknown>, operation: () => Promise<unknown>): Promise<unknown> {
    const since = clock.nowMs();
    try {
      return await first;
    } catch (error) {
      if (!isTransientStoreError(error)) throw error;
      waiting += 1;
      const result = await retryWithBackoff(operation, since, error).finally(() => (waiting -= 1));
      announceRecovery();
      return result;
    }
  }

  async function retryWithBackoff(
    operation: () => Promise<unknown>,
    since: number,
    first: StoreError,
  ): Promise<unknown> {
    let last = first;
    for (let delayMs = INITIAL_DELAY_MS; ; delayMs = Math.min(2 * delayMs, MAX_DELAY_MS)) {
      if (draining.aborted || clock.nowMs() >= until()) throw last;
      if (notifiedSince === null && clock.nowMs() - since >= NOTIFY_AFTER_MS) {
        notifiedSince = since;
        onUnavailable(last, since);
      }
      await timers.sleep(delayMs, draining);
      try {
        return await operation();
      } catch (error) {
        if (!isTransientStoreError(error)) throw error;
        last = error;
      }
    }
  }

  function announceRecovery(): void {
    if (waiting > 0 || notifiedSince === null) return;
    onRecovered(notifiedSince);
    notifiedSince = null;
  }

  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      if (typeof value !== 'function') return value;
      return (...args: readonly unknown[]) => {
        const call = (): unknown => Reflect.apply(value, target, args);
        const first = call();
        // A read is synchronous, and neither a lock nor a full disk makes it fail.
        return first instanceof Promise ? awaitWithRetry(first, async () => call()) : first;
      };
    },
  });
}
