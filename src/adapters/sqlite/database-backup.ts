/** Creates and checks single-file backups of the database while Lockstep is running. `restore.ts` restores them. */
import { randomBytes } from 'node:crypto';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { BACKUP_ERRORS } from '../../messages/storage.ts';
import { buildNoDatabaseProblem, createAudit, type Audit } from './audit.ts';
import { openReader } from './connection.ts';
import { getDataFiles, preparePrivateFile, syncPath } from './data-files.ts';
import { openDatabase } from './driver.ts';
import { checkIntegrity } from './integrity.ts';
import { toStorageProblem } from './sqlite-problem.ts';

type AuditResult = ReturnType<Audit['auditVerify']>;

/**
 * Backs up the database to `path`, even while another process is using it. The file appears atomically. A broken
 * timeline hash chain is reported in the result but does not prevent the backup.
 */
export function backUpDatabase(dataDir: string, path: string): Result<AuditResult, Problem> {
  const files = getDataFiles(dataDir);
  if (!existsSync(files.database)) return err(buildNoDatabaseProblem(dataDir));
  if (existsSync(path)) return err({ code: 'bad-argument', ...BACKUP_ERRORS.alreadyExists(path) });
  const tempPath = `${path}.${randomBytes(6).toString('hex')}.part`;
  try {
    preparePrivateFile(tempPath);
  } catch (error) {
    return err(buildUnwritablePathProblem(path, error));
  }
  try {
    copyDatabase(files.database, tempPath);
    const verdict = checkBackupFile(tempPath);
    if (verdict.ok) {
      syncPath(tempPath);
      renameSync(tempPath, path);
      syncPath(dirname(path));
    }
    return verdict;
  } catch (error) {
    const problem = toStorageProblem(error, dataDir);
    return err(problem.code === 'data-full' ? toStorageProblem(error, dirname(path)) : problem);
  } finally {
    rmSync(tempPath, { force: true });
  }
}

/** Copies the database through SQLite, so that the copy includes changes that are still in the write-ahead log. */
export function copyDatabase(from: string, to: string): void {
  const database = openDatabase(from, { readonly: true, fileMustExist: true, timeout: 5000 });
  try {
    database.prepare('VACUUM INTO ?').run(to);
  } finally {
    database.close();
  }
}

/**
 * Checks a database file without modifying it. Returns an error if the file is corrupt or not a Lockstep database, and
 * otherwise the audit result for its timeline.
 */
export function checkBackupFile(path: string): Result<AuditResult, Problem> {
  const files = { ...getDataFiles(dirname(path)), directory: path, database: path };
  try {
    const reader = openReader(files);
    if (!reader.ok) return reader.error.code === 'data-corrupt' ? err(buildInvalidBackupProblem(path)) : reader;
    try {
      const verdict = createAudit(reader.value, files).auditVerify();
      return verdict.ok && checkIntegrity(reader.value) !== null ? err(buildInvalidBackupProblem(path)) : ok(verdict);
    } finally {
      reader.value.close();
    }
  } catch (error) {
    const problem = toStorageProblem(error, path);
    // SQLite opens an empty file as a database without tables, which surfaces as an `internal` error.
    return err(
      problem.code === 'data-corrupt' || problem.code === 'internal' ? buildInvalidBackupProblem(path) : problem,
    );
  }
}

function buildUnwritablePathProblem(path: string, error: unknown): Problem {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
  return { code: 'bad-argument', ...BACKUP_ERRORS.unwritable(path, code) };
}

export function buildInvalidBackupProblem(path: string): Problem {
  return { code: 'data-corrupt', ...BACKUP_ERRORS.notABackup(path) };
}
