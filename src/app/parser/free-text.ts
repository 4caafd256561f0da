/**
 * Extracts free text from a command line verbatim, preserving quotes, line breaks and spacing. Only options and
 * bidirectional override characters are removed. If the text is a single quoted token, its quotes are stripped.
 */
import type { Token } from './tokenize.ts';
import { parseOptionToken } from './option-token.ts';

/**
 * Bidirectional embedding and override characters, which would reorder the displayed text and are never typed on
 * purpose.
 */
const BIDI_OVERRIDES = /[\u202a-\u202e]/g;

export function stripBidiOverrides(text: string): string {
  return text.replace(BIDI_OVERRIDES, '');
}

/** Returns the text that `tokens` cover in `line`, or null if there are no tokens. */
export function extractFreeText(line: string, tokens: readonly Token[]): string | null {
  const [first, ...others] = tokens;
  if (first === undefined) return null;
  if (others.length === 0 && first.quoted) return stripBidiOverrides(first.text);
  let text = line.slice(first.start, first.end);
  let previous = first;
  for (const token of others) {
    const between = line.slice(previous.end, token.start);
    // Anything but whitespace between two tokens was an option, so drop it.
    text += between.trim() === '' ? between : (/^\s+/.exec(between)?.[0] ?? ' ');
    text += line.slice(token.start, token.end);
    previous = token;
  }
  return stripBidiOverrides(text);
}

const MAX_REPEATED_LENGTH = 200;

/**
 * Adds the user's text to a suggested command, so that no part of it is read as an option. Text that does not fit in
 * one line of inline code becomes a placeholder.
 */
export function appendFreeText(line: string, text: string | null): string {
  if (text === null) return line;
  if (text.length > MAX_REPEATED_LENGTH || /[`\n]/.test(text)) return `${line} <text>`;
  const hasOption = text.split(/\s+/).some((word) => word.startsWith('-') || parseOptionToken(word) !== null);
  return hasOption ? `${line} -- ${text}` : `${line} ${text}`;
}
