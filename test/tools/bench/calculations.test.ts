/**
 * Tests the benchmarks' own calculations. Only the waiting time that verification requires may be subtracted from
 * Lockstep's overhead.
 */
import { expect, test } from 'vitest';
import { computeRecoveryTimes } from './recovery/recovery-times.ts';
import { type Contestant, measureInTurns } from './stats.ts';

const NAMES = ['m1', 'm2'];

function beats(at: number, m1: number, m2: number): { at: number; heartbeats: Readonly<Record<string, number>> } {
  return { at, heartbeats: { m1, m2 } };
}

test('verification is satisfied by two heartbeats since the approval, the last after all members were ready', () => {
  const watched = {
    readyAt: { m1: 101_000, m2: 102_000 },
    sightings: [beats(101_500, 50_000, 50_000), beats(103_000, 102_900, 102_950), beats(113_000, 112_900, 112_950)],
  };
  expect(computeRecoveryTimes(watched, NAMES, 100_000)).toEqual({
    readyAt: 102_000,
    onlineAt: 103_000,
    ruleAt: 113_000,
  });
});

test("waits for the slower member's second heartbeat, and for one after the last member was ready", () => {
  const watched = {
    readyAt: { m1: 101_000, m2: 104_000 },
    sightings: [
      beats(101_500, 101_200, 90_000),
      beats(103_000, 102_900, 102_950),
      beats(108_000, 107_900, 102_950),
      beats(118_000, 117_900, 117_950),
    ],
  };
  expect(computeRecoveryTimes(watched, NAMES, 100_000)).toEqual({
    readyAt: 104_000,
    onlineAt: 104_000,
    ruleAt: 118_000,
  });
});

test('throws if the cluster was never observed to be healthy', () => {
  const watched = { readyAt: { m1: 101_000 }, sightings: [beats(101_500, 101_200, 90_000)] };
  expect(() => computeRecoveryTimes(watched, NAMES, 100_000)).toThrow('never observed to be healthy');
});

test('contestants take turns, and neither the first round nor the cleanup is counted', async () => {
  const order: string[] = [];
  let now = 0;
  const createContestant = (name: string, ms: number): Contestant => ({
    name,
    run: async () => {
      now += order.includes(name) ? ms : 1000;
      order.push(name);
    },
    cleanUp: async () => {
      now += 500;
    },
  });
  const contestants = [createContestant('a', 10), createContestant('b', 20), createContestant('c', 30)];
  const getSeries = await measureInTurns(contestants, 2, () => now);
  expect(order.join('')).toBe('abcbcacab');
  expect(contestants.map(getSeries)).toEqual([
    { name: 'a', ms: [10, 10] },
    { name: 'b', ms: [20, 20] },
    { name: 'c', ms: [30, 30] },
  ]);
});
