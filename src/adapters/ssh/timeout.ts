/**
 * Timeouts and cancellation for the SSH adapter. Work is always canceled through an abort signal with a `StopReason`.
 * Timers come from the `Timers` port.
 */
import { setMaxListeners } from 'node:events';
import type { Timers } from '../../ports/system.ts';

/** Why work was canceled: its timeout expired, or the transport is closing. */
export type StopReason = 'expired' | 'closed';

export function getStopReason(signal: AbortSignal): StopReason | null {
  if (!signal.aborted) return null;
  return signal.reason === 'closed' ? 'closed' : 'expired';
}

/**
 * Runs `body` with a signal that is aborted after `ms` or when `parentSignal` is aborted, whichever comes first. The
 * timer is cleared when `body` settles.
 */
export async function withTimeout<T>(
  timers: Timers,
  ms: number,
  parentSignal: AbortSignal,
  body: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  // Each call in progress adds one abort listener to `parentSignal` and removes it afterward. With many members, that
  // exceeds Node's default listener limit without any leak.
  setMaxListeners(0, parentSignal);
  const controller = new AbortController();
  const finished = new AbortController();
  const stop = (): void => controller.abort(parentSignal.reason);
  if (parentSignal.aborted) stop();
  else parentSignal.addEventListener('abort', stop, { once: true });
  void abortAfter(timers, ms, controller, finished.signal);
  try {
    return await body(controller.signal);
  } finally {
    finished.abort();
    parentSignal.removeEventListener('abort', stop);
  }
}

async function abortAfter(timers: Timers, ms: number, target: AbortController, finished: AbortSignal): Promise<void> {
  if ((await timers.sleep(ms, finished)) === 'elapsed') target.abort('expired' satisfies StopReason);
}
