/**
 * Spreads work over the turns of the event loop. A command about 100 clusters sends 300 probes, whose answers arrive in
 * bursts. Sending, parsing or diagnosing them all at once would keep the chats' buttons waiting for up to a second.
 */
import { setImmediate } from 'node:timers/promises';

/** There is one event loop, so all transports share this. */
let lastTurn: Promise<void> = Promise.resolve();

/** Callers continue in the order of their calls, and other events are handled between any two. */
export function yieldEventLoop(): Promise<void> {
  lastTurn = lastTurn.then(() => setImmediate());
  return lastTurn;
}
