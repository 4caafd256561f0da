/**
 * One part of a probe's output, holding the result of one command, and helpers that report why a part could not be
 * parsed.
 */
import type { FailedPart } from '../../domain/observation/observation.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { clipText, decodeText } from './bytes.ts';

export interface ProbePart {
  /** The exit code of the command that produced this part of the probe's output. */
  readonly code: number;
  readonly bytes: Uint8Array;
}

export type ProbeParts = ReadonlyMap<string, ProbePart>;
export type Parsed<T> = Result<T, FailedPart>;

export function failedPart(part: string, reason: FailedPart['reason'], text: string): FailedPart {
  return { part, reason, text: clipText(text) };
}

export function unparsable(part: string, text: string): { readonly ok: false; readonly error: FailedPart } {
  return err(failedPart(part, 'unparsable', text));
}

/**
 * Classifies an exit code. `timeout` exits with 124 or 137 (uutils up to 0.7 also with 125). A shell exits with 126 or
 * 127 if it cannot run the command.
 */
function toFailureReason(code: number): FailedPart['reason'] {
  if (code === 124 || code === 125 || code === 137) return 'timed-out';
  return code === 126 || code === 127 ? 'command-missing' : 'failed';
}

/**
 * Returns the text of the named part of a probe's output if its exit code is one of `codes`, and an error otherwise.
 */
export function getPartText(parts: ProbeParts, name: string, codes: readonly number[] = [0]): Parsed<string> {
  const part = parts.get(name);
  if (part === undefined) return err(failedPart(name, 'failed', 'no answer'));
  const text = decodeText(part.bytes);
  if (codes.includes(part.code)) return ok(text);
  return err(failedPart(name, toFailureReason(part.code), text === '' ? `exit code ${String(part.code)}` : text));
}
