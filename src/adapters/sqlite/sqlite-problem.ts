/**
 * Converts SQLite and file system errors to actionable problems. This module only maps error codes and does not decide
 * how to react. The original error is kept as `cause`.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { StoreError } from '../../ports/store.ts';
import { STORAGE_ERRORS } from '../../messages/storage.ts';
import { DriverError, isSqliteError } from './driver.ts';

/** Maps SQLite result codes (https://www.sqlite.org/rescode.html) and Node.js errno names to a problem. */
export function toStorageProblem(error: unknown, dataDir: string): Problem {
  if (error instanceof DriverError) return error.problem;
  const code = getErrorCode(error);
  if (code.startsWith('SQLITE_FULL') || code === 'ENOSPC' || code === 'EDQUOT') {
    return { code: 'data-full', ...STORAGE_ERRORS.full(dataDir) };
  }
  if (code.startsWith('SQLITE_CORRUPT') || code.startsWith('SQLITE_NOTADB')) return buildCorruptProblem(dataDir, code);
  if (code.startsWith('SQLITE_BUSY') || code.startsWith('SQLITE_LOCKED')) {
    return { code: 'data-busy', ...STORAGE_ERRORS.busy(dataDir) };
  }
  if (isUnwritable(code)) return { code: 'data-unwritable', ...STORAGE_ERRORS.unwritable(dataDir, code) };
  return { code: 'internal', ...STORAGE_ERRORS.other(dataDir, code === '' ? String(error) : code) };
}

/**
 * Wraps SQLite and file system errors in `StoreError`. Any other error is a bug in Lockstep and is returned unchanged.
 */
export function asStoreError(error: unknown, dataDir: string): unknown {
  if (error instanceof StoreError || getErrorCode(error) === '') return error;
  return new StoreError(toStorageProblem(error, dataDir), { cause: error });
}

/**
 * Builds the problem for a corrupt database. `detail` is SQLite's error, or null if the database belongs to another
 * application.
 */
export function buildCorruptProblem(dataDir: string, detail: string | null): Problem {
  return { code: 'data-corrupt', ...STORAGE_ERRORS.corrupt(dataDir, detail) };
}

function isUnwritable(code: string): boolean {
  if (['EACCES', 'EPERM', 'EROFS', 'ENOTDIR', 'EEXIST', 'EISDIR', 'ENOENT', 'EIO', 'ELOOP'].includes(code)) return true;
  return ['SQLITE_READONLY', 'SQLITE_CANTOPEN', 'SQLITE_PERM', 'SQLITE_IOERR', 'SQLITE_AUTH'].some((prefix) =>
    code.startsWith(prefix),
  );
}

function getErrorCode(error: unknown): string {
  if (isSqliteError(error)) return error.code;
  if (error instanceof Error && 'errno' in error && 'code' in error && typeof error.code === 'string') {
    return error.code;
  }
  return '';
}
