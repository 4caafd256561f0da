import fc from 'fast-check';
import { expect, test } from 'vitest';
import { computeNextProbeDelay } from '../../../src/domain/watch/schedule.ts';

const DEFAULTS = { periodMs: 60_000, again: false, incompleteProbes: 0, inTrouble: false, random: 0.5 };

test('probes again after a quarter of the interval when a problem is first seen', () => {
  expect(computeNextProbeDelay({ ...DEFAULTS, again: true })).toBe(15_000);
});

test('backs off to five intervals while a member is unreachable, except during an alert', () => {
  expect(
    [2, 3, 4, 7, 99].map((incompleteProbes) => computeNextProbeDelay({ ...DEFAULTS, incompleteProbes }) / 60_000),
  ).toEqual([1, 1, 2, 5, 5]);
  expect(computeNextProbeDelay({ ...DEFAULTS, incompleteProbes: 99, inTrouble: true })).toBe(60_000);
});

test('adds at most 10% jitter', () => {
  expect([0, 0.5, 1].map((random) => computeNextProbeDelay({ ...DEFAULTS, random }))).toEqual([54_000, 60_000, 66_000]);
  expect([0, 0.5, 1].map((random) => computeNextProbeDelay({ ...DEFAULTS, incompleteProbes: 4, random }))).toEqual([
    108_000, 120_000, 132_000,
  ]);
});

test('confirms a problem within 1.5 intervals if members are reachable, and never waits more than five intervals', () => {
  const random = fc.double({ min: 0, max: 1, noNaN: true });
  fc.assert(
    fc.property(random, fc.nat(50), fc.boolean(), (randomValue, incompleteProbes, inTrouble) => {
      const wait = computeNextProbeDelay({ ...DEFAULTS, random: randomValue, incompleteProbes, inTrouble });
      expect(wait).toBeLessThanOrEqual(300_000);
      const timeToAlert =
        computeNextProbeDelay({ ...DEFAULTS, random: randomValue }) +
        computeNextProbeDelay({ ...DEFAULTS, again: true });
      expect(timeToAlert).toBeLessThanOrEqual(90_000);
    }),
  );
});
