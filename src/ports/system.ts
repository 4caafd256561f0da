/**
 * Ports for time, randomness, timers and logging. All code outside the adapters, the simulator and the composition root
 * uses these ports, so that tests can control the clock.
 */
export interface Clock {
  /** Wall-clock time in epoch ms. */
  nowMs(): number;
  /** Monotonic time in ms, for measuring durations. */
  monotonicMs(): number;
}

export interface Ids {
  /** Returns `r` followed by six characters from [0-9a-z]. */
  runId(): string;
  /** Returns `i` followed by six characters from [0-9a-z]. */
  incidentId(): string;
  /** Returns an opaque, URL-safe, single-use token of at least 128 bits. */
  token(): string;
  /** Returns a message id that is unique within the installation. */
  messageId(): string;
}

export interface Timers {
  /** Resolves with `elapsed` after `ms`, or with `aborted` as soon as the signal aborts. Never rejects. */
  sleep(ms: number, signal?: AbortSignal): Promise<'elapsed' | 'aborted'>;
}

export type LogFields = Readonly<Record<string, string | number | boolean | null>>;

/**
 * Structured logger. Use static messages and put variable data in fields. Never log secrets or more than 2 kB of member
 * output.
 */
export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields, cause?: unknown): void;
  child(fields: LogFields): Log;
}
