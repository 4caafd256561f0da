/**
 * Tests, for every finding kind, whether monitoring opens an incident, sends a warning or ignores it, and what counts
 * as a rolling refresh.
 */
import { describe, expect, test } from 'vitest';
import type { MemberAssessment } from '../../../src/domain/diagnosis/types.ts';
import { FINDING_KINDS, type FindingKind, isAdvisory } from '../../../src/domain/finding/finding-kinds.ts';
import type { Finding } from '../../../src/domain/finding/finding.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import { assessDiagnosis, type Assessment } from '../../../src/domain/watch/assessment.ts';
import { aFinding } from '../../support/decisions/finding.ts';

type MemberOptions = Partial<Omit<MemberAssessment, 'member' | 'installed' | 'row'>> & {
  readonly count?: number | null;
  readonly recorded?: number | null;
  readonly pending?: boolean;
};

function member(name: string, options: MemberOptions = {}): MemberAssessment {
  const { count = 318, recorded = 318, pending = false, ...rest } = options;
  const row = { id: 1, name, address: '', schema: 60, apiExtensions: recorded ?? 0, heartbeatMs: null } as const;
  return {
    member: requireMemberName(name),
    reachable: true,
    phase: 'serving',
    installed:
      count === null ? null : { extensions: count, schema: 60, names: null, source: 'binary', disagreeing: [] },
    running: null,
    row: recorded === null ? null : { ...row, state: pending ? 'pending' : 'created' },
    version: null,
    revision: null,
    architecture: null,
    hasFix: null,
    instances: null,
    ...rest,
  };
}

function assess(findings: readonly Finding[], members: readonly MemberAssessment[]): Assessment {
  const complete = findings.map((one) => ({ ...one, says: { heard: [], free: [], run: null, ...one.says } }));
  return assessDiagnosis({ findings: complete, members, rows: null, checks: [], remediation: [] }, 7);
}

const STOPPED_ONE = (): readonly MemberAssessment[] => [member('m1'), member('m2', { phase: 'stopped' })];

function filterKinds(predicate: (kind: FindingKind) => boolean): readonly FindingKind[] {
  return FINDING_KINDS.filter((kind) => kind !== 'in-step' && predicate(kind)).toSorted();
}

describe('an incident', () => {
  test('is raised for every critical finding', () => {
    const assessed = FINDING_KINDS.map((kind) => assess([aFinding(kind, 'critical', 'm1')], [member('m1')]));
    const ignored = assessed.flatMap(({ out, warnings }, index) =>
      out.length === 0 && warnings.length === 0 ? [FINDING_KINDS[index]] : [],
    );
    expect(ignored).toEqual(['in-step']);
    expect(assessed.every(({ warnings }) => warnings.length === 0)).toBe(true);
  });

  test('is raised for a warning about an offline member, unless the finding is only an advisory', () => {
    // A lost quorum is always critical.
    const advisories = filterKinds(
      (kind) => kind !== 'quorum-lost' && assess([aFinding(kind, 'warning', 'm2')], STOPPED_ONE()).out.length === 0,
    );
    expect(advisories).toEqual([
      'auto-refresh-not-held',
      'ceph-unhealthy',
      'certificate-expiring',
      'channel-mismatch',
      'check-incomplete',
      'clock-skew',
      'daemon-crashed',
      'database-slow',
      'declared-dead',
      'disk-low',
      'error-recurring',
      'evacuation-unfinished',
      'healing-on',
      'healing-stopped-networks',
      'heartbeat-stale',
      'held-elsewhere',
      'instance-disk-left-over',
      'instance-down',
      'instance-left-stopped',
      'instance-recorded-stopped',
      'instance-stray',
      'instance-unverified',
      'lxd-warning',
      'marker-unreadable',
      'member-evacuated',
      'microcloud-skew',
      'operation-stuck',
      'ovn-degraded',
      'patch-left-over',
      'pool-degraded',
      'program-outdated',
      'reboot-due',
      'reboot-unsafe',
      'recovery-tarball',
      'refresh-blocked-by-lxd',
      'refresh-failed',
      'same-count-different-version',
      'shutdown-unit-inactive',
      'source-unreadable',
      'space-low',
      'stale-entry',
      'store-closed',
      'update-failed',
      'work-undone',
      'zfs-module-missing',
    ]);
    // A refresh that keeps a member down for longer than its grace period is an outage.
    expect(filterKinds((kind) => isAdvisory(kind) && kind !== 'refresh-in-progress')).toEqual(advisories);
  });

  test.each([
    ['serving', 'warnings'],
    ['unknown', 'warnings'],
    ['waiting', 'out'],
    ['crash-looping', 'out'],
    ['stopped', 'out'],
  ] as const)('depends on the member state: a finding about a member that is %s goes to "%s"', (phase, where) => {
    const assessed = assess([aFinding('daemon-down', 'warning', 'm2')], [member('m1'), member('m2', { phase })]);
    expect([assessed.out.length, assessed.warnings.length]).toEqual(where === 'out' ? [1, 0] : [0, 1]);
  });

  test('depends only on the members that the finding names', () => {
    expect(assess([aFinding('disk-low', 'warning', 'm1')], STOPPED_ONE()).out).toEqual([]);
    expect(assess([aFinding('daemon-down', 'warning', 'm1')], STOPPED_ONE()).out).toEqual([]);
  });
});

