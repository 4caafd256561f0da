import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { TAGS } from './support/runner/long.ts';
import { SummaryReporter } from './support/runner/reporter.ts';

/**
 * Test files that use tags. They are discovered and not listed, so that a test excluded from the short suite always
 * runs here.
 */
const FILES_WITH_TAGS = readdirSync(new URL('.', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((name) => /(?<!\.lab|\.root|\.production|\.long)\.test\.ts$/.test(name))
  .filter((name) => /\btags: |@module-tag /.test(readFileSync(new URL(name, import.meta.url), 'utf8')))
  .map((name) => `test/${name}`);

const EACH_PROJECT = {
  root: fileURLToPath(new URL('..', import.meta.url)),
  tags: TAGS,
  runner: 'test/support/runner/pool-runner.ts',
  setupFiles: ['test/support/runner/seed.ts'],
  env: { SUITE: 'long' },
  // This timeout only catches hung tests. The slowest recovery takes about 30 s on an idle machine.
  testTimeout: 600_000,
  hookTimeout: 600_000,
};

/**
 * The tests that `npm test` skips and that do not need root: complete recoveries on simulated clusters, and tagged
 * tests in other files.
 */
export default defineConfig({
  root: EACH_PROJECT.root,
  test: {
    projects: [
      { test: { ...EACH_PROJECT, name: 'files', include: ['test/**/*.long.test.ts'] } },
      { test: { ...EACH_PROJECT, name: 'tagged', include: FILES_WITH_TAGS, tagsFilter: ['long || sampled'] } },
    ],
    tags: TAGS,
    globalSetup: ['test/tools/matrix/build.ts'],
    reporters: [
      new SummaryReporter({ isExcluded: ({ project, tags }) => project.name === 'tagged' && tags.length === 0 }),
    ],
    // Each file runs one simulated cluster at a time, which uses a full core.
    maxWorkers: availableParallelism(),
  },
});
