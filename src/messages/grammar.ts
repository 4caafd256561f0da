/** Lists, counts and other small pieces that sentences share. */
import type { Build } from '../domain/message-params/versions.ts';

/** Names shown in a list before "and N more". */
const NAMES_SHOWN = 6;

/** `m1`, `m1 and m2`, `m1, m2 and m3`. */
export function listOf(words: readonly string[], last = 'and'): string {
  if (words.length > NAMES_SHOWN) {
    return `${words.slice(0, NAMES_SHOWN - 1).join(', ')} and ${words.length - NAMES_SHOWN + 1} more`;
  }
  const end = words.at(-1) ?? 'nobody';
  return words.length < 2 ? end : `${words.slice(0, -1).join(', ')} ${last} ${end}`;
}

/** `m1, m2 and m3`, however many there are. */
export function listAll(words: readonly string[]): string {
  if (words.length < 2) return words[0] ?? 'nobody';
  return `${words.slice(0, -1).join(', ')} and ${words.at(-1) ?? ''}`;
}

/** `runs` for one, `run` for several. */
export function verb(count: number, one: string, many: string): string {
  return count === 1 ? one : many;
}

/** `5.0.1 (313 API extensions)`, or what of it is known. */
export function buildWords({ release, extensions }: Build): string {
  if (release !== null) return extensions === null ? release : `${release} (${extensions} API extensions)`;
  return extensions === null ? 'an unknown release' : `a build with ${extensions} API extensions`;
}

/** Those that are there, one after the other. */
export function sentences(...all: readonly (string | null)[]): string {
  return all.filter((one) => one !== null).join(' ');
}

/** `5.21/stable`, or `their channel` where none is known. */
export function channelsWords(channels: readonly string[]): string {
  return channels.length === 0 ? 'their channel' : listOf(channels, 'or');
}

/** `318`, or `402 and 433`. */
export function countsWords(counts: readonly number[]): string {
  return counts.join(' and ');
}

/** Characters of a quoted line. */
const QUOTE_LIMIT = 160;

/** In quotation marks: it is a member's own text. */
export function quoteWords(said: string): string {
  return `“${said.length > QUOTE_LIMIT ? `${said.slice(0, QUOTE_LIMIT - 1)}…` : said}”`;
}

export function mebibytes(bytes: number): string {
  return `${Math.floor(bytes / 1024 / 1024)} MiB`;
}

export function plural(count: number, one: string, many: string = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** As it stands within a sentence; what begins with a name keeps its letters. */
export function lowered(title: string): string {
  return /^[A-Z][a-z]/.test(title) ? title.charAt(0).toLowerCase() + title.slice(1) : title;
}

/** As many whole sentences as so many characters take; where not even one does, its beginning and an ellipsis. */
export function shortened(text: string, most: number): string {
  if (text.length <= most) return text;
  let kept = '';
  for (const sentence of sentencesOf(text)) {
    const more = kept === '' ? sentence : `${kept} ${sentence}`;
    if (more.length > most) break;
    kept = more;
  }
  if (kept !== '') return kept;
  // Not in the middle of a word.
  return `${text
    .slice(0, most - 2)
    .replace(/[\s,;:]+\S*$/, '')
    .toWellFormed()} …`;
}

const SENTENCES = new Intl.Segmenter('en', { granularity: 'sentence' });

export function sentencesOf(text: string): readonly string[] {
  return [...SENTENCES.segment(text)].map(({ segment }) => segment.trim()).filter((sentence) => sentence !== '');
}
