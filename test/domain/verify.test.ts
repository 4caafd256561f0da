import { describe, expect, test } from 'vitest';
import type { ClusterObservation, MemberFacts, NodeRow } from '../../src/domain/observation/observation.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import { diagnose } from '../../src/advice/triage.ts';
import {
  createVerifyHistory,
  updateVerifyHistory,
  verifyFinalState,
  buildStartRecord,
  computeVerifyTimeoutMs,
  type StartRecord,
} from '../../src/domain/verification/index.ts';
import type { ObservationSpec } from '../support/observation/observation-spec.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import {
  deadMemberAhead,
  downgradedAll,
  downgradedOne,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
  stoppedAll,
} from '../support/decisions/planning.ts';
import { buildStartOf, recordProbes } from '../support/decisions/verification.ts';
import { RELEASES } from '../support/observation/releases.ts';

const ONLINE = ['m1', 'm2', 'm3'].map((name) => ({ name, url: null, status: 'Online' }));
const aPlan = (): Plan => requirePlan(planAndFormat(downgradedAll()));
const START: StartRecord = { heartbeats: { m1: 1, m2: 1, m3: 1 }, pids: { m1: null, m2: null, m3: null } };

interface ObservationOptions {
  readonly heartbeat?: number;
  readonly onM2?: Partial<MemberFacts>;
  readonly row?: Partial<NodeRow>;
  readonly spec?: Partial<ObservationSpec>;
}

function look({ heartbeat = NOW, onM2 = {}, row = {}, spec = {} }: ObservationOptions = {}): ClusterObservation {
  const heartbeatMs = heartbeat;
  return buildObservation({
    members: threeMemberSpecs(
      { build: '5.21.2', facts: { clusterList: ONLINE } },
      { m2: { build: '5.21.2', facts: { clusterList: ONLINE, ...onM2 } } },
    ),
    rows: 387,
    row: { m1: { heartbeatMs }, m2: { heartbeatMs, ...row }, m3: { heartbeatMs } },
    ...spec,
  });
}

/** Runs verification on each observation in turn and returns the codes of the checks that fail on the last one. */
function unmetAfter(
  observations: readonly ClusterObservation[],
  recoveryPlan: Plan = aPlan(),
  start = START,
): readonly string[] {
  let history = createVerifyHistory({ ...buildStartOf(recoveryPlan), ...start });
  let codes: readonly string[] = ['no observation'];
  for (const observation of observations) {
    const diagnosis = diagnose(observation, RELEASES);
    history = updateVerifyHistory(history, observation, diagnosis, recoveryPlan.baseline.targets);
    const input = { plan: recoveryPlan, observation, diagnosis, history };
    const result = verifyFinalState({ ...input, instanceRecord: recordProbes(history.start, observation) });
    expect(result.met).toBe(result.unmet.length === 0);
    codes = result.unmet.map(({ code }) => code);
  }
  return codes;
}

const LATER = look({ heartbeat: NOW + 10_000 });

