/** Work that has stopped halfway, as variations of the reported cases. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { buildRequest } from '../../src/domain/plan/operations/requests.ts';
import type { ClusterObservation, InstanceRecords, MemberFacts } from '../../src/domain/observation/observation.ts';
import { isDone } from '../../src/domain/cluster/undone-work.ts';
import { HOUR_MS } from '../../src/domain/time/units.ts';
import { releaseTable } from '../../src/lxd/data/index.ts';
import { listBlockers } from '../../src/advice/shared/offer-operations.ts';
import { buildAdviceContext, diagnose } from '../../src/advice/triage.ts';
import { advanceBy } from '../support/decisions/problem-record.ts';

function readCase(name: string): ClusterObservation {
  return JSON.parse(readFileSync(new URL(`../tools/cases/incidents/${name}.json`, import.meta.url), 'utf8'))
    .observation;
}

function mapFacts(
  observation: ClusterObservation,
  change: (facts: MemberFacts) => Partial<MemberFacts>,
): ClusterObservation {
  const members = observation.members.map((one) => ({ ...one, facts: { ...one.facts, ...change(one.facts) } }));
  return { ...observation, members };
}

function withRecord(observation: ClusterObservation, own: Partial<InstanceRecords>): ClusterObservation {
  return mapFacts(observation, ({ records }) => ({
    records: records.map((one) => (one.member === 'm2' ? { ...one, ...own } : one)),
  }));
}

describe('a member between two states', () => {
  const listedAs = (status: string): ClusterObservation =>
    mapFacts(readCase('incus3809-evacuation-broke-off'), ({ clusterList }) => ({
      clusterList: clusterList.map((one) => (one.name === 'm2' ? { ...one, status } : one)),
    }));
  const listKinds = (observation: ClusterObservation): readonly string[] =>
    diagnose(observation, releaseTable).findings.map(({ severity, kind }) => `${severity} ${kind}`);

  test('an evacuated member is reported with the instances that are stopped there', () => {
    const { findings } = diagnose(listedAs('Evacuated'), releaseTable);
    expect(findings.find(({ kind }) => kind === 'member-evacuated').says.stopped).toEqual(['web2']);
  });

  test.for([
    ['Evacuating', 'restore-member', ['evacuate']],
    ['Restoring', 'fix-membership', ['evacuate', 'restore']],
    ['Draining', 'investigate', ['evacuate', 'restore']],
  ] as const)('%s without an operation is a warning that leads to %s', ([status, action, refused]) => {
    const observation = listedAs(status);
    const diagnosis = diagnose(observation, releaseTable);
    expect(listKinds(observation)).toEqual(['warning evacuation-unfinished', 'warning instance-down']);
    expect(diagnosis.remediation[0]).toMatchObject({ action, isReady: true, isOptional: false });
    const context = buildAdviceContext(observation, diagnosis, releaseTable);
    const isRefused = (name: 'evacuate' | 'restore'): boolean =>
      listBlockers(context, buildRequest(name, [requireMemberName('m2')])).some(({ code }) => code === 'recover-first');
    expect((['evacuate', 'restore'] as const).filter(isRefused)).toEqual(refused);
  });

  test('a finished evacuation and one in progress are healthy', () => {
    expect(listKinds(listedAs('Evacuated'))).toEqual(['info member-evacuated']);
    expect(listKinds(withRecord(listedAs('Evacuating'), { isMoving: true }))).toEqual(['info member-evacuated']);
  });
});

describe.for([
  ['m1', 'lxd'],
  ['m3', 'lxd'],
  ['m1', 'incus'],
])('an evacuation of %s on %s', ([member, daemon]) => {
  const RUNNING = readCase('15877-evacuation-is-still-running');
  const swap = (name: string): string => ({ m1: member, [member]: 'm1' })[name] ?? name;
  const renamed = JSON.parse(JSON.stringify(RUNNING).replaceAll(/\bm\d\b/g, swap));
  // Incus has a status of its own for an evacuation in progress.
  const listedAs = (status: string): ClusterObservation =>
    mapFacts(renamed, ({ clusterList }) => ({
      clusterList: clusterList.map((one) => (one.name === member ? { ...one, status } : one)),
    }));

  test('offers no restore while it runs', () => {
    const { findings, remediation } = diagnose(listedAs(daemon === 'incus' ? 'Evacuating' : 'Evacuated'), releaseTable);
    expect(findings).toMatchObject([{ severity: 'info', says: { ongoing: { members: [member], running: ['db1'] } } }]);
    expect(remediation).toMatchObject([{ action: 'wait' }]);
  });

  test('offers the restore once it has ended', () => {
    const ended = mapFacts(listedAs('Evacuated'), ({ hostname, records, instances }) => ({
      records: records.map(({ operationIds: _ids, ...one }) => ({ ...one, isMoving: false })),
      instances: hostname === member ? { running: [] } : instances,
    }));
    const { findings, remediation } = diagnose(ended, releaseTable);
    expect(findings).toMatchObject([{ severity: 'info', says: { stopped: ['db1'] } }]);
    expect(remediation).toMatchObject([{ action: 'restore-member', members: [member], isOptional: true }]);
  });
});

describe('work that a run has left undone', () => {
  const healthy = (change: Parameters<typeof mapFacts>[1] = () => ({})): ClusterObservation =>
    mapFacts(readCase('acme-certificate-on-day-65-of-90'), change);
  const member = requireMemberName('m2');
  const withCeph = (...codes: readonly string[]): ClusterObservation =>
    healthy(() => ({
      ceph: { kind: 'answered', checks: codes.map((code) => ({ code, isError: false, message: '' })) },
    }));
  const withHold = (held: boolean): ClusterObservation =>
    mapFacts(readCase('15877-evacuation-is-still-running'), ({ snap }) => ({ snap: { ...snap, held } }));
  const withHealing = (healingThresholdS: number): ClusterObservation =>
    healthy(({ settings }) => ({ settings: { ...settings, healingThresholdS } }));
  const withOwn = (own: Partial<InstanceRecords>): ClusterObservation =>
    healthy(() => ({
      records: [
        { member: 'm1', names: ['guest'], isMoving: false },
        { member, names: ['own'], isMoving: false, ...own },
      ],
    }));

  test.for([
    [{ of: 'noout', member, osds: [2] }, withCeph('OSD_FLAGS'), withCeph(), 'revert-setting'],
    [{ of: 'hold', member }, withHold(true), withHold(false), 'revert-setting'],
    [{ of: 'healing', thresholdS: 60 }, withHealing(0), withHealing(90), 'revert-setting'],
    [{ of: 'evacuation-mode', member }, withOwn({ overridden: ['own'] }), withOwn({}), 'revert-setting'],
    [{ of: 'evacuation', member, moved: ['guest'] }, withOwn({}), withOwn({ names: ['guest'] }), 'restore-member'],
  ] as const)('%j has a step until a probe shows it done', ([change, left, done, action]) => {
    const unread = { ...done, members: done.members.map((one) => ({ ...one, facts: null })) };
    expect([left, unread, done].map((observation) => isDone(change, observation))).toEqual([false, false, true]);
    const { remediation } = diagnose({ ...left, undone: [{ ...change, run: 'r000001' }] }, releaseTable);
    const own = remediation.filter(({ findings }) => findings.some(({ kind }) => kind === 'work-undone'));
    expect(own).toMatchObject([{ action, isOptional: change.of === 'hold' }]);
  });
});

describe('an operation in progress', () => {
  const MOVE = readCase('incus2241-a-move-never-ends');
  const MINUTE_MS = 60_000;

  function replay(probes: number, intervalMs: number, observe: (index: number) => ClusterObservation) {
    let last: ReturnType<typeof advanceBy> | undefined;
    for (let index = 0; index < probes; index += 1) {
      const endedAt = MOVE.endedAt + index * intervalMs;
      last = advanceBy({ ...observe(index), startedAt: endedAt, endedAt }, last?.record);
    }
    return last.diagnosis;
  }

  test('is a warning after two hours of probes, and a restart is offered', () => {
    const moving = withRecord(MOVE, { operationIds: ['a'] });
    expect(replay(120, MINUTE_MS, () => moving).findings).toMatchObject([{ kind: 'in-step' }]);
    expect(replay(122, MINUTE_MS, () => moving)).toMatchObject({
      findings: [{ kind: 'operation-stuck', severity: 'warning', members: ['m2'] }],
      remediation: [{ lockstep: { role: 'performs', request: { name: 'restart', members: ['m2'] } } }],
    });
  });

  test('is recognized by its ID after two days without a probe', () => {
    const creating = withRecord(MOVE, { isMoving: false, isChanging: true, operationIds: ['a'] });
    expect(replay(2, 48 * HOUR_MS, () => creating).findings).toMatchObject([
      { kind: 'operation-stuck', says: { id: 'a', ageMs: 48 * HOUR_MS } },
    ]);
  });

  test('is no warning if it may be another one each time', () => {
    const busy = replay(4, HOUR_MS, (index) => withRecord(MOVE, { operationIds: [`id-${index}`] }));
    expect(busy.findings).toMatchObject([{ kind: 'in-step' }]);
  });

  test('has no age if an older member program reports no ID', () => {
    expect(replay(122, MINUTE_MS, () => MOVE).findings).toMatchObject([{ kind: 'in-step' }]);
  });
});

describe('a reinstalled voter', () => {
  const REINSTALLED = readCase('only-voter-reinstalled');
  const onM1 = (facts: Partial<MemberFacts>): ClusterObservation =>
    mapFacts(REINSTALLED, ({ hostname }) => (hostname === 'm1' ? facts : {}));

  test('is fenced first, and does not count as a voter that a restart brings back', () => {
    const diagnosis = diagnose(REINSTALLED, releaseTable);
    expect(diagnosis.remediation).toMatchObject([
      { action: 'fence-member', members: ['m1'], isReady: true },
      { action: 'recover-quorum', isReady: false },
    ]);
    const context = buildAdviceContext(REINSTALLED, diagnosis, releaseTable);
    expect(listBlockers(context, buildRequest('recover-quorum', [requireMemberName('m1')]))).toMatchObject([
      { code: 'member-not-dead' },
    ]);
  });

  test('stays disabled once it is fenced, and the quorum recovery is next', () => {
    const unit = { ...REINSTALLED.members[0].facts.unit, activeState: 'inactive', subState: 'dead' };
    const fenced = onM1({
      unit: { ...unit, unitFileState: 'disabled', startsAtBoot: false },
      process: null,
      ready: 'not-asked',
      api: null,
      nodes: null,
    });
    expect(diagnose(fenced, releaseTable).remediation).toMatchObject([
      { action: 'recover-quorum', isReady: true, lockstep: { role: 'typed', request: { members: ['m1'] } } },
    ]);
  });

  test('is recognized by its address if the raft entry has no name', () => {
    const unnamed = mapFacts(REINSTALLED, ({ raft }) => ({ raft: raft.map((one) => ({ ...one, name: null })) }));
    expect(diagnose(unnamed, releaseTable).remediation[0]).toMatchObject({ action: 'fence-member', members: ['m1'] });
  });

  test('is not fenced outright if neither the address nor the name is that of the host', () => {
    const { members, ...rest } = onM1({ hostname: 'laptop' });
    const elsewhere = { ...rest, members: members.with(0, { ...members[0], host: '203.0.113.9' }) };
    expect(diagnose(elsewhere, releaseTable).remediation[0]).toMatchObject({
      action: 'edit-configuration',
      commands: [],
    });
  });

  test('leaves no copy of the database if the other member is a spare', () => {
    const spare = mapFacts(REINSTALLED, ({ raft }) => ({
      raft: raft.map((one) => (one.name === 'm2' ? { ...one, role: 'spare' } : one)),
    }));
    const { findings, remediation } = diagnose(spare, releaseTable);
    expect(findings).toContainEqual(expect.objectContaining({ says: expect.objectContaining({ hasNoCopy: true }) }));
    expect(remediation).toMatchObject([{ action: 'investigate', text: expect.stringContaining('from a backup') }]);
  });
});
