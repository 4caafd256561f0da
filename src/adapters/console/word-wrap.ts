/** Word wrapping for a terminal. The input must already be escaped (no control characters). */
import { displayWidth } from '../../chat/columns.ts';

/** Matches a space at which a line may break, which excludes the space between a number and its unit (`22 s`). */
const BREAK = / (?<!\d (?=(?:ms|s|min|h|d|[KMG]B)(?![\p{L}\p{N}])))/u;
const NO_BREAK = '\u00a0';

/** Replaces spaces with no-break spaces so that `wrap` keeps the text on one line, provided that it fits in `width`. */
export function keepTogether(text: string, width: number): string {
  return displayWidth(text) <= width ? text.replaceAll(' ', NO_BREAK) : text;
}

/** Wraps at spaces and splits any word that is wider than `width`. Always returns at least one line. */
export function wrap(text: string, width: number): readonly string[] {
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
    const pieces = splitAtWidth(word, limit);
    lines.push(...pieces.slice(0, -1));
    line = pieces.at(-1) ?? '';
  }
  lines.push(line);
  return lines.map((each) => each.replaceAll(NO_BREAK, ' '));
}

const GRAPHEMES = new Intl.Segmenter('en', { granularity: 'grapheme' });

/** Splits text into pieces of at most `width` columns, never inside a grapheme cluster. */
function splitAtWidth(text: string, width: number): readonly string[] {
  const pieces: string[] = [];
  let piece = '';
  for (const { segment } of GRAPHEMES.segment(text)) {
    if (piece !== '' && displayWidth(piece + segment) > width) {
      pieces.push(piece);
      piece = '';
    }
    piece += segment;
  }
  pieces.push(piece);
  return pieces;
}
