/**
 * Creates a data directory one level at a time. Node 20's recursive mkdir never returns on a file system that rejects
 * new directories with ENOENT, such as /proc.
 */
import { lchownSync, mkdirSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Owner } from '../../config/files.ts';
import { findErrorCode } from '../../domain/common/errors.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';

/** If root creates directories for the service, they go to its `owner`. */
export function makeDirectory(path: string, owner: Owner | null = null): Result<string, Problem> {
  try {
    makeWithParents(path, owner);
    return ok(path);
  } catch (error) {
    const reason = findErrorCode(error) ?? 'unknown';
    return err({
      code: 'data-unwritable',
      text: `Cannot create the data directory ${path} (${reason}).`,
      next: 'Set --data DIR or LOCKSTEP_DATA to a directory that this user can write to.',
    });
  }
}

function makeWithParents(path: string, owner: Owner | null): void {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return;
  const parent = dirname(path);
  if (parent !== path) makeWithParents(parent, owner);
  mkdirSync(path, { mode: 0o700 });
  giveToOwner(path, owner);
}

export function giveToOwner(path: string, owner: Owner | null): void {
  if (owner !== null && process.getuid?.() === 0) lchownSync(path, owner.uid, owner.gid);
}

export function isSameFile(one: string, other: string): boolean {
  return resolveFile(one) === resolveFile(other);
}

function resolveFile(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}
