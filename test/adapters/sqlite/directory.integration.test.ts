import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openStore, type OpenStoreOptions, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { anEntry, T0 } from '../../support/contract/store-fixtures.ts';
import { startStoreProcess, type StoreProcess } from '../../support/sqlite/start-store-process.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

let folder: TemporaryDirectory;
const started: StoreProcess[] = [];

beforeEach(() => {
  folder = makeTemporaryDirectory();
});
afterEach(async () => {
  await Promise.all(started.splice(0).map((process) => process.kill()));
  folder.remove();
});

function start(
  word: string,
  options: { readonly lockWaitMs?: number; readonly unprivileged?: boolean } = {},
): StoreProcess {
  const process = startStoreProcess({ word, dataDir: folder.path, ...options });
  started.push(process);
  return process;
}

function open(changes: Partial<OpenStoreOptions> = {}): ReturnType<typeof openStore> {
  return openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 }, lockWaitMs: 0, ...changes });
}

function requireOpen(changes: Partial<OpenStoreOptions> = {}): SqliteStore {
  const opened = open(changes);
  if (!opened.ok) throw new Error(opened.error.text);
  return opened.value;
}

// Each test starts several Node.js processes in sequence, which alone can take 30 seconds on an overloaded machine.
describe('the data directory lock', { timeout: 90_000 }, () => {
  test('tells a second process which process holds the lock and what to do', async () => {
    const holder = start('hold');
    const { pid } = await holder.until((event) => event.kind === 'opened');
    const refused = await start('touch').until((event) => event.kind === 'refused');
    expect(refused.problem?.code).toBe('data-in-use');
    expect(refused.problem?.text).toContain(`process ${pid}`);
    expect(refused.problem?.text).toContain('store-process hold');
    expect(refused.problem?.text).toContain(new Date(T0).toISOString());
    expect(refused.problem?.next).toContain(`kill ${pid}`);
    expect(refused.problem?.next).toContain('--data');
  });

  test('is released immediately when its owner is killed', async () => {
    const holder = start('hold');
    await holder.until((event) => event.kind === 'opened');
    expect(open().ok).toBe(false);
    await holder.kill();
    expect(existsSync(join(folder.path, 'holder.json'))).toBe(true);
    await requireOpen().close();
    expect(existsSync(join(folder.path, 'holder.json'))).toBe(false);
  });

  test('lets processes take turns, each continuing the timeline of the previous one', async () => {
    for (let turn = 1; turn <= 3; turn += 1) {
      expect(await start('touch').ended()).toEqual({ code: 0, signal: null });
      const store = requireOpen();
      expect(store.timelineHead()?.sequence).toBe(turn);
      await store.close();
    }
  });

  test('serializes processes that start at the same time', async () => {
    const all = [1, 2, 3, 4].map(() => start('touch', { lockWaitMs: 20_000 }));
    const exits = await Promise.all(all.map((process) => process.ended()));
    expect(exits.map((end) => end.code)).toEqual([0, 0, 0, 0]);
    const store = requireOpen();
    expect(store.timelineHead()?.sequence).toBe(4);
    expect(store.auditVerify().ok).toBe(true);
    await store.close();
  });

  test('refuses a second open in the same process without releasing the lock', async () => {
    const store = requireOpen();
    expect(open()).toMatchObject({ ok: false, error: { code: 'data-in-use' } });
    const refused = await start('touch').until((event) => event.kind === 'refused');
    expect(refused.problem?.text).toContain(`process ${process.pid}`);
    await store.appendTimeline([anEntry('still ours')], T0);
    await store.close();
  });

  test('is held for the life of the process, even after the store is garbage collected', async () => {
    await start('hold').until((event) => event.kind === 'collected');
    expect(open()).toMatchObject({ ok: false, error: { code: 'data-in-use' } });
  });

  test('still refuses a second process when the owner file is unreadable', async () => {
    const holder = start('hold');
    await holder.until((event) => event.kind === 'opened');
    writeFileSync(join(folder.path, 'holder.json'), '{"pid":');
    const opened = open();
    expect(opened.ok ? '' : opened.error.text).toContain('in use by another process');
  });

  test('is released when opening the store fails', async () => {
    writeFileSync(join(folder.path, 'lockstep.db'), 'no database at all, but long enough to look like one'.repeat(20));
    expect(open()).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
    expect(open()).toMatchObject({ ok: false, error: { code: 'data-corrupt' } });
  });
});

describe('file permissions', () => {
  test('creates a new directory with mode 0700 and its files with mode 0600', async () => {
    const dataDir = join(folder.path, 'new', 'data');
    const store = requireOpen({ dataDir });
    await store.appendTimeline([anEntry('x')], T0);
    expect(statSync(dataDir).mode & 0o777).toBe(0o700);
    const names = readdirSync(dataDir);
    expect(names).toEqual(
      expect.arrayContaining(['holder.json', 'lock.db', 'lockstep.db', 'lockstep.db-wal', 'timeline-head.json']),
    );
    for (const name of names) expect(statSync(join(dataDir, name)).mode & 0o777, name).toBe(0o600);
    await store.close();
  });

  test('restricts an empty directory to its owner, but keeps the mode of a directory that contains other files', async () => {
    const empty = join(folder.path, 'empty');
    mkdirSync(empty);
    chmodSync(empty, 0o755);
    await requireOpen({ dataDir: empty }).close();
    expect(statSync(empty).mode & 0o777).toBe(0o700);
    const shared = join(folder.path, 'shared');
    mkdirSync(shared);
    writeFileSync(join(shared, 'theirs'), '');
    chmodSync(shared, 0o755);
    await requireOpen({ dataDir: shared }).close();
    expect(statSync(shared).mode & 0o777).toBe(0o755);
  });

  test('restricts a world-readable database to its owner', async () => {
    await requireOpen().close();
    chmodSync(join(folder.path, 'lockstep.db'), 0o644);
    await requireOpen().close();
    expect(statSync(join(folder.path, 'lockstep.db')).mode & 0o777).toBe(0o600);
  });

  test('reports an unwritable directory to an unprivileged user', async () => {
    chmodSync(folder.path, 0o555);
    const refused = await start('touch', { unprivileged: true }).until((event) => event.kind !== 'opened');
    expect(refused.problem?.code).toBe('data-unwritable');
    expect(refused.problem?.text).toContain(folder.path);
    expect(refused.problem?.next).toContain('--data');
  });

  test('reports an unwritable database file to an unprivileged user', async () => {
    await requireOpen().close();
    for (const name of readdirSync(folder.path)) chmodSync(join(folder.path, name), 0o444);
    chmodSync(folder.path, 0o555);
    const refused = await start('touch', { unprivileged: true }).until((event) => event.kind !== 'opened');
    expect(refused.problem?.code).toBe('data-unwritable');
  });

  test('returns an error when the data directory is a file', () => {
    const dataDir = join(folder.path, 'file');
    writeFileSync(dataDir, '');
    expect(open({ dataDir })).toMatchObject({ ok: false, error: { code: 'data-unwritable' } });
    expect(open({ dataDir: join(dataDir, 'below') })).toMatchObject({ ok: false, error: { code: 'data-unwritable' } });
    expect(readFileSync(dataDir, 'utf8')).toBe('');
  });
});
