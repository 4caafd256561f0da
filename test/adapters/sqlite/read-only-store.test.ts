/** Reading a data directory without its lock: beside a writer, after it has exited, and in every older format. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { openReadOnlyStore } from '../../../src/adapters/sqlite/read-only-store.ts';
import type { Problem } from '../../../src/domain/common/problem.ts';
import type { Result } from '../../../src/domain/common/result.ts';
import type { Store } from '../../../src/ports/store.ts';
import { aDraft, anEntry, aRun, RUN_A, T0 } from '../../support/contract/store-fixtures.ts';
import { hashDirectory } from '../../support/system/directory-contents.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

const FIXTURES = fileURLToPath(new URL('../../fixtures/data', import.meta.url));

let folder: TemporaryDirectory;
beforeEach(() => {
  folder = makeTemporaryDirectory();
});
afterEach(() => folder.remove());

function requireOpen(opened: Result<Store, Problem>): Store {
  if (!opened.ok) throw new Error(opened.error.text);
  onTestFinished(() => opened.value.close());
  return opened.value;
}

const openWriter = (): Store =>
  requireOpen(openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 }, lockWaitMs: 0 }));
const openReader = (now = T0): Store => requireOpen(openReadOnlyStore(folder.path, { nowMs: () => now }));

test('readers see what a running writer commits, and cannot write', async () => {
  const writer = openWriter();
  const readers = [openReader(), openReader()];
  await writer.appendTimeline([anEntry('after the readers opened')], T0);
  for (const reader of readers) {
    expect(reader.listTimeline({})).toMatchObject([{ text: 'after the readers opened' }]);
    await expect(reader.setMeta('key', 'value')).rejects.toThrow();
  }
  expect(writer.getMeta('key')).toBeNull();
});

test('reading a closed database creates and changes no file, and does not keep a writer out', async () => {
  const writer = openWriter();
  await writer.setMeta('key', 'value');
  await writer.close();
  const before = hashDirectory(folder.path);
  const reader = openReader();
  expect(reader.getMeta('key')).toBe('value');
  await expect(reader.setMeta('key', 'other')).rejects.toThrow();
  expect(hashDirectory(folder.path)).toEqual(before);
  expect(openWriter().getMeta('key')).toBe('value');
});

test.each(readdirSync(FIXTURES))('a database of %s is read without being migrated', async (format) => {
  writeFileSync(join(folder.path, 'lockstep.db'), gunzipSync(readFileSync(join(FIXTURES, format, 'lockstep.db.gz'))));
  const before = hashDirectory(folder.path);
  const reader = openReader();
  const read = [reader.listRuns({}), reader.listTimeline({})];
  expect(hashDirectory(folder.path)).toEqual(before);
  const migrated = openWriter();
  expect(read[0]).not.toEqual([]);
  expect(read).toEqual([migrated.listRuns({}), migrated.listTimeline({})]);
});

test('an overdue approval request is shown as expired, but its expiry is not recorded', async () => {
  const writer = openWriter();
  await writer.draftRun(aDraft(aRun({ state: 'awaiting-approval' })));
  const { expiresAt } = aRun();
  expect(openReader(expiresAt - 1).findRun(RUN_A)).toMatchObject({ state: 'awaiting-approval' });
  const late = openReader(expiresAt);
  expect(await late.expireRuns(expiresAt)).toEqual([]);
  expect(late.listRuns({})).toMatchObject([{ state: 'expired' }]);
  expect(late.listRuns({ states: ['awaiting-approval'] })).toEqual([]);
  expect(writer.findRun(RUN_A)).toMatchObject({ state: 'awaiting-approval' });
});

test('an empty database file has no records', async () => {
  writeFileSync(join(folder.path, 'lockstep.db'), '');
  expect(openReader().listRuns({})).toEqual([]);
});

test('a newer or corrupt database is refused', async () => {
  const path = join(folder.path, 'lockstep.db');
  await openWriter().close();
  const raw = openDatabase(path);
  raw.pragma('user_version = 999');
  raw.close();
  expect(openReadOnlyStore(folder.path, { nowMs: () => T0 })).toMatchObject({ error: { code: 'data-newer' } });
  writeFileSync(path, 'not a database'.repeat(100));
  expect(openReadOnlyStore(folder.path, { nowMs: () => T0 })).toMatchObject({ error: { code: 'data-corrupt' } });
});
