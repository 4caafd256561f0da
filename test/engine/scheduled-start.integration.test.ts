/** Tests scheduled runs. A run starts at its scheduled time after a new probe, or reports why it cannot. */
import { describe, expect, test } from 'vitest';
import { requireRunId } from '../../src/domain/common/ids.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import { findBlockingRun } from '../../src/domain/run/run.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { NOW } from '../support/observation/observation.ts';
import { RUN } from '../support/decisions/planning.ts';
import { formatExplanation } from '../support/engine/explanation.ts';
import { formatRunHeadline } from '../../src/messages/cards/run.ts';

const HOUR = 3_600_000;
const STARTS_AT = NOW + 30 * HOUR;
const scheduleLater = (plan: Plan): Plan => ({ ...plan, startsAt: STARTS_AT });

async function createScheduledFixture(): Promise<EngineFixture> {
  return createEngineFixture({ altered: scheduleLater });
}

/** Polls until the run has ended. The fake clock advances on its own while the runner sleeps. */
async function waitForEnd(fixture: EngineFixture) {
  for (;;) {
    const run = await fixture.run();
    if (run.endedAt !== null) return run;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

async function listReminders(fixture: EngineFixture): Promise<readonly (readonly [number, string])[]> {
  const entries = fixture.store.listTimeline({ run: RUN, kind: 'note' });
  return entries.map(({ happenedAt, text }) => [STARTS_AT - happenedAt, text] as const);
}

test('a scheduled run posts a reminder an hour ahead and starts on time', async () => {
  const fixture = await createScheduledFixture();
  expect((await fixture.runner.start(RUN)).state).toBe('approved');
  const run = await waitForEnd(fixture);
  expect(run.state).toBe('succeeded');
  expect(run.startedAt).toBeGreaterThanOrEqual(STARTS_AT);
  expect(run.startedAt).toBeLessThan(STARTS_AT + 60_000);
  expect(await listReminders(fixture)).toEqual([[HOUR, `Run ${RUN} starts within the hour, at 10:40 UTC.`]]);
});

test('a scheduled run does not keep the runner busy before its start time', async () => {
  const fixture = await createScheduledFixture();
  await fixture.runner.start(RUN);
  await fixture.runner.idle();
  expect((await fixture.run()).state).toBe('approved');
  await fixture.runner.stop();
});

describe('after other work, a scheduled run', () => {
  const URGENT = requireRunId('rurgent');

  test('does not start while that run is open', async () => {
    const fixture = await createScheduledFixture();
    await fixture.draft({ run: URGENT });
    await fixture.runner.start(RUN);
    const run = await waitForEnd(fixture);
    expect([run.state, formatExplanation(run)]).toEqual([
      'stale',
      expect.stringContaining(`Run ${URGENT} had not ended`),
    ]);
    expect(fixture.world.sent).toEqual([]);
  });

  test('does not start if that run has changed what it relies on', async () => {
    const fixture = await createScheduledFixture();
    await fixture.draft({ run: URGENT });
    expect((await fixture.runner.start(URGENT)).state).toBe('succeeded');
    await fixture.runner.start(RUN);
    expect(await waitForEnd(fixture)).toMatchObject({ state: 'stale', startedAt: null });
  });
});

test.for([
  ['a restart', { type: 'restart' }, false],
  ['a recovery', {}, false],
  ['a second upgrade', { type: 'upgrade' }, true],
  ['a second scheduled run', { type: 'restart', isScheduled: true }, true],
  ['a restart once it is due', { type: 'restart', at: STARTS_AT }, true],
] as const)('whether a scheduled upgrade blocks %s', ([, request, isBlocked]) => {
  const run = { id: 'r000001', state: 'approved', strategy: 'upgrade', plan: { startsAt: STARTS_AT } };
  expect(findBlockingRun([run], { isScheduled: false, at: NOW, ...request })).toBe(isBlocked ? run : null);
});

describe('after a restart, a scheduled run', () => {
  test('stays scheduled even though its approval deadline has passed', async () => {
    const fixture = await createScheduledFixture();
    fixture.time.advance(5 * HOUR);
    expect((await fixture.restart().reconcile()).map(({ state }) => state)).toEqual(['approved']);
    expect((await waitForEnd(fixture)).state).toBe('succeeded');
  });

  test('becomes stale instead of starting late if Lockstep was down at the start time', async () => {
    const fixture = await createScheduledFixture();
    fixture.time.advance(31 * HOUR);
    const [run] = await fixture.restart().reconcile();
    expect([run?.state, formatExplanation(run)]).toEqual([
      'stale',
      expect.stringMatching(/^Lockstep was not running .*Tue 24 Nov 10:40 UTC.*will not start late/),
    ]);
    expect(fixture.world.sent).toEqual([]);
  });

  test('becomes stale immediately if Lockstep was updated', async () => {
    const fixture = await createScheduledFixture();
    const [run] = await fixture.restart({ codeVersion: '0.2.0' }).reconcile();
    expect([run?.state, formatExplanation(run)]).toEqual(['stale', expect.stringContaining('this is Lockstep 0.2.0')]);
  });
});

test('a maintenance window that was modified after the approval applies at the start time', async () => {
  const fixture = await createScheduledFixture();
  const changeWindow = { days: ['sun'], from: '01:00', to: '01:01', timezone: 'UTC' } as const;
  const runner = fixture.restart({ findCluster: () => ({ ...aCluster(), changeWindow }) });
  await runner.start(RUN);
  const run = await waitForEnd(fixture);
  expect([run.state, formatExplanation(run)]).toEqual([
    'stale',
    expect.stringMatching(/^Changes to cluster prod are allowed only/),
  ]);
});

test('a scheduled run that was aborted never starts', async () => {
  const fixture = await createScheduledFixture();
  await fixture.runner.start(RUN);
  const change = { run: RUN, from: ['approved'], to: 'aborted', at: NOW, explanation: null, entries: [] } as const;
  await fixture.store.changeState(change);
  await new Promise((resolve) => setTimeout(resolve, 20));
  expect((await fixture.run()).startedAt).toBeNull();
});

describe('a scheduled run whose approval is no longer valid', () => {
  const invalidApprovals = async () => ({ shortfall: { lapsed: [], counting: 0, required: 1 }, isBreakGlass: false });

  test('ends immediately on reload, and its card shows the reason', async () => {
    const fixture = await createScheduledFixture();
    expect(await fixture.runner.reviewScheduled()).toEqual([]);
    const [run] = await fixture.restart({ checkApprovals: invalidApprovals }).reviewScheduled();
    expect([run.state, formatRunHeadline(run)]).toEqual([
      'stale',
      expect.stringMatching(/canceled, .*approval is no longer valid/),
    ]);
  });

  test('says so in advance, and ends an hour before its start time instead of posting the reminder', async () => {
    const fixture = await createScheduledFixture();
    await fixture.restart({ checkApprovals: invalidApprovals }).start(RUN);
    expect(await waitForEnd(fixture)).toMatchObject({ state: 'stale', endedAt: STARTS_AT - HOUR });
    expect(await listReminders(fixture)).toEqual([[expect.any(Number), expect.stringMatching(/will not start/)]]);
  });
});

test('a reload ends a scheduled run immediately if the new maintenance window excludes its start time', async () => {
  const fixture = await createScheduledFixture();
  const changeWindow = { days: ['mon'], from: '00:00', to: '23:00', timezone: 'UTC' } as const;
  const [run] = await fixture.restart({ findCluster: () => ({ ...aCluster(), changeWindow }) }).reviewScheduled();
  expect([run.state, run.explanation[0].code]).toEqual(['stale', 'outside-window']);
});
