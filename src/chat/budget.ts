/**
 * Line budgets that keep cards readable on a phone. Lines are counted at phone width, from the title to the buttons.
 * Content that does not fit belongs in a Details view.
 */
import { displayWidth } from './columns.ts';

/** Approximate number of characters per line in a chat app on a phone. */
export const PHONE_WIDTH = 44;

export const MAX_CARD_LINES = {
  status: 17,
  incident: 10,
  plan: 17,
  run: 10,
  refusal: 7,
  doctor: 12,
} as const;

/** Counts the lines that a paragraph wraps to at phone width. */
export function countPhoneLines(text: string): number {
  let lines = 1;
  let used = 0;
  for (const word of text.split(' ')) {
    const width = displayWidth(word);
    if (used > 0 && used + 1 + width <= PHONE_WIDTH) {
      used += 1 + width;
      continue;
    }
    if (used > 0) lines += 1;
    lines += Math.max(0, Math.ceil(width / PHONE_WIDTH) - 1);
    used = width - Math.max(0, Math.ceil(width / PHONE_WIDTH) - 1) * PHONE_WIDTH;
  }
  return lines;
}

/** Returns the leading texts that fit in the given number of lines. The first text is always included. */
export function takeFitting(texts: readonly string[], lines: number): readonly string[] {
  let left = lines;
  return texts.filter((text, index) => {
    left = left < 0 ? left : left - countPhoneLines(text);
    return index === 0 || left >= 0;
  });
}
