/** Tests the stager against members that have `lockstep-member` installed as a forced command. */
import { afterEach, expect, test } from 'vitest';
import { createTimers } from '../../src/adapters/system/timers.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';
import { formatCall } from '../../src/lxd/call.ts';
import { getCodeHash, PROGRAM_PATH } from '../../src/lxd/program.ts';
import { formatStagingFailure } from '../../src/messages/staging.ts';
import { createStager } from '../../src/probe/stager.ts';
import { installProgram, runForced } from '../support/member/installed-program.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const UPGRADE = 'var/lib/lockstep/upgrade';
const CLUSTER = { name: 'prod', members: [{ name: 'm1' }], ssh: { access: 'restricted', timeoutMs: 1000 } };

/** `editProgram` turns the installed program into that of another Lockstep version. */
function setUp(policy: string | null, editProgram = (text: string) => text) {
  const root = members.serving();
  installProgram(root, policy);
  root.put(PROGRAM_PATH, editProgram(root.read(PROGRAM_PATH)), 0o755);
  const transport = {
    async exec(_, { call }) {
      const { code, stdout, stderr } = runForced(root, formatCall(call));
      return { kind: 'exited', code, stdout: Buffer.from(stdout), stderr: Buffer.from(stderr), truncated: false };
    },
    async close() {},
  };
  return { root, stager: createStager({ connect: () => transport, timers: createTimers() }) };
}

const withOtherCode = (text: string) => text.replace(getCodeHash(), '0'.repeat(64));
const UPDATE = 'lockstep update-program';

test.each([
  { reason: 'not-allowed', policy: 'allow database\n', next: 'with "lockstep init --add-groups snap"' },
  { reason: 'outdated', edit: withOtherCode, next: UPDATE },
  { reason: 'unknown-command', edit: (text) => text.replace(/^(OTHER_COMMANDS=.*) stage /m, '$1 '), next: UPDATE },
  { reason: 'bad-argument', edit: (text) => text.replaceAll('required revision', 'required rev'), next: UPDATE },
])('names the next step if a member refuses staging with $reason', async ({ reason, policy, edit, next }) => {
  const { root, stager } = setUp(policy ?? 'allow snap\n', edit);
  const staged = await stager.stage({ cluster: CLUSTER, revisions: new Map([['m1', '33000']]), onProgress() {} });
  expect(staged.get('m1')).toMatchObject({ kind: 'refused', reason });
  expect(formatStagingFailure('m1', staged.get('m1'), SNAP_LXD).next).toContain(next);
  expect([root.calls(), root.has(UPGRADE)]).toEqual([[], false]);
});

test('removes staged files with an outdated program, and the member logs the change', async () => {
  const { root, stager } = setUp('allow snap\n', withOtherCode);
  root.put(`${UPGRADE}/staged`, 'revision=33000\n');
  expect(await stager.unstage(CLUSTER, 'upgrade')).toEqual([]);
  expect([root.has(UPGRADE), root.journal()]).toEqual([false, ['unstage timeout=120']]);
});

test('reports that files remain on a member that does not allow their removal', async () => {
  const { root, stager } = setUp(null);
  root.put(`${UPGRADE}/staged`, 'revision=33000\n');
  expect(await stager.unstage(CLUSTER, 'upgrade')).toEqual(['m1']);
  expect(root.has(UPGRADE)).toBe(true);
});

test('lists client sessions on a read-only member', async () => {
  const { root, stager } = setUp(null);
  expect(await stager.sessions(CLUSTER)).toEqual([]);
  root.put('proc/77/cgroup', '0::/user.slice/snap.lxd.lxc-1.scope\n');
  root.put('proc/77/cmdline', 'lxc\0exec\0web\0');
  expect(await stager.sessions(CLUSTER)).toEqual([{ member: 'm1', user: expect.any(String), command: 'exec' }]);
});

test.each([
  ['the process table cannot be searched', 'grep'],
  ['the program does not answer', 'sudo'],
])('reports a member as unchecked, not as free of sessions, if %s', async (_, brokenCommand) => {
  const { root, stager } = setUp(null);
  root.standIn(brokenCommand, '#!/bin/sh\nexit 124\n');
  expect(await stager.sessions(CLUSTER)).toMatchObject([{ member: 'm1', isUnchecked: true }]);
});
