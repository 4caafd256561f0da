/**
 * Tests cluster-wide verification: the schema, member statuses, heartbeats, the healing threshold and the row of an
 * excluded member.
 */
import { describe, expect, test } from 'vitest';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import type { Plan } from '../../../src/domain/plan/plan.ts';
import {
  buildFinalObservation,
  buildHealthyHistory,
  buildClusterList,
  listUnmetConditions,
} from '../../support/decisions/verification.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../../support/observation/observation.ts';
import { deadMemberAhead, downgradedAll, planAndFormat, requirePlan } from '../../support/decisions/planning.ts';
import { permanent, temporary } from './matchers.ts';

const ALL = ['m1', 'm2', 'm3'];

describe('cluster verification', () => {
  test('passes when the cluster matches the plan', () => {
    expect(listUnmetConditions({})).toEqual([]);
  });

  test('does not pass with only a dump or without a nodes table', () => {
    const dump = buildFinalObservation({}, { source: 'disk' });
    expect(listUnmetConditions({ end: dump })).toEqual([
      ...ALL.map((name) => temporary(`no-live-read ${name}`)),
      temporary('no-live-rows all', 'any member'),
    ]);
    expect(listUnmetConditions({ diagnosed: { rows: null } })).toEqual([temporary('no-live-rows all', 'any member')]);
  });

  test('treats a changed schema as a permanent failure and an unknown schema as a temporary one', () => {
    const changed = buildFinalObservation({}, { databaseSchema: 74 });
    expect(listUnmetConditions({ end: changed })).toEqual([permanent('schema-changed all', '74', '73')]);
    const nodes = { source: 'live' as const, at: NOW, rows: observedRows(), databaseSchema: null };
    const unknown = buildFinalObservation({
      m1: { facts: { nodes } },
      m2: { facts: { nodes } },
      m3: { facts: { nodes } },
    });
    expect(listUnmetConditions({ end: unknown })).toEqual([temporary('schema-changed all', 'unknown', '73')]);
  });
});

function observedRows() {
  const table = buildFinalObservation().members[0]?.facts?.nodes;
  if (!table) throw new Error('fixture error: an online member has no nodes table');
  return table.rows;
}

describe('the member status check', () => {
  const withClusterLists = (...lists: readonly (ReturnType<typeof buildClusterList> | null)[]): ClusterObservation =>
    buildFinalObservation(
      Object.fromEntries(ALL.map((name, index) => [name, { facts: { clusterList: lists[index] ?? null } }])),
    );

  test.each([
    ['passes if any one member returns the cluster list', [buildClusterList()], []],
    [
      'fails if no member returns the cluster list',
      [],
      ALL.map((name) => temporary(`status ${name}`, 'No member reports')),
    ],
    [
      'fails if the cluster lists disagree',
      [buildClusterList(), buildClusterList({ m2: 'Offline' })],
      [temporary('status m2', 'offline')],
    ],
    [
      'fails for a member that is missing from the list',
      [buildClusterList().slice(1)],
      [temporary('status m1', 'missing')],
    ],
    [
      'reports the wrong status regardless of which list contains it',
      [buildClusterList({ m3: 'Evacuated' }), buildClusterList()],
      [temporary('status m3', 'evacuated')],
    ],
    [
      'rejects Blocked if the recorded counts are equal',
      [buildClusterList({ m1: 'Blocked' })],
      [temporary('status m1', 'blocked')],
    ],
  ])('%s', (_, lists, expected) => {
    expect(listUnmetConditions({ end: withClusterLists(...lists) })).toEqual(expected);
  });

  test('expects Evacuated for a member whose row is evacuated', () => {
    const row = { row: { m2: { state: 'evacuated' as const } } };
    const observed = (status: string) => {
      const facts = { facts: { clusterList: buildClusterList({ m2: status }) } };
      return listUnmetConditions({ end: buildFinalObservation({ m1: facts, m2: facts, m3: facts }, row) });
    };
    expect(observed('EVACUATED')).toEqual([]);
    expect(observed('Online')).toEqual([temporary('status m2', 'online')]);
  });

  test('accepts Blocked only after sql-live while the recorded counts still differ', () => {
    const blocked = { facts: { clusterList: buildClusterList({ m1: 'Blocked', m2: 'Blocked', m3: 'Blocked' }) } };
    const others = { m1: blocked, m2: blocked, m3: blocked };
    const live: Plan = { ...requirePlan(planAndFormat(downgradedAll())), strategy: 'sql-live' };
    const targets = live.baseline.targets.filter(({ member }) => member !== 'm3');
    const twoTargetPlan: Plan = { ...live, baseline: { ...live.baseline, targets } };
    const differing = buildFinalObservation(others, { rows: { m1: 387, m2: 387, m3: 402 } });
    expect(listUnmetConditions({ plan: twoTargetPlan, end: differing })).toEqual([]);
    expect(listUnmetConditions({ plan: twoTargetPlan, end: buildFinalObservation(others) })).toEqual([
      temporary('status m1', 'blocked'),
      temporary('status m2', 'blocked'),
    ]);
    const offline = { facts: { clusterList: buildClusterList({ m1: 'Blocked', m2: 'Offline' }) } };
    expect(
      listUnmetConditions({
        plan: twoTargetPlan,
        end: buildFinalObservation({ m1: offline }, { rows: { m1: 387, m2: 387, m3: 402 } }),
      }),
    ).toEqual([temporary('status m2', 'offline')]);
    expect(listUnmetConditions({ plan: { ...twoTargetPlan, strategy: 'patch-in-place' }, end: differing })).toEqual([
      temporary('status m1', 'blocked'),
      temporary('status m2', 'blocked'),
    ]);
  });
});

