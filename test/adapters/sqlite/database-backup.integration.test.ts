import {
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { backUpDatabase } from '../../../src/adapters/sqlite/database-backup.ts';
import { syncPath } from '../../../src/adapters/sqlite/data-files.ts';
import { restoreDatabase } from '../../../src/adapters/sqlite/restore.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { stopRestoredRuns } from '../../../src/app/run/stop-restored-runs.ts';
import { aDraft, anApproval, anEntry, aRun, T0 } from '../../support/contract/store-fixtures.ts';
import { startStoreProcess } from '../../support/sqlite/start-store-process.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { formatExplanation } from '../../support/engine/explanation.ts';

// Test files share their modules, and one that an earlier file has loaded would not get the mock.
vi.hoisted(() => vi.resetModules());
vi.mock('../../../src/adapters/sqlite/data-files.ts', { spy: true });

let folder: TemporaryDirectory;
beforeEach(() => {
  folder = makeTemporaryDirectory();
});
afterEach(() => folder.remove());

const tempPath = (name: string) => join(folder.path, name);

function open(name: string) {
  const opened = openStore({ dataDir: tempPath(name), command: 'test', clock: { nowMs: () => T0 }, lockWaitMs: 0 });
  if (!opened.ok) throw new Error(opened.error.text);
  return opened.value;
}

const restore = (from: string, name: string) =>
  restoreDatabase({
    from: tempPath(from),
    dataDir: tempPath(name),
    command: 'test',
    nowMs: T0,
    prepare: (store) => stopRestoredRuns(store, T0),
  });

test('backs up an open database as it was at the time of the backup', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  const copied = backUpDatabase(tempPath('data'), tempPath('copy'));
  expect(copied).toMatchObject({ ok: true, value: { ok: true, head: { sequence: 2 } } });
  // The new name survives a power failure only if its directory is synced.
  expect(syncPath).toHaveBeenLastCalledWith(folder.path);
  await store.appendTimeline([anEntry('three')], T0);
  await store.close();
  expect(statSync(tempPath('copy')).mode & 0o777).toBe(0o600);
  expect(readdirSync(folder.path).toSorted()).toEqual(['copy', 'data']);

  expect(await restore('copy', 'data')).toMatchObject({ ok: true });
  const restored = open('data');
  expect(restored.listTimeline({}).map(({ text }) => text)).toEqual(['one', 'two']);
  expect(restored.checkHead()).toEqual({ ok: true });
  await restored.close();
});

test('moves the write-ahead log of a killed process aside with its database instead of applying it to the restored backup', async () => {
  const store = open('other');
  await store.appendTimeline([anEntry('good')], T0);
  backUpDatabase(tempPath('other'), tempPath('copy'));
  await store.close();
  const killed = startStoreProcess({ word: 'race', dataDir: tempPath('data') });
  await killed.until((event) => event.kind === 'committed');
  await killed.kill();
  expect(existsSync(join(tempPath('data'), 'lockstep.db-wal'))).toBe(true);

  const replaced = await restore('copy', 'data');
  const aside = replaced.ok ? replaced.value.aside : null;
  expect(readdirSync(aside ?? '')).toEqual(expect.arrayContaining(['lockstep.db', 'lockstep.db-wal']));
  const restored = open('data');
  expect(restored.listTimeline({}).map(({ text }) => text)).toEqual(['good']);
  expect(restored.auditVerify().ok).toBe(true);
  await restored.close();
});

test('continues no run after a restore: a run that has sent a change is paused for a new approval, and the others become stale', async () => {
  const store = open('data');
  for (const name of ['a', 'b', 'c', 'd']) {
    const base = aRun({ id: `r${name.repeat(6)}`, cluster: name });
    const step = { ...base.plan.stages[0].steps[0], call: { kind: 'start' }, effect: 'idempotent' };
    const run = { ...base, plan: { ...base.plan, stages: [{ steps: [step] }] } };
    await store.draftRun(aDraft(run));
    if (name === 'd') continue;
    await store.decide({ run: run.id, record: anApproval('console:bob'), required: 1, entries: [], tokenHash: null });
    if (name === 'c') continue;
    await store.changeState({ run: run.id, from: ['approved'], to: 'running', at: T0, explanation: null, entries: [] });
    if (name === 'a')
      await store.recordIntent({ run: run.id, step: step.id, member: step.member, at: T0, entries: [] });
  }
  backUpDatabase(tempPath('data'), tempPath('copy'));
  await store.close();
  const { prepared } = (await restore('copy', 'data')).value;
  expect(Object.fromEntries(prepared.map(({ cluster, state }) => [cluster, state]))).toEqual({
    a: 'paused',
    b: 'stale',
    c: 'stale',
    d: 'stale',
  });
  const restored = open('data');
  const paused = restored.findRun('raaaaaa');
  expect(formatExplanation(paused)).toMatch(/restored from a backup.*\/lxd runs raaaaaa/);
  expect(restored.checkHead()).toEqual({ ok: true });
  await restored.close();
});

test('includes the write-ahead log of the source in a restore, even when restoring a database onto itself', async () => {
  const store = open('live');
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  cpSync(tempPath('live'), tempPath('killed'), { recursive: true });
  await store.close();
  expect(statSync(tempPath('killed/lockstep.db-wal')).size).toBeGreaterThan(0);
  for (const target of ['other', 'killed']) {
    expect(await restore('killed/lockstep.db', target)).toMatchObject({ ok: true });
    const restored = open(target);
    expect([restored.listTimeline({}).length, restored.checkHead()]).toEqual([2, { ok: true }]);
    await restored.close();
  }
});

