/** Which of a person's words weigh, and how they are told. */
import { expect, test } from 'vitest';
import { STEP_TYPES } from '../../src/lxd/steps/index.ts';
import { listManualOverrides, requiresApprover } from '../../src/domain/run/manual-override.ts';
import { createRun } from '../../src/domain/run/new-run.ts';
import type { Run, StepState } from '../../src/domain/run/run.ts';
import { downgradedAll, plan, requirePlan, RUN } from '../support/planning.ts';
import { formatRunEvents } from '../../src/messages/runs/run.ts';

const PLAN = requirePlan(plan(downgradedAll(), { strategy: 'stop-patch-start', run: RUN }));

/** Everything is done but for the steps whose id ends so. */
function paused(open: string, state: StepState = 'unknown', takenBy?: string): Run {
  const compiled = PLAN.stages.flatMap(({ steps }) => steps.map(({ id, member }) => ({ id, member, text: 'true' })));
  const asked = { requestedBy: 'console:alice', requesterDescribedAs: 'alice', reason: null, createdAt: 0 };
  const run = createRun({ id: RUN, plan: PLAN, compiled, ...asked, expiresMs: 1, codeVersion: '1' });
  const word = takenBy === undefined ? {} : { takenBy };
  const steps = run.steps.map((step) =>
    step.id.endsWith(open) ? { ...step, state, ...word } : { ...step, state: 'done' as const },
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
  ['nothing, so it is about the verification', true],
])('a word for %s weighs: %s; sending again never does', (open, expected) => {
  expect(requiresApprover(STEP_TYPES, paused(open), DONE)).toBe(expected);
  expect(requiresApprover(STEP_TYPES, paused(open), { ...DONE, verdict: 'retry' })).toBe(false);
});

test('what stands on a word is named, but for what the verification asks for again', () => {
  expect(listManualOverrides(STEP_TYPES, paused('-await-ready', 'done', 'bob'))).toEqual([]);
  expect(listManualOverrides(STEP_TYPES, paused('-write-patch', 'done'))).toEqual([]);
  const [vouched, ...others] = listManualOverrides(STEP_TYPES, paused('-write-patch', 'done', 'bob'));
  expect(formatRunEvents([vouched!])).toMatch(
    /^Done on the word of bob, not seen by Lockstep: \d-write-patch on m1, .+ on m3\.$/,
  );
  expect(others).toEqual([]);
});
