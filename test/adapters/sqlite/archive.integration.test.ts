/**
 * Tests archiving the oldest timeline entries to a file: what is moved, what stays, and that the hash chain verifies
 * across the archive and the database.
 */
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { verifyArchives } from '../../../src/adapters/sqlite/archive-audit.ts';
import { readArchive, type Archive } from '../../../src/adapters/sqlite/archive-file.ts';
import { openAudit } from '../../../src/adapters/sqlite/audit.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { requireClusterName, requireIncidentId, requireRunId } from '../../../src/domain/common/ids.ts';
import { ADDRESS, aDraft, anEntry, aRun, RUN_A, T0 } from '../../support/contract/store-fixtures.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { archiveCommand } from '../../../src/cli/records/archive-command.ts';
import { auditCommand } from '../../../src/cli/records/audit-command.ts';

const FIXTURE = fileURLToPath(new URL('../../fixtures/data/format-6', import.meta.url));
const DAY = 86_400_000;
const LATE = T0 + 500 * DAY;

let folder: TemporaryDirectory;
let openStores: SqliteStore[];
const file = (name: string): string => join(folder.path, name);
const archives = (): readonly string[] => (existsSync(file('archive')) ? readdirSync(file('archive')).toSorted() : []);

beforeEach(() => {
  folder = makeTemporaryDirectory();
  openStores = [];
});
afterEach(async () => {
  for (const store of openStores) await store.close();
  folder.remove();
});

function open(): SqliteStore {
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => LATE }, lockWaitMs: 0 });
  if (!opened.ok) throw new Error(opened.error.text);
  openStores.push(opened.value);
  return opened.value;
}

/** Archives everything that is older than the `before` timestamp. */
const archive = (store: SqliteStore, before: number) => store.archive({ before, due: before, now: before });

async function requireValidArchive(name: string): Promise<Archive> {
  const read = await readArchive(file(`archive/${name}`));
  if (read.kind !== 'whole') throw new Error(JSON.stringify(read));
  return read.archive;
}

async function verifyAllArchives(expected?: string) {
  const reader = openAudit(folder.path).value;
  try {
    return await verifyArchives(file('archive'), reader, expected);
  } finally {
    reader.close();
  }
}

async function endRun(store: SqliteStore, id: typeof RUN_A, at: number): Promise<void> {
  const entries = [anEntry(`ended ${id}`, { run: id, kind: 'run-ended' })];
  await store.changeState({ run: id, from: ['awaiting-approval'], to: 'aborted', at, explanation: null, entries });
}

describe('an old recovery', () => {
  beforeEach(() => {
    writeFileSync(file('lockstep.db'), gunzipSync(readFileSync(join(FIXTURE, 'lockstep.db.gz'))));
    copyFileSync(join(FIXTURE, 'timeline-head.json'), file('timeline-head.json'));
  });

  test('is archived with its run and incident, and the hash chain verifies across the archive and the database', async () => {
    const store = open();
    const entries = store.listTimeline({});
    const [run] = store.listRuns({});
    const [incident] = store.listIncidents({});
    const counts = store.countRuns();
    await store.changeIncident({
      incident: incident!.id,
      change: { kind: 'resolve', summary: null },
      attribution: { at: T0, by: 'a' },
    });
    const [resolved] = store.listIncidents({});
    const farFuture = Date.parse('2100-01-01');
    const outcome = await store.archive({ before: farFuture, due: farFuture, now: farFuture });
    const last = entries.length + 1;
    expect(outcome).toMatchObject({ kind: 'archived', archived: { first: 1, last } });
    const name = `timeline-1-${last}.jsonl.gz`;
    expect(archives()).toEqual([name]);
    const archived = await requireValidArchive(name);
    expect(archived.entries.slice(0, -1)).toEqual(entries);
    expect(archived).toMatchObject({ runs: [run], incidents: [resolved] });
    // The only remaining entry names the archive file.
    const [note, ...others] = store.listTimeline({});
    expect([note?.sequence, others]).toEqual([last + 1, []]);
    expect(note?.text).toContain(name);
    expect([store.listRuns({}), store.listIncidents({}), store.pendingCards()]).toEqual([[], [], 0]);
    expect(store.countRuns()).toEqual(counts);
    await store.close();
    const db = openDatabase(file('lockstep.db'));
    const metaKeys = db.prepare<[], string>('SELECT key FROM meta').pluck().all();
    db.close();
    expect(metaKeys.filter((key) => key.includes(run!.id))).toEqual([]);

    const reopened = open();
    expect(reopened.checkHead()).toEqual({ ok: true });
    expect(reopened.auditVerify()).toMatchObject({ ok: true, head: { sequence: last + 1 } });
    const expected = entries[3]!.hash;
    expect(await verifyAllArchives(expected)).toEqual({
      kind: 'whole',
      files: 1,
      hasExpected: true,
    });
  });
});

