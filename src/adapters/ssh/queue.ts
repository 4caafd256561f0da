/** The order of one member's commands: one at a time, and those that yield come last. */
import type { Timers } from '../../ports/system.ts';
import type { ExecRequest } from '../../ports/transport.ts';
import { orStopped } from '../../ports/abortable.ts';

export interface Turn {
  /** Fires when a step can wait no longer for this command, which yields. */
  readonly preempted: AbortSignal;
  release(): void;
}

export interface Queue {
  /** Null if `signal` fires first. */
  wait(request: Pick<ExecRequest, 'yields' | 'startWithinMs'>, signal: AbortSignal): Promise<Turn | null>;
}

interface Waiter {
  readonly yields: boolean;
  readonly preempt: AbortController;
  readonly start: () => void;
}

export function createQueue(timers: Timers): Queue {
  const waiting: Waiter[] = [];
  let current: Waiter | null = null;

  function leave(waiter: Waiter): void {
    if (current === waiter) current = null;
    if (waiting.includes(waiter)) waiting.splice(waiting.indexOf(waiter), 1);
    advance();
  }

  function advance(): void {
    if (current !== null) return;
    const index = waiting.findIndex(({ yields }) => !yields);
    current = waiting.splice(Math.max(0, index), 1)[0] ?? null;
    current?.start();
  }

  async function preemptAfter(ms: number, started: AbortSignal): Promise<void> {
    if ((await timers.sleep(ms, started)) === 'elapsed' && current?.yields === true) current.preempt.abort();
  }

  return {
    async wait({ yields = false, startWithinMs }, signal) {
      let start = (): void => undefined;
      const turn = new Promise<true>((resolve) => {
        start = () => resolve(true);
      });
      const waiter = { yields, preempt: new AbortController(), start };
      waiting.push(waiter);
      advance();
      const over = new AbortController();
      // The other half of the time is left for connecting again.
      if (current !== waiter && startWithinMs !== undefined) void preemptAfter(startWithinMs / 2, over.signal);
      const hasTurn = await orStopped(turn, signal);
      over.abort();
      if (hasTurn === true) return { preempted: waiter.preempt.signal, release: () => leave(waiter) };
      leave(waiter);
      return null;
    },
  };
}