describe('the heartbeat check', () => {
  const unmetForHeartbeats = (observed: readonly number[] | undefined, atReady: number | null = NOW - 24_000) => {
    const good = buildHealthyHistory();
    const { m2: _, ...others } = good.heartbeats;
    const heartbeats = observed === undefined ? others : { ...others, m2: observed };
    return listUnmetConditions({
      history: { ...good, heartbeats, heartbeatsAtReady: { ...good.heartbeatsAtReady, m2: atReady } },
    });
  };
  const none = 'no heartbeat since all members became ready';

  test.each([
    ['passes with two heartbeats after the initial one', [NOW - 24_000, NOW - 14_000, NOW - 4_000], null],
    ['passes with more than two new heartbeats', [NOW - 34_000, NOW - 24_000, NOW - 14_000, NOW - 4_000], null],
    ['fails with one new heartbeat', [NOW - 24_000, NOW - 14_000], '1 of the 2 required new heartbeats'],
    ['fails with only the initial heartbeat', [NOW - 24_000], '0 of the 2 required new heartbeats'],
    ['fails without any heartbeat', [], '0 of the 2 required new heartbeats'],
    ['fails for a member that was never observed', undefined, '0 of the 2 required new heartbeats'],
    [
      'fails if no heartbeat is newer than the one seen when all members were ready',
      [NOW - 44_000, NOW - 34_000, NOW - 24_000],
      none,
    ],
  ] as const)('%s', (_, observed, expectedText) => {
    expect(unmetForHeartbeats(observed)).toEqual(
      expectedText === null ? [] : [temporary('heartbeat m2', `${expectedText}.`)],
    );
  });

  test('counts no heartbeat as new if the time at which all members were ready is unknown', () => {
    const observed = [NOW - 24_000, NOW - 14_000, NOW - 4_000];
    const expected = temporary('heartbeat m2', none);
    expect(unmetForHeartbeats(observed, null)).toEqual([expected]);
    expect(listUnmetConditions({ history: buildHealthyHistory({ allReadyAt: null }) })).toContainEqual(expected);
    expect(listUnmetConditions({ history: buildHealthyHistory({ heartbeatsAtReady: {} }) })).toContainEqual(expected);
  });
});

