import { describe, expect, test } from 'vitest';
import type { Run, StepRecord } from '../../src/domain/run/run.ts';
import { aRun } from '../contract/store-fixtures.ts';
import { chooseButton } from './buttons.ts';
import { type ObservedMember, type ObservedCluster, STORE_BLOCK, TIMED_STORE_BLOCK } from './backend.ts';
import { findFalseClaims, findFinalStateProblems, findAbortLeftovers } from './outcome-checks.ts';
import { SITUATIONS } from './situations.ts';
import { textExplanation } from '../support/explanation.ts';

const [PATCH] = SITUATIONS;
const RECOVERED: ObservedMember = {
  name: 'm1',
  serves: true,
  runs: true,
  revision: 'low',
  held: true,
  hasPatch: false,
  left: [],
};

function observed(changes: Partial<ObservedMember> = {}, more: Partial<ObservedCluster> = {}): ObservedCluster {
  const members = [{ ...RECOVERED, ...changes }];
  return {
    members,
    rows: [],
    harm: [],
    holds: [],
    healing: null,
    revisions: { higher: 'high', lower: 'low' },
    ...more,
  };
}

describe('the final state check', () => {
  test('accepts a recovered cluster', () => {
    expect(findFinalStateProblems(observed(), PATCH!)).toEqual([]);
  });

  test.each([
    ['a member that is not online', observed({ serves: false }), 'm1 is not online'],
    ['an unexpected revision', observed({ revision: 'high' }), 'm1 is on high, not on low'],
    ['a file left behind', observed({ left: ['x/patch.global.sql'] }), 'x/patch.global.sql is left on m1'],
    ['a row that does not match the binary', observed({}, { rows: ['m1 has row 1'] }), 'm1 has row 1'],
    ['a changed refresh hold', observed({}, { holds: ['the hold on m1 is true'] }), 'the hold on m1 is true'],
  ])('reports %s', (_what, state, problem) => {
    expect(findFinalStateProblems(state, PATCH!)).toEqual([problem]);
  });
});

test('reports a healing threshold that was not restored', () => {
  const situation = SITUATIONS.find(({ healing }) => healing !== undefined)!;
  expect(findFinalStateProblems(observed({}, { healing: '300' }), situation)).toEqual([]);
  expect(findFinalStateProblems(observed({}, { healing: '0' }), situation)).toEqual(['healing is 0, not 300']);
});

function paused(explanation: string, open: Partial<StepRecord> | null = null): Run {
  const run = aRun();
  const steps = run.steps.map((step, index) => (index === 0 && open !== null ? { ...step, ...open } : step));
  return { ...run, state: 'paused', explanation: textExplanation(explanation), steps };
}

describe('the explanation check', () => {
  const run = aRun();
  const next = `Next: /lxd resume ${run.id} retry`;
  const evidence = { sight: observed(), executed: [], kills: 4 };

  test('accepts an accurate explanation', () => {
    const text = `Lockstep stopped 3 times in the middle of it. No patch file of ${run.id} is left on m1. ${next}`;
    expect(findFalseClaims(paused(text), evidence)).toEqual([]);
  });

  test.each([
    [
      'the patch file was removed',
      'No patch file of r1 is left on m1.',
      { ...evidence, sight: observed({ hasPatch: true }) },
    ],
    ['too many crashes', 'Lockstep stopped 3 times in the middle.', { ...evidence, kills: 2 }],
    ['all steps are done', 'Every step was done.', evidence],
    ['nothing was changed', 'Nothing was changed.', { ...evidence, executed: ['4-write-patch@m1'] }],
    [
      'refreshes are still held',
      'Refreshes are still held by this run on m1: x',
      { ...evidence, sight: observed({ held: false }) },
    ],
    ['the cluster is still locked', 'Other Lockstep installations are kept out until 5.', evidence],
  ])('detects a false claim: %s', (_what, text, state) => {
    expect(findFalseClaims(paused(`${text} ${next}`), state)).toEqual([expect.stringContaining('false claim: ')]);
  });

  test('reports an explanation with no next step and no checkable claim', () => {
    expect(findFalseClaims(paused('Something happened.'), evidence)).toHaveLength(2);
  });
});

describe('the button choice', () => {
  test('aborts on request, and continues if no step is open', () => {
    expect(chooseButton(paused(''), 'abort', observed())).toBe('Stop here');
    expect(chooseButton(paused(''), 'retry', observed())).toBe('Go on');
    expect(chooseButton(paused(''), 'done', observed())).toBe('Go on');
  });

  test('retries instead of marking a step as done if its effect is not visible', () => {
    const run = paused('', { state: 'unknown' });
    expect(chooseButton(run, 'retry', observed())).toBe('Try step 1 again');
    expect(chooseButton(run, 'done', { ...observed(), members: [] })).toBe('Try step 1 again');
  });
});

test.each([
  [TIMED_STORE_BLOCK, 'high', []],
  [TIMED_STORE_BLOCK, 'low', [`${TIMED_STORE_BLOCK} is left on m1`]],
  [STORE_BLOCK, 'high', [`${STORE_BLOCK} is left on m1`]],
])('checks leftovers after an abort: %s, with another member on revision %s', (store, revision, wrong) => {
  const members = [
    { ...RECOVERED, left: [store] },
    { ...RECOVERED, name: 'm2', revision },
  ];
  expect(findAbortLeftovers(observed({}, { members }))).toEqual(wrong);
});
