/** Tests the member states that are derived from completed steps, using real plans. */
import { describe, expect, test } from 'vitest';
import { listStateObservations } from '../../src/domain/run/state-observation.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import type { StepRecord } from '../../src/domain/run/run.ts';
import { downgradedAll, planAndFormat, requirePlan } from '../support/decisions/planning.ts';

const STARTED_AT = 1_000_000;

/** Builds a run in which all steps are done. Stages start one second apart, and each step takes 900 ms. */
function completedRun(recoveryPlan: Plan, change: (record: StepRecord) => StepRecord = (record) => record) {
  const steps = recoveryPlan.stages.flatMap(({ steps: stageSteps }, index) =>
    stageSteps.map(({ id, member }) =>
      change({
        id,
        member,
        state: 'done',
        attempts: 1,
        startedAt: STARTED_AT + index * 1000,
        endedAt: STARTED_AT + index * 1000 + 900,
        exitCode: 0,
        note: null,
        output: null,
      }),
    ),
  );
  return { plan: recoveryPlan, steps, startedAt: STARTED_AT, createdAt: STARTED_AT - 5000 };
}

const formatStates = (run: ReturnType<typeof completedRun>) =>
  listStateObservations(run).map(
    ({ member, state, at, since }) => `${member} ${state} ${at - STARTED_AT} since ${since - STARTED_AT}`,
  );

describe('the member states derived from a run', () => {
  const patching = requirePlan(planAndFormat(downgradedAll()));

  test('show each member as online, no earlier than the start of its patch step', () => {
    expect(formatStates(completedRun(patching))).toEqual([
      'm1 serving 3900 since 1000',
      'm2 serving 3900 since 1000',
      'm3 serving 3900 since 1000',
    ]);
  });

  test('show a member as stopped, then as online after its start step', () => {
    const stopping = requirePlan(planAndFormat(downgradedAll(), { strategy: 'stop-patch-start' }));
    const start = stopping.stages.findIndex(({ steps }) => steps[0]?.call.kind === 'start') * 1000;
    const stop = stopping.stages.findIndex(({ steps }) => steps[0]?.call.kind === 'stop-not-ready') * 1000;
    const ready = stopping.stages.findIndex(({ steps }) => steps[0]?.call.kind === 'await-ready') * 1000;
    expect(formatStates(completedRun(stopping)).filter((line) => line.startsWith('m2'))).toEqual([
      `m2 stopped ${stop + 900} since ${stop}`,
      `m2 serving ${ready + 900} since ${start}`,
    ]);
  });

  test('exclude steps that failed or were manually marked as done', () => {
    expect(formatStates(completedRun(patching, (record) => ({ ...record, state: 'failed' })))).toEqual([]);
    expect(formatStates(completedRun(patching, (record) => ({ ...record, takenBy: 'alice' })))).toEqual([]);
  });

  test('use the start of the run as the earliest time if a step was sent twice', () => {
    expect(formatStates(completedRun(patching, (record) => ({ ...record, attempts: 2 })))[0]).toBe(
      'm1 serving 3900 since 0',
    );
  });
});
