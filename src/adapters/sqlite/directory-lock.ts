/**
 * Allows one process per data directory. The lock is an exclusive transaction on `lock.db` that stays open. The kernel
 * releases it however the process exits, so it can never go stale. `holder.json` identifies the owner and is
 * informational only. What root has written under the lock goes to the directory's owner.
 */
import * as z from 'zod';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { formatDataDirInUse } from '../../messages/storage.ts';
import { chownToDirectoryOwner, getDataFiles, preparePrivateFile, type DataFiles } from './data-files.ts';
import { isSqliteError, openDatabase } from './driver.ts';

const OWNER_SCHEMA = z.object({
  pid: z.number(),
  command: z.string(),
  /** ISO-8601 UTC. */
  startedAt: z.string(),
  host: z.string(),
});
export type DirectoryOwner = z.infer<typeof OWNER_SCHEMA>;

export interface DirectoryLock {
  release(): void;
}

export interface DirectoryLockRequest {
  readonly files: DataFiles;
  readonly command: string;
  readonly nowMs: number;
  /** How long to wait for an exiting process to release the lock, in ms. The wait blocks the event loop. */
  readonly waitMs: number;
}

/**
 * Keeps this process's lock connections reachable. The garbage collector would otherwise close them and release the
 * locks.
 */
const openLocks = new Set<ReturnType<typeof openDatabase>>();

export function acquireDirectoryLock(request: DirectoryLockRequest): Result<DirectoryLock, Problem> {
  const { files } = request;
  const handOver = (): void => chownToDirectoryOwner(files);
  preparePrivateFile(files.lock);
  handOver();
  const lock = openDatabase(files.lock, { timeout: request.waitMs });
  try {
    lock.exec('BEGIN EXCLUSIVE');
  } catch (error) {
    lock.close();
    if (isSqliteError(error) && error.code.startsWith('SQLITE_BUSY'))
      return err({ code: 'data-in-use', ...formatDataDirInUse(files.directory, readOwnerFile(files.holder)) });
    throw error;
  }
  try {
    writeOwnerFile(request);
    handOver();
  } catch (error) {
    lock.close();
    throw error;
  }
  openLocks.add(lock);
  // A second Ctrl-C ends the process without a release.
  process.once('exit', handOver);
  return ok({
    release() {
      openLocks.delete(lock);
      process.off('exit', handOver);
      rmSync(files.holder, { force: true });
      lock.close();
      handOver();
    },
  });
}

function writeOwnerFile({ files, command, nowMs }: DirectoryLockRequest): void {
  const owner: DirectoryOwner = {
    pid: process.pid,
    command,
    startedAt: new Date(nowMs).toISOString(),
    host: hostname(),
  };
  writeFileSync(files.holder, `${JSON.stringify(owner)}\n`, { mode: 0o600 });
}

/**
 * Returns the process that holds the directory lock, or null if it is free, even if a dead process left `holder.json`
 * behind.
 */
export function findDirectoryOwner(dataDir: string): DirectoryOwner | null {
  const files = getDataFiles(dataDir);
  if (!existsSync(files.lock)) return null;
  const lock = openDatabase(files.lock, { timeout: 0 });
  try {
    lock.exec('BEGIN EXCLUSIVE');
    return null;
  } catch (error) {
    if (isSqliteError(error) && error.code.startsWith('SQLITE_BUSY')) return readOwnerFile(files.holder) ?? null;
    throw error;
  } finally {
    lock.close();
  }
}

function readOwnerFile(path: string): DirectoryOwner | undefined {
  try {
    return OWNER_SCHEMA.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return undefined;
  }
}
