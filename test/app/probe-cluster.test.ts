/**
 * Commands retry an inconclusive probe automatically. Tests when they retry, how often, and what the user sees in the
 * meantime.
 */
import { afterEach, describe, expect, test } from 'vitest';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { buildRaft } from '../support/observation/dead-members.ts';
import { buildObservation, logLine, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, only, type World } from './world.ts';

let world: World;
let probes: number;
afterEach(() => world.close());

/** Makes each probe return the next of `observations`. The last observation repeats. */
function observe(...observations: readonly ClusterObservation[]): void {
  probes = 0;
  world = createWorld({ observation: observations[0] });
  world.beforeProbe = async () => {
    world.observation = observations[Math.min(probes, observations.length - 1)];
    probes += 1;
  };
}

/** Like `downgradedAll`, but the most recent start of LXD on m2 failed with the given log pattern. */
function failedWith(pattern: string): ClusterObservation {
  const log = downgradedAll().members[1].facts.log.map((line) =>
    line.pattern === 'behind_fatal' ? { ...line, pattern } : line,
  );
  return downgradedAll({ m2: { facts: { log } } });
}

const NO_TABLE = downgradedAll({}, { rows: null });

describe('recover', () => {
  test.each(
    Object.entries({
      'no member could read the nodes table': NO_TABLE,
      'the free disk space is missing': downgradedAll({ m2: { facts: { disk: null } } }),
      'the state of the unit is missing': downgradedAll({ m2: { facts: { unit: null } } }),
      'a connection was lost': downgradedAll({ m2: { reach: { kind: 'lost', text: 'closed' } } }),
      'the output of a member was truncated': downgradedAll({ m2: { reach: { kind: 'garbled', text: 'no end' } } }),
      'a crash has not been logged yet': downgradedAll({ m2: { facts: { log: [] } } }),
      'a start found no database leader': failedWith('no_leader'),
    }),
  )('retries and creates a plan if, at the first probe, %s', async (_name, inconclusive) => {
    observe(inconclusive, downgradedAll());
    expect(only(await world.type('alice', 'recover prod'), 'plan').strategy).toBe('patch-in-place');
    expect(probes).toBe(2);
    const kinds = world.store.listTimeline({}).map(({ kind, finding }) => finding ?? kind);
    expect(kinds).not.toContain('plan-refused');
    expect(kinds).not.toContain('probe-incomplete');
  });

  test.each([
    ['in-step', buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) })],
    ['member-unreachable', downgradedAll({ m2: { reach: { kind: 'unreachable', text: 'no route' } } }, { rows: null })],
    ['auth-failed', downgradedAll({ m2: { reach: { kind: 'auth-failed', text: 'denied' } } }, { rows: null })],
    ['crash-loop-other-cause', failedWith('bind_failed')],
  ])('refuses with %s after one probe', async (code, observation) => {
    observe(observation, downgradedAll());
    const { reasons } = only(await world.type('alice', 'recover prod'), 'refusal');
    expect(reasons.map((reason) => reason.code)).toContain(code);
    expect(probes).toBe(1);
  });

  test('refuses after one probe if the members reject the expired certificate', async () => {
    const said = 'attempt 1: server 10.0.0.2:8443: dial: x509: certificate has expired';
    const log = [{ ...logLine('dqlite_attempt', 'warning', said), captures: ['1', '10.0.0.2:8443'] }];
    const raft = buildRaft('voter', 'voter', 'voter');
    observe(buildObservation({ members: threeMemberSpecs({ daemon: 'waiting', facts: { log, raft } }), rows: null }));
    const { reasons } = only(await world.type('alice', 'recover prod'), 'refusal');
    expect(reasons).toMatchObject([
      { code: 'probe-incomplete', text: expect.stringContaining('certificates as expired') },
    ]);
    expect(probes).toBe(1);
  });

  test('refuses after six inconclusive probes and records one refusal', async () => {
    observe(NO_TABLE);
    const { reasons } = only(await world.type('alice', 'recover prod'), 'refusal');
    expect(reasons.map(({ code }) => code)).toContain('probe-incomplete');
    expect(probes).toBe(6);
    expect(world.store.listTimeline({}).filter(({ kind }) => kind === 'plan-refused')).toHaveLength(1);
  });

  test('starts no further probe after 90 s', async () => {
    observe(NO_TABLE);
    world.beforeProbe = async () => {
      probes += 1;
      world.clock.now += 50_000;
    };
    expect(only(await world.type('alice', 'recover prod'), 'refusal').reasons).not.toEqual([]);
    expect(probes).toBe(2);
  });

  test('shows the attempt number on its progress card, which is then replaced by the result', async () => {
    observe(NO_TABLE);
    world.beforeProbe = async () => {
      world.wakeAll();
      await new Promise((resolve) => setImmediate(resolve));
    };
    const lines = await world.type('alice', 'recover prod');
    expect(lines.map(({ message }) => message.summary)).toContain(
      'prod: the probe was inconclusive, probing again (attempt 2 of 6)… waiting for m1, m2 and m3',
    );
    expect(new Set(lines.map(({ id }) => id)).size).toBe(1);
    expect(lines.at(-1)?.data?.kind).toBe('refusal');
  });
});

describe('status', () => {
  const findingKinds = async () =>
    only(await world.type('viewer', 'status prod'), 'status').findings.map(({ kind }) => kind);

  test('retries an incomplete probe and reports the complete one', async () => {
    observe(NO_TABLE, downgradedAll());
    expect(await findingKinds()).toEqual(['stale-counter']);
  });

  test('reports an incomplete probe after three attempts', async () => {
    observe(NO_TABLE);
    expect(await findingKinds()).toContain('probe-incomplete');
    expect(probes).toBe(3);
  });

  test('does not wait for an unreachable member twice', async () => {
    observe(downgradedAll({ m2: { reach: { kind: 'unreachable', text: 'no route' } } }, { rows: null }));
    expect(await findingKinds()).toContain('member-unreachable');
    expect(probes).toBe(1);
  });
});
