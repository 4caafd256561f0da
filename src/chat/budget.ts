/**
 * How long a card may be before nobody reads it: lines at the width of a phone, from the first line to the buttons. What does not fit is
 * one press away. Pure.
 */
import { displayWidth } from './columns.ts';

/** Characters in a line of a chat on a phone. */
export const PHONE_WIDTH = 44;

export const MAX_CARD_LINES = {
  status: 12,
  incident: 10,
  plan: 14,
  run: 10,
  milestone: 2,
  refusal: 6,
  doctor: 12,
} as const;

/** Lines that a paragraph takes there. */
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

/** As many of the first texts as fit into so many lines, and always the first. */
export function takeFitting(texts: readonly string[], lines: number): readonly string[] {
  let left = lines;
  return texts.filter((text, index) => {
    left = left < 0 ? left : left - countPhoneLines(text);
    return index === 0 || left >= 0;
  });
}
