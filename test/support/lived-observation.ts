/**
 * Clusters as LXD would leave them: each member has a build and was stopped or not, its row may remember more, and what it does follows
 * from LXD's own comparison with the rows of the others. Three members, all of which answer.
 */
import * as fc from 'fast-check';
import { BUILDS, type BuildName } from './builds.ts';
import type { DaemonState, MemberSpec, ObservationSpec } from './observation-spec.ts';

const FIXED: ReadonlySet<BuildName> = new Set(['5.21.4']);
const NAMES = ['m1', 'm2', 'm3'];

interface Life {
  readonly build: BuildName;
  /** A build that its row was written by, when its own start did not get so far as to write it anew. */
  readonly remembers: BuildName | null;
  readonly rest: 'running' | 'stopped' | 'failed';
}

const life: fc.Arbitrary<Life> = fc.record({
  build: fc.constantFrom<BuildName>('5.21.2', '5.21.3', '5.21.4'),
  remembers: fc.constantFrom<BuildName | null>(null, null, '5.21.3', '5.21.4'),
  rest: fc.constantFrom('running', 'running', 'running', 'stopped', 'failed'),
});

/** Its row is its own count, or still the higher one: a start that finds itself behind undoes what it wrote. */
function rowOf({ build, remembers }: Life): number {
  return Math.max(BUILDS[build].extensions, remembers === null ? 0 : BUILDS[remembers].extensions);
}

function daemonOf(own: Life, others: readonly number[]): DaemonState {
  if (own.rest !== 'running') return own.rest;
  const count = BUILDS[own.build].extensions;
  if (others.some((row) => row > count)) return FIXED.has(own.build) ? 'waiting' : 'crash-looping';
  return others.some((row) => row < count) ? 'waiting' : 'serving';
}

export const livedSpec: fc.Arbitrary<ObservationSpec> = fc
  .record({ lives: fc.tuple(life, life, life), together: fc.boolean() })
  .map(({ lives, together }) => {
    const all = together ? lives.map((one) => ({ ...one, build: lives[0].build })) : lives;
    const rows = all.map(rowOf);
    const members = all.map((one, index): MemberSpec => {
      const daemon = daemonOf(
        one,
        rows.filter((_, at) => at !== index),
      );
      return { name: NAMES[index] ?? '', build: one.build, kept: ['5.21.3', '5.21.4'], daemon };
    });
    return { members, rows: Object.fromEntries(rows.map((row, index) => [NAMES[index], row])) };
  });
