/**
 * Global setup: puts the suite's temporary files into memory where the machine allows it. Hundreds of tests create a database, and
 * on a disk they spend much of their time in `fsync`. No test depends on what survives a power cut.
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

/** Null where there is none, or only the few megabytes of a container. */
function createRamDirectory(): string | null {
  try {
    const { bavail, bsize } = statfsSync(SHARED_MEMORY);
    return bavail * bsize < MIN_FREE_BYTES ? null : mkdtempSync(join(SHARED_MEMORY, 'tests-'));
  } catch {
    return null;
  }
}

/** Stand-ins for a member's commands are executable files, and hardened hosts mount it with `noexec`. */
function canExecuteIn(dir: string): boolean {
  const script = join(dir, 'can-execute');
  writeFileSync(script, '#!/bin/sh\n', { mode: 0o700 });
  return spawnSync(script).status === 0;
}
