/** Copies of the database as one file, made while Lockstep runs. `restore.ts` puts one back. */
import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { COPY_FAULTS } from '../../messages/storage.ts';
import { absentProblem, auditOver, type Audit } from './audit.ts';
import { openReader } from './connection.ts';
import { dataFiles, preparePrivateFile } from './data-files.ts';
import { openDatabase } from './driver.ts';
import { checkIntegrity } from './integrity.ts';
import { describeStorageError } from './sqlite-problem.ts';

type Verdict = ReturnType<Audit['auditVerify']>;

/** Also while a process works on the directory. The copy is whole or not there; its chain is judged, not demanded. */
export function copyOut(dataDir: string, path: string): Result<Verdict, Problem> {
  const files = dataFiles(dataDir);
  if (!existsSync(files.database)) return err(absentProblem(dataDir));
  if (existsSync(path)) return err({ code: 'bad-argument', ...COPY_FAULTS.taken(path) });
  const part = `${path}.${randomBytes(6).toString('hex')}.part`;
  try {
    preparePrivateFile(part);
  } catch (error) {
    return err(placeProblem(path, error));
  }
  try {
    copyDatabase(files.database, part);
    const verdict = checkCopy(part);
    if (verdict.ok) {
      syncPath(part);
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

/** Through SQLite, so that the copy includes what is still in the write-ahead log. */
export function copyDatabase(from: string, to: string): void {
  const database = openDatabase(from, { readonly: true, fileMustExist: true, timeout: 5000 });
  try {
    database.prepare('VACUUM INTO ?').run(to);
  } finally {
    database.close();
  }
}

/** Checks a database file without changing it: an error if it is damaged or foreign, else the verdict on its timeline. */
export function checkCopy(path: string): Result<Verdict, Problem> {
  const files = { ...dataFiles(dirname(path)), directory: path, database: path };
  try {
    const reader = openReader(files);
    if (!reader.ok) return reader.error.code === 'data-corrupt' ? err(foreignProblem(path)) : reader;
    try {
      const verdict = auditOver(reader.value, files).auditVerify();
      return verdict.ok && checkIntegrity(reader.value) !== null ? err(foreignProblem(path)) : ok(verdict);
    } finally {
      reader.value.close();
    }
  } catch (error) {
    const problem = describeStorageError(error, path);
    // An empty file is read as a database without tables.
    return err(problem.code === 'data-corrupt' || problem.code === 'internal' ? foreignProblem(path) : problem);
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

function placeProblem(path: string, error: unknown): Problem {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
  return { code: 'bad-argument', ...COPY_FAULTS.unwritable(path, code) };
}

export function foreignProblem(path: string): Problem {
  return { code: 'data-corrupt', ...COPY_FAULTS.foreign(path) };
}
