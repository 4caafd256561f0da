/** Years of runs on record: a click and a command read the runs that they are about, not all. */
import { afterEach, expect, test } from 'vitest';
import type { Store } from '../../src/ports/store.ts';
import { aRun } from '../contract/store-fixtures.ts';
import { downgradedAll } from '../support/planning.ts';
import { createWorld, only, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

const OLD = 300;

test('whole ids, buttons and commands without an id read few of them, the beginning of an id finds any', async () => {
  let read = 0;
  const counting = (store: Store): Store => ({
    ...store,
    async listRuns(query) {
      const runs = await store.listRuns(query);
      read += runs.length;
      return runs;
    },
  });
  world = createWorld({ observation: downgradedAll(), store: counting });
  for (let n = 0; n < OLD; n += 1) {
    const id = `r9${String(n).padStart(5, '0')}` as never;
    const run = aRun({ id, state: 'succeeded', createdAt: n, startedAt: n, endedAt: n + 1 });
    await world.store.draftRun({ run, actions: [], cards: [], entries: [] });
  }
  const costOf = async (line: string): Promise<number> => {
    read = 0;
    await world.type('alice', line);
    return read;
  };
  expect(only(await world.type('alice', 'runs r900000'), 'run').run).toBe('r900000');
  expect(await costOf('runs r900000')).toBe(0);
  expect(await costOf('runs')).toBeLessThanOrEqual(100);
  await world.type('alice', 'recover prod --reason x');
  expect(await costOf('1')).toBeLessThanOrEqual(100);
  expect(await costOf('approve')).toBeLessThanOrEqual(100);
  expect(only(await world.type('alice', 'runs r90000'), 'problem').code).toBe('ambiguous-run');
});
