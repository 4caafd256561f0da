/**
 * A fake clock that never advances by itself. `sleep` returns without delay and advances the clock by the requested
 * duration.
 */
import { NOW } from '../observation/observation.ts';
import type { Clock, Timers } from '../../../src/ports/system.ts';

export interface FakeTime {
  readonly clock: Clock;
  readonly timers: Timers;
  advance(ms: number): void;
}

export function createFakeTime(start = NOW): FakeTime {
  let now = start;
  return {
    clock: { nowMs: () => Math.floor(now), monotonicMs: () => now },
    timers: {
      async sleep(ms, signal) {
        // Yield to the event loop, so that a test stuck in an endless loop times out instead of hanging the process.
        await new Promise<void>((resolve) => setImmediate(resolve));
        if (signal?.aborted === true) return 'aborted';
        now += ms;
        return 'elapsed';
      },
    },
    advance(ms) {
      now += ms;
    },
  };
}
