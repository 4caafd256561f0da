/**
 * Transports a script to a member on the standard input of one short command, so that sudo's log and `ps` show only
 * that command. The command contains the script's length and checks it first: if the script was truncated in transit,
 * or a shell startup file consumed part of it, nothing runs. The command prints `lockstep-begin` before the script,
 * which separates the script's output from anything the login shell printed.
 *
 * Every login shell, including csh and fish, must parse the command the same way. It is therefore one line, and its
 * single-quoted part contains neither `!` nor a backslash.
 */
import type { SshSettings } from '../domain/observation/cluster-config.ts';
import type { ExecPayload } from '../domain/plan/member-call.ts';
import { formatCall } from './call.ts';
import { buildCallScript } from './program.ts';

export interface Envelope {
  readonly command: string;
  readonly input: Uint8Array;
}

/** Printed on standard output just before the script's own output. */
export const BEGIN_LINE = 'lockstep-begin\n';

type EnvelopeSettings = Pick<SshSettings, 'sudo' | 'access'>;

/** Builds the SSH command and its standard input. A member with the installed program receives only the call. */
export function buildEnvelope(payload: ExecPayload, { sudo, access }: EnvelopeSettings): Envelope {
  if ('text' in payload) return wrapScript(payload.text, { sudo });
  const { call, input } = payload;
  // In `shell` access mode, the script of a call with a timeout is itself the standard input of a shell.
  if (input !== undefined && 'timeout' in call.args) throw new Error('a call with input cannot have a timeout');
  if (access === 'shell') return wrapScript(buildCallScript(call), { sudo }, input);
  return { command: formatCall(call), input: input ?? new Uint8Array() };
}

/**
 * Wraps a script for transport. The command uses the C locale, so that lengths are in bytes and sudo's errors can be
 * recognized. Trailing newlines are not sent, because `$(…)` would strip them. The script's standard input is
 * `data`, or empty. Throws if the script contains NUL, which a shell variable cannot hold.
 */
function wrapScript(text: string, { sudo }: { readonly sudo: boolean }, data?: Uint8Array): Envelope {
  if (text.includes('\0')) throw new Error('a shell script cannot contain a NUL byte');
  const input = new TextEncoder().encode(text.replace(/\n+$/, ''));
  const length = String(input.length);
  // Unlike `dd`, some implementations of `head` read ahead, and would swallow the start of the data.
  const read = data === undefined ? `head -c ${length}` : `dd bs=${length} count=1 iflag=fullblock status=none`;
  const run = data === undefined ? 'eval "$t"</dev/null' : 'eval "$t"';
  const script = `LC_ALL=C;t=$(${read});[ \${#t} = ${length} ]&&echo ${BEGIN_LINE.trim()}&&${run}`;
  return {
    command: `env LC_ALL=C ${sudo ? 'sudo -n -- ' : ''}sh -c '${script}'`,
    input: data === undefined ? input : Buffer.concat([input, data]),
  };
}

/**
 * Returns the length of the script that a command from `buildEnvelope` expects on standard input, or null for any other
 * command.
 */
export function parseEnvelopeLength(command: string): number | null {
  const length = /^env LC_ALL=C (?:sudo -n -- )?sh -c 'LC_ALL=C;t=\$\((?:head -c |dd bs=)(\d{1,9})[) ]/.exec(
    command,
  )?.[1];
  return length === undefined ? null : Number(length);
}
