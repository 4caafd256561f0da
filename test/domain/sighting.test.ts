/** What steps saw of members, from real plans. */
import { describe, expect, test } from 'vitest';
import { STEP_TYPES } from '../../src/lxd/steps/index.ts';
import { listStateObservations } from '../../src/domain/run/state-observation.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import type { StepRecord } from '../../src/domain/run/run.ts';
import { downgradedAll, plan, requirePlan } from '../support/planning.ts';

const BEGAN = 1_000_000;

/** Every step done, each a second long, one stage after the other. */
function done(made: Plan, change: (record: StepRecord) => StepRecord = (record) => record) {
  const steps = made.stages.flatMap(({ steps: side }, index) =>
    side.map(({ id, member }) =>
      change({
        id,
        member,
        state: 'done',
        attempts: 1,
        startedAt: BEGAN + index * 1000,
        endedAt: BEGAN + index * 1000 + 900,
        exitCode: 0,
        note: null,
        output: null,
      }),
    ),
  );
  return { plan: made, steps, startedAt: BEGAN, createdAt: BEGAN - 5000 };
}

const told = (run: ReturnType<typeof done>) =>
  listStateObservations(STEP_TYPES, run).map(
    ({ member, state, at, since }) => `${member} ${state} ${at - BEGAN} since ${since - BEGAN}`,
  );

describe('what the steps of a run saw', () => {
  const patching = requirePlan(plan(downgradedAll()));

  test('is every member ready, not before its own patch or the run began', () => {
    expect(told(done(patching))).toEqual([
      'm1 serving 3900 since 1000',
      'm2 serving 3900 since 1000',
      'm3 serving 3900 since 1000',
    ]);
  });

  test('is a member stopped, and serving again after its start', () => {
    const stopping = requirePlan(plan(downgradedAll(), { strategy: 'stop-patch-start' }));
    const start = stopping.stages.findIndex(({ steps }) => steps[0]?.call.kind === 'start') * 1000;
    const stop = stopping.stages.findIndex(({ steps }) => steps[0]?.call.kind === 'stop-not-ready') * 1000;
    const ready = stopping.stages.findIndex(({ steps }) => steps[0]?.call.kind === 'await-ready') * 1000;
    expect(told(done(stopping)).filter((line) => line.startsWith('m2'))).toEqual([
      `m2 stopped ${stop + 900} since ${stop}`,
      `m2 serving ${ready + 900} since ${start}`,
    ]);
  });

  test('is nothing where a step failed, or is done on a person’s word', () => {
    expect(told(done(patching, (record) => ({ ...record, state: 'failed' })))).toEqual([]);
    expect(told(done(patching, (record) => ({ ...record, takenBy: 'alice' })))).toEqual([]);
  });

  test('leaves open since when, where a step was sent twice', () => {
    expect(told(done(patching, (record) => ({ ...record, attempts: 2 })))[0]).toBe('m1 serving 3900 since 0');
  });
});
