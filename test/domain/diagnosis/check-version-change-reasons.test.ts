/** Tests each reason that the `check` command can give for a version change, and when the reason applies. */
import { describe, expect, test } from 'vitest';
import { checkVersionChange } from '../../../src/domain/diagnosis/check-version-change.ts';
import { FINDING_KINDS, type FindingKind } from '../../../src/domain/finding/finding-kinds.ts';
import type { Finding } from '../../../src/domain/finding/finding.ts';
import type { BinaryFacts } from '../../../src/domain/observation/observation.ts';
import { diagnose } from '../../../src/domain/planner/triage.ts';
import { formatCheckReason } from '../../../src/messages/check-reasons.ts';
import { buildBinaryFacts, type MemberSpec, type ObservationSpec } from '../../support/observation-spec.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../../support/observation.ts';
import { RELEASES } from '../../support/releases.ts';

function check(spec: ObservationSpec, to: string) {
  const observation = buildObservation(spec);
  const result = checkVersionChange(observation, diagnose(observation, RELEASES), RELEASES, to);
  return { ...result, reasons: result.reasons.map(formatCheckReason) };
}

function reasons(spec: ObservationSpec, to: string): string {
  return check(spec, to).reasons.join('\n');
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
    expect(reasons({ members: threeMemberSpecs({}), rows: { m2: 336 } }, '5.0.4')).toContain(
      'It has 340 API extensions, 336 are recorded: an upgrade. Move all members side by side: each that is done waits for the rest, and the cluster is back when the last one is done.',
    );
    const pending = { members: threeMemberSpecs({}), row: { m3: { state: 'pending', apiExtensions: 500 } } } as const;
    expect(reasons(pending, '5.0.4')).toContain('318 are recorded: an upgrade');
    const evacuated = {
      members: threeMemberSpecs({}),
      row: { m3: { state: 'evacuated', apiExtensions: 336 } },
    } as const;
    expect(reasons(evacuated, '5.0.4')).toContain('336 are recorded: an upgrade');
  });

  test('adds a note if the count comes from a database dump on disk', () => {
    const note = 'The recorded numbers come from a copy on disk, since nobody could be asked.';
    expect(reasons({ members: threeMemberSpecs({}), source: 'disk' }, '5.0.2')).toContain(note);
    expect(reasons({ members: threeMemberSpecs({}) }, '5.0.2')).not.toContain(note);
  });

  test('is reported as unknown if the nodes table could not be read', () => {
    expect(reasons({ members: threeMemberSpecs({}), rows: null }, '5.0.2')).toContain(
      "What the cluster has recorded could not be read, so the target can't be compared with it.",
    );
  });

  test('allows any member order if the target has the same count', () => {
    expect(check({ members: threeMemberSpecs({}) }, '5.0.2').reasons).toEqual([
      'It has 318 API extensions, as recorded: members can be moved in any order, and none waits for another.',
    ]);
  });
});

describe('global schema version', () => {
  test("uses the members' schema version if the nodes table could not be read", () => {
    expect(reasons({ members: threeMemberSpecs({ build: '6.6' }), rows: null }, '6.5')).toContain(
      'The database has schema 78 and that version knows 73 at most: LXD would refuse to start on every member. A schema never goes back, so there is no way to that version.',
    );
  });

  test('accepts a target with the same schema version', () => {
    expect(check({ members: threeMemberSpecs({}), databaseSchema: 60 }, '5.0.4').verdict).toBe('safe');
  });

  test("gives an unknown verdict if the target's schema version could not be read", () => {
    const result = check({ members: threeMemberSpecs(withRetainedRevision({ extensions: 340, schema: null })) }, '900');
    expect(result).toMatchObject({ verdict: 'unknown', schema: null });
    expect(result.reasons[0]).toBe('The database schema of that binary could not be read.');
  });

  test('reports a newer schema as inconsistent only if the target has fewer extensions', () => {
    expect(reasons({ members: threeMemberSpecs({}) }, '5.4')).toContain(
      'That version has the newer schema (62) but fewer API extensions (317 instead of 318): LXD calls this inconsistent and no member would start.',
    );
    expect(reasons({ members: threeMemberSpecs({ build: '5.0.1' }), rows: 317 }, '5.4')).not.toContain('inconsistent');
    expect(reasons({ members: threeMemberSpecs({ build: '5.0.1' }), rows: null }, '5.4')).not.toContain('inconsistent');
    expect(reasons({ members: threeMemberSpecs({}) }, '5.0.1')).not.toContain('inconsistent');
  });
});