describe('a monitoring warning', () => {
  test('is sent for an informational finding only if it predicts a problem, or is a note', () => {
    const warned = filterKinds((kind) => assess([aFinding(kind, 'info', 'm1')], [member('m1')]).warnings.length > 0);
    expect(warned).toEqual([
      'auto-refresh-not-held',
      'error-recurring',
      'program-outdated',
      'same-count-different-version',
      'update-failed',
      'work-undone',
    ]);
    expect(filterKinds((kind) => assess([aFinding(kind, 'info', 'm2')], STOPPED_ONE()).out.length > 0)).toEqual([]);
  });

  test('is not sent for a finding that raises an incident', () => {
    const assessed = assess(
      [aFinding('daemon-down', 'warning', 'm2'), aFinding('disk-low', 'warning', 'm2')],
      STOPPED_ONE(),
    );
    expect(assessed.out.map(({ kind }) => kind)).toEqual(['daemon-down']);
    expect(assessed.warnings.map(({ kind }) => kind)).toEqual(['disk-low']);
  });

  test('is keyed by kind and members so that changed values do not repeat it, or by kind alone for configuration findings', () => {
    const disk = aFinding('disk-low', 'warning', 'm1', 'm2');
    const notHeld = aFinding('auto-refresh-not-held', 'info', 'm1', 'm2');
    const assessed = assess([disk, notHeld], [member('m1'), member('m2')]);
    expect(assessed.warnings).toMatchObject([
      {
        conditions: [{ member: 'm1' }, { member: 'm2' }],
        kind: 'disk-low',
        severity: 'warning',
        members: ['m1', 'm2'],
        finding: disk,
      },
      {
        conditions: [{ member: null }],
        kind: 'auto-refresh-not-held',
        severity: 'info',
        members: ['m1', 'm2'],
        finding: notHeld,
      },
    ]);
  });
});

describe('an assessment', () => {
  test('contains its timestamp and whether any member is online', () => {
    expect(assess([], STOPPED_ONE())).toMatchObject({ at: 7, anyServes: true });
    expect(assess([], [member('m1', { phase: 'stopped' }), member('m2', { phase: 'unknown' })])).toMatchObject({
      anyServes: false,
    });
  });
});

describe('a rolling refresh', () => {
  const AHEAD = { phase: 'waiting', count: 336, recorded: 336 } as const;
  const waitingFinding = (): Finding => aFinding('upgrade-waiting', 'critical', 'm1');
  const refreshFinding = (...names: readonly string[]): Finding => aFinding('refresh-in-progress', 'info', ...names);

  test('is compatible with these findings only', () => {
    const allowed = filterKinds((kind) => {
      const assessed = assess(
        [waitingFinding(), aFinding(kind, 'critical', 'm2')],
        [member('m1', AHEAD), member('m2')],
      );
      return assessed.rolling !== null;
    });
    expect(allowed).toEqual([
      'check-incomplete',
      'daemon-down',
      'daemon-stopping',
      'database-slow',
      'heartbeat-stale',
      'member-unresponsive',
      'mixed-binaries',
      'probe-incomplete',
      'quorum-lost',
      'refresh-blocked-by-lxd',
      'refresh-in-progress',
      'row-ahead',
      'running-differs-from-installed',
      'same-count-different-version',
      'self-healing-version',
      'socket-missing',
      'upgrade-waiting',
    ]);
  });

  test('requires an upgrade-waiting or refresh-in-progress finding', () => {
    const members = [member('m1', AHEAD), member('m2')];
    expect(assess([], members).rolling).toBeNull();
    expect(assess([aFinding('daemon-down', 'warning', 'm1')], members).rolling).toBeNull();
    expect(assess([refreshFinding('m2')], members).rolling).toEqual({ waiting: ['m1'], waitingFor: ['m2'] });
    expect(assess([waitingFinding()], members).rolling).toEqual({ waiting: ['m1'], waitingFor: ['m2'] });
    expect(assess([refreshFinding('m1')], [member('m1'), member('m2')]).rolling).toEqual({
      waiting: [],
      waitingFor: [],
    });
  });

  test('waits for members with an older or unknown version, but not for upgraded members', () => {
    const members = [
      member('m1', AHEAD),
      member('m2', { count: null, recorded: null, reachable: false, phase: 'unknown' }),
      member('m3', { count: 335 }),
      member('m4', { count: 336 }),
      member('m5', { phase: 'waiting', count: null }),
      member('m6', { phase: 'waiting', count: 318 }),
    ];
    expect(assess([waitingFinding()], members).rolling).toEqual({
      waiting: ['m1', 'm5', 'm6'],
      waitingFor: ['m2', 'm3'],
    });
  });

  test.each([
    ['a crash loop', () => member('m3', { phase: 'crash-looping' }), false],
    ['a stopped member', () => member('m3', { phase: 'stopped' }), false],
    ['a stopped member that snapd is changing', () => member('m2', { phase: 'stopped' }), true],
    ['a member older than its recorded version', () => member('m3', { count: 317 }), false],
    ['a pending member older than its recorded version', () => member('m3', { count: 317, pending: true }), true],
    ['a member that matches its recorded version', () => member('m3'), true],
    ['a member newer than its recorded version', () => member('m3', { count: 319 }), true],
    ['a member without a row', () => member('m3', { recorded: null }), true],
    ['a member with an unknown build', () => member('m3', { count: null }), true],
  ] as const)('is detected or ruled out given %s', (_, other, isRolling) => {
    const assessed = assess([refreshFinding('m2')], [member('m1', AHEAD), other()]);
    expect(assessed.rolling !== null).toBe(isRolling);
  });

  test('is ruled out if one member is waiting and the other crash-loops', () => {
    const members = [member('m1', AHEAD), member('m2', { phase: 'crash-looping' })];
    expect(assess([waitingFinding(), aFinding('mixed-binaries', 'critical', 'm2')], members).rolling).toBeNull();
  });
});
