/** Tests each reason that the `check` command can give for a version change, and when the reason applies. */
import { describe, expect, test } from 'vitest';
import { checkVersionChange } from '../../../../src/domain/diagnosis/version-change/check-version-change.ts';
import { FINDING_KINDS, type FindingKind } from '../../../../src/domain/finding/finding-kinds.ts';
import type { Finding } from '../../../../src/domain/finding/finding.ts';
import type { BinaryFacts } from '../../../../src/domain/observation/observation.ts';
import { diagnose } from '../../../../src/advice/triage.ts';
import { formatCheckReason } from '../../../../src/messages/check-reasons.ts';
import {
  buildBinaryFacts,
  type MemberSpec,
  type ObservationSpec,
} from '../../../support/observation/observation-spec.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { SNAP_LXD } from '../../../../src/domain/observation/packaging.ts';

function check(spec: ObservationSpec, to: string) {
  const observation = buildObservation(spec);
  return checkVersionChange(observation, diagnose(observation, RELEASES), RELEASES, to);
}

function reasons(spec: ObservationSpec, to: string) {
  return check(spec, to).reasons;
}

function reasonCodes(spec: ObservationSpec, to: string): readonly string[] {
  return reasons(spec, to).map((reason) => reason.of);
}

/** Returns a member spec for LXD 5.0.2 that also retains revision 900 with the given binary facts. */
function withRetainedRevision(
  overrides: Partial<BinaryFacts>,
  installedOverrides: Partial<BinaryFacts> = {},
): Omit<MemberSpec, 'name'> {
  const retained = { ...buildBinaryFacts('5.0.1'), revision: '900', ...overrides };
  return { facts: { binaries: [{ ...buildBinaryFacts('5.0.2'), ...installedOverrides }, retained] } };
}

describe('first release with the upstream fix', () => {
  test.each<readonly [string, ObservationSpec['members'], string | null]>([
    ['taken from the series that all members share', threeMemberSpecs({ build: '5.21.3' }), '5.21.4'],
    ['null for a series without the fix', threeMemberSpecs({}), null],
    ['null for members of two series', threeMemberSpecs({ build: '5.21.3' }, { m3: { build: '6.1' } }), null],
    ['null when no member is reachable', threeMemberSpecs({ reach: UNREACHABLE }), null],
  ])('is %s, even if the target is unknown', (_, members, expected) => {
    expect(check({ members }, 'nonsense')).toMatchObject({ verdict: 'unknown', fixedIn: expected });
  });
});

describe('recorded API extension count', () => {
  test('is the highest count in the nodes table, excluding pending members', () => {
    const upgradeFrom = (recorded: number) => ({ of: 'upgrade', recorded, extensions: 340 });
    expect(reasons({ members: threeMemberSpecs({}), rows: { m2: 336 } }, '5.0.4')).toContainEqual(upgradeFrom(336));
    const pending = { members: threeMemberSpecs({}), row: { m3: { state: 'pending', apiExtensions: 500 } } } as const;
    expect(reasons(pending, '5.0.4')).toContainEqual(upgradeFrom(318));
    const evacuated = {
      members: threeMemberSpecs({}),
      row: { m3: { state: 'evacuated', apiExtensions: 336 } },
    } as const;
    expect(reasons(evacuated, '5.0.4')).toContainEqual(upgradeFrom(336));
  });

  test('adds a note if the count comes from a database dump on disk', () => {
    expect(reasonCodes({ members: threeMemberSpecs({}), source: 'disk' }, '5.0.2')).toContain('old-copy');
    expect(reasonCodes({ members: threeMemberSpecs({}) }, '5.0.2')).not.toContain('old-copy');
  });

  test('is reported as unknown if the nodes table could not be read', () => {
    expect(reasonCodes({ members: threeMemberSpecs({}), rows: null }, '5.0.2')).toContain('no-record');
  });

  test('allows any member order if the target has the same count', () => {
    expect(reasons({ members: threeMemberSpecs({}) }, '5.0.2')).toEqual([{ of: 'same-count', extensions: 318 }]);
  });
});

