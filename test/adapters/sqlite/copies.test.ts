import { chownSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { copyOut, putBack } from '../../../src/adapters/sqlite/copies.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { standStill } from '../../../src/app/run/restored.ts';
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
  putBack({ from: place(from), dataDir: place(name), command: 'test', nowMs: T0 });

test('a copy is made while the store is written, and holds what was there at that moment', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  const copied = copyOut(place('data'), place('copy'));
  expect(copied).toMatchObject({ ok: true, value: { ok: true, head: { sequence: 2 } } });
  await store.appendTimeline([anEntry('three')], T0);
  await store.close();
  expect(statSync(place('copy')).mode & 0o777).toBe(0o600);
  expect(readdirSync(folder.path).toSorted()).toEqual(['copy', 'data']);

  expect(back('copy', 'data')).toMatchObject({ ok: true });
  const restored = open('data');
  expect((await restored.listTimeline({})).map(({ text }) => text)).toEqual(['one', 'two']);
  expect(restored.checkHead()).toEqual({ ok: true });
  await restored.close();
});

test('the write-ahead log of a killed process is set aside with its database, and not written into the copy', async () => {
  const store = open('other');
  await store.appendTimeline([anEntry('good')], T0);
  copyOut(place('other'), place('copy'));
  await store.close();
  const killed = startStoreProcess({ word: 'race', dataDir: place('data') });
  await killed.until((event) => event.kind === 'committed');
  await killed.kill();
  expect(existsSync(join(place('data'), 'lockstep.db-wal'))).toBe(true);

  const replaced = back('copy', 'data');
  const aside = replaced.ok ? replaced.value.aside : null;
  expect(readdirSync(aside ?? '')).toEqual(expect.arrayContaining(['lockstep.db', 'lockstep.db-wal']));
  const restored = open('data');
  expect((await restored.listTimeline({})).map(({ text }) => text)).toEqual(['good']);
  expect(restored.auditVerify().ok).toBe(true);
  await restored.close();
});

test('what was under way in a copy is stopped, and says why', async () => {
  const store = open('data');
  const runs = [aRun({ id: 'raaaaaa', cluster: 'a' }), aRun({ id: 'rbbbbbb', cluster: 'b' })];
  for (const run of runs) {
    await store.draftRun(aDraft(run));
    const record = anApproval('console:bob');
    await store.decide({ run: run.id, record, required: 1, entries: [], tokenHash: `of ${run.id}` });
  }
  const change = { run: 'raaaaaa', from: ['approved'], to: 'running', at: T0, explanation: null, entries: [] } as const;
  await store.changeState(change);
  expect(await standStill(store, T0)).toEqual(['raaaaaa', 'rbbbbbb']);
  for (const [id, state] of [['raaaaaa', 'paused'] as const, ['rbbbbbb', 'stale'] as const]) {
    const run = await store.findRun(id);
    expect([run?.state, whyOf(run)]).toEqual([state, expect.stringContaining('put back from an earlier copy')]);
  }
  await store.close();
});

test('refused, and nothing is touched: a directory in use, a file that is there, another program’s, one whose chain was changed', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  copyOut(place('data'), place('copy'));
  expect(copyOut(place('data'), place('copy'))).toMatchObject({ ok: false, error: { code: 'bad-argument' } });
  expect(back('copy', 'data')).toMatchObject({ ok: false, error: { code: 'data-in-use' } });
  await store.close();

  writeFileSync(place('foreign'), 'not a database at all, but long enough to look like one'.repeat(20));
  expect(back('foreign', 'data')).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
  expect(back('absent', 'data')).toMatchObject({ ok: false, error: { code: 'bad-argument' } });
  const changed = openDatabase(place('copy'));
  changed.exec("DROP TRIGGER IF EXISTS timeline_no_update; UPDATE timeline SET text = 'other' WHERE sequence = 1");
  changed.close();
  expect(back('copy', 'data')).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
  const untouched = open('data');
  expect(await untouched.listTimeline({})).toHaveLength(2);
  await untouched.close();
});

test('what is wrong with the file is said of the file, and not of the data', async () => {
  const store = open('data');
  await store.appendTimeline([anEntry('one')], T0);
  expect(copyOut(place('data'), place('absent/copy'))).toMatchObject({
    ok: false,
    error: { code: 'bad-argument', text: expect.stringContaining(place('absent/copy')) },
  });
  copyOut(place('data'), place('copy'));
  await store.close();
  writeFileSync(place('cut'), readFileSync(place('copy')).subarray(0, 20_000));
  writeFileSync(place('empty'), '');
  writeFileSync(place('text'), 'hello\n');
  for (const name of ['cut', 'empty', 'text']) {
    const refused = back(name, 'data');
    expect(refused, name).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
    expect(refused.ok ? '' : refused.error.text).toContain(`${place(name)} is damaged`);
  }
});

test('what root puts back belongs to whom the directory belongs to, who runs the service', async () => {
  const isRoot = process.getuid?.() === 0;
  const owner = isRoot ? 65_534 : (process.getuid?.() ?? 0);
  const store = open('data');
  await store.appendTimeline([anEntry('one')], T0);
  copyOut(place('data'), place('copy'));
  await store.close();
  mkdirSync(place('theirs'), { mode: 0o700 });
  if (isRoot) chownSync(place('theirs'), owner, owner);
  for (const time of ['first', 'second']) {
    expect(back('copy', 'theirs'), time).toMatchObject({ ok: true });
    await open('theirs').close();
  }
  const names = readdirSync(place('theirs'));
  expect(names.length).toBeGreaterThan(3);
  expect(names.filter((name) => statSync(join(place('theirs'), name)).uid !== owner)).toEqual([]);
});
