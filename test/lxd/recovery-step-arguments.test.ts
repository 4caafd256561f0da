/** The member's own validation of the recovery steps' arguments, with values that Lockstep would never send. */
import { afterEach, describe, expect, test } from 'vitest';
import { buildCall, type CallArguments } from '../../src/lxd/call.ts';
import { parseStepResult, type StepResult } from '../../src/lxd/step-result.ts';
import { type FakeMemberRoot, SNAP_COMMON_DIR } from '../support/member-root.ts';
import { createStepMembers, RUN } from '../support/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

interface Case {
  readonly valid: CallArguments;
  /** Per key, the values that must be refused. `undefined` leaves the argument out. */
  readonly invalid: Readonly<Record<string, readonly (string | undefined)[]>>;
}

const BAD_RUNS = [undefined, '..', '../lxd', 'r123abc/..', 'r123ab', 'R123ABC', '-rf'];
const BAD_WAITS = [undefined, '0', '7201', '010', '1s', '--help', 'x=1'];
const BAD_THRESHOLDS = ['0', '-1', '060', '1000000000', '60--'];
const BAD_FLAGS = ['no', 'true'];
const repeat = (item: string, count: number, separator: string): string => Array(count).fill(item).join(separator);

const CASES: Readonly<Record<string, Case>> = {
  'back-up': { valid: { run: RUN, consistent: 'yes' }, invalid: { run: BAD_RUNS, consistent: BAD_FLAGS } },
  'write-patch': {
    valid: { run: RUN, target: 387, schema: 73, rows: [1, 2], old: [402, 433], lifetime: 900, healing: 60 },
    invalid: {
      run: BAD_RUNS,
      target: [undefined, '0', '100000', '387,schema=1', '387--', 'schema'],
      schema: [undefined, '0', '100000', 'schema', '73--'],
      rows: [undefined, '0', 'id', '1,', ',1', '1,,2', '1+1', '1000000000', repeat('1', 1001, ',')],
      old: [undefined, '387', '402,387', '402,386', '0402', '100000', 'api_extensions', repeat('402', 1001, ',')],
      lifetime: [undefined, '0', '901', 'now'],
      healing: BAD_THRESHOLDS,
      'may-raise': BAD_FLAGS,
    },
  },
  'remove-patch': { valid: { run: RUN }, invalid: { run: BAD_RUNS } },
  'run-sql': {
    valid: { run: RUN, updates: repeat('402:73:1,2:387,433', 100, '/'), lifetime: 900 },
    invalid: {
      run: BAD_RUNS,
      updates: [
        undefined,
        '402',
        '402:73:1',
        '402:73:1:387:1',
        ':73:1:387',
        '402::1:387',
        '402:73::387',
        '402:73:1:',
        '402:73:1:387,402',
        '402,schema=1:73:1:387',
        '402:schema:1:387',
        '402:73:id:387',
        '402:73:1:387--',
        '402:73:1:387/',
        '/402:73:1:387',
        '402:73:1:387/402:73:id:387',
        repeat('402:73:1:387', 101, '/'),
      ],
      lifetime: [undefined, '0', '901'],
    },
  },
  'healing-off': { valid: { threshold: 60 }, invalid: { threshold: [undefined, ...BAD_THRESHOLDS] } },
  'healing-back': { valid: { threshold: 60 }, invalid: { threshold: [undefined, ...BAD_THRESHOLDS] } },
  'stop-serving': { valid: { wait: 1 }, invalid: { wait: BAD_WAITS, pid: ['1'] } },
  'stop-not-ready': { valid: {}, invalid: { pid: ['1'] } },
  'stop-plain': { valid: { wait: 1 }, invalid: { wait: BAD_WAITS } },
  start: { valid: {}, invalid: { unit: ['ssh.service'] } },
  'await-ready': { valid: { wait: 1, timed: 'yes' }, invalid: { wait: BAD_WAITS, timed: BAD_FLAGS } },
};

function send(root: FakeMemberRoot, step: string, args: CallArguments): StepResult {
  const { stdout, code } = root.call(buildCall(step, args));
  return parseStepResult(step, stdout, code ?? -1);
}

describe.each(Object.entries(CASES))('%s', (step, { valid, invalid }) => {
  test('accepts valid arguments', () => {
    const { stdout, code } = members.stopped().call(buildCall(step, { ...valid, mode: 'check' }));
    expect([code, stdout.toString()]).toEqual([0, expect.stringMatching(/ status=(done|not-done|unknown)\b/)]);
  });

  test.each(Object.entries(invalid))('refuses an invalid %s before it does anything', (key, values) => {
    const root = members.serving();
    for (const value of values) {
      expect(send(root, step, { ...valid, [key]: value }), value?.slice(0, 40)).toMatchObject({
        status: 'refused',
        values: { reason: 'bad-argument', key },
      });
    }
    expect([root.calls(), root.journal(), root.has(`${SNAP_COMMON_DIR}/lockstep`)]).toEqual([[], [], false]);
  });
});

test('write-patch refuses an old count equal to the target even if it may raise counts', () => {
  const args = { ...CASES['write-patch']?.valid, 'may-raise': 'yes', old: [386, 387] };
  expect(send(members.stopped(), 'write-patch', args)).toMatchObject({
    status: 'refused',
    values: { reason: 'bad-argument', key: 'old' },
  });
});
