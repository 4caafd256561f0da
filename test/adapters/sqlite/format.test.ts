import { copyFileSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openDatabase, type Database } from '../../../src/adapters/sqlite/driver.ts';
import { openStore, type OpenStoreOptions, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import type { Problem } from '../../../src/domain/common/problem.ts';
import { StoreError } from '../../../src/ports/store.ts';
import { aDraft, anEntry, aRun, OTHER, RUN_A, RUN_B, T0 } from '../../support/contract/store-fixtures.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

let folder: TemporaryDirectory;
let database: string;
let openStores: SqliteStore[];

beforeEach(() => {
  folder = makeTemporaryDirectory();
  database = join(folder.path, 'lockstep.db');
  openStores = [];
});
afterEach(async () => {
  for (const store of openStores) await store.close();
  folder.remove();
});

function open(changes: Partial<OpenStoreOptions> = {}): ReturnType<typeof openStore> {
  return openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 }, lockWaitMs: 0, ...changes });
}

function requireOpen(changes: Partial<OpenStoreOptions> = {}): SqliteStore {
  const opened = open(changes);
  if (!opened.ok) throw new Error(opened.error.text);
  openStores.push(opened.value);
  return opened.value;
}

function requireProblem(): Problem {
  const opened = open();
  if (opened.ok) throw new Error('expected the store to fail to open');
  return opened.error;
}

function withRawDatabase<T>(work: (db: Database) => T): T {
  const db = openDatabase(database);
  try {
    return work(db);
  } finally {
    db.close();
  }
}

/** Writes enough pages that corruption in the middle of the file hits table data. */
async function fill(store: SqliteStore): Promise<void> {
  await store.appendTimeline(
    Array.from({ length: 200 }, (_, n) => anEntry(`${n} ${'x'.repeat(500)}`)),
    T0,
  );
}

describe('the database format', () => {
  test('creates a database with STRICT tables, WAL mode and a recorded version', async () => {
    const store = requireOpen({ codeVersion: '1.2.3' });
    expect(store.getMeta('lockstep-version')).toBe('1.2.3');
    await store.close();
    withRawDatabase((db) => {
      expect(db.pragma('user_version', { simple: true })).toBe(14);
      expect(db.pragma('journal_mode', { simple: true })).toBe('wal');
      const tables = db.prepare(
        `SELECT name, strict FROM pragma_table_list WHERE schema = 'main' AND name NOT LIKE 'sqlite_%'`,
      );
      expect(tables.all().length).toBeGreaterThanOrEqual(8);
      expect(tables.all()).not.toContainEqual(expect.objectContaining({ strict: 0 }));
    });
  });

  test('preserves the data when the database is reopened', async () => {
    const first = requireOpen();
    await first.draftRun(aDraft());
    await first.close();
    const second = requireOpen();
    expect(second.findRun(RUN_A)).toEqual(aRun());
  });

  test('refuses a database from a newer Lockstep, names both formats and leaves the file unchanged', async () => {
    await requireOpen({ codeVersion: '9.8.7' }).close();
    withRawDatabase((db) => db.pragma('user_version = 15'));
    const before = readFileSync(database);
    const problem = requireProblem();
    expect(problem.code).toBe('data-newer');
    expect(problem.text).toContain('schema version 15');
    expect(problem.text).toContain('9.8.7');
    expect(problem.text).toContain('up to 14');
    expect(problem.next).toContain('Use Lockstep 9.8.7');
    expect(readFileSync(database).equals(before)).toBe(true);
  });

  test('refuses a database from another program and leaves the file unchanged', () => {
    withRawDatabase((db) => db.exec('CREATE TABLE theirs (a)'));
    const before = readFileSync(database);
    expect(requireProblem()).toMatchObject({ code: 'data-corrupt' });
    expect(readFileSync(database).equals(before)).toBe(true);
  });
});

describe('a corrupt database', () => {
  test.each([
    ['text in place of a database', () => writeFileSync(database, 'not a database '.repeat(500))],
    ['the header overwritten', () => overwrite(0, 100)],
    ['pages overwritten in the middle', () => overwrite(4096 * 6, 4096 * 12)],
    ['the second half cut off', () => truncateSync(database, 4096 * 9)],
  ])('is refused with a hint about backups: %s', async (_what, damage) => {
    const store = requireOpen();
    await fill(store);
    await store.close();
    damage();
    const problem = requireProblem();
    expect(problem.code).toBe('data-corrupt');
    expect(problem.next).toContain('backup');
  });

  function overwrite(from: number, to: number): void {
    const bytes = readFileSync(database);
    bytes.fill(0xa5, from, to);
    writeFileSync(database, bytes);
  }
});

describe('a full disk', () => {
  test('returns an error when the database cannot be created', () => {
    const opened = open({ maxPageCount: 3 });
    expect(opened).toMatchObject({ ok: false, error: { code: 'data-full' } });
  });

  test('rolls back the failed change, keeps existing data and works again once space is available', async () => {
    const before = requireOpen();
    await before.draftRun(aDraft());
    await before.close();
    const pages = statSync(database).size / 4096;
    const store = requireOpen({ maxPageCount: pages + 1 });
    const head = store.timelineHead();
    const huge = aDraft(aRun({ id: RUN_B, cluster: OTHER }), { entries: [anEntry('x'.repeat(100_000))] });
    const failure = await store.draftRun(huge).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(StoreError);
    expect(failure).toMatchObject({ problem: { code: 'data-full' } });
    expect(store.findRun(RUN_B)).toBeNull();
    expect(store.timelineHead()).toEqual(head);
    expect(store.findRun(RUN_A)).toEqual(aRun());
    await store.close();
    const withSpace = requireOpen();
    expect((await withSpace.draftRun(huge)).ok).toBe(true);
    expect(withSpace.auditVerify().ok).toBe(true);
    expect(withSpace.checkHead()).toEqual({ ok: true });
  });
});

describe('a closed store', () => {
  test('rejects writes', async () => {
    const store = requireOpen();
    await store.close();
    await expect(store.appendTimeline([anEntry('x')], T0)).rejects.toThrow();
  });

  test('leaves a single database file that can be copied', async () => {
    const store = requireOpen();
    await store.draftRun(aDraft());
    await store.close();
    const copy = makeTemporaryDirectory();
    try {
      copyFileSync(database, join(copy.path, 'lockstep.db'));
      const opened = openStore({ dataDir: copy.path, command: 'test', clock: { nowMs: () => T0 } });
      if (!opened.ok) throw new Error(opened.error.text);
      expect(opened.value.findRun(RUN_A)).toEqual(aRun());
      await opened.value.close();
    } finally {
      copy.remove();
    }
  });
});
