import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { SummaryReporter } from './support/runner/reporter.ts';

/** Tests on the production lab. They require root and Debian, and two cores for themselves. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/**/*.production.test.ts'],
    globalSetup: ['test/support/runner/build.ts'],
    reporters: [new SummaryReporter({ listsTests: true })],
    fileParallelism: false,
    // These timeouts only catch hung tests.
    testTimeout: 1_800_000,
    hookTimeout: 1_800_000,
  },
});
