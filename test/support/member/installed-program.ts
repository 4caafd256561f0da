/** Installs `lockstep-member` on a `FakeMemberRoot` and calls it the way sshd calls a forced command. */
import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { buildInstalledProgram, PROGRAM_PATH } from '../../../src/lxd/program.ts';
import type { FakeMemberRoot } from './member-root.ts';

export const POLICY_FILE = 'etc/lockstep/member.conf';

const FAKE_ID = '#!/bin/sh\necho "${FAKE_UID:-1000}"\n';
const FAKE_SUDO = '#!/bin/sh\necho "$*" >>"$LOCKSTEP_ROOT/sudo.log"\nshift 2\nFAKE_UID=0 exec "$@"\n';

/** `policy` is the content of the policy file, or null for none. */
export function installProgram(root: FakeMemberRoot, policy: string | null): void {
  const sandbox = { root: root.path, path: `${root.at('bin')}:/usr/bin:/bin` };
  root.put(PROGRAM_PATH, buildInstalledProgram({ version: '1.2.3', sandbox }), 0o755);
  root.standIn('id', FAKE_ID);
  root.standIn('sudo', FAKE_SUDO);
  if (policy === null) return;
  root.put(POLICY_FILE, policy);
  chmodSync(root.at('etc/lockstep'), 0o755);
}

/** `request` is the command line that the SSH client asked for, or undefined for an interactive login. */
export function runForced(root: FakeMemberRoot, request: string | undefined, shell = 'sh', options: string[] = []) {
  const env = { PATH: '/usr/bin:/bin', ...(request === undefined ? {} : { SSH_ORIGINAL_COMMAND: request }) };
  const result = spawnSync(shell, [root.at(PROGRAM_PATH), ...options, '--ssh'], {
    cwd: root.path,
    env,
    encoding: 'utf8',
  });
  return { code: result.status, stdout: result.stdout, stderr: result.stderr };
}
