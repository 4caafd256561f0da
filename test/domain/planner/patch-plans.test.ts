/** The plans that change rows: every step with its values, and what a person is told before approving. */
import { expect, test } from 'vitest';
import type { ClusterObservation, MemberFacts } from '../../../src/domain/observation/observation.ts';
import type { PlanResult } from '../../../src/domain/plan/plan.ts';
import type { PlanInput } from '../../../src/domain/planner/index.ts';
import { binaryLike, clusterOf, snapOf, type Each } from '../../support/moving.ts';
import { observationOf } from '../../support/observation.ts';
import { binaryOf } from '../../support/observation-spec.ts';
import { downgradedAll, plan, putBackWhileServing, stoppedAll } from '../../support/planning.ts';
import { expectPlannerGolden } from '../../support/planner-golden.ts';

const instances = (count: number | null) => ({
  instances:
    count === null ? null : { running: Array.from({ length: count }, (_, pid) => ({ pid: pid + 1, name: `c${pid}` })) },
});
const settings = (healingThresholdS: number | null, shutdownTimeoutMin: number | null = null) => ({
  settings: { offlineThresholdS: null, healingThresholdS, shutdownTimeoutMin },
});
const disk = (databaseBytes: number) => ({ disk: { databaseBytes, freeBytes: 1_000_000_000_000 } });
const unheld = { snap: snapOf('5.21.2', { held: false }) };

function patch(each: Each = {}, options: Partial<PlanInput> = {}, spec = {}): () => PlanResult {
  return () => plan(downgradedAll(each, spec), { strategy: 'patch-in-place', ...options });
}

function stop(make: () => ClusterObservation, options: Partial<PlanInput> = {}): () => PlanResult {
  return () => plan(make(), { strategy: 'stop-patch-start', ...options });
}

function live(make: () => ClusterObservation): () => PlanResult {
  return () => plan(make(), { strategy: 'sql-live' });
}

function raft(...roles: readonly ('voter' | 'stand-by')[]): Partial<MemberFacts> {
  return {
    raft: roles.map((role, index) => ({ id: index + 1, address: `10.0.0.${index + 1}:8443`, name: null, role })),
  };
}

/** 5.21.3 serves on m1 and m2 with rows of 387, m3 serves the lower one. */
const mixed = (each: Each = {}, spec = {}) =>
  clusterOf({ build: '5.21.3' }, { m3: { build: '5.21.2' }, ...each }, { rows: 387, ...spec });

