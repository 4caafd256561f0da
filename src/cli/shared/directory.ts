/**
 * Creates a data directory one level at a time. Node 20's recursive mkdir never returns on a file system that rejects
 * new directories with ENOENT, such as /proc.
 */
import { mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { CONSOLE_STARTUP_ERRORS } from '../../messages/cli/console.ts';

export function makeDirectory(path: string): Result<string, Problem> {
  try {
    makeWithParents(path);
    return ok(path);
  } catch (error) {
    const reason = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
    return err({ code: 'data-unwritable', ...CONSOLE_STARTUP_ERRORS.cannotCreateDirectory(path, reason) });
  }
}

function makeWithParents(path: string): void {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return;
  const parent = dirname(path);
  if (parent !== path) makeWithParents(parent);
  mkdirSync(path, { mode: 0o700 });
}
