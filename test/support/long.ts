/**
 * How tests are split between `npm test` and `npm run test:long`. A `*.long.test.ts` file belongs to the long suite as a whole; in any
 * other file, a tag decides. A test that uses the helpers below needs the tag `sampled`, or it never runs at its full size.
 */
export const TAGS = [
  { name: 'long', description: 'Runs in the long suite only.' },
  { name: 'sampled', description: 'Runs on a sample in the short suite and at full size in the long suite.' },
];

export const LONG = process.env['SUITE'] === 'long';

/** The number of runs of an expensive property: a tenth in the short suite. */
export function tries(long: number): number {
  return LONG ? long : Math.ceil(long / 10);
}

/** For a long list of similar cases: every tenth in the short suite, the others in the long suite. */
export function sampleOf<T>(all: readonly T[]): readonly T[] {
  return all.filter((_, index) => (index % 10 === 0) !== LONG);
}
