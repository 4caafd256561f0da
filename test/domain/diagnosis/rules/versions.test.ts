/** Positive and negative cases for each kind of version finding. */
import { describe, expect, test } from 'vitest';
import { requireSingleFinding, listFindingKinds, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import { logLine, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { aSnap } from '../../../support/observation/member-facts.ts';

describe('stale-counter', () => {
  test('is also reported if the unit has failed or only one row is too high', () => {
    expect(listFindingKinds({ members: threeMemberSpecs({ build: '5.0.1', daemon: 'failed' }), rows: 318 })).toEqual([
      'stale-counter',
      'unit-failed-or-disabled',
    ]);
    const one = { members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }), rows: { m2: 318 } } as const;
    expect(listFindingKinds(one)).toEqual(['stale-counter']);
  });

  test('lists every recorded count', () => {
    const spec = {
      members: threeMemberSpecs({ build: '5.21.2', daemon: 'crash-looping' }),
      rows: { m1: 402, m2: 433, m3: 402 },
    } as const;
    expect(requireSingleFinding(spec, 'stale-counter').title).toContain('402 and 433');
  });

  test('is not reported while a member is unreachable, because that member may have the newer binary', () => {
    const members = threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }, { m3: { reach: UNREACHABLE } });
    expect(summarizeSpecFindings({ members, rows: 318 })).toEqual([
      'critical member-unreachable m3',
      'critical probe-incomplete m1,m2',
    ]);
  });

  test('is not reported for a schema difference, a lone evacuated row or an unreadable nodes table', () => {
    const members = threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' });
    expect(listFindingKinds({ members, rows: 318, databaseSchema: 61 })).not.toContain('stale-counter');
    expect(listFindingKinds({ members, rows: { m3: 318 }, row: { m3: { state: 'evacuated' } } })).not.toContain(
      'stale-counter',
    );
    expect(summarizeSpecFindings({ members, rows: null })).toEqual(['critical probe-incomplete m1,m2,m3']);
  });
});

describe('stale-counter-while-serving', () => {
  const members = threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }, { m1: { daemon: 'serving' } });

  test('is reported when one member is online and stale rows block the others', () => {
    const spec = { members, rows: { m2: 318, m3: 318 } };
    expect(summarizeSpecFindings(spec)).toEqual(['critical stale-counter-while-serving m2,m3']);
    expect(requireSingleFinding(spec, 'stale-counter-while-serving').cause).toContain('m1 would fail the same way');
  });

  test('is not reported if the online member still runs the newer binary', () => {
    const running = threeMemberSpecs(
      { build: '5.0.1', daemon: 'crash-looping' },
      { m1: { daemon: 'serving', runs: '5.0.2' } },
    );
    expect(listFindingKinds({ members: running, rows: 318 })).not.toContain('stale-counter-while-serving');
    expect(listFindingKinds({ members: running, rows: 318 })).toContain('running-differs-from-installed');
  });

  test('is not reported if the recorded counts match the binaries', () => {
    expect(listFindingKinds({ members, rows: 313 })).not.toContain('stale-counter-while-serving');
  });
});

