/** Why an answer, or a part of it, could not be read: it stands where the member’s own words would, when it said none. */

export const PROBE_READ_ERRORS = {
  daemonTimeout: () => 'the daemon accepted the request and did not answer in time',
  empty: () => 'an empty answer',
  truncatedHeader: () => 'the answer ends in its first line',
  truncatedAfter: (parts: number) => `the answer ends after ${parts} parts`,
  truncatedInside: (part: string) => `the answer ends inside part ${part}`,
  lengthMismatch: (part: string) => `part ${part} is longer or shorter than announced`,
  directory: () => 'the database directory cannot be read',
  noSqlite: () => 'no sqlite3 on this member',
  noDump: (detail: string) => `no dump on disk: ${detail}`,
  dumpChanged: () => 'the dump changed while it was copied',
  dumpEmpty: () => 'the dump holds no rows',
  databaseUnresponsive: () => 'the daemon is ready and its global database does not answer',
  stopping: () => 'not asked: stopping',
  killed: (signal: string) => `the probe was ended by ${signal}`,
  timedOut: () => 'no answer in time',
  tooLong: () => 'the answer is longer than a probe’s can be',
} as const;
