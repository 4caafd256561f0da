import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { openAudit } from '../../../src/adapters/sqlite/audit.ts';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { computeEntryHash, GENESIS_HASH } from '../../../src/domain/timeline/timeline-chain.ts';
import { anEntry, T0 } from '../../support/contract/store-fixtures.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

let folder: TemporaryDirectory;
let openStores: SqliteStore[];
const file = (name: string): string => join(folder.path, name);

beforeEach(async () => {
  folder = makeTemporaryDirectory();
  openStores = [];
  await withStore((store) =>
    store.appendTimeline(
      ['one', 'two', 'three', 'four'].map((text) => anEntry(text)),
      T0,
    ),
  );
});
afterEach(async () => {
  for (const store of openStores) await store.close();
  folder.remove();
});

function open(): SqliteStore {
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 } });
  if (!opened.ok) throw new Error(opened.error.text);
  openStores.push(opened.value);
  return opened.value;
}

async function withStore<T>(work: (store: SqliteStore) => T | Promise<T>): Promise<T> {
  const store = open();
  const value = await work(store);
  await store.close();
  return value;
}

/** Runs SQL as anyone with the database file and sqlite3 could, after dropping the append-only triggers. */
function tamper(sql: string): void {
  const db = openDatabase(file('lockstep.db'));
  db.exec(`DROP TRIGGER timeline_no_update; DROP TRIGGER timeline_no_delete; ${sql}`);
  db.close();
}

/** Both ways of verifying must come to the same verdict. */
const runAudit = () =>
  withStore(async (store) => {
    const audit = store.auditVerify();
    expect(await store.auditVerifyInBackground()).toEqual(audit);
    return { audit, head: store.checkHead() };
  });

describe('the hash chain', () => {
  test('verifies after normal use and accepts any of its own hashes as the expected hash', async () => {
    await withStore(async (store) => {
      const entries = store.listTimeline({});
      for (const { hash } of entries) {
        expect(store.auditVerify({ expect: hash })).toEqual({ ok: true, head: store.timelineHead() });
      }
      expect(store.auditVerify({ expect: 'f'.repeat(64) })).toEqual({ ok: false, sequence: 0, reason: 'head' });
    });
  });

  test('is protected by triggers against updates and deletes', () => {
    const db = openDatabase(file('lockstep.db'));
    expect(() => db.exec(`UPDATE timeline SET text = 'x' WHERE sequence = 1`)).toThrow('append-only');
    expect(() => db.exec('DELETE FROM timeline WHERE sequence = 4')).toThrow('append-only');
    db.close();
  });

  test.each([
    ['a changed text', `UPDATE timeline SET text = 'changed' WHERE sequence = 2`, 2, 'hash'],
    ['a changed time', 'UPDATE timeline SET happened_at = happened_at + 1 WHERE sequence = 3', 3, 'hash'],
    ['a removed entry', 'DELETE FROM timeline WHERE sequence = 2', 2, 'gap'],
    ['a removed first entry', 'DELETE FROM timeline WHERE sequence = 1', 1, 'gap'],
    [
      'a changed link to the previous entry',
      `UPDATE timeline SET previous_hash = '${GENESIS_HASH}' WHERE sequence = 3`,
      3,
      'previous-hash',
    ],
  ])('detects %s and reports the affected entry', async (_what, sql, sequence, reason) => {
    tamper(sql);
    expect((await runAudit()).audit).toEqual({ ok: false, sequence, reason });
  });

  test('detects an index that lacks an entry', async () => {
    const db = openDatabase(file('lockstep.db')).unsafeMode();
    db.exec(`PRAGMA writable_schema = ON;
      UPDATE sqlite_schema SET sql = replace(sql, '(happened_at)', '(sequence)') WHERE name = 'timeline_by_time'`);
    db.close();
    expect((await runAudit()).audit).toEqual({ ok: false, sequence: 0, reason: 'damaged' });
  });

  test('is verified in the background as it was at the start, while the store appends and archives', async () => {
    const store = open();
    const entries = Array.from({ length: 2_000 }, () => anEntry('more'));
    await store.appendTimeline(entries, T0);
    const head = store.timelineHead();
    const verdict = store.auditVerifyInBackground();
    expect(store.auditVerifyInBackground()).toBe(verdict);
    await store.appendTimeline([anEntry('late')], T0);
    expect(await store.archive({ before: T0, due: T0, now: T0 })).toMatchObject({ kind: 'archived' });
    expect(await verdict).toEqual({ ok: true, head });
  });

  test('passes verification if it was rewritten consistently, but does not match the recorded head', async () => {
    const entries = await withStore((store) => store.listTimeline({}));
    const recordedHash = entries.at(-1)!.hash;
    let previous = GENESIS_HASH;
    const sql = entries.map((entry) => {
      const forged = { ...entry, text: `forged ${entry.text}` };
      const hash = computeEntryHash(previous, forged);
      const set = `text = '${forged.text}', previous_hash = '${previous}', hash = '${hash}'`;
      previous = hash;
      return `UPDATE timeline SET ${set} WHERE sequence = ${entry.sequence};`;
    });
    tamper(sql.join('\n'));
    const { audit, head } = await runAudit();
    expect(audit.ok).toBe(true);
    expect(head).toMatchObject({ ok: false, problem: { code: 'data-corrupt' } });
    expect(await withStore((store) => store.auditVerify({ expect: recordedHash }))).toEqual({
      ok: false,
      sequence: 0,
      reason: 'head',
    });
  });
});

