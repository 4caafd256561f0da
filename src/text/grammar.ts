/** Formatting helpers that messages share: lists, plurals, quotations and truncation. */
import type { VersionMove } from '../domain/plan/actions.ts';
import type { InstalledBuild } from '../domain/finding/shared-params.ts';
import { parseReleaseVersion } from '../domain/observation/release.ts';
import { shortenError, truncate } from '../domain/common/truncate.ts';

/** Maximum number of names in a list. A longer list is cut and ends with "and N more". */
const MAX_NAMES = 6;

/** Joins names as `m1`, `m1 and m2` or `m1, m2 and m3`. A long list ends with "and N more". */
export function listTruncated(items: readonly string[], last = 'and'): string {
  if (items.length > MAX_NAMES) {
    return `${items.slice(0, MAX_NAMES - 1).join(', ')} and ${items.length - MAX_NAMES + 1} more`;
  }
  const end = items.at(-1) ?? 'none';
  return items.length < 2 ? end : `${items.slice(0, -1).join(', ')} ${last} ${end}`;
}

/** Joins names as `m1, m2 and m3`, without truncating the list. */
export function listAll(items: readonly string[]): string {
  if (items.length < 2) return items[0] ?? 'none';
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1) ?? ''}`;
}

/** Chooses the singular or plural form for a count, such as `runs` or `run`. The count is not included. */
export function inflect(count: number, singular: string, pluralForm: string): string {
  return count === 1 ? singular : pluralForm;
}

/** Formats a build as `5.0.1 (313 API extensions)`, omitting any part that is unknown. */
export function formatBuild({ release, extensions }: InstalledBuild): string {
  if (release !== null) return extensions === null ? release : `${release} (${extensions} API extensions)`;
  return extensions === null ? 'an unknown release' : `a build with ${extensions} API extensions`;
}

/** Joins sentences with spaces, skipping nulls. */
export function joinSentences(...all: readonly (string | null)[]): string {
  return all.filter((singular) => singular !== null).join(' ');
}

/** Lists snap channels, such as `5.21/stable`. Returns `their channel` if none is known. */
export function formatChannels(channels: readonly string[]): string {
  return channels.length === 0 ? 'their channel' : listTruncated(channels, 'or');
}

/** Joins counts as `318` or `402 and 433`. */
export function formatCounts(counts: readonly number[]): string {
  return counts.join(' and ');
}

/** Maximum length of a quotation, in characters. */
export const MAX_QUOTE_LENGTH = 160;

/** A shorter quotation has no room for both what failed and why. */
const MIN_QUOTE_LENGTH = 50;

/** Quotes output from a member, shortening it if it is too long. */
export function quoteOutput(output: string): string {
  return `“${shortenError(output, MAX_QUOTE_LENGTH)}”`;
}

/** Makes a sentence fit by shortening its quotation. Returns null if that is not enough. */
function shortenQuotation(sentence: string, maxLength: number): string | null {
  const quoted = /“([^“”]*)”/.exec(sentence)?.[1] ?? '';
  const length = quoted.length - (sentence.length - maxLength);
  return length < MIN_QUOTE_LENGTH ? null : sentence.replace(`“${quoted}”`, () => `“${shortenError(quoted, length)}”`);
}

/** Truncates a title or another single sentence, at the expense of its quotation's middle if it has one. */
export function truncateTitle(title: string, maxLength: number): string {
  return shortenQuotation(title, maxLength) ?? truncate(title, maxLength);
}

export function formatMebibytes(bytes: number): string {
  return `${Math.floor(bytes / 1024 / 1024)} MiB`;
}

export function formatSize(bytes: number): string {
  const gibibytes = bytes / 1024 ** 3;
  return gibibytes < 1 ? formatMebibytes(bytes) : `${gibibytes.toFixed(gibibytes < 10 ? 1 : 0)} GiB`;
}

export function plural(count: number, singular: string, pluralForm: string = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : pluralForm}`;
}

/** Lowercases the first letter of a title for use inside a sentence. A leading name such as `LXD` or `Ceph` is unchanged. */
export function lowercaseFirst(title: string): string {
  return /^(?!Ceph|Incus|Lockstep)[A-Z][a-z]/.test(title) ? title.charAt(0).toLowerCase() + title.slice(1) : title;
}

/**
 * Truncates text to the whole sentences that fit the character limit. If the first sentence is too long, cuts it and
 * adds an ellipsis.
 */
export function truncateSentences(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  let result = '';
  for (const sentence of splitSentences(text)) {
    const extended = result === '' ? sentence : `${result} ${sentence}`;
    if (extended.length > maxLength) break;
    result = extended;
  }
  if (result !== '') return result;
  const shortened = shortenQuotation(splitSentences(text)[0] ?? '', maxLength);
  if (shortened !== null) return shortened;
  // Cut at a word boundary.
  return `${text
    .slice(0, maxLength - 2)
    .replace(/[\s,;:]+\S*$/, '')
    .toWellFormed()} …`;
}

/** Created on first use, because a process's first segmenter takes about 10 ms. */
let sentenceSegmenter: Intl.Segmenter | undefined;

/**
 * The segmenter does not split before a lowercase word, but a sentence can start with a member name such as `m1`. An
 * ellipsis or a common abbreviation does not end a sentence.
 */
const BEFORE_LOWERCASE_SENTENCE = /(?<=[^.\s]\.)(?<!\b(?:e\.g|i\.e|etc|vs|approx)\.) (?=[a-z0-9])/;

/** A quotation stays in one piece, so that a shortened text does not lose its closing quotation mark. */
export function splitSentences(text: string): readonly string[] {
  const masked = text.replace(/“[^“”]*”/g, (quote) => quote.replace(/[!?]|\.(?= )/g, ','));
  let end = 0;
  sentenceSegmenter ??= new Intl.Segmenter('en', { granularity: 'sentence' });
  return [...sentenceSegmenter.segment(masked)]
    .flatMap(({ segment }) => segment.trim().split(BEFORE_LOWERCASE_SENTENCE))
    .filter((sentence) => sentence !== '')
    .map((sentence) => {
      end = masked.indexOf(sentence, end) + sentence.length;
      return text.slice(end - sentence.length, end);
    });
}

/** Shortens `5.21.3-75def3c` to `5.21.3`. A version without a release number is returned unchanged. */
export function shortVersion(version: string): string {
  return parseReleaseVersion(version) ?? version;
}

/** Quotes a name or an address from a member unless it is one plain word, so that it cannot pass for our own text. */
export function formatReported(text: string): string {
  return /^[\w.:[\]-]{1,63}$/.test(text) ? text : quoteOutput(text);
}

export function formatVersionMove({ of, members, version }: VersionMove): string {
  return of === 'roll-back'
    ? `Return ${listAll(members)} to ${version}, on the same track as the other members`
    : `Upgrade ${listAll(members)} to ${version}${members.length > 1 ? ', all at the same time' : ''}`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Any other first word may be the name of a member or an instance, which keeps its case. */
const COMMON_FIRST_WORD =
  /^(?:a|about|all|an|at|both|cause|change|check|connections|do|each|every|it|its|members|no|none|one|only|revision|schema|since|the|their|there|they|this|unknown)\s/;

/** Makes a sentence of a clause or a title. */
export function toSentence(text: string): string {
  return `${(COMMON_FIRST_WORD.test(text) ? capitalize(text) : text).replace(/\.$/, '')}${text.endsWith('…') ? '' : '.'}`;
}
