import { expect, test } from 'vitest';
import { growthPerDay } from './trend.ts';

const days = (...values: readonly number[]) => values.map((value, day) => ({ day, value }));

test('what goes up and down does not grow, and one odd sample is no trend', () => {
  expect(growthPerDay(days(40, 41, 40, 41, 40))).toBe(0);
  expect(growthPerDay(days(40, 40, 90, 40, 40))).toBe(0);
  expect(growthPerDay(days(40))).toBe(0);
});

test('one more each day is a leak, whatever else goes up and down', () => {
  expect(growthPerDay(days(40, 41, 42, 43, 44))).toBe(1);
  expect(growthPerDay(days(40, 42, 41, 44, 44, 45))).toBeGreaterThan(0.9);
});
