/** What `status`, the planner and monitoring make of a host that accepts the login but is too slow for the probe. */
import { expect, onTestFinished, test } from 'vitest';
import { withLastingProblems } from '../support/decisions/problem-record.ts';
import { type CachedWatchState, watchOnce } from '../../src/app/watch/watch-once.ts';
import { statusMessage } from '../../src/chat/views/status.ts';
import { assessHealth } from '../../src/domain/diagnosis/health.ts';
import { assessImpact } from '../../src/domain/problems/instances.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { INITIAL_WATCH_STATE } from '../../src/domain/watch/watch-state.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildRaft } from '../support/observation/maintenance.ts';
import { buildObservation, NOW, threeMemberSpecs } from '../support/observation/observation.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { createWorld } from './world.ts';

const LOAD = 'load 41.20 on 2 CPUs, memory pressure 63%';
const SLOW = { reach: { kind: 'slow', text: `the probe timed out (${LOAD})` } } as const;
const process = { pid: 4000, exe: null, extensions: null, ageMs: 3_600_000 };
const SILENT = { log: [], process, ready: 'no-answer', notReadyReason: 'timed-out' } as const;
const NO_DATABASE = {
  nodes: null,
  clusterList: null,
  raft: buildRaft('voter', 'voter', 'voter'),
  failedParts: [{ part: 'global', reason: 'timed-out', text: '' }],
} as const;

const observe = (overrides: Parameters<typeof threeMemberSpecs>[1], spec = {}): ClusterObservation =>
  buildObservation({ members: threeMemberSpecs({}, overrides), ...spec });

function describeStatus(observation: ClusterObservation) {
  const diagnosis = diagnose(observation, RELEASES);
  const impact = assessImpact(observation, diagnosis);
  const view = { cluster: 'prod', description: null, diagnosis, impact, at: NOW, tookMs: 1, actions: [] };
  const { summary, blocks } = statusMessage(view);
  return {
    summary,
    card: JSON.stringify(blocks),
    health: assessHealth(diagnosis),
    steps: diagnosis.remediation.map(({ action, members }) => `${action} ${members.join()}`),
    kinds: diagnosis.findings.map(({ kind }) => kind),
  };
}

test.each([
  ['m2 is overloaded', { m2: SLOW }, 'warning'],
  ['all 3 members are overloaded', { m1: SLOW, m2: SLOW, m3: SLOW }, 'unknown'],
])('status says that %s, with the facts that arrived and the setting', (headline, overrides, health) => {
  const status = describeStatus(observe(overrides));
  expect(status).toMatchObject({ summary: `prod: ${headline}`, health, kinds: ['probe-incomplete'] });
  expect(status.card).toContain(LOAD);
  expect(status.card).toContain('ssh.timeout');
  expect(status.card).not.toMatch(/reachable|network|not responding/);
});

test.each([
  ['its socket', { m2: { daemon: 'waiting', facts: SILENT } }, {}],
  ['its database', { m2: { facts: NO_DATABASE } }, {}],
  [
    'every database',
    { m1: { facts: NO_DATABASE }, m2: { facts: NO_DATABASE }, m3: { facts: NO_DATABASE } },
    { rows: null },
  ],
] as const)('a timeout on %s leads to a restart only if no host is overloaded', (_, overrides, spec) => {
  expect(describeStatus(withLastingProblems(observe(overrides, spec))).steps.join()).toMatch(/(restart|reload)-daemon/);
  const m2 = { ...overrides.m2, facts: { ...overrides.m2.facts, overload: LOAD } };
  const { steps, kinds, card } = describeStatus(observe({ ...overrides, m2 }, spec));
  expect(steps.join()).not.toMatch(/(restart|reload)-daemon/);
  expect(kinds).not.toContain('daemon-hung');
  expect(card).toContain('Reduce the load on m2');
});

test('a suspended daemon is still reported on an overloaded host', () => {
  const facts = { ...SILENT, overload: LOAD, process: { ...process, state: 'suspended' } } as const;
  expect(describeStatus(observe({ m2: { daemon: 'waiting', facts } })).kinds).toEqual(['daemon-hung']);
});

test('two slow voters lead to no quorum recovery', () => {
  const observation = observe({ m1: { facts: NO_DATABASE }, m2: SLOW, m3: SLOW }, { rows: null });
  const { steps, card } = describeStatus(observation);
  expect(steps).toEqual(['reach-host m2,m3']);
  expect(card).toContain('Reduce the load on m2 and m3');
  expect(card).not.toContain('recover-quorum');
});

test.each([
  ['a warning while the cluster has its heartbeat', 1000, 0],
  ['an incident once the heartbeat is lost', 120_000, 1],
])('monitoring raises %s, once and whatever the load is', async (_, ageMs, incidents) => {
  const cluster = { ...aCluster(), watchEveryMs: 60_000 };
  const world = createWorld({ observation: observe({}), clusters: [cluster] });
  onTestFinished(() => world.close());
  let watched: CachedWatchState = { state: INITIAL_WATCH_STATE, writtenAt: null };
  for (let load = 40; load < 46; load += 1) {
    world.clock.now += 60_000;
    const observation = observe(
      { m2: { reach: { kind: 'slow', text: `load ${load}` } } },
      { row: { m2: { heartbeatMs: NOW - ageMs } } },
    );
    world.observation = { ...observation, startedAt: world.clock.now, endedAt: world.clock.now };
    watched = await watchOnce(world.deps, cluster, { on: true, mutedUntil: null, by: null }, watched);
  }
  expect(world.store.listIncidents({})).toHaveLength(incidents);
  const alerts = world.store.listTimeline({ kind: 'watch-said' });
  expect(alerts).toMatchObject([{ text: expect.stringContaining('m2 is overloaded or slow') }]);
});
