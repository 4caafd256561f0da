/** The admission check refuses a run that the members no longer allow, before it locks any of them. */
import { expect, test } from 'vitest';
import { aCluster } from '../support/observation/cluster.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';
import { NOW } from '../support/observation/observation.ts';
import { RUN } from '../support/decisions/planning.ts';
import { withProgram } from '../support/observation/program.ts';

/** Returns a runner for which the cluster has this access mode, and m2 has this program. */
function restartWith(fixture: EngineFixture, access, m2 = {}) {
  return fixture.restart({
    findCluster: () => aCluster({ access }),
    prober: { probe: async () => withProgram(fixture.world.observe(), {}, { m2 }) },
  });
}

const DENIALS = [
  ['the cluster is read-only', 'read-only', {}, 'lockstep init --name prod --add-groups'],
  ['a group was removed', 'restricted', { groups: ['snap'] }, 'lockstep init --name prod --add-groups database'],
  ['the program is outdated', 'restricted', { isCurrent: false }, 'lockstep update-program'],
  ['the program is unreported', 'restricted', null, 'lockstep update-program'],
] as const;

test('a run that the members allow succeeds', async () => {
  const fixture = await createEngineFixture();
  expect((await restartWith(fixture, 'restricted', { groups: ['database'] }).start(RUN)).state).toBe('succeeded');
});

test.each(DENIALS)('an approved run ends as stale if %s', async (_name, access, m2, fix) => {
  const fixture = await createEngineFixture();
  const run = await restartWith(fixture, access, m2).start(RUN);
  expect(run.state).toBe('stale');
  expect(formatExplanation(run)).toContain(fix);
  expect([fixture.world.sent, fixture.locks.asked]).toEqual([[], []]);
});

test("a plan of another version is stale for that reason, and not for the members' program", async () => {
  const fixture = await createEngineFixture();
  const runner = fixture.restart({
    codeVersion: '9.0.0',
    findCluster: () => aCluster({ access: 'restricted' }),
    prober: { probe: async () => withProgram(fixture.world.observe(), { isCurrent: false }) },
  });
  expect((await runner.start(RUN)).explanation[0]).toMatchObject({ code: 'other-version' });
});

test.each(DENIALS)('a paused run cannot be resumed while %s', async (_name, access, m2, fix) => {
  const fixture = await createEngineFixture();
  fixture.world.injectFault('await-ready', 'm1', { kind: 'exit', code: 1 });
  expect((await fixture.runner.start(RUN)).state).toBe('paused');
  const before = [[...fixture.world.sent], [...fixture.locks.asked]];
  const request = { run: RUN, verdict: 'retry', by: 'alice', step: null, member: null } as const;
  const refused = await restartWith(fixture, access, m2).resume(request);
  expect(refused.state).toBe('paused');
  expect(formatExplanation(refused)).toContain(fix);
  expect([fixture.world.sent, fixture.locks.asked]).toEqual(before);
  const runner = restartWith(fixture, 'restricted');
  await runner.resume(request);
  expect((await runner.settled(RUN)).state).toBe('succeeded');
});

test('a scheduled run ends as soon as a reload makes the cluster read-only', async () => {
  const fixture = await createEngineFixture({ altered: (plan) => ({ ...plan, startsAt: NOW + 86_400_000 }) });
  expect(await restartWith(fixture, 'read-only').reviewScheduled()).toMatchObject([{ state: 'stale' }]);
});
