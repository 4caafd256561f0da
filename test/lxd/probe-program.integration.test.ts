/** The probe as a command of the member program: its arguments, its own facts, and programs of other versions. */
import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import { formatCall } from '../../src/lxd/call.ts';
import { parseProgram } from '../../src/lxd/parse/program.ts';
import { buildCheckUpdatesCall, buildListChannelsCall, buildProbeCall } from '../../src/lxd/probe-calls.ts';
import { buildCallScript, getCodeHash, PROGRAM_PATH } from '../../src/lxd/program.ts';
import { installProgram, runForced } from '../support/member/installed-program.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { PROBE_CALL, parseProbeOutput, probe } from '../support/member/probe.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const OTHER_HASH = 'a'.repeat(64);
const CALLS = [
  buildProbeCall({ nonce: 'n', knownBinaries: ['1:2:3:4'] }),
  buildCheckUpdatesCall('n'),
  buildListChannelsCall('n'),
];

function createHostWithoutLxd(): FakeMemberRoot {
  const root = members.serving();
  for (const path of ['snap', 'var', 'bin/lxd']) root.remove(path);
  return root;
}

function setUids(root: FakeMemberRoot, real: number, effective: number): void {
  root.put(
    'proc/self/status',
    `Name:\tsh\nUid:\t${real}\t${effective}\t${effective}\t${effective}\nGid:\t5\t5\t5\t5\n`,
  );
}

const probeInstalled = (root: FakeMemberRoot) =>
  parseProbeOutput(Buffer.from(runForced(root, formatCall(PROBE_CALL)).stdout));

describe.each([
  ['a member', () => members.serving()],
  ['a host without LXD', createHostWithoutLxd],
])('the program facts of %s', (_, createMember) => {
  test('have no policy in shell access mode', () => {
    const root = createMember();
    setUids(root, 1000, 33);
    expect(probe(root).program).toEqual({
      uid: 33,
      code: getCodeHash(),
      isCurrent: true,
      groups: null,
      isForced: false,
    });
  });

  test.each([
    [null, []],
    ['allow service\nallow database\nallow service\n', ['service', 'database']],
  ])('have the groups of the policy %j', (policy, groups) => {
    const root = createMember();
    installProgram(root, policy);
    expect(probeInstalled(root).program).toEqual({
      uid: 0,
      code: getCodeHash(),
      isCurrent: true,
      groups,
      isForced: true,
    });
    expect(root.journal()).toEqual([]);
  });
});

test('starts no program on a host without LXD', () => {
  const root = createHostWithoutLxd();
  root.keepOnly(['sh']);
  setUids(root, 0, 0);
  const output = root.call(PROBE_CALL);
  expect(output).toMatchObject({ code: 0, stderr: '' });
  expect(parseProbeOutput(output.stdout)).toMatchObject({ install: 'absent', program: { uid: 0 } });
  expect(root.calls()).toEqual([]);
});

test.each(CALLS)('$command has no here-document, which needs disk space in some shells', (call) => {
  expect(buildCallScript(call)).not.toContain('<<');
});

