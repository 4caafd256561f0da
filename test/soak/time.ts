/**
 * Time that leaps: between leaps it goes on as it does, so that a recovery and its time-outs are real ones. Put in the place of the
 * process's own clock, since the service makes its clock and timers itself.
 */
export interface LeapingTime {
  /** Without the leaps, ms UTC. */
  realMs(): number;
  aheadMs(): number;
  /** To so many ms ahead of the real time; what was to happen until then happens now, in its order. */
  leapTo(aheadMs: number): void;
}

/** Shorter ones belong to connections, which are as quick as ever. */
const LONG_MS = 60_000;

export function installLeapingTime(): LeapingTime {
  const realNow = Date.now.bind(Date);
  const realMonotonic = performance.now.bind(performance);
  const { setTimeout: realSet, clearTimeout: realClear } = globalThis;
  const waiting = new Map<NodeJS.Timeout, { readonly at: number; readonly fire: () => void }>();
  let ahead = 0;
  Date.now = () => realNow() + ahead;
  performance.now = () => realMonotonic() + ahead;

  const set = (work: (...args: unknown[]) => void, ms = 0, ...args: unknown[]): NodeJS.Timeout => {
    if (!(ms >= LONG_MS)) return realSet(work, ms, ...args);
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
  // What `util.promisify` looks for stays.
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