describe('verification', () => {
  test('passes when members are ready, counts and statuses match, and a newer heartbeat follows', () => {
    expect(unmetAfter([look(), LATER])).toEqual([]);
  });

  test('does not pass on matching rows and ONLINE statuses alone', () => {
    expect(unmetAfter([look()])).toEqual(['heartbeat', 'heartbeat', 'heartbeat']);
    expect(unmetAfter([look(), look()])).toEqual(['heartbeat', 'heartbeat', 'heartbeat']);
  });

  test('requires two heartbeat advances if the initial heartbeat is unknown', () => {
    const unknown = { heartbeats: {}, pids: {} };
    expect(unmetAfter([look(), LATER], aPlan(), unknown)).toContain('heartbeat');
    expect(unmetAfter([look(), LATER, look({ heartbeat: NOW + 20_000 })], aPlan(), unknown)).toEqual([]);
  });

  test('requires a heartbeat from after all members were ready', () => {
    const notReady = look({ onM2: { ready: 'not-ready' }, heartbeat: NOW - 10_000 });
    expect(unmetAfter([notReady, look(), look()])).toContain('heartbeat');
    expect(unmetAfter([notReady, look(), LATER])).toEqual([]);
  });

  const evacuated = ONLINE.map((one) => (one.name === 'm2' ? { ...one, status: 'Evacuated' } : one));

  test('accepts Evacuated only for a member whose row is evacuated', () => {
    const facts = { clusterList: evacuated };
    const observe = (heartbeat: number, state: NodeRow['state']) =>
      buildObservation({
        members: threeMemberSpecs({ build: '5.21.2', facts }),
        rows: 387,
        row: Object.fromEntries(
          ['m1', 'm2', 'm3'].map((name) => [name, { heartbeatMs: heartbeat, ...(name === 'm2' ? { state } : {}) }]),
        ),
      });
    expect(unmetAfter([observe(NOW, 'evacuated'), observe(NOW + 10_000, 'evacuated')])).toEqual([]);
    expect(unmetAfter([observe(NOW, 'created'), observe(NOW + 10_000, 'created')])).toEqual(['status']);
  });

  test.each<[string, ObservationOptions]>([
    [
      'unreachable',
      {
        spec: {
          members: threeMemberSpecs(
            { build: '5.21.2', facts: { clusterList: ONLINE } },
            { m2: { reach: { kind: 'lost', text: 'x' } } },
          ),
        },
      },
    ],
    ['not-ready', { onM2: { ready: 'not-ready' } }],
    ['no-live-read', { onM2: { nodes: null } }],
    ['row-differs', { row: { apiExtensions: 402 } }],
    ['row-differs', { row: { schema: 72 } }],
    ['schema-changed', { spec: { databaseSchema: 74 } }],
    ['restarts-unknown', { onM2: { unit: null } }],
    ['status', { onM2: { clusterList: ONLINE.map((one) => ({ ...one, status: 'Blocked' })) } }],
    [
      'left-over',
      { onM2: { leftovers: { patchGlobal: 'x', patchLocal: false, recoveryTarball: false, lxdDebug: false } } },
    ],
    ['left-over', { onM2: { leftovers: null } }],
    ['snap-change', { onM2: { changes: [{ id: '5', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }] } }],
  ])('fails with %s', (code, second) => {
    expect(unmetAfter([look(), look({ heartbeat: NOW + 10_000, ...second })])).toContain(code);
  });

  test('fails if the binary is not the planned one', () => {
    const members = threeMemberSpecs({ build: '5.21.3', facts: { clusterList: ONLINE } });
    const observe = (heartbeatMs: number) =>
      buildObservation({ members, rows: 402, row: { m1: { heartbeatMs }, m2: { heartbeatMs }, m3: { heartbeatMs } } });
    expect(unmetAfter([observe(NOW), observe(NOW + 10_000)])).toContain('count-differs');
  });

  test('fails if a daemon restarts after it was ready', () => {
    const unit = {
      activeState: 'active',
      subState: 'running',
      unitFileState: null,
      result: null,
      restarts: 1,
      restartsLater: 1,
    };
    expect(unmetAfter([look(), look({ heartbeat: NOW + 10_000, onM2: { unit } })])).toEqual(['restarted']);
  });

  test('fails if a previous instance stopped, and ignores new instances', () => {
    const instances = (...pids: readonly number[]) => ({ running: pids.map((pid) => ({ pid, name: `c${pid}` })) });
    const recoveryPlan = requirePlan(planAndFormat(downgradedAll({ m2: { facts: { instances: instances(7, 8) } } })));
    const observe = (...pids: readonly number[]) => [
      look(),
      look({ heartbeat: NOW + 10_000, onM2: { instances: instances(...pids) } }),
    ];
    expect(unmetAfter(observe(7, 8, 9), recoveryPlan)).toEqual([]);
    expect(unmetAfter(observe(7, 9), recoveryPlan)).toEqual(['instances-ended']);
  });

  test('allows the snapd change that a refresh hold creates', () => {
    const changes = [{ id: '6', status: 'Done', summary: 'Hold general refreshes for "lxd"', spawn: null }];
    expect(unmetAfter([look(), look({ heartbeat: NOW + 10_000, onM2: { changes } })])).toEqual([]);
  });

  test('requires a new process only if the plan starts the daemon', () => {
    const pids = { ...START, pids: { m1: 1000, m2: 1001, m3: 1002 } };
    const starting = requirePlan(planAndFormat(stoppedAll()));
    expect(unmetAfter([look(), LATER], aPlan(), pids)).toEqual([]);
    expect(unmetAfter([look(), LATER], starting, pids)).toEqual(['old-process', 'old-process', 'old-process']);
  });

  test('allows instances and LXCFS to stop only if snap stop was approved', () => {
    const running = { facts: { instances: { running: [{ pid: 7, name: 'c7' }] } } };
    const options = { strategy: 'stop-patch-start', instances: 'stop', confirmStop: 1 } as const;
    const stops = requirePlan(planAndFormat(revertedWhileOnline({ m1: running }), options));
    const looping = requirePlan(planAndFormat(downgradedAll({ m1: running })));
    const ended = buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.2', facts: { clusterList: ONLINE } },
        { m1: { build: '5.21.2', facts: { clusterList: ONLINE, lxcfsPid: null } } },
      ),
      rows: 387,
      row: { m1: { heartbeatMs: NOW + 10_000 }, m2: { heartbeatMs: NOW + 10_000 }, m3: { heartbeatMs: NOW + 10_000 } },
    });
    expect(unmetAfter([look(), ended], looping)).toEqual(['instances-ended']);
    expect(unmetAfter([look(), ended], stops)).toEqual([]);
  });
});

