/**
 * One process per data directory. The lock is an exclusive transaction on `lock.db`, held open: the kernel lets go of it when
 * the process ends, however it ends, so there is no stale lock to break. `holder.json` only says who holds it, for people.
 */
import { z } from 'zod';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { inUse } from '../../messages/storage.ts';
import { dataFiles, preparePrivateFile, type DataFiles } from './data-files.ts';
import { isSqliteError, openDatabase } from './driver.ts';

const HOLDER = z.object({
  pid: z.number(),
  command: z.string(),
  /** ISO-8601 UTC. */
  startedAt: z.string(),
  host: z.string(),
});
export type Holder = z.infer<typeof HOLDER>;

export interface DirectoryLock {
  release(): void;
}

export interface LockRequest {
  readonly files: DataFiles;
  readonly command: string;
  readonly nowMs: number;
  /** How long a holder that is just ending is waited for, in ms. Blocks the process. */
  readonly waitMs: number;
}

/** Locks of this process. A connection that nothing refers to any more is closed by the garbage collector, and its lock with it. */
const held = new Set<ReturnType<typeof openDatabase>>();

export function takeDirectoryLock(request: LockRequest): Result<DirectoryLock, Problem> {
  const { files } = request;
  preparePrivateFile(files.lock);
  const lock = openDatabase(files.lock, { timeout: request.waitMs });
  try {
    lock.exec('BEGIN EXCLUSIVE');
  } catch (error) {
    lock.close();
    if (isSqliteError(error) && error.code.startsWith('SQLITE_BUSY'))
      return err({ code: 'data-in-use', ...inUse(files.directory, readHolder(files.holder)) });
    throw error;
  }
  try {
    writeHolder(request);
  } catch (error) {
    lock.close();
    throw error;
  }
  held.add(lock);
  return ok({
    release() {
      held.delete(lock);
      rmSync(files.holder, { force: true });
      lock.close();
    },
  });
}

function writeHolder({ files, command, nowMs }: LockRequest): void {
  const holder: Holder = { pid: process.pid, command, startedAt: new Date(nowMs).toISOString(), host: hostname() };
  writeFileSync(files.holder, `${JSON.stringify(holder)}\n`, { mode: 0o600 });
}

/** Who has that directory now; null when nobody does, whatever an ended process left there. */
export function findHolder(dataDir: string): Holder | null {
  const files = dataFiles(dataDir);
  if (!existsSync(files.lock)) return null;
  const lock = openDatabase(files.lock, { timeout: 0 });
  try {
    lock.exec('BEGIN EXCLUSIVE');
    return null;
  } catch (error) {
    if (isSqliteError(error) && error.code.startsWith('SQLITE_BUSY')) return readHolder(files.holder) ?? null;
    throw error;
  } finally {
    lock.close();
  }
}

function readHolder(path: string): Holder | undefined {
  try {
    return HOLDER.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return undefined;
  }
}
