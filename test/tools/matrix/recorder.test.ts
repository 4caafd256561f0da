import { expect, test } from 'vitest';
import type { MemberCall } from '../../../src/domain/plan/member-call.ts';
import { buildCall, extendCall, formatCall, parseCall } from '../../../src/lxd/call.ts';
import { buildCheckCall, buildStepCall, compilePlan } from '../../../src/lxd/compile.ts';
import { buildEnvelope } from '../../../src/lxd/envelope.ts';
import { aRun } from '../../support/contract/store-fixtures.ts';
import { findBlindRepeats, findExecuted, OPERATOR_DECISION } from './recorder.ts';

const DRAFTED = aRun();
const RUN = { ...DRAFTED, compiled: compilePlan(DRAFTED.plan) };
const [FIRST, SECOND] = RUN.plan.stages[0]!.steps;
const SENT = extendCall(parseCall(RUN.compiled[0]!.text)!, { lock: `ops:${RUN.id}`, approver: 'console:bob' });
const STEP = toStdinText(SENT);
const CHECK = toStdinText(buildCheckCall(FIRST!));
const PROBE = toStdinText(buildCall('probe', { nonce: 'n'.repeat(16) }));

/** Returns a call as it arrives on a member's standard input in `shell` access mode. */
function toStdinText(call: MemberCall): string {
  return new TextDecoder().decode(buildEnvelope({ call }, { sudo: true, access: 'shell' }).input);
}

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

test.each([
  ['as cleanup', toStdinText(extendCall(buildStepCall(FIRST!), { mode: 'cleanup', 'keep-store-blocked': 'yes' }))],
  ['to the installed program', formatCall(SENT)],
])('detects a repeat that is sent %s', (_how, text) => {
  expect(findBlindRepeats(RUN, recorded([FIRST!.member, STEP], [FIRST!.member, text]))).toHaveLength(1);
});

test.each([
  ['the check of a step with other arguments', buildCheckCall({ call: { kind: 'await-ready', waitS: 11 } })],
  ['a lock command', buildCall('read-lock', { timeout: 15 })],
])('does not accept %s as a check', (_what, call) => {
  const lines = recorded([FIRST!.member, STEP], [FIRST!.member, toStdinText(call)], [FIRST!.member, STEP]);
  expect(findBlindRepeats(RUN, lines)).toHaveLength(1);
});

test("does not accept a check on another member, and does not count another member's step as a repeat", () => {
  const lines = recorded([FIRST!.member, STEP], [SECOND!.member, CHECK], [SECOND!.member, STEP], [FIRST!.member, STEP]);
  expect(findBlindRepeats(RUN, lines)).toHaveLength(1);
});

test('allows a call as often as the plan contains it, and no more', () => {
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
