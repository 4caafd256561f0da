import { describe, expect, test } from 'vitest';
import { buildRunActions } from '../../../src/app/run/run-actions.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import type { RunEvent } from '../../../src/domain/timeline/event-payloads.ts';
import type { Run, StepRecord } from '../../../src/domain/run/run.ts';
import { aRun } from '../../support/contract/store-fixtures.ts';
import { chooseButton, isManualOverride } from './buttons.ts';
import type { PauseDecision } from './cases.ts';
import { type ObservedMember, type ObservedCluster, STORE_BLOCK, TIMED_STORE_BLOCK } from './backend.ts';
import { type ClaimEvidence, findFalseClaims, findFinalStateProblems, findAbortLeftovers } from './outcome-checks.ts';
import { SITUATIONS } from './situations.ts';
import { textExplanation } from '../../support/engine/explanation.ts';

const [PATCH] = SITUATIONS;
const FALSE_CLAIM: unknown = expect.stringContaining('false claim: ');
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

const RUN = aRun();
const STEP = RUN.steps[0]!;

/** Builds a paused run whose first steps are in the given states. */
function paused(explanation: readonly RunEvent[], ...states: readonly StepRecord['state'][]): Run {
  const steps = RUN.steps.map((step, index) => ({ ...step, state: states[index] ?? step.state }));
  return { ...RUN, state: 'paused', explanation, steps };
}

function stepOpen(state: StepRecord['state']): RunEvent {
  return { code: 'step-open', id: STEP.id, member: STEP.member, title: 'Back up', state, note: null };
}

describe('the explanation check', () => {
  const next: RunEvent = { code: 'decide', run: RUN.id, canBeDone: false };
  const evidence = { sight: observed(), executed: [], kills: 4 };
  const { member } = STEP;

  test('accepts an accurate explanation', () => {
    const run = paused([
      { code: 'often-stopped', times: 3 },
      { code: 'patch-gone', run: RUN.id, member },
      { code: 'refreshes-held', members: [member], isSure: true },
      { code: 'others-kept-out', until: 0 },
      next,
    ]);
    expect(findFalseClaims(run, { ...evidence, sight: observed({ left: ['lockstep/marker'] }) })).toEqual([]);
  });

  test.each(['failed', 'unknown', 'started', 'pending'] as const)('checks the claim that a step is %s', (state) => {
    expect(findFalseClaims(paused([stepOpen(state), next], state), evidence)).toEqual([]);
    expect(findFalseClaims(paused([stepOpen(state), next], 'done'), evidence)).toEqual([FALSE_CLAIM]);
  });

  test.each<[string, RunEvent, Partial<ClaimEvidence>]>([
    [
      'the patch file was removed',
      { code: 'patch-gone', run: RUN.id, member },
      { sight: observed({ hasPatch: true }) },
    ],
    ['too many crashes', { code: 'often-stopped', times: 3 }, { kills: 2 }],
    ['all steps are done', { code: 'end-missed' }, {}],
    ['nothing was changed', { code: 'nothing-changed' }, { executed: ['4-write-patch@m1'] }],
    [
      'refreshes are still held',
      { code: 'refreshes-held', members: [member], isSure: true },
      { sight: observed({ held: false }) },
    ],
    ['the cluster is still locked', { code: 'others-kept-out', until: 0 }, {}],
    [
      'an unknown member is not ready',
      { code: 'unmet', unmet: { code: 'not-ready', member, phase: 'stopped' } },
      { sight: observed({ name: 'm2' }) },
    ],
    ['another run can be resumed', { code: 'decide', run: requireRunId('rzzzzzz'), canBeDone: false }, {}],
    ['the run can be marked as done', { code: 'decide', run: RUN.id, canBeDone: true }, {}],
  ])('detects a false claim: %s', (_what, event, changes) => {
    expect(findFalseClaims(paused([event, next]), { ...evidence, ...changes })).toEqual([FALSE_CLAIM]);
  });

  test('reports an explanation with no next step and no checkable claim', () => {
    expect(findFalseClaims(paused(textExplanation('Something happened.')), evidence)).toHaveLength(2);
  });
});

describe('the button choice', () => {
  /** Returns the command of the card's button that the matrix would click. */
  function click(run: Run, decision: PauseDecision, cluster = observed()): string | undefined {
    const chosen = chooseButton(run, decision, cluster);
    return buildRunActions('key', run).find(({ label }) => label === chosen)?.command;
  }

  test('aborts on request, and continues if no step is open', () => {
    expect(click(paused([]), 'abort')).toBe(`abort ${RUN.id}`);
    expect(click(paused([]), 'retry')).toBe(`resume ${RUN.id} retry`);
    expect(click(paused([]), 'done')).toBe(`resume ${RUN.id} retry`);
  });

  test('retries instead of marking a step as done if its effect is not visible', () => {
    const run = paused([], 'unknown');
    expect(click(run, 'retry')).toBe(`resume ${RUN.id} retry`);
    expect(click(run, 'done', { ...observed(), members: [] })).toBe(`resume ${RUN.id} retry`);
  });

  test('picks the first of several open steps', () => {
    expect(click(paused([], 'unknown', 'unknown'), 'retry')).toBe(`resume ${RUN.id} ${STEP.id}@${STEP.member} retry`);
  });

  test.each([paused([], 'unknown'), paused([], 'unknown', 'unknown')])(
    'recognizes exactly the buttons that mark a step as done (case %#)',
    (run) => {
      for (const { label, command } of buildRunActions('key', run)) {
        expect(isManualOverride(label), label).toBe(command?.endsWith(' done') === true);
      }
    },
  );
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