describe('global schema version', () => {
  test("uses the members' schema version if the nodes table could not be read", () => {
    expect(reasons({ members: threeMemberSpecs({ build: '6.6' }), rows: null }, '6.5')).toContainEqual({
      of: 'schema-older',
      present: 78,
      known: 73,
    });
  });

  test('accepts a target with the same schema version', () => {
    expect(check({ members: threeMemberSpecs({}), databaseSchema: 60 }, '5.0.4').verdict).toBe('safe');
  });

  test("gives an unknown verdict if the target's schema version could not be read", () => {
    const result = check({ members: threeMemberSpecs(withRetainedRevision({ extensions: 340, schema: null })) }, '900');
    expect(result).toMatchObject({ verdict: 'unknown', schema: null });
    expect(result.reasons[0]).toEqual({ of: 'schema-unread' });
  });

  test('reports a newer schema as inconsistent only if the target has fewer extensions', () => {
    expect(reasons({ members: threeMemberSpecs({}) }, '5.4')).toContainEqual({
      of: 'inconsistent',
      schema: 62,
      extensions: 317,
      recorded: 318,
    });
    expect(reasonCodes({ members: threeMemberSpecs({ build: '5.0.1' }), rows: 317 }, '5.4')).not.toContain(
      'inconsistent',
    );
    expect(reasonCodes({ members: threeMemberSpecs({ build: '5.0.1' }), rows: null }, '5.4')).not.toContain(
      'inconsistent',
    );
    expect(reasonCodes({ members: threeMemberSpecs({}) }, '5.0.1')).not.toContain('inconsistent');
  });
});

describe('local schema version', () => {
  const tooNew = (present: number, known: number) => ({ of: 'local-schema-older', present, known });

  test('gives an unsafe verdict if the local schema is newer than the target supports', () => {
    const result = check(
      { members: threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: 41 })) },
      '900',
    );
    expect(result.verdict).toBe('unsafe');
    expect(result.reasons[0]).toEqual(tooNew(42, 41));
  });

  test('uses the highest version among the members', () => {
    const retained = { extensions: 318, localSchema: 42 };
    const members = threeMemberSpecs(withRetainedRevision(retained), {
      m2: withRetainedRevision(retained, { localSchema: 43 }),
    });
    expect(reasons({ members }, '900')).toContainEqual(tooNew(43, 42));
  });

  test('compares only the installed binary, and only if both versions are known', () => {
    const unaffected = [
      threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: 42 })),
      threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: null })),
      threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: 41 }, { localSchema: null })),
      threeMemberSpecs({ kept: ['5.4'] }),
    ];
    for (const members of unaffected.slice(0, 3)) {
      expect(reasonCodes({ members }, '900')).not.toContain('local-schema-older');
    }
    expect(reasonCodes({ members: unaffected[3]! }, '5.0.2')).not.toContain('local-schema-older');
  });

  test('ignores a member that did not respond', () => {
    const members = threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: 41 }), {
      m3: { reach: UNREACHABLE },
    });
    expect(reasons({ members }, '900')).toContainEqual(tooNew(42, 41));
  });
});

describe('change to a version with fewer API extensions', () => {
  test('is unsafe without the upstream fix, and suggests a planned downgrade', () => {
    expect(check({ members: threeMemberSpecs({}) }, '5.0.1').reasons).toEqual([
      { of: 'lower-fails', extensions: 313, recorded: 318 },
      { of: 'planned-downgrade', cluster: 'prod', to: '5.0.1' },
      { of: 'loss', count: 5, names: ['5.0_314', '5.0_315', '5.0_316', '5.0_317', '5.0_318'] },
    ]);
    expect(reasons({ members: threeMemberSpecs({}) }, ' 5.0.1 ')).toContainEqual({
      of: 'planned-downgrade',
      cluster: 'prod',
      to: '5.0.1',
    });
  });

  test('suggests a planned downgrade only within one LTS track', () => {
    const planned = 'planned-downgrade';
    expect(reasonCodes({ members: threeMemberSpecs({ build: '5.0.4' }) }, '5.0.2')).toContain(planned);
    expect(reasonCodes({ members: threeMemberSpecs({ build: '6.1' }), rows: 420 }, '6.1')).not.toContain(planned);
    expect(
      reasonCodes({ members: threeMemberSpecs({ build: '5.21.2' }, { m3: { build: '6.1' } }), rows: 402 }, '5.21.2'),
    ).not.toContain(planned);
    expect(reasonCodes({ members: threeMemberSpecs({ build: '6.1' }), rows: 402 }, '5.21.2')).not.toContain(planned);
    expect(reasonCodes({ members: threeMemberSpecs(withRetainedRevision({ schema: null })) }, '900')).not.toContain(
      planned,
    );
    expect(reasonCodes({ members: threeMemberSpecs({}), databaseSchema: 61 }, '5.0.1')).not.toContain(planned);
  });

  test('is safe with the upstream fix if all members change in parallel', () => {
    expect(check({ members: threeMemberSpecs({ build: '5.21.5' }) }, '5.21.4')).toMatchObject({
      verdict: 'safe',
      reasons: [
        { of: 'lower-waits', extensions: 433, recorded: 442 },
        { of: 'loss', count: 9, names: expect.arrayContaining([expect.any(String)]) },
      ],
    });
  });

  test('has an unknown verdict for a build that matches no release', () => {
    const result = check({ members: threeMemberSpecs(withRetainedRevision({ extensions: 300, names: null })) }, '900');
    expect(result).toMatchObject({ verdict: 'unknown', count: 300, order: [] });
    expect(result.reasons).toEqual([
      { of: 'lower-unclear', extensions: 300, recorded: 318 },
      { of: 'track-unknown' },
      { of: 'loss', count: 18, names: [] },
    ]);
  });

  test('counts lost extensions from the newest member, and omits their names if unknown', () => {
    const members = threeMemberSpecs({}, { m1: { build: '5.0.1' } });
    expect(reasons({ members }, '5.0.0').map((one) => formatCheckReason(one, SNAP_LXD))).toContainEqual(
      expect.stringContaining('12 API extensions: '),
    );
    const nameless = withRetainedRevision({}, { extensions: 319, names: null });
    expect(
      reasons({ members: threeMemberSpecs(nameless), rows: 319 }, '5.0.1').map((one) =>
        formatCheckReason(one, SNAP_LXD),
      ),
    ).toContainEqual(expect.stringContaining('6 API extensions. '));
  });
});

