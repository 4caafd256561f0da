import { describe, expect, test } from 'vitest';
import { verifyChain } from '../../src/domain/timeline/timeline-chain.ts';
import { RUN } from '../support/decisions/planning.ts';
import { createEngineFixture } from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

describe('a run on crash-looping members', () => {
  test('backs up, patches, waits, cleans up and verifies, and ends with every member online', async () => {
    const { runner, world, store } = await createEngineFixture();
    const run = await runner.start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    expect(world.sent).toEqual([
      'back-up@m1',
      'back-up@m2',
      'back-up@m3',
      'write-patch@m1',
      'write-patch@m2',
      'write-patch@m3',
      'await-patch-consumed@m1',
      'await-patch-consumed@m2',
      'await-patch-consumed@m3',
      'await-ready@m1',
      'await-ready@m2',
      'await-ready@m3',
      'remove-patch@m1',
      'remove-patch@m2',
      'remove-patch@m3',
    ]);
    expect(world.members.map(({ daemon, row }) => [daemon, row])).toEqual(Array(3).fill(['serving', 387]));
    expect(run.steps.every(({ state, attempts }) => state === 'done' && attempts === 1)).toBe(true);
    expect(verifyChain(store.listTimeline({})).kind).toBe('intact');
  });

  test("records each event in the timeline and posts each step to the run's console", async () => {
    const { runner, store } = await createEngineFixture();
    await runner.start(RUN);
    const entries = store.listTimeline({ run: RUN });
    expect(new Set(entries.map(({ kind }) => kind))).toEqual(
      new Set(['run-started', 'step-started', 'step-done', 'verified', 'run-ended']),
    );
    const posted = [];
    for (const entry of entries) {
      const cards = store.listCards({ kind: 'timeline-entry', sequence: entry.sequence });
      if (cards.length > 0) posted.push(`${entry.kind}: ${cards.map(({ parent }) => parent).join()}`);
    }
    expect(posted).toEqual(Array<string>(5).fill('step-done: card'));
  });

  test('does not succeed until a heartbeat has arrived after all members became ready', async () => {
    const { runner, time, run } = await createEngineFixture();
    const startMs = time.clock.nowMs();
    await runner.start(RUN);
    expect((await run()).endedAt! - startMs).toBeGreaterThanOrEqual(10_000);
  });
});

describe('a run on stopped members', () => {
  test('writes the patch on all members before starting any, and releases only the refresh hold that it set', async () => {
    const { runner, world } = await createEngineFixture({
      daemon: 'stopped',
      prepare: (cluster) => {
        cluster.member('m2').held = false;
      },
    });
    const run = await runner.start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    const lastWrite = world.sent.lastIndexOf('write-patch@m3');
    expect(lastWrite).toBeGreaterThan(0);
    expect(world.sent.findIndex((text) => text.startsWith('start@'))).toBeGreaterThan(lastWrite);
    expect(world.sent.filter((text) => text.includes('hold'))).toEqual(['hold-refreshes@m2', 'release-hold@m2']);
    expect(world.members.map(({ held }) => held)).toEqual([true, false, true]);
  });
});

test('concurrent starts of the same run execute it once', async () => {
  const { runner, world, restart } = await createEngineFixture();
  const runs = await Promise.all([runner.start(RUN), runner.start(RUN), restart().start(RUN)]);
  expect(runs.map(({ state }) => state)).toContain('succeeded');
  expect(world.sent.filter((text) => text === 'write-patch@m1')).toHaveLength(1);
  expect(world.sent.filter((text) => text === 'back-up@m1')).toHaveLength(1);
});
