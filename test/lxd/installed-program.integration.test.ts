/** The entry points of the installed `lockstep-member`: the forced command, argument validation and the policy. */
import { chmodSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import { getCodeHash } from '../../src/lxd/program.ts';
import { installProgram, POLICY_FILE, runForced } from '../support/member/installed-program.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

function createMember(policy: string | null) {
  const root = members.serving();
  installProgram(root, policy);
  return root;
}

const WAIT = 'lockstep-member await-patch-consumed wait=1 timeout=30';
const lastLine = ({ stdout }) => stdout.trimEnd().split('\n').at(-1);

describe.each(['sh', 'bash'])('the forced command under %s', (shell) => {
  test("passes the request to sudo as arguments, so that sudo's log shows it", () => {
    const root = createMember(null);
    expect(runForced(root, 'lockstep-member version', shell)).toEqual({
      code: 0,
      stdout: `lockstep-begin\nlockstep-result version status=done code=${getCodeHash()}\n`,
      stderr: '',
    });
    expect(root.read('sudo.log')).toMatch(/^-n -- \S+\/lockstep-member --forced version\n$/);
  });

  test.each([
    undefined,
    'id',
    'sh',
    'internal-sftp',
    'scp -t /tmp',
    'lockstep-member',
    'lockstep-member --ssh',
    'lockstep-member --allow=snap version',
    'lockstep-member version; id',
    'lockstep-member version $(id)',
    'lockstep-member version\nid',
    'lockstep-member version *',
  ])('refuses %j without calling sudo', (request) => {
    const root = createMember('allow database\n');
    expect(runForced(root, request, shell)).toMatchObject({
      code: 64,
      stdout: '',
      stderr: expect.stringMatching(/^lockstep-member: /),
    });
    expect(root.has('sudo.log')).toBe(false);
  });
});

test.each([
  ['lockstep-member reboot-now', 'reason=unknown-command'],
  ['lockstep-member main', 'reason=unknown-command'],
  ['lockstep-member version/x', 'reason=unknown-command'],
  ['lockstep-member version mode=check', 'reason=bad-argument key=mode'],
  ['lockstep-member await-patch-consumed', 'reason=bad-argument key=wait'],
  ['lockstep-member await-patch-consumed wait=', 'reason=bad-argument key=wait'],
  ['lockstep-member await-patch-consumed wait=010', 'reason=bad-argument key=wait'],
  ['lockstep-member await-patch-consumed wait=7201', 'reason=bad-argument key=wait'],
  ['lockstep-member await-patch-consumed wait=a=1', 'reason=bad-argument key=wait'],
  [`${WAIT} wait=2`, 'reason=bad-argument key=wait'],
  [`${WAIT} colour=red`, 'reason=bad-argument key=colour'],
  [`${WAIT} PATH=/tmp`, 'reason=bad-argument'],
  [`${WAIT} --forced`, 'reason=bad-argument'],
  [`${WAIT} lock=ops`, 'reason=bad-argument key=lock'],
  [`${WAIT} approver=ada,`, 'reason=bad-argument key=approver'],
  [`${WAIT} approver=${'a'.repeat(70_000)}`, 'reason=bad-argument'],
  [`${WAIT} code=${'0'.repeat(64)}`, 'reason=outdated'],
  [`lockstep-member newer-step code=${'0'.repeat(64)}`, 'reason=outdated'],
])('refuses a malformed request (%#)', (request, reason) => {
  const root = createMember('allow database\n');
  const result = runForced(root, request);
  expect(result.code).toBe(4);
  expect(lastLine(result)).toMatch(new RegExp(` status=refused ${reason}$`));
  expect(root.calls()).toEqual([]);
});

describe('the policy file', () => {
  test.each([
    'allow database\n',
    'allow database',
    '# Recovery only\r\nallow service\r\nallow database\r\n',
    '  allow\tdatabase  # for patches\n',
  ])('allows a step with %j', (policy) => {
    expect(runForced(createMember(policy), `${WAIT} code=${getCodeHash()}`)).toMatchObject({
      code: 0,
      stdout: 'lockstep-begin\nlockstep-result await-patch-consumed status=done\n',
    });
  });

  test.each([
    null,
    '',
    '# allow database\n',
    'allow service\n',
    'allow *\n',
    'deny database\n',
    'allow database never\n',
  ])('denies a step with %j, names the group and logs the attempt', (policy) => {
    const root = createMember(policy);
    const result = runForced(root, WAIT);
    expect(lastLine(result)).toMatch(/status=refused reason=not-allowed group=database$/);
    expect(result.stderr).toContain('step group database');
    expect(root.journal()).toEqual(['denied: await-patch-consumed wait=1 timeout=30']);
  });

  test.each([
    ['allow database\n', 'service,database', true],
    ['allow database\n', 'service', false],
    ['allow database\n', 'none', false],
    ['allow database\n', '', false],
    ['allow service\n', 'database', false],
  ])('and the key must both allow a step: %j with --allow=%s', (policy, limit, isAllowed) => {
    const result = runForced(createMember(policy), WAIT, 'sh', [`--allow=${limit}`]);
    expect(lastLine(result)).toMatch(isAllowed ? /status=done$/ : /reason=not-allowed group=database$/);
  });

  test.each([
    [POLICY_FILE, 0o664],
    [POLICY_FILE, 0o646],
    ['etc/lockstep', 0o777],
  ])('allows nothing if others can write to %s', (path, mode) => {
    const root = createMember('allow database\n');
    chmodSync(root.at(path), mode);
    expect(lastLine(runForced(root, WAIT))).toMatch(/reason=not-allowed/);
  });
});
