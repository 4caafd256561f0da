/** Another process holds the database's write lock, as a backup does: commits wait, and nothing else in this process does. */
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = makeTemporaryDirectory();
let store: SqliteStore;
afterEach(async () => {
  await store.close();
  directory.remove();
});

test('a commit waits for the lock without standing still, and is refused in words when it lasts', async () => {
  const opened = openStore({ dataDir: directory.path, command: 'test', clock: { nowMs: () => 1 } });
  if (!opened.ok) throw new Error(opened.error.text);
  store = opened.value;
  const other = openDatabase(join(directory.path, 'lockstep.db'));
  other.exec('BEGIN IMMEDIATE');
  let turns = 0;
  const beat = setInterval(() => (turns += 1), 20);
  const waiting = store.setMeta('a', '1');
  await sleep(1_000);
  expect(await store.getMeta('a')).toBeNull();
  other.exec('COMMIT');
  await waiting;
  expect(await store.getMeta('a')).toBe('1');
  other.exec('BEGIN IMMEDIATE');
  await expect(store.setMeta('a', '2')).rejects.toMatchObject({ problem: { code: 'data-busy' } });
  other.exec('ROLLBACK');
  other.close();
  clearInterval(beat);
  // Standing still inside of SQLite left one turn for each five seconds.
  expect(turns).toBeGreaterThan(20);
  expect(await store.getMeta('a')).toBe('1');
});
