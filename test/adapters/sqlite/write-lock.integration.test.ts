/**
 * Tests the store while another connection holds the database's write lock, as a backup tool does. Commits must wait
 * without blocking the event loop.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openDatabase, type Database } from '../../../src/adapters/sqlite/driver.ts';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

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

test('waits for the write lock without blocking the event loop', async () => {
  // If the commit blocked inside SQLite, it would time out before this process could release the lock.
  const waiting = store.setMeta('a', '1');
  await sleep(200);
  expect(store.getMeta('a')).toBeNull();
  other.exec('COMMIT');
  await waiting;
  expect(store.getMeta('a')).toBe('1');
});

test('fails with data-busy when the lock is held for too long', async () => {
  let ticks = 0;
  const ticker = setInterval(() => (ticks += 1), 20);
  await expect(store.setMeta('a', '2')).rejects.toMatchObject({ problem: { code: 'data-busy' } });
  clearInterval(ticker);
  other.exec('ROLLBACK');
  expect(ticks).toBeGreaterThan(20);
  expect(store.getMeta('a')).toBeNull();
});
