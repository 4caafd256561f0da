import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { TAGS } from './support/runner/long.ts';
import { formatMissingPrograms } from './support/runner/programs.ts';
import { SummaryReporter } from './support/runner/reporter.ts';
import { runFirst } from './support/runner/sequencer.ts';

/** The test files that start simulated clusters. */
const CLUSTERS = /\/test\/(?:e2e\/|journeys\/|simulator\/contract-probes\.|docs\/commands\.)/;

/** The default suite, which runs anywhere without root. It excludes slow tests and tests on real LXD daemons. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/**/*.test.ts'],
    exclude: ['test/**/*.{lab,long,root,production}.test.ts'],
    tags: TAGS,
    tagsFilter: ['!long'],
    reporters: [
      new SummaryReporter({
        isExcluded: ({ tags }) => tags.includes('long'),
        notes: [
          ...formatMissingPrograms(),
          'Not included: the long tests and those that need root or real LXD daemons. See docs/dev/development.md.',
        ],
      }),
    ],
    sequence: { sequencer: runFirst(CLUSTERS) },
    globalSetup: ['test/support/runner/build.ts', 'test/support/runner/ram-directory.ts'],
    setupFiles: ['test/support/runner/seed.ts'],
    // Keeps the tests out of the user's cache directory, and keeps every child process from parsing a CA bundle.
    env: { XDG_CACHE_HOME: '/nonexistent', NODE_EXTRA_CA_CERTS: '' },
    // Load modules once per worker, because loading them per file would take longer than the tests. Test files must
    // therefore not leak state.
    isolate: false,
    // Cache transformed modules between runs, keyed by their content.
    experimental: { fsModuleCache: true },
    // Use one more worker than there are cores, because many tests wait for a child process or a socket.
    maxWorkers: availableParallelism() + 1,
    // Sizes are in MB. Property tests create many short-lived objects, and with a small young generation most time goes
    // to garbage collection. Inlining makes the optimizing compiler cost more than it saves here.
    execArgv: ['--max-semi-space-size=64', '--min-semi-space-size=32', '--no-turbo-inlining'],
    // This timeout only catches hung tests. It is ten times the duration of the slowest test on an idle machine.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    coverage: {
      provider: 'v8',
      include: ['src/**/*.ts', 'commands/**/*.ts'],
      reporter: ['text-summary'],
    },
  },
});
