/**
 * Tests the history that verification keeps across probes: new heartbeats and the time at which all members were ready.
 */
import { describe, expect, test } from 'vitest';
import type { ClusterObservation, MemberFacts, NodeRow } from '../../../src/domain/observation/observation.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import {
  createVerifyHistory,
  updateVerifyHistory,
  buildStartRecord,
  computeVerifyTimeoutMs,
  type VerifyHistory,
} from '../../../src/domain/verification/index.ts';
import type { ObservationSpec } from '../../support/observation/observation-spec.ts';
import { NOW, UNREACHABLE } from '../../support/observation/observation.ts';
import { downgradedAll, planAndFormat, requirePlan } from '../../support/decisions/planning.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { buildFinalObservation } from '../../support/decisions/verification.ts';

const START = { heartbeats: { m1: 5, m2: 5, m3: null }, pids: {} };

function fold(history: VerifyHistory, observation: ClusterObservation, members?: readonly string[]): VerifyHistory {
  const { targets } = requirePlan(planAndFormat(downgradedAll())).baseline;
  const selectedTargets = targets.filter(({ member }) => members === undefined || members.includes(member));
  return updateVerifyHistory(history, observation, diagnose(observation, RELEASES), selectedTargets);
}

function withHeartbeats(m1: number | null, m2: number | null, m3: number | null, more: Partial<ObservationSpec> = {}) {
  const row: Record<string, Partial<NodeRow>> = {
    m1: { heartbeatMs: m1 },
    m2: { heartbeatMs: m2 },
    m3: { heartbeatMs: m3 },
  };
  return buildFinalObservation({}, { row, ...more });
}

describe('the start record of a run', () => {
  test('contains the heartbeats from the nodes table and the running PIDs', () => {
    const facts: Partial<MemberFacts> = { process: null };
    const observed = buildFinalObservation(
      { m2: { facts }, m3: { reach: UNREACHABLE } },
      { row: { m1: { heartbeatMs: 5 }, m2: null } },
    );
    expect(buildStartRecord(observed, diagnose(observed, RELEASES))).toEqual({
      heartbeats: { m1: 5, m3: NOW - 4_000 },
      pids: { m1: 1000, m2: null, m3: null },
      bootIds: { m1: null, m2: null, m3: null },
      instances: [],
    });
  });

  test('has no heartbeats without a nodes table', () => {
    const observed = buildFinalObservation({}, { rows: null });
    expect(buildStartRecord(observed, diagnose(observed, RELEASES))).toEqual({
      heartbeats: {},
      pids: { m1: 1000, m2: 1001, m3: 1002 },
      bootIds: { m1: null, m2: null, m3: null },
      instances: [],
    });
  });

  test('initializes the history, with an empty list for an unknown heartbeat', () => {
    expect(createVerifyHistory(START)).toEqual({
      start: START,
      allReadyAt: null,
      heartbeats: { m1: [5], m2: [5], m3: [] },
      heartbeatsAtReady: {},
      restarts: {},
    });
  });
});

describe('heartbeats', () => {
  test('are appended per member when they advance', () => {
    const once = fold(createVerifyHistory(START), withHeartbeats(5, 6, 7));
    expect(once.heartbeats).toEqual({ m1: [5], m2: [5, 6], m3: [7] });
    const twice = fold(once, withHeartbeats(9, null, 7));
    expect(twice.heartbeats).toEqual({ m1: [5, 9], m2: [5, 6], m3: [7] });
    expect(fold(twice, withHeartbeats(8, 5, 6)).heartbeats).toEqual(twice.heartbeats);
  });

  test('are recorded for a member that has no start record, unless they are zero or null', () => {
    const initial = createVerifyHistory({ heartbeats: {}, pids: {} });
    expect(fold(initial, withHeartbeats(1, 0, null)).heartbeats).toEqual({ m1: [1] });
  });

  test('are ignored if they come from a dump or the nodes table is missing', () => {
    const initial = createVerifyHistory(START);
    expect(fold(initial, withHeartbeats(8, 8, 8, { source: 'disk' })).heartbeats).toEqual(initial.heartbeats);
    expect(fold(initial, buildFinalObservation({}, { rows: null })).heartbeats).toEqual(initial.heartbeats);
  });
});

