/**
 * Priority queue that runs one command at a time on a member. Low-priority commands (probes with `yields` set) run last
 * and can be preempted.
 */
import type { Timers } from '../../ports/system.ts';
import type { ExecRequest } from '../../ports/transport.ts';
import { raceWithAbort } from '../../ports/abortable.ts';

export interface Turn {
  /**
   * Aborted when a running low-priority command must stop, because a step of a run is queued behind it and cannot wait
   * any longer.
   */
  readonly preempted: AbortSignal;
  release(): void;
}

export interface PriorityQueue {
  /** Waits for the command's turn. Returns null if `signal` is aborted first. */
  wait(request: Pick<ExecRequest, 'yields' | 'startWithinMs'>, signal: AbortSignal): Promise<Turn | null>;
}

interface Waiter {
  readonly yields: boolean;
  readonly preempt: AbortController;
  readonly start: () => void;
}

export function createPriorityQueue(timers: Timers): PriorityQueue {
  const waiting: Waiter[] = [];
  let current: Waiter | null = null;

  function remove(waiter: Waiter): void {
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
      const cancelPreemption = new AbortController();
      // Preempt a running low-priority command after half of `startWithinMs`, the time within which this command must
      // start. That leaves the other half for reconnecting.
      if (current !== waiter && startWithinMs !== undefined)
        void preemptAfter(startWithinMs / 2, cancelPreemption.signal);
      const hasTurn = await raceWithAbort(turn, signal);
      cancelPreemption.abort();
      if (hasTurn === true) return { preempted: waiter.preempt.signal, release: () => remove(waiter) };
      remove(waiter);
      return null;
    },
  };
}
