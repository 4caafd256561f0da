/** With years of runs in the database, a command or button click must load only the runs it needs. */
import { afterEach, expect, test } from 'vitest';
import type { Store } from '../../src/ports/store.ts';
import { aRun } from '../support/contract/store-fixtures.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, only, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

const OLD_RUN_COUNT = 300;

test('full ids, buttons and commands without an id load few runs, and an id prefix still finds old runs', async () => {
  let runsLoaded = 0;
  const withCounting = (store: Store): Store => ({
    ...store,
    async listRuns(query) {
      const runs = await store.listRuns(query);
      runsLoaded += runs.length;
      return runs;
    },
  });
  world = createWorld({ observation: downgradedAll(), store: withCounting });
  for (let n = 0; n < OLD_RUN_COUNT; n += 1) {
    const id = `r9${String(n).padStart(5, '0')}` as never;
    const run = aRun({ id, state: 'succeeded', createdAt: n, startedAt: n, endedAt: n + 1 });
    await world.store.draftRun({ run, actions: [], cards: [], entries: [] });
  }
  const countRunsLoaded = async (line: string): Promise<number> => {
    runsLoaded = 0;
    await world.type('alice', line);
    return runsLoaded;
  };
  expect(only(await world.type('alice', 'runs r900000'), 'run').run).toBe('r900000');
  expect(await countRunsLoaded('runs r900000')).toBe(0);
  expect(await countRunsLoaded('runs')).toBeLessThanOrEqual(100);
  await world.type('alice', 'recover prod --reason x');
  expect(await countRunsLoaded('1')).toBeLessThanOrEqual(100);
  expect(await countRunsLoaded('approve')).toBeLessThanOrEqual(100);
  expect(only(await world.type('alice', 'runs r90000'), 'problem').code).toBe('ambiguous-run');
});
