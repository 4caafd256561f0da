import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { SummaryReporter } from './support/reporter.ts';

/** Tests on real LXD daemons. They require root and Debian. Two files run at a time, each with its own lab cluster. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/lab/**/*.lab.test.ts'],
    globalSetup: ['test/matrix/build.ts'],
    reporters: [new SummaryReporter({ listsTests: true })],
    maxWorkers: 2,
    // This timeout only catches hung tests. The slowest test takes 200 s, mostly waiting for a member to be considered
    // dead.
    testTimeout: 600_000,
    hookTimeout: 240_000,
  },
});
