/**
 * Tests refresh, live SQL and healing steps under crashes and lost connections. A step is never resent without a
 * postcondition check first.
 */
import { describe, expect, test } from 'vitest';
import type { StepKind } from '../../src/domain/plan/step-kinds.ts';
import type { Strategy } from '../../src/domain/common/strategy-names.ts';
import type { Failpoint } from '../../src/engine/failpoints.ts';
import {
  arrangeTwoUpgraded,
  arrangeAllUpgraded,
  arrangeOneDowngraded,
  arrangeManuallyPatched,
  arrangeTwoReverted,
} from '../support/engine/cluster-states.ts';
import {
  createEngineFixture,
  type EngineFixture,
  type EngineFixtureOptions,
} from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';
import { sampleCases } from '../support/runner/sampling.ts';
import { RUN } from '../support/decisions/planning.ts';

const ALL_DOWNGRADED = Array(3).fill(['5.21.2', 387, 'serving']);

function createFixtureFor(
  prepare: EngineFixtureOptions['prepare'],
  strategy: Strategy | null,
  to?: string,
  healingS = 0,
): Promise<EngineFixture> {
  return createEngineFixture({
    prepare(world) {
      prepare?.(world);
      world.healingS = healingS;
    },
    ...(strategy === null ? {} : { strategy }),
    ...(to === undefined ? {} : { to }),
  });
}

const SCENARIOS = {
  'sql-live': () => createFixtureFor(arrangeTwoReverted, 'sql-live', undefined, 300),
  'align-revision --to': () => createFixtureFor(arrangeTwoUpgraded, 'align-revision', '5.21.2'),
  'planned-downgrade': () => createFixtureFor(arrangeAllUpgraded, 'planned-downgrade', '5.21.2', 300),
} as const;

/** Returns the steps that were resent to a member without a postcondition check in between. */
function findUncheckedRepeats(sent: readonly string[]): readonly string[] {
  const open = new Set<string>();
  return sent.flatMap((text) => {
    if (text.startsWith('look ')) open.delete(text.slice('look '.length));
    else if (open.has(text)) return [text];
    else open.add(text);
    return [];
  });
}

async function findStepNumber(fixture: EngineFixture, kind: StepKind, member: string): Promise<number> {
  const { steps } = await fixture.run();
  return steps.findIndex((step) => step.id.endsWith(`-${kind}`) && step.member === member) + 1;
}

const getMemberStates = ({ world }: EngineFixture): unknown =>
  world.members.map(({ build, row, daemon }) => [build, row, daemon]);

test('upgrades only the member that is on an older version', async () => {
  const fixture = await createFixtureFor(arrangeOneDowngraded, 'align-revision');
  expect((await fixture.runner.start(RUN)).state).toBe('succeeded');
  expect(fixture.world.sent.filter((text) => text.startsWith('refresh'))).toEqual(['refresh@m3']);
  expect(getMemberStates(fixture)).toEqual(Array(3).fill(['5.21.3', 402, 'serving']));
});

test('recommends a follow-up run if the nodes table is correct but the members run different LXD versions', async () => {
  const fixture = await createFixtureFor(arrangeManuallyPatched, 'sql-live');
  const ended = await fixture.runner.start(RUN);
  expect(ended.state, formatExplanation(ended)).toBe('succeeded');
  const outcomeText = fixture.store.listTimeline({ run: RUN }).findLast(({ kind }) => kind === 'run-ended')?.text;
  expect(outcomeText).toContain('not healthy yet. Version skew');
  expect(outcomeText).toMatch(/\/lxd recover prod\.$/);
});

test('pauses before any change if snapd cannot refresh a member, and continues under the same approval once it can', async () => {
  const fixture = await createFixtureFor(arrangeAllUpgraded, 'planned-downgrade', '5.21.2');
  fixture.world.member('m2').session = true;
  const before = getMemberStates(fixture);
  const paused = await fixture.runner.start(RUN);
  expect(paused.state).toBe('paused');
  expect(formatExplanation(paused)).toContain('failed on m2 (step 2-ask-snapd)');
  expect(getMemberStates(fixture)).toEqual(before);
  expect(fixture.world.sent.filter((text) => text.startsWith('refresh'))).toEqual([]);
  fixture.world.member('m2').session = false;
  await fixture.runner.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'alice' });
  expect(await fixture.runner.settled(RUN)).toMatchObject({ state: 'succeeded' });
  expect(getMemberStates(fixture)).toEqual(ALL_DOWNGRADED);
});

