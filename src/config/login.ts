/** Finds the login of the person who runs this process, which is who they are in the shell and the console. */
import { spawnSync } from 'node:child_process';
import { isLoginName } from '../domain/common/person.ts';
import { nodeFiles } from './files.ts';

/** The kernel's value for a process that no login has started, as in a container or a systemd unit. */
const UNSET_LOGIN_UID = '4294967295';

/** The login UID comes first, because it survives `sudo` and `su`, and no variable changes it. */
export function findLogin(osUser: string): string {
  const uid = readLoginUid();
  if (uid === null) return findSudoUser() ?? osUser;
  return findUserName(uid) ?? `uid-${uid}`;
}

export function isKnownLogin(name: string): boolean {
  return findUserName(name) !== null;
}

function readLoginUid(): string | null {
  const file = nodeFiles.read('/proc/self/loginuid');
  return file.kind === 'text' && file.text !== UNSET_LOGIN_UID ? file.text : null;
}

export function findSudoUser(): string | undefined {
  const name = process.env['SUDO_USER'];
  return name !== undefined && isLoginName(name) ? name : undefined;
}

/** Node.js can look up only its own user. `id` also asks directory services. */
function findUserName(user: string): string | null {
  const { status, stdout } = spawnSync('/usr/bin/id', ['-nu', '--', user], { encoding: 'utf8' });
  return status === 0 && isLoginName(stdout.trim()) ? stdout.trim() : null;
}
