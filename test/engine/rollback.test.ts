/**
 * Tests rollbacks in the engine. If LXD has not applied the patch, the file is removed. Otherwise all members are
 * upgraded together. A rollback never runs SQL.
 */
import { describe, expect, test } from 'vitest';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { RUN } from '../support/decisions/planning.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

const ROLLBACK_RUN = requireRunId('rundo01');

async function draftRollback(fixture: EngineFixture): Promise<void> {
  await fixture.draft({ run: ROLLBACK_RUN, strategy: 'rollback', undo: { run: RUN, count: 402 } });
}

/** Aborts a run and leaves its patch file on m1, which is unreachable during cleanup. */
async function abortWithLeftoverPatch(): Promise<EngineFixture> {
  const fixture = await createEngineFixture();
  fixture.world.onExec = async (sent) => {
    if (sent !== 'write-patch@m1') return;
    await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
  };
  fixture.world.injectFault('remove-patch', 'm1', { kind: 'unreachable' });
  expect((await fixture.runner.start(RUN)).state).toBe('aborted');
  fixture.world.onExec = null;
  expect(fixture.world.member('m1').patch).toBe(true);
  expect(formatExplanation(await fixture.run())).toContain('may remain on m1');
  return fixture;
}

describe('a rollback', () => {
  test('of an applied patch upgrades all members and marks the original run as rolled back', async () => {
    const fixture = await createEngineFixture();
    await fixture.runner.start(RUN);
    await draftRollback(fixture);
    const sent = fixture.world.sent.length;
    const run = await fixture.runner.start(ROLLBACK_RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    expect(fixture.world.members.map(({ build, row, daemon }) => [build, row, daemon])).toEqual(
      Array(3).fill(['5.21.3', 402, 'serving']),
    );
    const kinds = new Set(fixture.world.sent.slice(sent).map((text) => text.split('@')[0]));
    expect([...kinds]).toEqual(['back-up', 'ask-snapd', 'refresh', 'await-ready']);
    const undone = await fixture.run();
    expect([undone.state, formatExplanation(undone)]).toEqual([
      'rolled-back',
      `The changes were undone by rollback run ${ROLLBACK_RUN}.`,
    ]);
  });

  test('of an unapplied patch removes the file and changes nothing else', async () => {
    const fixture = await abortWithLeftoverPatch();
    await draftRollback(fixture);
    const sent = fixture.world.sent.length;
    const run = await fixture.runner.start(ROLLBACK_RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    expect(fixture.world.sent.slice(sent)).toEqual(['remove-patch@m1', 'remove-patch@m2', 'remove-patch@m3']);
    expect(fixture.world.members.map(({ patch, row }) => [patch, row])).toEqual(Array(3).fill([false, 402]));
    expect((await fixture.run()).state).toBe('rolled-back');
  });

  test('leaves the state of the original run unchanged until it succeeds', async () => {
    const fixture = await createEngineFixture();
    await fixture.runner.start(RUN);
    await draftRollback(fixture);
    fixture.world.injectFault('refresh', 'm2', { kind: 'exit', code: 5 });
    expect((await fixture.runner.start(ROLLBACK_RUN)).state).toBe('paused');
    expect((await fixture.run()).state).toBe('succeeded');
    await fixture.runner.resume({ run: ROLLBACK_RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' });
    expect((await fixture.runner.settled(ROLLBACK_RUN))?.state).toBe('succeeded');
    expect((await fixture.run()).state).toBe('rolled-back');
  });

  test('marks the original run once if the process crashes just before the end', async () => {
    const fixture = await abortWithLeftoverPatch();
    await draftRollback(fixture);
    await fixture.reconcileAndCrashAt('before-end');
    expect((await fixture.run()).state).toBe('aborted');
    expect((await fixture.restart().reconcile())[0]?.state).toBe('succeeded');
    expect((await fixture.run()).state).toBe('rolled-back');
    const ends = fixture.store.listTimeline({ run: RUN }).filter(({ text }) => text.includes('was rolled back'));
    expect(ends).toHaveLength(1);
  });
});
