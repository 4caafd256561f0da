/**
 * Names and creates the files in a data directory (directory mode 0700, file mode 0600). This module never opens an
 * existing file, because closing any descriptor of a file releases all of the process's POSIX locks on it, including
 * SQLite's.
 */
import {
  accessSync,
  chmodSync,
  closeSync,
  fsyncSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  statSync,
} from 'node:fs';
import { existsSync, lchownSync, lstatSync, type Stats } from 'node:fs';
import { join } from 'node:path';

export interface DataFiles {
  readonly directory: string;
  readonly database: string;
  readonly lock: string;
  readonly holder: string;
  readonly head: string;
  readonly lostHead: string;
  /** Directory for timeline archives. */
  readonly archives: string;
  /** Directory for the files that a console's commands export. */
  readonly exports: string;
}

export function getDataFiles(directory: string): DataFiles {
  return {
    directory,
    database: join(directory, 'lockstep.db'),
    lock: join(directory, 'lock.db'),
    holder: join(directory, 'holder.json'),
    head: join(directory, 'timeline-head.json'),
    lostHead: join(directory, 'timeline-head-lost.json'),
    archives: join(directory, 'archive'),
    exports: join(directory, 'exports'),
  };
}

/**
 * Creates the data directory with mode 0700 if it is missing. An existing directory keeps its mode if it is not empty
 * or belongs to another user.
 */
export function prepareDirectory(files: DataFiles): void {
  mkdirSync(files.directory, { recursive: true, mode: 0o700 });
  accessSync(files.directory, constants.R_OK | constants.W_OK | constants.X_OK);
  if (readdirSync(files.directory).length === 0) restrictPermissions(files.directory, 0o700);
}

/**
 * Removes group and other permissions if this process is the owner or root. A Kubernetes volume, for example, is owned
 * by root and group-writable, and a non-root process cannot change that.
 */
function restrictPermissions(path: string, privateMode: number): void {
  const { mode, uid } = statSync(path);
  const self = process.getuid?.();
  if ((mode & 0o077) !== 0 && (self === 0 || self === uid)) chmodSync(path, privateMode);
}

/**
 * Creates an empty file with mode 0600, or fixes the mode of an existing file. SQLite gives the `-wal` and `-shm` files
 * the same mode.
 */
export function preparePrivateFile(path: string): void {
  try {
    closeSync(openSync(path, 'wx', 0o600));
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error;
    restrictPermissions(path, 0o600);
  }
}

/** The other entries that a process may create while it holds the directory. */
const OTHER_ENTRIES = ['lockstep.db-wal', 'lockstep.db-shm', 'reload.json', 'lockstep-console'];
const OWN_DESCRIPTORS = '/proc/self/fd';

/**
 * When running as root, transfers the data files to the owner of the directory. Otherwise the service, which runs as
 * its own user, could not open them. SQLite does the same for the files that it creates. Other entries are left
 * alone: on a cluster member, `/var/lib/lockstep` also has files that must stay root's.
 */
export function chownToDirectoryOwner({ directory, ...files }: DataFiles, ...extraPaths: readonly string[]): void {
  if (process.getuid?.() !== 0) return;
  const owner = statSync(directory, { throwIfNoEntry: false });
  if (owner === undefined || owner.uid === 0) return;
  const others = OTHER_ENTRIES.map((name) => join(directory, name));
  for (const path of [...Object.values(files), ...others, ...extraPaths]) chownEntry(path, owner);
  for (const folder of [files.archives, files.exports]) chownContents(folder, owner);
}

function chownEntry(path: string, { uid, gid }: Stats): void {
  const entry = lstatSync(path, { throwIfNoEntry: false });
  if (entry === undefined || entry.uid === uid) return;
  // Skip hard links: the data directory's owner could have planted one to gain ownership of another file.
  if (entry.isDirectory() || (entry.isFile() && entry.nlink === 1)) lchownSync(path, uid, gid);
}

/** Goes through a descriptor, because the folder's owner could replace it with a symbolic link at any time. */
function chownContents(folder: string, owner: Stats): void {
  if (lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true || !existsSync(OWN_DESCRIPTORS)) return;
  const descriptor = openSync(folder, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
  try {
    const opened = join(OWN_DESCRIPTORS, String(descriptor));
    for (const name of readdirSync(opened)) chownEntry(join(opened, name), owner);
  } finally {
    closeSync(descriptor);
  }
}

export function syncPath(path: string): void {
  const descriptor = openSync(path, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
