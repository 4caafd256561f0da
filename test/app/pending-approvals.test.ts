import { afterEach, beforeEach, expect, test } from 'vitest';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { processPendingApprovals } from '../../src/app/run/pending-approvals.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, type World } from './world.ts';

const MINUTE = 60_000;
const roles = { viewers: ['*'], operators: ['console:alice'], approvers: ['console:bob', 'slack:U2'] };

let world: World;
beforeEach(async () => {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster({ roles })] });
  await world.type('alice', 'recover prod');
});
afterEach(() => world.close());

async function advanceMinutes(minutes: number) {
  world.clock.now += minutes * MINUTE;
  await processPendingApprovals(world.deps);
  return world.store
    .listTimeline({})
    .filter(({ actor }) => actor === 'lockstep')
    .map(({ text }) => text);
}

test('approvers get one reminder halfway through the approval timeout, and a notice when it expires', async () => {
  const noticesAfter = async (minutes: number) =>
    (await advanceMinutes(minutes)).filter((text) => /still needs approval|expired/.test(text));
  expect(await noticesAfter(7)).toEqual([]);
  const reminded = await noticesAfter(1);
  expect(reminded).toEqual([expect.stringMatching(/^Run r\w+ .* expires in 7 min( 0 s)?\.$/)]);
  expect(await noticesAfter(1)).toEqual(reminded);
  expect(await noticesAfter(6)).toEqual([...reminded, expect.stringContaining('expired without approval')]);
  expect((await noticesAfter(20)).length).toBe(2);
});

test('the reminder mentions the approvers, and is dropped once the run has been decided', async () => {
  await advanceMinutes(8);
  const { sequence } = world.store.listTimeline({}).findLast(({ kind }) => kind === 'approval-asked')!;
  const presenter = createCardRenderer(world.deps);
  const subject = { kind: 'timeline-entry', sequence } as const;
  expect((await presenter.render(subject, 'slack'))?.calls).toEqual(['slack:U2']);
  await world.type('bob', 'reject');
  expect(await presenter.render(subject, 'slack')).toBeNull();
});

test('a plan that expires during a command also gets the expiry notice in its thread', async () => {
  world.clock.now += 16 * MINUTE;
  await world.type('alice', 'runs');
  const { sequence } = world.store.listTimeline({ kind: 'expired' })[0];
  expect(world.store.listCards({ kind: 'timeline-entry', sequence })).toHaveLength(1);
});