test('the steps of a patch where nobody serves', async () => {
  const facts = (given: Partial<MemberFacts>): Each => ({
    m1: { facts: given },
    m2: { facts: given },
    m3: { facts: given },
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

test('the steps of stopping, patching and starting', async () => {
  await expectPlannerGolden('stop-steps', {
    'all members are stopped': stop(() => stoppedAll()),
    'all members are stopped, and the snap cannot stop a crashed daemon': stop(() =>
      stoppedAll({ m1: { facts: { stopKnowsCrashed: false } }, m2: { facts: { stopKnowsCrashed: null } } }),
    ),
    'one member is online, and the others crash-loop': stop(() => putBackWhileServing()),
    'one member is online with a custom shutdown timeout': stop(() =>
      putBackWhileServing({ m1: { facts: settings(null, 1) } }),
    ),
    'one member is online, and its settings could not be read': stop(() =>
      putBackWhileServing({ m1: { facts: { settings: null } } }),
    ),
    'one member is online, and its instances are stopped too': stop(
      () => putBackWhileServing({ m1: { facts: instances(2) } }),
      {
        instances: 'stop',
        confirmStop: 2,
      },
    ),
    'refreshes are not held on two members': stop(() => stoppedAll({ m1: { facts: unheld }, m3: { facts: unheld } })),
    'healing is on, and one member is online': stop(() => putBackWhileServing({ m1: { facts: settings(300) } })),
    'healing is on, and all members are stopped': stop(() => stoppedAll({ m1: { facts: settings(300) } })),
    'healing is on, and the first member is stopped': stop(() =>
      downgradedAll({ m1: { daemon: 'stopped' }, m3: { facts: settings(300) } }),
    ),
    'a preview without a run': stop(() => stoppedAll(), { run: null }),
  });
});

test('the steps of correcting rows where LXD serves', async () => {
  await expectPlannerGolden('live-steps', {
    'two crash-looping members have wrong recorded counts': live(() => putBackWhileServing()),
    'one affected member is stopped': live(() => putBackWhileServing({ m3: { daemon: 'stopped' } })),
    'one affected member is waiting': live(() => putBackWhileServing({ m3: { daemon: 'waiting' } })),
    'the first online member cannot read the nodes table': live(() =>
      putBackWhileServing({ m1: { facts: { nodes: null } }, m2: { daemon: 'serving' } }),
    ),
    'mixed versions, two online members have wrong recorded counts': live(() => mixed()),
    'mixed versions, two different target counts': live(() => mixed({}, { rows: { m1: 387, m2: 402, m3: 402 } })),
    'mixed versions, different old counts': live(() => mixed({}, { rows: { m1: 387, m2: 382, m3: 387 } })),
    'mixed versions, one member crash-loops': live(() => mixed({ m3: { build: '5.21.2', daemon: 'crash-looping' } })),
    'mixed versions, the schema of the running binary is unknown': live(() =>
      mixed({
        m1: { facts: { binaries: [binaryLike('5.21.3', { schema: null })] } },
        m2: { facts: { process: { pid: 7, exe: null, extensions: 402 } } },
      }),
    ),
    'an evacuated row': live(() => mixed({}, { row: { m1: { state: 'evacuated' } } })),
    'healing is on, and only the second online member could read the setting': live(() =>
      putBackWhileServing({ m1: { facts: { settings: null } }, m2: { daemon: 'serving', facts: settings(300) } }),
    ),
    'healing is on': live(() => putBackWhileServing({ m1: { facts: settings(300) } })),
    'a preview without a run': () => plan(putBackWhileServing(), { strategy: 'sql-live', run: null }),
  });
});

test('what a person is told before rows are changed', async () => {
  const kept = (...names: readonly ('5.21.3' | '5.21.4')[]) => ({
    facts: { binaries: [binaryOf('5.21.2'), ...names.map((name) => binaryOf(name))] },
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
    'no revision is retained by all members': patch({ m1: kept(), m2: kept('5.21.3') }),
    'members retain different revisions': patch({ m1: kept('5.21.3'), m2: kept('5.21.4'), m3: kept('5.21.3') }),
    'several revisions are retained': patch({
      m1: kept('5.21.4', '5.21.3'),
      m2: kept('5.21.4'),
      m3: kept('5.21.4'),
    }),
    'a retained binary has an unknown API extension count': patch({
      m1: { facts: { binaries: [binaryOf('5.21.2'), binaryLike('5.21.3', { extensions: null })] } },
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
    'one member is online': stop(() => putBackWhileServing({ m1: { facts: instances(2) } })),
    'two members are online, and one instance is stopped': stop(
      () =>
        observationOf({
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
      () => putBackWhileServing({ m1: { facts: instances(3) }, m2: { facts: instances(1) } }),
      {
        instances: 'stop',
        confirmStop: 3,
      },
    ),
    'healing is on, and one member is online': stop(() => putBackWhileServing({ m1: { facts: settings(300) } })),
    'sql-live with one online member': live(() => putBackWhileServing()),
    'sql-live with two online members': live(() => putBackWhileServing({ m2: { daemon: 'serving' } })),
    'one member is stopped and stays stopped': live(() => putBackWhileServing({ m3: { daemon: 'stopped' } })),
    'two members are stopped and stay stopped': live(() =>
      clusterOf({ build: '5.21.2' }, { m2: { daemon: 'stopped' }, m3: { daemon: 'stopped' } }, { rows: { m2: 402 } }),
    ),
    'the members run different versions': live(() => mixed()),
  });
});

test('the way back of an own build asks snapd for devmode again', () => {
  const wayBack = (snap: Partial<ReturnType<typeof snapOf>>): string => {
    const own = { facts: { snap: snapOf('5.21.2', snap) } };
    const planned = patch({ m1: own, m2: own, m3: own })();
    return planned.kind === 'plan' ? planned.plan.rollback : '';
  };
  expect(wayBack({ devmode: true })).toMatch(/\(sudo snap refresh lxd --no-wait --revision=\w+ --devmode\)/);
  expect(wayBack({})).not.toContain('devmode');
});
