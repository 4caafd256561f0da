/** What systemd tells a service about itself: where it listens and how often it wants to hear (sd_notify(3), sd_watchdog_enabled(3)). */
import type { Environment } from './variables.ts';

export interface Supervisor {
  /** The environment of the program that speaks to it. */
  readonly environment: Readonly<Record<'NOTIFY_SOCKET' | 'PATH', string>>;
  /** So long without a sign of life, and this process is ended; null without a watchdog. */
  readonly watchdogMs: number | null;
}

/** Null where nobody supervises. */
export function readSupervisor(pid: number, environment: Environment = process.env): Supervisor | null {
  const { NOTIFY_SOCKET = '', PATH = '', WATCHDOG_USEC = '', WATCHDOG_PID = '' } = environment;
  if (NOTIFY_SOCKET === '') return null;
  const isOurs = WATCHDOG_PID === '' || WATCHDOG_PID === String(pid);
  const watchdogMs = isOurs && /^[1-9]\d*$/.test(WATCHDOG_USEC) ? Number(WATCHDOG_USEC) / 1000 : null;
  return { environment: { NOTIFY_SOCKET, PATH }, watchdogMs };
}
