/** Matchers that check the code, member and key facts in a line of `listUnmetConditions`. */
import { expect } from 'vitest';

/** Matches a failure that waiting may resolve. `subject` is the code and member, and `facts` must appear in order. */
export function temporary(subject: string, ...facts: readonly string[]): unknown {
  const escaped = [`${subject}: `, ...facts].map((text) => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return expect.stringMatching(new RegExp(`^${escaped.join('.*')}`));
}

/** Matches a failure that waiting cannot resolve. */
export function permanent(subject: string, ...facts: readonly string[]): unknown {
  return temporary(`${subject} permanent`, ...facts);
}
