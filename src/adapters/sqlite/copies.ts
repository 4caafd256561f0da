/**
 * Copies of the database as one file: made while Lockstep runs, and put back while it does not. What a copy replaces is set aside whole,
 * its write-ahead log included: one that stays beside another database would be written into it (https://www.sqlite.org/howtocorrupt.html).
 */
import { closeSync, copyFileSync, existsSync, fsyncSync, mkdirSync, openSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Problem } from '../../domain/base/problem.ts';
import { err, ok, type Result } from '../../domain/base/result.ts';
import { COPY_FAULTS } from '../../words/storage.ts';
import { absentProblem, auditOver, type Audit } from './audit.ts';
import { openReader } from './connection.ts';
import { dataFiles, leaveToOwner, prepareDirectory, preparePrivateFile, type DataFiles } from './data-files.ts';
import { takeDirectoryLock } from './directory-lock.ts';
import { openDatabase } from './driver.ts';
import { noteHead } from './head-file.ts';
import { describeStorageError } from './sqlite-problem.ts';

type Verdict = ReturnType<Audit['auditVerify']>;

/** Also while a process works on the directory. The copy is whole or not there; its chain is judged, not demanded. */
export function copyOut(dataDir: string, path: string): Result<Verdict, Problem> {
  const files = dataFiles(dataDir);
  if (!existsSync(files.database)) return err(absentProblem(dataDir));
  if (existsSync(path)) return err({ code: 'bad-argument', ...COPY_FAULTS.taken(path) });
  const part = `${path}.part`;
  try {
    rmSync(part, { force: true });
    preparePrivateFile(part);
  } catch (error) {
    return err(placeProblem(path, error));
  }
  try {
    const database = openDatabase(files.database, { readonly: true, fileMustExist: true, timeout: 5000 });
    try {
      database.prepare('VACUUM INTO ?').run(part);
    } finally {
      database.close();
    }
    const verdict = judge(part);
    if (verdict.ok) {
      sync(part);
      renameSync(part, path);
    }
    return verdict;
  } catch (error) {
    const problem = describeStorageError(error, dataDir);
    return err(problem.code === 'data-full' ? describeStorageError(error, dirname(path)) : problem);
  } finally {
    rmSync(part, { force: true });
  }
}

interface PutBack {
  readonly from: string;
  readonly dataDir: string;
  readonly command: string;
  readonly nowMs: number;
}

export interface Replaced {
  /** Where that stands which was there before; null when there was nothing. */
  readonly aside: string | null;
}

export function putBack({ from, dataDir, command, nowMs }: PutBack): Result<Replaced, Problem> {
  const files = dataFiles(dataDir);
  if (!existsSync(from)) return err({ code: 'bad-argument', ...COPY_FAULTS.missing(from) });
  try {
    const verdict = judge(from);
    if (!verdict.ok) return verdict;
    if (!verdict.value.ok) return err({ code: 'data-corrupt', ...COPY_FAULTS.broken(from) });
    prepareDirectory(files);
    const lock = takeDirectoryLock({ files, command, nowMs, waitMs: 1000 });
    if (!lock.ok) return lock;
    try {
      const fresh = `${files.database}.new`;
      copyFileSync(from, fresh);
      preparePrivateFile(fresh);
      sync(fresh);
      const aside = setAside(files, nowMs);
      if (verdict.value.head !== null) noteHead(files, verdict.value.head);
      renameSync(fresh, files.database);
      leaveToOwner(files, ...(aside === null ? [] : [aside]));
      return ok({ aside });
    } finally {
      lock.value.release();
    }
  } catch (error) {
    return err(describeStorageError(error, dataDir));
  }
}

function judge(path: string): Result<Verdict, Problem> {
  const files = { ...dataFiles(dirname(path)), directory: path, database: path };
  try {
    const reader = openReader(files);
    if (!reader.ok) return reader.error.code === 'data-corrupt' ? err(foreignProblem(path)) : reader;
    try {
      return ok(auditOver(reader.value, files).auditVerify());
    } finally {
      reader.value.close();
    }
  } catch (error) {
    const problem = describeStorageError(error, path);
    // An empty file is read as a database without tables.
    return err(problem.code === 'data-corrupt' || problem.code === 'internal' ? foreignProblem(path) : problem);
  }
}

function setAside(files: DataFiles, nowMs: number): string | null {
  const { database, head, lostHead } = files;
  // The head goes last: a start that finds one without its database, or ahead of it, says so and takes no run up.
  const there = [`${database}-wal`, `${database}-shm`, database, head, lostHead].filter((path) => existsSync(path));
  if (there.length === 0) return null;
  const aside = join(files.directory, `before-restore-${new Date(nowMs).toISOString().replaceAll(':', '')}`);
  mkdirSync(aside, { mode: 0o700 });
  for (const path of there) renameSync(path, join(aside, basename(path)));
  return aside;
}

function sync(path: string): void {
  const descriptor = openSync(path, 'r+');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function placeProblem(path: string, error: unknown): Problem {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
  return { code: 'bad-argument', ...COPY_FAULTS.unwritable(path, code) };
}

function foreignProblem(path: string): Problem {
  return { code: 'data-corrupt', ...COPY_FAULTS.foreign(path) };
}
