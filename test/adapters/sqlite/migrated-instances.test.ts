/** What the migration to format 14 makes of the interruptions that 0.8.0 stored for a run. */
import { expect, test } from 'vitest';
import { listRunDowntimes } from '../../../src/domain/incident/run-downtimes.ts';
import { groupHistories, isStoppedByUser } from '../../../src/domain/run/instance-record.ts';
import { findInstanceRecord } from '../../../src/engine/execution/stored-instance-record.ts';
import { migrateMeta, openMigratedMeta } from '../../support/sqlite/format-12.ts';

const SPANS = [
  { member: 'm1', after: 10, from: 12, until: 40, to: 41 },
  { member: 'm2', after: 60, from: 62, until: 70, to: 71 },
];
const INSTANCES = [
  { name: 'web', current: null, totals: [{ condition: 'down', least: 36, most: 42, spans: SPANS }] },
  { name: 'vm', current: null, totals: [{ condition: 'unknown', least: 28, most: 31, spans: SPANS.slice(0, 1) }] },
  { name: 'db', current: { member: 'm3', condition: 'down', after: 80, from: 82 }, totals: [] },
];
const toProcess = (name: string) => ({ name, member: 'm1', pid: 7 });

test('a run keeps its downtimes, and which instances it expects to run', async () => {
  const running = ['web', 'vm'].map(toProcess);
  const store = openMigratedMeta({
    'run-start:r1': { instances: ['web', 'vm', 'db', 'ci', 'dead'].map(toProcess) },
    'run-interruptions:r1': { probedAt: 90, running, instances: INSTANCES, stoppedByUsers: ['ci'] },
  });
  const record = findInstanceRecord(store, { id: 'r1' });
  expect(record).toMatchObject({ probedAt: 90, running });
  expect(listRunDowntimes(record)).toMatchObject(INSTANCES);
  const histories = groupHistories(record);
  expect(['db', 'ci', 'dead'].map((name) => histories.has(name) && isStoppedByUser(histories.get(name)))).toEqual([
    false,
    true,
    false,
  ]);
  expect(histories.has('dead')).toBe(true);
  expect(store.getMeta('run-interruptions:r1')).toBeNull();
});

test('a damaged value is left as it is', () => {
  expect(migrateMeta({ 'run-interruptions:r1': '{' })).toEqual({ 'run-interruptions:r1': '{' });
});
