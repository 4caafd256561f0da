/** Lists, counts and other small pieces that sentences share. */
import type { InstalledBuild } from '../domain/message-params/version-findings.ts';

/** Names shown in a list before "and N more". */
const MAX_NAMES = 6;

/** `m1`, `m1 and m2`, `m1, m2 and m3`. */
export function listTruncated(items: readonly string[], last = 'and'): string {
  if (items.length > MAX_NAMES) {
    return `${items.slice(0, MAX_NAMES - 1).join(', ')} and ${items.length - MAX_NAMES + 1} more`;
  }
  const end = items.at(-1) ?? 'nobody';
  return items.length < 2 ? end : `${items.slice(0, -1).join(', ')} ${last} ${end}`;
}

/** `m1, m2 and m3`, however many there are. */
export function listAll(items: readonly string[]): string {
  if (items.length < 2) return items[0] ?? 'nobody';
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1) ?? ''}`;
}

/** `runs` for one, `run` for several. */
export function inflect(count: number, singular: string, pluralForm: string): string {
  return count === 1 ? singular : pluralForm;
}

/** `5.0.1 (313 API extensions)`, or what of it is known. */
export function formatBuild({ release, extensions }: InstalledBuild): string {
  if (release !== null) return extensions === null ? release : `${release} (${extensions} API extensions)`;
  return extensions === null ? 'an unknown release' : `a build with ${extensions} API extensions`;
}

/** Those that are there, one after the other. */
export function joinSentences(...all: readonly (string | null)[]): string {
  return all.filter((singular) => singular !== null).join(' ');
}

/** `5.21/stable`, or `their channel` where none is known. */
export function formatChannels(channels: readonly string[]): string {
  return channels.length === 0 ? 'their channel' : listTruncated(channels, 'or');
}

/** `318`, or `402 and 433`. */
export function formatCounts(counts: readonly number[]): string {
  return counts.join(' and ');
}

/** Characters of a quoted line. */
const MAX_QUOTE_LENGTH = 160;

/** In quotation marks: it is a member's own text. */
export function quoteOutput(output: string): string {
  return `“${output.length > MAX_QUOTE_LENGTH ? `${output.slice(0, MAX_QUOTE_LENGTH - 1)}…` : output}”`;
}

export function formatMebibytes(bytes: number): string {
  return `${Math.floor(bytes / 1024 / 1024)} MiB`;
}

export function plural(count: number, singular: string, pluralForm: string = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : pluralForm}`;
}

/** As it stands within a sentence; what begins with a name keeps its letters. */
export function lowercaseFirst(title: string): string {
  return /^[A-Z][a-z]/.test(title) ? title.charAt(0).toLowerCase() + title.slice(1) : title;
}

/** As many whole sentences as so many characters take; where not even one does, its beginning and an ellipsis. */
export function truncateSentences(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  let result = '';
  for (const sentence of splitSentences(text)) {
    const extended = result === '' ? sentence : `${result} ${sentence}`;
    if (extended.length > maxLength) break;
    result = extended;
  }
  if (result !== '') return result;
  // Not in the middle of a word.
  return `${text
    .slice(0, maxLength - 2)
    .replace(/[\s,;:]+\S*$/, '')
    .toWellFormed()} …`;
}

const SENTENCE_SEGMENTER = new Intl.Segmenter('en', { granularity: 'sentence' });

export function splitSentences(text: string): readonly string[] {
  return [...SENTENCE_SEGMENTER.segment(text)]
    .map(({ segment }) => segment.trim())
    .filter((sentence) => sentence !== '');
}
