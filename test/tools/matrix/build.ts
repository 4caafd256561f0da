/** Bundles the helper programs of the matrix next to the CLI, because the tests start them many times. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureBuilt } from '../../support/runner/build.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const BUILT = join(ROOT, 'dist/test/matrix');

export const PROGRAMS = { child: join(BUILT, 'child.js'), host: join(BUILT, 'host.js') } as const;

export function buildPrograms(): void {
  ensureBuilt();
  const argv = ['deploy/npm/bundle.js', BUILT, 'test/tools/matrix/child.ts', 'test/tools/matrix/host.ts'];
  const built = spawnSync(process.execPath, argv, { cwd: ROOT });
  if (built.status !== 0) throw new Error(`the matrix could not be bundled: ${String(built.stderr)}`);
}

/** Vitest global setup for the lab suites and the long suite. */
export function setup(): void {
  buildPrograms();
}
