/** Tests the operations `hold` and `unhold` from approval to the verified end. */
import { expect, test } from 'vitest';
import { formatRunHeadline } from '../../src/messages/cards/run.ts';
import { formatRunExplanation } from '../../src/messages/runs/run.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { RUN } from '../support/decisions/planning.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

function createHoldFixture(daemon: 'serving' | 'crash-looping' = 'serving'): Promise<EngineFixture> {
  return createEngineFixture({
    daemon,
    operation: { name: 'hold', members: [], options: {} },
    prepare(world) {
      for (const member of world.members) member.row = daemon === 'serving' ? 387 : 402;
      for (const name of ['m1', 'm3']) world.member(name).held = false;
    },
  });
}

test.for(['serving', 'crash-looping'] as const)('holds only the members without a hold while %s', async (daemon) => {
  const { runner, world, run } = await createHoldFixture(daemon);
  await runner.start(RUN);
  expect((await run()).state).toBe('succeeded');
  expect(world.sent).toEqual(['set-hold@m1', 'set-hold@m3']);
  expect(formatRunHeadline(await run())).toBe('refreshes held');
});

test('releases the hold on all members', async () => {
  const operation = { name: 'unhold', members: [], options: {} } as const;
  const { runner, world, run } = await createEngineFixture({ operation });
  await runner.start(RUN);
  expect((await run()).state).toBe('succeeded');
  expect(world.members.map(({ held }) => held)).toEqual([false, false, false]);
});

test('succeeds if releasing the hold uncovers a hold on all snaps', async () => {
  const operation = { name: 'unhold', members: [], options: {} } as const;
  const { runner, world, run } = await createEngineFixture({ operation });
  world.onExec = () => {
    world.member('m1').facts = {
      snap: { ...world.observe().members[0].facts!.snap!, held: true, isHeldWithAll: true },
    };
  };
  await runner.start(RUN);
  expect((await run()).state).toBe('succeeded');
});

test('is not started if a hold has changed since the approval, and suggests the same operation', async () => {
  const { runner, world, run } = await createHoldFixture();
  world.member('m2').held = false;
  await runner.start(RUN);
  expect((await run()).state).toBe('stale');
  expect(world.sent).toEqual([]);
  expect(formatRunExplanation(await run(), SNAP_LXD)).toContain('/lxd hold prod');
});

test('fails verification if another member loses its hold during the run', async () => {
  const { runner, world, run } = await createHoldFixture();
  world.onExec = () => {
    world.member('m2').held = false;
  };
  await runner.start(RUN);
  expect((await run()).state).toBe('paused');
  expect(formatRunExplanation(await run(), SNAP_LXD)).toContain('not held indefinitely on m2');
});

test.for(['after-intent', 'after-exec', 'before-verify', 'before-end'] as const)(
  'finishes after a crash at %s',
  async (place) => {
    const { startAndCrashAt, restart, world, run } = await createHoldFixture();
    await startAndCrashAt(place);
    await restart().reconcile();
    expect((await run()).state).toBe('succeeded');
    expect(world.members.every(({ held }) => held)).toBe(true);
  },
);
