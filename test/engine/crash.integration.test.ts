import { describe, expect, test } from 'vitest';
import { FAILPOINTS } from '../../src/engine/failpoints.ts';
import { RUN } from '../support/decisions/planning.ts';
import { createEngineFixture, createSinglePatchFixture } from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

describe.each(['crash-looping', 'stopped'] as const)('after a Lockstep crash with %s members', (daemon) => {
  test.each(FAILPOINTS.filter((failpoint) => failpoint !== 'before-look'))(
    'at %s, the next process completes the run',
    async (failpoint) => {
      for (const nth of [1, 2, 4]) {
        if (nth > 1 && ['after-marker', 'before-running', 'before-verify', 'before-end'].includes(failpoint)) continue;
        const fixture = await createEngineFixture({ daemon });
        await fixture.startAndCrashAt(failpoint, nth);
        const [run] = await fixture.restart().reconcile();
        expect(run?.state, `${failpoint} ${nth}: ${formatExplanation(run)}`).toBe('succeeded');
        expect(fixture.world.member('m1').writes, failpoint).toBe(1);
        expect(fixture.world.members.every(({ patch }) => !patch)).toBe(true);
      }
    },
  );
});

test('checks the step that was in flight at the crash before sending anything else', async () => {
  const fixture = await createEngineFixture();
  await fixture.startAndCrashAt('after-exec', 4);
  const before = fixture.world.sent.length;
  await fixture.restart().reconcile();
  expect(fixture.world.sent[before]).toBe('look write-patch@m1');
});

test('sends a step with a recorded intent once, after checking that it never ran', async () => {
  const fixture = await createEngineFixture();
  await fixture.startAndCrashAt('after-intent', 4);
  expect(fixture.world.sent).not.toContain('write-patch@m1');
  await fixture.restart().reconcile();
  // The first check finds no effect, but that is conclusive only after the step's timeout has expired, so the step is
  // checked twice.
  expect(fixture.world.sent.filter((text) => text.endsWith('write-patch@m1'))).toEqual([
    'look write-patch@m1',
    'look write-patch@m1',
    'write-patch@m1',
  ]);
});

test('starts an approved run after a restart, unless the approval expired or Lockstep was updated', async () => {
  const fresh = await createEngineFixture();
  expect((await fresh.restart().reconcile())[0]?.state).toBe('succeeded');
  const late = await createEngineFixture();
  late.time.advance(900_000);
  expect((await late.restart().reconcile())[0]?.state).toBe('expired');
  expect(late.world.sent).toEqual([]);
  const updated = await createEngineFixture();
  expect((await updated.restart({ codeVersion: '0.2.0' }).reconcile())[0]?.state).toBe('stale');
  expect(updated.world.sent).toEqual([]);
});

test('requires a new plan if Lockstep was updated while the run awaited approval', async () => {
  const fixture = await createEngineFixture();
  const run = await fixture.restart({ codeVersion: '0.2.0' }).start(RUN);
  expect(run.state).toBe('stale');
  expect(formatExplanation(run)).toContain('by Lockstep 0.1.0');
  expect(fixture.world.sent).toEqual([]);
});

test('pauses a run in progress and removes its patch file if Lockstep was updated', async () => {
  const fixture = await createEngineFixture();
  await fixture.startAndCrashAt('after-outcome', 4);
  const [run] = await fixture.restart({ codeVersion: '0.2.0' }).reconcile();
  expect(run?.state).toBe('paused');
  expect(formatExplanation(run)).toContain('by Lockstep 0.1.0');
  expect(fixture.world.member('m1').patch).toBe(false);
});

test('does not remove a patch file again if the process crashed after removing it and before pausing', async () => {
  const fixture = await createSinglePatchFixture();
  const failed = { kind: 'exit', code: 5 } as const;
  fixture.world.injectFault('await-patch-consumed', 'm1', failed, failed, failed, failed);
  await fixture.startAndCrashAt('before-end');
  const [run] = await fixture.restart().reconcile();
  expect(run?.state).toBe('paused');
  expect(formatExplanation(run)).not.toContain('patch file');
  const removals = fixture.world.sent.filter((text) => text.endsWith('remove-patch@m1'));
  expect(removals).toEqual(['look remove-patch@m1', 'remove-patch@m1', 'look remove-patch@m1']);
});

