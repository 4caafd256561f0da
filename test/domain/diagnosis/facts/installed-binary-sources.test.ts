/**
 * Tests which source supplies a member's API extension count and schema version when sources are missing or disagree.
 */
import { describe, expect, test } from 'vitest';
import {
  getCommonFixStatus,
  hasDowngradeFix,
  getInstalledCount,
  getRunningCount,
  runsInstalledBinary,
} from '../../../../src/domain/diagnosis/facts/installed-binary.ts';
import type { InstalledCount } from '../../../../src/domain/diagnosis/types.ts';
import type { BinaryFacts, MemberFacts, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import type { Release, ReleaseTable } from '../../../../src/domain/observation/release.ts';
import { buildBinaryFacts, type MemberSpec } from '../../../support/observation/observation-spec.ts';
import { buildObservation } from '../../../support/observation/observation.ts';
import { listFakeExtensionNames, RELEASES } from '../../../support/observation/releases.ts';

function countOf(...members: readonly Omit<MemberSpec, 'name'>[]): InstalledCount | null {
  return getInstalledCountWith(RELEASES, ...members);
}

function getInstalledCountWith(
  releases: ReleaseTable,
  ...members: readonly Omit<MemberSpec, 'name'>[]
): InstalledCount | null {
  const all = buildObservation({ members: members.map((one, index) => ({ ...one, name: `m${index + 1}` })) }).members;
  return getInstalledCount(all[0]!, all, releases);
}

function buildFacts(spec: Omit<MemberSpec, 'name'>): MemberFacts {
  return buildObservation({ members: [{ ...spec, name: 'm1' }] }).members[0]!.facts!;
}

function buildSnap(version: string, revision = '502'): SnapFacts {
  const defaults = { tracking: null, held: true, inCohort: false, disabled: false, broken: false };
  return { version, revision, ...defaults };
}

function binary(overrides: Partial<BinaryFacts> = {}): BinaryFacts {
  return { ...buildBinaryFacts('5.0.2'), ...overrides };
}

function buildReleaseTable(...releases: readonly Partial<Release>[]): ReleaseTable {
  const defaults = {
    version: '5.0.2',
    series: '5.0',
    lts: true,
    extensions: 318,
    schema: 60,
    localSchema: 42,
    hasFix: false,
  };
  return { releases: releases.map((one) => ({ ...defaults, ...one })), extensionNames: () => [] };
}

const api = (extensions: number): MemberFacts['api'] => ({
  version: null,
  extensions: listFakeExtensionNames('5.0', extensions),
  serverName: null,
  clustered: true,
  clusterAddress: null,
});

const INSTALLED_PROCESS = { pid: 1, exe: '/snap/lxd/502/bin/lxd', extensions: null } as const;

describe('installed API extension count', () => {
  test('is null for a member that did not respond', () => {
    const [own] = buildObservation({ members: [{ name: 'm1', reach: { kind: 'lost', text: '' } }] }).members;
    expect(getInstalledCount(own!, [own!], RELEASES)).toBeNull();
  });

  test('fills in a missing schema version and extension names from another source with the same count', () => {
    const facts = { binaries: [binary({ schema: null, names: null })] };
    expect(countOf({ daemon: 'stopped', facts })).toMatchObject({
      extensions: 318,
      source: 'binary',
      schema: 60,
      names: listFakeExtensionNames('5.0', 318),
    });
  });

  test('does not take the schema version or extension names from a source with a different count', () => {
    const facts = { binaries: [binary({ extensions: 317, schema: null, names: null })] };
    expect(countOf({ daemon: 'stopped', facts })).toMatchObject({ extensions: 317, schema: null, names: null });
  });

  test('comes from the first binary when there are no snap facts', () => {
    expect(countOf({ facts: { snap: null, binaries: [binary(), buildBinaryFacts('5.0.1')] } })).toMatchObject({
      extensions: 318,
      source: 'binary',
    });
    expect(countOf({ facts: { snap: null, binaries: [] } })).toBeNull();
  });

  test('ignores binaries of revisions that are not installed', () => {
    expect(countOf({ daemon: 'stopped', facts: { binaries: [buildBinaryFacts('5.0.1')] } })).toMatchObject({
      source: 'table',
    });
  });

  test("pairs a count from the API with the release's schema version only if the release has the same count", () => {
    const facts = { binaries: [], process: INSTALLED_PROCESS, api: api(318) };
    expect(countOf({ facts })).toMatchObject({ extensions: 318, schema: 60, source: 'api' });
    const more = countOf({ facts: { ...facts, api: api(340), architecture: null } });
    expect(more).toMatchObject({ extensions: 340, schema: null, source: 'api' });
    expect(more?.disagreeing).toEqual([{ source: 'table', extensions: 318 }]);
  });

  test('pairs a count from the API with no schema version if the release or the snap is unknown', () => {
    const unread = { ...INSTALLED_PROCESS, exe: '/snap/lxd/502/bin/lxd' };
    const facts = { binaries: [binary({ extensions: null })], process: unread, api: api(318) };
    expect(countOf({ facts: { ...facts, snap: buildSnap('git-1') } })).toMatchObject({ schema: null, source: 'api' });
    expect(countOf({ facts: { ...facts, snap: null } })).toMatchObject({
      extensions: 318,
      schema: null,
      source: 'api',
    });
  });

  test('ignores a daemon that reports no extensions or runs a different binary', () => {
    expect(countOf({ facts: { binaries: [], process: INSTALLED_PROCESS, api: api(0) } })).toMatchObject({
      source: 'table',
    });
    const other = { ...INSTALLED_PROCESS, exe: '/snap/lxd/501/bin/lxd' };
    expect(countOf({ facts: { binaries: [], process: other, api: api(313) } })).toMatchObject({ source: 'table' });
    expect(countOf({ facts: { binaries: [], process: null, api: api(313) } })).toMatchObject({ source: 'table' });
  });

  test('comes from a peer only if both architectures are known', () => {
    const unreadable = { daemon: 'stopped', facts: { binaries: [], architecture: null } } as const;
    expect(countOf(unreadable, { facts: { architecture: null } })).toMatchObject({ source: 'table' });
    expect(countOf({ daemon: 'stopped', facts: { binaries: [] } }, {})).toMatchObject({ source: 'peer' });
  });

  test("comes from a peer's API if the peer's binary could not be read", () => {
    const snap = buildSnap('git-1');
    const peer = { facts: { snap, binaries: [], process: INSTALLED_PROCESS, api: api(340) } };
    expect(
      countOf({ daemon: 'stopped', facts: { snap, binaries: [] } }, { reach: { kind: 'lost', text: '' } }, peer),
    ).toEqual({
      extensions: 340,
      schema: null,
      names: listFakeExtensionNames('5.0', 340),
      source: 'peer',
      disagreeing: [],
    });
  });

  test('has no extension names if the release table lists none', () => {
    const count = getInstalledCountWith(buildReleaseTable({}), { daemon: 'stopped', facts: { binaries: [] } });
    expect(count).toEqual({ extensions: 318, schema: 60, names: null, source: 'table', disagreeing: [] });
  });
});

describe('running API extension count', () => {
  test('comes from the API only while the daemon is online', () => {
    const counted = { ...INSTALLED_PROCESS, extensions: 313 };
    expect(getRunningCount(buildFacts({ daemon: 'waiting', facts: { process: counted, api: api(318) } }))).toEqual({
      extensions: 313,
      schema: 60,
      source: 'process',
    });
    expect(getRunningCount(buildFacts({ facts: { process: counted, api: api(0) } }))).toMatchObject({
      source: 'process',
    });
    expect(getRunningCount(buildFacts({ facts: { process: counted, api: null } }))).toMatchObject({
      source: 'process',
    });
  });

  test.each<readonly [string, string, readonly Partial<BinaryFacts>[], number | null]>([
    ['matches by path', '/opt/lxd', [{ revision: null, path: '/opt/lxd', schema: 59 }], 59],
    [
      'matches by revision',
      '/snap/lxd/501/sbin/lxd',
      [{}, { revision: '501', path: '/snap/lxd/501/bin/lxd', schema: 59 }],
      59,
    ],
    [
      'prefers the path to the revision',
      '/snap/lxd/502/x',
      [{ schema: 60 }, { path: '/snap/lxd/502/x', schema: 59 }],
      59,
    ],
    ['finds no match outside the snap', '/opt/lxd', [{}, { revision: null, path: '/old/lxd', schema: 59 }], null],
    ['finds no match for a revision that snapd does not retain', '/snap/lxd/499/bin/lxd', [{}], null],
  ])('looks up the schema version of the running binary: %s', (_, exe, binaries, schema) => {
    const process = { pid: 1, exe, extensions: 300 };
    expect(
      getRunningCount(buildFacts({ daemon: 'waiting', facts: { process, binaries: binaries.map(binary) } })),
    ).toEqual({
      extensions: 300,
      schema,
      source: 'process',
    });
  });
});

describe('whether the daemon runs the installed binary', () => {
  test.each<readonly [string, string | null, Partial<MemberFacts>, boolean | null]>([
    ['the same path outside the snap', '/opt/lxd', { snap: null, binaries: [binary({ path: '/opt/lxd' })] }, true],
    ['a different executable of the same revision', '/snap/lxd/502/sbin/lxd', {}, true],
    ['an executable of a different revision', '/snap/lxd/x7/bin/lxd', {}, false],
    ['an executable under the "current" symlink', '/snap/lxd/current/bin/lxd', {}, null],
    ['a revision path without snap facts', '/snap/lxd/501/bin/lxd', { snap: null }, null],
    ['a process whose executable could not be read', null, {}, null],
  ])('handles %s', (_, exe, facts, expected) => {
    expect(runsInstalledBinary(buildFacts({ facts: { ...facts, process: { pid: 1, exe, extensions: null } } }))).toBe(
      expected,
    );
  });
});

describe('whether a build has the upstream fix (waits instead of crashing)', () => {
  const counted = (extensions: number, schema: number | null = 73): InstalledCount => ({
    extensions,
    schema,
    names: null,
    source: 'binary',
    disagreeing: [],
  });

  test('follows the version label if the count is unknown or matches the label', () => {
    expect(hasDowngradeFix(buildFacts({ build: '5.21.4' }), null, RELEASES)).toBe(true);
    expect(hasDowngradeFix(buildFacts({ build: '5.21.3' }), null, RELEASES)).toBe(false);
    const sameCountReleases = buildReleaseTable(
      { version: '5.21.4', hasFix: true },
      { version: '5.21.5', hasFix: false },
    );
    expect(hasDowngradeFix(buildFacts({ build: '5.21.4' }), counted(318, 60), sameCountReleases)).toBe(true);
  });

  test('is unknown without a recognized version label', () => {
    expect(hasDowngradeFix(buildFacts({ facts: { snap: null } }), counted(433), RELEASES)).toBeNull();
    expect(hasDowngradeFix(buildFacts({ facts: { snap: buildSnap('git-1') } }), counted(433), RELEASES)).toBeNull();
  });

  test('otherwise follows the releases of the same series with the same count and schema version', () => {
    const facts = buildFacts({ build: '5.21.3' });
    // Only LXD 6.3 has 420 API extensions.
    expect(hasDowngradeFix(facts, counted(420), RELEASES)).toBeNull();
    expect(hasDowngradeFix(facts, counted(433, null), RELEASES)).toBe(true);
    expect(hasDowngradeFix(facts, counted(433, 74), RELEASES)).toBeNull();
  });

  test('is unknown if releases with the same count disagree about the fix', () => {
    const [fixed, unfixed] = buildReleaseTable({ hasFix: true }, { hasFix: false }).releases;
    expect(getCommonFixStatus([fixed!, unfixed!])).toBeNull();
    expect(getCommonFixStatus([unfixed!, fixed!])).toBeNull();
    expect(getCommonFixStatus([fixed!, fixed!])).toBe(true);
    expect(getCommonFixStatus([unfixed!])).toBe(false);
    expect(getCommonFixStatus([])).toBeNull();
  });
});
