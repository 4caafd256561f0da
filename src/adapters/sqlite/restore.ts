/**
 * Replaces the database with a backup. The backup is copied into a staging folder, migrated, checked and prepared there. Only then is it
 * swapped in, so a failure changes nothing. What it replaces is set aside with its write-ahead log: a log that stayed beside another
 * database would be written into it (https://www.sqlite.org/howtocorrupt.html).
 */
import { existsSync, mkdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { StoreError, type Store } from '../../ports/store.ts';
import { COPY_FAULTS } from '../../messages/storage.ts';
import { auditOver } from './audit.ts';
import { openConnection, type Connection } from './connection.ts';
import { checkCopy, copyDatabase, foreignProblem, syncPath } from './copies.ts';
import { dataFiles, leaveToOwner, prepareDirectory, preparePrivateFile, type DataFiles } from './data-files.ts';
import { takeDirectoryLock } from './directory-lock.ts';
import { noteHead } from './head-file.ts';
import { isContentComplete } from './integrity.ts';
import { describeStorageError } from './sqlite-problem.ts';
import { storeOver } from './store-over.ts';

interface Restore<T> {
  readonly from: string;
  readonly dataDir: string;
  readonly command: string;
  readonly nowMs: number;
  /** Changes the checked copy before it becomes the database, so that no crash can come between the two. */
  readonly prepare: (store: Omit<Store, 'close'>) => Promise<T>;
}

interface Restored<T> {
  /** The folder with the previous data; null if there was none. */
  readonly aside: string | null;
  readonly prepared: T;
}

export async function restoreDatabase<T>(request: Restore<T>): Promise<Result<Restored<T>, Problem>> {
  const { from, dataDir, command, nowMs } = request;
  const files = dataFiles(dataDir);
  const staging = dataFiles(join(dataDir, 'restoring'));
  if (!existsSync(from)) return err({ code: 'bad-argument', ...COPY_FAULTS.missing(from) });
  try {
    const verdict = checkCopy(from);
    if (!verdict.ok) return verdict;
    if (!verdict.value.ok) return err(brokenProblem(from));
    prepareDirectory(files);
    const lock = takeDirectoryLock({ files, command, nowMs, waitMs: 1000 });
    if (!lock.ok) return lock;
    try {
      const prepared = await stage(request, staging);
      return prepared.ok ? ok({ aside: swap(staging, files, nowMs), prepared: prepared.value }) : prepared;
    } finally {
      rmSync(staging.directory, { recursive: true, force: true });
      lock.value.release();
      leaveToOwner(files);
    }
  } catch (error) {
    return err(error instanceof StoreError ? error.problem : describeStorageError(error, dataDir));
  }
}

async function stage<T>({ from, prepare }: Restore<T>, staging: DataFiles): Promise<Result<T, Problem>> {
  rmSync(staging.directory, { recursive: true, force: true });
  prepareDirectory(staging);
  preparePrivateFile(staging.database);
  copyDatabase(from, staging.database);
  const opened = openConnection({ files: staging, maxPageCount: null });
  if (!opened.ok) return err(foreignProblem(from));
  const connection = opened.value;
  try {
    if (!isReadable(connection)) return err(foreignProblem(from));
    const prepared = await prepare(storeOver(connection, { write: () => undefined, close: () => undefined }));
    const verdict = auditOver(connection, staging).auditVerify();
    if (!verdict.ok) return err(brokenProblem(from));
    if (verdict.head !== null) noteHead(staging, verdict.head);
    // Only the main file is moved. Closing would do this too, but without reporting a full disk.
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

/** Returns the folder with the previous files. If a move fails, those before it are undone. */
function swap(staging: DataFiles, files: DataFiles, nowMs: number): string | null {
  const { database, head, lostHead } = files;
  // The head leaves last and arrives first: a start that finds one without its database says so, and continues no run.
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
  leaveToOwner(files, aside);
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

function brokenProblem(path: string): Problem {
  return { code: 'data-corrupt', ...COPY_FAULTS.broken(path) };
}