const STEPS: readonly (readonly [keyof typeof SCENARIOS, StepKind, string])[] = [
  ['sql-live', 'healing-off', 'm1'],
  ['sql-live', 'run-sql', 'm1'],
  ['sql-live', 'healing-back', 'm1'],
  ['align-revision --to', 'refresh', 'm2'],
  ['align-revision --to', 'run-sql', 'm1'],
  ['planned-downgrade', 'hold-refreshes', 'm2'],
  ['planned-downgrade', 'refresh', 'm3'],
  ['planned-downgrade', 'check-refreshed', 'm2'],
  ['planned-downgrade', 'write-patch', 'm1'],
  ['planned-downgrade', 'healing-back', 'm1'],
];

describe.each(sampleCases(STEPS))('%s, %s on %s', (scenario, kind, member) => {
  const stepKey = `${kind}@${member}`;

  test.each<[string, Failpoint]>([
    ['before the step was sent', 'after-intent'],
    ['after the step was sent but before its outcome was recorded', 'after-exec'],
    ['after the outcome was recorded', 'after-outcome'],
  ])('the next process completes the run after a crash %s', async (_name, failpoint) => {
    const fixture = await SCENARIOS[scenario]();
    await fixture.startAndCrashAt(failpoint, await findStepNumber(fixture, kind, member));
    const [run] = await fixture.restart().reconcile();
    expect(run?.state, formatExplanation(run)).toBe('succeeded');
    expect(getMemberStates(fixture)).toEqual(ALL_DOWNGRADED);
    expect(findUncheckedRepeats(fixture.world.sent)).toEqual([]);
    // A step that only verifies state is satisfied by its postcondition check, so it is never sent.
    const expectedSends = kind === 'check-refreshed' && failpoint === 'after-intent' ? 0 : 1;
    expect(fixture.world.sent.filter((text) => text === stepKey)).toHaveLength(expectedSends);
    expect(fixture.world.healingS).toBe((await fixture.run()).plan.healingS ?? 0);
  });

  test.each([true, false])('the run succeeds after a lost connection (step took effect: %s)', async (effect) => {
    const fixture = await SCENARIOS[scenario]();
    fixture.world.injectFault(kind, member, { kind: 'lost', effect });
    const run = await fixture.runner.start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    expect(findUncheckedRepeats(fixture.world.sent)).toEqual([]);
    expect(fixture.world.sent).toContain(`look ${stepKey}`);
  });

  test('pauses if the result cannot be determined, until an operator marks the step as done', async () => {
    const fixture = await SCENARIOS[scenario]();
    fixture.world.injectFault(kind, member, { kind: 'timed-out', effect: true });
    fixture.world.onExec = (text) => void (fixture.world.blindLook = text === `look ${stepKey}` ? 'unknown' : null);
    const paused = await fixture.runner.start(RUN);
    expect(paused.state).toBe('paused');
    expect(await fixture.steps()).toContain(`${stepKey}=unknown`);
    expect(fixture.world.sent.filter((text) => text === stepKey)).toHaveLength(1);
    fixture.world.onExec = null;
    fixture.world.blindLook = null;
    const step = paused.steps.find((one) => one.state === 'unknown')!;
    const resumeRequest = { run: RUN, verdict: 'done', step: step.id, member: step.member, by: 'console:bob' } as const;
    await fixture.runner.resume(resumeRequest);
    // Pausing removed the patch file, and it is rewritten only on an explicit retry.
    if (kind === 'write-patch') return;
    expect((await fixture.runner.settled(RUN))?.state).toBe(kind.startsWith('await-') ? 'succeeded' : 'accepted');
    expect(fixture.world.sent.filter((text) => text === stepKey)).toHaveLength(1);
  });
});

test('resends live SQL that was interrupted between two statements once it can no longer be running', async () => {
  const fixture = await SCENARIOS['sql-live']();
  fixture.world.injectFault('run-sql', 'm1', { kind: 'lost', effect: false });
  fixture.world.onExec = (text) => {
    if (text === 'run-sql@m1' && fixture.world.sent.every((one) => one !== text)) fixture.world.member('m2').row = 387;
  };
  const run = await fixture.runner.start(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  expect(fixture.world.sent.filter((text) => text === 'run-sql@m1')).toHaveLength(2);
  expect(findUncheckedRepeats(fixture.world.sent)).toEqual([]);
  expect(getMemberStates(fixture)).toEqual(ALL_DOWNGRADED);
});

test('pauses after a Lockstep update, reports that healing is disabled, and restores it after a resume', async () => {
  const fixture = await SCENARIOS['sql-live']();
  await fixture.startAndCrashAt('after-outcome', await findStepNumber(fixture, 'run-sql', 'm1'));
  const next = fixture.restart({ codeVersion: '0.2.0' });
  const [paused] = await next.reconcile();
  expect(paused).toMatchObject({ state: 'paused' });
  expect(formatExplanation(paused)).toContain('lxc config set cluster.healing_threshold 300');
  expect(fixture.world.healingS).toBe(0);
  await next.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' });
  expect((await next.settled(RUN))?.state).toBe('succeeded');
  expect(fixture.world.healingS).toBe(300);
});
