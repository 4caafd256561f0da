/** With years of runs in the database, a command or button click must load only the runs it needs. */
import { afterEach, expect, test } from 'vitest';
import type { Store } from '../../src/ports/store.ts';
import { aRun, PROD } from '../support/contract/store-fixtures.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createWorld, only, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

const OLD_RUN_COUNT = 300;
const STAGING = 'staging';

test('full ids, buttons and commands without an id load few runs, and an id prefix still finds old runs', async () => {
  let runsLoaded = 0;
  const withCounting = (store: Store): Store => ({
    ...store,
    listRuns(query) {
      const runs = store.listRuns(query);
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

test.each([
  [49, false],
  [60, true],
])('after %i newer ones, the lists still have an open run and incident', async (count, hasOlder) => {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster(), { ...aCluster(), name: STAGING }] });
  const place = { platform: 'console', channel: 'here', thread: null };
  for (let n = 0; n <= count; n += 1) {
    const [cluster, state] = n === 0 ? [STAGING, 'paused'] : [PROD, 'succeeded'];
    const digits = `9${String(n).padStart(5, '0')}`;
    const run = aRun({ id: `r${digits}`, cluster, state, createdAt: n, startedAt: n });
    await world.store.draftRun({ run, actions: [], cards: [], entries: [] });
    const [id, opened] = [`i${digits}`, { at: n, by: 'alice' }];
    const incident = { id, cluster, title: 'Down', severity: 'major', origin: 'person', place, opened };
    await world.store.openIncident({ incident, graceMs: null, card: null });
    const change = { kind: 'resolve', summary: null };
    if (n > 0) await world.store.changeIncident({ incident: id, change, attribution: opened });
  }
  const [runs, incidents] = [await world.type('alice', 'runs'), await world.type('alice', 'incident list')];
  const listed = [
    only(runs, 'runs').runs.map(({ run }) => run),
    only(incidents, 'incidents').incidents.map(({ incident }) => incident),
  ];
  expect(listed.map((ids) => [ids.length, ids.at(-1)])).toEqual([
    [hasOlder ? 51 : 50, 'r900000'],
    [hasOlder ? 51 : 50, 'i900000'],
  ]);
  for (const output of [runs, incidents]) expect(JSON.stringify(output).includes('are not listed')).toBe(hasOlder);
});
