/** Tests of the built console: each has a data directory, and the rehearsal that a console started there ends with the test. */
import { join } from 'node:path';
import { test } from 'vitest';
import { stopSimulator } from '../../../src/simulator/ensure.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/temporary-directory.ts';
import { attachTimeline } from '../../support/timeline-tail.ts';

interface Scene {
  readonly home: TemporaryDirectory;
  /** Arguments of a console in that directory, as that person. */
  readonly as: (person: string, ...more: readonly string[]) => readonly string[];
}

export const scene = test.extend<Scene>({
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
