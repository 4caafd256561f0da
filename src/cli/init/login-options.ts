/** Parses the options that say how the administrator logs in to the members. */
import { existsSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { resolve } from 'node:path';
import { parseHost, parseUser } from '../../config/values.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { parseHop, SAFE_JUMP_USER, type SshHop } from '../../domain/observation/ssh-route.ts';
import type { Hint } from '../../text/hint.ts';

export interface LoginOptions {
  /** Null leaves the user to the OpenSSH configuration. */
  readonly user: string | null;
  readonly jumps: readonly string[];
  /** Absolute path of the OpenSSH configuration that replaces the user's and the system's. */
  readonly sshConfig: string | null;
}

export const LOGIN_OPTION_TYPES = { login: 'string', jump: 'string', 'ssh-config': 'string' } as const;

export function parseLoginOptions(
  typed: Readonly<Record<keyof typeof LOGIN_OPTION_TYPES, string | undefined>>,
): Result<LoginOptions, Hint> {
  const user = typed.login === undefined ? ok(null) : parseUser(typed.login);
  if (!user.ok) return user;
  const jumps = typed.jump?.split(',') ?? [];
  const invalidJump = jumps.find((hop) => !isValidJump(hop));
  if (invalidJump !== undefined) {
    return err({
      text: `Invalid jump host ${JSON.stringify(invalidJump)}.`,
      next: 'Use --jump [USER@]HOST[:PORT], and separate several with commas.',
    });
  }
  const sshConfig = typed['ssh-config'] === undefined ? null : resolve(typed['ssh-config']);
  if (sshConfig !== null && !existsSync(sshConfig)) {
    return err({
      text: `The OpenSSH configuration ${sshConfig} does not exist.`,
      next: 'Correct --ssh-config, or leave it out to use ~/.ssh/config.',
    });
  }
  return ok({ user: user.value, jumps, sshConfig });
}

/** As in ssh, the user name extends to the last `@`, and an IPv6 address needs brackets only before a port. */
export function parseDestination(typed: string): SshHop | null {
  const text = typed.replace(/^ssh:\/\//, '');
  const at = text.lastIndexOf('@');
  const user = at === -1 ? null : text.slice(0, at);
  const address = text.slice(at + 1);
  const hop = parseHop(isIPv6(address) ? `[${address}]` : address);
  if (hop === null || !parseHost(hop.host).ok || (user !== null && !parseUser(user).ok)) return null;
  return { ...hop, user };
}

function isValidJump(text: string): boolean {
  const hop = parseHop(text);
  return hop !== null && parseHost(hop.host).ok && (hop.user === null || SAFE_JUMP_USER.test(hop.user));
}
