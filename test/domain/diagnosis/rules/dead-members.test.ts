/** Members that were declared dead or removed: their findings, the advice, and when a declaration ends. */
import { describe, expect, test } from 'vitest';
import { assignHistories } from '../../../../src/domain/cluster/history.ts';
import { reviewDeclarations } from '../../../../src/domain/diagnosis/shared/dead-declarations.ts';
import { assessHealth, listStaleEntries } from '../../../../src/domain/diagnosis/health.ts';
import type { ClusterObservation, RaftNode } from '../../../../src/domain/observation/observation.ts';
import {
  lockOutSpares,
  buildRaft,
  buildRecovered,
  buildSecondCluster,
  LONG_SILENT,
  SILENT,
  withDeclared,
} from '../../../support/observation/dead-members.ts';
import { diagnoseWithText } from '../../../support/decisions/diagnosis.ts';
import { buildObservation, NOW, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { planOperation } from '../../../../src/planner/plan-operation.ts';
import { aPlanInput } from '../../../support/decisions/planning.ts';
import { lxdLog } from '../../../support/observation/member-logs.ts';
import { NO_LEFTOVERS } from '../../../support/observation/member-facts.ts';

const DEAD = ['m2', 'm3'];
const REMOVED = { m2: null, m3: null };
const STOPPED = { daemon: 'stopped', facts: { instances: { running: [] } } } as const;
const REINSTALLED = { facts: { clustered: false, raft: [], clusterAddress: null } } as const;

function summarize(observation: ClusterObservation): readonly string[] {
  return diagnoseWithText(observation).findings.map((one) => `${one.severity} ${one.kind} ${one.members.join()}`);
}

function listSteps(observation: ClusterObservation): readonly string[] {
  return diagnoseWithText(observation).remediation.map(({ action, members }) => `${action} ${members.join()}`);
}

function listDeclared(observation: ClusterObservation): readonly string[] {
  return reviewDeclarations(observation, RELEASES).map(({ member }) => member);
}

describe('while the dead members are silent', () => {
  test('the only finding is a warning that leads to their removal', () => {
    const observation = withDeclared(buildRecovered(), DEAD);
    expect(summarize(observation)).toEqual(['warning declared-dead m2,m3']);
    expect(listSteps(observation)).toEqual(['remove-member m2,m3']);
  });

  test('a recovery that stopped halfway is not answered with the advice to bring them back', () => {
    const members = [
      {
        name: 'm1',
        daemon: 'waiting',
        facts: {
          failedParts: [{ part: 'global', reason: 'timed-out', text: '' }],
          connectivity: { ownAddress: 'present', peers: [] },
        },
      },
      { name: 'm2', ...SILENT },
      { name: 'm3', ...SILENT },
    ] as const;
    const observation = withDeclared(buildObservation({ members }), DEAD);
    expect(summarize(observation)).toEqual(expect.arrayContaining(['critical quorum-lost m1']));
    expect(listSteps(observation)).toEqual(['recover-quorum m1', 'remove-member m2,m3']);
    expect(diagnoseWithText(observation).findings.map(({ next }) => next)).not.toContainEqual(
      expect.stringMatching(/bring .* back/i),
    );
  });

  test('an evacuated one is not waited for', () => {
    const row = { m2: { ...LONG_SILENT, state: 'evacuated' }, m3: LONG_SILENT } as const;
    expect(summarize(withDeclared(buildRecovered(SILENT, SILENT, row), DEAD))).toEqual(['warning declared-dead m2,m3']);
  });
});

describe('when a dead host is back', () => {
  test.for(['serving', 'waiting', 'crash-looping'] as const)(
    'an LXD that is %s is critical and is fenced first',
    (daemon) => {
      const diagnosis = diagnoseWithText(withDeclared(buildRecovered({ daemon }), DEAD));
      expect(diagnosis.findings[0]).toMatchObject({
        kind: 'dead-member-running',
        severity: 'critical',
        members: ['m2'],
      });
      expect(diagnosis.findings[0].next).toContain('snap stop --disable lxd');
      expect(diagnosis.remediation[0]).toMatchObject({
        action: 'fence-member',
        isReady: true,
        commands: [{ member: 'm2', run: { of: 'fence' } }],
      });
      expect(diagnosis.rows?.member).toBe('m1');
    },
  );

  test('it is also critical after the removal', () => {
    const observation = withDeclared(buildRecovered({ daemon: 'waiting' }, SILENT, REMOVED), DEAD, { isRemoved: true });
    expect(summarize(observation)).toEqual(['critical dead-member-running m2', 'warning stale-entry m3']);
  });

  test('instances that outlive a stopped LXD are critical too', () => {
    const m2 = { daemon: 'stopped', facts: { instances: { running: [{ pid: 7, name: 'web' }] } } } as const;
    expect(summarize(withDeclared(buildRecovered(m2), DEAD))[0]).toBe('critical dead-member-running m2');
    expect(diagnoseWithText(withDeclared(buildRecovered(m2), DEAD)).remediation[0].commands).toEqual([
      { member: 'm2', run: { of: 'fence' } },
    ]);
  });

  test('a stopped LXD is disabled, never started', () => {
    const observation = withDeclared(buildRecovered(STOPPED), DEAD);
    expect(summarize(observation).toSorted()).toEqual(['warning declared-dead m2', 'warning declared-dead m3']);
    expect(listSteps(observation).toSorted()).toEqual(['fence-member m2', 'remove-member m2', 'remove-member m3']);
    expect(listSteps(observation)[0]).toBe('fence-member m2');
  });

  test('a new heartbeat gives it away although SSH fails', () => {
    const observation = withDeclared(buildRecovered(SILENT, SILENT, { m3: LONG_SILENT }), DEAD);
    expect(summarize(observation)).toEqual(['critical dead-member-running m2', 'warning declared-dead m3']);
    expect(summarize(withDeclared(observation, DEAD, { at: NOW - 1000 }))).toEqual(['warning declared-dead m2,m3']);
  });

  test('so does an open cluster port', () => {
    const peers = [{ name: 'm2', address: '10.0.0.2:8443', result: 'connected' }] as const;
    const members = [
      { name: 'm1', facts: { connectivity: { ownAddress: 'present', peers } } },
      { name: 'm2', ...SILENT },
      { name: 'm3' },
    ] as const;
    const observation = withDeclared(buildObservation({ members, row: { m2: LONG_SILENT } }), ['m2']);
    expect(summarize(observation)).toEqual(['critical dead-member-running m2']);
  });
});

describe('a second cluster', () => {
  test('is reported as a split, and the dead side is the one to stop', () => {
    const observation = withDeclared(buildSecondCluster(), DEAD);
    expect(summarize(observation)).toEqual(['critical cluster-split m1,m2,m3', 'critical dead-member-running m2,m3']);
    expect(listSteps(observation)).toEqual(['fence-member m2,m3']);
    expect(listDeclared(observation)).toEqual(DEAD);
  });

  test('is critical if only that side is reachable', () => {
    const survivor = buildObservation({ members: ['m1', 'm2', 'm3'].map((name) => ({ name, ...SILENT })) });
    const observation = withDeclared(buildSecondCluster(survivor), DEAD);
    expect(summarize(observation)[0]).toBe('critical dead-member-running m2,m3');
    expect(assessHealth(diagnoseWithText(observation))).toBe('critical');
    expect(listDeclared(observation)).toEqual(DEAD);
  });
});

describe('after a quorum recovery', () => {
  const listRefusals = (observation: ClusterObservation) =>
    ['restart', 'resync'].map(
      (name) => planOperation(aPlanInput(observation), { name, members: ['m1'], options: {} }).kind,
    );
  const withSource = (m1: object, declaration: object): ClusterObservation =>
    withDeclared(
      buildObservation({ members: [{ name: 'm1', ...m1 }, { name: 'm2' }, { name: 'm3' }] }),
      DEAD,
      declaration,
    );
  const raft = lockOutSpares(buildRaft('voter', 'spare', 'spare'));

  test('a survivor that the old majority has taken over stays critical, with the cure', () => {
    const observation = withSource({}, {});
    expect(listDeclared(observation)).toEqual(DEAD);
    expect(diagnoseWithText(observation).findings[0]).toMatchObject({
      kind: 'dead-member-running',
      severity: 'critical',
      next: expect.stringMatching(/Do not restart LXD on m1.*recover-quorum prod m2 m3/),
    });
    expect(listSteps(observation)[0]).toBe('fence-member m2,m3');
    expect(listRefusals(observation)).toEqual(['refusal', 'refusal']);
  });

  describe('a survivor whose database does not respond', () => {
    const silent = { nodes: null, failedParts: [{ part: 'global', reason: 'timed-out', text: '' }] };

    test.for([
      ['the old', {}],
      ['the recovered', { raft }],
    ])('must not be restarted, with %s raft configuration', ([, facts]) => {
      const observation = withSource({ facts: { ...silent, ...facts } }, {});
      expect(diagnoseWithText(observation).findings[0]).toMatchObject({
        title: 'LXD is running on m2 and m3, which were declared dead',
        cause: expect.stringContaining('does not respond on m1, so LXD there may have switched to the old one'),
        next: expect.stringMatching(/Do not restart LXD on m1.*second quorum recovery gets back if they are missing/),
      });
      expect(listRefusals(observation)).toEqual(['refusal', 'refusal']);
    });

    test('gets no such warning if the members were only removed', () => {
      const observation = withSource({ facts: silent }, { isQuorumRecovery: false });
      const finding = diagnoseWithText(observation).findings.find(({ kind }) => kind === 'dead-member-running');
      expect(finding.next).not.toContain('recover-quorum');
    });
  });

  test('a stopped survivor is started only after the fence', () => {
    const observation = withSource({ daemon: 'stopped', facts: { raft } }, {});
    expect(diagnoseWithText(observation).remediation).toMatchObject([
      { action: 'fence-member' },
      { action: 'start-daemon', isReady: false },
    ]);
    expect(listRefusals(observation)).toEqual(['refusal', 'refusal']);
  });

  test('a rewrite that LXD has not used is undone, which ends the declaration', () => {
    const leftovers = { ...NO_LEFTOVERS, patchGlobal: '-- lockstep lockout r4k2x9a source\n' };
    const rewritten = withSource({ daemon: 'stopped', facts: { raft, leftovers } }, { unconfirmedSource: 'm1' });
    expect([listSteps(rewritten)[0], ...listDeclared(rewritten)]).toEqual(['restore-backup m1', ...DEAD]);
    expect(listRefusals(rewritten)).toEqual(['refusal', 'refusal']);
    expect(listDeclared(withSource({ daemon: 'stopped' }, { unconfirmedSource: 'm1' }))).toEqual([]);
  });

  test('an instance that the returned members have started again is reported with the undo', () => {
    const leftovers = { ...NO_LEFTOVERS, patchGlobal: '-- lockstep lockout r4k2x9a source\n' };
    const instances = { running: [{ pid: 7, name: 'web' }] };
    const members = [
      { name: 'm1', daemon: 'stopped', facts: { raft, leftovers, instances } },
      { name: 'm2', facts: { instances } },
      { name: 'm3' },
    ] as const;
    const observation = withDeclared(buildObservation({ members }), DEAD, { unconfirmedSource: 'm1' });
    expect(summarize(observation).slice(0, 2)).toEqual([
      'critical recovery-unfinished m1',
      'critical instance-duplicated m1',
    ]);
    expect(listSteps(observation).slice(0, 2).toSorted()).toEqual(['restore-backup m1', 'stop-instance-copy m1']);
  });

  test('a second copy is reported on a survivor that the recovery has not reached', () => {
    const instances = { running: [{ pid: 7, name: 'web' }] };
    const members = [
      { name: 'm1', facts: { raft: buildRaft('voter', 'spare', 'spare'), instances } },
      { name: 'm2', daemon: 'stopped', facts: { raft: buildRaft('voter', 'voter', 'voter'), instances } },
      { name: 'm3', ...SILENT },
    ] as const;
    const observation = withDeclared(buildObservation({ members, row: { m3: LONG_SILENT } }), ['m3']);
    expect(assignHistories(observation).get('m2')).toBe('old');
    expect(summarize(observation)).toContain('critical instance-duplicated m2');
    expect(listSteps(observation)[0]).toBe('stop-instance-copy m2');
  });

  test('an undo after a start that never became ready ends the declaration, and nothing else does', () => {
    const unready = { unconfirmedSource: 'm1' };
    expect(listDeclared(withSource({ daemon: 'stopped' }, unready))).toEqual([]);
    expect(listDeclared(withSource({ daemon: 'stopped', facts: { raft } }, unready))).toEqual(DEAD);
    expect(listDeclared(withSource(SILENT, unready))).toEqual(DEAD);
    expect(listSteps(withSource(SILENT, unready))[0]).toBe('reach-host m1');
    expect(listDeclared(withSource({ daemon: 'stopped' }, {}))).toEqual(DEAD);
  });

  test('an installation without the record recognizes the lockout', () => {
    const row = Object.fromEntries(raft.slice(1).map(({ name, address }) => [name, { ...LONG_SILENT, address }]));
    const members = [
      { name: 'm1', facts: { raft } },
      { name: 'm2', daemon: 'waiting' },
      { name: 'm3', ...SILENT },
    ];
    expect(summarize(buildObservation({ members, row }))).toEqual([
      'critical dead-member-running m2',
      'warning declared-dead m3',
    ]);
  });
});

describe('a stale entry', () => {
  const declare = (observation: ClusterObservation) => withDeclared(observation, DEAD, { isRemoved: true });

  test.for([
    ['silent', SILENT],
    ['stopped', STOPPED],
    ['reinstalled', REINSTALLED],
    ['without LXD', { daemon: 'stopped', facts: { ...STOPPED.facts, install: 'absent', snap: null, unit: null } }],
    ['refusing the key', { reach: { kind: 'auth-failed', text: 'denied' } }],
  ] as const)('is only a warning with a host that is %s', ([, host]) => {
    const observation = declare(buildRecovered(host, host, REMOVED));
    const diagnosis = diagnoseWithText(observation);
    expect(summarize(observation)).toEqual(['warning stale-entry m2,m3']);
    expect(listStaleEntries(diagnosis)).toEqual(DEAD);
    expect(diagnosis.remediation.every(({ isOptional }) => isOptional)).toBe(true);
  });

  test.for([
    [
      'snap remove --purge lxd',
      { unit: { activeState: 'inactive', subState: 'dead', unitFileState: 'disabled', restarts: 0, restartsLater: 0 } },
    ],
    ['snap install lxd --revision=', { install: 'absent', snap: null, unit: null, clockOffsetMs: null }],
    ['lxc cluster add m2', { certificates: { cluster: null, server: null }, disk: null, raft: null }],
  ] as const)('is led back into the cluster with "%s"', ([command, facts]) => {
    const host = { daemon: 'stopped', facts: { ...STOPPED.facts, ...facts } };
    expect(diagnoseWithText(declare(buildRecovered(host, host, REMOVED))).findings).toMatchObject([
      { kind: 'stale-entry', next: expect.stringContaining(command) },
    ]);
  });

  test('is recognized after a removal without Lockstep', () => {
    expect(summarize(buildRecovered(SILENT, SILENT, REMOVED))).toEqual(['warning stale-entry m2,m3']);
  });

  test.for([
    ['a database dump', {}],
    ['the raft configuration alone', { rows: null }],
  ] as const)('is recognized from %s while LXD is down', ([, table]) => {
    const down = { daemon: 'stopped', facts: { raft: buildRaft('voter', 'stand-by') } } as const;
    const members = [
      { name: 'm1', ...down },
      { name: 'm2', ...down },
      { name: 'm3', ...SILENT },
    ];
    expect(listStaleEntries(diagnoseWithText(buildObservation({ members, row: { m3: null }, ...table })))).toEqual([
      'm3',
    ]);
  });

  test('is not assumed from the raft configuration that a quorum recovery has just rewritten', () => {
    const members = [
      { name: 'm1', daemon: 'stopped', facts: { raft: buildRaft('voter') } },
      { name: 'm2', ...SILENT },
    ] as const;
    expect(listStaleEntries(diagnoseWithText(buildObservation({ members, rows: null })))).toEqual([]);
  });

  test('is not assumed if the entry may be a member under a wrong name', () => {
    const observation = buildRecovered({}, SILENT, { m3: { name: 'node3' } });
    expect(summarize(observation)[0]).toBe('critical inventory-mismatch m3');
  });
});

test('a raft entry that a removal left behind is found in the list of the leader, which alone keeps it', () => {
  const clusterList = ['m1', 'm2'].map((name) => ({
    name,
    url: null,
    status: 'Online',
    ...(name === 'm2' && { isLeader: true }),
  }));
  const members = [
    { name: 'm1', facts: { clusterList, raft: buildRaft('voter', 'voter') } },
    { name: 'm2', facts: { clusterList, raft: buildRaft('voter', 'voter', 'spare') } },
  ];
  expect(summarize(buildObservation({ members }))).toEqual(['warning raft-node-left-over m2']);
});

describe('a declaration', () => {
  const buildRejoined = (role: RaftNode['role'], id = 3): ClusterObservation => {
    const facts = { raft: buildRaft('voter', 'voter', role) };
    return buildObservation({ members: ['m1', 'm2', 'm3'].map((name) => ({ name, facts })), row: { m3: { id } } });
  };

  test('records the row, and then its removal', () => {
    const [first] = reviewDeclarations(withDeclared(buildRecovered(), DEAD), RELEASES);
    expect(first).toMatchObject({ member: 'm2', rowId: 2, isRemoved: false });
    const [second] = reviewDeclarations(
      { ...buildRecovered(SILENT, SILENT, REMOVED), declaredDead: [first] },
      RELEASES,
    );
    expect(second).toMatchObject({ member: 'm2', rowId: 2, isRemoved: true });
  });

  test.for(['voter', 'stand-by'] as const)('of a quorum recovery holds although the member is a %s again', (role) => {
    expect(listDeclared(withDeclared(buildRejoined(role), ['m3']))).toEqual(['m3']);
  });

  test('holds for a spare after a quorum recovery, because it still has the old raft configuration', () => {
    expect(listDeclared(withDeclared(buildRejoined('spare'), ['m3']))).toEqual(['m3']);
    expect(listDeclared(withDeclared(buildRejoined('spare'), ['m3'], { isQuorumRecovery: false }))).toEqual([]);
  });

  test('holds while its run is open', () => {
    expect(
      listDeclared(withDeclared(buildRejoined('voter'), ['m3'], { isQuorumRecovery: false, isRunOpen: true })),
    ).toEqual(['m3']);
  });

  test('holds while a survivor cannot be probed', () => {
    const observation = buildObservation({ members: [{ name: 'm1' }, { name: 'm2', ...SILENT }, { name: 'm3' }] });
    expect(listDeclared(withDeclared(observation, ['m3']))).toEqual(['m3']);
  });

  test('ends when the host has joined anew, in any role', () => {
    expect(listDeclared(withDeclared(buildRejoined('spare', 4), ['m3'], { rowId: 3 }))).toEqual([]);
  });
});

describe('a host that has joined again under another name', () => {
  /** The cluster's table has m2's host as `m2-new`, and `old` is what is left of m2's own row. */
  function buildRejoined(old: readonly object[]): ClusterObservation {
    const observation = buildObservation({ members: [{ name: 'm1' }, { name: 'm2-new' }, { name: 'm3' }] });
    const members = observation.members.map(({ member, facts, ...rest }) => {
      const rows = facts.nodes.rows.map((row) => (row.name === 'm2-new' ? { ...row, id: 4 } : row));
      const left = old.map((change) => ({ ...rows[1], id: 2, name: 'm2', ...LONG_SILENT, ...change }));
      const nodes = { ...facts.nodes, rows: [...rows, ...left] };
      const raft = rows.map(({ id, name, address }) => ({ id, name, address, role: 'voter' }));
      return { ...rest, member: member.replace('-new', ''), facts: { ...facts, nodes, raft } };
    });
    return { ...observation, members };
  }

  test.each([
    ['after its removal', [], { isQuorumRecovery: false, isRemoved: true }],
    ['while its old row is locked out', [{ address: '10.0.0.2:1' }], {}],
  ])('%s is no longer dead, and only its entry is corrected', (_, old, declaration) => {
    const observation = buildRejoined(old);
    expect(listDeclared(withDeclared(observation, ['m2'], { rowId: 2, ...declaration }))).toEqual([]);
    const { findings, remediation } = diagnoseWithText(observation);
    expect(findings[0]).toMatchObject({
      kind: 'inventory-mismatch',
      says: { misfits: [{ of: 'other-name', name: 'm2-new' }] },
    });
    expect(remediation[0].action).toBe('edit-configuration');
    expect(remediation.flatMap(({ commands }) => commands)).toEqual([]);
  });

  test('stays dead if its old row was only renamed', () => {
    expect(listDeclared(withDeclared(buildRejoined([]), ['m2'], { rowId: 4 }))).toEqual(['m2']);
  });
});

test("the founder's first dump does not make the dead members look misconfigured", () => {
  const m1 = { name: 'm1', daemon: 'stopped', facts: { raft: buildRaft('voter') } } as const;
  const members = [m1, { name: 'm2', ...SILENT }, { name: 'm3', ...SILENT }];
  const observation = withDeclared(buildObservation({ members, row: REMOVED, source: 'disk' }), DEAD);
  expect(summarize(observation)).toEqual(['critical daemon-down m1', 'warning declared-dead m2,m3']);
});

test('a dump does not show that a member is evacuated', () => {
  const members = ['m1', 'm2', 'm3'].map((name) => ({ name, daemon: 'stopped' }));
  expect(summarize(buildObservation({ members, row: { m1: { state: 'evacuated' } } }))).toEqual([
    'critical daemon-down m1,m2,m3',
  ]);
});

test('an aborted quorum recovery is finished first, whatever the killed daemon logged last', () => {
  const log = lxdLog([30, 'error', 'msg="Failed getting instance snapshot schedule info" err="context canceled"']);
  const m1 = { daemon: 'failed', facts: { raft: buildRaft('voter'), log } } as const;
  const observation = withDeclared(
    buildObservation({ members: threeMemberSpecs({}, { m1, m2: SILENT, m3: SILENT }) }),
    DEAD,
  );
  const { findings, remediation } = diagnoseWithText(observation);
  expect(findings).toContainEqual(expect.objectContaining({ says: expect.objectContaining({ why: 'line' }) }));
  expect(remediation[0].action).toBe('recover-quorum');
});
