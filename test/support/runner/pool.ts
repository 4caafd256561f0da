/**
 * The pool holds the slow tests of which `.ci/full` runs one share: those in `*.lab.test.ts` and `*.long.test.ts`
 * files, unless they are tagged `always`. Without LOCKSTEP_POOL, a suite runs its whole pool.
 */
import { createHash } from 'node:crypto';

export interface Draw {
  readonly seed: number;
  readonly shares: number;
}

interface TaggedTest {
  readonly tags?: readonly string[] | undefined;
}

/** Reads LOCKSTEP_POOL, which has the form `SEED/SHARES`. */
export function readDraw(text = process.env['LOCKSTEP_POOL'] ?? ''): Draw | null {
  if (text === '') return null;
  const [, seed, shares] = /^(\d{1,9})\/([1-9]\d?)$/.exec(text) ?? [];
  if (seed === undefined) throw new Error(`LOCKSTEP_POOL must have the form SEED/SHARES, such as 7/8, not ${text}`);
  return { seed: Number(seed), shares: Number(shares) };
}

/**
 * Returns the tests of a file that this draw leaves out. They are dealt to the shares in turn, so the shares are of
 * similar size, and as many consecutive seeds as there are shares run every test once.
 */
export function listUndrawn<T extends TaggedTest>(file: string, tests: readonly T[], draw: Draw | null): readonly T[] {
  if (draw === null || !/\.(?:lab|long)\.test\.ts$/.test(file)) return [];
  const first = draw.seed + createHash('sha256').update(file).digest().readUInt16BE();
  return tests
    .filter(({ tags = [] }) => !tags.includes('always'))
    .filter(({ tags = [] }, index) => (first + (tags.includes('chained') ? 0 : index)) % draw.shares !== 0);
}