describe('snap track', () => {
  test.each<readonly [string, ObservationSpec, string, readonly object[]]>([
    ['an upgrade within the track', { members: threeMemberSpecs({ build: '6.1' }) }, '6.3', []],
    ['the installed version as the target', { members: threeMemberSpecs({ build: '6.1' }) }, '6.1', []],
    ['a downgrade within an LTS track', { members: threeMemberSpecs({ build: '5.21.5' }) }, '5.21.4', []],
    [
      'a downgrade within a non-LTS track',
      {
        members: threeMemberSpecs({ build: '6.6' }),
        row: { m1: { schema: 73 }, m2: { schema: 73 }, m3: { schema: 73 } },
      },
      '6.5',
      [{ of: 'no-lts', series: '6' }],
    ],
    [
      'an upgrade to another track',
      { members: threeMemberSpecs({}) },
      '5.21.3',
      [{ of: 'leaves-track', from: '5.0', to: '5.21', isDown: false }],
    ],
    [
      'another track with the same extension count',
      { members: threeMemberSpecs({ build: '5.21.2' }) },
      '6.1',
      [{ of: 'leaves-track', from: '5.21', to: '6', isDown: false }],
    ],
    [
      'a downgrade to another track',
      { members: threeMemberSpecs({ build: '5.21.3' }) },
      '6.1',
      [{ of: 'leaves-track', from: '5.21', to: '6', isDown: true }],
    ],
    [
      'members on different tracks',
      { members: threeMemberSpecs({ build: '5.21.2' }, { m3: { build: '6.1' } }) },
      '6.3',
      [{ of: 'track-unknown' }],
    ],
  ])('handles %s', (_, spec, to, expected) => {
    const trackCodes = ['same-track', 'no-lts', 'leaves-track', 'track-unknown'];
    expect(reasons(spec, to).filter((reason) => trackCodes.includes(reason.of))).toEqual(expected);
  });
});

describe('existing findings', () => {
  test('lists the finding kinds that must be resolved before a version change', () => {
    const observation = buildObservation({ members: threeMemberSpecs({}) });
    const baseline = diagnose(observation, RELEASES);
    const blockingKinds = FINDING_KINDS.filter((kind: FindingKind) => {
      const findings = [{ ...baseline.findings[0]!, kind } as Finding];
      const { verdict, reasons: matchedReasons } = checkVersionChange(
        observation,
        { ...baseline, findings },
        RELEASES,
        '5.0.4',
      );
      expect(matchedReasons.some((reason) => reason.of === 'to-settle')).toBe(verdict === 'unknown');
      return verdict === 'unknown';
    });
    expect(blockingKinds.toSorted()).toEqual([
      'address-missing',
      'certificate-expired',
      'certificate-mismatch',
      'cluster-split',
      'crash-loop-other-cause',
      'daemon-hung',
      'daemon-stopping',
      'database-silent',
      'dead-member-running',
      'disk-read-only',
      'extension-bump-env',
      'inventory-mismatch',
      'lxd-debug',
      'lxd-missing',
      'member-pending',
      'member-removed',
      'member-unresponsive',
      'name-outdated',
      'not-a-snap',
      'not-clustered',
      'not-root',
      'own-row-missing',
      'packaging-differs',
      'patch-left-over',
      'peer-unreachable',
      'pool-unavailable',
      'probe-incomplete',
      'quorum-lost',
      'raft-damaged',
      'raft-node-left-over',
      'recovery-tarball',
      'recovery-unfinished',
      'refresh-in-progress',
      'schema-inconsistent',
      'units-missing',
      'unknown-version',
    ]);
  });

  test('names an unreachable member', () => {
    expect(check({ members: threeMemberSpecs({}, { m2: { reach: UNREACHABLE } }) }, '5.0.4')).toMatchObject({
      verdict: 'unknown',
      order: [],
      reasons: expect.arrayContaining([{ of: 'no-answer', members: ['m2'] }]),
    });
  });
});
