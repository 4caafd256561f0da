/** The built Lockstep, for tests that start it as a process. Tests themselves import `src`. Also the global setup of the suites. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const CLI = join(ROOT, 'dist/src/cli.js');

const SOURCES = ['src', 'commands', 'package.json', 'tsconfig.json', 'tsconfig.build.json'];

/** Builds, unless what is built is newer than every source. Types are the matter of `npm run types`. */
export function ensureBuilt(): void {
  if (existsSync(CLI) && newest(SOURCES.map((source) => join(ROOT, source))) <= statSync(CLI).mtimeMs) return;
  const tsc = ['node_modules/typescript/bin/tsc', '-p', 'tsconfig.build.json', '--noCheck'];
  const { status, stdout, stderr } = spawnSync(process.execPath, tsc, { cwd: ROOT, encoding: 'utf8' });
  if (status !== 0) throw new Error(`the build failed:\n${stdout}${stderr}`);
}

export function setup(): void {
  ensureBuilt();
}

function newest(paths: readonly string[]): number {
  const times = paths.map((path) => {
    const found = statSync(path);
    return found.isDirectory() ? newest(readdirSync(path).map((name) => join(path, name))) : found.mtimeMs;
  });
  return Math.max(0, ...times);
}
