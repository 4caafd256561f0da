import { expect, test } from 'vitest';
import { aRig } from '../support/engine.ts';
import { RUN } from '../support/planning.ts';
import { allAhead, putBack } from '../support/situations.ts';
import { whyOf } from '../support/why.ts';

const BEHIND = { kind: 'waiting', reason: 'still-behind' };

const timesSent = ({ world }, text) => world.sent.filter((one) => one === text).length;

test.each([
  { strategy: 'patch-in-place' },
  { strategy: 'planned-downgrade', to: '5.21.2', prepare: allAhead },
  { strategy: 'sql-live', prepare: putBack },
])('$strategy: a member that failed just before the rows were corrected is waited for again', async (options) => {
  const rig = await aRig(options);
  rig.world.mishap('await-ready', 'm2', BEHIND);
  const run = await rig.runner.start(RUN);
  expect(run.state, whyOf(run)).toBe('succeeded');
  const again = run.steps.filter(({ attempts }) => attempts > 1);
  expect(again.map(({ id, member }) => `${id.replace(/^\d+-/, '')}@${member}`)).toEqual(['await-ready@m2']);
  expect((await rig.store.listTimeline({ run: RUN })).map(({ text }) => text)).toContain(
    'LXD on m2 may have failed before the rows were corrected. Waiting for it again.',
  );
});

test('a member that stays behind is waited for six times, and then the run pauses', async () => {
  const rig = await aRig();
  rig.world.mishap('await-ready', 'm2', ...Array(9).fill(BEHIND));
  const run = await rig.runner.start(RUN);
  expect(run.state).toBe('paused');
  expect(whyOf(run)).toContain('still finds higher numbers');
  expect(timesSent(rig, 'await-ready@m2')).toBe(6);
});

test('a wait that has had its whole time is not repeated, nor another one beside it', async () => {
  const rig = await aRig();
  rig.world.mishap('await-ready', 'm2', BEHIND);
  rig.world.mishap('await-ready', 'm3', { kind: 'waiting', reason: 'not-ready' });
  expect((await rig.runner.start(RUN)).state).toBe('paused');
  expect([timesSent(rig, 'await-ready@m2'), timesSent(rig, 'await-ready@m3')]).toEqual([1, 1]);
});

test('a look that finds no rows neither writes the patch again nor pauses: the next one decides', async () => {
  const rig = await aRig();
  const { world } = rig;
  world.rollBacks = 1;
  for (const member of world.members) world.mishap('await-ready', member.name, BEHIND, BEHIND);
  world.onExec = (sent) => {
    if (sent !== 'await-ready@m1') return;
    const facts = timesSent(rig, sent) === 0 ? { nodes: null } : {};
    for (const member of world.members) member.facts = facts;
  };
  const run = await rig.runner.start(RUN);
  expect(run.state, whyOf(run)).toBe('succeeded');
  expect(world.sent.filter((text) => /^(write-patch|await-ready)@m1/.test(text))).toEqual([
    'write-patch@m1',
    'await-ready@m1',
    'await-ready@m1',
    'write-patch@m1',
    'await-ready@m1',
  ]);
});

test('it is waited for again also by the process that takes the run up', async () => {
  const rig = await aRig();
  rig.world.mishap('await-ready', 'm2', BEHIND);
  const place = (await rig.run()).steps.findLastIndex(({ id }) => id.endsWith('await-ready')) + 1;
  await rig.startAndDieAt('after-outcome', place);
  const runner = rig.restart();
  await runner.reconcile();
  const run = await runner.settled(RUN);
  expect(run.state, whyOf(run)).toBe('succeeded');
  expect(timesSent(rig, 'await-ready@m2')).toBe(2);
});