describe('local schema version', () => {
  const message = (from: number, to: number): string =>
    `The members' local databases have schema ${from} and that version knows ${to} at most: each member would refuse to open its own.`;

  test('gives an unsafe verdict if the local schema is newer than the target supports', () => {
    const result = check(
      { members: threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: 41 })) },
      '900',
    );
    expect(result.verdict).toBe('unsafe');
    expect(result.reasons[0]).toBe(message(42, 41));
  });

  test('uses the highest version among the members', () => {
    const retained = { extensions: 318, localSchema: 42 };
    const members = threeMemberSpecs(withRetainedRevision(retained), {
      m2: withRetainedRevision(retained, { localSchema: 43 }),
    });
    expect(reasons({ members }, '900')).toContain(message(43, 42));
  });

  test('compares only the installed binary, and only if both versions are known', () => {
    const unaffected = [
      threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: 42 })),
      threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: null })),
      threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: 41 }, { localSchema: null })),
      threeMemberSpecs({ kept: ['5.4'] }),
    ];
    for (const members of unaffected.slice(0, 3)) expect(reasons({ members }, '900')).not.toContain('local databases');
    expect(reasons({ members: unaffected[3]! }, '5.0.2')).not.toContain('local databases');
  });

  test('ignores a member that did not respond', () => {
    const members = threeMemberSpecs(withRetainedRevision({ extensions: 318, localSchema: 41 }), {
      m3: { reach: UNREACHABLE },
    });
    expect(reasons({ members }, '900')).toContain(message(42, 41));
  });
});

describe('change to a version with fewer API extensions', () => {
  test('is unsafe without the upstream fix, and suggests a planned downgrade', () => {
    expect(check({ members: threeMemberSpecs({}) }, '5.0.1').reasons).toEqual([
      'It has 313 API extensions, 318 are recorded: every member would think it is outdated, exit, and be restarted for ever. None could correct the record for the others.',
      'If it has to be: recover prod --strategy planned-downgrade --to 5.0.1 does it in one approved run, with the correction of the record.',
      'Clients lose 5 API extensions: 5.0_314, 5.0_315, 5.0_316, 5.0_317 and 5.0_318. Changes that the newer LXD made to its data are not undone.',
    ]);
    expect(reasons({ members: threeMemberSpecs({}) }, ' 5.0.1 ')).toContain('--to 5.0.1 does it');
  });

  test('suggests a planned downgrade only within one LTS track', () => {
    const planned = 'planned-downgrade';
    expect(reasons({ members: threeMemberSpecs({ build: '5.0.4' }) }, '5.0.2')).toContain(planned);
    expect(reasons({ members: threeMemberSpecs({ build: '6.1' }), rows: 420 }, '6.1')).not.toContain(planned);
    expect(
      reasons({ members: threeMemberSpecs({ build: '5.21.2' }, { m3: { build: '6.1' } }), rows: 402 }, '5.21.2'),
    ).not.toContain(planned);
    expect(reasons({ members: threeMemberSpecs({ build: '6.1' }), rows: 402 }, '5.21.2')).not.toContain(planned);
    expect(reasons({ members: threeMemberSpecs(withRetainedRevision({ schema: null })) }, '900')).not.toContain(
      planned,
    );
    expect(reasons({ members: threeMemberSpecs({}), databaseSchema: 61 }, '5.0.1')).not.toContain(planned);
  });

  test('is safe with the upstream fix if all members change in parallel', () => {
    expect(check({ members: threeMemberSpecs({ build: '5.21.5' }) }, '5.21.4')).toMatchObject({
      verdict: 'safe',
      reasons: [
        'It has 433 API extensions, 442 are recorded: a downgrade. That version waits and corrects its own row, so move all members side by side; the cluster is back within a minute after the last one.',
        expect.stringMatching(/^Clients lose 9 API extensions: /),
      ],
    });
  });

  test('has an unknown verdict for a build that matches no release', () => {
    const result = check({ members: threeMemberSpecs(withRetainedRevision({ extensions: 300, names: null })) }, '900');
    expect(result).toMatchObject({ verdict: 'unknown', count: 300, order: [] });
    expect(result.reasons).toEqual([
      'It has 300 API extensions, 318 are recorded, and whether that build waits or fails in that case is not known.',
      'Whether that stays in the track of the members could not be told.',
      'Clients lose 18 API extensions. Changes that the newer LXD made to its data are not undone.',
    ]);
  });

  test('counts lost extensions from the newest member, and omits their names if unknown', () => {
    const members = threeMemberSpecs({}, { m1: { build: '5.0.1' } });
    expect(reasons({ members }, '5.0.0')).toContain('Clients lose 12 API extensions: ');
    const nameless = withRetainedRevision({}, { extensions: 319, names: null });
    expect(reasons({ members: threeMemberSpecs(nameless), rows: 319 }, '5.0.1')).toContain(
      'Clients lose 6 API extensions. ',
    );
  });
});

