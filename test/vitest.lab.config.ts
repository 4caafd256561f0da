import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { TAGS } from './support/runner/long.ts';
import { SummaryReporter } from './support/runner/reporter.ts';
import { runFirst } from './support/runner/sequencer.ts';

/** Tests on real LXD daemons. They require root and Debian. Two files run at a time, each with its own lab cluster. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/**/*.lab.test.ts'],
    tags: TAGS,
    runner: 'test/support/runner/pool-runner.ts',
    globalSetup: ['test/tools/matrix/build.ts'],
    reporters: [new SummaryReporter({ listsTests: true })],
    sequence: { sequencer: runFirst(/\/(?:apt-upgrade|real-members|kills|faults|quorum|reboot|remove)\.lab\./) },
    maxWorkers: 2,
    // This timeout only catches hung tests.
    testTimeout: 600_000,
    hookTimeout: 240_000,
  },
});
