import { expect, test } from 'vitest';
import { buildRunActions, findButtonAction } from '../../src/app/run/run-actions.ts';
import type { StepState } from '../../src/domain/run/run.ts';
import { aRun } from '../contract/store-fixtures.ts';

function paused(state: StepState) {
  const run = aRun({ state: 'paused' });
  return { ...run, steps: run.steps.map((step, index) => (index === 0 ? { ...step, state } : step)) };
}

test('a paused run has a button for each step that waits for a verdict', () => {
  const run = paused('unknown');
  const labels = buildRunActions('key', run).map(({ label }) => label);
  expect(labels).toEqual(['Try step 1 again', 'Step 1 is done', 'Stop here', 'Details']);
});

test('a paused run in which no step waits for a verdict has a button to go on', () => {
  const run = paused('done');
  const open = { ...run, steps: run.steps.map((step) => ({ ...step, state: 'done' as const })) };
  expect(buildRunActions('key', open).map(({ label }) => label)).toEqual([
    'Go on',
    'Accept as it is',
    'Stop here',
    'Details',
  ]);
  const actions = buildRunActions('key', run);
  expect(actions.map(({ label }) => label)).toEqual(['Go on', 'Stop here', 'Details']);
  const meaning = findButtonAction('key', run, actions[0]!.token);
  expect(meaning).toEqual({ kind: 'resume-retry', run: run.id, step: null, member: null });
});
