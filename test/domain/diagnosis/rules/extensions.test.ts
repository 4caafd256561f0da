/** Tests how the API extensions missing from an older build are listed, and where the newer build's list comes from. */
import { describe, expect, test } from 'vitest';
import { buildDiagnosisContext } from '../../../../src/domain/diagnosis/diagnosis-context.ts';
import { listMissingExtensions } from '../../../../src/domain/diagnosis/shared/version-skew.ts';
import type { BinaryFacts, MemberFacts, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import type { Release, ReleaseTable } from '../../../../src/domain/observation/release.ts';
import { buildBinaryFacts } from '../../../support/observation/observation-spec.ts';
import { buildObservation } from '../../../support/observation/observation.ts';

/** A fake release table, which is the source of last resort. Each extension name is a single character. */
const TABLE: ReleaseTable = {
  releases: [
    release('1.1', '1', 2, 60),
    release('1.2', '1', 3, 60),
    release('1.3', '1', 3, 61),
    release('2.0', '2', 3, 60),
  ],
  extensionNames: (version) => `ab${version}`.split(''),
};

function release(version: string, series: string, extensions: number, schema: number): Release {
  return { version, series, lts: true, extensions, schema, localSchema: 42, hasFix: false };
}

function facts(
  version: string | null,
  names: string | null,
  overrides: Partial<BinaryFacts> = {},
): Partial<MemberFacts> {
  const binary = {
    ...buildBinaryFacts('5.0.2'),
    revision: '1',
    extensions: names?.length ?? 2,
    names: names === null ? null : names.split(''),
  };
  const rest = { revision: '1', tracking: null, held: true, inCohort: false, disabled: false, broken: false };
  const snap: SnapFacts | null = version === null ? null : { version, ...rest };
  return { binaries: [{ ...binary, ...overrides }], snap, process: null, api: null };
}

/** Returns the extension names that the first member lacks compared with a newer build that has three extensions. */
function missing(...memberFacts: readonly Partial<MemberFacts>[]): readonly string[] {
  const members = memberFacts.map((one, index) => ({ name: `m${index + 1}`, facts: one }));
  const context = buildDiagnosisContext(buildObservation({ members, rows: null }), TABLE);
  return listMissingExtensions(context, context.reached[0], 3);
}

const olderBuild = (): Partial<MemberFacts> => facts('1.1', 'ab');
const withApiExtensions = (names: string): Partial<MemberFacts> => ({
  api: { version: null, extensions: names.split(''), serverName: null, clustered: true, clusterAddress: null },
});

describe('API extensions missing from an older build', () => {
  test("computes a set difference, in the order of the newer build's list", () => {
    expect(missing(olderBuild(), facts('1.2', 'xby'))).toEqual(['x', 'y']);
  });

  test("returns none if the older build's own names are unknown", () => {
    expect(missing(facts('git', null), facts('1.2', 'xyz'))).toEqual([]);
    expect(missing(facts('git', ''), facts('1.2', 'xyz'))).toEqual([]);
    expect(missing(facts('git', null, { extensions: null }), facts('1.2', 'xyz'))).toEqual([]);
  });

  test('uses the first member that has the newer build', () => {
    expect(missing(olderBuild(), facts('1.2', 'pqr'), facts('1.2', 'xyz'))).toEqual(['p', 'q', 'r']);
    expect(missing(olderBuild(), facts('git', null, { extensions: 3 }), facts('1.2', 'xyz'))).toEqual(['x', 'y', 'z']);
  });

  test('uses a running daemon that reports the higher count', () => {
    expect(missing(olderBuild(), { ...facts('1.1', 'ab'), ...withApiExtensions('xyz') })).toEqual(['x', 'y', 'z']);
    expect(missing(olderBuild(), { ...facts('1.1', 'ab'), ...withApiExtensions('wxyz') }, facts('1.2', 'pqr'))).toEqual(
      ['p', 'q', 'r'],
    );
  });

  test('uses a retained binary if its list is complete', () => {
    const withRetainedBinaries = (...retained: readonly (readonly [number, string | null])[]): Partial<MemberFacts> => {
      const binaries = retained.map(([extensions, names], index) => ({
        ...buildBinaryFacts('5.0.2'),
        revision: `${index + 5}`,
        extensions,
        names: names === null ? null : names.split(''),
      }));
      const own = facts('1.1', 'ab');
      return { ...own, binaries: [...(own.binaries ?? []), ...binaries] };
    };
    expect(missing(olderBuild(), withRetainedBinaries([3, 'xyz']))).toEqual(['x', 'y', 'z']);
    expect(
      missing(olderBuild(), withRetainedBinaries([4, 'wxyz'], [3, null], [3, 'xy'], [4, 'pqr'], [3, 'stu'])),
    ).toEqual(['s', 't', 'u']);
    expect(missing(withRetainedBinaries([3, 'xyz']))).toEqual(['x', 'y', 'z']);
  });

  test('falls back to the release of the same series with a matching count and, if known, schema version', () => {
    expect(missing(olderBuild())).toEqual(['1', '.', '2']);
    expect(missing(facts('1.1', 'ab', { schema: 61 }))).toEqual(['1', '.', '3']);
    expect(missing(facts('1.1', 'ab', { schema: 99 }))).toEqual([]);
    expect(missing(facts('2.0', 'ab'))).toEqual(['2', '.', '0']);
    // No release has this count, so no source can supply the schema version.
    expect(missing(facts('1.1', 'a', { schema: null }))).toEqual(['b', '1', '.', '2']);
  });

  test('returns none for a build of an unknown series', () => {
    expect(missing(facts('git', 'ab'))).toEqual([]);
    expect(missing(facts('9.9', 'ab'))).toEqual([]);
    expect(missing(facts(null, 'ab'))).toEqual([]);
  });
});
