/** The record of problems, for the cases that the properties in test/app/problems do not reach. */
import { describe, expect, test } from 'vitest';
import { buildObservation, NOW, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { summarizeImpact } from '../../src/domain/problems/instances.ts';
import { advanceBy } from '../support/decisions/problem-record.ts';

const MINUTE = 60_000;
const HEALTHY = buildObservation({ members: threeMemberSpecs({}) });
const STOPPED = buildObservation({ members: threeMemberSpecs({}, { m3: { daemon: 'stopped' } }) });
const at = (offsetMs: number, observation) => ({ ...observation, startedAt: NOW + offsetMs, endedAt: NOW + offsetMs });
const listKinds = ({ diagnosis }) => diagnosis.findings.map(({ kind }) => kind);

/** m1 has the record of the instance `web`, which has no process. */
function withMissingInstance(
  own = {},
  members = {},
  row = {},
  started = [{ member: 'm1', project: 'default', name: 'web' }],
) {
  const records = ['m1', 'm2', 'm3'].map((member) => ({
    member,
    names: [],
    stopped: [],
    isMoving: false,
    ...(member === 'm1' && { names: ['web'], ...own }),
  }));
  return buildObservation({
    members: threeMemberSpecs({ facts: { records, autostart: { rows: started, more: false } } }, members),
    row,
  });
}

test('an older probe changes nothing, unless the clock was set back', () => {
  const { record } = advanceBy(at(0, STOPPED));
  expect(advanceBy(at(-1000, HEALTHY), record, NOW + 1).record).toBe(record);
  expect(advanceBy(at(-MINUTE, HEALTHY), record).record.problems).toEqual([]);
});

test.for([
  ['member-removed', STOPPED, buildObservation({ members: threeMemberSpecs({}).slice(0, 2) })],
  ['deleted', withMissingInstance(), withMissingInstance({ names: [] })],
  ['stopped', withMissingInstance(), withMissingInstance({ stopped: ['web'] })],
])('a problem can end as %s', ([end, before, after]) => {
  const { record, ended } = advanceBy(after, advanceBy(before).record);
  expect(new Set(ended.map((one) => one.end))).toEqual(new Set([end]));
  expect(record).toMatchObject({ problems: [], instances: [] });
});

test.for(['isMoving', 'isChanging', 'isSwitchingPower'])('%s excuses a missing process for five minutes', (flag) => {
  const busy = withMissingInstance({ [flag]: true });
  const later = advanceBy(at(4 * MINUTE, busy), advanceBy(busy).record);
  expect(listKinds(later)).toEqual(['in-step']);
  expect(listKinds(advanceBy(at(5 * MINUTE, busy), later.record))).toEqual(['instance-down']);
});

test('an instance that an evacuation has stopped is not down, even while its host reboots', () => {
  const evacuated = withMissingInstance({}, {}, { m1: { state: 'evacuated' } });
  const off = withMissingInstance({}, { m1: { reach: UNREACHABLE } }, { m1: { state: 'evacuated', heartbeatMs: 0 } });
  const { record } = advanceBy(off, advanceBy(evacuated).record);
  expect(record.instances).toEqual([]);
  expect(listKinds(advanceBy(evacuated, record))).toEqual(['member-evacuated']);
});

test('no start is advised outright while another host could run the instance', () => {
  const { remediation } = advanceBy(withMissingInstance({}, { m2: { reach: UNREACHABLE } })).diagnosis;
  expect(remediation.find(({ action }) => action === 'start-instance')).toMatchObject({ commands: [], isManual: true });
});

describe('an instance that is recorded as running and has no process', () => {
  const running = withMissingInstance({}, { m1: { facts: { instances: { running: [{ pid: 7, name: 'web' }] } } } });
  const withoutAutostart = withMissingInstance({}, {}, {}, []);
  const replay = (...observations) =>
    observations.reduce((before, observation) => advanceBy(observation, before?.record), undefined).diagnosis;

  test.for([withMissingInstance(), withoutAutostart])('is started if it was seen running', (missing) => {
    expect(replay(running, missing).remediation).toMatchObject([{ commands: [{ run: { of: 'start-instance' } }] }]);
  });

  test.for<readonly [string, readonly ClusterObservation[]]>([
    ['it was imported', [HEALTHY]],
    ['a snapshot was restored after a stop', [running, withMissingInstance({ stopped: ['web'] })]],
  ])('is left to a person, in every probe, if %s', ([, before]) => {
    const choices = ['start-instance', 'record-stopped'].map((of) => ({ commands: [{ run: { of } }] }));
    expect(replay(...before, withMissingInstance(), withMissingInstance()).remediation).toMatchObject([
      { commands: [], isManual: true, choices },
    ]);
  });

  test('is no finding if it was never seen running and does not start at boot', () => {
    expect(listKinds(advanceBy(withoutAutostart))).toEqual(['in-step']);
  });

  test("is judged by another member's autostart list if its own is unread", () => {
    const unread = ({ members: [first, ...others], ...rest }) => ({
      ...rest,
      members: [{ ...first, facts: { ...first.facts, autostart: null } }, ...others],
    });
    expect(listKinds(advanceBy(unread(withoutAutostart)))).toEqual(['in-step']);
    expect(listKinds(advanceBy(unread(withMissingInstance())))).toEqual(['instance-down']);
  });
});

test('a dead host with 2,000 instances is one finding, and all of them are followed', () => {
  const names = Array.from({ length: 2000 }, (_, index) => `web${index}`);
  const { record, appeared } = advanceBy(
    withMissingInstance({ names }, { m1: { reach: UNREACHABLE } }, { m1: { heartbeatMs: 0 } }),
  );
  expect(appeared).toMatchObject([{ kind: 'member-unreachable' }]);
  expect(summarizeImpact(record).unknown.count).toBe(2000);
  expect(record.periods).toMatchObject([{ health: 'unhealthy' }]);
});

test('a leader that sends no heartbeats is the member to restart', () => {
  const old = { heartbeatMs: NOW - 2 * MINUTE };
  const clusterList = ['m1', 'm2', 'm3'].map((name) => ({
    name,
    status: 'Offline',
    ...(name === 'm2' && { isLeader: true }),
  }));
  const observation = buildObservation({
    members: threeMemberSpecs({ facts: { clusterList } }),
    row: { m1: old, m2: old, m3: old },
  });
  expect(advanceBy(observation).diagnosis.remediation).toMatchObject([{ action: 'reload-daemon', members: ['m2'] }]);
});

test('the database of a reinstalled member ends no problem of the cluster', () => {
  const m3 = { facts: { clustered: false, records: [], pools: [] } };
  const blind = withMissingInstance({}, { m1: { reach: UNREACHABLE }, m2: { reach: UNREACHABLE }, m3 });
  expect(advanceBy(blind, advanceBy(withMissingInstance()).record).ended).toEqual([]);
});

test('with an older member program, an instance that LXD should have started stays down after its host returns', () => {
  const facts = { autostart: { rows: [{ member: 'm1', project: 'default', name: 'web' }], more: false } };
  const off = buildObservation({
    members: threeMemberSpecs({ facts }, { m1: { reach: UNREACHABLE } }),
    row: { m1: { heartbeatMs: 0 } },
  });
  const { record } = advanceBy(buildObservation({ members: threeMemberSpecs({ facts }) }), advanceBy(off).record);
  expect(record.instances).toMatchObject([{ name: 'web', condition: 'down' }]);
});