test('the start record contains the heartbeats and PIDs from before the run', () => {
  const observation = look();
  expect(buildStartRecord(observation, diagnose(observation, RELEASES))).toEqual({
    heartbeats: { m1: NOW, m2: NOW, m3: NOW },
    pids: { m1: 1000, m2: 1001, m3: 1002 },
    bootIds: { m1: null, m2: null, m3: null },
    instances: [],
  });
});

test("the verification timeout follows the cluster's offline threshold", () => {
  expect(computeVerifyTimeoutMs(look())).toBe(105_000);
  const settings = { offlineThresholdS: 60, healingThresholdS: null, shutdownTimeoutMin: null };
  expect(computeVerifyTimeoutMs(look({ onM2: { settings } }))).toBe(165_000);
});

describe('verification of sql-live on a cluster with mixed versions', () => {
  const members = threeMemberSpecs({ build: '5.21.3', facts: { clusterList: ONLINE } }, { m3: { build: '5.21.2' } });
  const recoveryPlan = (): Plan => requirePlan(planAndFormat(buildObservation({ members, rows: 387 })));
  function later(heartbeatMs: number, status: string, m1 = 402): ClusterObservation {
    const clusterList = ONLINE.map((one) => ({ ...one, status }));
    return buildObservation({
      members: members.map((member) => ({ ...member, facts: { ...member.facts, clusterList } })),
      rows: { m1, m2: 402, m3: 387 },
      row: { m1: { heartbeatMs }, m2: { heartbeatMs }, m3: { heartbeatMs: 1 } },
    });
  }

  test('checks only the members whose rows were corrected', () => {
    expect(unmetAfter([later(NOW, 'Online'), later(NOW + 10_000, 'Online')], recoveryPlan())).toEqual([]);
  });

  test('accepts Blocked for every member, which LXD reports while rows differ', () => {
    expect(unmetAfter([later(NOW, 'Blocked'), later(NOW + 10_000, 'Blocked')], recoveryPlan())).toEqual([]);
  });

  test('fails while a row is still wrong', () => {
    expect(unmetAfter([later(NOW, 'Online', 387), later(NOW + 10_000, 'Online', 387)], recoveryPlan())).toEqual([
      'row-differs',
    ]);
  });
});

