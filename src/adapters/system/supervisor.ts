/**
 * Speaks to systemd through its own `systemd-notify`: Node.js has no datagram sockets in the file system, and that program is wherever
 * systemd is. Owns the order of what is said and how often a sign of life is one too many.
 */
import { execFile } from 'node:child_process';
import type { Clock, Log } from '../../ports/system.ts';

export interface SupervisorOptions {
  readonly environment: Readonly<Record<string, string>>;
  readonly watchdogMs: number | null;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly log: Pick<Log, 'warn'>;
}

/** Each resolves when it was said, and never rejects. */
export interface SupervisorLine {
  /** Assignments of sd_notify(3), such as `READY=1`. */
  tell(...assignments: readonly string[]): Promise<void>;
  /** A sign of life, with a line for `systemctl status`. Cheap to call more often than there is something to say. */
  alive(status: string): Promise<void>;
}

/** A program that does not end holds up what comes after it no longer. */
const LIMIT_MS = 10_000;
/** sd_watchdog_enabled(3) advises half of the time; what is said late once must not end the process. */
const SIGNS_EACH = 4;

export function createSupervisorLine({ environment, watchdogMs, clock, log }: SupervisorOptions): SupervisorLine {
  let queue: Promise<void> = Promise.resolve();
  let hasFailed = false;
  let status = '';
  let saidAt = Number.NEGATIVE_INFINITY;

  const tellAfter = async (before: Promise<void>, assignments: readonly string[]): Promise<void> => {
    await before;
    const reason = await notify(environment, assignments);
    if (reason !== null && !hasFailed) log.warn('systemd could not be told how this service is', { reason });
    hasFailed = reason !== null;
  };
  const tell = (...assignments: readonly string[]): Promise<void> => {
    queue = tellAfter(queue, assignments);
    return queue;
  };
  return {
    tell,
    alive(now) {
      const isDue = watchdogMs !== null && clock.monotonicMs() - saidAt >= watchdogMs / SIGNS_EACH;
      if (!isDue && now === status) return queue;
      status = now;
      saidAt = clock.monotonicMs();
      return tell(`STATUS=${now}`, ...(watchdogMs === null ? [] : ['WATCHDOG=1']));
    },
  };
}

/** Null, or why it could not be said. */
function notify(environment: SupervisorOptions['environment'], assignments: readonly string[]): Promise<string | null> {
  return new Promise((resolve) => {
    execFile('systemd-notify', [...assignments], { env: environment, timeout: LIMIT_MS }, (error, _, said) => {
      resolve(error === null ? null : said.trim() || error.message);
    });
  });
}
