/**
 * Ids and names as people write and paste them: whatever stands around one (`#r4k2x9a:`, `(prod)`, `Prod.`, marks of a chat, invisible
 * characters of a web page) doesn't count, case doesn't either. Owns what is certainly an id: one that has a digit, whole or
 * its beginning. Without a digit it may begin a sentence (`is fixed`, `rack`), which only somebody who knows the ids can tell. Pure.
 */
import { isDashAlone } from './option-word.ts';
import { editDistance } from '../../domain/common/edit-distance.ts';

export type IdKind = 'run' | 'incident';

/** What was read at the beginning of a word. */
export interface Read {
  readonly name: string;
  /** How much of the word it took: all of it, or less for `r4k2x9a:wrong`; nothing of `prod's`, which is part of a sentence. */
  readonly taken: number;
}

const ID = { run: /^r[0-9a-z]{0,6}/i, incident: /^i[0-9a-z]{0,6}/i } as const;

/** `ｒ４ｋ２ｘ９ａ：`, as Chinese and Japanese keyboards write it, character by character in our letters. */
function inOurLetters(word: string): string {
  return word.replace(/[\uff01-\uff5e]/g, (char) => String.fromCharCode(char.charCodeAt(0) - 0xfee0));
}

/** Whatever is neither letter nor digit goes from both ends. */
export function withoutMarks(word: string): string {
  const all = Array.from(inOurLetters(word));
  const isPart = (char: string): boolean => /[\p{L}\p{N}]/u.test(char);
  const first = all.findIndex(isPart);
  return first === -1 ? '' : all.slice(first, all.findLastIndex(isPart) + 1).join('');
}

const ID_LENGTH = 7;

export function isIdPrefix(kind: IdKind, id: string): boolean {
  return id.length > 0 && ID[kind].exec(id)?.[0] === id;
}

export function isWholeId(kind: IdKind, id: string): boolean {
  return id.length === ID_LENGTH && isIdPrefix(kind, id);
}

/** An id, or the beginning of one, that can be nothing else. */
export function readId(kind: IdKind, word: string): Read | null {
  const read = readAt(word, (text) => ID[kind].exec(text)?.[0].length ?? 0);
  return read === null || !/\d/.test(read.name) ? null : { ...read, name: read.name.toLowerCase() };
}

/** The one of these names that is meant, as it is spelled among them. */
export function readName(names: readonly string[], word: string): Read | null {
  const found = names.flatMap((name) => {
    const read = readAt(word, (text) => (isSame(text.slice(0, name.length), name) ? name.length : 0));
    return read === null ? [] : [{ name, taken: read.taken, isExact: read.name === name }];
  });
  const exact = found.filter(({ isExact }) => isExact);
  const [first, second] = exact.length > 0 ? exact : found;
  return first === undefined || second !== undefined ? null : { name: first.name, taken: first.taken };
}

function readAt(typed: string, lengthOf: (text: string) => number): Read | null {
  const word = inOurLetters(typed);
  const from = /^[^\p{L}\p{N}]*/u.exec(word)?.[0].length ?? 0;
  const to = from + lengthOf(word.slice(from));
  if (to === from) return null;
  const name = word.slice(from, to);
  const behind = word.slice(to);
  if (/^[^\p{L}\p{N}]*$/u.test(behind)) return { name, taken: word.length };
  if (/^['\u2019]s[^\p{L}\p{N}]*$/iu.test(behind)) return { name, taken: 0 };
  const between = /^[:;,!?)\]\u2013\u2014\u3001\u3002]+/.exec(behind);
  return between === null ? null : { name, taken: to + between[0].length };
}

/** The words behind a name that stood at the beginning; a dash alone between them separates as a colon does. Null without any. */
export function wordsBehind(text: string, taken: number): string | null {
  const rest = text.slice(taken).trim();
  const [first = ''] = rest.split(/\s/, 1);
  return (taken > 0 && isDashAlone(first) ? rest.slice(first.length).trim() : rest) || null;
}

function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

export type FirstWord =
  /** One of the ids; `words` are those behind it, or null. */
  | { readonly kind: 'id'; readonly id: string; readonly words: string | null }
  /** None of them, though it can hardly be a word; `near` is one that it may be meant for. */
  | { readonly kind: 'unknown'; readonly typed: string; readonly near: string | null };

/**
 * What the first word of a free text is to somebody who knows the ids; null for a word like any other. Without this, an id of letters
 * alone or a mistyped one would be taken for the reason why another one is rejected or resolved.
 */
export function readFirstWord(kind: IdKind, text: string, ids: readonly string[]): FirstWord | null {
  const [first = ''] = text.split(/\s/, 1);
  const exact = readName(ids, first);
  if (exact !== null) return { kind: 'id', id: exact.name, words: wordsBehind(text, exact.taken) };
  const typed = idTyped(withoutMarks(first).toLowerCase());
  const isOther = isWholeId(kind === 'run' ? 'incident' : 'run', typed);
  if (!/\d/.test(typed) || isOther || Math.abs(typed.length - ID_LENGTH) > 2) return null;
  const near = ids.find((id) => editDistance(typed, id) <= 2) ?? null;
  const isId =
    isWholeId(kind, typed) ||
    /^\P{ASCII}/u.test(typed) ||
    (typed.startsWith(kind.charAt(0)) && !isWordWithNumber(typed));
  return near !== null || isId ? { kind: 'unknown', typed, near } : null;
}

/** `r-4k2x9a` is meant for one, and so is an id whose first letter came from another alphabet. */
function idTyped(word: string): string {
  const whole = /^(\p{L})[-_.]?([0-9a-z]{6})(?![0-9a-z])/u.exec(word);
  return whole === null ? (/^[0-9a-z]*/.exec(word)?.[0] ?? '') : `${whole[1]}${whole[2]}`;
}

/** `rack123`, `issue42`: words that happen to have the length of an id. */
function isWordWithNumber(word: string): boolean {
  return /^\p{L}[a-z]{2,}\d+$/u.test(word);
}

/** Whole ids anywhere in a text: whoever writes `the one is r4k2x9a` does not mean another. `ids` are those that there are. */
export function idsIn(kind: IdKind, text: string, ids: readonly string[]): readonly string[] {
  const words = inOurLetters(text)
    .toLowerCase()
    .split(/[^\p{L}\p{N}]+/u);
  return words.filter(
    (word) => ids.includes(word) || (isWholeId(kind, word) && /\d/.test(word) && !isWordWithNumber(word)),
  );
}

/** `the one on prod`, `on prod: …`: what leads to a name. */
const LEAD = /^(?:(?:the|one|on|in|at|for|of|cluster|run|incident|id)\b[\s:=]*)+/i;

/** The text from its first word that may be a name, and whether others led there. */
export function afterLead(text: string): { readonly text: string; readonly isLed: boolean } {
  const rest = text.replace(LEAD, '');
  return { text: rest, isLed: rest !== text };
}