describe('snap track', () => {
  test.each<readonly [string, ObservationSpec, string, string]>([
    ['an upgrade within the track', { members: threeMemberSpecs({ build: '6.1' }) }, '6.3', ''],
    ['the installed version as the target', { members: threeMemberSpecs({ build: '6.1' }) }, '6.1', ''],
    ['a downgrade within an LTS track', { members: threeMemberSpecs({ build: '5.21.5' }) }, '5.21.4', ''],
    [
      'a downgrade within a non-LTS track',
      {
        members: threeMemberSpecs({ build: '6.6' }),
        row: { m1: { schema: 73 }, m2: { schema: 73 }, m3: { schema: 73 } },
      },
      '6.5',
      'LXD supports a downgrade within an LTS track only, and 6 is not one: the counts alone do not make it safe.',
    ],
    [
      'an upgrade to another track',
      { members: threeMemberSpecs({}) },
      '5.21.3',
      'That leaves the track: from 5.0 to 5.21. There is no way back, and it is not judged here: read the release notes, and move a test cluster first.',
    ],
    [
      'another track with the same extension count',
      { members: threeMemberSpecs({ build: '5.21.2' }) },
      '6.1',
      'That leaves the track: from 5.21 to 6. There is no way back, and it is not judged here: read the release notes, and move a test cluster first.',
    ],
    [
      'a downgrade to another track',
      { members: threeMemberSpecs({ build: '5.21.3' }) },
      '6.1',
      'That leaves the track: from 5.21 to 6. LXD does not support a downgrade across tracks.',
    ],
    [
      'members on different tracks',
      { members: threeMemberSpecs({ build: '5.21.2' }, { m3: { build: '6.1' } }) },
      '6.3',
      'Whether that stays in the track of the members could not be told.',
    ],
  ])('handles %s', (_, spec, to, expected) => {
    const matchedReasons = check(spec, to).reasons.filter(
      (reason) => /track/.test(reason) && !reason.startsWith('To settle'),
    );
    expect(matchedReasons.join('\n')).toBe(expected);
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
      'crash-loop-other-cause',
      'database-silent',
      'extension-bump-env',
      'inventory-mismatch',
      'lxd-debug',
      'lxd-missing',
      'member-pending',
      'name-outdated',
      'not-a-snap',
      'not-clustered',
      'own-row-missing',
      'patch-left-over',
      'probe-incomplete',
      'quorum-lost',
      'raft-damaged',
      'raft-node-left-over',
      'recovery-tarball',
      'refresh-in-progress',
      'schema-inconsistent',
      'unknown-version',
    ]);
  });

  test('names an unreachable member', () => {
    expect(check({ members: threeMemberSpecs({}, { m2: { reach: UNREACHABLE } }) }, '5.0.4')).toMatchObject({
      verdict: 'unknown',
      order: [],
      reasons: expect.arrayContaining(['m2 did not answer: the others would wait for a member that may not be moved.']),
    });
  });
});
