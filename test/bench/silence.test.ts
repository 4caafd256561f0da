/** How long nobody answered, and how long not all did, from the moments of the answers. */
import { expect, test } from 'vitest';
import { silenceOf } from './upgrade/silence.ts';

const every = (from: number, to: number): readonly number[] =>
  Array.from({ length: (to - from) / 200 }, (_, index) => from + index * 200);

test('one after the other: somebody always answers, and all missing times count once', () => {
  const first = [...every(0, 1000), ...every(3000, 9000)];
  const second = [...every(0, 2000), ...every(5000, 9000)];
  expect(silenceOf([first, second])).toEqual({ nobodyMs: 1200, notAllMs: 4200 });
});

test('a late answer is no silence', () => {
  expect(silenceOf([[0, 200, 700, 900]])).toEqual({ nobodyMs: 0, notAllMs: 0 });
});
