/**
 * Sends status and watchdog notifications to systemd, in order and throttled. Runs `systemd-notify`, which ships with
 * systemd, because Node.js does not support Unix datagram sockets.
 */
import { execFile } from 'node:child_process';
import type { Clock, Log } from '../../ports/system.ts';

export interface SystemdNotifierOptions {
  readonly environment: Readonly<Record<string, string>>;
  readonly watchdogMs: number | null;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly log: Pick<Log, 'warn'>;
}

/** Sends notifications to systemd. Each method resolves once its notification has been sent, and never rejects. */
export interface SystemdNotifier {
  /** Sends sd_notify(3) assignments, such as `READY=1`. */
  send(...assignments: readonly string[]): Promise<void>;
  /**
   * Sends a watchdog heartbeat and a status line for `systemctl status`. Does nothing unless a heartbeat is due or the
   * status has changed.
   */
  heartbeat(status: string): Promise<void>;
}

/** Timeout for `systemd-notify`, so that a hung process does not block later notifications. */
const NOTIFY_TIMEOUT_MS = 10_000;
/**
 * Heartbeats per watchdog interval. sd_watchdog_enabled(3) recommends two; with four, one late heartbeat does not get
 * the process killed.
 */
const HEARTBEATS_PER_INTERVAL = 4;

export function createSystemdNotifier({
  environment,
  watchdogMs,
  clock,
  log,
}: SystemdNotifierOptions): SystemdNotifier {
  let queue: Promise<void> = Promise.resolve();
  let hasFailed = false;
  let status = '';
  let lastSentAt = Number.NEGATIVE_INFINITY;

  const sendAfter = async (previous: Promise<void>, assignments: readonly string[]): Promise<void> => {
    await previous;
    const reason = await runSystemdNotify(environment, assignments);
    if (reason !== null && !hasFailed) log.warn('failed to notify systemd of the service status', { reason });
    hasFailed = reason !== null;
  };
  const send = (...assignments: readonly string[]): Promise<void> => {
    queue = sendAfter(queue, assignments);
    return queue;
  };
  return {
    send,
    heartbeat(newStatus) {
      const isDue = watchdogMs !== null && clock.monotonicMs() - lastSentAt >= watchdogMs / HEARTBEATS_PER_INTERVAL;
      if (!isDue && newStatus === status) return queue;
      status = newStatus;
      lastSentAt = clock.monotonicMs();
      return send(`STATUS=${newStatus}`, ...(watchdogMs === null ? [] : ['WATCHDOG=1']));
    },
  };
}

/** Runs `systemd-notify`. Returns null on success, or else the error message. */
function runSystemdNotify(
  environment: SystemdNotifierOptions['environment'],
  assignments: readonly string[],
): Promise<string | null> {
  return new Promise((resolve) => {
    execFile(
      'systemd-notify',
      [...assignments],
      { env: environment, timeout: NOTIFY_TIMEOUT_MS },
      (error, _, stderr) => {
        resolve(error === null ? null : stderr.trim() || error.message);
      },
    );
  });
}
