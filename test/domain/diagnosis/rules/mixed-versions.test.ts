/**
 * Tests findings for members with different builds: which member is the outlier, what happens to older and newer
 * members, and which differences are harmless.
 */
import { describe, expect, test } from 'vitest';
import type { BinaryFacts, MemberFacts, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import { requireSingleFinding, listFindingKinds, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import {
  buildBinaryFacts,
  type MemberSpec,
  type ObservationSpec,
} from '../../../support/observation/observation-spec.ts';
import { logLine, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { aSnap } from '../../../support/observation/member-facts.ts';

type Spec = Omit<MemberSpec, 'name'>;

function buildMembers(...specs: readonly Spec[]): ObservationSpec['members'] {
  return specs.map((one, index) => ({ ...one, name: `m${index + 1}` }));
}

/** Returns the spec of an online member with the given snap version, revision and binary facts. */
function build(
  version: string,
  revision: string,
  overrides: Partial<BinaryFacts> = {},
  facts: Partial<MemberFacts> = {},
): Spec {
  const path = `/snap/lxd/${revision}/bin/lxd`;
  const binary = { ...buildBinaryFacts('5.0.2'), revision, path, ...overrides };
  const snap: SnapFacts = aSnap({ version, revision, tracking: null });
  const process = { pid: 1, exe: path, extensions: binary.extensions };
  return { facts: { binaries: [binary], snap, process, api: null, ...facts } };
}

describe('mixed-binaries', () => {
  test('reports equal counts with different schema versions, and suggests the quickest fix', () => {
    const members = buildMembers({}, {}, build('5.0.2-x', '503', { schema: 61 }));
    const finding = requireSingleFinding({ members, databaseSchema: 61 }, 'mixed-binaries');
    expect(finding.members).toEqual(['m3']);
    expect(finding.title).toContain('m1 and m2 have 5.0.2 (318 API extensions), m3 has 5.0.2 (318 API extensions)');
    expect(finding.extensionsMissing).toEqual([]);
    expect(finding.cause).toContain('schemas differ');
    expect(finding.cause).toMatch(/switch m3 to 5\.0\.2 .*no SQL/);
  });

  test('explains the next restart of a member that has not restarted since its refresh', () => {
    const members = threeMemberSpecs({}, { m3: { build: '5.0.4', runs: '5.0.2' } });
    const { cause } = requireSingleFinding({ members, rows: 318 }, 'mixed-binaries');
    expect(cause).toContain('will differ once m3 restarts');
    expect(cause).not.toContain('schemas differ');
  });

  test.each<readonly [string, ObservationSpec['members'], string]>([
    ['older', buildMembers({}, {}, { build: '5.0.1' }), 'quickest fix is to upgrade m3 to 5.0.2'],
    ['newer', buildMembers({ build: '5.0.1' }, { build: '5.0.1' }, {}), 'quickest fix is to switch m3 to 5.0.1'],
  ])('suggests aligning a single %s member with the others', (_, members, expected) => {
    expect(requireSingleFinding({ members }, 'mixed-binaries').cause).toContain(expected);
  });

  test('suggests no quickest fix if the members are split evenly or none is online', () => {
    const evenSplit = buildMembers({}, {}, { build: '5.0.1' }, { build: '5.0.1' });
    expect(requireSingleFinding({ members: evenSplit }, 'mixed-binaries')).toMatchObject({ members: ['m3', 'm4'] });
    expect(requireSingleFinding({ members: evenSplit }, 'mixed-binaries').cause).not.toContain('quickest fix');
    const down = threeMemberSpecs({ daemon: 'crash-looping' }, { m3: { build: '5.0.1', daemon: 'crash-looping' } });
    expect(requireSingleFinding({ members: down }, 'mixed-binaries').cause).not.toContain('quickest fix');
  });

  test('lists at most four builds', () => {
    const builds = ['5.0.0', '5.0.1', '5.0.2', '5.0.4'] as const;
    const four = requireSingleFinding(
      { members: buildMembers(...builds.map((one) => ({ build: one }))) },
      'mixed-binaries',
    );
    expect(four.title).toBe(
      'Version skew between members: m1 has 5.0.0 (306 API extensions), m2 has 5.0.1 (313 API extensions), m3 has 5.0.2 (318 API extensions), m4 has 5.0.4 (340 API extensions)',
    );
    const five = [{ build: '5.21.2' }, ...builds.map((one) => ({ build: one }))] as const;
    expect(requireSingleFinding({ members: buildMembers(...five) }, 'mixed-binaries').title).toBe(
      'Version skew between members: m2 has 5.0.0 (306 API extensions), m3 has 5.0.1 (313 API extensions), m4 has 5.0.2 (318 API extensions), m5 has 5.0.4 (340 API extensions) and others',
    );
  });

  test('lists a member that still runs its previous build separately', () => {
    const members = buildMembers({}, {}, { runs: '5.0.1' });
    expect(requireSingleFinding({ members, rows: { m3: 313 } }, 'mixed-binaries').title).toBe(
      'Version skew between members: m3 has 5.0.2 (318 API extensions), still running a build with 313 API extensions, m1 and m2 have 5.0.2 (318 API extensions)',
    );
  });

  test('says that older members will wait only if all of them have the upstream fix', () => {
    const cause = (...lower: readonly Spec[]): string =>
      requireSingleFinding({ members: buildMembers({ build: '5.21.5' }, ...lower) }, 'mixed-binaries').cause;
    expect(cause({ build: '5.21.4' }, { build: '5.21.4' })).toMatch(
      /m2 and m3 have an older version and will wait .* they start/,
    );
    expect(cause({ build: '5.21.4' }, { build: '5.21.3' })).toContain('will crash-loop');
    expect(cause({ build: '5.21.3' }, { build: '5.21.3' })).toContain('will crash-loop');
    expect(cause({ build: '5.21.3' })).toMatch(/m2 has an older version and will crash-loop .* it starts/);
    expect(cause({ build: '5.21.4' })).toContain('m2 has an older version and will wait');
  });

  test('says that newer members will wait, or fail if the recorded count exceeds theirs', () => {
    const members = buildMembers({}, {}, { build: '5.0.1' });
    expect(requireSingleFinding({ members }, 'mixed-binaries').cause).toMatch(/\(m1 and m2\) restarts [^.]* will wait/);
    expect(requireSingleFinding({ members, rows: { m3: 319 } }, 'mixed-binaries').cause).toMatch(
      /records 319 .* m1 and m2 cannot start/,
    );
  });
});

describe('upgrade-waiting', () => {
  test('warns that the other members may refresh themselves, unless their builds are sideloaded', () => {
    const ahead = { ...build('5.0.2-b', 'x3', { extensions: 334 }), daemon: 'waiting' } as const;
    const findingText = (revision: string): string => {
      const { title, cause } = requireSingleFinding(
        { members: buildMembers(ahead, build('5.0.2-a', revision), build('5.0.2-a', revision)) },
        'upgrade-waiting',
      );
      return `${title} ${cause}`;
    };
    expect(findingText('502')).toMatch(/m2 and m3 may refresh themselves within 40 s.*LXD will refresh m2 and m3/);
    expect(findingText('x2')).not.toMatch(/refresh themselves|LXD will refresh/);
  });

  test('is the only finding while the older members run their installed build', () => {
    const unfinished = buildMembers({ daemon: 'waiting' }, { build: '5.0.1' }, { build: '5.0.1' });
    expect(listFindingKinds({ members: unfinished })).toEqual(['upgrade-waiting']);
    const stale = buildMembers({ daemon: 'waiting' }, { build: '5.0.1' }, { build: '5.0.1', runs: '5.0.0' });
    expect(listFindingKinds({ members: stale, rows: { m3: 306 } })).toContain('mixed-binaries');
  });

  test('names only the older members as being waited for', () => {
    const members = buildMembers({ daemon: 'waiting' }, {}, { build: '5.0.1' });
    const { title, cause, next } = requireSingleFinding({ members }, 'upgrade-waiting');
    expect(title).toMatch(/m1 has .* waiting for m3\b/);
    expect(`${title} ${cause} ${next}`).not.toContain('m2');
  });

  test('is critical if no older member is online or the live nodes table is unavailable', () => {
    const members = buildMembers({ daemon: 'waiting' }, { build: '5.0.1' }, { build: '5.0.1' });
    expect(summarizeSpecFindings({ members })).toEqual(['warning upgrade-waiting m1']);
    expect(requireSingleFinding({ members, source: 'disk' }, 'upgrade-waiting').severity).toBe('critical');
    const stopped = buildMembers(
      { daemon: 'waiting' },
      { build: '5.0.1', daemon: 'stopped' },
      build('git-1', 'x1', { extensions: null }),
    );
    expect(requireSingleFinding({ members: stopped, source: 'live' }, 'upgrade-waiting').severity).toBe('critical');
  });

  test('takes the missing extensions from the first older member, not from a stopped up-to-date one', () => {
    const members = buildMembers({ daemon: 'waiting' }, { daemon: 'stopped' }, { build: '5.0.1' });
    expect(requireSingleFinding({ members }, 'upgrade-waiting').extensionsMissing).toEqual([
      '5.0_314',
      '5.0_315',
      '5.0_316',
      '5.0_317',
      '5.0_318',
    ]);
  });

  test('is detected from the log if the nodes table is unavailable and the other members are unreachable', () => {
    const withLog = (...log: ReturnType<typeof logLine>[]): ObservationSpec => ({
      members: buildMembers({ daemon: 'waiting', facts: { log } }, { reach: UNREACHABLE }),
      rows: null,
    });
    const waits = logLine('ahead_wait_old', 'blocked', 'Wait for other cluster nodes', 5_000);
    expect(requireSingleFinding(withLog(waits), 'upgrade-waiting')).toMatchObject({
      members: ['m1'],
      title: expect.stringMatching(/m1 has 5\.0\.2 .* waiting for the other members$/),
      // A recovery would also need facts from the unreachable member.
      step: { action: 'reach-host' },
    });
    expect(listFindingKinds(withLog())).not.toContain('upgrade-waiting');
    expect(listFindingKinds(withLog(waits, logLine('no_leader', 'blocked', 'no known leader', 1_000)))).not.toContain(
      'upgrade-waiting',
    );
    expect(listFindingKinds(withLog(logLine('misaligned_wait_new', 'blocked', 'Wait for other')))).not.toContain(
      'upgrade-waiting',
    );
  });

  test('is not reported if another member is newer than the waiting one', () => {
    const members = buildMembers({ build: '5.0.1', daemon: 'waiting' }, { build: '5.0.0' }, { build: '5.0.2' });
    expect(listFindingKinds({ members })).not.toContain('upgrade-waiting');
  });

  test("is detected from a lower recorded count only if that row's member responded", () => {
    const members = threeMemberSpecs({ daemon: 'waiting' }, { m3: { daemon: 'stopped' } });
    expect(listFindingKinds({ members, rows: { m3: 313 }, source: 'live' })).toContain('upgrade-waiting');
    const withUnreachable = threeMemberSpecs({ daemon: 'waiting' }, { m3: { reach: UNREACHABLE } });
    expect(listFindingKinds({ members: withUnreachable, rows: { m3: 313 }, source: 'live' })).not.toContain(
      'upgrade-waiting',
    );
    expect(listFindingKinds({ members, rows: 318, source: 'live' })).not.toContain('upgrade-waiting');
  });
});

describe('same-count-different-version', () => {
  const summarize = (...specs: readonly Spec[]): readonly string[] =>
    summarizeSpecFindings({ members: buildMembers(...specs) }).filter((one) => one.includes('same-count'));

  test('reports the first of two members as the outlier, assuming that the last is newer', () => {
    expect(summarize({ build: '5.0.1' }, { build: '5.2' })).toEqual(['warning same-count-different-version m1']);
  });

  test('reports several builds of one release together', () => {
    const members = buildMembers(build('5.0.2-a', '510'), build('5.0.2-b', '511'), build('5.0.2-c', '512'));
    expect(requireSingleFinding({ members }, 'same-count-different-version')).toMatchObject({
      severity: 'info',
      title: expect.stringMatching(/m1 and m2 run a different build.*otherwise healthy/),
      cause: expect.stringContaining('can start and run together'),
    });
  });

  test('is reported for two revisions with the same version and architecture', () => {
    expect(summarize(build('5.0.2-a', '510'), build('5.0.2-a', '511'), build('5.0.2-a', '511'))).toEqual([
      'info same-count-different-version m1',
    ]);
    expect(summarize(build('5.0.2-a', '510'), build('5.0.2-a', '510'))).toEqual([]);
  });

  test('ignores different revisions across architectures, but not different versions', () => {
    const arm = { architecture: 'aarch64' };
    expect(summarize(build('5.0.2-a', '510'), build('5.0.2-a', '610', {}, arm))).toEqual([]);
    expect(summarize(build('5.0.2-a', '510'), build('5.0.2-a', '610', {}, arm), build('5.0.2-b', '511'))).toEqual([
      'info same-count-different-version m3',
    ]);
    expect(summarize(build('5.0.2-a', '510'), build('5.0.2-b', '610', {}, arm))).toEqual([
      'info same-count-different-version m1',
    ]);
  });

  test('is a warning if the extension lists are known to differ', () => {
    const names = buildBinaryFacts('5.0.2').names ?? [];
    const other = [...names.slice(1), 'something_else'];
    expect(summarize(build('5.0.2-a', '510'), build('5.0.2-b', '511', { names: other }))).toEqual([
      'warning same-count-different-version m1',
    ]);
    const unknown = { extensions: 325, names: null };
    expect(summarize(build('5.0.2-a', '510', unknown), build('5.0.2-b', '511', { ...unknown, names }))).toEqual([
      'info same-count-different-version m1',
    ]);
  });
});
