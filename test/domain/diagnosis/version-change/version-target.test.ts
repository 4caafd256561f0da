/**
 * Tests how a target version or revision is resolved to an extension count and schema version, and which `check`
 * command is suggested.
 */
import { describe, expect, test } from 'vitest';
import { type DiagnosisContext, buildDiagnosisContext } from '../../../../src/domain/diagnosis/diagnosis-context.ts';
import {
  findCompatibleRelease,
  findFirstFixedRelease,
  type VersionTarget,
  type VersionTargetResult,
  resolveVersionTarget,
} from '../../../../src/domain/diagnosis/version-change/version-target.ts';
import type { BinaryFacts, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import { listInstalledSeries, type ReleaseTable } from '../../../../src/domain/observation/release.ts';
import {
  buildBinaryFacts,
  type MemberSpec,
  type ObservationSpec,
} from '../../../support/observation/observation-spec.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { listFakeExtensionNames, RELEASES } from '../../../support/observation/releases.ts';
import { aSnap } from '../../../support/observation/member-facts.ts';

function buildContext(members: ObservationSpec['members'], releases: ReleaseTable = RELEASES): DiagnosisContext {
  return buildDiagnosisContext(buildObservation({ members }), releases);
}

function resolve(
  members: ObservationSpec['members'],
  to: string,
  releases: ReleaseTable = RELEASES,
): VersionTargetResult {
  return resolveVersionTarget(buildContext(members, releases), to);
}

function requireKnownTarget(
  members: ObservationSpec['members'],
  to: string,
  releases: ReleaseTable = RELEASES,
): VersionTarget {
  const result = resolve(members, to, releases);
  if (result.kind !== 'known') throw new Error(result.reason.of);
  return result.target;
}

function snap(version: string, revision: string): SnapFacts {
  return aSnap({ version, revision, tracking: null });
}

/** Returns the spec of a member that retains the given binaries in addition to the installed one. */
function withRetainedBinaries(...overrides: readonly Partial<BinaryFacts>[]): Omit<MemberSpec, 'name'> {
  const retained = overrides.map((one) => ({ ...buildBinaryFacts('5.0.1'), ...one }));
  return { facts: { binaries: [buildBinaryFacts('5.0.2'), ...retained] } };
}

describe('target version', () => {
  test("is found in the release table, with or without the snap's commit suffix", () => {
    const target = {
      version: '5.0.4',
      series: '5.0',
      lts: true,
      extensions: 340,
      schema: 60,
      localSchema: 42,
      hasFix: false,
      names: listFakeExtensionNames('5.0', 340),
      notes: [],
    };
    for (const to of ['5.0.4', ' 5.0.4 ', '5.0.4-a3c1b2d']) {
      expect(resolve(threeMemberSpecs({}), to)).toEqual({ kind: 'known', target });
    }
  });

  test("is measured from a member's binary, with a note if the count differs from the release table", () => {
    const binary = { ...buildBinaryFacts('5.0.2'), extensions: 320, schema: 61, names: ['a'] };
    expect(requireKnownTarget(threeMemberSpecs({}, { m2: { facts: { binaries: [binary] } } }), '5.0.2')).toMatchObject({
      extensions: 318,
      notes: [],
    });
    const all = threeMemberSpecs({ facts: { binaries: [binary], process: null, api: null } });
    expect(requireKnownTarget(all, '5.0.2')).toMatchObject({
      extensions: 320,
      schema: 61,
      names: ['a'],
      notes: [{ of: 'other-count', version: '5.0.2', extensions: 320, usual: 318 }],
    });
  });

  test('is not measured on a member with a different or unknown version, or an unreadable binary', () => {
    const binary = { ...buildBinaryFacts('5.0.2'), extensions: 320 };
    const other = { facts: { snap: snap('5.0.3-x', '502'), binaries: [binary], process: null, api: null } };
    const none = { facts: { snap: null, binaries: [binary], process: null, api: null } };
    const unreadable = { daemon: 'stopped', facts: { binaries: [] } } as const;
    for (const one of [other, none, unreadable]) {
      expect(requireKnownTarget(threeMemberSpecs({}, { m1: one }), '5.0.2')).toMatchObject({
        extensions: 318,
        notes: [],
      });
    }
  });

  test.each([
    ['5.0.99', 'unlisted'],
    ['latest', 'no-version'],
    ['x12y', 'no-version'],
    ['502 503', 'no-version'],
  ])('resolves "%s" as unknown and gives the reason', (to, reasonCode) => {
    expect(resolve(threeMemberSpecs({}), to)).toEqual({ kind: 'unknown', reason: { of: reasonCode } });
  });
});

describe('target revision', () => {
  test('is resolved from the binary that the members retain', () => {
    for (const to of ['501', ' 501 ']) {
      expect(resolve(threeMemberSpecs({ kept: ['5.0.1'] }), to)).toEqual({
        kind: 'known',
        target: {
          extensions: 313,
          schema: 60,
          localSchema: 42,
          hasFix: false,
          series: '5.0',
          lts: true,
          names: listFakeExtensionNames('5.0', 313),
          notes: [],
        },
      });
    }
  });

  test('adds a download note if only some members retain the revision', () => {
    const some = threeMemberSpecs({}, { m2: { kept: ['5.0.1'] } });
    const note = { of: 'not-downloaded' };
    expect(requireKnownTarget(some, '501').notes).toEqual([note]);
    expect(
      requireKnownTarget(threeMemberSpecs({ kept: ['5.0.1'] }, { m3: { reach: UNREACHABLE } }), '501').notes,
    ).toEqual([note]);
  });

  test.each<readonly [string, ObservationSpec['members'], string]>([
    ['that no member retains', threeMemberSpecs({}), 'no-binary'],
    ['whose binary could not be read', threeMemberSpecs(withRetainedBinaries({ extensions: null })), 'no-binary'],
    [
      'with two counts',
      threeMemberSpecs(withRetainedBinaries({}), { m2: withRetainedBinaries({ extensions: 314 }) }),
      'several-binaries',
    ],
    [
      'with two schemas',
      threeMemberSpecs(withRetainedBinaries({}), { m2: withRetainedBinaries({ schema: 61 }) }),
      'several-binaries',
    ],
    [
      'in a cluster of two architectures',
      threeMemberSpecs(withRetainedBinaries({}), { m3: { facts: { architecture: 'aarch64' } } }),
      'several-architectures',
    ],
  ])('resolves a revision %s as unknown', (_, members, reasonCode) => {
    expect(resolve(members, '501')).toEqual({ kind: 'unknown', reason: { of: reasonCode } });
  });

  test("matches releases of the members' series that have the same count and schema version", () => {
    // Both 5.21.2 and 6.1 have 387 API extensions.
    const retained = withRetainedBinaries({ revision: '900', extensions: 387, schema: 73, names: null });
    const facts = (version: string) => ({ facts: { ...retained.facts, snap: snap(version, '502') } });
    expect(requireKnownTarget(threeMemberSpecs(facts('5.21.3-1')), '900')).toMatchObject({
      series: '5.21',
      lts: true,
      hasFix: false,
      names: [],
    });
    expect(requireKnownTarget(threeMemberSpecs(facts('6.3')), '900')).toMatchObject({ series: '6', lts: false });
    expect(requireKnownTarget(threeMemberSpecs(facts('5.0.2-1')), '900')).toMatchObject({
      series: null,
      lts: false,
      hasFix: null,
    });
  });

  test('uses the version label of a member that has the revision installed', () => {
    const binary = { ...buildBinaryFacts('5.21.2'), revision: '900' };
    const installed = { facts: { snap: snap('6.1-1', '900'), binaries: [binary], process: null, api: null } };
    const retainingMember = { build: '5.21.3', facts: { binaries: [buildBinaryFacts('5.21.3'), binary] } } as const;
    expect(requireKnownTarget(threeMemberSpecs(retainingMember, { m1: installed }), '900')).toMatchObject({
      series: '6',
      lts: false,
    });
    const elsewhere = { build: '5.21.3', facts: { binaries: [binary] } } as const;
    const unlabeled = { ...installed, facts: { ...installed.facts, snap: snap('git-1', '900') } };
    expect(requireKnownTarget(threeMemberSpecs(elsewhere, { m1: unlabeled }), '900')).toMatchObject({
      series: '5.21',
      lts: true,
    });
  });

  test('matches by count if the schema version is unknown, but never by schema version alone', () => {
    expect(requireKnownTarget(threeMemberSpecs(withRetainedBinaries({ schema: null })), '501')).toMatchObject({
      schema: null,
      series: '5.0',
    });
    expect(requireKnownTarget(threeMemberSpecs(withRetainedBinaries({ schema: 61 })), '501')).toMatchObject({
      schema: 61,
      series: null,
    });
    expect(requireKnownTarget(threeMemberSpecs(withRetainedBinaries({ extensions: 300 })), '501')).toMatchObject({
      extensions: 300,
      series: null,
      hasFix: null,
    });
  });
});

describe('installed series', () => {
  const listSeries = (members: ObservationSpec['members']) =>
    listInstalledSeries(RELEASES, buildContext(members).reached);

  test('lists each series of the reachable members once', () => {
    expect(listSeries(threeMemberSpecs({}, { m3: { build: '5.4' } }))).toEqual(['5.0', '5']);
    expect(listSeries(threeMemberSpecs({ build: '5.4' }, { m3: { reach: UNREACHABLE } }))).toEqual(['5']);
    expect(listSeries(threeMemberSpecs({ facts: { snap: null } }))).toEqual([]);
  });

  test('finds the first release with the upstream fix in a series, if any', () => {
    expect(['5.0', '5.21', '6', '7', null].map((series) => findFirstFixedRelease(RELEASES, series))).toEqual([
      null,
      '5.21.4',
      '6.4',
      null,
      null,
    ]);
  });
});

describe('a compatible release', () => {
  const UNMEASURED = threeMemberSpecs({ facts: { binaries: [] } });
  const unlabeled = (): ObservationSpec['members'] => threeMemberSpecs({ facts: { snap: snap('git-1', 'x1') } });

  test.each<readonly [string, () => ObservationSpec['members'], number, string | null]>([
    ['prefers a release that a member has', () => threeMemberSpecs({}, { m3: { build: '5.21.2' } }), 61, '5.21.2'],
    ['stays in the installed series if it supports the schema', () => UNMEASURED, 60, '5.0.5'],
    ['otherwise targets the first release that supports the schema', () => threeMemberSpecs({}), 61, '5.4'],
    ['selects by schema version if no series is known', unlabeled, 62, '5.4'],
    ['is null if no release supports the schema', () => threeMemberSpecs({}), 99, null],
  ])('%s', (_, members, schema, release) => {
    expect(findCompatibleRelease(buildContext(members()), 'schema', schema)).toBe(release);
  });

  test('does not suggest a release candidate', () => {
    const [stableRelease] = RELEASES.releases.filter(({ version }) => version === '5.0.5');
    const releases = {
      ...RELEASES,
      releases: [...RELEASES.releases, { ...stableRelease!, version: '5.0.6~candidate' }],
    };
    expect(findCompatibleRelease(buildContext(UNMEASURED, releases), 'schema', 0)).toBe('5.0.5');
  });
});
