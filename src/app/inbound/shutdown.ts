/** Tracks the commands of every interface, so that a shutdown can wait for their answers. */
import { setMaxListeners } from 'node:events';
import { withTimeout } from '../../ports/abortable.ts';
import type { Timers } from '../../ports/system.ts';

export interface Shutdown {
  /** Fires when the shutdown begins. */
  readonly begun: AbortSignal;
  /** Fires when the shutdown stops waiting for commands. */
  readonly overdue: AbortSignal;
  track<T>(command: Promise<T>): Promise<T>;
  /** Resolves when the commands that were in progress have been answered, or are overdue. */
  begin(): Promise<void>;
}

/** Longer than a command waits for its card to be posted. */
const ANSWER_TIMEOUT_MS = 6_000;

export function createShutdown(timers: Timers): Shutdown {
  const begun = new AbortController();
  const overdue = new AbortController();
  // Each command in progress adds listeners.
  setMaxListeners(0, begun.signal, overdue.signal);
  const inProgress = new Set<Promise<unknown>>();
  return {
    begun: begun.signal,
    overdue: overdue.signal,
    track(command) {
      inProgress.add(command);
      return command.finally(() => inProgress.delete(command));
    },
    async begin() {
      begun.abort();
      if ((await withTimeout(timers, ANSWER_TIMEOUT_MS, Promise.allSettled(inProgress))) === null) overdue.abort();
    },
  };
}
