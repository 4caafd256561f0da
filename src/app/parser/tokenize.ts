/**
 * A line as typed → words, each with its place, so that free text can be kept as it stands. Owns quotation marks (straight and curly)
 * and the limit. Knows no command. A quotation mark opens only at the beginning of a word or after `=`, and only if it is closed
 * later, so that `it's late` and `the 19" rack` need no care.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { tooLongLine } from '../../messages/answers/lines.ts';

/** More than a form of Slack (3,000) or Discord (4,000) and an option of Discord (6,000) can hold: a pasted log fits. */
export const MAX_LINE = 8000;

export interface Word {
  /** Without quotation marks around it. */
  readonly text: string;
  /** Where the word began with a quotation mark that is closed: never an option or `&`. */
  readonly quoted: boolean;
  /** Place in the line, quotation marks included. */
  readonly start: number;
  readonly end: number;
  /** The quotation mark that was opened and never closed, where there is one; it stands in `text`. */
  readonly unclosed: string | null;
}

const DOUBLE = '"\u201c\u201d\u201e\u201f\u00ab\u00bb';
const SINGLE = "'\u2018\u2019\u201a\u201b";
const SPACE = /[\s\u00a0\u2007\u202f]/;

export function tokenize(text: string): Result<readonly Word[], Problem> {
  if (text.length > MAX_LINE) return err({ code: 'line-too-long', ...tooLongLine(text.length, MAX_LINE) });
  const words: Word[] = [];
  let at = 0;
  while (at < text.length) {
    if (SPACE.test(text[at] ?? '')) {
      at += 1;
      continue;
    }
    const word = readWord(text, at);
    words.push(word);
    at = word.end;
  }
  return ok(words);
}

function readWord(text: string, start: number): Word {
  let value = '';
  let at = start;
  let quoted = false;
  let unclosed: string | null = null;
  while (at < text.length && !SPACE.test(text[at] ?? '')) {
    const char = text[at] ?? '';
    const opens = at === start || text[at - 1] === '=';
    const end = opens && closersOf(char) !== null ? findClosing(text, at) : null;
    if (end !== null) {
      quoted ||= at === start;
      value += text.slice(at + 1, end);
      at = end + 1;
      continue;
    }
    if (opens && closersOf(char) !== null) unclosed = char;
    value += char;
    at += 1;
  }
  return { text: value, quoted, start, end: at, unclosed };
}

function closersOf(char: string): string | null {
  if (DOUBLE.includes(char)) return DOUBLE;
  if (SINGLE.includes(char)) return SINGLE;
  return null;
}

/** A mark closes only where the word ends, so that `'it's late'` and `"a "b" c"` read as meant. */
function findClosing(text: string, open: number): number | null {
  const closers = closersOf(text[open] ?? '') ?? '';
  for (let at = open + 1; at < text.length; at += 1) {
    const next = text[at + 1];
    if (closers.includes(text[at] ?? ' ') && (next === undefined || SPACE.test(next))) return at;
  }
  return null;
}
