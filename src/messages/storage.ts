/** What is wrong with Lockstep's own data: its directory, its database, copies of it, and the driver that reads it. */
import type { Hint } from './hint.ts';

export const STORAGE_ERRORS = {
  other: (dataDir: string, error: string): Hint => ({
    text: `The database in ${dataDir} answered ${error}.`,
    next: 'Look at the log for the cause, and start Lockstep again once it is gone: what was committed is kept.',
  }),
  full: (dataDir: string): Hint => ({
    text: `There is no room left to write in ${dataDir}; the last change was not made.`,
    next: `Free space on that file system (df -h ${dataDir}), then start Lockstep again.`,
  }),
  busy: (dataDir: string): Hint => ({
    text: `Another process holds the database in ${dataDir}, so nothing can be written; the last change was not made.`,
    next: `Wait for its end, as that of a backup, or find it: fuser -v ${dataDir}/lockstep.db. Then do it again.`,
  }),
  /** `why`: the system's or SQLite's own word. */
  unwritable: (dataDir: string, reason: string): Hint => ({
    text: `Lockstep can't write in the data directory ${dataDir} (${reason}).`,
    next: `Give the user who runs Lockstep that directory (ls -ld ${dataDir}), or name another one with --data DIR or LOCKSTEP_DATA.`,
  }),
  /** `why`: null where it is another program's. */
  corrupt: (dataDir: string, reason: string | null): Hint => ({
    text: `The database in ${dataDir} is damaged or is not one of Lockstep's (${reason ?? 'it carries the mark of another program'}).`,
    next: `Stop Lockstep, then put a backup back: lockstep restore FILE --data ${dataDir}. Without one, move ${dataDir} away as a whole and begin anew.`,
  }),
  /** `writer`: the version that wrote it, where it says so. */
  newer: (dataDir: string, format: number, maxSupported: number, writer: string | undefined): Hint => ({
    text: `The database in ${dataDir} has format ${format}, written by Lockstep ${writer ?? 'of a later version'}; this Lockstep knows formats up to ${maxSupported}.`,
    next: `Start Lockstep ${writer ?? 'of that later version'} or newer on it, or restore a backup from before the upgrade, or name another directory with --data DIR.`,
  }),
  absent: (dataDir: string): Hint => ({
    text: `There is no database of Lockstep in ${dataDir}.`,
    next: 'Name the data directory that Lockstep runs on with --data DIR or LOCKSTEP_DATA.',
  }),
} as const;

interface DirectoryOwner {
  readonly pid: number;
  readonly host: string;
  readonly command: string;
  readonly startedAt: string;
}

/** `holder`: undefined where it can't be told. */
export function formatDataDirInUse(dataDir: string, holder: DirectoryOwner | undefined): Hint {
  const who =
    holder === undefined
      ? 'another process'
      : `process ${holder.pid} on ${holder.host} (${holder.command}), running since ${holder.startedAt}`;
  const stop = holder === undefined ? 'Stop that process' : `Stop it (kill ${holder.pid})`;
  return {
    text: `The data directory ${dataDir} is in use by ${who}.`,
    next: `${stop}, or wait for its end, or name another directory with --data DIR or LOCKSTEP_DATA.`,
  };
}

export const BACKUP_ERRORS = {
  alreadyExists: (path: string): Hint => ({
    text: `There is a file ${path} already.`,
    next: 'Name another one, or remove it.',
  }),
  unwritable: (path: string, reason: string): Hint => ({
    text: `${path} can’t be written (${reason}).`,
    next: 'Name a file in a folder that is there and that this user may write to.',
  }),
  notABackup: (path: string): Hint => ({
    text: `${path} is damaged, or no copy of Lockstep's data; nothing was changed.`,
    next: 'Take another one that "lockstep backup" made.',
  }),
  missing: (path: string): Hint => ({
    text: `There is no file ${path}.`,
    next: 'Name a file that "lockstep backup" made.',
  }),
  broken: (path: string): Hint => ({
    text: `The timeline in ${path} is damaged or was changed; nothing was restored.`,
    next: 'Take an older copy. To look at this one, put it into a directory of its own as lockstep.db and type "lockstep audit verify --data DIR".',
  }),
} as const;

/** Entries by their numbers: what was noted beside the database, and what it holds. Null where only the mismatch was kept. */
export interface HeadMismatch {
  readonly of: 'ahead' | 'differs' | 'missing' | 'unreadable';
  readonly noted: number;
  readonly found: number;
}

/** `note`: the file that a person removes once it is settled. */
export function formatTimelineHeadMismatch(dataDir: string, mismatch: HeadMismatch | null, note: string): Hint {
  return {
    text: `The timeline in ${dataDir} is not the one that was last written: ${formatHeadMismatch(mismatch)}.`,
    next: `Compare with the newest export or log line (lockstep audit verify --expect HASH) and look for the newer lockstep.db; once that is settled, remove ${note} (it is written when Lockstep opens the directory).`,
  };
}

function formatHeadMismatch(mismatch: HeadMismatch | null): string {
  if (mismatch === null) return 'an earlier opening noted a mismatch';
  const { of, noted, found } = mismatch;
  return {
    ahead: `entry ${noted} had been recorded, the database ends at entry ${found} (a cut tail, or an older copy)`,
    differs: `entry ${noted} has another hash than the one that was noted`,
    missing: `timeline-head.json was missing while the database held ${found} entries`,
    unreadable: `timeline-head.json could not be read while the database held ${found} entries`,
  }[of];
}

interface Driver {
  readonly name: string;
  readonly node: string;
  /** Compiled while it is installed. */
  readonly isBuilt: boolean;
}

export function formatDriverMissing({ name, node, isBuilt }: Driver): Hint {
  const how = isBuilt
    ? ' On Node.js 20 that needs g++, make, python3 and a way to nodejs.org; from 22 on nothing is compiled.'
    : '';
  return {
    text: `The SQLite driver for Node.js ${node} (${name}) is not installed.`,
    next: `Install Lockstep again with this Node.js: "npm ci" in a checkout, else the command that installed it.${how}`,
  };
}

/** `home`: the folder that it is installed below. */
export function formatDriverIncompatible({ name, node, isBuilt }: Driver, reason: string, home: string): Hint {
  const build = isBuilt
    ? `cd ${home} && npm rebuild ${name}`
    : `cd ${home}/node_modules/${name} && npm run build-release`;
  return {
    text: `The SQLite driver (${name}) does not work with Node.js ${node}: ${reason}`,
    next: `${build} (it needs g++, make and python3)`,
  };
}
