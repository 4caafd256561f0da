import { expect, test } from 'vitest';
import { buildRunActions, findButtonAction } from '../../src/app/run/run-actions.ts';
import { formatRunNow } from '../../src/messages/cards/run-now.ts';
import type { StepState } from '../../src/domain/run/run.ts';
import { aRun } from '../support/contract/store-fixtures.ts';

function pausedRun(state: StepState) {
  const run = aRun({ state: 'paused' });
  return { ...run, steps: run.steps.map((step, index) => (index === 0 ? { ...step, state } : step)) };
}

test('a paused run has buttons for each step that needs an operator decision', () => {
  const run = pausedRun('unknown');
  const labels = buildRunActions('key', run).map(({ label }) => label);
  expect(labels).toEqual(['Retry step', 'Mark as done', 'Abort', 'Details']);
});

test('a paused run has a button to continue if no step needs an operator decision', () => {
  const run = pausedRun('done');
  const allStepsDone = { ...run, steps: run.steps.map((step) => ({ ...step, state: 'done' as const })) };
  expect(buildRunActions('key', allStepsDone).map(({ label }) => label)).toEqual([
    'Resume',
    'Mark as complete',
    'Abort',
    'Details',
  ]);
  const actions = buildRunActions('key', run);
  expect(actions.map(({ label }) => label)).toEqual(['Resume', 'Abort', 'Details']);
  const action = findButtonAction('key', run, actions[0]!.token);
  expect(action).toEqual({ kind: 'resume-retry', run: run.id, step: null, member: null });
});

test('a paused run that no retry can continue offers only to abort', () => {
  const run = pausedRun('done');
  const explanation = [{ code: 'abort-and-plan', run: run.id, cluster: run.cluster }];
  expect(buildRunActions('key', { ...run, explanation }).map(({ label }) => label)).toEqual(['Abort', 'Details']);
});

const DIED = { code: 'instances-ended', member: 'm2', ended: 1, all: 2, fate: { of: 'died', names: ['web2'] } };

test.for([
  [DIED, 'done', /^start that instance, then press Resume\. If a user has deleted it, .* Mark as complete instead/],
  [DIED, 'pending', /If a user has deleted it, press Abort instead/],
  [{ code: 'snap-change', member: 'm2', changes: ['5'] }, 'done', /on m2\. Then .* Mark as complete, because/],
] as const)('a pause that Resume may not end names a button that does: %o', ([unmet, state, advice]) => {
  const paused = aRun({ state: 'paused' });
  const explanation = [{ code: 'end-missed' }, { code: 'unmet', unmet }];
  const run = { ...paused, explanation, steps: paused.steps.map((step) => ({ ...step, state })) };
  expect(formatRunNow(run)).toMatch(advice);
  const labels = buildRunActions('key', run).map(({ label }) => label);
  expect(labels).toContain(state === 'done' ? 'Mark as complete' : 'Abort');
});
