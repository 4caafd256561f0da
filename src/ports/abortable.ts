/** Helpers that stop waiting for a promise. The work behind the promise is not canceled. */
import type { Timers } from './system.ts';

/**
 * Resolves with the promise's value, or with `undefined` as soon as the signal aborts. Removes its listener when the
 * promise settles, so a long-lived signal does not accumulate listeners.
 */
export async function raceWithAbort<T>(promise: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  if (signal.aborted) {
    void promise.catch(() => undefined);
    return undefined;
  }
  return await new Promise<T | undefined>((resolve, reject) => {
    const onAbort = (): void => resolve(undefined);
    signal.addEventListener('abort', onAbort, { once: true });
    void promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/** Resolves with the promise's value, or with null after `ms`. The timer is canceled as soon as the promise settles. */
export async function withTimeout<T>(timers: Timers, ms: number, promise: Promise<T>): Promise<T | null> {
  const timeout = new AbortController();
  try {
    return await Promise.race([promise, timers.sleep(ms, timeout.signal).then(() => null)]);
  } finally {
    timeout.abort();
  }
}
