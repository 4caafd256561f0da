import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { onTheBuild } from './support/on-the-build.ts';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Files that start rehearsal clusters. They come first, since a long one at the end would keep a single core busy. */
const CLUSTERS = /\/test\/(?:e2e\/|rehearsal\/(?:contract-looks|host)\.|docs\/commands\.)/;

class ClustersFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.toSorted((one, other) => Number(CLUSTERS.test(other.moduleId)) - Number(CLUSTERS.test(one.moduleId)));
  }
}

/** The suite that runs anywhere, without root: everything but what waits for minutes and the scenarios on real LXD daemons. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  plugins: [onTheBuild()],
  test: {
    include: ['test/**/*.test.ts'],
    exclude: ['test/lab/**', 'test/**/*.{long,root}.test.ts'],
    sequence: { sequencer: ClustersFirst },
    globalSetup: ['test/support/build.ts', 'test/support/not-run.ts'],
    setupFiles: ['test/support/seed.ts'],
    // Modules are loaded once per worker and not once per file, which would cost more than the tests: no file may leave anything
    // behind for the next.
    isolate: false,
    // One for each core: a file that starts a rehearsal cluster has one at a time, and a cluster keeps a core busy.
    maxWorkers: availableParallelism(),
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
