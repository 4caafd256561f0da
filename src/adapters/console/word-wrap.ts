/** Word wrapping for a terminal. The input must already be escaped (no control characters). */
import { displayWidth } from '../../chat/columns.ts';

/** Matches a space at which a line may break, which excludes the space between a number and its unit (`22 s`). */
const BREAK = / (?<!\d (?=(?:ms|s|min|h|d|[KMG]B)(?![\p{L}\p{N}])))/u;
const NO_BREAK = '\u00a0';

const PROGRAM = String.raw`(?:sudo|ssh|ssh-keygen|lxc|lxd|/lxd|snap|systemctl|journalctl|lockstep|npm|chmod|echo|ps|df|ip) `;
/**
 * Matches a command in a sentence: in parentheses, in quotes, or from the words that introduce it to the end of the
 * clause. Errors and stored texts have no structure that marks it. A match only prevents line breaks.
 */
const COMMAND_IN_SENTENCE = new RegExp(
  [
    String.raw`\(${PROGRAM}(?:[^()]|\([^()]*\))*\)`,
    `"${PROGRAM}[^"]*"`,
    String.raw`(?<=(?::|\b(?:[Rr]un|use|with|in|from)) )${PROGRAM}.*?(?=[.:] |$)`,
  ].join('|'),
  'g',
);

/** Replaces spaces with no-break spaces, so that `wrapProse` keeps the text on one line. */
export function keepTogether(text: string): string {
  return text.replaceAll(' ', NO_BREAK);
}

/** Like `wrap`, but never breaks a command. One that is too long is left to the terminal, which copies it whole. */
export function wrapProse(text: string, width: number): readonly string[] {
  return wrap(text.replaceAll(COMMAND_IN_SENTENCE, keepTogether), width, (word) => !word.includes(NO_BREAK));
}

/** Wraps at spaces and splits any word that is wider than `width`. Always returns at least one line. */
export function wrap(text: string, width: number, canSplit: (word: string) => boolean = () => true): readonly string[] {
  const limit = Math.max(1, width);
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(BREAK)) {
    const joined = line === '' ? word : `${line} ${word}`;
    if (displayWidth(joined) <= limit) {
      line = joined;
      continue;
    }
    if (line !== '') lines.push(line);
    const pieces = canSplit(word) ? splitAtWidth(word, limit) : [word];
    lines.push(...pieces.slice(0, -1));
    line = pieces.at(-1) ?? '';
  }
  lines.push(line);
  return lines.map((each) => each.replaceAll(NO_BREAK, ' '));
}

/** Created on first use, because a process's first segmenter takes about 10 ms. */
let graphemes: Intl.Segmenter | undefined;

/** Splits text into pieces of at most `width` columns, never inside a grapheme cluster. */
function splitAtWidth(text: string, width: number): readonly string[] {
  if (displayWidth(text) <= width) return [text];
  graphemes ??= new Intl.Segmenter('en', { granularity: 'grapheme' });
  const pieces: string[] = [];
  let piece = '';
  for (const { segment } of graphemes.segment(text)) {
    if (piece !== '' && displayWidth(piece + segment) > width) {
      pieces.push(piece);
      piece = '';
    }
    piece += segment;
  }
  pieces.push(piece);
  return pieces;
}
