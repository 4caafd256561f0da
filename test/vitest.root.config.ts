import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { SummaryReporter } from './support/runner/reporter.ts';

/** Tests that require root and Debian but not LXD. They install and start the package in a copy of this machine. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/**/*.root.test.ts'],
    reporters: [new SummaryReporter({ listsTests: true })],
    testTimeout: 900_000,
    hookTimeout: 900_000,
  },
});
