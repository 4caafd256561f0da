/** Finds out whether sudo has started this process, and for whom. */
import { readFileSync } from 'node:fs';
import type { Owner } from './files.ts';

/** Names the waiting process. Its environment may hold secrets, so it is not passed through sudo, which would log it. */
export const CALLER_PID = 'LOCKSTEP_CALLER_PID';

interface Caller extends Owner {
  readonly name: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Whether sudo has started this very program, and not a shell or a script that calls it. */
export function wasRunWithSudo(): boolean {
  return process.env['SUDO_COMMAND']?.split(' ').includes(process.argv[1] ?? '') === true;
}

/** Returns the user for whom Lockstep has run itself again with sudo (see `src/cli/init/sudo.ts`), or null. */
export function findCaller(): Caller | null {
  const { [CALLER_PID]: pid, SUDO_USER: name = '', SUDO_UID, SUDO_GID } = process.env;
  if (pid === undefined) return null;
  const variables = readFileSync(`/proc/${pid}/environ`, 'utf8').matchAll(/([^\0=]+)=([^\0]*)/g);
  const env = Object.fromEntries([...variables].map(([, key = '', value = '']) => [key, value]));
  return { name, uid: Number(SUDO_UID), gid: Number(SUDO_GID), env };
}
