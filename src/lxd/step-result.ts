/**
 * Parses the output of a step or postcondition check. Its last line, `lockstep-result KIND status=…`, must agree
 * with the exit code, otherwise the outcome is unknown. The values in that line come from the member, so they are
 * truncated and must be treated as untrusted.
 */
import { clipText, decodeText } from './parse/bytes.ts';

/** The exit code of each status. `member/core/result.sh` defines what they mean. */
const EXIT_CODES = { done: 0, already: 3, refused: 4, failed: 5, foreign: 6, waiting: 7 } as const;

export type StepStatus = keyof typeof EXIT_CODES;
export type StepCheckStatus = 'done' | 'not-done' | 'cannot-tell';

/**
 * The exit codes of a command that was killed by its timeout. The `timeout` of uutils up to 0.7 exits with 125 if the
 * command ends at the first signal.
 */
const TIMEOUT_EXIT_CODES: readonly number[] = [124, 125, 137];

export type StepResult =
  /** The script finished and printed a matching result line. The statuses `done` and `already` mean success. */
  | { readonly kind: 'said'; readonly status: StepStatus; readonly values: Readonly<Record<string, string>> }
  /**
   * The result line is missing or does not match the exit code: the script timed out, or the output is not from this
   * script.
   */
  | { readonly kind: 'unknown'; readonly isCutOff: boolean };

const RESULT_LINE = /^lockstep-result ([a-z-]{1,40}) status=([a-z-]{1,20})((?: [a-z0-9-]{1,40}=\S{0,200}){0,20})$/;

interface ResultLine {
  readonly kind: string;
  readonly status: string;
  readonly values: Readonly<Record<string, string>>;
}

function findResultLine(stdout: Uint8Array): ResultLine | undefined {
  const last = decodeText(stdout.subarray(-65_536)).trimEnd().split('\n').at(-1) ?? '';
  const match = RESULT_LINE.exec(last);
  if (match === null) return undefined;
  const [, kind = '', status = '', rest = ''] = match;
  const pairs = rest.split(' ').filter((pair) => pair !== '');
  const values = Object.fromEntries(
    pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), clipText(pair.slice(pair.indexOf('=') + 1))]),
  );
  return { kind, status, values };
}

function isStatus(word: string): word is StepStatus {
  return Object.hasOwn(EXIT_CODES, word);
}

/** `kind` is the name of the command that was called. */
export function parseStepResult(kind: string, stdout: Uint8Array, exitCode: number): StepResult {
  const line = findResultLine(stdout);
  if (line !== undefined && line.kind === kind && isStatus(line.status) && EXIT_CODES[line.status] === exitCode) {
    return { kind: 'said', status: line.status, values: line.values };
  }
  return { kind: 'unknown', isCutOff: TIMEOUT_EXIT_CODES.includes(exitCode) };
}

export interface StepProgress {
  readonly status: 'done' | 'not-done' | 'waiting' | 'failed';
  readonly values: Readonly<Record<string, string>>;
}

/** Parses the check of a polled step, which may also report a failure. Returns null if the output is not a result. */
export function parseStepProgress(kind: string, stdout: Uint8Array, exitCode: number): StepProgress | null {
  const line = findResultLine(stdout);
  if (line?.kind !== kind) return null;
  const { status, values } = line;
  if (status === 'failed' && exitCode === EXIT_CODES.failed) return { status, values };
  if (exitCode !== 0) return null;
  return { status: status === 'done' || status === 'not-done' ? status : 'waiting', values };
}

/** Parses the output of a postcondition check. Anything other than a clear `done` or `not-done` is `cannot-tell`. */
export function parseStepCheck(kind: string, stdout: Uint8Array, exitCode: number): StepCheckStatus {
  const line = findResultLine(stdout);
  if (exitCode !== 0 || line?.kind !== kind) return 'cannot-tell';
  return line.status === 'done' || line.status === 'not-done' ? line.status : 'cannot-tell';
}
