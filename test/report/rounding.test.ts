/** A rounded duration never says more than was measured. */
import { expect, test } from 'vitest';
import { formatMinute, formatRoundedRange } from '../../src/messages/report/rounding.ts';

test.for([
  [0, 59, 'less than a minute'],
  [50, 70, 'about 1 min'],
  [219, 278, 'about 4 to 5 min'],
  [219, 268, 'about 4 min'],
  [1140, 1260, 'about 20 min'],
  [3960, 4080, 'about 1 h 7 min'],
  [3570, 3620, 'about 1 h'],
  [100_000, 100_100, 'about 1 d 4 h'],
  [5, 61, 'at most 2 min'],
  [170, 490, 'between 2 min and 9 min'],
  [179, Infinity, 'at least 2 min'],
  [5, Infinity, null],
] as const)('%d s to %d s is %s', ([least, most, text]) => {
  expect(formatRoundedRange({ least: least * 1000, most: most * 1000 })).toBe(text);
});

test('a time on another day has its date', () => {
  const start = Date.parse('2026-11-30T23:50:00Z');
  expect([5, 15].map((minutes) => formatMinute(start + minutes * 60_000, start))).toEqual(['23:55', '1 Dec 00:05']);
});
