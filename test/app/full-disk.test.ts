/** When Lockstep's own disk is full, users can still inspect their clusters, but no run is started. */
import { afterEach, expect, test } from 'vitest';
import { StoreError } from '../../src/ports/store.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, listData, only, type World } from './world.ts';
import { interceptWrites } from '../support/sqlite/intercept-writes.ts';

let world: World;
afterEach(() => world.close());

const FULL = { code: 'data-full', text: '/data is full.', next: 'Free up disk space.' } as const;

function setUp(): void {
  const failWrite = (): never => {
    throw new StoreError(FULL);
  };
  world = createWorld({ observation: downgradedAll(), store: (store) => interceptWrites(store, failWrite) });
}

test('status and its explanation are shown, followed by the disk-full error', async () => {
  setUp();
  const lines = await world.type('viewer', 'status prod');
  expect(listData(lines).map((data) => data.kind)).toEqual(['status', 'explanation', 'problem']);
  expect(only(lines, 'problem')).toMatchObject(FULL);
});

test('help is shown, followed by the disk-full error', async () => {
  setUp();
  expect(listData(await world.type('viewer', 'help')).map((data) => data.kind)).toEqual(['help', 'problem']);
});

test('recover creates no run', async () => {
  setUp();
  const lines = await world.type('alice', 'recover prod');
  expect(listData(lines).map((data) => data.kind)).toEqual(['problem']);
  expect(world.store.listRuns({})).toEqual([]);
});
