import { expect, test } from 'vitest';
import { createEngineFixture } from '../support/engine/engine-fixture.ts';
import { RUN } from '../support/decisions/planning.ts';
import { arrangeAllUpgraded, arrangeTwoReverted } from '../support/engine/cluster-states.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

const BEHIND = { kind: 'waiting', reason: 'still-behind' };

const timesSent = ({ world }, text) => world.sent.filter((one) => one === text).length;

test.each([
  { strategy: 'patch-in-place' },
  { strategy: 'planned-downgrade', to: '5.21.2', prepare: arrangeAllUpgraded },
  { strategy: 'sql-live', prepare: arrangeTwoReverted },
])('$strategy: waits again for a member that failed just before the nodes table was corrected', async (options) => {
  const fixture = await createEngineFixture(options);
  fixture.world.injectFault('await-ready', 'm2', BEHIND);
  const run = await fixture.runner.start(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  const retried = run.steps.filter(({ attempts }) => attempts > 1);
  expect(retried.map(({ id, member }) => `${id.replace(/^\d+-/, '')}@${member}`)).toEqual(['await-ready@m2']);
  expect(fixture.store.listTimeline({ run: RUN }).map(({ text }) => text)).toContain(
    'LXD on m2 may have failed before the cluster database was corrected. Waiting for it again.',
  );
});

test('waits six times for a member that keeps reporting an outdated version, then pauses', async () => {
  const fixture = await createEngineFixture();
  fixture.world.injectFault('await-ready', 'm2', ...Array(9).fill(BEHIND));
  const run = await fixture.runner.start(RUN);
  expect(run.state).toBe('paused');
  expect(formatExplanation(run)).toContain('still expects a newer version (script output: reason=still-behind)');
  expect(timesSent(fixture, 'await-ready@m2')).toBe(6);
});

test('repeats no wait of a stage if one of its waits used its full timeout', async () => {
  const fixture = await createEngineFixture();
  fixture.world.injectFault('await-ready', 'm2', BEHIND);
  fixture.world.injectFault('await-ready', 'm3', { kind: 'waiting', reason: 'not-ready' });
  expect((await fixture.runner.start(RUN)).state).toBe('paused');
  expect([timesSent(fixture, 'await-ready@m2'), timesSent(fixture, 'await-ready@m3')]).toEqual([1, 1]);
});

test('defers to the next probe, without rewriting the patch or pausing, if a probe cannot read the nodes table', async () => {
  const fixture = await createEngineFixture();
  const { world } = fixture;
  world.rollBacks = 1;
  for (const member of world.members) world.injectFault('await-ready', member.name, BEHIND, BEHIND);
  world.onExec = (sent) => {
    if (sent !== 'await-ready@m1') return;
    const facts = timesSent(fixture, sent) === 0 ? { nodes: null } : {};
    for (const member of world.members) member.facts = facts;
  };
  const run = await fixture.runner.start(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  expect(world.sent.filter((text) => /^(write-patch|await-ready)@m1/.test(text))).toEqual([
    'write-patch@m1',
    'await-ready@m1',
    'await-ready@m1',
    'write-patch@m1',
    'await-ready@m1',
  ]);
});

test('also waits again when a new process recovers the run', async () => {
  const fixture = await createEngineFixture();
  fixture.world.injectFault('await-ready', 'm2', BEHIND);
  const stepNumber = (await fixture.run()).steps.findLastIndex(({ id }) => id.endsWith('await-ready')) + 1;
  await fixture.startAndCrashAt('after-outcome', stepNumber);
  const runner = fixture.restart();
  await runner.reconcile();
  const run = await runner.settled(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  expect(timesSent(fixture, 'await-ready@m2')).toBe(2);
});
