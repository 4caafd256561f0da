/**
 * Recognizes IDs and names in typed or pasted text. Case and surrounding punctuation, markup or invisible characters
 * are ignored (`#RUN_ID:`, `(prod)`, `Prod.`).
 *
 * An ID or ID prefix is unambiguous only if it contains a digit. Without one it may be an ordinary word (`is fixed`,
 * `rack`), and must be compared with the existing IDs.
 */
import { isLoneDash } from './option-token.ts';
import { editDistance } from '../../domain/common/edit-distance.ts';

export type IdKind = 'run' | 'incident';

/** A name or ID found at the start of a word. */
export interface NameMatch {
  readonly name: string;
  /**
   * Number of characters of the word that the match consumes: usually all, fewer for `RUN_ID:wrong`, and none for
   * `prod's`, which stays part of the sentence.
   */
  readonly consumed: number;
}

const ID = { run: /^r[0-9a-z]{0,6}/i, incident: /^i[0-9a-z]{0,6}/i } as const;

/**
 * Converts full-width characters from Chinese and Japanese keyboards (`ｒ４ｋ２ｘ９ａ：`) to ASCII. The length is unchanged.
 */
function toHalfWidth(word: string): string {
  return word.replace(/[\uff01-\uff5e]/g, (char) => String.fromCharCode(char.charCodeAt(0) - 0xfee0));
}

/** Strips everything but letters and digits from both ends of a word. */
export function trimPunctuation(word: string): string {
  const all = Array.from(toHalfWidth(word));
  const isAlphanumeric = (char: string): boolean => /[\p{L}\p{N}]/u.test(char);
  const first = all.findIndex(isAlphanumeric);
  return first === -1 ? '' : all.slice(first, all.findLastIndex(isAlphanumeric) + 1).join('');
}

const ID_LENGTH = 7;

export function isIdPrefix(kind: IdKind, id: string): boolean {
  return id.length > 0 && ID[kind].exec(id)?.[0] === id;
}

export function isCompleteId(kind: IdKind, id: string): boolean {
  return id.length === ID_LENGTH && isIdPrefix(kind, id);
}

/** Matches an ID or ID prefix that contains a digit and therefore cannot be an ordinary word. */
export function matchId(kind: IdKind, word: string): NameMatch | null {
  const match = matchAtStart(word, (text) => ID[kind].exec(text)?.[0].length ?? 0);
  return match === null || !/\d/.test(match.name) ? null : { ...match, name: match.name.toLowerCase() };
}

/**
 * Matches the word against `names`, preferring an exact-case match, and returns the name in its canonical spelling.
 * Returns null if there is no unique match.
 */
export function matchName(names: readonly string[], word: string): NameMatch | null {
  const found = names.flatMap((name) => {
    const match = matchAtStart(word, (text) => (equalsIgnoreCase(text.slice(0, name.length), name) ? name.length : 0));
    return match === null ? [] : [{ name, taken: match.consumed, isExact: match.name === name }];
  });
  const exact = found.filter(({ isExact }) => isExact);
  const [first, second] = exact.length > 0 ? exact : found;
  return first === undefined || second !== undefined ? null : { name: first.name, consumed: first.taken };
}

function matchAtStart(typed: string, matchLength: (text: string) => number): NameMatch | null {
  const word = toHalfWidth(typed);
  const from = /^[^\p{L}\p{N}]*/u.exec(word)?.[0].length ?? 0;
  const to = from + matchLength(word.slice(from));
  if (to === from) return null;
  const name = word.slice(from, to);
  const suffix = word.slice(to);
  if (/^[^\p{L}\p{N}]*$/u.test(suffix)) return { name, consumed: word.length };
  if (/^['\u2019]s[^\p{L}\p{N}]*$/iu.test(suffix)) return { name, consumed: 0 };
  const separator = /^[:;,!?)\]\u2013\u2014\u3001\u3002]+/.exec(suffix);
  return separator === null ? null : { name, consumed: to + separator[0].length };
}