describe('the healing threshold check', () => {
  const withHealing = (healingThresholdS: number | null) => ({
    settings: { offlineThresholdS: null, healingThresholdS, shutdownTimeoutMin: null },
  });
  const withThresholds = (m1: number | null, m2: number | null, m3: number | null) =>
    buildFinalObservation({
      m1: { facts: withHealing(m1) },
      m2: { facts: withHealing(m2) },
      m3: { facts: withHealing(m3) },
    });
  const buildPlan = (): Plan => requirePlan(planAndFormat(downgradedAll({ m1: { facts: withHealing(300) } })));
  const unmetAfterRestore = (end: ClusterObservation) =>
    listUnmetConditions({ plan: buildPlan(), end, areSettingsRestored: true });

  test('passes if every member reports the original value', () => {
    expect(unmetAfterRestore(withThresholds(300, 300, 300))).toEqual([]);
  });

  test.each([
    ['every member', [0, 0, 0], 'is 0 s'],
    ['only one member', [300, 300, 60], 'is 60 s'],
    ['a member on which it is not set', [300, null, 300], 'is 0 s'],
  ] as const)('fails if the value differs on %s', (_, [m1, m2, m3], expectedText) => {
    expect(unmetAfterRestore(withThresholds(m1, m2, m3))).toEqual([
      `healing all: cluster.healing_threshold ${expectedText}; it was 300 s before the run.`,
    ]);
  });

  test('fails if no member could read the value', () => {
    const unread = { facts: { settings: null } };
    expect(unmetAfterRestore(buildFinalObservation({ m1: unread, m2: unread, m3: unread }))).toEqual([
      'healing all: cluster.healing_threshold could not be read; it was 300 s before the run.',
    ]);
  });

  test('ignores members that are unreachable or cannot read the live database', () => {
    const stale = { nodes: { source: 'disk' as const, at: NOW - 60_000, rows: observedRows(), databaseSchema: 73 } };
    const end = buildFinalObservation({
      m1: { facts: withHealing(300) },
      m2: { facts: { ...withHealing(0), ...stale } },
      m3: { reach: UNREACHABLE },
    });
    expect(unmetAfterRestore(end).filter((line) => line.startsWith('healing'))).toEqual([]);
    const withoutTable = buildFinalObservation({
      m1: { facts: withHealing(300) },
      m2: { facts: { ...withHealing(0), nodes: null } },
      m3: { facts: withHealing(300) },
    });
    expect(unmetAfterRestore(withoutTable).filter((line) => line.startsWith('healing'))).toEqual([]);
  });

  test('runs only if the run changed the value and has restored it', () => {
    expect(
      listUnmetConditions({ plan: buildPlan(), end: withThresholds(0, 0, 0), areSettingsRestored: false }),
    ).toEqual([]);
    expect(listUnmetConditions({ plan: buildPlan(), end: withThresholds(0, 0, 0) })).toEqual([]);
    expect(listUnmetConditions({ end: withThresholds(60, 60, 60), areSettingsRestored: true })).toEqual([]);
  });
});

describe("the check of an excluded member's row", () => {
  const buildPlan = (): Plan => requirePlan(planAndFormat(deadMemberAhead(), { strategy: 'unblock-dead-row' }));
  const end = (m3: number | null): ClusterObservation => {
    const facts = { clusterList: buildClusterList({ m3: 'Offline' }) };
    const members = threeMemberSpecs({ build: '5.21.2', facts }, { m3: { build: '5.21.2', reach: UNREACHABLE } });
    return buildObservation({ members, rows: 387, row: { m3: m3 === null ? null : { apiExtensions: m3 } } });
  };

  test('passes if the row contains the count that was written', () => {
    expect(listUnmetConditions({ plan: buildPlan(), end: end(387) })).toEqual([]);
  });

  test.each([
    [402, '402'],
    [null, 'missing'],
  ])('fails if the recorded count is %s', (count, expectedText) => {
    expect(listUnmetConditions({ plan: buildPlan(), end: end(count) })).toEqual([
      temporary('dead-row m3', expectedText, '387'),
    ]);
  });

  test('fails if the nodes table could not be read', () => {
    expect(listUnmetConditions({ plan: buildPlan(), end: end(387), diagnosed: { rows: null } })).toEqual([
      temporary('no-live-rows all', 'any member'),
      temporary('dead-row m3', 'missing', '387'),
    ]);
  });
});
