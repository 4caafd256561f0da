/** The approval of a run that gives members up, and the record of those members that it leaves behind. */
import { afterEach, describe, expect, test } from 'vitest';
import { checkApprovals } from '../../src/app/run/approvers.ts';
import { stopRestoredRuns } from '../../src/app/run/stop-restored-runs.ts';
import { withDeclaredDead } from '../../src/app/status/declared-dead.ts';
import type { ApprovalPolicy } from '../../src/domain/observation/cluster-config.ts';
import { changesMember } from '../../src/domain/plan/step-table.ts';
import { confirmsDeadMembers } from '../../src/domain/policy/policy.ts';
import type { Run } from '../../src/domain/run/run.ts';
import { listRunSteps } from '../../src/domain/run/steps.ts';
import type { Store } from '../../src/ports/store.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { LONG_SILENT, SILENT } from '../support/observation/dead-members.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { buildRemovalAnswers } from '../support/observation/removal.ts';
import { createWorld, only, type World } from './world.ts';

const M3_DEAD = buildObservation({ members: threeMemberSpecs({}, { m3: SILENT }), row: { m3: LONG_SILENT } });
const HEALTHY = buildObservation({ members: threeMemberSpecs({}) });
const ROLES = { operators: ['console:alice'], approvers: ['console:alice', 'console:bob', 'console:carol'] };

let world: World;
afterEach(() => world.close());

async function requestRemoval(approvals: Partial<ApprovalPolicy> = {}): Promise<Run> {
  world = createWorld({ observation: M3_DEAD, clusters: [aCluster({ roles: ROLES, approvals })] });
  Object.assign(world.deps, { maintenance: { read: async () => buildRemovalAnswers() } });
  only(await world.type('alice', 'remove prod m3'), 'plan');
  return latestRun();
}

async function latestRun(): Promise<Run> {
  return world.store.listRuns({ limit: 1 })[0];
}

async function listRefusalCodes(person: string, line: string): Promise<readonly string[]> {
  return only(await world.type(person, line), 'refusal').reasons.map(({ code }) => code);
}

test('a removal opens an incident, whose timeline has the run', async () => {
  const { id, cluster, incident } = await requestRemoval();
  expect(world.store.findOpenIncident(cluster)).toMatchObject({ id: incident });
  expect(only(await world.type('bob', `timeline ${incident}`), 'timeline').entries).toContainEqual(
    expect.objectContaining({ run: id }),
  );
});

describe('the approval', () => {
  test.for([
    'approve',
    'approve --confirm-dead m2',
    'approve --confirm-dead m2,m3',
    'approve --confirm-dead ,',
    '1',
    '1 yes',
  ])('is refused for "%s", with a command that does not contain the name', async (line) => {
    const { id } = await requestRemoval();
    expect(only(await world.type('bob', line), 'refusal')).toMatchObject({
      reasons: [{ code: 'confirm-dead' }],
      next: `/lxd approve ${id} --confirm-dead NAMES`,
    });
    expect(await latestRun()).toMatchObject({ state: 'awaiting-approval', approvals: [] });
  });

  test.for(['approve --confirm-dead m3', '1 m3'])(
    'is given with "%s", and the timeline keeps the name',
    async (line) => {
      const { id } = await requestRemoval();
      await world.type('bob', line);
      expect(world.started).toEqual([id]);
      expect(world.store.listTimeline({ run: id, kind: 'approval-given' })).toMatchObject([
        { actor: expect.stringContaining('bob'), says: [{ code: 'approved', dead: ['m3'], glass: null }] },
      ]);
    },
  );

  test('takes the names in any order', async () => {
    const { plan } = await requestRemoval();
    const both = { operation: { ...plan.operation, members: ['m2', 'm3'] } };
    expect(['m3,m2', ' m2, m3 ', 'm2\nm3'].map((typed) => confirmsDeadMembers(both, typed))).toEqual([
      true,
      true,
      true,
    ]);
    expect(['m2', 'm2,m2', 'm2,m3,m1', 'm2m3'].some((typed) => confirmsDeadMembers(both, typed))).toBe(false);
  });

  test.for([
    { allowRequester: true },
    { operations: { remove: { allowRequester: true } } },
    { operations: { recover: { allowRequester: true } } },
  ])('is never the requester’s, even with %j', async (approvals) => {
    await requestRemoval(approvals);
    expect(await listRefusalCodes('alice', 'approve --confirm-dead m3')).toEqual(['own-approval']);
  });

  test('needs the names from each of as many approvers as a recovery', async () => {
    const run = await requestRemoval({ operations: { recover: { required: 2 } } });
    await world.type('bob', 'approve --confirm-dead m3');
    expect((await checkApprovals(world.deps, await latestRun(), 'start')).shortfall).toMatchObject({ required: 2 });
    expect(await listRefusalCodes('carol', 'approve')).toEqual(['confirm-dead']);
    await world.type('carol', 'approve --confirm-dead m3');
    expect(world.started).toEqual([run.id]);
  });

  test('can be given alone with break-glass, which needs the names too', async () => {
    const { id } = await requestRemoval({ breakGlass: ['console:alice'] });
    expect(await listRefusalCodes('alice', 'approve --break-glass "burnt down"')).toEqual(['confirm-dead']);
    await world.type('alice', 'approve --break-glass "burnt down" --confirm-dead m3');
    expect(world.started).toEqual([id]);
  });

  test('of a paused run needs the names again', async () => {
    const { id } = await startRemoval();
    await sendFirstChange();
    await stopRestoredRuns(world.store, world.clock.now);
    expect(await listRefusalCodes('bob', `approve ${id}`)).toEqual(['confirm-dead']);
    await world.type('carol', `approve ${id} --confirm-dead m3`);
    const entries = world.store.listTimeline({ run: id, kind: 'approval-given' });
    expect(entries.at(-1)?.says).toMatchObject([{ code: 'reapproved', by: 'console:carol', dead: ['m3'] }]);
  });

  test('of any other plan takes no names', async () => {
    world = createWorld({ observation: HEALTHY, clusters: [aCluster({ roles: ROLES })] });
    await world.type('alice', 'unhold prod');
    expect(await listRefusalCodes('bob', 'approve --confirm-dead m3')).toEqual(['confirm-dead']);
  });

  test('that has expired leaves no button that plans the removal again', async () => {
    const { id, expiresAt } = await requestRemoval();
    world.clock.now = expiresAt;
    const lines = await world.type('bob', `runs ${id}`);
    expect((await latestRun()).state).toBe('expired');
    expect(lines.flatMap(({ message }) => message.actions.map(({ label }) => label))).not.toContain('Plan again');
  });
});

