/**
 * What SQLite or the file system refused, as a problem that a person can act on. Owns the mapping from error codes to problem
 * codes; decides nothing about what happens next. Keeps the original error as `cause`.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { StoreError } from '../../ports/store.ts';
import { STORAGE_FAULTS } from '../../messages/storage.ts';
import { DriverError, isSqliteError } from './driver.ts';

/** https://www.sqlite.org/rescode.html, and errno names of Node's file system errors. */
export function describeStorageError(error: unknown, dataDir: string): Problem {
  if (error instanceof DriverError) return error.problem;
  const code = errorCode(error);
  if (code.startsWith('SQLITE_FULL') || code === 'ENOSPC' || code === 'EDQUOT') {
    return { code: 'data-full', ...STORAGE_FAULTS.full(dataDir) };
  }
  if (code.startsWith('SQLITE_CORRUPT') || code.startsWith('SQLITE_NOTADB')) return corruptProblem(dataDir, code);
  if (code.startsWith('SQLITE_BUSY') || code.startsWith('SQLITE_LOCKED')) {
    return { code: 'data-busy', ...STORAGE_FAULTS.busy(dataDir) };
  }
  if (isUnwritable(code)) return { code: 'data-unwritable', ...STORAGE_FAULTS.unwritable(dataDir, code) };
  return { code: 'internal', ...STORAGE_FAULTS.other(dataDir, code === '' ? String(error) : code) };
}

/** Only what a caller may see as "the store is broken"; a bug in our own code passes as it is. */
export function asStoreError(error: unknown, dataDir: string): unknown {
  if (error instanceof StoreError || errorCode(error) === '') return error;
  return new StoreError(describeStorageError(error, dataDir), { cause: error });
}

/** `detail`: null where the database is another program's. */
export function corruptProblem(dataDir: string, detail: string | null): Problem {
  return { code: 'data-corrupt', ...STORAGE_FAULTS.corrupt(dataDir, detail) };
}

function isUnwritable(code: string): boolean {
  if (['EACCES', 'EPERM', 'EROFS', 'ENOTDIR', 'EEXIST', 'EISDIR', 'ENOENT', 'EIO', 'ELOOP'].includes(code)) return true;
  return ['SQLITE_READONLY', 'SQLITE_CANTOPEN', 'SQLITE_PERM', 'SQLITE_IOERR', 'SQLITE_AUTH'].some((prefix) =>
    code.startsWith(prefix),
  );
}

function errorCode(error: unknown): string {
  if (isSqliteError(error)) return error.code;
  if (error instanceof Error && 'errno' in error && 'code' in error && typeof error.code === 'string') {
    return error.code;
  }
  return '';
}
