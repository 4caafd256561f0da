/**
 * The files of a data directory: their names and who may read them (directory 0700, files 0600). Owns creation; opens none of
 * them a second time, since closing any descriptor of a file drops this process's POSIX locks on it, SQLite's included.
 */
import { accessSync, chmodSync, closeSync, constants, mkdirSync, openSync, readdirSync, statSync } from 'node:fs';
import { lchownSync, lstatSync } from 'node:fs';
import { join } from 'node:path';

export interface DataFiles {
  readonly directory: string;
  readonly database: string;
  readonly lock: string;
  readonly holder: string;
  readonly head: string;
  readonly lostHead: string;
  /** Where the beginning of the timeline goes once it is archived. */
  readonly archives: string;
}

export function dataFiles(directory: string): DataFiles {
  return {
    directory,
    database: join(directory, 'lockstep.db'),
    lock: join(directory, 'lock.db'),
    holder: join(directory, 'holder.json'),
    head: join(directory, 'timeline-head.json'),
    lostHead: join(directory, 'timeline-head-lost.json'),
    archives: join(directory, 'archive'),
  };
}

/** Creates the directory where it is missing. One that holds other things already, or is somebody else's, keeps its mode. */
export function prepareDirectory(files: DataFiles): void {
  mkdirSync(files.directory, { recursive: true, mode: 0o700 });
  accessSync(files.directory, constants.R_OK | constants.W_OK | constants.X_OK);
  if (readdirSync(files.directory).length === 0) closeToOthers(files.directory, 0o700);
}

/** A volume that Kubernetes mounts is root's, and its group may write: that mode is not ours to change. */
function closeToOthers(path: string, closed: number): void {
  const { mode, uid } = statSync(path);
  const self = process.getuid?.();
  if ((mode & 0o077) !== 0 && (self === 0 || self === uid)) chmodSync(path, closed);
}

/** Creates an empty file with mode 0600, or corrects the mode of the one that is there. SQLite gives `-wal` and `-shm` the same. */
export function preparePrivateFile(path: string): void {
  try {
    closeSync(openSync(path, 'wx', 0o600));
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error;
    closeToOthers(path, 0o600);
  }
}

/**
 * What root made in a directory of somebody else belongs to him: the service has a user of its own, and could not open it. SQLite does
 * the same for the files that it makes.
 */
export function leaveToOwner({ directory, ...files }: DataFiles, ...more: readonly string[]): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(directory);
  for (const path of [...Object.values(files), ...more]) {
    const entry = lstatSync(path, { throwIfNoEntry: false });
    if (entry === undefined || entry.uid === uid) continue;
    // A file with a second name may be one that he put there to get it.
    if (entry.isDirectory() || (entry.isFile() && entry.nlink === 1)) lchownSync(path, uid, gid);
  }
}
