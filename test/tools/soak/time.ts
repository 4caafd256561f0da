/**
 * A clock that can jump forward. Between jumps it runs in real time, so recoveries and their timeouts are real. It
 * patches the global clock and timers, because the service creates its own clock and timer objects.
 */
export interface JumpingClock {
  /** The real time without jumps, in epoch ms. */
  realMs(): number;
  aheadMs(): number;
  /** Jumps to this many ms ahead of real time and fires all timers that became due, in order. */
  leapTo(aheadMs: number): void;
}

/** Shorter timers belong to network connections, so they run in real time and ignore jumps. */
const LONG_TIMER_MS = 60_000;

export function installJumpingClock(): JumpingClock {
  const realNow = Date.now.bind(Date);
  const realMonotonic = performance.now.bind(performance);
  const { setTimeout: realSet, clearTimeout: realClear } = globalThis;
  const waiting = new Map<NodeJS.Timeout, { readonly at: number; readonly fire: () => void }>();
  let ahead = 0;
  Date.now = () => realNow() + ahead;
  performance.now = () => realMonotonic() + ahead;

  const set = (work: (...args: unknown[]) => void, ms = 0, ...args: unknown[]): NodeJS.Timeout => {
    if (!(ms >= LONG_TIMER_MS)) return realSet(work, ms, ...args);
    const fire = (): void => {
      waiting.delete(timer);
      realClear(timer);
      work(...args);
    };
    const timer = realSet(fire, ms);
    waiting.set(timer, { at: Date.now() + ms, fire });
    return timer;
  };
  const clear = (timer?: NodeJS.Timeout): void => {
    if (timer !== undefined) waiting.delete(timer);
    realClear(timer);
  };
  // Keep the properties of the original function, which `util.promisify` uses.
  globalThis.setTimeout = Object.assign(set, realSet);
  globalThis.clearTimeout = clear as typeof clearTimeout;

  return {
    realMs: realNow,
    aheadMs: () => ahead,
    leapTo(aheadMs) {
      ahead = aheadMs;
      const due = [...waiting.values()]
        .filter(({ at }) => at <= Date.now())
        .toSorted((one, other) => one.at - other.at);
      for (const { fire } of due) fire();
    },
  };
}