test('archives neither an active run nor any entry recorded after it began', async () => {
  const store = open();
  await store.appendTimeline([anEntry('one'), anEntry('two')], T0);
  await store.draftRun(aDraft());
  await store.appendTimeline([anEntry('four')], T0);
  expect(await archive(store, T0)).toMatchObject({ kind: 'archived', archived: { first: 1, last: 2 } });
  expect(await archive(store, T0)).toEqual({ kind: 'nothing' });
  expect(store.findRun(RUN_A)).toEqual(aRun());
  await endRun(store, RUN_A, T0 + DAY);
  expect(await archive(store, T0 + DAY - 1)).toEqual({ kind: 'nothing' });
  // The end of the run was recorded a day after its other entries.
  expect(await archive(store, T0 + 2 * DAY)).toMatchObject({ kind: 'archived', archived: { first: 3, last: 6 } });
  expect(store.findRun(RUN_A)).toBeNull();
  expect(store.auditVerify()).toMatchObject({ ok: true });
  expect(await verifyAllArchives()).toMatchObject({ kind: 'whole', files: 2 });
});

test('archives nothing before archiving is due', async () => {
  const store = open();
  await store.appendTimeline([anEntry('one')], T0);
  expect(await store.archive({ before: LATE, due: T0 - 1, now: LATE })).toEqual({ kind: 'nothing' });
  expect(archives()).toEqual([]);
});

/** Generates runs, incidents and notes for two clusters in random order, one event per day. */
test('never splits a run or an incident between the archive and the database, and keeps both valid', async () => {
  const step = fc.constantFrom('note', 'open', 'resolve', 'draft', 'end', 'correct');
  const day = fc.record({ step, cluster: fc.constantFrom('prod', 'other') });
  await fc.assert(
    fc.asyncProperty(fc.array(day, { minLength: 1, maxLength: 25 }), fc.nat(30), async (days, cutoff) => {
      for (const name of readdirSync(folder.path)) rmSync(file(name), { recursive: true });
      const store = open();
      for (const [index, { step: eventKind, cluster: clusterName }] of days.entries()) {
        const cluster = requireClusterName(clusterName);
        const at = T0 + index * DAY;
        const active = store.findActiveRun(cluster);
        const incident = store.findOpenIncident(cluster);
        if (eventKind === 'draft' && active === null) {
          const id = requireRunId(`r${String(index).padStart(6, '0')}`);
          await store.draftRun(
            aDraft(aRun({ id, cluster, createdAt: at }), { entries: [anEntry(id, { run: id, cluster })] }),
          );
        } else if (eventKind === 'end' && active !== null) {
          await endRun(store, active.id, at);
        } else if (eventKind === 'open' && incident === null) {
          const id = requireIncidentId(`i${String(index).padStart(6, '0')}`);
          const place = { platform: 'console', channel: 'here', thread: null } as const;
          const opened = { at, by: 'alice' };
          await store.openIncident({
            incident: { id, cluster, title: 'x', severity: 'minor', origin: 'person', place, opened },
            graceMs: 0,
            card: { id: `card-${id}`, address: ADDRESS },
          });
        } else if (eventKind === 'resolve' && incident !== null) {
          const moment = { at, by: 'alice' };
          await store.changeIncident({
            incident: incident.id,
            change: { kind: 'resolve', summary: null },
            attribution: moment,
          });
        } else {
          const corrects = eventKind === 'correct' && index > 3 ? { corrects: 2 } : {};
          await store.appendTimeline([anEntry(`day ${index}`, { cluster, ...corrects })], at);
        }
      }
      const before = {
        entries: store.listTimeline({}),
        runs: store.listRuns({}),
        incidents: store.listIncidents({}),
      };
      const outcome = await archive(store, T0 + cutoff * DAY);
      expect(store.auditVerify()).toMatchObject({ ok: true });
      expect(store.checkHead()).toEqual({ ok: true });
      const remaining = {
        entries: store.listTimeline({}),
        runs: store.listRuns({}),
        incidents: store.listIncidents({}),
      };
      if (outcome.kind !== 'archived') {
        expect(remaining).toEqual(before);
        await store.close();
        return;
      }
      const archivedData = await requireValidArchive(archives()[0]!);
      expect([...archivedData.entries, ...remaining.entries.slice(0, -1)]).toEqual(before.entries);
      expect(new Set([...archivedData.runs, ...remaining.runs])).toEqual(new Set(before.runs));
      expect(new Set([...archivedData.incidents, ...remaining.incidents])).toEqual(new Set(before.incidents));
      const ids = (entries: typeof remaining.entries) =>
        new Set(entries.flatMap(({ run, incident }) => [run, incident]));
      const splitIds = [...ids(archivedData.entries)].filter((id) => id !== null && ids(remaining.entries).has(id));
      expect(splitIds).toEqual([]);
      expect(archivedData.runs.every(({ endedAt }) => endedAt !== null && endedAt <= T0 + cutoff * DAY)).toBe(true);
      expect(archivedData.incidents.every(({ resolved }) => resolved !== null)).toBe(true);
      await store.close();
    }),
    { numRuns: 40 },
  );
});

