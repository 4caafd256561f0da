import { expect, test } from 'vitest';
import { FAILPOINTS } from '../../../src/engine/failpoints.ts';
import { findSituations, listCases, type Selection } from './cases.ts';
import { SITUATIONS } from './situations.ts';

const ALL: Selection = { seed: 7, failpoints: 'each', random: 300, situations: SITUATIONS };

test('generates the same numbered cases for the same seed and different cases for another seed', () => {
  expect(listCases(ALL)).toEqual(listCases(ALL));
  expect(listCases(ALL)).not.toEqual(listCases({ ...ALL, seed: 8 }));
  expect(listCases(ALL).map(({ number }) => number)).toEqual(listCases(ALL).map((_, index) => index + 1));
});

test('covers every failpoint in every situation, plus one run without a kill', () => {
  const cases = listCases({ ...ALL, random: 0 });
  expect(cases).toHaveLength(SITUATIONS.length * (FAILPOINTS.length + 1));
  for (const situation of SITUATIONS) {
    const failpoints = cases
      .filter((one) => one.situation === situation)
      .flatMap(({ kills }) => kills.map((kill) => (kill.kind === 'place' ? kill.place : '')));
    expect(new Set(failpoints)).toEqual(new Set(FAILPOINTS));
  }
});

test('covers each failpoint once in `once` mode', () => {
  const cases = listCases({ ...ALL, failpoints: 'once', random: 0 });
  expect(cases).toHaveLength(FAILPOINTS.length);
});

test('spreads random kills evenly over the situations, and kills some runs until Lockstep pauses them', () => {
  const cases = listCases({ ...ALL, failpoints: 'none' });
  for (const situation of SITUATIONS) {
    const share = cases.filter((one) => one.situation === situation).length;
    expect(Math.abs(share - 300 / SITUATIONS.length)).toBeLessThan(1);
  }
  expect(cases.filter(({ kills }) => kills.length > 3).length).toBeGreaterThan(20);
  expect(new Set(cases.map(({ answer }) => answer))).toEqual(new Set(['retry', 'done', 'abort']));
});

test('filters situations by strategy or name', () => {
  expect(findSituations('align-revision')).toHaveLength(2);
  expect(findSituations('rollback')).toHaveLength(1);
  expect(findSituations('no such')).toEqual([]);
});
