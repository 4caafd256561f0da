/**
 * Limits the number of concurrent SSH handshakes across all members. Handshakes are CPU-bound, and a hundred at once
 * would push each other past their timeouts. A slow handshake stops counting toward the limit after a second, so that
 * members that accept a connection but never respond do not delay healthy ones.
 */
import pLimit from 'p-limit';
import { withTimeout } from '../../ports/abortable.ts';
import type { Timers } from '../../ports/system.ts';

/**
 * Time after which an unfinished handshake stops counting toward the concurrency limit, in ms. A handshake takes about
 * 5 ms of CPU time.
 */
const SLOT_TIMEOUT_MS = 1000;

export type HandshakeLimiter = <T>(handshake: () => Promise<T>) => Promise<T>;

export function createHandshakeLimiter(max: number, timers: Timers): HandshakeLimiter {
  const limit = pLimit(max);
  return (handshake) =>
    new Promise((resolve, reject) => {
      void limit(async () => {
        const attempt = handshake();
        attempt.then(resolve, reject);
        await withTimeout(timers, SLOT_TIMEOUT_MS, Promise.allSettled([attempt]));
      });
    });
}
