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
import { afterEach, beforeEach, expect, test } from 'vitest';
import { backUpDatabase } from '../../../src/adapters/sqlite/copies.ts';
import { restoreDatabase } from '../../../src/adapters/sqlite/restore.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { stopRestoredRuns } from '../../../src/app/run/restored.ts';
import { aDraft, anApproval, anEntry, aRun, T0 } from '../../contract/store-fixtures.ts';
import { startStoreProcess } from '../../support/sqlite/start-store-process.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/temporary-directory.ts';
import { whyOf } from '../../support/why.ts';

let folder: TemporaryDirectory;
beforeEach(() => {
  folder = makeTemporaryDirectory();
});
afterEach(() => folder.remove());

const place = (name: string) => join(folder.path, name);

function open(name: string) {
  const opened = openStore({ dataDir: place(name), command: 'test', clock: { nowMs: () => T0 }, lockWaitMs: 0 });
  if (!opened.ok) throw new Error(opened.error.text);
  return opened.value;
}

const back = (from: string, name: string) =>
  restoreDatabase({
    from: place(from),
    dataDir: place(name),
    command: 'test',
    nowMs: T0,
    prepare: (store) => stopRestoredRuns(store, T0),
  });

test('a copy is made while the store is written, and holds what was there at that moment', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  const copied = backUpDatabase(place('data'), place('copy'));
  expect(copied).toMatchObject({ ok: true, value: { ok: true, head: { sequence: 2 } } });
  await store.appendTimeline([anEntry('three')], T0);
  await store.close();
  expect(statSync(place('copy')).mode & 0o777).toBe(0o600);
  expect(readdirSync(folder.path).toSorted()).toEqual(['copy', 'data']);

  expect(await back('copy', 'data')).toMatchObject({ ok: true });
  const restored = open('data');
  expect((await restored.listTimeline({})).map(({ text }) => text)).toEqual(['one', 'two']);
  expect(restored.checkHead()).toEqual({ ok: true });
  await restored.close();
});

test('the write-ahead log of a killed process is set aside with its database, and not written into the copy', async () => {
  const store = open('other');
  await store.appendTimeline([anEntry('good')], T0);
  backUpDatabase(place('other'), place('copy'));
  await store.close();
  const killed = startStoreProcess({ word: 'race', dataDir: place('data') });
  await killed.until((event) => event.kind === 'committed');
  await killed.kill();
  expect(existsSync(join(place('data'), 'lockstep.db-wal'))).toBe(true);

  const replaced = await back('copy', 'data');
  const aside = replaced.ok ? replaced.value.aside : null;
  expect(readdirSync(aside ?? '')).toEqual(expect.arrayContaining(['lockstep.db', 'lockstep.db-wal']));
  const restored = open('data');
  expect((await restored.listTimeline({})).map(({ text }) => text)).toEqual(['good']);
  expect(restored.auditVerify().ok).toBe(true);
  await restored.close();
});

test('no run of a backup continues: one that has sent a change is paused for a new approval, the others are stale', async () => {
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
  backUpDatabase(place('data'), place('copy'));
  await store.close();
  const { prepared } = (await back('copy', 'data')).value;
  expect(Object.fromEntries(prepared.map(({ cluster, state }) => [cluster, state]))).toEqual({
    a: 'paused',
    b: 'stale',
    c: 'stale',
    d: 'stale',
  });
  const restored = open('data');
  const paused = await restored.findRun('raaaaaa');
  expect(whyOf(paused)).toMatch(/restored from a backup.*\/lxd approve raaaaaa/);
  expect(restored.checkHead()).toEqual({ ok: true });
  await restored.close();
});

test('a restore includes what is in the write-ahead log of its source, also onto itself', async () => {
  const store = open('live');
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  cpSync(place('live'), place('killed'), { recursive: true });
  await store.close();
  expect(statSync(place('killed/lockstep.db-wal')).size).toBeGreaterThan(0);
  for (const target of ['other', 'killed']) {
    expect(await back('killed/lockstep.db', target)).toMatchObject({ ok: true });
    const restored = open(target);
    expect([(await restored.listTimeline({})).length, restored.checkHead()]).toEqual([2, { ok: true }]);
    await restored.close();
  }
});

test('a backup leaves a file with the name of its temporary one alone', async () => {
  await open('data').close();
  writeFileSync(place('copy.part'), 'mine');
  expect(backUpDatabase(place('data'), place('copy')).ok).toBe(true);
  expect(readFileSync(place('copy.part'), 'utf8')).toBe('mine');
});

