import { expect, test } from 'vitest';
import { compileStepCheck } from '../../src/lxd/compile.ts';
import { aRun } from '../contract/store-fixtures.ts';
import { toStdinText, findBlindRepeats, findExecuted, OPERATOR_DECISION } from './recorder.ts';

const DRAFTED = aRun();
const RUN = { ...DRAFTED, compiled: DRAFTED.compiled.map((one) => ({ ...one, text: `${one.text}\n` })) };
const [FIRST, SECOND] = RUN.plan.stages[0]!.steps;
const STEP = toStdinText(RUN.compiled[0]!.text);
const CHECK = toStdinText(compileStepCheck(FIRST!));
const PROBE = "printf 'x'; echo lockstep-probe 1";

function recorded(...lines: readonly (readonly [string, string])[]) {
  return lines.map(([member, text], at) => ({ at, member, text }));
}

test('detects a step that runs twice with no check in between', () => {
  const twice = recorded([FIRST!.member, STEP], [FIRST!.member, STEP]);
  expect(findBlindRepeats(RUN, twice)).toEqual([
    `${FIRST!.id}@${FIRST!.member} ran again 1 ms later, without a check in between`,
  ]);
  expect(findExecuted(RUN, twice)).toHaveLength(2);
});

test.each([
  ['its postcondition check', FIRST!.member, CHECK],
  ['a probe of the member', FIRST!.member, PROBE],
  ['an operator decision', '*', OPERATOR_DECISION],
])('allows a step to be repeated after %s', (_what, member, text) => {
  expect(findBlindRepeats(RUN, recorded([FIRST!.member, STEP], [member, text], [FIRST!.member, STEP]))).toEqual([]);
});

test("does not accept a check on another member, and does not count another member's step as a repeat", () => {
  const lines = recorded([FIRST!.member, STEP], [SECOND!.member, CHECK], [SECOND!.member, STEP], [FIRST!.member, STEP]);
  expect(findBlindRepeats(RUN, lines)).toHaveLength(1);
});

test('allows a script as often as the plan contains it, and no more', () => {
  const again = { ...FIRST!, id: '9-again' };
  const run = {
    ...RUN,
    plan: { ...RUN.plan, stages: [...RUN.plan.stages, { steps: [again] }] },
    compiled: [...RUN.compiled, { ...RUN.compiled[0]!, id: again.id }],
  };
  const sent = [FIRST!.member, STEP] as const;
  expect(findBlindRepeats(run, recorded(sent, sent))).toEqual([]);
  expect(findBlindRepeats(run, recorded(sent, sent, sent))).toHaveLength(1);
});
