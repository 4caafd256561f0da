/** Validation of the recovery steps' arguments: by Lockstep before approval, and again by the member. */
import { describe, expect, test } from 'vitest';
import type { RunId } from '../../src/domain/common/ids.ts';
import { buildCall, type CallArguments, formatCall } from '../../src/lxd/call.ts';
import { buildStepCall } from '../../src/lxd/compile.ts';
import { parseStepResult, type StepResult } from '../../src/lxd/step-result.ts';
import { installProgram, runForced } from '../support/member/installed-program.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import {
  BACKUP_STEP,
  describeEachPackaging,
  PATCH,
  REMOVE_PATCH_STEP,
  RUN,
  WRITE_PATCH_STEP,
} from '../support/member/step-members.ts';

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

describeEachPackaging(({ members, commonDir }) => {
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
      expect([root.calls(), root.journal(), root.has(`${commonDir}/lockstep`)]).toEqual([[], [], false]);
    });
  });

  test('write-patch refuses an old count equal to the target even if it may raise counts', () => {
    const args = { ...CASES['write-patch']?.valid, 'may-raise': 'yes', old: [386, 387] };
    expect(send(members.stopped(), 'write-patch', args)).toMatchObject({
      status: 'refused',
      values: { reason: 'bad-argument', key: 'old' },
    });
  });

  test.each(['sh', 'bash'])('the installed program accepts the arguments that Lockstep sends, under %s', (shell) => {
    const root = members.stopped();
    installProgram(root, 'allow database\n');
    for (const call of [BACKUP_STEP, WRITE_PATCH_STEP, REMOVE_PATCH_STEP]) {
      const result = runForced(root, formatCall(buildStepCall({ call, timeoutMs: 60_000 })), shell);
      expect(result).toMatchObject({
        code: 0,
        stdout: expect.stringContaining(`${call.kind} status=done`),
        stderr: '',
      });
    }
    expect(root.journal()).toEqual([
      'back-up run=r123abc consistent=yes timeout=60',
      'write-patch run=r123abc target=387 schema=73 rows=1,2,3 old=402,433 lifetime=600 timeout=60',
      'remove-patch run=r123abc timeout=60',
    ]);
  });
});

describe('before approval', () => {
  test.each([
    ['a target above an old count', { target: 403 }, /higher than/],
    ['a target equal to an old count', { target: 402, mayRaise: true as const }, /equals one of/],
    ['no rows', { rowIds: [] }, /1 to 1000 values/],
    ['no old counts', { oldCounts: [] }, /1 to 1000 values/],
    ['a fractional schema version', { schema: 73.5 }, /integer/],
    ['a negative row ID', { rowIds: [-1] }, /integer/],
    ['a lifetime over 15 minutes', { lifetimeS: 901 }, /1 to 900/],
    ['a healing threshold of 0', { healingS: 0 }, /integer/],
  ])('Lockstep rejects a patch with %s', (_, change, error) => {
    const patch = { ...PATCH, ...change };
    expect(() => buildStepCall({ call: { kind: 'write-patch', run: RUN, patch }, timeoutMs: 1000 })).toThrow(error);
  });

  test.each([BACKUP_STEP, WRITE_PATCH_STEP, REMOVE_PATCH_STEP, { kind: 'run-sql', statements: [PATCH] } as const])(
    'Lockstep rejects an invalid run ID for $kind',
    (step) => {
      const call = { ...step, run: '../lxd' as RunId };
      expect(() => buildStepCall({ call, timeoutMs: 1000 })).toThrow(/invalid run id/);
    },
  );
});