describe('mixed-binaries', () => {
  test('warns about the minority if all members are online', () => {
    const members = threeMemberSpecs({ build: '5.0.1' }, { m2: { build: '5.0.2' } });
    expect(summarizeSpecFindings({ members })).toEqual(['warning mixed-binaries m2']);
  });

  test('reports that no member can start if all binaries are below the recorded count', () => {
    const members = threeMemberSpecs(
      { build: '5.0.1', daemon: 'crash-looping' },
      { m3: { build: '5.0.0', daemon: 'crash-looping' } },
    );
    expect(summarizeSpecFindings({ members, rows: 318 })).toEqual(['critical mixed-binaries m3']);
    expect(requireSingleFinding({ members, rows: 318 }, 'mixed-binaries').cause).toContain(
      'm1 and m2 cannot start either',
    );
  });

  test('considers the running daemon of a member that has not restarted since its refresh', () => {
    const members = threeMemberSpecs({ build: '5.0.1' }, { m1: { runs: '5.0.2' } });
    expect(listFindingKinds({ members, rows: { m1: 318 } })).toContain('mixed-binaries');
  });

  test('is not reported for different builds with the same count', () => {
    expect(
      listFindingKinds({ members: threeMemberSpecs({ build: '5.0.4' }, { m1: { build: '5.0.5' } }) }),
    ).not.toContain('mixed-binaries');
  });

  test('does not treat an unreachable member as different', () => {
    expect(listFindingKinds({ members: threeMemberSpecs({}, { m3: { reach: UNREACHABLE } }) })).not.toContain(
      'mixed-binaries',
    );
  });

  test('lists missing extensions as a set difference, even across series', () => {
    const members = threeMemberSpecs(
      { build: '5.2' },
      { m1: { build: '5.0.2', daemon: 'waiting' }, m2: { daemon: 'crash-looping' } },
    );
    const { extensionsMissing } = requireSingleFinding({ members }, 'mixed-binaries');
    expect(extensionsMissing).toHaveLength(18);
    expect(extensionsMissing[0]).toBe('5.0_301');
  });
});

describe('upgrade-waiting', () => {
  test('is reported with daemon-down when the last member is stopped', () => {
    const members = threeMemberSpecs({ daemon: 'waiting' }, { m3: { daemon: 'stopped' } });
    const spec = { members, rows: { m3: 313 }, source: 'live' } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['critical upgrade-waiting m1,m2', 'critical daemon-down m3']);
  });

  test('is reported with mixed-binaries when an older member also crashes', () => {
    const members = threeMemberSpecs(
      { build: '5.0.1' },
      { m1: { build: '5.0.2', daemon: 'waiting' }, m2: { daemon: 'crash-looping' } },
    );
    expect(listFindingKinds({ members })).toEqual(['mixed-binaries', 'upgrade-waiting']);
  });

  test("does not treat a newer schema version in an upgraded member's row as a migrated database", () => {
    const members = threeMemberSpecs({ build: '5.21.4' }, { m1: { build: '6.6', daemon: 'waiting' } });
    expect(listFindingKinds({ members, databaseSchema: 73, row: { m1: { schema: 78 } } })).not.toContain(
      'schema-newer',
    );
  });

  test('is not reported for a daemon that is waiting for a leader', () => {
    const log = [logLine('connecting_global_db', 'quorum', 'Failed connecting to global database attempt=6')];
    const members = threeMemberSpecs({ daemon: 'stopped' }, { m1: { daemon: 'waiting', facts: { log } } });
    expect(summarizeSpecFindings({ members })).toEqual(['critical quorum-lost m1', 'critical daemon-down m2,m3']);
  });

  test('is not reported for a member that has just started', () => {
    const members = threeMemberSpecs({}, { m1: { daemon: 'waiting', facts: { log: [] } } });
    expect(summarizeSpecFindings({ members })).toEqual(['warning daemon-down m1']);
    expect(requireSingleFinding({ members }, 'daemon-down').title).toContain('still starting on m1');
  });
});

describe('latent-skew', () => {
  test('warns that a recorded count above what its member runs will block the others', () => {
    const spec = { members: threeMemberSpecs({}), rows: { m1: 336 } } as const;
    expect(requireSingleFinding(spec, 'latent-skew').members).toEqual(['m1']);
    expect(requireSingleFinding(spec, 'latent-skew').cause).toContain('considers itself outdated');
  });

  test('requires a live read of the nodes table', () => {
    expect(listFindingKinds({ members: threeMemberSpecs({}), rows: 313, source: 'disk' })).not.toContain('latent-skew');
  });

  test('accounts for an API extension bump and reports the bump instead', () => {
    const members = threeMemberSpecs({ facts: { extensionBump: 5 } });
    expect(listFindingKinds({ members, rows: 323 })).toEqual(['extension-bump-env']);
    expect(listFindingKinds({ members, rows: 318 })).toContain('latent-skew');
  });

  test('ignores a member that is not online, because it rewrites its row at startup', () => {
    const members = threeMemberSpecs({ build: '5.0.1' }, { m1: { daemon: 'waiting' } });
    expect(listFindingKinds({ members, rows: { m1: 318 } })).not.toContain('latent-skew');
  });
});

