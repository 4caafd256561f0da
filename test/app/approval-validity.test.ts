/**
 * Approvals from users who have since lost the approver role. Validity is checked at the next decision, on the card and
 * against the chat platform's current group membership.
 */
import { afterEach, expect, test } from 'vitest';
import { checkApprovals, saveApprover } from '../../src/app/run/approvers.ts';
import type { Run } from '../../src/domain/run/run.ts';
import { aCluster, aPerson, type ClusterOptions } from '../support/observation/cluster.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

function buildCluster(approvers: readonly string[], changes: ClusterOptions): ReturnType<typeof aCluster> {
  const roles = { viewers: ['*'], operators: ['console:alice'], approvers };
  return aCluster({ roles, approvals: { required: 2 }, ...changes });
}

async function draft(...approvers: readonly string[]): Promise<void> {
  world = createWorld({ observation: downgradedAll(), clusters: [buildCluster(approvers, {})] });
  await world.type('alice', 'recover prod');
}

/** Replaces the cluster configuration, as a restart with an edited file would. */
function configure(approvers: readonly string[], changes: ClusterOptions = {}): void {
  Object.assign(world.deps, { clusters: [buildCluster(approvers, changes)] });
}

async function findShortfall(deps, approved, scope = 'start') {
  return (await checkApprovals({ ...deps, clock: world.deps.clock }, approved, scope)).shortfall;
}

async function latestRun(): Promise<Run> {
  return world.store.listRuns({ limit: 1 })[0]!;
}

test('an approval stops counting if its approver loses the role, and the card asks for another', async () => {
  await draft('console:bob', 'console:carol', 'console:dora');
  await world.type('bob', 'approve');
  configure(['console:carol', 'console:dora']);
  const lines = await world.type('carol', 'approve');
  expect((await latestRun()).state).toBe('awaiting-approval');
  const card = JSON.stringify(lines.map(({ message }) => message));
  expect(card).toContain('bob is no longer an approver of cluster prod');
  expect(card).toContain('Approved by carol');
  expect(world.started).toEqual([]);
  await world.type('dora', 'approve');
  expect(world.started).toEqual([(await latestRun()).id]);
});

test('two accounts count as one approver if they are linked between their approvals', async () => {
  await draft('console:bob', 'console:bobby', 'console:carol');
  await world.type('bob', 'approve');
  configure(['console:bob', 'console:bobby', 'console:carol'], { people: [['console:bobby', 'console:bob']] });
  await world.type('bobby', 'approve');
  expect(await latestRun()).toMatchObject({ state: 'awaiting-approval', approvals: [{ by: 'console:bob' }] });
  await world.type('carol', 'approve');
  expect((await latestRun()).state).toBe('approved');
});

test("the approver's current groups are fetched from the chat platform when the run starts", async () => {
  await draft('console:bob', 'console:carol');
  await world.type('bob', 'approve');
  await world.type('carol', 'approve');
  const approved = await latestRun();
  const { store, clusters } = world.deps;
  expect(await findShortfall({ store, clusters }, approved)).toBeNull();
  const group = [aCluster({ roles: { approvers: ['discord:role:42', 'console:carol'] }, approvals: { required: 2 } })];
  const shortfallWithGroups = (groups: readonly string[] | null) =>
    findShortfall(
      { store, clusters: group, chats: new Map([['console', { groupsOf: async () => groups } as never]]) },
      approved,
    );
  expect(await shortfallWithGroups(['discord:role:42'])).toBeNull();
  expect(await shortfallWithGroups([])).toMatchObject({
    lapsed: [{ by: 'console:bob (OS user root)', why: 'no-approver', cluster: 'prod' }],
  });
  expect(await shortfallWithGroups(null)).toMatchObject({ counting: 1, required: 2 });
});

test('a refused approval from a linked account does not replace the recorded approver', async () => {
  const people = [['console:bob', 'console:bob2']];
  await draft();
  configure(['console:bob', 'console:bob2', 'console:erin'], { people });
  await world.type('bob', 'approve');
  await world.type('bob2', 'approve');
  configure(['console:bob2', 'console:erin'], { people });
  await world.type('erin', 'approve');
  expect((await latestRun()).state).toBe('awaiting-approval');
});

test('an old approval based on group membership cannot start a run while the chat platform cannot confirm the membership', async () => {
  await draft();
  const { id } = await latestRun();
  const record = { by: 'discord:7', describedAs: 'Ben', at: world.clock.now, decision: 'approve', reason: null };
  await world.store.transaction((tx) => {
    const { run } = tx.decide({ run: id, record, required: 1, entries: [], tokenHash: null });
    saveApprover(tx, run, record.by, aPerson('discord:7', ['discord:role:42']));
  });
  const deps = {
    store: world.store,
    clusters: [aCluster({ roles: { approvers: ['discord:role:42'] }, people: [['console:alice', 'discord:1']] })],
    chats: new Map([['discord', { groupsOf: async () => null }]]),
  };
  expect(await findShortfall(deps, await latestRun())).toBeNull();
  world.clock.now += 86_400_000;
  expect(await findShortfall(deps, await latestRun())).toMatchObject({ lapsed: [{ why: 'unconfirmed' }] });
  // A chat outage must not cancel a scheduled run early or block a run that is in progress.
  expect(await findShortfall(deps, await latestRun(), 'all')).toBeNull();
});
