/**
 * Builds, formats and parses calls of the member program. The member validates every argument again
 * (`member/core/arguments.sh`).
 */
import type { MemberCall } from '../domain/plan/member-call.ts';

/** Arguments as callers write them. A list is joined with commas, and an absent or empty one is left out. */
export type CallArguments = Readonly<Record<string, string | number | readonly (string | number)[] | undefined>>;

export const PROGRAM_NAME = 'lockstep-member';

const COMMAND = /^[a-z][a-z-]{0,39}$/;
const KEY = /^[a-z][a-z0-9-]{0,39}$/;
/** None of these characters has a meaning in sh, bash, zsh, csh or fish after `key=`. */
const VALUE = /^[A-Za-z0-9@._:+,/=%-]+$/;

/** Throws on a name or value that cannot be sent, which is a bug in the caller. */
export function buildCall(command: string, args: CallArguments = {}): MemberCall {
  const entries = Object.entries(args).flatMap(([key, value]): [string, string][] => {
    if (typeof value === 'object') return value.length === 0 ? [] : [[key, value.join(',')]];
    return value === undefined ? [] : [[key, String(value)]];
  });
  return requireSafe({ command, args: Object.fromEntries(entries) });
}

/** Returns the call with further arguments. */
export function extendCall({ command, args }: MemberCall, extra: CallArguments): MemberCall {
  return buildCall(command, { ...args, ...extra });
}

/** Formats `COMMAND key=value…`, which needs no quoting in any login shell. */
export function formatCallWords(call: MemberCall): string {
  const { command, args } = requireSafe(call);
  return [command, ...Object.entries(args).map(([key, value]) => `${key}=${value}`)].join(' ');
}

/** Formats the command line that the approver sees and that a member with the installed program receives. */
export function formatCall(call: MemberCall): string {
  return `${PROGRAM_NAME} ${formatCallWords(call)}`;
}

/** Parses the result of `formatCall`. Returns null for any other text. */
export function parseCall(text: string): MemberCall | null {
  const [program, command = '', ...words] = text.split(' ');
  if (program !== PROGRAM_NAME || !words.every((word) => word.includes('='))) return null;
  const entries = words.map((word) => [word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)] as const);
  const call = { command, args: Object.fromEntries(entries) };
  return isSafe(call) && Object.keys(call.args).length === words.length ? call : null;
}

function isSafe({ command, args }: MemberCall): boolean {
  return COMMAND.test(command) && Object.entries(args).every(([key, value]) => KEY.test(key) && VALUE.test(value));
}

function requireSafe(call: MemberCall): MemberCall {
  if (!isSafe(call)) throw new Error('invalid command or argument for the member program');
  return call;
}

/** Formats an integer argument. Throws unless it is within the bounds, since anything else is a bug in the caller. */
export function formatBoundedInt(value: number, min: number, max: number): string {
  if (!Number.isSafeInteger(value) || value < min || value > max)
    throw new Error(`expected an integer from ${String(min)} to ${String(max)}`);
  return String(value);
}

const MAX_WAIT_S = 7200;

/** Validates and formats the number of seconds that a command waits. */
export function formatWaitSeconds(seconds: number): string {
  return formatBoundedInt(seconds, 1, MAX_WAIT_S);
}

/** Reduces any name to one word that the member accepts as a person. */
export function formatPersonWord(name: string): string {
  const word = name
    .replace(/[^A-Za-z0-9@._:+-]+/g, '_')
    .replace(/^_+|_+$/g, '')
    .slice(0, 80);
  return word === '' ? 'unknown' : word;
}
