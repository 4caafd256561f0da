/**
 * Splits a command line into tokens with offsets, so that free text can be recovered verbatim, and enforces the length
 * limit. A straight or curly quote opens only at the start of a token or after `=`, and only if it is closed later, so
 * `it's late` and `the 19" rack` need no escaping.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';

/**
 * Maximum line length. It exceeds the limits of a Slack form (3,000), a Discord form (4,000) and a Discord option
 * (6,000), so any log pasted there fits.
 */
export const MAX_LINE = 8000;

export interface Token {
  /** The token without its enclosing quotes. */
  readonly text: string;
  /** Whether the token starts with a quote that is closed. A quoted token is never an option or `&`. */
  readonly quoted: boolean;
  /** Offsets in the line, including the quotes. */
  readonly start: number;
  readonly end: number;
  /** The opening quote if it is never closed, in which case it remains in `text`. Otherwise null. */
  readonly unclosed: string | null;
}

const DOUBLE = '"\u201c\u201d\u201e\u201f\u00ab\u00bb';
const SINGLE = "'\u2018\u2019\u201a\u201b";
const SPACE = /[\s\u00a0\u2007\u202f]/;
const BEFORE_QUOTATION = /[\s([=]/;
/** The next double quote ends a word too, before any option, as after the 19 in `"the 19" rack"`. */
const STRAY_QUOTE = new RegExp(String.raw`^(?:(?!\s[-\u2013\u2014]+\w)[^${DOUBLE}])*[^\s=${DOUBLE}][${DOUBLE}](?!\S)`);

/** The limit also applies to the text that is entered for a button. */
export function checkLineLength(text: string): Problem | null {
  if (text.length <= MAX_LINE) return null;
  return {
    code: 'line-too-long',
    text: `The command is too long: ${text.length} characters, and the limit is ${MAX_LINE}.`,
    next: 'Shorten the text, or type "help" to see the command syntax.',
  };
}

export function tokenize(text: string): Result<readonly Token[], Problem> {
  const tooLong = checkLineLength(text);
  if (tooLong !== null) return err(tooLong);
  const tokens: Token[] = [];
  let at = 0;
  while (at < text.length) {
    if (SPACE.test(text[at] ?? '')) {
      at += 1;
      continue;
    }
    const token = readToken(text, at);
    tokens.push(token);
    at = token.end;
  }
  return ok(tokens);
}

function readToken(text: string, start: number): Token {
  let value = '';
  let at = start;
  let quoted = false;
  let unclosed: string | null = null;
  while (at < text.length && !SPACE.test(text[at] ?? '')) {
    const char = text[at] ?? '';
    const opens = at === start || text[at - 1] === '=';
    const end = opens && getClosingQuotes(char) !== null ? findClosingQuote(text, at) : null;
    if (end !== null) {
      quoted ||= at === start;
      value += text.slice(at + 1, end);
      at = end + 1;
      continue;
    }
    if (opens && getClosingQuotes(char) !== null) unclosed = char;
    value += char;
    at += 1;
  }
  return { text: value, quoted, start, end: at, unclosed };
}

function getClosingQuotes(char: string): string | null {
  if (DOUBLE.includes(char)) return DOUBLE;
  if (SINGLE.includes(char)) return SINGLE;
  return null;
}

/**
 * Finds the closing quote. A quote closes only at the end of a word, so that `'it's late'` is one token. It skips the
 * pairs in between, as in `"a “quick” loop"`. If those do not pair up, the first quote at the end of a word closes.
 */
function findClosingQuote(text: string, open: number): number | null {
  const quotes = getClosingQuotes(text[open] ?? '') ?? '';
  let first: number | null = null;
  let depth = 0;
  for (let at = open + 1; at < text.length; at += 1) {
    if (!quotes.includes(text[at] ?? ' ')) continue;
    const next = text[at + 1] ?? ' ';
    const endsWord = SPACE.test(next);
    if (endsWord) first ??= at;
    if (endsWord && depth === 0 && !(quotes === DOUBLE && STRAY_QUOTE.test(text.slice(at + 1)))) return at;
    if (!endsWord && (at === open + 1 || BEFORE_QUOTATION.test(text[at - 1] ?? ''))) depth += 1;
    else if (depth > 0 && !/[\p{L}\d]/u.test(next)) depth -= 1;
  }
  return first;
}
