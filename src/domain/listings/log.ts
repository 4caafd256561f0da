/** Folds the repetitions in a log, so that a crash loop does not push out the lines that came before it. */
import type { LogLine } from './records.ts';

export interface FoldedLine extends LogLine {
  /** How often the line occurred in a row, alone or as part of a sequence of lines. `at` is the last occurrence. */
  readonly count: number;
  /** When the first of these occurrences began. The lines of one sequence share this time. */
  readonly firstAt: number;
}

/** One round of a crash loop has up to about 50 lines, most of them from the snap's start script. */
const MAX_SEQUENCE_LINES = 80;
/** The only part of a crash loop's lines that changes with every round. */
const RESTART_COUNTER = /restart counter is at \d+/;

/** Keeps only the last occurrence of each line or sequence of lines that repeats without interruption. */
export function foldRepeats(lines: readonly LogLine[]): readonly FoldedLine[] {
  const keys = lines.map(({ program, text }) => `${program} ${text.replace(RESTART_COUNTER, '')}`);
  const sequences: (readonly FoldedLine[])[] = [];
  for (let end = lines.length; end > 0; ) {
    const { length, count } = findRepetition(keys, end);
    const start = end - length * count;
    const firstAt = lines[start]?.at ?? 0;
    sequences.push(lines.slice(end - length, end).map((line) => ({ ...line, count, firstAt })));
    end = start;
  }
  return sequences.toReversed().flat();
}

/** Finds the repeating sequence that ends at `end` and saves the most lines. Without one, it is a single line. */
function findRepetition(keys: readonly string[], end: number): { readonly length: number; readonly count: number } {
  let best = { length: 1, count: 1 };
  for (let length = 1; length <= Math.min(MAX_SEQUENCE_LINES, end / 2); length += 1) {
    let matched = 0;
    while (matched < end - length && keys[end - 1 - matched] === keys[end - 1 - matched - length]) matched += 1;
    const count = 1 + Math.floor(matched / length);
    if ((count - 1) * length > (best.count - 1) * best.length) best = { length, count };
  }
  return best;
}
