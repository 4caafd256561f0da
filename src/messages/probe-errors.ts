/**
 * Reasons why probe output, or a part of it, could not be read. Used when the member gave no error message of its own.
 */
import { plural } from '../text/grammar.ts';

export const PROBE_READ_ERRORS = {
  daemonTimeout: () => 'the daemon accepted the request but timed out',
  empty: () => 'the output is empty',
  truncatedHeader: () => 'the output is truncated in its first line',
  truncatedAfter: (parts: number) => `the output is truncated after ${parts} ${parts === 1 ? 'section' : 'sections'}`,
  truncatedInside: (part: string) => `the output is truncated in section ${part}`,
  lengthMismatch: (part: string) => `section ${part} does not match its declared length`,
  directory: () => 'the database directory cannot be read',
  noSqlite: () => 'sqlite3 is not installed on this member',
  noDump: (detail: string) => `no database dump on disk: ${detail}`,
  dumpChanged: () => 'the database dump changed while it was being copied',
  dumpEmpty: () => 'the database dump contains no rows',
  databaseUnresponsive: () => 'the daemon is ready, but the cluster database is not responding',
  stopping: () => 'skipped because Lockstep is shutting down',
  killed: (signal: string) => `the probe was killed by ${signal}`,
  timedOut: (progress = '') => `the probe timed out${progress && ` (${progress})`}`,
  tooLong: () => 'the probe output exceeds the size limit',
} as const;

/** Takes the values of the probe's progress line, any of which may be empty. */
export function formatProgress([spawnMs, load, cpus, memory, service, readyCode]: readonly string[]): string {
  const facts = [
    load && `load ${load}${cpus && ` on ${plural(Number(cpus), 'CPU')}`}`,
    memory && `memory pressure ${memory}%`,
    Number(spawnMs) > 10 && `${spawnMs} ms to start a process`,
    service && `service ${service}`,
    readyCode && { 200: 'daemon ready', 503: 'daemon not ready' }[readyCode],
  ];
  return facts.filter(Boolean).join(', ');
}

export const REMOVAL_READ_ERRORS = {
  notOnline: (): string => 'the daemon is not online',
  noAnswer: (): string => 'the daemon did not respond',
  malformed: (): string => 'the list of records has an unexpected format',
  changed: (): string => 'the records changed while they were read',
};
