/** Tests how full and partial API downtime are computed from response timestamps. */
import { expect, test } from 'vitest';
import { computeDowntime } from './upgrade/downtime.ts';

const every = (from: number, to: number): readonly number[] =>
  Array.from({ length: (to - from) / 200 }, (_, index) => from + index * 200);

test('counts the overlap of two outages as full downtime and their union as partial downtime', () => {
  const first = [...every(0, 1000), ...every(3000, 9000)];
  const second = [...every(0, 2000), ...every(5000, 9000)];
  expect(computeDowntime([first, second])).toEqual({ nobodyMs: 1200, notAllMs: 4200 });
});

test('does not count a slow response as downtime', () => {
  expect(computeDowntime([[0, 200, 700, 900]])).toEqual({ nobodyMs: 0, notAllMs: 0 });
});
