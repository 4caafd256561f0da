/** Approval rules per operation: they apply to that kind of run on the card, at approval and at admission. */
import { afterEach, expect, test } from 'vitest';
import { checkApprovals } from '../../src/app/run/approvers.ts';
import type { ApprovalPolicy, ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { getApprovalTerms } from '../../src/domain/policy/policy.ts';
import type { Run } from '../../src/domain/run/run.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, type World } from './world.ts';

const M2_STOPPED = buildObservation({ members: [{ name: 'm1' }, { name: 'm2', daemon: 'stopped' }, { name: 'm3' }] });
const RESTART_ALONE = { required: 2, operations: { restart: { required: 1, allowRequester: true } } };

let cluster: ClusterConfig;
let world: World;
afterEach(() => world.close());

function buildCluster(approvals: Partial<ApprovalPolicy>): ClusterConfig {
  const approvers = ['console:alice', 'console:bob', 'console:carol'];
  return aCluster({ roles: { operators: ['console:alice', 'console:dora'], approvers }, approvals });
}

function begin(approvals: Partial<ApprovalPolicy>, observation: ClusterObservation = M2_STOPPED): void {
  cluster = buildCluster(approvals);
  world = createWorld({ observation, clusters: [cluster] });
}

async function latestRun(): Promise<Run> {
  return world.store.listRuns({ limit: 1 })[0];
}

/** Makes Alice request a run. Returns whether she may approve it, by the policy and by its card. */
async function request(line: string) {
  const card = JSON.stringify(await world.type('alice', line));
  const { allowRequester } = getApprovalTerms(cluster, (await latestRun()).plan);
  return { allowRequester, cardExcludesRequester: !card.includes('"principal":"console:alice"') };
}

test('by default, a restart needs a second person', async () => {
  begin({});
  expect(await request('restart prod m2')).toEqual({ allowRequester: false, cardExcludesRequester: true });
  const lines = await world.type('alice', 'approve');
  expect(lines.at(-1)?.data).toMatchObject({ kind: 'refusal', reasons: [{ code: 'own-approval' }] });
  expect(world.started).toEqual([]);
});

test.for(['restart prod m2', 'recover prod'])(
  'a rule for restart lets the requester approve "%s" alone',
  async (line) => {
    begin(RESTART_ALONE);
    expect(await request(line)).toEqual({ allowRequester: true, cardExcludesRequester: false });
    await world.type('alice', 'approve');
    expect(await latestRun()).toMatchObject({ strategy: 'restart', state: 'approved' });
  },
);

test('the rule does not make an operator an approver', async () => {
  begin(RESTART_ALONE);
  await world.type('dora', 'restart prod m2', 'approve');
  expect((await latestRun()).state).toBe('awaiting-approval');
});

test.for([
  ['unhold prod', M2_STOPPED],
  ['recover prod', downgradedAll()],
] as const)('the rule does not apply to "%s"', async ([line, observation]) => {
  begin(RESTART_ALONE, observation);
  await world.type('alice', line, 'approve');
  await world.type('bob', 'approve');
  expect(await latestRun()).toMatchObject({ state: 'awaiting-approval', approvals: [{ by: 'console:bob' }] });
});

test('a rule can require more approvals than the default', async () => {
  begin({ operations: { recover: { required: 2 } } }, downgradedAll());
  await world.type('alice', 'recover prod');
  await world.type('bob', 'approve');
  expect(world.started).toEqual([]);
  await world.type('carol', 'approve');
  expect(world.started).toHaveLength(1);
});

test('admission applies the rule as it is configured when the run starts', async () => {
  begin(RESTART_ALONE);
  await world.type('alice', 'restart prod m2', 'approve');
  const check = async (approvals: Partial<ApprovalPolicy>) =>
    checkApprovals({ ...world.deps, clusters: [buildCluster(approvals)] }, await latestRun(), 'start');
  expect((await check(RESTART_ALONE)).shortfall).toBeNull();
  expect((await check({ required: 2 })).shortfall).toMatchObject({ lapsed: [{ why: 'requester' }], required: 2 });
});
