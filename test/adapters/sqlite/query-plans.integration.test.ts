/**
 * Checks that no statement of the store reads more as the history grows. The contract suite executes the statements.
 * SQLite has no statistics here, so it chooses the same plans for an empty database as for a large one.
 */
import { describe, expect, test } from 'vitest';
import { migrate, wrapDatabase } from '../../../src/adapters/sqlite/connection.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { createStoreMethods } from '../../../src/adapters/sqlite/store-methods.ts';
import { requireIncidentId } from '../../../src/domain/common/ids.ts';
import type { Store } from '../../../src/ports/store.ts';
import { OTHER, PROD, RUN_A, T0 } from '../../support/contract/store-fixtures.ts';
import { storeContract } from '../../support/contract/store.ts';

/** Opens a store that collects the steps of each statement's query plan. */
function openExplainingStore(): { store: Store; plans: Map<string, readonly string[]> } {
  const raw = openDatabase(':memory:');
  migrate(raw);
  const plans = new Map<string, readonly string[]>();
  const explain = (sql: string): string => {
    const values = Array.from(sql.matchAll(/\?/g), () => null);
    const steps = raw.prepare<null[], { detail: string }>(`EXPLAIN QUERY PLAN ${sql}`).all(...values);
    plans.set(
      sql,
      steps.map(({ detail }) => detail),
    );
    return sql;
  };
  const connection = wrapDatabase(raw, ':memory:');
  const store = createStoreMethods({
    ...connection,
    select: (sql) => connection.select(explain(sql)),
    run: (sql, ...values) => connection.run(explain(sql), ...values),
  });
  return { store: { ...store, close: async () => connection.close() }, plans };
}

const TABLE_STEP = /^(?:SCAN|SEARCH) (?:timeline|run|step|approval|action|incident|card|delivery|meta)\b/;
/** These partial indexes hold only what is open or pending. */
const SMALL_INDEX = /INDEX (?:card_behind|run_active|run_pending|incident_open)\b/;
/** A statement without a condition stops at its limit, or is meant to read everything. Only tests filter by kind alone. */
const UNFILTERED = /FROM (?:timeline|run|incident) +(?:WHERE kind = \? )?(?:ORDER BY|$)/;

storeContract('SQLite, without a table scan,', async () => {
  const { store, plans } = openExplainingStore();
  const isScan = (step: string): boolean => TABLE_STEP.test(step) && !step.includes('(') && !SMALL_INDEX.test(step);
  return {
    store,
    async dispose() {
      await store.close();
      expect([...plans].filter(([sql, steps]) => !UNFILTERED.test(sql) && steps.some(isScan))).toEqual([]);
    },
  };
});

describe('a frequent query', () => {
  const cluster = PROD;
  const clusters = [PROD, OTHER];
  const incident = requireIncidentId('iaaaaaa');

  test.each<readonly [string, readonly string[], (store: Store) => Promise<unknown>]>([
    ['newest entries', ['timeline_by_cluster'], (store) => store.listTimeline({ cluster, limit: 1 })],
    [
      'entries of several clusters',
      ['timeline_by_cluster'],
      (store) => store.listTimeline({ clusters: [null, ...clusters], limit: 1 }),
    ],
    [
      'entries of a kind',
      ['timeline_by_kind'],
      (store) => store.listTimeline({ cluster, kind: 'note', after: 1, until: 9, limit: 1 }),
    ],
    [
      'entries of a period',
      ['timeline_by_kind', 'timeline_by_time'],
      (store) => store.listTimeline({ cluster, kind: 'revision-changed', from: T0 }),
    ],
    [
      'entries of an incident',
      ['timeline_by_incident'],
      (store) => store.listTimeline({ incident, kind: 'note', until: 9 }),
    ],
    [
      'entries of a run',
      ['timeline_by_run', 'timeline_by_time'],
      (store) => store.listTimeline({ run: RUN_A, kind: 'note', from: T0 }),
    ],
    ['entries by number', [], (store) => store.listTimeline({ sequences: [1] })],
    [
      'number of entries',
      ['timeline_by_cluster', 'timeline_by_time'],
      (store) => store.countTimeline({ clusters, from: T0 }),
    ],
    ['open runs', ['run_by_state'], (store) => store.listRuns({ states: ['running', 'paused'] })],
    ['open runs of a cluster', ['run_by_state'], (store) => store.listRuns({ cluster, states: ['running', 'paused'] })],
    ['newest runs', ['run_by_cluster'], (store) => store.listRuns({ cluster, limit: 1 })],
    ['last started run', ['run_by_start'], (store) => store.listRuns({ cluster, order: 'start', limit: 1 })],
    ['active run', ['run_by_state'], (store) => store.findActiveRun(cluster)],
    ['run summaries', ['run_by_cluster'], (store) => store.listRunSummaries({ clusters, limit: 1 })],
    ['newest incidents', ['incident_by_cluster'], (store) => store.listIncidents({ clusters, limit: 1 })],
    [
      'open incidents',
      ['incident_by_state'],
      (store) => store.listIncidents({ clusters, states: ['open', 'mitigated'] }),
    ],
    [
      'newest resolved incident',
      ['incident_by_cluster'],
      (store) => store.listIncidents({ cluster, states: ['resolved'], limit: 1 }),
    ],
    ['incidents of a period', ['incident_by_end'], (store) => store.listIncidents({ cluster, resolvedFrom: T0 })],
    ['open incident', ['incident_open'], (store) => store.findOpenIncident(cluster)],
    ['incident IDs', ['incident_by_cluster'], (store) => store.listIncidentIds(clusters)],
  ])('for the %s uses %j', async (_name, indexes, query) => {
    const { store, plans } = openExplainingStore();
    await query(store);
    await store.close();
    const steps = [...plans.values()].flat().filter((step) => TABLE_STEP.test(step));
    expect(steps.filter((step) => !step.includes('('))).toEqual([]);
    expect([...new Set(steps.flatMap((step) => /INDEX (\w+)/.exec(step)?.[1] ?? []))]).toEqual(indexes);
  });
});
