/** System implementation of the `Clock` port: wall-clock time in Unix milliseconds, and a monotonic clock. */
import { performance } from 'node:perf_hooks';
import type { Clock } from '../../ports/system.ts';

export function createClock(): Clock {
  return { nowMs: () => Date.now(), monotonicMs: () => performance.now() };
}
