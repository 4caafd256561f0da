import { describe, expect, test } from 'vitest';
import { RUN } from '../support/decisions/planning.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

const COMMAND = 'lxc config set cluster.healing_threshold 300';

/**
 * Creates a cluster with automatic healing enabled. m1 is online, and m2 and m3 crash-loop because their recorded API
 * extension counts are too high.
 */
function createHealingFixture(): Promise<EngineFixture> {
  return createEngineFixture({
    prepare(world) {
      world.healingS = 300;
      world.member('m1').daemon = 'serving';
      world.member('m1').row = 387;
    },
  });
}

describe('automatic healing', () => {
  test('is disabled first if a member is online, and restored after verification', async () => {
    const { runner, world, store, time } = await createHealingFixture();
    let readyAt = 0;
    world.onExec = (text) => {
      if (text === 'healing-back@m1') readyAt = time.clock.nowMs();
      if (text.startsWith('run-sql')) expect(world.healingS).toBe(0);
    };
    const run = await runner.start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    expect(run.plan.healingS).toBe(300);
    expect([world.sent[0], world.sent.at(-1)]).toEqual(['healing-off@m1', 'healing-back@m1']);
    expect(world.healingS).toBe(300);
    // Healing is restored only after verification has waited for heartbeats, not as soon as the members are ready.
    expect(readyAt - run.startedAt!).toBeGreaterThanOrEqual(10_000);
    expect(store.listTimeline({ run: RUN }).filter(({ kind }) => kind === 'verified')).toHaveLength(1);
  });

  test('is disabled by the patch if no member is online, and is still restored', async () => {
    const { runner, world } = await createEngineFixture({ prepare: (cluster) => void (cluster.healingS = 300) });
    const run = await runner.start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    expect(world.sent).not.toContain('healing-off@m1');
    expect(world.sent.at(-1)).toBe('healing-back@m1');
    expect(world.healingS).toBe(300);
  });

  test('stays disabled during a pause, with the restore command on the card, and is restored after a resume', async () => {
    const { runner, world, run } = await createHealingFixture();
    world.injectFault('await-ready', 'm2', { kind: 'exit', code: 7 });
    const paused = await runner.start(RUN);
    expect(paused.state).toBe('paused');
    expect(world.healingS).toBe(0);
    expect(formatExplanation(paused)).toContain(COMMAND);
    await runner.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' });
    await runner.settled(RUN);
    expect((await run()).state).toBe('succeeded');
    expect(world.healingS).toBe(300);
  });

  test('stays disabled after an abort because members may appear offline, and the outcome shows the restore command', async () => {
    const fixture = await createHealingFixture();
    fixture.world.onExec = async (sent) => {
      if (!sent.startsWith('run-sql')) return;
      await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
    };
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('aborted');
    expect(fixture.world.healingS).toBe(0);
    expect(formatExplanation(run)).toContain(COMMAND);
  });

  test('is not mentioned if the run is aborted before disabling it', async () => {
    const fixture = await createHealingFixture();
    fixture.failpoints.arm('before-intent', async () => {
      await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
    });
    expect(formatExplanation(await fixture.runner.start(RUN))).not.toContain('healing');
  });

  test('is restored by the next process if Lockstep crashes while restoring it', async () => {
    const fixture = await createHealingFixture();
    const before = (await fixture.run()).plan.stages.slice(0, -1).flatMap(({ steps }) => steps).length;
    await fixture.startAndCrashAt('after-intent', before + 1);
    expect(fixture.world.healingS).toBe(0);
    const [run] = await fixture.restart().reconcile();
    expect(run?.state, formatExplanation(run)).toBe('succeeded');
    expect(fixture.world.healingS).toBe(300);
  });

  test('pauses the run with an explanation if it cannot be restored', async () => {
    const { runner, world } = await createHealingFixture();
    world.injectFault('healing-back', 'm1', { kind: 'exit', code: 4 });
    const run = await runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(formatExplanation(run)).toMatch(/failed on m1 \(step \d+-healing-back\)/);
    expect(formatExplanation(run)).toContain(COMMAND);
  });

  test('is still verified after an operator marks its restore step as done', async () => {
    const { runner, world, run } = await createHealingFixture();
    world.injectFault('healing-back', 'm1', { kind: 'exit', code: 4 });
    await runner.start(RUN);
    await runner.resume({ run: RUN, verdict: 'done', step: null, member: null, by: 'console:bob' });
    await runner.settled(RUN);
    expect((await run()).state).toBe('paused');
    expect(formatExplanation(await run())).toContain('cluster.healing_threshold is 0 s; it was 300 s before the run');
    expect(world.healingS).toBe(0);
  });
});

test('a run becomes stale if the healing threshold changed after approval, because it would restore the wrong value', async () => {
  const { runner, world } = await createHealingFixture();
  world.healingS = 600;
  expect((await runner.start(RUN)).state).toBe('stale');
  expect(world.sent).toEqual([]);
});
