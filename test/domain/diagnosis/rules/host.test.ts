/** Positive and negative cases for findings about hosts, snapd, leftover files and incomplete probes. */
import { describe, expect, test } from 'vitest';
import type { MemberFacts, SnapChange } from '../../../../src/domain/observation/observation.ts';
import { requireSingleFinding, listFindingKinds, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import { diagnose } from '../../../../src/advice/triage.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { buildObservation, logLine, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import type { DaemonState } from '../../../support/observation/observation-spec.ts';
import { requireMemberName } from '../../../../src/domain/common/ids.ts';
import { assessM1, buildRaft, THREE_VOTERS } from '../../../support/observation/maintenance.ts';
import { aSnap, NO_LEFTOVERS } from '../../../support/observation/member-facts.ts';

function withFacts(facts: Partial<MemberFacts>, daemon: DaemonState = 'serving') {
  return { members: threeMemberSpecs({}, { m2: { facts, daemon } }) };
}

const READ_ONLY_ERROR = logLine(
  'daemon_start_failed',
  'fatal',
  'Error: open /var/snap/lxd/common/lxd/database/local.db: read-only file system',
);

describe('host findings', () => {
  test('reports clock-skew between members', () => {
    expect(summarizeSpecFindings(withFacts({ clockOffsetMs: 9_000 }))).toEqual(['warning clock-skew m2']);
    expect(requireSingleFinding(withFacts({ clockOffsetMs: -9_000 }), 'clock-skew').title).toContain('m2 9.0 s behind');
  });

  test('reports clock-skew for two members that are within 5 s of the Lockstep host but not of each other', () => {
    const members = [
      { name: 'm1', facts: { clockOffsetMs: 4_000 } },
      { name: 'm2', facts: { clockOffsetMs: -4_000 } },
    ];
    expect(summarizeSpecFindings({ members })).toEqual(['warning clock-skew m1,m2']);
  });

  test('reports clock-skew when all members differ from the Lockstep host', () => {
    const spec = { members: threeMemberSpecs({ facts: { clockOffsetMs: 8_000 } }) };
    expect(requireSingleFinding(spec, 'clock-skew').title).toContain('the Lockstep host');
  });

  test('does not report an offset of up to 5 s, or an unknown offset unless LXD logged skew', () => {
    expect(listFindingKinds(withFacts({ clockOffsetMs: 5_000 }))).toEqual(['in-step']);
    expect(listFindingKinds(withFacts({ clockOffsetMs: null }))).toEqual(['check-incomplete']);
    expect(
      listFindingKinds(withFacts({ clockOffsetMs: null, log: [logLine('time_skew', 'warn', 'Time skew detected')] })),
    ).toEqual(['clock-skew']);
  });

  test("reports another installation's lock with its run and expiry, but not our own or an expired lock", () => {
    const held = {
      kind: 'held',
      installation: 'ops2-bb',
      run: 'r999zzz',
      by: 'bob',
      isOurs: false,
      isOver: false,
    } as const;
    const lock = { ...held, until: Date.UTC(2026, 10, 23, 12) };
    expect(summarizeSpecFindings(withFacts({ marker: lock }))).toEqual(['warning held-elsewhere m2']);
    expect(requireSingleFinding(withFacts({ marker: lock }), 'held-elsewhere').title).toMatch(
      /ops2-bb .* r999zzz .* bob\) until Mon 23 Nov 12:00 UTC/,
    );
    expect(listFindingKinds(withFacts({ marker: { ...lock, isOurs: true } }))).toEqual(['in-step']);
    expect(listFindingKinds(withFacts({ marker: { ...lock, isOver: true } }))).toEqual(['in-step']);
    expect(summarizeSpecFindings(withFacts({ marker: { kind: 'unreadable' } }))).toEqual([
      'warning marker-unreadable m2',
    ]);
  });

  test('reports an unmounted snap as broken, not as a different version', () => {
    const snap = { tracking: '5.0/stable', held: true, inCohort: false, disabled: false, broken: true };
    const unmounted = (revision: string) => withFacts({ snap: { ...snap, version: '-', revision } }, 'stopped');
    for (const revision of ['502', '30131']) {
      expect(listFindingKinds(unmounted(revision)), revision).not.toContain('same-count-different-version');
      expect(requireSingleFinding(unmounted(revision), 'unit-failed-or-disabled')).toMatchObject({
        title: expect.stringContaining('m2 as broken'),
        next: expect.stringContaining(`snap-lxd-${revision}.mount`) as string,
      });
    }
  });

  test('reports disk-low below three times the database size, and as critical where LXD would stop', () => {
    expect(summarizeSpecFindings(withFacts({ disk: { databaseBytes: 50_000_000, freeBytes: 149_000_000 } }))).toEqual([
      'warning disk-low m2',
    ]);
    expect(summarizeSpecFindings(withFacts({ disk: { databaseBytes: 1_000_000, freeBytes: 4_000_000 } }))).toEqual([
      'critical disk-low m2',
    ]);
    expect(listFindingKinds(withFacts({ disk: { databaseBytes: 50_000_000, freeBytes: 151_000_000 } }))).toEqual([
      'in-step',
    ]);
  });

  test.for(['serving', 'failed', 'crash-looping'] as const)(
    'leads with a read-only file system if the daemon is %s',
    (daemon) => {
      const { findings, remediation } = diagnose(
        buildObservation(withFacts({ isDiskReadOnly: true, log: [READ_ONLY_ERROR] }, daemon)),
        RELEASES,
      );
      expect(findings[0]).toMatchObject({ kind: 'disk-read-only', severity: 'critical', members: ['m2'] });
      expect(findings.map(({ kind }) => kind)).not.toContain('crash-loop-other-cause');
      expect(remediation.map(({ action }) => action)).toEqual(['repair-disk']);
    },
  );

  test('starts a stopped voter before the reboot that a read-only disk needs', () => {
    const members = threeMemberSpecs({}, { m2: { facts: { isDiskReadOnly: true } }, m3: { daemon: 'stopped' } });
    const { remediation } = diagnose(buildObservation({ members }), RELEASES);
    expect(remediation.map(({ action, isReady }) => [action, isReady])).toEqual([
      ['start-daemon', true],
      ['repair-disk', false],
    ]);
  });

  test('advises a start once the file system is known to be writable again', () => {
    const listActions = (facts: Partial<MemberFacts>): readonly string[] =>
      diagnose(buildObservation(withFacts({ ...facts, log: [READ_ONLY_ERROR] }, 'failed')), RELEASES).remediation.map(
        ({ action }) => action,
      );
    expect(listActions({ isDiskReadOnly: false })).toEqual(['start-daemon']);
    expect(listActions({})).toEqual(['fix-startup-failure', 'start-daemon']);
  });

  test('reports lxcfs-dead only if instances are running', () => {
    const running = [{ pid: 4, name: 'default_web' }];
    expect(summarizeSpecFindings(withFacts({ lxcfsPid: null, instances: { running } }))).toEqual([
      'warning lxcfs-dead m2',
    ]);
    expect(listFindingKinds(withFacts({ lxcfsPid: null }))).toEqual(['in-step']);
    expect(listFindingKinds(withFacts({ lxcfsPid: null, instances: null }))).toEqual(['in-step']);
  });

  test('reports healing-on only if a member is not online', () => {
    const settings = { offlineThresholdS: null, healingThresholdS: 30, shutdownTimeoutMin: null };
    const members = threeMemberSpecs({ facts: { settings } }, { m3: { reach: UNREACHABLE } });
    expect(summarizeSpecFindings({ members })).toEqual(['warning member-unreachable m3', 'warning healing-on m3']);
    expect(listFindingKinds({ members: threeMemberSpecs({ facts: { settings } }) })).toEqual(['in-step']);
  });
});