async function startRemoval(): Promise<Run> {
  const run = await requestRemoval();
  await world.type('bob', 'approve --confirm-dead m3');
  return run;
}

async function moveRun(to: 'running' | 'aborted'): Promise<void> {
  const { id, state } = await latestRun();
  await world.store.changeState({
    run: id,
    from: [state],
    to,
    at: world.clock.now - 10_000,
    explanation: null,
    entries: [],
  });
}

async function sendFirstChange(): Promise<void> {
  await moveRun('running');
  const run = await latestRun();
  const [{ id, member }] = listRunSteps(run).filter((step) => changesMember(step));
  await world.store.recordIntent({ run: run.id, step: id, member, at: world.clock.now, entries: [] });
}

/** Probes as a newly started Lockstep would, with nothing but the database. */
async function listDeclared(store: Store = world.store): Promise<readonly string[]> {
  const prober = withDeclaredDead(world.deps.prober, { ...world.deps, store });
  const { declaredDead = [] } = await prober.probe(world.deps.clusters[0]);
  return declaredDead.map(({ member }) => member);
}

describe('the record of a dead member', () => {
  test('takes effect when the first change is sent, and outlasts an abort and the archiving of the run', async () => {
    await startRemoval();
    expect(await listDeclared()).toEqual([]);
    await sendFirstChange();
    expect(await listDeclared()).toEqual(['m3']);
    await moveRun('aborted');
    expect(await listDeclared()).toEqual(['m3']);
    expect(await listDeclared({ ...world.store, findRun: () => null })).toEqual(['m3']);
  });

  test('is dropped if the run ends without a change', async () => {
    await startRemoval();
    await moveRun('aborted');
    expect(await listDeclared()).toEqual([]);
    expect(await listDeclared({ ...world.store, findRun: () => null })).toEqual([]);
  });

  test('counts after the restore of a backup in which the run was only approved', async () => {
    await startRemoval();
    await stopRestoredRuns(world.store, world.clock.now);
    expect((await latestRun()).state).toBe('stale');
    expect(await listDeclared()).toEqual(['m3']);
  });

  test('ends for good once the run is over and the cluster has taken the member back', async () => {
    await startRemoval();
    await sendFirstChange();
    world.observation = HEALTHY;
    expect(await listDeclared()).toEqual(['m3']);
    await moveRun('aborted');
    expect(await listDeclared()).toEqual([]);
    world.observation = M3_DEAD;
    expect(await listDeclared()).toEqual([]);
  });
});
