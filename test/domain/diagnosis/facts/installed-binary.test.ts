import { describe, expect, test } from 'vitest';
import {
  hasDowngradeFix,
  getInstalledCount,
  getRunningCount,
  runsInstalledBinary,
} from '../../../../src/domain/diagnosis/facts/installed-binary.ts';
import type { InstalledCount } from '../../../../src/domain/diagnosis/types.ts';
import type { MemberFacts } from '../../../../src/domain/observation/observation.ts';
import type { MemberSpec } from '../../../support/observation/observation-spec.ts';
import { buildObservation } from '../../../support/observation/observation.ts';
import { listFakeExtensionNames, RELEASES } from '../../../support/observation/releases.ts';

function countOf(...members: readonly Omit<MemberSpec, 'name'>[]): InstalledCount | null {
  const all = buildObservation({ members: members.map((one, index) => ({ ...one, name: `m${index + 1}` })) }).members;
  return getInstalledCount(all[0]!, all, RELEASES);
}

function buildFacts(spec: Omit<MemberSpec, 'name'>): MemberFacts {
  return buildObservation({ members: [{ ...spec, name: 'm1' }] }).members[0]!.facts!;
}

const NO_BINARIES = { binaries: [] } as const;

describe('installed API extension count', () => {
  test('prefers the count read from the binary', () => {
    expect(countOf({ build: '5.0.1' })).toMatchObject({
      extensions: 313,
      schema: 60,
      source: 'binary',
      disagreeing: [],
    });
  });

  test("uses the daemon's API only if the daemon runs the installed binary", () => {
    const exe = { pid: 1, exe: '/snap/lxd/502/sbin/lxd', extensions: null };
    expect(countOf({ facts: { ...NO_BINARIES, process: exe } })).toMatchObject({ extensions: 318, source: 'api' });
    const old = { pid: 1, exe: '/snap/lxd/501/sbin/lxd', extensions: null };
    expect(countOf({ runs: '5.0.1', facts: { ...NO_BINARIES, process: old } })).toMatchObject({
      extensions: 318,
      source: 'table',
    });
  });

  test('uses a peer with the same revision and architecture', () => {
    const unreadable = { daemon: 'stopped', facts: NO_BINARIES } as const;
    expect(countOf(unreadable, {})).toMatchObject({ extensions: 318, source: 'peer' });
    expect(countOf(unreadable, { facts: { architecture: 'aarch64' } })).toMatchObject({ source: 'table' });
    expect(countOf(unreadable, { build: '5.0.1' })).toMatchObject({ source: 'table' });
  });

  test('falls back to the release table, and is null for an unknown release', () => {
    const snap = { ...buildFacts({}).snap!, version: 'git-1a2b3c4', revision: 'x1' };
    expect(countOf({ daemon: 'stopped', facts: NO_BINARIES })).toMatchObject({
      extensions: 318,
      schema: 60,
      source: 'table',
    });
    expect(countOf({ daemon: 'stopped', facts: { ...NO_BINARIES, snap } })).toBeNull();
  });

  test('uses the best source and lists the sources that disagree', () => {
    const names = listFakeExtensionNames('5.0', 340);
    const binary = { ...buildFacts({}).binaries[0]!, extensions: 340, names };
    expect(countOf({ daemon: 'stopped', facts: { binaries: [binary] } })).toMatchObject({
      extensions: 340,
      source: 'binary',
      disagreeing: [{ source: 'table', extensions: 318 }],
    });
  });

  test('does not mistake a retained revision for the installed one', () => {
    const [, retained] = buildFacts({ kept: ['5.0.1'] }).binaries;
    expect(countOf({ daemon: 'stopped', facts: { binaries: [retained!] } })).toMatchObject({
      extensions: 318,
      source: 'table',
    });
  });
});

describe('running daemon', () => {
  test('takes the count from the API while the daemon is online', () => {
    expect(getRunningCount(buildFacts({ runs: '5.0.1' }))).toEqual({ extensions: 313, schema: null, source: 'api' });
    expect(getRunningCount(buildFacts({}))).toEqual({ extensions: 318, schema: 60, source: 'api' });
  });

  test('takes the count from the executable while the daemon is not online', () => {
    expect(getRunningCount(buildFacts({ daemon: 'waiting' }))).toMatchObject({ extensions: 318, source: 'process' });
    expect(getRunningCount(buildFacts({ daemon: 'stopped' }))).toBeNull();
  });

  test('reports whether the daemon runs the installed binary, or null if that is unknown', () => {
    expect(runsInstalledBinary(buildFacts({}))).toBe(true);
    expect(runsInstalledBinary(buildFacts({ runs: '5.0.1' }))).toBe(false);
    expect(
      runsInstalledBinary(buildFacts({ facts: { process: { pid: 1, exe: '/opt/lxd', extensions: null } } })),
    ).toBeNull();
  });
});

describe('upstream fix detection', () => {
  test('follows the release if the version label and the count agree', () => {
    expect(hasDowngradeFix(buildFacts({ build: '5.21.4' }), countOf({ build: '5.21.4' }), RELEASES)).toBe(true);
    expect(hasDowngradeFix(buildFacts({ build: '5.21.3' }), countOf({ build: '5.21.3' }), RELEASES)).toBe(false);
  });

  test('follows the count if a candidate build has an older version label', () => {
    const facts = buildFacts({ build: '5.21.3' });
    const counted = (extensions: number): InstalledCount => ({
      extensions,
      schema: 73,
      names: null,
      source: 'binary',
      disagreeing: [],
    });
    expect(hasDowngradeFix(facts, counted(433), RELEASES)).toBe(true);
    expect(hasDowngradeFix(facts, counted(410), RELEASES)).toBeNull();
  });
});
