/**
 * Builds Lockstep for tests that start it as a process; other tests import `src` directly. This file is also a vitest
 * global setup.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
export const CLI = join(ROOT, 'dist/src/cli.js');

const SOURCES = ['src', 'commands', 'package.json', 'tsconfig.json', 'tsconfig.build.json'];

/** Builds unless the output is newer than every source file. Type checking is left to `npm run types`. */
export function ensureBuilt(): void {
  if (existsSync(CLI) && getNewestMtime(SOURCES.map((source) => join(ROOT, source))) <= statSync(CLI).mtimeMs) return;
  const tsc = ['node_modules/typescript/bin/tsc', '-p', 'tsconfig.build.json', '--noCheck'];
  for (const argv of [tsc, ['deploy/npm/assemble.js'], ['deploy/npm/bundle.js']]) {
    const { status, stdout, stderr } = spawnSync(process.execPath, argv, { cwd: ROOT, encoding: 'utf8' });
    if (status !== 0) throw new Error(`the build failed:\n${stdout}${stderr}`);
  }
}

export function setup(): void {
  ensureBuilt();
}

function getNewestMtime(paths: readonly string[]): number {
  const times = paths.map((path) => {
    const stats = statSync(path);
    return stats.isDirectory() ? getNewestMtime(readdirSync(path).map((name) => join(path, name))) : stats.mtimeMs;
  });
  return Math.max(0, ...times);
}
