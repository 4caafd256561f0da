/** Why an answer, or a part of it, could not be read: it stands where the member’s own words would, when it said none. */

export const UNREAD = {
  daemonSilent: () => 'the daemon accepted the request and did not answer in time',
  empty: () => 'an empty answer',
  endsAtOnce: () => 'the answer ends in its first line',
  endsAfter: (parts: number) => `the answer ends after ${parts} parts`,
  endsInside: (part: string) => `the answer ends inside part ${part}`,
  otherLength: (part: string) => `part ${part} is longer or shorter than announced`,
  directory: () => 'the database directory cannot be read',
  noSqlite: () => 'no sqlite3 on this member',
  noDump: (said: string) => `no dump on disk: ${said}`,
  dumpChanged: () => 'the dump changed while it was copied',
  dumpEmpty: () => 'the dump holds no rows',
  databaseSilent: () => 'the daemon is ready and its global database does not answer',
  stopping: () => 'not asked: stopping',
  signalled: (signal: string) => `the probe was ended by ${signal}`,
  timedOut: () => 'no answer in time',
  tooLong: () => 'the answer is longer than a probe’s can be',
} as const;