describe('snapd findings', () => {
  const change = (status: string, summary = 'Refresh "lxd" snap from "5.0/stable" channel'): SnapChange => {
    return { id: '42', status, summary, spawn: null };
  };

  test('reports refresh-in-progress for an active LXD change, but not for a finished change or another snap', () => {
    expect(summarizeSpecFindings(withFacts({ changes: [change('Doing')] }))).toEqual([
      'warning refresh-in-progress m2',
    ]);
    expect(
      listFindingKinds(
        withFacts({ changes: [change('Done'), change('Error'), change('Doing', 'Refresh "core22" snap')] }),
      ),
    ).toEqual(['in-step']);
  });

  test('assumes that a refresh of unnamed snaps may include LXD', () => {
    expect(listFindingKinds(withFacts({ changes: [change('Do', 'Auto-refresh 3 snaps')] }))).toEqual([
      'refresh-in-progress',
    ]);
  });

  test('reports refresh-blocked-by-lxd when a waiting daemon holds up the change', () => {
    const members = threeMemberSpecs(
      { build: '5.0.1' },
      { m1: { build: '5.0.2', daemon: 'waiting', facts: { changes: [change('Doing')] } } },
    );
    expect(listFindingKinds({ members })).toEqual(['upgrade-waiting', 'refresh-blocked-by-lxd']);
  });

  test('does not call the cluster healthy in auto-refresh-not-held when there is a critical finding', () => {
    const snap = aSnap({ version: '5.0.1-9dcf35b', revision: '501', tracking: null, held: false });
    const spec = {
      members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping', facts: { snap } }),
      rows: 318,
    } as const;
    expect(listFindingKinds(spec)).toEqual(['stale-counter', 'auto-refresh-not-held']);
    expect(requireSingleFinding(spec, 'auto-refresh-not-held').title).not.toContain('otherwise healthy');
  });
});