test('removes a patch file that was being written at the crash only after the write can no longer complete', async () => {
  const fixture = await createEngineFixture();
  fixture.world.injectFault('write-patch', 'm1', { kind: 'lost', effect: false });
  await fixture.startAndCrashAt('after-exec', 4);
  const member = fixture.world.member('m1');
  const appearsAt = fixture.time.clock.nowMs() + 25_000;
  let isDue = true;
  const appear = (): void => {
    if (isDue && fixture.time.clock.nowMs() >= appearsAt) [isDue, member.patch] = [false, true];
  };
  const sleep: typeof fixture.time.timers.sleep = async (ms, signal) => {
    const slept = await fixture.time.timers.sleep(ms, signal);
    appear();
    return slept;
  };
  const [run] = await fixture.restart({ codeVersion: '0.2.0', timers: { sleep } }).reconcile();
  fixture.time.advance(60_000);
  appear();
  expect(run?.state).toBe('paused');
  expect(member.patch).toBe(false);
});

test('waits for an in-flight second patch write, even though the first write left artifacts', async () => {
  const fixture = await createSinglePatchFixture();
  fixture.world.rollBacks = 1;
  let writes = 0;
  fixture.world.onExec = (text) => {
    if (text !== 'write-patch@m1') return;
    writes += 1;
    if (writes === 2) fixture.world.injectFault('write-patch', 'm1', { kind: 'lost', effect: false });
  };
  await fixture.startAndCrashAt('after-exec', 9);
  expect(fixture.world.sent.at(-1)).toBe('write-patch@m1');
  const sentAt = fixture.time.clock.nowMs();
  const before = fixture.world.sent.length;
  let checkedAt = 0;
  fixture.world.onExec = (text) => {
    if (text === 'look write-patch@m1') checkedAt ||= fixture.time.clock.nowMs();
  };
  await fixture.restart().reconcile();
  expect(fixture.world.sent[before]).toBe('look write-patch@m1');
  const { timeoutMs } = (await fixture.run()).plan.stages[1]!.steps[0]!;
  expect(checkedAt - sentAt).toBeGreaterThanOrEqual(timeoutMs);
});

test('pauses a run after its fourth crash', async () => {
  const fixture = await createEngineFixture();
  await fixture.startAndCrashAt('after-outcome', 1);
  for (let resumes = 0; resumes < 3; resumes += 1) {
    const change = { run: RUN, from: ['running'], to: 'running', at: 0, explanation: null, entries: [] } as const;
    await fixture.store.changeState({ ...change, countResume: true });
  }
  const [run] = await fixture.restart().reconcile();
  expect(run?.state).toBe('paused');
  expect(formatExplanation(run)).toContain('3 times');
  // `resume done` is not suggested, because no step awaits a decision and most steps have not started.
  expect(formatExplanation(run)).toContain(`Next: /lxd resume ${RUN} retry or /lxd abort ${RUN}`);
});

test('resumes a run automatically after three crashes, pauses after the fourth, and lets an operator continue', async () => {
  const fixture = await createEngineFixture();
  await fixture.startAndCrashAt('after-intent', 1);
  for (let resumes = 1; resumes <= 3; resumes += 1) {
    await fixture.reconcileAndCrashAt('before-look');
    expect(await fixture.run()).toMatchObject({ state: 'running', resumes });
  }
  const next = fixture.restart();
  const [paused] = await next.reconcile();
  expect(paused).toMatchObject({ state: 'paused', resumes: 3 });
  await next.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' });
  const run = await next.settled(RUN);
  expect(run?.state, formatExplanation(run)).toBe('succeeded');
  expect(fixture.world.member('m1').writes).toBe(1);
});

test('a graceful shutdown leaves the run running, and the next process finishes it', async () => {
  const fixture = await createEngineFixture();
  fixture.world.onExec = (sent) => {
    if (sent === 'write-patch@m1') void fixture.runner.stop();
  };
  const interrupted = await fixture.runner.start(RUN);
  await fixture.runner.stop();
  expect(interrupted.state).toBe('running');
  expect(await fixture.steps()).toContain('write-patch@m1=done');
  fixture.world.onExec = null;
  expect((await fixture.restart().reconcile())[0]?.state).toBe('succeeded');
  expect(fixture.world.member('m1').writes).toBe(1);
});

