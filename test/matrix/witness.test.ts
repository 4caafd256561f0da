import { expect, test } from 'vitest';
import { compileStepCheck } from '../../src/lxd/compile.ts';
import { aRun } from '../contract/store-fixtures.ts';
import { asHeard, findBlindRepeats, findExecuted, VERDICT } from './witness.ts';

const DRAFTED = aRun();
const RUN = { ...DRAFTED, compiled: DRAFTED.compiled.map((one) => ({ ...one, text: `${one.text}\n` })) };
const [FIRST, SECOND] = RUN.plan.stages[0]!.steps;
const STEP = asHeard(RUN.compiled[0]!.text);
const LOOK = asHeard(compileStepCheck(FIRST!));
const PROBE = "printf 'x'; echo lockstep-probe 1";

function heard(...lines: readonly (readonly [string, string])[]) {
  return lines.map(([member, text], at) => ({ at, member, text }));
}

test('a step that runs twice with nothing in between is found', () => {
  const twice = heard([FIRST!.member, STEP], [FIRST!.member, STEP]);
  expect(findBlindRepeats(RUN, twice)).toEqual([
    `${FIRST!.id}@${FIRST!.member} ran again 1 ms later, and nobody had looked`,
  ]);
  expect(findExecuted(RUN, twice)).toHaveLength(2);
});

test.each([
  ['a look at it', FIRST!.member, LOOK],
  ['a probe of the member', FIRST!.member, PROBE],
  ['a person’s verdict', '*', VERDICT],
])('%s in between justifies it', (_what, member, text) => {
  expect(findBlindRepeats(RUN, heard([FIRST!.member, STEP], [member, text], [FIRST!.member, STEP]))).toEqual([]);
});

test('a look at another member justifies nothing, and another member’s step is no repeat', () => {
  const lines = heard([FIRST!.member, STEP], [SECOND!.member, LOOK], [SECOND!.member, STEP], [FIRST!.member, STEP]);
  expect(findBlindRepeats(RUN, lines)).toHaveLength(1);
});
