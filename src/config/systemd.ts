/**
 * Reads the notification socket and watchdog timeout that systemd passes to a service (sd_notify(3),
 * sd_watchdog_enabled(3)).
 */
import type { Environment } from './variables.ts';

export interface SystemdSettings {
  /** Environment for running `systemd-notify`. */
  readonly environment: Readonly<Record<'NOTIFY_SOCKET' | 'PATH', string>>;
  /** systemd kills the process if it sends no heartbeat for this long. Null if the watchdog is disabled. */
  readonly watchdogMs: number | null;
}

/** Returns null if systemd has not provided a notification socket. */
export function readSystemdSettings(pid: number, environment: Environment = process.env): SystemdSettings | null {
  const { NOTIFY_SOCKET = '', PATH = '', WATCHDOG_USEC = '', WATCHDOG_PID = '' } = environment;
  if (NOTIFY_SOCKET === '') return null;
  const isForThisProcess = WATCHDOG_PID === '' || WATCHDOG_PID === String(pid);
  const watchdogMs = isForThisProcess && /^[1-9]\d*$/.test(WATCHDOG_USEC) ? Number(WATCHDOG_USEC) / 1000 : null;
  return { environment: { NOTIFY_SOCKET, PATH }, watchdogMs };
}
