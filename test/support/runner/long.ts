/**
 * Splits tests between `npm test` and `npm run test:long`. A `*.long.test.ts` file belongs entirely to the long suite;
 * in other files, tags decide. A test that uses the helpers below needs the `sampled` tag, or it never runs at full
 * size.
 */
export const TAGS = [
  { name: 'long', description: 'Runs in the long suite only.' },
  { name: 'sampled', description: 'Runs on a sample in the short suite and at full size in the long suite.' },
  { name: 'always', description: 'Is exempt from the pool. See pool.ts.' },
  {
    name: 'chained',
    description: 'Shares its setup or state with the other tests, so the file is drawn from the pool as a whole.',
  },
];

export const IS_LONG_SUITE = process.env['SUITE'] === 'long';

/**
 * Returns the number of runs for an expensive property test: all of them in the long suite, and a tenth in the short
 * suite.
 */
export function propertyRuns(long: number): number {
  return IS_LONG_SUITE ? long : Math.ceil(long / 10);
}

/** Selects from a long list of similar cases: every tenth case in the short suite, and the rest in the long suite. */
export function sampleCases<T>(all: readonly T[]): readonly T[] {
  return all.filter((_, index) => (index % 10 === 0) !== IS_LONG_SUITE);
}
