/**
 * Replaces the database with a backup. The backup is copied to a staging directory, where it is migrated, checked and
 * passed to the caller's `prepare` hook. It is swapped in only afterward, so a failure changes nothing. The previous
 * database is moved aside together with its write-ahead log, because SQLite would replay a leftover log into the new
 * database (https://www.sqlite.org/howtocorrupt.html).
 */
import { existsSync, mkdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { StoreError, type Store } from '../../ports/store.ts';
import { BACKUP_ERRORS } from '../../messages/storage.ts';
import { createAudit } from './audit.ts';
import { openConnection, type Connection } from './connection.ts';
import { checkBackupFile, copyDatabase, buildInvalidBackupProblem } from './database-backup.ts';
import {
  getDataFiles,
  chownToDirectoryOwner,
  prepareDirectory,
  preparePrivateFile,
  type DataFiles,
  syncPath,
} from './data-files.ts';
import { acquireDirectoryLock } from './directory-lock.ts';
import { writeHeadFile } from './head-file.ts';
import { isContentComplete } from './integrity.ts';
import { toStorageProblem } from './sqlite-problem.ts';
import { createStoreMethods } from './store-methods.ts';

interface RestoreRequest<T> {
  readonly from: string;
  readonly dataDir: string;
  readonly command: string;
  readonly nowMs: number;
  /**
   * Modifies the verified copy of the backup before it replaces the database, so that a crash cannot leave a restored
   * database without these changes.
   */
  readonly prepare: (store: Omit<Store, 'close'>) => Promise<T>;
}

interface RestoreResult<T> {
  /** The directory to which the replaced database was moved, or null if there was no database. */
  readonly aside: string | null;
  readonly prepared: T;
}

export async function restoreDatabase<T>(request: RestoreRequest<T>): Promise<Result<RestoreResult<T>, Problem>> {
  const { from, dataDir, command, nowMs } = request;
  const files = getDataFiles(dataDir);
  const staging = getDataFiles(join(dataDir, 'restoring'));
  if (!existsSync(from)) return err({ code: 'bad-argument', ...BACKUP_ERRORS.missing(from) });
  try {
    const verdict = checkBackupFile(from);
    if (!verdict.ok) return verdict;
    if (!verdict.value.ok) return err(buildBrokenChainProblem(from));
    prepareDirectory(files);
    const lock = acquireDirectoryLock({ files, command, nowMs, waitMs: 1000 });
    if (!lock.ok) return lock;
    try {
      const prepared = await stageBackup(request, staging);
      return prepared.ok ? ok({ aside: swapFiles(staging, files, nowMs), prepared: prepared.value }) : prepared;
    } finally {
      rmSync(staging.directory, { recursive: true, force: true });
      lock.value.release();
    }
  } catch (error) {
    return err(error instanceof StoreError ? error.problem : toStorageProblem(error, dataDir));
  }
}

async function stageBackup<T>({ from, prepare }: RestoreRequest<T>, staging: DataFiles): Promise<Result<T, Problem>> {
  rmSync(staging.directory, { recursive: true, force: true });
  prepareDirectory(staging);
  preparePrivateFile(staging.database);
  copyDatabase(from, staging.database);
  const opened = openConnection({ files: staging, maxPageCount: null });
  if (!opened.ok) return err(buildInvalidBackupProblem(from));
  const connection = opened.value;
  try {
    if (!isReadable(connection)) return err(buildInvalidBackupProblem(from));
    const prepared = await prepare(createStoreMethods(connection));
    const verdict = createAudit(connection, staging).auditVerify();
    if (!verdict.ok) return err(buildBrokenChainProblem(from));
    if (verdict.head !== null) writeHeadFile(staging, verdict.head);
    // Checkpoint the write-ahead log, because only the main database file is moved into place. Closing also
    // checkpoints, but would not report a full disk.
    connection.select('PRAGMA wal_checkpoint(TRUNCATE)').get();
    return ok(prepared);
  } finally {
    connection.close();
  }
}

function isReadable(connection: Connection): boolean {
  try {
    return isContentComplete(connection);
  } catch {
    return false;
  }
}

/**
 * Moves the restored files from the staging directory into the data directory, and returns the directory that holds the
 * replaced files. If a rename fails, the earlier renames are reverted.
 */
function swapFiles(staging: DataFiles, files: DataFiles, nowMs: number): string | null {
  const { database, head, lostHead } = files;
  // `timeline-head.json` is moved out after the database and moved in before it. After a crash in between, startup
  // finds a saved timeline head without its database, reports the mismatch and resumes no run.
  const previous = [`${database}-wal`, `${database}-shm`, database, head, lostHead].filter((path) => existsSync(path));
  const fresh = [staging.head, staging.database].filter((path) => existsSync(path));
  const aside = join(files.directory, `before-restore-${new Date(nowMs).toISOString().replaceAll(':', '')}`);
  for (const path of fresh) syncPath(path);
  if (previous.length > 0) mkdirSync(aside, { mode: 0o700 });
  try {
    moveAll([
      ...previous.map((from) => ({ from, to: join(aside, basename(from)) })),
      ...fresh.map((from) => ({ from, to: join(files.directory, basename(from)) })),
    ]);
  } catch (error) {
    if (previous.length > 0) rmdirSync(aside);
    throw error;
  }
  syncPath(files.directory);
  chownToDirectoryOwner(files, aside);
  return previous.length > 0 ? aside : null;
}

function moveAll(moves: readonly { readonly from: string; readonly to: string }[]): void {
  for (const [index, { from, to }] of moves.entries()) {
    try {
      renameSync(from, to);
    } catch (error) {
      for (const done of moves.slice(0, index).toReversed()) renameSync(done.to, done.from);
      throw error;
    }
  }
}

function buildBrokenChainProblem(path: string): Problem {
  return { code: 'data-corrupt', ...BACKUP_ERRORS.broken(path) };
}