test('does not overwrite an existing .part file next to the backup', async () => {
  await open('data').close();
  writeFileSync(tempPath('copy.part'), 'mine');
  expect(backUpDatabase(tempPath('data'), tempPath('copy')).ok).toBe(true);
  expect(readFileSync(tempPath('copy.part'), 'utf8')).toBe('mine');
});

/** Returns every row of every table in the database. */
function readAllRows(path: string) {
  const database = openDatabase(path, { readonly: true });
  const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name").pluck().all();
  const rows = tables.map((table) => database.prepare(`SELECT * FROM ${String(table)}`).all());
  database.close();
  return rows;
}

const readFiles = (name: string) =>
  readdirSync(tempPath(name)).map((file) => [file, readFileSync(join(tempPath(name), file)).toString('base64')]);

test('either restores all data or changes nothing when any single page of the backup is zeroed', {
  timeout: 120_000,
}, async () => {
  // The fixture is a finished recovery in an older database format, so the restore also runs migrations.
  const fixture = new URL('../../fixtures/data/format-6/lockstep.db.gz', import.meta.url);
  mkdirSync(tempPath('source'));
  writeFileSync(tempPath('source/lockstep.db'), gunzipSync(readFileSync(fixture)));
  backUpDatabase(tempPath('source'), tempPath('copy'));
  await restore('copy', 'whole');
  const expectedRows = readAllRows(tempPath('whole/lockstep.db'));
  const good = open('data');
  await good.appendTimeline([anEntry('good')], T0);
  await good.close();
  const before = readFiles('data');
  const bytes = readFileSync(tempPath('copy'));
  const PAGE = 4096;
  expect(bytes.length / PAGE).toBeGreaterThan(30);
  for (let at = 0; at < bytes.length; at += PAGE) {
    writeFileSync(tempPath('damaged'), Buffer.from(bytes).fill(0, at, at + PAGE));
    rmSync(tempPath('target'), { recursive: true, force: true });
    cpSync(tempPath('data'), tempPath('target'), { recursive: true });
    const restored = await restore('damaged', 'target');
    const actual = restored.ok ? readAllRows(tempPath('target/lockstep.db')) : readFiles('target');
    expect(actual, `page ${at / PAGE + 1}`).toEqual(restored.ok ? expectedRows : before);
    if (!restored.ok) expect(restored.error.text).toContain(tempPath('damaged'));
  }
});

test('changes nothing when the backup file already exists, the directory is in use, or the backup is missing, invalid or tampered with', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  backUpDatabase(tempPath('data'), tempPath('copy'));
  expect(backUpDatabase(tempPath('data'), tempPath('copy'))).toMatchObject({
    ok: false,
    error: { code: 'bad-argument' },
  });
  expect(await restore('copy', 'data')).toMatchObject({ ok: false, error: { code: 'data-in-use' } });
  await store.close();

  writeFileSync(tempPath('foreign'), 'not a database at all, but long enough to look like one'.repeat(20));
  expect(await restore('foreign', 'data')).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
  expect(await restore('absent', 'data')).toMatchObject({ ok: false, error: { code: 'bad-argument' } });
  const changed = openDatabase(tempPath('copy'));
  changed.exec("DROP TRIGGER IF EXISTS timeline_no_update; UPDATE timeline SET text = 'other' WHERE sequence = 1");
  changed.close();
  expect(await restore('copy', 'data')).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
  const untouched = open('data');
  expect(untouched.listTimeline({})).toHaveLength(2);
  await untouched.close();
});

test('attributes errors in a backup file to that file, not to the data directory', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one')], T0);
  expect(backUpDatabase(tempPath('data'), tempPath('absent/copy'))).toMatchObject({
    ok: false,
    error: { code: 'bad-argument', text: expect.stringContaining(tempPath('absent/copy')) },
  });
  backUpDatabase(tempPath('data'), tempPath('copy'));
  await store.close();
  writeFileSync(tempPath('cut'), readFileSync(tempPath('copy')).subarray(0, 20_000));
  writeFileSync(tempPath('empty'), '');
  writeFileSync(tempPath('text'), 'hello\n');
  for (const name of ['cut', 'empty', 'text']) {
    const result = await restore(name, 'data');
    expect(result, name).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
    expect(result.ok ? '' : result.error.text).toContain(`${tempPath(name)} is corrupt`);
  }
});

test('gives restored files to the owner of the data directory, even when root runs the restore', async () => {
  const isRoot = process.getuid?.() === 0;
  const owner = isRoot ? 65_534 : (process.getuid?.() ?? 0);
  const store = open('data');
  await store.appendTimeline([anEntry('one')], T0);
  backUpDatabase(tempPath('data'), tempPath('copy'));
  await store.close();
  mkdirSync(tempPath('theirs'), { mode: 0o700 });
  if (isRoot) chownSync(tempPath('theirs'), owner, owner);
  for (const attempt of ['first', 'second']) {
    expect(await restore('copy', 'theirs'), attempt).toMatchObject({ ok: true });
    await open('theirs').close();
  }
  const names = readdirSync(tempPath('theirs'));
  expect(names.length).toBeGreaterThan(3);
  expect(names.filter((name) => statSync(join(tempPath('theirs'), name)).uid !== owner)).toEqual([]);
});
