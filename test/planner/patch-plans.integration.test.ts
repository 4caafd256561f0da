/**
 * Golden tests for plans that correct recorded API extension counts: each step with its params, and the text that
 * approvers see.
 */
import { expect, test } from 'vitest';
import type { ClusterObservation, MemberFacts } from '../../src/domain/observation/observation.ts';
import type { PlanResult } from '../../src/domain/remediation/plan-result.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import {
  binaryFactsWith,
  buildThreeMemberCluster,
  buildSnapFacts,
  type MemberOverrides,
} from '../support/decisions/version-changes.ts';
import { buildObservation } from '../support/observation/observation.ts';
import { buildBinaryFacts } from '../support/observation/observation-spec.ts';
import { downgradedAll, planAndFormat, revertedWhileOnline, stoppedAll } from '../support/decisions/planning.ts';
import { expectPlannerGolden } from '../support/decisions/planner-golden.ts';

const instances = (count: number | null) => ({
  instances:
    count === null ? null : { running: Array.from({ length: count }, (_, pid) => ({ pid: pid + 1, name: `c${pid}` })) },
});
const settings = (healingThresholdS: number | null, shutdownTimeoutMin: number | null = null) => ({
  settings: { offlineThresholdS: null, healingThresholdS, shutdownTimeoutMin },
});
const disk = (databaseBytes: number) => ({ disk: { databaseBytes, freeBytes: 1_000_000_000_000 } });
const unheld = { snap: buildSnapFacts('5.21.2', { held: false }) };

function patch(overrides: MemberOverrides = {}, options: Partial<PlanInput> = {}, spec = {}): () => PlanResult {
  return () => planAndFormat(downgradedAll(overrides, spec), { strategy: 'patch-in-place', ...options });
}

function stop(make: () => ClusterObservation, options: Partial<PlanInput> = {}): () => PlanResult {
  return () => planAndFormat(make(), { strategy: 'stop-patch-start', ...options });
}

function live(make: () => ClusterObservation): () => PlanResult {
  return () => planAndFormat(make(), { strategy: 'sql-live' });
}

function raft(...roles: readonly ('voter' | 'stand-by')[]): Partial<MemberFacts> {
  return {
    raft: roles.map((role, index) => ({ id: index + 1, address: `10.0.0.${index + 1}:8443`, name: null, role })),
  };
}

/**
 * Builds a cluster in which m1 and m2 are online on 5.21.3 with a recorded count of 387, and m3 is online on 5.21.2.
 */
const mixed = (overrides: MemberOverrides = {}, spec = {}) =>
  buildThreeMemberCluster({ build: '5.21.3' }, { m3: { build: '5.21.2' }, ...overrides }, { rows: 387, ...spec });

test('matches the golden steps of patch-in-place', async () => {
  const facts = (memberFacts: Partial<MemberFacts>): MemberOverrides => ({
    m1: { facts: memberFacts },
    m2: { facts: memberFacts },
    m3: { facts: memberFacts },
  });
  await expectPlannerGolden('patch-steps', {
    'all members crash-loop': patch(),
    'a preview without a run': patch({}, { run: null }),
    'the first member is not a voter': patch(facts(raft('stand-by', 'voter', 'voter'))),
    'the voters are unknown': patch(facts({ raft: null })),
    'the first member is waiting': patch({ m1: { daemon: 'waiting' } }),
    'no crash-looping member is a voter': patch({
      m1: { daemon: 'waiting', facts: raft('voter', 'stand-by', 'stand-by') },
      m2: { facts: raft('voter', 'stand-by', 'stand-by') },
      m3: { facts: raft('voter', 'stand-by', 'stand-by') },
    }),
    'the recorded counts differ from each other': patch({}, {}, { rows: { m1: 433, m2: 387, m3: 402 } }),
    'an evacuated row': patch({}, {}, { row: { m2: { state: 'evacuated' } } }),
    'small and large databases': patch({
      m1: { facts: disk(99_000_000_000) },
      m2: { facts: disk(100_000_000) },
      m3: { facts: disk(0) },
    }),
    'healing is on': patch(facts(settings(300))),
  });
});

