/**
 * Gates are points at which the engine blocks until the test releases it. This makes every interleaving of steps,
 * clicks, crashes and cluster changes a command sequence that can be reproduced from its seed.
 */
import type { Timers } from '../../../src/ports/system.ts';

export interface Gates {
  /** Resolves when the test opens this gate. */
  wait(point: string): Promise<void>;
  /** Returns the points at which a caller is currently blocked. */
  pending(): readonly string[];
  /**
   * Opens the gate at index `pick`, modulo the number of blocked callers, and lets the engine run to its next gates.
   * Returns false if no caller is blocked.
   */
  open(pick: number): Promise<boolean>;
  /** Like `open`, but releases a caller that is blocked at the given point. */
  openAt(point: string): Promise<boolean>;
  /** Discards all blocked callers, so that they never continue. */
  dropAll(): void;
}

interface BlockedCaller {
  readonly point: string;
  readonly go: () => void;
}

export function createGates(): Gates {
  let waiting: BlockedCaller[] = [];

  async function release(caller: BlockedCaller | undefined): Promise<boolean> {
    if (caller === undefined) return false;
    waiting = waiting.filter((other) => other !== caller);
    caller.go();
    await flushEventLoop();
    return true;
  }

  return {
    wait: (point) => new Promise((go) => waiting.push({ point, go })),
    pending: () => waiting.map(({ point }) => point),
    open(pick) {
      // No time passes between recording an intent and sending the step, so another step's sleep must not end in
      // between.
      const sending = waiting.some(({ point }) => isSending(point));
      const open = sending ? waiting.filter(({ point }) => point !== 'sleep') : waiting;
      return release(open[pick % Math.max(1, open.length)]);
    },
    openAt: (wanted) => release(waiting.find(({ point }) => point === wanted)),
    dropAll() {
      waiting = [];
    },
  };
}

export function isSending(point: string): boolean {
  return point === 'after-intent' || point.startsWith('exec ');
}

interface ManualTimers extends Timers {
  wakeAll(): void;
  dropAll(): void;
}

/** Creates timers that sleep until `wakeAll` is called, so that card delivery does not advance the engine's clock. */
export function createManualTimers(): ManualTimers {
  let sleepers: (() => void)[] = [];
  return {
    sleep: (_ms, signal) =>
      new Promise((resolve) => {
        if (signal?.aborted === true) resolve('aborted');
        sleepers.push(() => resolve('elapsed'));
        signal?.addEventListener('abort', () => resolve('aborted'));
      }),
    wakeAll() {
      for (const wake of sleepers.splice(0)) wake();
    },
    dropAll() {
      sleepers = [];
    },
  };
}

/** Waits for one turn of the event loop. That completes all runnable work, because the system blocks only on gates. */
export function flushEventLoop(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
