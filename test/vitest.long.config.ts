import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { onTheBuild } from './support/on-the-build.ts';

/** Found and not listed, so that what leaves the short suite can't be forgotten here. */
const WITH_LONG_PARTS = readdirSync(new URL('.', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((name) => /(?<!\.lab|\.root)\.test\.ts$/.test(name))
  .filter((name) => readFileSync(new URL(name, import.meta.url), 'utf8').includes("/long.ts'"))
  .map((name) => `test/${name}`);

/**
 * What takes whole recoveries to show, on rehearsal clusters, without root: two installations, two platforms, every repair to its end;
 * and the files that have tests which only this suite registers (`test/support/long.ts`).
 */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  plugins: [onTheBuild()],
  test: {
    include: ['test/**/*.long.test.ts', ...WITH_LONG_PARTS],
    globalSetup: ['test/support/build.ts'],
    setupFiles: ['test/support/seed.ts'],
    env: { SUITE: 'long' },
    // Each file has one cluster at a time, which keeps a core busy.
    maxWorkers: availableParallelism(),
    // For what hangs: the slowest recovery takes half a minute on an idle machine.
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});
