/** Tests which steps of a run need an operator decision, and which decisions apply to a run. */
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import {
  isEnded,
  listOpenSteps,
  RUN_STATES,
  acceptsDecision,
  type StepRecord,
  type StepState,
} from '../../src/domain/run/run.ts';

type Step = readonly [id: string, member: string, state: StepState];

function withSteps(...steps: readonly Step[]): { readonly steps: readonly StepRecord[] } {
  const blank = { attempts: 1, startedAt: null, endedAt: null, exitCode: null, note: null, output: null };
  return { steps: steps.map(([id, member, state]) => ({ ...blank, id, member: requireMemberName(member), state })) };
}

test('treats nine run states as final', () => {
  expect(RUN_STATES.filter(isEnded)).toEqual([
    'succeeded',
    'accepted',
    'failed',
    'rolled-back',
    'aborted',
    'rejected',
    'expired',
    'superseded',
    'stale',
  ]);
  expect(RUN_STATES.filter((state) => !isEnded(state))).toEqual([
    'drafted',
    'awaiting-approval',
    'approved',
    'running',
    'paused',
  ]);
});

test('lists failed, unknown and started steps as open, in run order', () => {
  const run = withSteps(
    ['1-back-up', 'm1', 'done'],
    ['1-back-up', 'm2', 'started'],
    ['2-start', 'm1', 'unknown'],
    ['2-start', 'm2', 'failed'],
    ['3-await-ready', 'm1', 'pending'],
  );
  expect(listOpenSteps(run).map(({ id, member }) => `${id} ${member}`)).toEqual([
    '1-back-up m2',
    '2-start m1',
    '2-start m2',
  ]);
});

describe('an operator decision', () => {
  const oneOpen = () =>
    withSteps(['1-back-up', 'm1', 'done'], ['1-back-up', 'm2', 'failed'], ['2-start', 'm1', 'pending']);
  const noneOpen = () => withSteps(['1-back-up', 'm1', 'done'], ['2-start', 'm1', 'pending']);
  const allDone = () => withSteps(['1-back-up', 'm1', 'done'], ['2-start', 'm1', 'done']);
  const m1 = 'm1';
  const m2 = 'm2';

  test.each([
    ['applies to the named step if it is open', oneOpen, '1-back-up', null, true],
    ['applies to the named step on the named member', oneOpen, '1-back-up', m2, true],
    ['does not apply if the named step is open only on another member', oneOpen, '1-back-up', m1, false],
    ['does not apply to a step that never started', oneOpen, '2-start', null, false],
    ['does not apply to a step that is done', noneOpen, '1-back-up', null, false],
    ['does not apply to a step that is not in the run', oneOpen, '9-none', null, false],
  ] as const)('%s', (_, run, step, name, expected) => {
    const member = name === null ? null : requireMemberName(name);
    for (const verdict of ['retry', 'done'] as const)
      expect(acceptsDecision(run(), { verdict, step, member })).toBe(expected);
  });

  test('to retry always applies if it names no step', () => {
    for (const run of [oneOpen(), noneOpen(), allDone()]) {
      expect(acceptsDecision(run, { verdict: 'retry', step: null, member: null })).toBe(true);
    }
  });

  test('to mark as done, without a step, applies if a step is open or all steps are done', () => {
    const done = { verdict: 'done', step: null, member: null } as const;
    expect(acceptsDecision(oneOpen(), done)).toBe(true);
    expect(acceptsDecision(allDone(), done)).toBe(true);
    expect(acceptsDecision(noneOpen(), done)).toBe(false);
  });

  test('to mark as done, without a step, applies if only the cleanup after verification is left', () => {
    const run = withSteps(['1-install-staged', 'm1', 'done'], ['2-tidy-upgrade', 'm1', 'pending']);
    const call = { kind: 'tidy-upgrade', revision: '39480', waitS: 1 } as const;
    const step = {
      id: '2-tidy-upgrade',
      member: requireMemberName(m1),
      call,
      effect: 'idempotent',
      timeoutMs: 1,
    } as const;
    const done = { verdict: 'done', step: null, member: null } as const;
    expect(acceptsDecision({ ...run, plan: { stages: [{ steps: [step], after: 'verify' }] } }, done)).toBe(true);
  });
});
