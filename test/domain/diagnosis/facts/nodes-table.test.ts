import { describe, expect, test } from 'vitest';
import { chooseNodesTable, listConflictingReads } from '../../../../src/domain/diagnosis/facts/nodes-table.ts';
import type { ClusterObservation, MemberFacts, NodesTable } from '../../../../src/domain/observation/observation.ts';
import { NOW, buildObservation } from '../../../support/observation/observation.ts';

function table(override: Partial<NodesTable> = {}, count = 318): NodesTable {
  const base = buildObservation({ members: [{ name: 'm1' }, { name: 'm2' }], rows: count }).members[0]!.facts!.nodes!;
  return { ...base, ...override };
}

function observe(...facts: readonly Partial<MemberFacts>[]): ClusterObservation {
  return buildObservation({ members: facts.map((one, index) => ({ name: `m${index + 1}`, facts: one })) });
}

describe('choice of nodes table', () => {
  test('prefers a live read from an online member to a newer one from a waiting member', () => {
    const chosen = chooseNodesTable(
      observe({ ready: 'not-ready', nodes: table({ at: NOW }) }, { ready: 'ready', nodes: table({ at: NOW - 5_000 }) }),
    );
    expect(chosen?.member).toBe('m2');
  });

  test('prefers any live read to a dump on disk', () => {
    const chosen = chooseNodesTable(
      observe(
        { ready: 'no-answer', nodes: table({ source: 'disk', at: NOW }) },
        { ready: 'not-ready', nodes: table({ at: NOW - 9_000 }) },
      ),
    );
    expect([chosen?.member, chosen?.source]).toEqual(['m2', 'live']);
  });

  test('picks the newest dump after correcting for clock offsets', () => {
    const chosen = chooseNodesTable(
      observe(
        { ready: 'not-asked', clockOffsetMs: 3_600_000, nodes: table({ source: 'disk', at: NOW }) },
        { ready: 'not-asked', clockOffsetMs: 0, nodes: table({ source: 'disk', at: NOW - 60_000 }) },
      ),
    );
    expect([chosen?.member, chosen?.at]).toEqual(['m2', NOW - 60_000]);
  });

  test('ignores an empty dump and the table of a standalone server', () => {
    const standalone = table();
    const row = { ...standalone.rows[0]!, address: '0.0.0.0' };
    expect(
      chooseNodesTable(observe({ nodes: table({ rows: [] }) }, { nodes: { ...standalone, rows: [row] } })),
    ).toBeNull();
    expect(chooseNodesTable(observe({ clustered: false, nodes: table() }))).toBeNull();
  });

  test('reports only live reads with different counts as disagreeing', () => {
    const observation = observe(
      { nodes: table() },
      { nodes: table({ at: NOW - 10 }, 313) },
      { nodes: table({ at: NOW - 20 }) },
    );
    expect(listConflictingReads(observation, chooseNodesTable(observation)).map((one) => one.member)).toEqual(['m2']);
  });

  test('ignores heartbeat differences between reads', () => {
    const later = table();
    const withNewHeartbeats = { ...later, rows: later.rows.map((row) => ({ ...row, heartbeatMs: NOW })) };
    const observation = observe({ nodes: table() }, { nodes: withNewHeartbeats });
    expect(listConflictingReads(observation, chooseNodesTable(observation))).toEqual([]);
  });

  test('ignores dumps on disk and row order when comparing reads', () => {
    const other = table();
    const observation = observe(
      { nodes: table() },
      { ready: 'no-answer', nodes: table({ source: 'disk' }, 313) },
      { nodes: { ...other, rows: other.rows.toReversed() } },
    );
    expect(listConflictingReads(observation, chooseNodesTable(observation))).toEqual([]);
    expect(listConflictingReads(observe({ nodes: null }), null)).toEqual([]);
  });
});
