/** A run that was approved for a later moment: it begins then, after another look, or says why not. */
import { describe, expect, test } from 'vitest';
import type { Plan } from '../../src/domain/plan/plan.ts';
import { aCluster } from '../support/cluster.ts';
import { aRig, type Rig } from '../support/engine.ts';
import { NOW } from '../support/observation.ts';
import { RUN } from '../support/planning.ts';
import { whyOf } from '../support/why.ts';
import { formatRunHeadline } from '../../src/messages/cards/run.ts';

const HOUR = 3_600_000;
const STARTS = NOW + 30 * HOUR;
const later = (plan: Plan): Plan => ({ ...plan, startsAt: STARTS });

async function appointed(): Promise<Rig> {
  return aRig({ altered: later });
}

/** Its own time passes while it waits. */
async function ended(rig: Rig) {
  for (;;) {
    const run = await rig.run();
    if (run.endedAt !== null) return run;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

async function wordsBefore(rig: Rig): Promise<readonly (readonly [number, string])[]> {
  const entries = await rig.store.listTimeline({ run: RUN, kind: 'note' });
  return entries.map(({ happenedAt, text }) => [STARTS - happenedAt, text] as const);
}

test('it waits for its moment, says so an hour before, and starts', async () => {
  const rig = await appointed();
  expect((await rig.runner.start(RUN)).state).toBe('approved');
  const run = await ended(rig);
  expect(run.state).toBe('succeeded');
  expect(run.startedAt).toBeGreaterThanOrEqual(STARTS);
  expect(run.startedAt).toBeLessThan(STARTS + 60_000);
  expect(await wordsBefore(rig)).toEqual([[HOUR, `${RUN} starts at 10:40Z, within the hour.`]]);
});

test('it is no work of this process until then: nobody waits for it', async () => {
  const rig = await appointed();
  await rig.runner.start(RUN);
  await rig.runner.idle();
  expect((await rig.run()).state).toBe('approved');
  await rig.runner.stop();
});

describe('another process', () => {
  test('waits on, past the time in which it had to be approved', async () => {
    const rig = await appointed();
    rig.time.advance(5 * HOUR);
    expect((await rig.restart().reconcile()).map(({ state }) => state)).toEqual(['approved']);
    expect((await ended(rig)).state).toBe('succeeded');
  });

  test('that was off at that time says so and does not start late', async () => {
    const rig = await appointed();
    rig.time.advance(31 * HOUR);
    const [run] = await rig.restart().reconcile();
    expect([run?.state, whyOf(run)]).toEqual([
      'stale',
      expect.stringMatching(/^It was to start at \w+ .*Z, and Lockstep did not run then\. It does not start late\./),
    ]);
    expect(rig.world.sent).toEqual([]);
  });

  test('that was updated meanwhile says at once that it needs another approval', async () => {
    const rig = await appointed();
    const [run] = await rig.restart({ codeVersion: '0.2.0' }).reconcile();
    expect([run?.state, whyOf(run)]).toEqual(['stale', expect.stringContaining('this is 0.2.0')]);
  });
});

test('a window that was set anew since counts at the start', async () => {
  const rig = await appointed();
  const changeWindow = { days: ['sun'], from: '01:00', to: '01:01', timezone: 'UTC' } as const;
  const runner = rig.restart({ findCluster: () => ({ ...aCluster(), changeWindow }) });
  await runner.start(RUN);
  const run = await ended(rig);
  expect([run.state, whyOf(run)]).toEqual(['stale', expect.stringMatching(/^Cluster prod may only be changed/)]);
});

test('called off before it, it never starts', async () => {
  const rig = await appointed();
  await rig.runner.start(RUN);
  const change = { run: RUN, from: ['approved'], to: 'aborted', at: NOW, explanation: null, entries: [] } as const;
  await rig.store.changeState(change);
  await new Promise((resolve) => setTimeout(resolve, 20));
  expect((await rig.run()).startedAt).toBeNull();
});

describe('if its approval no longer counts', () => {
  const lapsed = async () => ({ shortfall: { lapsed: [], counting: 0, required: 1 }, isBreakGlass: false });

  test('a reload ends it at once, and its card gives that reason', async () => {
    const rig = await appointed();
    expect(await rig.runner.reviewScheduled()).toEqual([]);
    const [run] = await rig.restart({ checkApprovals: lapsed }).reviewScheduled();
    expect([run.state, formatRunHeadline(run)]).toEqual(['stale', 'not started, its approval no longer counts']);
  });

  test('it ends an hour before its time, instead of the reminder', async () => {
    const rig = await appointed();
    await rig.restart({ checkApprovals: lapsed }).start(RUN);
    expect(await ended(rig)).toMatchObject({ state: 'stale', endedAt: STARTS - HOUR });
    expect(await wordsBefore(rig)).toEqual([]);
  });
});

test('a reload with a change window that excludes its time ends it at once', async () => {
  const rig = await appointed();
  const changeWindow = { days: ['mon'], from: '00:00', to: '23:00', timezone: 'UTC' } as const;
  const [run] = await rig.restart({ findCluster: () => ({ ...aCluster(), changeWindow }) }).reviewScheduled();
  expect([run.state, run.explanation[0].code]).toEqual(['stale', 'outside-window']);
});
