/** Tests which manual overrides require an approver and how they are reported. */
import { expect, test } from 'vitest';
import { listManualOverrides, requiresApprover } from '../../src/domain/run/manual-override.ts';
import { createRun } from '../../src/domain/run/new-run.ts';
import type { Run, StepState } from '../../src/domain/run/run.ts';
import { downgradedAll, planAndFormat, requirePlan, RUN } from '../support/decisions/planning.ts';
import { formatRunEvents } from '../../src/messages/runs/run.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const PLAN = requirePlan(planAndFormat(downgradedAll(), { strategy: 'stop-patch-start', run: RUN }));

/** Builds a paused run in which every step is done except those whose ID ends with `stepSuffix`. */
function pausedRun(stepSuffix: string, state: StepState = 'unknown', takenBy?: string): Run {
  const compiled = PLAN.stages.flatMap(({ steps }) => steps.map(({ id, member }) => ({ id, member, text: 'true' })));
  const request = { requestedBy: 'console:alice', requesterDescribedAs: 'alice', reason: null, createdAt: 0 };
  const run = createRun({ id: RUN, plan: PLAN, compiled, ...request, expiresMs: 1, codeVersion: '1' });
  const override = takenBy === undefined ? {} : { takenBy };
  const steps = run.steps.map((step) =>
    step.id.endsWith(stepSuffix) ? { ...step, state, ...override } : { ...step, state: 'done' as const },
  );
  return { ...run, state: 'paused', steps };
}

const DONE = { verdict: 'done', step: null, member: null } as const;

test.each([
  ['-stop-not-ready', true],
  ['-backup', true],
  ['-write-patch', true],
  ['-start', true],
  ['-await-ready', false],
  ['the verification (no step is open)', true],
])('marking %s as done requires an approver: %s; a retry never does', (stepSuffix, expected) => {
  expect(requiresApprover(pausedRun(stepSuffix), DONE)).toBe(expected);
  expect(requiresApprover(pausedRun(stepSuffix), { ...DONE, verdict: 'retry' })).toBe(false);
});

test('lists steps that were marked as done, except those that verification checks again', () => {
  expect(listManualOverrides(pausedRun('-await-ready', 'done', 'bob'))).toEqual([]);
  expect(listManualOverrides(pausedRun('-write-patch', 'done'))).toEqual([]);
  const [markedDone, ...others] = listManualOverrides(pausedRun('-write-patch', 'done', 'bob'));
  expect(formatRunEvents([markedDone!], SNAP_LXD)).toMatch(/by bob, not verified.*: \d-write-patch on m1, .+ on m3\.$/);
  expect(others).toEqual([]);
});
