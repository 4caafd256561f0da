/** An approver must approve the plan they have read, never a different plan that replaced it. */
import { afterEach, expect, test } from 'vitest';
import type { RunId } from '../../src/domain/common/ids.ts';
import { aCluster } from '../support/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation.ts';
import { downgradedAll } from '../support/planning.ts';
import { createWorld, only, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

/** Alice aborts one plan and requests another that stops LXD on every member. */
async function replacePlan(): Promise<{ readonly first: RunId; readonly second: RunId }> {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
  const first = only(await world.type('alice', 'recover prod'), 'plan').run as RunId;
  await world.type('alice', 'abort');
  const second = only(await world.type('alice', 'recover prod --strategy stop-patch-start'), 'plan').run as RunId;
  return { first, second };
}

test.each(['approve', 'reject'])('"%s" without an id shows both plans and asks for the id', async (command) => {
  const { first, second } = await replacePlan();
  const lines = await world.type('bob', command);
  const refusal = only(lines, 'refusal');
  for (const { text } of refusal.reasons) expect(JSON.stringify(lines.map(({ message }) => message))).toContain(text);
  expect(refusal.reasons.map(({ text }) => /\br\d{6}\b/.exec(text)?.[0])).toEqual([second, second, first, first]);
  expect(refusal.next).toBe(`${command} ${second}`);
  expect(world.started).toEqual([]);
  expect((await world.store.findRun(second))?.state).toBe('awaiting-approval');
});

test('a replacement plan can be approved by id, and no id is needed 15 minutes after the previous plan ended', async () => {
  const { second } = await replacePlan();
  await world.type('bob', `approve ${second}`);
  expect(world.started).toEqual([second]);
  await world.close();
  await replacePlan();
  await world.type('alice', 'abort');
  world.clock.now += 15 * 60_000;
  const later = only(await world.type('alice', 'recover prod'), 'plan').run;
  await world.type('bob', 'approve');
  expect(world.started).toEqual([later]);
});

test('no id is needed after a discarded plan of another command', async () => {
  const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { daemon: 'stopped' } }) });
  world = createWorld({ observation, clusters: [aCluster()] });
  only(await world.type('alice', 'restart prod m2'), 'plan');
  await world.type('alice', 'abort');
  world.observation = downgradedAll();
  const { run } = only(await world.type('alice', 'recover prod'), 'plan');
  await world.type('bob', 'approve');
  expect(world.started).toEqual([run]);
});