describe('the time at which all members are ready', () => {
  const observed = withHeartbeats(6, 7, 8);

  test("is the start of the first probe that found them ready, and is stored with that probe's values", () => {
    expect(fold(createVerifyHistory(START), observed)).toMatchObject({
      allReadyAt: NOW - 2_000,
      heartbeatsAtReady: { m1: 6, m2: 7, m3: 8 },
      restarts: { m1: 0, m2: 0, m3: 0 },
    });
  });

  test('does not change when later probes add heartbeats', () => {
    const first = fold(createVerifyHistory(START), observed);
    const later = fold(first, { ...withHeartbeats(9, 9, 9), startedAt: NOW + 9_000 });
    expect(later).toEqual({ ...first, heartbeats: { m1: [5, 6, 9], m2: [5, 7, 9], m3: [8, 9] } });
  });

  test('is not set while a target member is not ready', () => {
    const waiting = buildFinalObservation({ m3: { daemon: 'waiting' } });
    const initial = createVerifyHistory(START);
    expect(fold(initial, waiting)).toMatchObject({ allReadyAt: null, heartbeatsAtReady: {}, restarts: {} });
    expect(fold(initial, waiting, ['m1', 'm2']).allReadyAt).toBe(NOW - 2_000);
    expect(fold(initial, waiting, ['m3']).allReadyAt).toBeNull();
  });

  test('requires all members to be ready if the plan has no targets', () => {
    const initial = createVerifyHistory(START);
    expect(fold(initial, buildFinalObservation({ m3: { daemon: 'waiting' } }), []).allReadyAt).toBeNull();
    expect(fold(initial, observed, []).allReadyAt).toBe(NOW - 2_000);
  });

  test('is not set while a target member is missing from the diagnosis', () => {
    const diagnosis = diagnose(observed, RELEASES);
    const without = { ...diagnosis, members: diagnosis.members.filter(({ member }) => member !== 'm2') };
    const { targets } = requirePlan(planAndFormat(downgradedAll())).baseline;
    expect(updateVerifyHistory(createVerifyHistory(START), observed, without, targets).allReadyAt).toBeNull();
  });

  test('is stored with the restart count from the second sample, or else from the first, or else null', () => {
    const unit = buildFinalObservation().members[0]?.facts?.unit;
    if (!unit) throw new Error('fixture error: an online member has no systemd unit');
    const end = buildFinalObservation({
      m1: { facts: { unit: { ...unit, restarts: 3, restartsLater: 4 } } },
      m2: { facts: { unit: { ...unit, restarts: 3, restartsLater: null } } },
      m3: { facts: { unit: null } },
    });
    expect(fold(createVerifyHistory(START), end).restarts).toEqual({ m1: 4, m2: 3, m3: null });
    const withUnreachable = buildFinalObservation({ m3: { reach: UNREACHABLE } });
    expect(fold(createVerifyHistory(START), withUnreachable, ['m1', 'm2']).restarts).toEqual({
      m1: 0,
      m2: 0,
      m3: null,
    });
  });
});

describe('the verification timeout', () => {
  const threshold = (offlineThresholdS: number | null) => ({
    facts: { settings: { offlineThresholdS, healingThresholdS: null, shutdownTimeoutMin: null } },
  });

  test('is 1.5 times the offline threshold plus 75 s, using the first member that reports a threshold', () => {
    expect(computeVerifyTimeoutMs(buildFinalObservation())).toBe(105_000);
    expect(
      computeVerifyTimeoutMs(
        buildFinalObservation({ m1: { reach: UNREACHABLE }, m2: { facts: { settings: null } }, m3: threshold(60) }),
      ),
    ).toBe(165_000);
    expect(
      computeVerifyTimeoutMs(buildFinalObservation({ m1: threshold(null), m2: threshold(11), m3: threshold(60) })),
    ).toBe(91_500);
  });

  test('outlasts a leader that pauses its heartbeats to refresh itself', () => {
    const sleepMs = 30_000;
    const unreachableStoreMs = 32_000;
    const threeHeartbeatsMs = 30_000;
    expect(computeVerifyTimeoutMs(buildFinalObservation())).toBeGreaterThan(
      sleepMs + unreachableStoreMs + threeHeartbeatsMs,
    );
  });
});
