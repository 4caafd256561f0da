import { describe, expect, test } from 'vitest';
import type { StepKind } from '../../src/domain/plan/step-kinds.ts';
import { listAffectedMembers } from '../../src/domain/run/steps.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';
import type { DaemonState } from '../support/observation/observation-spec.ts';
import { RUN } from '../support/decisions/planning.ts';

/**
 * The step types of `patch-in-place` and `stop-patch-start`, each with the initial daemon state and a member on which
 * it runs.
 */
const STEPS: readonly (readonly [DaemonState, StepKind, string])[] = [
  ['crash-looping', 'back-up', 'm2'],
  ['crash-looping', 'write-patch', 'm1'],
  ['crash-looping', 'await-patch-consumed', 'm1'],
  ['crash-looping', 'await-ready', 'm3'],
  ['crash-looping', 'remove-patch', 'm2'],
  ['stopped', 'hold-refreshes', 'm2'],
  ['stopped', 'stop-not-ready', 'm1'],
  ['stopped', 'write-patch', 'm3'],
  ['stopped', 'start', 'm3'],
  ['stopped', 'release-hold', 'm2'],
];

/** Step types whose postcondition is false until the step has run. */
const INITIALLY_UNMET: ReadonlySet<StepKind> = new Set([
  'back-up',
  'write-patch',
  'await-ready',
  'hold-refreshes',
  'start',
]);

function createFixtureFor(daemon: DaemonState): Promise<EngineFixture> {
  return createEngineFixture({
    daemon,
    prepare: (world) => {
      if (daemon === 'stopped') world.member('m2').held = false;
    },
  });
}

describe.each(STEPS)('on %s members, when the result of %s on %s is lost', (daemon, kind, member) => {
  const stepKey = `${kind}@${member}`;

  test('checks the postcondition and counts the step as done if it holds', async () => {
    const { runner, world, run, time } = await createFixtureFor(daemon);
    world.injectFault(kind, member, { kind: 'lost', effect: true });
    const startMs = time.clock.nowMs();
    const finished = await runner.start(RUN);
    expect(finished.state, formatExplanation(finished)).toBe('succeeded');
    expect(world.sent).toContain(`look ${stepKey}`);
    const step = (await run()).plan.stages.flatMap(({ steps }) => steps).find(({ call }) => call.kind === kind)!;
    // A stop that is still running could kill a daemon started later, so its check is trusted only after the step's
    // timeout.
    if (kind.startsWith('stop-')) expect(time.clock.nowMs() - startMs).toBeGreaterThanOrEqual(step.timeoutMs);
    // The fake cluster's postcondition check cannot see a backup, so a backup may be sent again.
    if (kind !== 'back-up') expect(world.sent.filter((text) => text === stepKey)).toHaveLength(1);
  });

  test('pauses without resending the step if the check is inconclusive', async () => {
    const { runner, world, steps } = await createFixtureFor(daemon);
    world.injectFault(kind, member, { kind: 'lost', effect: true });
    world.blindLook = 'unknown';
    const paused = await runner.start(RUN);
    expect(paused.state).toBe('paused');
    expect(formatExplanation(paused)).toContain(`/lxd resume ${RUN}`);
    expect(await steps()).toContain(`${stepKey}=unknown`);
    // Pausing removes the run's patch file, which repeats `remove-patch`. No other step is sent twice.
    if (kind !== 'remove-patch') expect(world.sent.filter((text) => text === stepKey)).toHaveLength(1);
  });
});

