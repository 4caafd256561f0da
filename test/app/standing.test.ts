/** Approvals whose givers are no approvers any more: at the next decision, on the card, and by what the platform says now. */
import { afterEach, expect, test } from 'vitest';
import { checkApprovals, buildApproverMeta } from '../../src/app/run/approvers.ts';
import type { Run } from '../../src/domain/run/run.ts';
import { aCluster, aPerson, type ClusterOptions } from '../support/cluster.ts';
import { downgradedAll } from '../support/planning.ts';
import { createWorld, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

function clusterOf(approvers: readonly string[], changes: ClusterOptions): ReturnType<typeof aCluster> {
  const roles = { viewers: ['*'], operators: ['console:alice'], approvers };
  return aCluster({ roles, approvals: { required: 2 }, ...changes });
}

async function draft(...approvers: readonly string[]): Promise<void> {
  world = createWorld({ observation: downgradedAll(), clusters: [clusterOf(approvers, {})] });
  await world.type('alice', 'recover prod');
}

/** As after a restart with another configuration. */
function configure(approvers: readonly string[], changes: ClusterOptions = {}): void {
  Object.assign(world.deps, { clusters: [clusterOf(approvers, changes)] });
}

async function whyLapsed(deps, approved, scope = 'start') {
  return (await checkApprovals({ ...deps, clock: world.deps.clock }, approved, scope)).shortfall;
}

async function run(): Promise<Run> {
  return (await world.store.listRuns({ limit: 1 }))[0]!;
}

test('an approver who lost the role counts for nothing: one more is asked for, and the card says so', async () => {
  await draft('console:bob', 'console:carol', 'console:dora');
  await world.type('bob', 'approve');
  configure(['console:carol', 'console:dora']);
  const lines = await world.type('carol', 'approve');
  expect((await run()).state).toBe('awaiting-approval');
  const card = JSON.stringify(lines.map(({ message }) => message));
  expect(card).toContain(
    'console:bob (OS user root) is no approver of cluster prod any more, so that approval does not',
  );
  expect(card).toContain('Approved by console:carol');
  expect(world.started).toEqual([]);
  await world.type('dora', 'approve');
  expect(world.started).toEqual([(await run()).id]);
});

test('two accounts of one person that are linked between their approvals count once', async () => {
  await draft('console:bob', 'console:bobby', 'console:carol');
  await world.type('bob', 'approve');
  configure(['console:bob', 'console:bobby', 'console:carol'], { people: [['console:bobby', 'console:bob']] });
  await world.type('bobby', 'approve');
  expect(await run()).toMatchObject({ state: 'awaiting-approval', approvals: [{ by: 'console:bob' }] });
  await world.type('carol', 'approve');
  expect((await run()).state).toBe('approved');
});

test('at the start the platform is asked what groups the giver is in now', async () => {
  await draft('console:bob', 'console:carol');
  await world.type('bob', 'approve');
  await world.type('carol', 'approve');
  const approved = await run();
  const { store, clusters } = world.deps;
  expect(await whyLapsed({ store, clusters }, approved)).toBeNull();
  const group = [aCluster({ roles: { approvers: ['discord:role:42', 'console:carol'] }, approvals: { required: 2 } })];
  const asWith = (groups: readonly string[] | null) =>
    whyLapsed(
      { store, clusters: group, chats: new Map([['console', { groupsOf: async () => groups } as never]]) },
      approved,
    );
  expect(await asWith(['discord:role:42'])).toBeNull();
  expect(await asWith([])).toMatchObject({
    lapsed: [{ by: 'console:bob (OS user root)', why: 'no-approver', cluster: 'prod' }],
  });
  expect(await asWith(null)).toMatchObject({ counting: 1, required: 2 });
});

test('a refused second approval does not change whose approval is on record', async () => {
  const people = [['console:bob', 'console:bob2']];
  await draft();
  configure(['console:bob', 'console:bob2', 'console:erin'], { people });
  await world.type('bob', 'approve');
  await world.type('bob2', 'approve');
  configure(['console:bob2', 'console:erin'], { people });
  await world.type('erin', 'approve');
  expect((await run()).state).toBe('awaiting-approval');
});

test('an old approval by group membership starts no run while the chat platform cannot confirm it', async () => {
  await draft();
  const { id } = await run();
  const record = { by: 'discord:7', describedAs: 'Ben', at: world.clock.now, decision: 'approve', reason: null };
  const meta = buildApproverMeta(await run(), record.by, aPerson('discord:7', ['discord:role:42']));
  await world.store.decide({ run: id, record, required: 1, entries: [], tokenHash: null, meta });
  const deps = {
    store: world.store,
    clusters: [aCluster({ roles: { approvers: ['discord:role:42'] } })],
    chats: new Map([['discord', { groupsOf: async () => null }]]),
  };
  expect(await whyLapsed(deps, await run())).toBeNull();
  world.clock.now += 86_400_000;
  expect(await whyLapsed(deps, await run())).toMatchObject({ lapsed: [{ why: 'unconfirmed' }] });
  // A chat outage neither cancels a scheduled run early nor strands one that is under way.
  expect(await whyLapsed(deps, await run(), 'all')).toBeNull();
});
