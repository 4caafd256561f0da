/** Wrapping for a terminal. Pure. Takes text that is already visible (no control characters). */
import { widthOf } from '../../chat/columns.ts';

/** Not between a number and its unit: `22 s`. */
const BREAK = / (?<!\d (?=(?:ms|s|min|h|d|[KMG]B)(?![\p{L}\p{N}])))/u;
const NO_BREAK = '\u00a0';

/** For text of which no line begins within, where there is room for the whole. */
export function unbroken(text: string, width: number): string {
  return widthOf(text) <= width ? text.replaceAll(' ', NO_BREAK) : text;
}

/** Breaks at blanks; a word that is wider than a line is cut. At least one line. */
export function wrap(text: string, width: number): readonly string[] {
  const limit = Math.max(1, width);
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(BREAK)) {
    const joined = line === '' ? word : `${line} ${word}`;
    if (widthOf(joined) <= limit) {
      line = joined;
      continue;
    }
    if (line !== '') lines.push(line);
    const pieces = cut(word, limit);
    lines.push(...pieces.slice(0, -1));
    line = pieces.at(-1) ?? '';
  }
  lines.push(line);
  return lines.map((each) => each.replaceAll(NO_BREAK, ' '));
}

const SIGNS = new Intl.Segmenter('en', { granularity: 'grapheme' });

/** Cuts at the column, and never through a sign that is made of several characters. */
function cut(text: string, width: number): readonly string[] {
  const pieces: string[] = [];
  let piece = '';
  for (const { segment } of SIGNS.segment(text)) {
    if (piece !== '' && widthOf(piece + segment) > width) {
      pieces.push(piece);
      piece = '';
    }
    piece += segment;
  }
  pieces.push(piece);
  return pieces;
}
