/** The display names of steps and stages. */
import { expect, test } from 'vitest';
import { formatStageTitle, formatStepTitle } from '../../src/messages/plans/stages.ts';
import { downgradedAll, planAndFormat, requirePlan } from '../support/decisions/planning.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

test('a step is shown with the title of its stage, or with its id if it is not in the plan', () => {
  const drafted = requirePlan(planAndFormat(downgradedAll()));
  for (const { title, steps } of drafted.stages) {
    for (const { id } of steps) expect(formatStepTitle(drafted, id, SNAP_LXD)).toBe(title);
  }
  expect(new Set(drafted.stages.map(({ title }) => title)).size).toBeGreaterThan(2);
  expect(formatStepTitle(drafted, 'never-heard-of/m1', SNAP_LXD)).toBe('never-heard-of/m1');
});

test('a stage that was stored with a title keeps it', () => {
  const drafted = requirePlan(planAndFormat(downgradedAll()));
  const [stage] = drafted.stages;
  expect(formatStageTitle(drafted, { ...stage!, title: 'As it was called then' }, SNAP_LXD)).toBe(
    'As it was called then',
  );
});
