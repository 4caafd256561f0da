import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  RUN_TRANSITIONS,
  STEP_TRANSITIONS,
  listPredecessorStates,
  transitionRun,
  transitionStep,
} from '../../src/domain/run/run-machine.ts';
import { isEnded, RUN_STATES, STEP_STATES, type RunState } from '../../src/domain/run/run.ts';

const anyRunState = fc.constantFrom(...RUN_STATES);

/**
 * Applies the legal transitions in `targets` and skips the rest. This generates every state history that can be stored.
 */
function buildHistory(targets: readonly RunState[]): readonly RunState[] {
  const history: RunState[] = ['drafted'];
  for (const target of targets) {
    const result = transitionRun(history.at(-1) ?? 'drafted', target);
    if (result.ok) history.push(result.value);
  }
  return history;
}

describe('the run state machine', () => {
  test('has transitions for every state', () => {
    expect(Object.keys(RUN_TRANSITIONS).sort()).toEqual([...RUN_STATES].sort());
    expect(Object.keys(STEP_TRANSITIONS).sort()).toEqual([...STEP_STATES].sort());
  });

  test('never starts a run that was not approved', () => {
    fc.assert(
      fc.property(fc.array(anyRunState, { maxLength: 60 }), (targets) => {
        const history = buildHistory(targets);
        const running = history.indexOf('running');
        if (running !== -1) expect(history.slice(0, running)).toContain('approved');
        const approvals = history.filter((state, index) => state === 'approved' && history[index - 1] !== state);
        expect(approvals.length).toBeLessThanOrEqual(1);
      }),
    );
  });

  test('never leaves a final state, except for a rollback', () => {
    fc.assert(
      fc.property(fc.array(anyRunState, { maxLength: 60 }), (targets) => {
        const history = buildHistory(targets);
        const ended = history.findIndex(isEnded);
        if (ended !== -1) for (const state of history.slice(ended + 1)) expect(state).toBe('rolled-back');
      }),
    );
  });

  test('can reach a final state from every state', () => {
    for (const start of RUN_STATES) {
      const reachable = new Set<RunState>([start]);
      for (const state of reachable) for (const next of RUN_TRANSITIONS[state]) reachable.add(next);
      expect([...reachable].some(isEnded), start).toBe(true);
    }
  });

  test('allows exactly the transitions in its table', () => {
    fc.assert(
      fc.property(anyRunState, anyRunState, (from, to) => {
        expect(transitionRun(from, to).ok).toBe(RUN_TRANSITIONS[from].includes(to));
        expect(listPredecessorStates(to).includes(from)).toBe(RUN_TRANSITIONS[from].includes(to));
      }),
    );
  });

  test.each([
    ['drafted', ['awaiting-approval']],
    ['awaiting-approval', ['approved', 'aborted', 'rejected', 'expired', 'stale']],
    ['approved', ['approved', 'running', 'aborted', 'expired', 'stale']],
    ['running', ['running', 'paused', 'succeeded', 'accepted', 'failed', 'aborted', 'stale']],
    ['paused', ['running', 'paused', 'accepted', 'aborted', 'stale']],
    ['succeeded', ['rolled-back']],
    ['accepted', ['rolled-back']],
    ['aborted', ['rolled-back', 'aborted']],
    ['failed', []],
    ['rolled-back', []],
    ['rejected', []],
    ['expired', []],
    ['superseded', []],
    ['stale', []],
  ] as const)('allows a run to go from %s to %j', (from, next) => {
    expect(RUN_STATES.filter((to) => transitionRun(from, to).ok)).toEqual(next);
  });

  test('returns the rejected transition as an error', () => {
    expect(transitionRun('failed', 'running')).toEqual({ ok: false, error: { from: 'failed', to: 'running' } });
    expect(transitionStep('done', 'failed')).toEqual({ ok: false, error: { from: 'done', to: 'failed' } });
    expect(transitionRun('approved', 'running')).toEqual({ ok: true, value: 'running' });
    expect(transitionStep('pending', 'started')).toEqual({ ok: true, value: 'started' });
  });

  test.each([
    ['pending', ['started']],
    ['started', ['started', 'done', 'failed', 'unknown']],
    ['unknown', ['started', 'done', 'failed', 'unknown']],
    ['failed', ['started', 'done']],
    ['done', ['started']],
  ] as const)('allows a step to go from %s to %j', (from, next) => {
    expect(STEP_STATES.filter((to) => transitionStep(from, to).ok)).toEqual(next);
  });

  test('allows a pending step only to start', () => {
    for (const to of STEP_STATES) expect(transitionStep('pending', to).ok).toBe(to === 'started');
  });

  test('never returns a step to pending', () => {
    for (const from of STEP_STATES) expect(transitionStep(from, 'pending').ok).toBe(false);
  });
});
