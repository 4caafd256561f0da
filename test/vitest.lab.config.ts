import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { SummaryReporter } from './support/reporter.ts';

/** The scenarios on real LXD daemons: root, Debian; two files at a time, each with a lab of its own. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/lab/**/*.lab.test.ts'],
    globalSetup: ['test/matrix/build.ts'],
    reporters: [new SummaryReporter({ listsTests: true })],
    maxWorkers: 2,
    // Only ends a test that hangs. The slowest takes 200 s, most of it waiting for a member to count as dead.
    testTimeout: 600_000,
    hookTimeout: 240_000,
  },
});