describe('a program of another version', () => {
  // A program refuses arguments that it does not know, so a change here breaks `status` until every member is updated.
  test('receives only the arguments that every version accepts', () => {
    expect(CALLS.map(formatCall)).toEqual([
      'lockstep-member probe nonce=n binaries=1:2:3:4',
      'lockstep-member check-updates nonce=n',
      'lockstep-member list-channels nonce=n',
    ]);
  });

  test('is probed in full and reported as not current', () => {
    const root = members.serving();
    installProgram(root, null);
    root.put(PROGRAM_PATH, root.read(PROGRAM_PATH).replace(getCodeHash(), OTHER_HASH), 0o755);
    expect(probeInstalled(root)).toMatchObject({
      ready: 'ready',
      nodes: { source: 'live' },
      program: { code: OTHER_HASH, isCurrent: false },
    });
  });

  const RECORDED = readFileSync(new URL('../fixtures/probe/serving.frame', import.meta.url), 'latin1').replaceAll(
    /^(lockstep-probe 1|end) n1 /gm,
    '$1 nonce ',
  );
  const parse = (text: string) => parseProbeOutput(Buffer.from(text, 'latin1'));

  test('may send unknown parts', () => {
    expect(parse(RECORDED.replace('\npart ', '\npart future 1 3\nabc\npart '))).toEqual(parse(RECORDED));
  });

  test.each([...RECORDED.matchAll(/^part (\S+) \d+ \d+$/gm)].map(([, name]) => name))(
    'may omit the part %s',
    (name) => {
      const facts = parse(RECORDED.replace(`\npart ${name} `, '\npart future '));
      expect(facts.install).toBe('snap');
      expect(facts.ready).toBe(name === 'http' ? 'not-asked' : 'ready');
    },
  );

  test('may omit its own facts', () => {
    const facts = parse(RECORDED);
    expect(facts).not.toHaveProperty('program');
    expect(facts.failedParts).toEqual([]);
  });
});

describe('parsing the program facts', () => {
  const parse = (text: string, code = 0) => parseProgram(new Map([['program', { code, bytes: Buffer.from(text) }]]));

  test('ignores unknown lines and invalid group names, and keeps unknown groups', () => {
    expect(parse(`future 1\nuid 0\ncode ${OTHER_HASH}\ngroups snap,<b>,,network\nforced no\n`)).toEqual({
      uid: 0,
      code: OTHER_HASH,
      isCurrent: false,
      groups: ['snap', 'network'],
      isForced: false,
    });
  });

  test.each(['', 'uid 0\n', `uid \ncode ${OTHER_HASH}\n`, `uid -1\ncode ${OTHER_HASH}\n`, 'uid 0\ncode abc\n'])(
    'treats %j as unknown',
    (text) => {
      expect(parse(text)).toBeNull();
    },
  );
});

describe('validation on the member', () => {
  const KEY = '1:2:3:4';

  test.each([
    ['probe', 'nonce'],
    ['probe nonce=', 'nonce'],
    ['probe nonce=%s', 'nonce'],
    ['probe nonce=../n', 'nonce'],
    [`probe nonce=${'n'.repeat(65)}`, 'nonce'],
    ...['/etc/passwd', '1', '1:2:3', '1:2:3:4:5', '1::3:4', '1:2:3:', ':2:3:4', 'a:2:3:4', '1:2:3:x', `${KEY},`].map(
      (keys) => [`probe nonce=n binaries=${keys}`, 'binaries'],
    ),
    [`probe nonce=n binaries=${KEY}${'4'.repeat(63)}`, 'binaries'],
    [`probe nonce=n binaries=${Array(65).fill(KEY).join()}`, 'binaries'],
    ['probe nonce=n file=/etc/passwd', 'file'],
    ['probe nonce=n mode=check', 'mode'],
    ['check-updates', 'nonce'],
    ['check-updates nonce=a.b', 'nonce'],
    ['list-channels nonce=n snap=other', 'snap'],
  ])('refuses a malformed request (%#)', (request, key) => {
    const root = members.serving();
    installProgram(root, null);
    const result = runForced(root, `lockstep-member ${request}`);
    expect(result.code).toBe(4);
    expect(result.stdout).toMatch(new RegExp(` status=refused reason=bad-argument key=${key}\n$`));
    expect(root.calls()).toEqual([]);
  });

  test('accepts the longest arguments that Lockstep can send', () => {
    const root = createHostWithoutLxd();
    installProgram(root, null);
    const longest = ['x'.repeat(16), '1'.repeat(15), '2'.repeat(15), '3'.repeat(20)].join(':');
    const call = buildProbeCall({
      nonce: '-_'.repeat(32),
      knownBinaries: ['running:1:2:3', ...Array(70).fill(longest)],
    });
    expect(call.args.binaries?.split(',')).toHaveLength(64);
    expect(runForced(root, formatCall(call))).toMatchObject({ code: 0, stderr: '' });
  });
});
