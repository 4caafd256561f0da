import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { TAGS } from './support/long.ts';
import { SummaryReporter } from './support/reporter.ts';
import { runFirst } from './support/sequencer.ts';

/** Tests on real LXD daemons. They require root and Debian. Two files run at a time, each with its own lab cluster. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/**/*.lab.test.ts'],
    tags: TAGS,
    runner: 'test/support/pool-runner.ts',
    globalSetup: ['test/matrix/build.ts'],
    reporters: [new SummaryReporter({ listsTests: true })],
    sequence: { sequencer: runFirst(/\/(?:apt-upgrade|real-members|kills|faults|quorum|reboot|remove)\.lab\./) },
    maxWorkers: 2,
    // This timeout only catches hung tests.
    testTimeout: 600_000,
    hookTimeout: 240_000,
  },
});
