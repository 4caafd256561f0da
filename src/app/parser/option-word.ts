/**
 * Options as people type them: one or two dashes of any kind before the name, since phones, chats and word processors make other
 * dashes of two hyphens. Before anything that is no option's name a dash is text. Pure.
 */
import type { Word } from './tokenize.ts';

/** Hyphens, dashes and minus signs, full-width ones included. */
const DASH = String.raw`[-\u2010-\u2015\u2212\ufe58\ufe63\uff0d]`;
const OPTION = new RegExp(String.raw`^(${DASH}{1,3})([A-Za-z_](?:[\w]|${DASH})*)(?:(=|:)([\s\S]*))?$`);

export interface OptionWord {
  readonly name: string;
  /** What stands behind `=` or `:`, or null. */
  readonly value: string | null;
}

/** The option among these names that a word is, or null. What was quoted is none. */
export function findOption(names: readonly string[], word: Pick<Word, 'text' | 'quoted'>): OptionWord | null {
  const option = word.quoted ? null : readOptionWord(word.text);
  const name = option === null ? undefined : names.find((each) => each === option.name);
  return option === null || name === undefined ? null : { ...option, name };
}

/** Whatever looks like an option, known or not. */
export function readOptionWord(word: string): OptionWord | null {
  const [, , name, sign, value = ''] = OPTION.exec(word) ?? [];
  if (name === undefined) return null;
  // Behind `--severity:` the value is the next word.
  const hasValue = sign === '=' || value !== '';
  return { name: withPlainDashes(name).toLowerCase(), value: hasValue && sign !== undefined ? value : null };
}

const DASHES = new RegExp(`${DASH}|_`, 'g');

/** `patch‑in‑place`, as it is copied from a card or a page, is `patch-in-place`. */
export function withPlainDashes(text: string): string {
  return text.replace(DASHES, '-');
}

export function isDashAlone(word: string): boolean {
  return new RegExp(`^${DASH}{1,2}$`).test(word);
}
