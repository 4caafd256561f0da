/**
 * Global setup that moves the suite's temporary files to a RAM disk if the host allows it. Hundreds of tests create a
 * database, and on disk they spend much of their time in `fsync`. No test depends on data surviving a power failure.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const SHARED_MEMORY = '/dev/shm';
const MIN_FREE_BYTES = 1024 ** 3;

export function setup(): () => void {
  const dir = process.env['TMPDIR'] === undefined ? createRamDirectory() : null;
  if (dir === null) return () => undefined;
  const remove = (): void => rmSync(dir, { recursive: true, force: true });
  if (canExecuteIn(dir)) process.env['TMPDIR'] = dir;
  return remove;
}

/** Returns null if shared memory is unavailable or too small, as it often is in a container. */
function createRamDirectory(): string | null {
  try {
    const { bavail, bsize } = statfsSync(SHARED_MEMORY);
    return bavail * bsize < MIN_FREE_BYTES ? null : mkdtempSync(join(SHARED_MEMORY, 'tests-'));
  } catch {
    return null;
  }
}

/** Fake member commands are executable files, but hardened hosts mount shared memory with `noexec`. */
function canExecuteIn(dir: string): boolean {
  const script = join(dir, 'can-execute');
  writeFileSync(script, '#!/bin/sh\n', { mode: 0o700 });
  return spawnSync(script).status === 0;
}
