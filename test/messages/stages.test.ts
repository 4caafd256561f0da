/** How a step is called where people read of it. */
import { expect, test } from 'vitest';
import { formatStageTitle, formatStepTitle } from '../../src/messages/plans/stages.ts';
import { downgradedAll, plan, requirePlan } from '../support/planning.ts';

test('a step is called by the title of its stage, and by its id where the plan has no such step', () => {
  const drafted = requirePlan(plan(downgradedAll()));
  for (const { title, steps } of drafted.stages) {
    for (const { id } of steps) expect(formatStepTitle(drafted, id)).toBe(title);
  }
  expect(new Set(drafted.stages.map(({ title }) => title)).size).toBeGreaterThan(2);
  expect(formatStepTitle(drafted, 'never-heard-of/m1')).toBe('never-heard-of/m1');
});

test('a stage that was stored with a title keeps it', () => {
  const drafted = requirePlan(plan(downgradedAll()));
  const [stage] = drafted.stages;
  expect(formatStageTitle(drafted, { ...stage!, title: 'As it was called then' })).toBe('As it was called then');
});