describe('running-differs-from-installed', () => {
  test('reports a different revision with the same count as harmless', () => {
    const members = threeMemberSpecs({ build: '5.0.5' }, { m1: { runs: '5.0.4' } });
    expect(summarizeSpecFindings({ members })).toEqual(['warning running-differs-from-installed m1']);
    expect(requireSingleFinding({ members }, 'running-differs-from-installed').cause).toContain('no impact');
  });

  test('reports a process with an inactive unit as critical', () => {
    const process = { pid: 77, exe: null, extensions: null };
    const members = threeMemberSpecs({}, { m2: { daemon: 'stopped', facts: { process } } });
    expect(summarizeSpecFindings({ members })).toEqual(['critical running-differs-from-installed m2']);
  });

  test('is not reported for an executable path that identifies no revision', () => {
    const members = threeMemberSpecs({ facts: { process: { pid: 1, exe: '/usr/bin/lxd', extensions: 318 } } });
    expect(listFindingKinds({ members })).toEqual(['in-step']);
  });
});

describe('same-count-different-version', () => {
  test('warns that 5.0.1 and 5.2 have the same count but different extensions', () => {
    const spec = { members: threeMemberSpecs({ build: '5.0.1' }, { m3: { build: '5.2' } }) };
    expect(summarizeSpecFindings(spec)).toEqual([
      'warning same-count-different-version m3',
      'warning channel-differs m3',
    ]);
    expect(requireSingleFinding(spec, 'same-count-different-version').cause).toContain('extensions themselves differ');
  });

  test('is informational for another build of the same release', () => {
    const snap = aSnap({ version: '5.0.2-0000000', revision: '503', tracking: null });
    const binary = {
      revision: '503',
      path: '/snap/lxd/503/bin/lxd',
      extensions: 318,
      schema: 60,
      localSchema: 42,
      names: null,
    };
    const process = { pid: 1, exe: binary.path, extensions: 318 };
    const spec = { members: threeMemberSpecs({}, { m1: { facts: { snap, binaries: [binary], process } } }) };
    expect(summarizeSpecFindings(spec)).toEqual(['info same-count-different-version m1']);
  });

  test('treats a different revision on another architecture as the same build', () => {
    const snap = aSnap({ revision: '777', tracking: null });
    const binary = {
      revision: '777',
      path: '/snap/lxd/777/bin/lxd',
      extensions: 318,
      schema: 60,
      localSchema: 42,
      names: null,
    };
    const process = { pid: 1, exe: binary.path, extensions: 318 };
    const facts = { snap, binaries: [binary], process, architecture: 'aarch64' };
    expect(listFindingKinds({ members: threeMemberSpecs({}, { m1: { facts } }) })).toEqual(['in-step']);
  });
});

describe('self-healing-version', () => {
  test('is reported instead of stale-counter from 5.21.4 on', () => {
    const spec = { members: threeMemberSpecs({ build: '5.21.4', daemon: 'waiting' }), rows: 442 } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['warning self-healing-version m1,m2,m3']);
  });

  test("requires the upstream fix in the downgrade's target version", () => {
    const spec = { members: threeMemberSpecs({ build: '5.21.3', daemon: 'crash-looping' }), rows: 433 } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['critical stale-counter m1,m2,m3']);
  });

  test('reports that an older member with the upstream fix waits for the binaries to match', () => {
    const spec = { members: threeMemberSpecs({ build: '5.21.5' }, { m3: { build: '5.21.4', daemon: 'waiting' } }) };
    expect(summarizeSpecFindings(spec)).toEqual(['critical mixed-binaries m3', 'info self-healing-version m3']);
  });
});