/** Every row of every table. */
function contentOf(path: string) {
  const database = openDatabase(path, { readonly: true });
  const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name").pluck().all();
  const rows = tables.map((table) => database.prepare(`SELECT * FROM ${String(table)}`).all());
  database.close();
  return rows;
}

const filesIn = (name: string) =>
  readdirSync(place(name)).map((file) => [file, readFileSync(join(place(name), file)).toString('base64')]);

test('with any one page of a backup zeroed, a restore either has all data or changes nothing', {
  timeout: 120_000,
}, async () => {
  // A finished recovery in an older format, so that the copy is migrated too.
  const fixture = new URL('../../fixtures/data/format-6/lockstep.db.gz', import.meta.url);
  mkdirSync(place('source'));
  writeFileSync(place('source/lockstep.db'), gunzipSync(readFileSync(fixture)));
  backUpDatabase(place('source'), place('copy'));
  await back('copy', 'whole');
  const whole = contentOf(place('whole/lockstep.db'));
  const good = open('data');
  await good.appendTimeline([anEntry('good')], T0);
  await good.close();
  const before = filesIn('data');
  const bytes = readFileSync(place('copy'));
  const PAGE = 4096;
  expect(bytes.length / PAGE).toBeGreaterThan(30);
  for (let at = 0; at < bytes.length; at += PAGE) {
    writeFileSync(place('damaged'), Buffer.from(bytes).fill(0, at, at + PAGE));
    rmSync(place('target'), { recursive: true, force: true });
    cpSync(place('data'), place('target'), { recursive: true });
    const restored = await back('damaged', 'target');
    const found = restored.ok ? contentOf(place('target/lockstep.db')) : filesIn('target');
    expect(found, `page ${at / PAGE + 1}`).toEqual(restored.ok ? whole : before);
    if (!restored.ok) expect(restored.error.text).toContain(place('damaged'));
  }
});

test('refused, and nothing is touched: a directory in use, a file that is there, another program’s, one whose chain was changed', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  backUpDatabase(place('data'), place('copy'));
  expect(backUpDatabase(place('data'), place('copy'))).toMatchObject({ ok: false, error: { code: 'bad-argument' } });
  expect(await back('copy', 'data')).toMatchObject({ ok: false, error: { code: 'data-in-use' } });
  await store.close();

  writeFileSync(place('foreign'), 'not a database at all, but long enough to look like one'.repeat(20));
  expect(await back('foreign', 'data')).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
  expect(await back('absent', 'data')).toMatchObject({ ok: false, error: { code: 'bad-argument' } });
  const changed = openDatabase(place('copy'));
  changed.exec("DROP TRIGGER IF EXISTS timeline_no_update; UPDATE timeline SET text = 'other' WHERE sequence = 1");
  changed.close();
  expect(await back('copy', 'data')).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
  const untouched = open('data');
  expect(await untouched.listTimeline({})).toHaveLength(2);
  await untouched.close();
});

test('what is wrong with the file is said of the file, and not of the data', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one')], T0);
  expect(backUpDatabase(place('data'), place('absent/copy'))).toMatchObject({
    ok: false,
    error: { code: 'bad-argument', text: expect.stringContaining(place('absent/copy')) },
  });
  backUpDatabase(place('data'), place('copy'));
  await store.close();
  writeFileSync(place('cut'), readFileSync(place('copy')).subarray(0, 20_000));
  writeFileSync(place('empty'), '');
  writeFileSync(place('text'), 'hello\n');
  for (const name of ['cut', 'empty', 'text']) {
    const refused = await back(name, 'data');
    expect(refused, name).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
    expect(refused.ok ? '' : refused.error.text).toContain(`${place(name)} is damaged`);
  }
});

test('what root puts back belongs to whom the directory belongs to, who runs the service', async () => {
  const isRoot = process.getuid?.() === 0;
  const owner = isRoot ? 65_534 : (process.getuid?.() ?? 0);
  const store = open('data');
  await store.appendTimeline([anEntry('one')], T0);
  backUpDatabase(place('data'), place('copy'));
  await store.close();
  mkdirSync(place('theirs'), { mode: 0o700 });
  if (isRoot) chownSync(place('theirs'), owner, owner);
  for (const time of ['first', 'second']) {
    expect(await back('copy', 'theirs'), time).toMatchObject({ ok: true });
    await open('theirs').close();
  }
  const names = readdirSync(place('theirs'));
  expect(names.length).toBeGreaterThan(3);
  expect(names.filter((name) => statSync(join(place('theirs'), name)).uid !== owner)).toEqual([]);
});
