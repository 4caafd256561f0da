import fc from 'fast-check';
import { expect, test } from 'vitest';
import { createOverlapFinder } from '../../src/domain/time/overlap-finder.ts';

const period = fc
  .tuple(fc.nat(30), fc.oneof(fc.nat(5), fc.constant(Infinity)))
  .map(([from, length]) => ({ from, to: from + length }));

test('finds the same periods as a comparison with each, in the same order', () => {
  fc.assert(
    fc.property(fc.array(period), period, (periods, wanted) => {
      const expected = periods.filter(({ from, to }) => from <= wanted.to && to >= wanted.from);
      expect(createOverlapFinder(periods, (each) => each)(wanted)).toEqual(expected);
    }),
  );
});