test('matches the golden steps of stop-patch-start', async () => {
  await expectPlannerGolden('stop-steps', {
    'all members are stopped': stop(() => stoppedAll()),
    'all members are stopped, and the snap cannot stop a crashed daemon': stop(() =>
      stoppedAll({ m1: { facts: { stopKnowsCrashed: false } }, m2: { facts: { stopKnowsCrashed: null } } }),
    ),
    'one member is online, and the others crash-loop': stop(() => revertedWhileOnline()),
    'one member is online with a custom shutdown timeout': stop(() =>
      revertedWhileOnline({ m1: { facts: settings(null, 1) } }),
    ),
    'one member is online, and its settings could not be read': stop(() =>
      revertedWhileOnline({ m1: { facts: { settings: null } } }),
    ),
    'one member is online, and its instances are stopped too': stop(
      () => revertedWhileOnline({ m1: { facts: instances(2) } }),
      {
        instances: 'stop',
        confirmStop: 2,
      },
    ),
    'refreshes are not held on two members': stop(() => stoppedAll({ m1: { facts: unheld }, m3: { facts: unheld } })),
    'healing is on, and one member is online': stop(() => revertedWhileOnline({ m1: { facts: settings(300) } })),
    'healing is on, and all members are stopped': stop(() => stoppedAll({ m1: { facts: settings(300) } })),
    'healing is on, and the first member is stopped': stop(() =>
      downgradedAll({ m1: { daemon: 'stopped' }, m3: { facts: settings(300) } }),
    ),
    'a preview without a run': stop(() => stoppedAll(), { run: null }),
  });
});

test('matches the golden steps of sql-live', async () => {
  await expectPlannerGolden('live-steps', {
    'two crash-looping members have wrong recorded counts': live(() => revertedWhileOnline()),
    'one affected member is stopped': live(() => revertedWhileOnline({ m3: { daemon: 'stopped' } })),
    'one affected member is waiting': live(() => revertedWhileOnline({ m3: { daemon: 'waiting' } })),
    'the first online member cannot read the nodes table': live(() =>
      revertedWhileOnline({ m1: { facts: { nodes: null } }, m2: { daemon: 'serving' } }),
    ),
    'mixed versions, two online members have wrong recorded counts': live(() => mixed()),
    'mixed versions, two different target counts': live(() => mixed({}, { rows: { m1: 387, m2: 402, m3: 402 } })),
    'mixed versions, different old counts': live(() => mixed({}, { rows: { m1: 387, m2: 382, m3: 387 } })),
    'mixed versions, one member crash-loops': live(() => mixed({ m3: { build: '5.21.2', daemon: 'crash-looping' } })),
    'mixed versions, the schema of the running binary is unknown': live(() =>
      mixed({
        m1: { facts: { binaries: [binaryFactsWith('5.21.3', { schema: null })] } },
        m2: { facts: { process: { pid: 7, exe: null, extensions: 402 } } },
      }),
    ),
    'an evacuated row': live(() => mixed({}, { row: { m1: { state: 'evacuated' } } })),
    'healing is on, and only the second online member could read the setting': live(() =>
      revertedWhileOnline({ m1: { facts: { settings: null } }, m2: { daemon: 'serving', facts: settings(300) } }),
    ),
    'healing is on': live(() => revertedWhileOnline({ m1: { facts: settings(300) } })),
    'a preview without a run': () => planAndFormat(revertedWhileOnline(), { strategy: 'sql-live', run: null }),
  });
});

