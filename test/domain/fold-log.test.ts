import fc from 'fast-check';
import { expect, test } from 'vitest';
import { foldRepeats } from '../../src/domain/listings/log.ts';
import { buildCrashLoopLog } from '../support/engine/fake-reader.ts';

const toLines = (letters: string) => letters.split('').map((text, at) => ({ at, program: 'lxd.daemon', text }));

test.each([
  ['', ''],
  ['abc', 'a1 b1 c1'],
  ['aaab', 'a3 b1'],
  ['xabababy', 'x1 a3 b3 y1'],
  ['abca', 'a1 b1 c1 a1'],
])('folds %j to %j', (letters, expected) => {
  const folded = foldRepeats(toLines(letters));
  expect(folded.map(({ text, count }) => `${text}${count}`).join(' ')).toBe(expected);
});

test('keeps the line before a crash loop, and its last round', () => {
  const log = buildCrashLoopLog(900);
  const round = log.slice(-5).map((line) => ({ ...line, count: 900, firstAt: log[1]?.at }));
  expect(foldRepeats(log)).toEqual([{ ...log[0], count: 1, firstAt: log[0]?.at }, ...round]);
});

test('loses no line: unfolding gives the original', () => {
  fc.assert(
    fc.property(fc.stringMatching(/^[abc]{0,40}$/), (letters) => {
      const sequences = new Map<number, { text: string; count: number }>();
      for (const { text, count, firstAt } of foldRepeats(toLines(letters))) {
        sequences.set(firstAt, { text: (sequences.get(firstAt)?.text ?? '') + text, count });
      }
      expect([...sequences.values()].map(({ text, count }) => text.repeat(count)).join('')).toBe(letters);
    }),
  );
});
