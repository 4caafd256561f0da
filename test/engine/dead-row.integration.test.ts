/**
 * Tests the break-glass `unblock-dead-row` strategy in the engine. No step is sent to the excluded dead member, and it
 * never counts as verified.
 */
import { expect, test } from 'vitest';
import type { BackupPolicy } from '../../src/domain/observation/cluster-config.ts';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { RUN } from '../support/decisions/planning.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

/**
 * Creates a cluster in which m3 is dead and has a higher recorded API extension count. The rows of m1 and m2 match
 * their binaries.
 */
function createDeadMemberFixture(backups?: BackupPolicy): Promise<EngineFixture> {
  return createEngineFixture({
    ...(backups === undefined ? {} : { backups }),
    strategy: 'unblock-dead-row',
    prepare: (world) => {
      for (const name of ['m1', 'm2']) world.member(name).row = 387;
      Object.assign(world.member('m3'), { dead: true, daemon: 'stopped' });
    },
  });
}

test("updates the dead member's row through the live members, verifies only those, and reports the remaining task", async () => {
  const { runner, world, store } = await createDeadMemberFixture();
  const run = await runner.start(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  expect(world.sent.filter((at) => at.endsWith('m3'))).toEqual([]);
  expect(world.members.map(({ name, row, daemon }) => [name, row, daemon])).toEqual([
    ['m1', 387, 'serving'],
    ['m2', 387, 'serving'],
    ['m3', 387, 'stopped'],
  ]);
  const end = store.listTimeline({ run: RUN }).find(({ kind }) => kind === 'run-ended');
  expect(end?.text).toContain('2 of 3 members are ready with consistent versions (m3 is excluded)');
  expect(end?.text).toContain('use the remove command');
});

test('makes the run stale and sends nothing if the dead member responds at the start', async () => {
  const { runner, world } = await createDeadMemberFixture();
  world.member('m3').dead = false;
  const run = await runner.start(RUN);
  expect([run.state, formatExplanation(run)]).toEqual(['stale', expect.stringContaining('Nothing was changed')]);
  expect(world.sent).toEqual([]);
});

test('rewrites a patch that LXD consumed and rolled back, even though the dead member does not respond', async () => {
  const { runner, world } = await createDeadMemberFixture();
  world.rollBacks = 1;
  const run = await runner.start(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  expect(world.member('m1').writes).toBe(2);
});

test('pauses if the dead member returns in mid-run and overwrites its row', async () => {
  const { runner, world } = await createDeadMemberFixture();
  world.onExec = (at) => {
    if (at === 'remove-patch@m1') world.member('m3').row = 402;
  };
  const run = await runner.start(RUN);
  expect(run.state).toBe('paused');
  expect(formatExplanation(run)).toContain('excluded member m3 is 402');
});

test.each(['after-marker', 'after-intent', 'after-exec', 'before-verify', 'before-end'] as const)(
  'after a crash at %s, the next process completes the run without contacting the dead member',
  async (failpoint) => {
    const { startAndCrashAt, restart, world, locks } = await createDeadMemberFixture();
    await startAndCrashAt(failpoint);
    expect([...locks.held.keys()]).toEqual(['m1', 'm2']);
    const [run] = await restart().reconcile();
    expect(run?.state, formatExplanation(run)).toBe('succeeded');
    expect(world.sent.filter((at) => at.endsWith('m3'))).toEqual([]);
    expect([...locks.held.keys()]).toEqual([]);
  },
);

test('does not prune backups in a run that excludes a member', async () => {
  const { runner, locks, store, run } = await createDeadMemberFixture({ keep: 1, olderThanMs: 0 });
  const { steps: _steps, ...old } = await run();
  const id = requireRunId('rolder1');
  const at = old.createdAt - 1_000;
  const ended = { ...old, id, state: 'aborted', createdAt: at, startedAt: at, endedAt: at, steps: [] } as const;
  await store.draftRun({ run: ended, actions: [], cards: [], entries: [] });
  expect((await runner.start(RUN)).state).toBe('succeeded');
  expect(locks.asked.filter((request) => request.startsWith('prune'))).toEqual([]);
});