test('matches the golden effects that approvers see before recorded counts are changed', async () => {
  const retaining = (...names: readonly ('5.21.3' | '5.21.4')[]) => ({
    facts: { binaries: [buildBinaryFacts('5.21.2'), ...names.map((name) => buildBinaryFacts(name))] },
  });
  await expectPlannerGolden('patch-effects', {
    'all members crash-loop': patch({ m1: { facts: instances(1) } }),
    'all members crash-loop, with two running instances': patch({
      m1: { facts: instances(2) },
      m2: { facts: instances(0) },
    }),
    'instances could not be counted on one member': patch({
      m1: { facts: instances(1) },
      m2: { facts: instances(null) },
    }),
    'two different wrong recorded counts': patch({}, {}, { rows: { m1: 433, m2: 387, m3: 402 } }),
    'refreshes are not held': patch({ m2: { facts: unheld }, m3: { facts: unheld } }),
    'no revision is retained by all members': patch({ m1: retaining(), m2: retaining('5.21.3') }),
    'members retain different revisions': patch({
      m1: retaining('5.21.3'),
      m2: retaining('5.21.4'),
      m3: retaining('5.21.3'),
    }),
    'several revisions are retained': patch({
      m1: retaining('5.21.4', '5.21.3'),
      m2: retaining('5.21.4'),
      m3: retaining('5.21.4'),
    }),
    'a retained binary has an unknown API extension count': patch({
      m1: { facts: { binaries: [buildBinaryFacts('5.21.2'), binaryFactsWith('5.21.3', { extensions: null })] } },
    }),
    'healing is on': patch({ m1: { facts: settings(300) } }),
    'settings could not be read': patch({
      m1: { facts: { settings: null } },
      m2: { facts: { settings: null } },
      m3: { facts: { settings: null } },
    }),
    'settings could be read on one member': patch({
      m1: { facts: { settings: null } },
      m2: { facts: { settings: null } },
    }),
    'all members are stopped': stop(() => stoppedAll({ m2: { facts: instances(3) } })),
    'one member is online': stop(() => revertedWhileOnline({ m1: { facts: instances(2) } })),
    'two members are online, and one instance is stopped': stop(
      () =>
        buildObservation({
          members: ['m1', 'm2', 'm3'].map((name) => ({
            name,
            build: '5.21.2' as const,
            daemon: name === 'm3' ? ('crash-looping' as const) : ('serving' as const),
            ...(name === 'm2' ? { facts: instances(1) } : {}),
          })),
          rows: { m3: 402 },
        }),
      { instances: 'stop', confirmStop: 1 },
    ),
    'three instances are stopped': stop(
      () => revertedWhileOnline({ m1: { facts: instances(3) }, m2: { facts: instances(1) } }),
      {
        instances: 'stop',
        confirmStop: 3,
      },
    ),
    'healing is on, and one member is online': stop(() => revertedWhileOnline({ m1: { facts: settings(300) } })),
    'sql-live with one online member': live(() => revertedWhileOnline()),
    'sql-live with two online members': live(() => revertedWhileOnline({ m2: { daemon: 'serving' } })),
    'one member is stopped and stays stopped': live(() => revertedWhileOnline({ m3: { daemon: 'stopped' } })),
    'two members are stopped and stay stopped': live(() =>
      buildThreeMemberCluster(
        { build: '5.21.2' },
        { m2: { daemon: 'stopped' }, m3: { daemon: 'stopped' } },
        { rows: { m2: 402 } },
      ),
    ),
    'the members run different versions': live(() => mixed()),
  });
});

test('includes --devmode in the rollback command for a devmode snap', () => {
  const getRollbackText = (snap: Partial<ReturnType<typeof buildSnapFacts>>): string => {
    const member = { facts: { snap: buildSnapFacts('5.21.2', snap) } };
    const planned = patch({ m1: member, m2: member, m3: member })();
    return planned.kind === 'plan' ? planned.plan.rollback : '';
  };
  expect(getRollbackText({ devmode: true })).toMatch(/\(sudo snap refresh lxd --no-wait --revision=\w+ --devmode\)/);
  expect(getRollbackText({})).not.toContain('devmode');
});
