/**
 * Fixtures for tests of the built console. Each test gets its own data directory, and any simulator started there is
 * stopped afterward.
 */
import { join } from 'node:path';
import { test } from 'vitest';
import { stopSimulator } from '../../../src/simulator/ensure.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../system/temporary-directory.ts';
import { attachTimeline } from '../runner/timeline-tail.ts';

interface ConsoleFixtures {
  readonly home: TemporaryDirectory;
  /** Returns the CLI arguments that start a JSON console as the given user in the test's data directory. */
  readonly as: (person: string, ...more: readonly string[]) => readonly string[];
}

export const consoleTest = test.extend<ConsoleFixtures>({
  home: async ({ task }, use) => {
    const home = makeTemporaryDirectory();
    await use(home);
    await stopSimulator(join(home.path, 'rehearsal'));
    attachTimeline(task, home.path);
    home.remove();
  },
  as: async ({ home }, use) => {
    await use((person, ...more) => ['console', '--json', '--data', home.path, '--as', person, ...more]);
  },
});
