/** A second person approves the plan that stood before their eyes, never another one that took its place. */
import { afterEach, expect, test } from 'vitest';
import type { RunId } from '../../src/domain/common/ids.ts';
import { aCluster } from '../support/cluster.ts';
import { downgradedAll } from '../support/planning.ts';
import { createWorld, only, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

/** Alice takes one plan back and asks for another that stops every LXD. */
async function replaced(): Promise<{ readonly first: RunId; readonly second: RunId }> {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
  const first = only(await world.type('alice', 'recover prod'), 'plan').run as RunId;
  await world.type('alice', 'abort');
  const second = only(await world.type('alice', 'recover prod --strategy stop-patch-start'), 'plan').run as RunId;
  return { first, second };
}

test.each(['approve', 'reject'])('a bare "%s" shows both plans and asks for the id', async (command) => {
  const { first, second } = await replaced();
  const lines = await world.type('bob', command);
  const refusal = only(lines, 'refusal');
  for (const { text } of refusal.reasons) expect(JSON.stringify(lines.map(({ message }) => message))).toContain(text);
  expect(refusal.reasons.map(({ text }) => text.split(' ')[0])).toEqual([second, second, first, first]);
  expect(refusal.next).toBe(`${command} ${second}`);
  expect(world.started).toEqual([]);
  expect((await world.store.findRun(second))?.state).toBe('awaiting-approval');
});

test('with its id it is approved, and a quarter of an hour later a bare "approve" means the only one again', async () => {
  const { second } = await replaced();
  await world.type('bob', `approve ${second}`);
  expect(world.started).toEqual([second]);
  await world.close();
  await replaced();
  await world.type('alice', 'abort');
  world.clock.now += 15 * 60_000;
  const later = only(await world.type('alice', 'recover prod'), 'plan').run;
  await world.type('bob', 'approve');
  expect(world.started).toEqual([later]);
});
