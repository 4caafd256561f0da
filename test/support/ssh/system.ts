/**
 * Implementations of the system ports for adapter tests: the real clock and timers, manually controlled timers, and an
 * in-memory log.
 */
import type { Clock, Log, LogFields, Timers } from '../../../src/ports/system.ts';

export const realClock: Clock = { nowMs: () => Date.now(), monotonicMs: () => performance.now() };

export const realTimers: Timers = {
  sleep: (ms, signal) =>
    new Promise((resolve) => {
      if (signal?.aborted === true) return resolve('aborted');
      const stop = (): void => {
        clearTimeout(timer);
        resolve('aborted');
      };
      const timer = setTimeout(() => {
        signal?.removeEventListener('abort', stop);
        resolve('elapsed');
      }, ms);
      return signal?.addEventListener('abort', stop, { once: true });
    }),
};

export interface ManualTimers extends Timers {
  /** Returns the durations of the pending sleeps in milliseconds, oldest first. */
  waiting(): readonly number[];
  /** Completes the oldest pending sleep of exactly this duration. Throws if there is none. */
  elapse(ms: number): void;
}

interface Sleeper {
  readonly ms: number;
  readonly end: (result: 'elapsed' | 'aborted') => void;
}

/** Creates timers that elapse only when the test says so. */
export function createManualTimers(): ManualTimers {
  const sleepers = new Set<Sleeper>();
  return {
    sleep: (ms, signal) =>
      new Promise((resolve) => {
        if (signal?.aborted === true) return resolve('aborted');
        const sleeper: Sleeper = {
          ms,
          end: (result) => {
            sleepers.delete(sleeper);
            resolve(result);
          },
        };
        sleepers.add(sleeper);
        return signal?.addEventListener('abort', () => sleeper.end('aborted'), { once: true });
      }),
    waiting: () => [...sleepers].map((sleeper) => sleeper.ms),
    elapse: (ms) => {
      const sleeper = [...sleepers].find((candidate) => candidate.ms === ms);
      if (sleeper === undefined) throw new Error(`no sleep of ${ms} ms is waiting`);
      sleeper.end('elapsed');
    },
  };
}

export interface LogLine {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly message: string;
  readonly fields: LogFields;
}

export function createMemoryLog(
  lines: LogLine[] = [],
  base: LogFields = {},
): Log & { readonly lines: readonly LogLine[] } {
  const add =
    (level: LogLine['level']) =>
    (message: string, fields: LogFields = {}) => {
      lines.push({ level, message, fields: { ...base, ...fields } });
    };
  return {
    lines,
    debug: add('debug'),
    info: add('info'),
    warn: add('warn'),
    error: add('error'),
    child: (fields) => createMemoryLog(lines, { ...base, ...fields }),
  };
}