describe('tampering with the timeline', () => {
  async function archived(): Promise<SqliteStore> {
    const store = open();
    await store.appendTimeline(
      ['one', 'two', 'three'].map((text) => anEntry(text)),
      T0,
    );
    await store.appendTimeline([anEntry('of yesterday')], LATE - DAY);
    await archive(store, T0 + DAY);
    return store;
  }

  test('refuses to archive a timeline with a modified entry', async () => {
    await open().appendTimeline(
      ['one', 'two', 'three'].map((text) => anEntry(text)),
      T0,
    );
    await openStores.pop()?.close();
    tamper(`UPDATE timeline SET text = 'changed' WHERE sequence = 2`);
    const store = open();
    expect(await archive(store, LATE)).toEqual({ kind: 'broken', sequence: 2 });
    expect([archives(), store.countTimeline({})]).toEqual([[], 3]);
  });

  test('detects a modified, truncated or missing archive file', async () => {
    await archived();
    const path = file('archive/timeline-1-3.jsonl.gz');
    const text = gunzipSync(readFileSync(path)).toString();
    writeFileSync(path, text.replace('two', 'too'));
    expect(await readArchive(path)).toMatchObject({ kind: 'unreadable' });
    writeFileSync(path, gzipSync(text.replace('two', 'too')));
    expect(await readArchive(path)).toEqual({ kind: 'changed', sequence: 2 });
    writeFileSync(path, gzipSync(text.split('\n').slice(0, -2).join('\n')));
    expect(await readArchive(path)).toEqual({ kind: 'changed', sequence: 3 });
    writeFileSync(path, gzipSync(text).subarray(0, -20));
    expect(await readArchive(path)).toMatchObject({ kind: 'unreadable' });
    rmSync(path);
    expect(await readArchive(path)).toMatchObject({ kind: 'unreadable' });
  });

  test('detects entries deleted after the archived range, even if the archive metadata was adjusted to match', async () => {
    await (await archived()).close();
    const audit = openAudit(folder.path);
    if (!audit.ok) throw new Error(audit.error.text);
    const [fourth] = audit.value.listTimeline({ limit: 2 });
    audit.value.close();
    tamper(`DELETE FROM timeline WHERE sequence = 4;
      UPDATE meta SET value = '{"sequence":4,"hash":"${fourth!.hash}"}' WHERE key = 'archived'`);
    expect(open().auditVerify()).toEqual({ ok: false, sequence: 5, reason: 'gap' });
  });

  test('keeps the timeline table append-only after archiving', async () => {
    await archived();
    const db = openDatabase(file('lockstep.db'));
    expect(() => db.exec('DELETE FROM timeline WHERE sequence = 4')).toThrow('append-only');
    db.close();
  });

  function tamper(sql: string): void {
    const db = openDatabase(file('lockstep.db'));
    db.exec(`DROP TRIGGER timeline_no_update; DROP TRIGGER timeline_no_delete; ${sql}`);
    db.close();
  }
});

describe('a modified archive', () => {
  beforeEach(() => {
    for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, 'write').mockReturnValue(true);
  });
  afterEach(() => vi.restoreAllMocks());

  /**
   * Creates two archives and returns the path of the older one, which contains a run. The newer archive records the
   * hash of the older one.
   */
  async function archiveTwice() {
    const store = open();
    await store.draftRun(aDraft());
    await endRun(store, RUN_A, T0);
    await archive(store, T0 + DAY);
    await archive(store, T0 + 2 * DAY);
    await store.close();
    expect(archives()).toHaveLength(2);
    return file(`archive/${archives()[0]}`);
  }

  function rewrite(path, change) {
    const lines = gunzipSync(readFileSync(path)).toString().trimEnd().split('\n');
    writeFileSync(path, gzipSync(`${change(lines).join('\n')}\n`));
  }

  test.each([
    [
      'a run was edited',
      (lines) => lines.map((line) => (line.startsWith('{"run"') ? line.replaceAll('alice', 'eve') : line)),
    ],
    ['a run was removed', (lines) => lines.filter((line) => !line.startsWith('{"run"'))],
  ])('fails the audit and cannot be exported when %s', async (_what, change) => {
    const path = await archiveTwice();
    const verify = () => auditCommand(['verify', '--data', folder.path]);
    expect([await verify(), await archiveCommand([path, 'everything'])]).toEqual([0, 0]);
    rewrite(path, change);
    expect([await verify(), await archiveCommand([path, 'everything'])]).toEqual([1, 1]);
  });

  test.each([
    '{"run":{}}',
    '{"incident":{"id":"i"}}',
    '{"entry":null}',
    'null',
    '{"format":"lockstep-archive","version":1}',
  ])('is rejected if it contains the incomplete record %s', async (line) => {
    const path = await archiveTwice();
    rewrite(path, (lines) => [...lines, line]);
    expect(await readArchive(path)).toEqual({ kind: 'unreadable', reason: 'malformed' });
  });

  test('is rejected as soon as a line exceeds the length limit, without reading the rest', async () => {
    const megabyte = gzipSync(Buffer.alloc(1 << 20, 'x'));
    writeFileSync(file('long.gz'), Buffer.concat(Array(4096).fill(megabyte)));
    expect(await readArchive(file('long.gz'))).toEqual({ kind: 'unreadable', reason: 'long-line' });
  });
});