describe('the head file', () => {
  test('records the last entry after each append', async () => {
    await withStore(async (store) => {
      for (const text of ['a', 'b']) {
        await store.appendTimeline([anEntry(text)], T0);
        expect(JSON.parse(readFileSync(file('timeline-head.json'), 'utf8'))).toEqual(store.timelineHead());
      }
    });
  });

  test('detects a truncated timeline and keeps reporting it until the mismatch file is removed', async () => {
    tamper('DELETE FROM timeline WHERE sequence >= 3');
    const first = await runAudit();
    expect(first.audit.ok).toBe(true);
    expect(first.head).toMatchObject({ ok: false });
    expect(first.head.ok ? '' : first.head.problem.text).toContain(
      'entry 4 was recorded, but the database ends at entry 2',
    );
    await withStore((store) =>
      store.appendTimeline(
        [3, 4, 5, 6].map((n) => anEntry(`again ${n}`)),
        T0,
      ),
    );
    expect((await runAudit()).head.ok).toBe(false);
    rmSync(file('timeline-head-lost.json'));
    expect((await runAudit()).head.ok).toBe(true);
  });

  test('detects that the database was replaced with an older copy', async () => {
    copyFileSync(file('lockstep.db'), file('older'));
    await withStore((store) => store.appendTimeline([anEntry('five')], T0));
    copyFileSync(file('older'), file('lockstep.db'));
    const { head } = await runAudit();
    expect(head.ok ? '' : head.problem.text).toContain('ends at entry 4');
  });

  test('detects that the database was replaced with a different, longer timeline', async () => {
    const other = makeTemporaryDirectory();
    const opened = openStore({ dataDir: other.path, command: 'test', clock: { nowMs: () => T0 } });
    if (!opened.ok) throw new Error(opened.error.text);
    await opened.value.appendTimeline(
      Array.from({ length: 9 }, () => anEntry('other')),
      T0,
    );
    await opened.value.close();
    copyFileSync(join(other.path, 'lockstep.db'), file('lockstep.db'));
    other.remove();
    const { head } = await runAudit();
    expect(head.ok ? '' : head.problem.text).toContain('hash of entry 4 differs');
  });

  test('detects a deleted database', async () => {
    rmSync(file('lockstep.db'));
    const { head } = await runAudit();
    expect(head.ok ? '' : head.problem.text).toContain('ends at entry 0');
  });

  test.each([
    ['missing', () => rmSync(file('timeline-head.json')), 'was missing although the database contained 4 entries'],
    ['unreadable', () => writeFileSync(file('timeline-head.json'), '{"seq'), 'could not be read'],
  ])('is reported if it is %s', async (_what, corrupt, text) => {
    corrupt();
    const { head } = await runAudit();
    expect(head.ok ? '' : head.problem.text).toContain(text);
  });

  test('may lag by one commit, as it does after a crash between the commit and the file write', async () => {
    const lagging = readFileSync(file('timeline-head.json'));
    await withStore((store) => store.appendTimeline([anEntry('five')], T0));
    writeFileSync(file('timeline-head.json'), lagging);
    expect((await runAudit()).head).toEqual({ ok: true });
    expect(existsSync(file('timeline-head-lost.json'))).toBe(false);
  });
});

describe('a read-only audit', () => {
  test('sees the entries that a running process commits', async () => {
    const store = open();
    await store.appendTimeline([anEntry('five')], T0);
    const audit = openAudit(folder.path);
    if (!audit.ok) throw new Error(audit.error.text);
    expect(audit.value.auditVerify()).toMatchObject({ ok: true, head: { sequence: 5 } });
    expect(audit.value.checkHead()).toEqual({ ok: true });
    expect(audit.value.listTimeline({ limit: 1 }).map((entry) => entry.text)).toEqual(['five']);
    await store.appendTimeline([anEntry('six')], T0);
    expect(audit.value.auditVerify()).toMatchObject({ ok: true, head: { sequence: 6 } });
    audit.value.close();
  });

  test.each([
    ['a truncated timeline', () => tamper('DELETE FROM timeline WHERE sequence = 4'), 'the database ends at entry 3'],
    ['an empty database', () => tamper('DELETE FROM timeline'), 'the database ends at entry 0'],
    ['a missing head file', () => rmSync(file('timeline-head.json')), 'timeline-head.json was missing'],
    ['a corrupt head file', () => writeFileSync(file('timeline-head.json'), 'x'), 'could not be read'],
  ])('detects %s before any process opens the store, without writing a mismatch file', (_what, corrupt, text) => {
    corrupt();
    const audit = openAudit(folder.path);
    if (!audit.ok) throw new Error(audit.error.text);
    const head = audit.value.checkHead();
    expect(head.ok ? '' : head.problem.text).toContain(text);
    audit.value.close();
    expect(existsSync(file('timeline-head-lost.json'))).toBe(false);
  });

  test('accepts a head file that lags by one commit', async () => {
    const lagging = readFileSync(file('timeline-head.json'));
    await withStore((store) => store.appendTimeline([anEntry('five')], T0));
    writeFileSync(file('timeline-head.json'), lagging);
    const audit = openAudit(folder.path);
    if (!audit.ok) throw new Error(audit.error.text);
    expect(audit.value.checkHead()).toEqual({ ok: true });
    audit.value.close();
  });

  test('returns an error for a directory without a database', () => {
    expect(openAudit(file('none'))).toMatchObject({ ok: false, error: { code: 'bad-argument' } });
  });
});
