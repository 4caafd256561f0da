/**
 * Recognizes option tokens. Any kind of dash is accepted before the name, because phones, chat clients and word
 * processors replace two hyphens with other dashes. A dash that is not followed by an option name is ordinary text.
 */
import type { Token } from './tokenize.ts';

/** Hyphens, dashes and minus signs, including full-width forms. */
const DASH = String.raw`[-\u2010-\u2015\u2212\ufe58\ufe63\uff0d]`;
const OPTION = new RegExp(String.raw`^(${DASH}{1,3})([A-Za-z_](?:[\w]|${DASH})*)(?:(=|:)([\s\S]*))?$`);

export interface OptionToken {
  readonly name: string;
  /** The value after `=` or `:`, or null if there is none. */
  readonly value: string | null;
}

/** Returns the option if the token is one of `names`, otherwise null. A quoted token is never an option. */
export function findOption(names: readonly string[], token: Pick<Token, 'text' | 'quoted'>): OptionToken | null {
  const option = token.quoted ? null : parseOptionToken(token.text);
  return option !== null && names.includes(option.name) ? option : null;
}

/** Parses any token that looks like an option, whether or not the option exists. */
export function parseOptionToken(token: string): OptionToken | null {
  const [, , name, separator, value = ''] = OPTION.exec(token) ?? [];
  if (name === undefined) return null;
  // With a trailing colon, as in `--severity:`, the value is the next token.
  const hasValue = separator === '=' || value !== '';
  return { name: normalizeDashes(name).toLowerCase(), value: hasValue && separator !== undefined ? value : null };
}

const DASHES = new RegExp(`${DASH}|_`, 'g');

/**
 * Replaces underscores and typographic dashes with hyphens, so that `patch‑in‑place` copied from a card or web page
 * becomes `patch-in-place`.
 */
export function normalizeDashes(text: string): string {
  return text.replace(DASHES, '-');
}

export function isLoneDash(token: string): boolean {
  return new RegExp(`^${DASH}{1,2}$`).test(token);
}
