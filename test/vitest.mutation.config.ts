import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { TAGS } from './support/long.ts';

/**
 * Configures the single worker of `npm run mutate`, which loads the domain tests and runs those that could detect a
 * mutant.
 */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/mutation/worker.ts'],
    tags: TAGS,
    env: { LOCKSTEP_PROPERTY_RUNS: '10' },
    pool: 'threads',
    isolate: false,
    maxWorkers: 1,
    // Disable the timeout, because a busy machine may be slow. Stryker stops infinite loops.
    testTimeout: 0,
    reporters: [{}],
    onConsoleLog: () => false,
  },
});
