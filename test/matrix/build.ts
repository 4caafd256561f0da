/**
 * Compiles the helper programs of the matrix next to the CLI. A compiled program starts in a third of the time that it
 * takes from source.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureBuilt } from '../support/build.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const BUILT = join(ROOT, 'dist/test/matrix');

export const PROGRAMS = { child: join(BUILT, 'child.js'), host: join(BUILT, 'host.js') } as const;

export function buildPrograms(): void {
  ensureBuilt();
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc');
  const built = spawnSync(process.execPath, [compiler, '-p', 'test/matrix/tsconfig.json'], { cwd: ROOT });
  if (built.status !== 0) throw new Error(`the matrix could not be compiled: ${String(built.stdout)}`);
}

/** Vitest global setup for the lab suites and the long suite. */
export function setup(): void {
  buildPrograms();
}
