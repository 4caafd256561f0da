/** When monitoring probes next. */
import { expect, test } from 'vitest';
import { computeNextProbeDelay } from '../../../src/domain/watch/schedule.ts';

test('the interval varies by a tenth either way', () => {
  const delays = [0, 0.5, 1].map((random) =>
    Math.round(computeNextProbeDelay({ periodMs: 60_000, again: false, random })),
  );
  expect(delays).toEqual([54_000, 60_000, 66_000]);
});

test('a confirmation follows after a quarter of the interval', () => {
  expect(computeNextProbeDelay({ periodMs: 60_000, again: true, random: 1 })).toBe(15_000);
});
