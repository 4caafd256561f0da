/** Lets a test start Lockstep under a login of its choice, as if that person had run it with sudo. */
import { readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';

const LOGIN_UID = '/proc/self/loginuid';
const UNSET = '4294967295';

/**
 * Returns the variables for a child process. A login UID would take precedence, so root clears its own. Other users
 * cannot, and must use a simulated cluster with `--as`.
 */
export function asLogin(login: string): NodeJS.ProcessEnv {
  if (process.getuid?.() === 0 && readFileSync(LOGIN_UID, 'utf8') !== UNSET) writeFileSync(LOGIN_UID, UNSET);
  return { SUDO_USER: login };
}

/** Edits a copy of the simulator's configuration, in which the test's one login cannot play a second person. */
export function allowOwnApproval(yaml: string): string {
  return yaml
    .replaceAll(/(operators|approvers): .*/g, `$1: [console:${userInfo().username}]`)
    .replace(/approvals: .*/, 'approvals: {allowRequester: true}');
}