describe('leftover files', () => {
  test('includes the SQL statement in patch-left-over', () => {
    const spec = withFacts({ leftovers: { ...NO_LEFTOVERS, patchGlobal: 'UPDATE nodes SET api_extensions=313;' } });
    expect(summarizeSpecFindings(spec)).toEqual(['warning patch-left-over m2']);
    expect(requireSingleFinding(spec, 'patch-left-over').evidence[0]?.text).toContain('UPDATE nodes');
    expect(summarizeSpecFindings(withFacts({ leftovers: { ...NO_LEFTOVERS, patchLocal: true } }))).toEqual([
      'warning patch-left-over m2',
    ]);
  });

  test('reports an empty patch file', () => {
    expect(listFindingKinds(withFacts({ leftovers: { ...NO_LEFTOVERS, patchGlobal: '' } }))).toEqual([
      'patch-left-over',
    ]);
  });

  test('reports recovery-tarball and lxd-debug, and ignores an extension bump of 0', () => {
    expect(summarizeSpecFindings(withFacts({ leftovers: { ...NO_LEFTOVERS, recoveryTarball: true } }))).toEqual([
      'warning recovery-tarball m2',
    ]);
    expect(summarizeSpecFindings(withFacts({ leftovers: { ...NO_LEFTOVERS, lxdDebug: true } }))).toEqual([
      'warning lxd-debug m2',
    ]);
    expect(listFindingKinds(withFacts({ extensionBump: 0 }))).toEqual(['in-step']);
  });

  test('reports probe-incomplete if leftover files could not be checked', () => {
    expect(summarizeSpecFindings(withFacts({ leftovers: null }))).toEqual(['warning probe-incomplete m2']);
  });
});

describe('probe-incomplete', () => {
  test('is reported when members are online but the live nodes table could not be read', () => {
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}), source: 'disk' })).toEqual([
      'warning probe-incomplete m1,m2,m3',
    ]);
  });

  test("is not reported for probe parts that are expected to fail in the member's state", () => {
    const failedParts = [{ part: 'api', reason: 'timed-out', text: '' }] as const;
    const members = threeMemberSpecs(
      { build: '5.0.1' },
      { m1: { build: '5.0.2', daemon: 'waiting', facts: { failedParts } } },
    );
    expect(listFindingKinds({ members })).toEqual(['upgrade-waiting']);
  });

  test('is reported when members return different nodes tables', () => {
    const kinds = listFindingKinds({ members: threeMemberSpecs({}), rows: 318 });
    expect(kinds).toEqual(['in-step']);
    const nodes = { source: 'live', at: 0, rows: [], databaseSchema: 60 } as const;
    const row = {
      id: 1,
      name: 'm1',
      address: '10.0.0.1:8443',
      schema: 60,
      apiExtensions: 313,
      heartbeatMs: null,
      state: 'created',
    } as const;
    expect(listFindingKinds(withFacts({ nodes: { ...nodes, rows: [row] } }))).toEqual(['probe-incomplete']);
  });

  test('is reported when a response has no systemd unit facts', () => {
    const spec = {
      members: threeMemberSpecs(
        {},
        {
          m2: {
            daemon: 'stopped',
            facts: { unit: null, process: null, failedParts: [{ part: 'unit', reason: 'timed-out', text: '' }] },
          },
        },
      ),
    } as const;
    expect(requireSingleFinding(spec, 'probe-incomplete').title).toContain('the service');
  });
});

test('an unavailable LINSTOR pool points to its services', () => {
  const pools = [{ name: 'remote', project: null, state: 'unavailable', error: null, driver: 'linstor' }] as const;
  expect(requireSingleFinding(withFacts({ pools }), 'pool-unavailable').next).toContain('linstor-satellite');
});

test('enabling clustering on a standalone server is a step that is ready', () => {
  const facts = { clustered: false, nodes: null, raft: [], clusterAddress: null };
  const { remediation } = diagnose(buildObservation({ members: [{ name: 'm1', facts }], rows: null }), RELEASES);
  expect(remediation[0]).toMatchObject({ action: 'fix-membership', isReady: true });
});

test('the only running voter is said to need another, even before its log shows that', () => {
  const down = { reach: UNREACHABLE };
  const m1 = { daemon: 'waiting', facts: { log: [], raft: buildRaft('voter', 'voter', 'voter') } } as const;
  const { title, next } = requireSingleFinding(
    { members: threeMemberSpecs(down, { m1: { ...m1, reach: undefined } }) },
    'daemon-down',
  );
  expect(title).toContain('needs another database voter');
  expect(next).toContain('m2 and m3');
});

test.for<Partial<MemberFacts>>([{ disk: { databaseBytes: 1, freeBytes: 0 } }, { isDiskReadOnly: true }])(
  'a stop comes with a warning if the remaining quorum depends on a voter with %j',
  (facts) => {
    const members = threeMemberSpecs(THREE_VOTERS, { m2: { facts: { ...THREE_VOTERS.facts, ...facts } } });
    expect(assessM1({}, { members })).toMatchObject({ blockers: [], notes: [{ kind: 'voter-disk', members: ['m2'] }] });
    expect(assessM1({ member: requireMemberName('m2') }, { members }).notes).toEqual([]);
  },
);
