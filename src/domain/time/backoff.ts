/** Exponential backoff for retries. */

/** Returns `initialMs` for retry 0 and doubles it for each further retry, up to `maxMs`. */
export function computeBackoffMs(retry: number, initialMs: number, maxMs: number): number {
  return Math.min(initialMs * 2 ** retry, maxMs);
}
