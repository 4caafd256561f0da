import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { TAGS } from './support/long.ts';
import { describeMissingPrograms } from './support/programs.ts';
import { SummaryReporter } from './support/reporter.ts';

/** Files that start rehearsal clusters. They come first, since a long one at the end would keep a single core busy. */
const CLUSTERS = /\/test\/(?:e2e\/|simulator\/contract-looks\.|docs\/commands\.)/;

class ClustersFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.toSorted((one, other) => Number(CLUSTERS.test(other.moduleId)) - Number(CLUSTERS.test(one.moduleId)));
  }
}

/** The suite that runs anywhere, without root: everything but what waits for minutes and the scenarios on real LXD daemons. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/**/*.test.ts'],
    exclude: ['test/lab/**', 'test/**/*.{long,root}.test.ts'],
    tags: TAGS,
    tagsFilter: ['!long'],
    reporters: [
      new SummaryReporter({
        isExcluded: ({ tags }) => tags.includes('long'),
        notes: [
          ...describeMissingPrograms(),
          'Not included: the long tests and those that need root or real LXD daemons. See docs/development.md.',
        ],
      }),
    ],
    sequence: { sequencer: ClustersFirst },
    globalSetup: ['test/support/build.ts', 'test/support/ram-directory.ts'],
    setupFiles: ['test/support/seed.ts'],
    // Modules are loaded once per worker and not once per file, which would cost more than the tests: no file may leave anything
    // behind for the next.
    isolate: false,
    // Keeps transformed modules between runs, keyed by their content.
    experimental: { fsModuleCache: true },
    // One more than there are cores: many tests wait for a child process or a socket.
    maxWorkers: availableParallelism() + 1,
    // In MB. Properties make much that is garbage at once, and with little room for it most time goes into collecting.
    execArgv: ['--max-semi-space-size=64', '--min-semi-space-size=32'],
    // For what hangs: ten times what the slowest test takes on an idle machine.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    coverage: {
      provider: 'v8',
      include: ['src/**/*.ts', 'commands/**/*.ts'],
      reporter: ['text-summary'],
    },
  },
});