/**
 * Returns the text after a leading name, or null if there is none. A lone dash after the name is dropped, like a colon.
 */
export function getTextAfterName(text: string, taken: number): string | null {
  const rest = text.slice(taken).trim();
  const [first = ''] = rest.split(/\s/, 1);
  return (taken > 0 && isLoneDash(first) ? rest.slice(first.length).trim() : rest) || null;
}

function equalsIgnoreCase(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

export type LeadingId =
  /** The text starts with an existing ID. `rest` is the text after the ID, or null. */
  | { readonly kind: 'id'; readonly id: string; readonly rest: string | null }
  /** The first word looks like an ID but matches none. `near` is the closest existing ID, if any. */
  | { readonly kind: 'unknown'; readonly typed: string; readonly near: string | null };

/**
 * Classifies the first word of free text against the existing IDs, and returns null for an ordinary word. Without this
 * check, a letters-only or mistyped ID would be read as the reason for rejecting or resolving a different run or
 * incident.
 */
export function parseLeadingId(kind: IdKind, text: string, ids: readonly string[]): LeadingId | null {
  const [first = ''] = text.split(/\s/, 1);
  const exact = matchName(ids, first);
  if (exact !== null) return { kind: 'id', id: exact.name, rest: getTextAfterName(text, exact.consumed) };
  const typed = normalizeTypedId(trimPunctuation(first).toLowerCase());
  const isOther = isCompleteId(kind === 'run' ? 'incident' : 'run', typed);
  if (!/\d/.test(typed) || isOther || Math.abs(typed.length - ID_LENGTH) > 2) return null;
  const near = ids.find((id) => editDistance(typed, id) <= 2) ?? null;
  const isId =
    isCompleteId(kind, typed) ||
    /^\P{ASCII}/u.test(typed) ||
    (typed.startsWith(kind.charAt(0)) && !isWordWithNumber(typed));
  return near !== null || isId ? { kind: 'unknown', typed, near } : null;
}

/**
 * Extracts the ID that the user probably meant, allowing for a separator (`r-4k2x9a`) or a first letter from another
 * alphabet.
 */
function normalizeTypedId(word: string): string {
  const whole = /^(\p{L})[-_.]?([0-9a-z]{6})(?![0-9a-z])/u.exec(word);
  return whole === null ? (/^[0-9a-z]*/.exec(word)?.[0] ?? '') : `${whole[1]}${whole[2]}`;
}

/** Matches words such as `rack123` and `issue42`, which only happen to look like IDs. */
function isWordWithNumber(word: string): boolean {
  return /^\p{L}[a-z]{2,}\d+$/u.test(word);
}

/**
 * Finds complete IDs anywhere in the text, so that `the one is RUN_ID` is never applied to another run. `ids` are the
 * existing IDs.
 */
export function findIdsInText(kind: IdKind, text: string, ids: readonly string[]): readonly string[] {
  const words = toHalfWidth(text)
    .toLowerCase()
    .split(/[^\p{L}\p{N}]+/u);
  return words.filter(
    (word) => ids.includes(word) || (isCompleteId(kind, word) && /\d/.test(word) && !isWordWithNumber(word)),
  );
}

/** Filler words that can precede a name, as in `the one on prod` or `on prod: …`. */
const FILLER = /^(?:(?:the|one|on|in|at|for|of|cluster|run|incident|id)\b[\s:=]*)+/i;

/** Strips leading filler words and reports whether there were any. */
export function stripFillerWords(text: string): { readonly text: string; readonly hadFiller: boolean } {
  const rest = text.replace(FILLER, '');
  return { text: rest, hadFiller: rest !== text };
}

/** Whether the first word stands apart, as in `prod` or `prod: too late`, instead of starting a sentence. */
export function isLeadingLabel(text: string): boolean {
  const [first = '', second] = stripFillerWords(text).text.split(/\s+/, 2);
  return second === undefined || /[:,\uff1a]/.test(first) || isLoneDash(second);
}
