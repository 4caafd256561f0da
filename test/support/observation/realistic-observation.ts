/**
 * Arbitrary cluster observations that real LXD could produce, with three reachable members. Each member has a build and
 * may be stopped, and its recorded API extension count may be higher than its build's. Its daemon state follows from
 * LXD's comparison with the other members' rows.
 */
import * as fc from 'fast-check';
import { BUILDS, type BuildName } from './builds.ts';
import type { DaemonState, MemberSpec, ObservationSpec } from './observation-spec.ts';

const BUILDS_WITH_FIX: ReadonlySet<BuildName> = new Set(['5.21.4']);
const NAMES = ['m1', 'm2', 'm3'];

interface MemberHistory {
  readonly build: BuildName;
  /** The build that last wrote the member's row, if the current build never started far enough to overwrite it. */
  readonly remembers: BuildName | null;
  readonly rest: 'running' | 'stopped' | 'failed';
}

const memberHistory: fc.Arbitrary<MemberHistory> = fc.record({
  build: fc.constantFrom<BuildName>('5.21.2', '5.21.3', '5.21.4'),
  remembers: fc.constantFrom<BuildName | null>(null, null, '5.21.3', '5.21.4'),
  rest: fc.constantFrom('running', 'running', 'running', 'stopped', 'failed'),
});

/**
 * Returns the recorded API extension count: the member's own, or the previous one if that is higher. A daemon that
 * finds itself behind rolls back its update of the row.
 */
function getRecordedCount({ build, remembers }: MemberHistory): number {
  return Math.max(BUILDS[build].extensions, remembers === null ? 0 : BUILDS[remembers].extensions);
}

function deriveDaemonState(history: MemberHistory, others: readonly number[]): DaemonState {
  if (history.rest !== 'running') return history.rest;
  const count = BUILDS[history.build].extensions;
  if (others.some((row) => row > count)) return BUILDS_WITH_FIX.has(history.build) ? 'waiting' : 'crash-looping';
  return others.some((row) => row < count) ? 'waiting' : 'serving';
}

export const realisticObservationSpec: fc.Arbitrary<ObservationSpec> = fc
  .record({ lives: fc.tuple(memberHistory, memberHistory, memberHistory), together: fc.boolean() })
  .map(({ lives, together }) => {
    const all = together ? lives.map((member) => ({ ...member, build: lives[0].build })) : lives;
    const rows = all.map(getRecordedCount);
    const members = all.map((member, index): MemberSpec => {
      const daemon = deriveDaemonState(
        member,
        rows.filter((_, at) => at !== index),
      );
      return { name: NAMES[index] ?? '', build: member.build, kept: ['5.21.3', '5.21.4'], daemon };
    });
    return { members, rows: Object.fromEntries(rows.map((row, index) => [NAMES[index], row])) };
  });