test.each(STEPS.filter(([, kind]) => INITIALLY_UNMET.has(kind)))(
  'on %s members, resends %s on %s after its timeout if the result was lost and the check shows no effect',
  async (daemon, kind, member) => {
    const stepKey = `${kind}@${member}`;
    const { runner, world, run, time } = await createFixtureFor(daemon);
    const sentAt: number[] = [];
    world.onExec = (sent) => {
      if (sent === stepKey) sentAt.push(time.clock.nowMs());
    };
    world.injectFault(kind, member, { kind: 'timed-out', effect: false });
    const finished = await runner.start(RUN);
    expect(finished.state, formatExplanation(finished)).toBe('succeeded');
    const order = world.sent.filter((text) => text.endsWith(stepKey));
    expect(order.slice(0, 2)).toEqual([stepKey, `look ${stepKey}`]);
    const step = (await run()).plan.stages.flatMap(({ steps }) => steps).find(({ call }) => call.kind === kind)!;
    const [first = 0, second = 0] = sentAt;
    // Only a read-only step may overlap with its previous attempt.
    if (step.effect !== 'read') expect(second - first).toBeGreaterThanOrEqual(step.timeoutMs);
  },
);

describe('step attempts', () => {
  test('stop after three attempts that are known to have had no effect', async () => {
    const { runner, world } = await createEngineFixture();
    const lostFault = { kind: 'lost', effect: false } as const;
    world.injectFault('write-patch', 'm1', lostFault, lostFault, lostFault, lostFault);
    const run = await runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(world.sent.filter((text) => text === 'write-patch@m1')).toHaveLength(3);
    expect(run.steps.find(({ id }) => id === '2-write-patch')).toMatchObject({ state: 'failed', attempts: 3 });
  });

  test('of a read-only step stop after three consecutive failures', async () => {
    const { runner, world } = await createEngineFixture();
    const lostFault = { kind: 'lost', effect: false };
    world.rollBacks = 1;
    world.injectFault('await-ready', 'm2', lostFault, lostFault, lostFault, lostFault);
    await runner.start(RUN);
    const untilNextWrite = world.sent.slice(0, world.sent.lastIndexOf('write-patch@m1'));
    expect(untilNextWrite.filter((text) => text === 'await-ready@m2')).toHaveLength(3);
  });

  test('of a read-only step are not used up by the waits for earlier patches', async () => {
    const { runner, world } = await createEngineFixture();
    world.rollBacks = 2;
    world.onExec = (sent) => {
      if (sent === 'write-patch@m1' && world.member('m1').writes === 2) {
        world.injectFault('await-patch-consumed', 'm1', { kind: 'unreachable' });
      }
    };
    const run = await runner.start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
  });

  test('continue without a check if the connection failed, because nothing was sent', async () => {
    const { runner, world } = await createEngineFixture();
    world.injectFault('write-patch', 'm1', { kind: 'unreachable' });
    expect((await runner.start(RUN)).state).toBe('succeeded');
    expect(world.sent.filter((text) => text.endsWith('write-patch@m1'))).toEqual(['write-patch@m1', 'write-patch@m1']);
  });

  test('stop immediately and report the cause if sudo denies access', async () => {
    const { runner, world } = await createEngineFixture();
    world.injectFault('write-patch', 'm1', { kind: 'exit', code: 1, stderr: 'sudo: a password is required\n' });
    const run = await runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(formatExplanation(run)).toMatch(/sudo was denied.*not sent/);
    expect(world.sent.filter((text) => text === 'write-patch@m1')).toHaveLength(1);
  });

  test.each([
    ['change nothing if none was sent', [], false],
    [
      'may have changed the member if one was sent before sudo denied the next',
      [{ kind: 'lost', effect: false }],
      true,
    ],
  ])('%s', async (_name, earlier, isAffected) => {
    const { runner, world } = await createEngineFixture();
    const denied = { kind: 'exit', code: 1, stderr: 'sudo: a password is required\n' };
    world.injectFault('write-patch', 'm1', ...earlier, denied);
    const run = await runner.start(RUN);
    expect(formatExplanation(run)).toContain('sudo was denied');
    expect(listAffectedMembers(run, 'write-patch').includes('m1')).toBe(isAffected);
  });

  test("that hit the script's own timeout count as unknown, not as failed", async () => {
    const { runner, world } = await createEngineFixture();
    world.injectFault('await-ready', 'm2', { kind: 'exit', code: 124 });
    expect((await runner.start(RUN)).state).toBe('succeeded');
    expect(world.sent).toContain('look await-ready@m2');
  });
});
