/** What takes long and has a shorter test beside it: only `npm run test:long` registers it, so that `npm test` stays short. */
import { describe, test } from 'vitest';

export const LONG = process.env['SUITE'] === 'long';

const leftOut = Object.assign(() => {}, { each: () => () => {}, skipIf: () => () => {} });

export const longTest = LONG ? test : leftOut;
export const longDescribe = LONG ? describe : leftOut;

/** How often a property is tried that starts a process or does other costly things each time. */
export function tries(long: number): number {
  return LONG ? long : Math.ceil(long / 5);
}

/** Of a long list whose items all take the same way: every tenth in the short suite. */
export function sampleOf<T>(all: readonly T[]): readonly T[] {
  return LONG ? all : all.filter((_, index) => index % 10 === 0);
}
