/** Another process holds the database's write lock, as a backup does: commits wait, and nothing else in this process does. */
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openDatabase, type Database } from '../../../src/adapters/sqlite/driver.ts';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

let directory: ReturnType<typeof makeTemporaryDirectory>;
let store: SqliteStore;
let other: Database;

beforeEach(() => {
  directory = makeTemporaryDirectory();
  const opened = openStore({ dataDir: directory.path, command: 'test', clock: { nowMs: () => 1 } });
  if (!opened.ok) throw new Error(opened.error.text);
  store = opened.value;
  other = openDatabase(join(directory.path, 'lockstep.db'));
  other.exec('BEGIN IMMEDIATE');
});

afterEach(async () => {
  other.close();
  await store.close();
  directory.remove();
});

test('a commit waits for the lock without standing still', async () => {
  // Standing still inside of SQLite, it would be refused before this process comes to give the lock back.
  const waiting = store.setMeta('a', '1');
  await sleep(200);
  expect(await store.getMeta('a')).toBeNull();
  other.exec('COMMIT');
  await waiting;
  expect(await store.getMeta('a')).toBe('1');
});

test('it is refused in words when the lock lasts', { tags: 'long' }, async () => {
  let turns = 0;
  const beat = setInterval(() => (turns += 1), 20);
  await expect(store.setMeta('a', '2')).rejects.toMatchObject({ problem: { code: 'data-busy' } });
  clearInterval(beat);
  other.exec('ROLLBACK');
  expect(turns).toBeGreaterThan(20);
  expect(await store.getMeta('a')).toBeNull();
});
