import { expect, test } from 'vitest';
import { growthPerDay } from './trend.ts';

const days = (...values: readonly number[]) => values.map((value, day) => ({ day, value }));

test('reports no growth for fluctuation, one outlier or a single sample', () => {
  expect(growthPerDay(days(40, 41, 40, 41, 40))).toBe(0);
  expect(growthPerDay(days(40, 40, 90, 40, 40))).toBe(0);
  expect(growthPerDay(days(40))).toBe(0);
});

test('detects growth of one per day despite fluctuation', () => {
  expect(growthPerDay(days(40, 41, 42, 43, 44))).toBe(1);
  expect(growthPerDay(days(40, 42, 41, 44, 44, 45))).toBeGreaterThan(0.9);
});
