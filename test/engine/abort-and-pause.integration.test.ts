import { describe, expect, test } from 'vitest';
import { RUN } from '../support/decisions/planning.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

async function abortAt(fixture: EngineFixture, text: string): Promise<void> {
  fixture.world.onExec = async (sent) => {
    if (sent !== text) return;
    await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
  };
}

describe('an abort', () => {
  test('takes effect before the next intent, after the steps in progress have finished and been recorded', async () => {
    const fixture = await createEngineFixture();
    await abortAt(fixture, 'back-up@m1');
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('aborted');
    expect([...fixture.world.sent].sort()).toEqual(['back-up@m1', 'back-up@m2', 'back-up@m3']);
    expect(run.steps.filter(({ state }) => state === 'done')).toHaveLength(3);
    expect(formatExplanation(run)).toContain('console:bob aborted');
  });

  test("removes the run's patch file if LXD has not applied it", async () => {
    const fixture = await createEngineFixture();
    await abortAt(fixture, 'write-patch@m1');
    expect((await fixture.runner.start(RUN)).state).toBe('aborted');
    expect(fixture.world.sent.slice(-3)).toEqual(['remove-patch@m1', 'remove-patch@m2', 'remove-patch@m3']);
    expect(fixture.world.members).toMatchObject(Array(3).fill({ patch: false, row: 402 }));
  });

  test('ends a run that is about to pause', async () => {
    const fixture = await createEngineFixture();
    fixture.world.injectFault('await-patch-consumed', 'm1', { kind: 'exit', code: 7 });
    fixture.failpoints.arm('before-end', async () => {
      await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
    });
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('aborted');
    expect(formatExplanation(run)).toContain('console:bob aborted');
  });

  test('takes effect if it arrives just before an intent is recorded', async () => {
    const fixture = await createEngineFixture();
    fixture.failpoints.arm('before-intent', async () => {
      await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
    });
    expect((await fixture.runner.start(RUN)).state).toBe('aborted');
    expect(fixture.world.sent).toEqual([]);
  });

  test('sends no step for a run that paused because a store error stopped its worker', async () => {
    const fixture = await createEngineFixture();
    const recordOutcome = fixture.store.recordOutcome.bind(fixture.store);
    fixture.store.recordOutcome = () => Promise.reject(new Error('disk full'));
    expect((await fixture.runner.start(RUN)).state).toBe('paused');
    fixture.store.recordOutcome = recordOutcome;
    const before = fixture.world.sent.length;
    await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
    expect((await fixture.runner.start(RUN)).state).toBe('paused');
    expect(fixture.world.sent).toHaveLength(before);
  });

  test('reports the refresh hold that it leaves in place', async () => {
    const fixture = await createEngineFixture({
      daemon: 'stopped',
      prepare: (world) => {
        world.member('m3').held = false;
      },
    });
    await abortAt(fixture, 'back-up@m1');
    expect(formatExplanation(await fixture.runner.start(RUN))).toContain('still holds snap refreshes on m3');
  });

  test('reports a refresh hold as unknown if the hold step has no known result', async () => {
    const fixture = await createEngineFixture({
      daemon: 'stopped',
      prepare: (world) => {
        world.member('m3').held = false;
      },
    });
    fixture.world.injectFault('hold-refreshes', 'm3', { kind: 'lost', effect: false });
    fixture.world.blindLook = 'unknown';
    const explanation = formatExplanation(await fixture.runner.start(RUN));
    expect(explanation).toMatch(/may still hold snap refreshes on m3.*snap list lxd/);
    expect(explanation).not.toContain('still holds');
  });

  test('before the start changes nothing', async () => {
    const fixture = await createEngineFixture();
    await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: 0, entries: [] });
    expect((await fixture.runner.start(RUN)).state).toBe('aborted');
    expect(fixture.world.sent).toEqual([]);
  });
});

describe('a run becomes stale and sends nothing when', () => {
  test.each<[string, (fixture: EngineFixture) => void]>([
    ['a member has come online', ({ world }) => void (world.member('m2').daemon = 'serving')],
    ['a recorded API extension count has changed', ({ world }) => void (world.member('m2').row = 433)],
    ['a patch file exists', ({ world }) => void (world.member('m3').patch = true)],
    [
      'a member reports a different architecture',
      ({ world }) => void (world.member('m3').facts = { architecture: 'aarch64' }),
    ],
    ['a disk is full', ({ world }) => void (world.member('m1').facts = { disk: { databaseBytes: 9, freeBytes: 1 } })],
  ])('%s', async (_name, change) => {
    const fixture = await createEngineFixture();
    change(fixture);
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('stale');
    expect(formatExplanation(run)).toContain('/lxd recover prod');
    expect(fixture.world.sent).toEqual([]);
  });

  test('but not when a crash loop makes one probe incomplete', async () => {
    const fixture = await createEngineFixture();
    const facts = fixture.world.member('m2').facts;
    fixture.world.member('m2').facts = { unit: null };
    const { probe } = fixture.world.prober;
    let probes = 0;
    fixture.world.prober.probe = async () => {
      probes += 1;
      if (probes === 2) fixture.world.member('m2').facts = facts;
      return probe();
    };
    expect((await fixture.runner.start(RUN)).state).toBe('succeeded');
  });
});

