/**
 * Free text out of a line, character for character: quotation marks, line breaks, columns, every script. Only what was read as an
 * option is taken out of it, and the characters that would show the rest in another order. One quotation is its inside. Pure.
 */
import type { Word } from './tokenize.ts';

/** Overrides of the writing direction: nobody types them. */
const REORDERING = /[\u202a-\u202e]/g;

export function withoutReordering(text: string): string {
  return text.replace(REORDERING, '');
}

/** `words` in their order, out of `line`; null where there are none. */
export function freeText(line: string, words: readonly Word[]): string | null {
  const [first, ...others] = words;
  if (first === undefined) return null;
  if (others.length === 0 && first.quoted) return withoutReordering(first.text);
  let text = line.slice(first.start, first.end);
  let before = first;
  for (const word of others) {
    const between = line.slice(before.end, word.start);
    // An option stood there.
    text += between.trim() === '' ? between : (/^\s+/.exec(between)?.[0] ?? ' ');
    text += line.slice(word.start, word.end);
    before = word;
  }
  return withoutReordering(text);
}