describe('a manual resume', () => {
  test('with done does not mark steps as done that have not started', async () => {
    const fixture = await createEngineFixture();
    await fixture.startAndCrashAt('after-outcome', 3);
    const next = fixture.restart({ codeVersion: '0.2.0' });
    const [paused] = await next.reconcile();
    expect(paused?.state).toBe('paused');
    const run = await next.resume({ run: RUN, verdict: 'done', step: null, member: null, by: 'console:bob' });
    expect(run.state).toBe('paused');
    await next.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' });
    expect((await next.settled(RUN))?.state).toBe('succeeded');
  });

  test('takes effect once when two operators request it at the same time', async () => {
    const fixture = await pausedAtWrite();
    fixture.world.member('m1').patch = false;
    const request = { run: RUN, step: null, member: null, verdict: 'retry' } as const;
    await Promise.all([
      fixture.runner.resume({ ...request, by: 'bob' }),
      fixture.runner.resume({ ...request, by: 'alice' }),
    ]);
    expect((await fixture.runner.settled(RUN))?.state).toBe('succeeded');
    const entries = fixture.store.listTimeline({ run: RUN });
    expect(entries.filter(({ kind }) => kind === 'run-resumed')).toHaveLength(1);
  });

  async function pausedAtWrite() {
    const fixture = await createEngineFixture();
    fixture.world.injectFault('write-patch', 'm1', { kind: 'lost', effect: true });
    fixture.world.blindLook = 'unknown';
    await fixture.runner.start(RUN);
    fixture.world.blindLook = null;
    return fixture;
  }
  const resumeRequest = { run: RUN, step: null, member: null, by: 'console:bob' } as const;

  test('with retry continues the run to success', async () => {
    const fixture = await pausedAtWrite();
    expect((await fixture.runner.resume({ ...resumeRequest, verdict: 'retry' })).state).toBe('running');
    expect((await fixture.runner.settled(RUN))?.state).toBe('succeeded');
  });

  test('with done marks the step as done and records the operator', async () => {
    const fixture = await pausedAtWrite();
    // Pausing removed the patch file. Simulate an operator who corrected the nodes table manually.
    for (const member of fixture.world.members) member.row = 387;
    await fixture.runner.resume({ ...resumeRequest, verdict: 'done' });
    const run = await fixture.runner.settled(RUN);
    expect(run?.state, formatExplanation(run)).toBe('accepted');
    expect(formatExplanation(run)).toContain('done by console:bob, not verified by Lockstep: 2-write-patch on m1.');
    expect(run?.steps.find(({ id }) => id === '2-write-patch')?.takenBy).toBe('console:bob');
  });

  test('with retry rewrites a patch file that was removed at the pause before LXD applied it', async () => {
    const fixture = await createSinglePatchFixture();
    fixture.world.injectFault('await-patch-consumed', 'm1', { kind: 'exit', code: 7 });
    expect((await fixture.runner.start(RUN)).state).toBe('paused');
    await fixture.runner.resume({ ...resumeRequest, verdict: 'retry' });
    const run = await fixture.runner.settled(RUN);
    expect(run?.state, formatExplanation(run)).toBe('succeeded');
    expect(fixture.world.member('m1').writes).toBe(2);
  });

  test('with done accepts a run that only failed verification, and reports the current findings', async () => {
    const fixture = await createEngineFixture();
    fixture.world.onExec = (sent) => {
      if (sent === 'remove-patch@m3') fixture.world.member('m3').facts = { clusterList: [] };
    };
    expect((await fixture.runner.start(RUN)).state).toBe('paused');
    fixture.world.member('m2').row = 402;
    const run = await fixture.runner.resume({ ...resumeRequest, verdict: 'done' });
    expect(run.state).toBe('accepted');
    expect(formatExplanation(run)).toContain('console:bob marked the run as complete');
    expect(formatExplanation(run)).toMatch(/The latest probe found .+ \((critical|warning)\)/);
  });
});