describe('verification of a run that refreshes a member', () => {
  const recoveryPlan = (): Plan => requirePlan(planAndFormat(downgradedOne()));
  function ended(heartbeatMs: number, ids: readonly string[]): ClusterObservation {
    const changes = ids.map((id) => ({ id, status: 'Done', summary: 'Refresh "lxd" snap', spawn: null }));
    return buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.3', facts: { clusterList: ONLINE } },
        { m3: { build: '5.21.3', facts: { clusterList: ONLINE, changes } } },
      ),
      row: { m1: { heartbeatMs }, m2: { heartbeatMs }, m3: { heartbeatMs } },
    });
  }

  test('attributes one refresh to the run and reports a second as foreign', () => {
    expect(unmetAfter([ended(NOW, ['41']), ended(NOW + 10_000, ['41'])], recoveryPlan())).toEqual([]);
    expect(unmetAfter([ended(NOW, ['41', '42'])], recoveryPlan())).toContain('snap-change');
  });

  test('fails if the previous process still runs', () => {
    const before = ended(NOW, ['41']).members[2]?.facts?.process?.pid ?? 0;
    expect(unmetAfter([ended(NOW, ['41'])], recoveryPlan(), { ...START, pids: { m3: before } })).toContain(
      'old-process',
    );
  });
});

describe('verification of a run that only removes a patch file', () => {
  const recoveryPlan = (): Plan => ({
    ...aPlan(),
    strategy: 'rollback',
    baseline: { ...aPlan().baseline, targets: [] },
  });
  const file = { patchGlobal: '-- lockstep rfirst1', patchLocal: false, recoveryTarball: false, lxdDebug: false };

  test('passes once the file is gone from all members, regardless of the state of LXD', () => {
    expect(unmetAfter([downgradedAll()], recoveryPlan())).toEqual([]);
  });

  test('fails while the file exists on any member', () => {
    expect(unmetAfter([downgradedAll({ m2: { facts: { leftovers: file } } })], recoveryPlan())).toEqual(['left-over']);
  });
});

describe('verification with an excluded dead member', () => {
  const recoveryPlan = (): Plan => requirePlan(planAndFormat(deadMemberAhead(), { strategy: 'unblock-dead-row' }));

  /** Builds a cluster in which m1 and m2 are online, and m3 is unreachable and listed as offline. */
  function withSurvivors(heartbeat: number, deadCount = 387, m2: Partial<MemberFacts> = {}): ClusterObservation {
    const clusterList = ONLINE.map((one) => (one.name === 'm3' ? { ...one, status: 'Offline' } : one));
    const members = threeMemberSpecs(
      { build: '5.21.2', facts: { clusterList } },
      { m2: { build: '5.21.2', facts: { clusterList, ...m2 } }, m3: { build: '5.21.2', reach: UNREACHABLE } },
    );
    const heartbeatMs = heartbeat;
    return buildObservation({ members, rows: { m3: deadCount }, row: { m1: { heartbeatMs }, m2: { heartbeatMs } } });
  }

  test('runs all checks on the remaining members', () => {
    expect(unmetAfter([withSurvivors(NOW), withSurvivors(NOW + 10_000)], recoveryPlan())).toEqual([]);
    expect(unmetAfter([withSurvivors(NOW)], recoveryPlan())).toEqual(['heartbeat', 'heartbeat']);
  });

  test("requires the written count in the dead member's row", () => {
    expect(unmetAfter([withSurvivors(NOW, 402), withSurvivors(NOW + 10_000, 402)], recoveryPlan())).toEqual([
      'dead-row',
    ]);
  });

  test('does not exempt any other member', () => {
    const leftoverPatch = {
      leftovers: { patchGlobal: 'x', patchLocal: false, recoveryTarball: false, lxdDebug: false },
    };
    expect(unmetAfter([withSurvivors(NOW), withSurvivors(NOW + 10_000, 387, leftoverPatch)], recoveryPlan())).toEqual([
      'left-over',
    ]);
  });
});
