/** An approver must approve the plan they have read, never a different plan that replaced it. */
import { afterEach, expect, test } from 'vitest';
import type { RunId } from '../../src/domain/common/ids.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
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
  expect(world.store.findRun(second)?.state).toBe('awaiting-approval');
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

test.each(['approve', 'approve prod', 'reject'])(
  '"%s" asks for the id after a plan of another command',
  async (line) => {
    const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { daemon: 'stopped' } }) });
    world = createWorld({ observation, clusters: [aCluster()] });
    only(await world.type('alice', 'restart prod m2'), 'plan');
    await world.type('alice', 'reject');
    world.observation = downgradedAll();
    only(await world.type('alice', 'recover prod'), 'plan');
    expect(only(await world.type('bob', line), 'refusal').reasons[0]?.code).toBe('ambiguous-run');
    expect(world.started).toEqual([]);
  },
);

function openTwoClusters(): void {
  const roles = { viewers: ['*'], operators: ['console:alice'], approvers: ['console:bob', 'console:dana'] };
  const clusters = ['prod', 'lab'].map((name) => ({ ...aCluster(), name, roles }));
  world = createWorld({ observation: downgradedAll(), clusters });
}

test('after a discarded plan of another cluster, the cluster identifies the plan as well as the id', async () => {
  openTwoClusters();
  await world.type('alice', 'recover lab', 'abort');
  const { run } = only(await world.type('alice', 'recover prod'), 'plan');
  expect(only(await world.type('bob', 'approve'), 'refusal').next).toBe(`approve ${run}`);
  await world.type('bob', 'approve prod');
  expect(world.started).toEqual([run]);
});

test.each([
  { user: 'bob', line: 'approve', minutes: 14, state: 'awaiting-approval' },
  { user: 'bob', line: 'approve', minutes: 15, state: 'approved' },
  { user: 'dana', line: 'approve', minutes: 0, state: 'approved' },
  { user: 'alice', line: 'reject', minutes: 0, state: 'rejected' },
])('$minutes min after dana approved another plan, "$line" by $user leaves the run $state', async (row) => {
  openTwoClusters();
  await world.type('alice', 'recover lab');
  await world.type('dana', 'approve');
  expect(world.started).toHaveLength(1);
  world.clock.now += row.minutes * 60_000;
  const { run } = only(await world.type('alice', 'recover prod'), 'plan');
  await world.type(row.user, row.line);
  expect(world.store.findRun(run as RunId)?.state).toBe(row.state);
});