describe('a failed step', () => {
  test('fails the run if nothing was changed yet', async () => {
    const fixture = await createEngineFixture();
    fixture.world.injectFault('back-up', 'm2', { kind: 'exit', code: 5 });
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('failed');
    expect(formatExplanation(run)).toContain('"Back up the database directory" failed on m2 (step 1-back-up)');
    expect(fixture.world.sent.some((text) => text.startsWith('write'))).toBe(false);
  });

  test('pauses the run and removes its patch file if something was changed', async () => {
    const fixture = await createEngineFixture();
    fixture.world.injectFault('await-patch-consumed', 'm1', { kind: 'exit', code: 7 });
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(fixture.world.member('m1').patch).toBe(false);
    expect(formatExplanation(run)).not.toContain('No patch file');
    const notes = fixture.store.listTimeline({ run: RUN }).map(({ text }) => text);
    expect(notes).toContain('No patch file of run rtest01 remains on m1.');
  });
});

describe('verification', () => {
  test.each<[string, (fixture: EngineFixture) => void, string]>([
    [
      'an instance stopped',
      ({ world }) => void (world.member('m1').facts = { instances: { running: [] } }),
      'c1 on m1 stopped during the run',
    ],
    [
      'the LXCFS process of a container exited',
      ({ world }) =>
        void (world.member('m1').facts = { instances: { running: [{ pid: 4711, name: 'c1', lxcfs: null }] } }),
      'LXCFS exited on m1',
    ],
    [
      'snapd refreshed a member',
      ({ world }) =>
        void (world.member('m3').facts = {
          changes: [{ id: '9', status: 'Done', summary: 'Auto-refresh snap "lxd"', spawn: null }],
        }),
      'change 9',
    ],
    [
      'a patch file exists',
      ({ world }) =>
        void (world.member('m3').facts = {
          leftovers: { patchGlobal: 'x', patchLocal: false, recoveryTarball: false, lxdDebug: false },
        }),
      'patch file remains on m3',
    ],
    [
      'a member is listed as offline',
      ({ world }) => void (world.member('m3').facts = { clusterList: [{ name: 'm1', url: null, status: 'Offline' }] }),
      'm1 as offline',
    ],
  ])('pauses the run when %s', async (_name, change, text) => {
    const fixture = await createEngineFixture({
      prepare: (world) => {
        world.member('m1').facts = { instances: { running: [{ pid: 4711, name: 'c1', lxcfs: 900 }] } };
      },
    });
    fixture.world.onExec = (sent) => {
      if (sent === 'remove-patch@m3') change(fixture);
    };
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(formatExplanation(run)).toContain(text);
    expect(fixture.store.listTimeline({ run: RUN }).some(({ kind }) => kind === 'verify-failed')).toBe(true);
  });

  test('reports permanent failures and omits checks that only needed more time', async () => {
    const records = [{ member: 'm1', names: ['c1'], stopped: [], isMoving: false }];
    const fixture = await createEngineFixture({
      prepare: (world) => {
        world.member('m1').facts = { instances: { running: [{ pid: 4711, name: 'c1' }] } };
      },
    });
    fixture.world.onExec = (sent) => {
      if (sent === 'remove-patch@m3') fixture.world.member('m1').facts = { instances: { running: [] }, records };
    };
    const run = await fixture.runner.start(RUN);
    expect(formatExplanation(run)).toContain('c1 on m1 ended');
    expect(formatExplanation(run)).not.toContain('heartbeat');
  });

  test('waits at most three heartbeats, a self-refresh pause and a margin', async () => {
    const fixture = await createEngineFixture();
    fixture.world.onExec = (sent) => {
      if (sent === 'remove-patch@m3') fixture.world.member('m3').facts = { clusterList: [] };
    };
    let ready = 0;
    fixture.failpoints.arm('before-verify', () => void (ready = fixture.time.clock.nowMs()));
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(fixture.time.clock.nowMs() - ready).toBeLessThanOrEqual(109_000);
  });
});

describe('a patch that LXD consumed and rolled back', () => {
  test('is rewritten', async () => {
    const fixture = await createEngineFixture();
    fixture.world.rollBacks = 2;
    const run = await fixture.runner.start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    expect(fixture.world.member('m1').writes).toBe(3);
  });

  test('is written at most four times', async () => {
    const fixture = await createEngineFixture();
    fixture.world.rollBacks = 99;
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(fixture.world.member('m1').writes).toBe(4);
  });

  test('leads to a pause that recommends a new plan, also after a retry, which writes nothing', async () => {
    const fixture = await createEngineFixture();
    fixture.world.rollBacks = 4;
    const remediation = `a retry only repeats the wait. For a new plan, run /lxd abort ${RUN} and then /lxd recover prod`;
    expect(formatExplanation(await fixture.runner.start(RUN))).toContain(remediation);
    await fixture.runner.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' });
    expect(formatExplanation(await fixture.runner.settled(RUN))).toContain(remediation);
    expect(fixture.world.member('m1').writes).toBe(4);
  });

  test('does not lead to a new plan if the last write took effect and a member is only slow', async () => {
    const fixture = await createEngineFixture();
    fixture.world.rollBacks = 3;
    fixture.world.onExec = (sent) => {
      if (sent === 'await-patch-consumed@m1' && fixture.world.member('m1').writes === 4) {
        fixture.world.injectFault('await-ready', 'm2', { kind: 'exit', code: 7 });
      }
    };
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(formatExplanation(run)).not.toContain('a retry only repeats the wait');
  });
});
