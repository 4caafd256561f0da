/**
 * System implementation of the `Timers` port. `sleep` never rejects, and always cleans up its timer and abort listener.
 */
import type { Timers } from '../../ports/system.ts';

/**
 * Longest delay that `setTimeout` supports. Node fires a longer timer immediately
 * (https://nodejs.org/api/timers.html#settimeoutcallback-delay-args).
 */
const MAX_TIMER_MS = 2 ** 31 - 1;

export function createTimers(): Timers {
  return {
    async sleep(ms, signal) {
      let remainingMs = Number.isNaN(ms) ? 0 : ms;
      while (remainingMs > MAX_TIMER_MS) {
        if ((await sleepOnce(MAX_TIMER_MS, signal)) === 'aborted') return 'aborted';
        remainingMs -= MAX_TIMER_MS;
      }
      return sleepOnce(remainingMs, signal);
    },
  };
}

function sleepOnce(ms: number, signal: AbortSignal | undefined): Promise<'elapsed' | 'aborted'> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) {
      resolve('aborted');
      return;
    }
    const onAbort = (): void => {
      clearTimeout(timer);
      resolve('aborted');
    };
    const timer = setTimeout(
      () => {
        signal?.removeEventListener('abort', onAbort);
        resolve('elapsed');
      },
      Math.max(0, ms),
    );
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}
