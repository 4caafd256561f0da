/** What the migration to format 13 makes of stored monitoring state. `app/problems/update.integration.test.ts` probes after it. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { loadRecord } from '../../../src/app/problems/stored-record.ts';
import { findMute, findWatchSetting } from '../../../src/app/watch/watch-settings.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';
import { formatRefusalReason } from '../../../src/messages/refusals/index.ts';
import { aPastEntry, migrateMeta, openMigratedMeta } from '../../support/sqlite/format-12.ts';
import { PROD } from '../../support/contract/store-fixtures.ts';

const readStored = (release: string) =>
  JSON.parse(readFileSync(`test/fixtures/monitoring-${release}.json`, 'utf8'))['a disk is low, m3 crashes'].meta;
const parseValues = (meta: Record<string, string>) =>
  Object.fromEntries(Object.entries(meta).map(([key, value]) => [key, JSON.parse(value)]));

test('the state of 0.7.0 is unchanged, apart from its empty marker', () => {
  const expected = readStored('0.7.0');
  delete expected['problems:prod'].record.legacyUntil;
  expect(parseValues(migrateMeta(readStored('0.7.0')))).toEqual(expected);
});

test('the state of 0.4.0 leaves none of its keys and lists', () => {
  const meta = parseValues(migrateMeta(readStored('0.4.0')));
  expect(Object.keys(meta)).toEqual(['problems:prod', 'watch:prod']);
  expect(meta['watch:prod']).not.toHaveProperty('alerts');
  expect(meta['watch:prod']).not.toHaveProperty('warned');
});

test('a database of 0.7.0 loses the keys and flags that it still has from 0.4.0, and keeps its availability', () => {
  const stored = { ...readStored('0.4.0'), ...readStored('0.7.0') };
  const { record } = stored['problems:prod'];
  record.legacyUntil = 20;
  record.problems[0].isLegacy = true;
  stored['watch:prod'].notices[0].isLegacy = true;
  const entries = ['m1', 'm2', 'm3'].map((member) =>
    aPastEntry(5, { kind: 'member-state', member: member as never, state: 'serving' }),
  );
  const expected = parseValues(migrateMeta(readStored('0.7.0')));
  expected['problems:prod'].record.periods.unshift({ health: 'healthy', from: 5, to: 20 });
  expect(parseValues(migrateMeta(stored, entries))).toEqual(expected);
});

test('a probe of 0.5.0 is taken to have started when it ended', async () => {
  const stored = readStored('0.5.0');
  const { members } = loadRecord(openMigratedMeta(stored), PROD);
  expect(members?.startedAt).toBe(stored['problems:prod'].members.at);
});

test('a record loses only its operations without an ID', async () => {
  const stored = readStored('0.7.0');
  const { record } = stored['problems:prod'];
  const known = { member: 'm1', id: 'a', since: 1 };
  record.operations = [known, { member: 'm2', id: null, since: 1, isOverdue: true }];
  const loaded = loadRecord(openMigratedMeta(stored), PROD);
  expect(loaded.record.operations).toEqual([known]);
  expect(loaded.record.problems).toHaveLength(record.problems.length);
});

const SUM = {
  pools: ['local'],
  freeBytes: 2 ** 30,
  totalBytes: 2 ** 34,
  isFull: false,
  instances: [],
  instanceCount: 0,
  isSum: true,
};

test.for([
  ['operation-stuck', { id: null, ageMs: 7_200_000 }, /^An operation on m2 may be stuck: .* 2 h/],
  ['space-low', SUM, /^Space is running out on m2 for storage pool local: 1.* of 16/],
])('a stored refusal with the %s of an older member program is worded', ([kind, says, expected]) => {
  const finding = { kind, members: ['m2'], says };
  expect(formatRefusalReason({ of: 'finding', finding, as: 'sentence' }, SNAP_LXD)).toMatch(expected);
});

test('the key of a finding of 0.1.0 gives a problem for each member that was probed, unless its kind is unknown', async () => {
  const store = openMigratedMeta({
    'members:prod': { at: 1, states: { m1: 'stopped', m2: 'serving', m3: 'stopped' } },
    'findings:prod': { 'stale-counter@m1,m3,m9': 'Version skew', 'of-yesterday@m1': 'Unknown' },
  });
  expect(loadRecord(store, PROD).record.problems).toMatchObject([
    { kind: 'stale-counter', member: 'm1', title: 'Version skew' },
    { kind: 'stale-counter', member: 'm3', title: 'Version skew' },
  ]);
});

test.for([
  [{ by: 'Ada' }, 'Ada'],
  [{ by: 'Ada', mutedBy: 'Ben' }, 'Ben'],
  [{ by: null }, null],
] as const)('a mute keeps its author: %j', async ([authors, by]) => {
  const store = openMigratedMeta({ 'watch-setting:prod': { on: true, mutedUntil: 9, ...authors } });
  expect(findMute(findWatchSetting(store, PROD), 0)).toMatchObject({ until: 9, by });
});

test('a value that is not JSON stays as it is, so that a restore can refuse it', () => {
  const keys = ['findings', 'members', 'problems', 'watch', 'watch-setting'];
  const damaged = Object.fromEntries(keys.map((key) => [`${key}:prod`, '{"at":\0\0']));
  expect(migrateMeta(damaged)).toEqual(damaged);
});

/** Lists copies of a JSON value, in each of which one part has another type. */
function listDamaged(value: unknown): readonly unknown[] {
  const others = [null, typeof value === 'string' ? 3 : '"x"'];
  if (typeof value !== 'object' || value === null) return others;
  const inner = Object.entries(value).flatMap(([key, part]) =>
    listDamaged(part).map((damaged) => Object.assign(structuredClone(value), { [key]: damaged })),
  );
  return [...others, ...inner];
}

test.for(['0.4.0', '0.7.0'])('no damaged value of %s fails the migration, or affects another cluster', (release) => {
  const stored = readStored(release);
  const meta = { ...stored };
  for (const [index, damaged] of listDamaged(stored).slice(2).entries())
    for (const [key, value] of Object.entries(damaged as object)) meta[`${key}-${index}`] = value;
  expect(Object.keys(meta).length).toBeGreaterThan(300);
  expect(migrateMeta(meta)).toMatchObject(migrateMeta(stored));
});
