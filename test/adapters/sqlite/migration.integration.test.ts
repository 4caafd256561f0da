/**
 * Checks that a data directory of each database format is migrated without loss. Each fixture was written by a Lockstep
 * version with that format, after a recovery on a simulated cluster.
 *
 * When you add a format, add a fixture for the previous one: a data directory in which `lockstep console` ran a
 * recovery, with `lockstep.db` gzipped.
 */
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openAudit } from '../../../src/adapters/sqlite/audit.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { APPLICATION_ID, MIGRATIONS } from '../../../src/adapters/sqlite/migrations.ts';
import { openReadOnlyStore } from '../../../src/adapters/sqlite/read-only-store.ts';
import { restoreDatabase } from '../../../src/adapters/sqlite/restore.ts';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { loadRecord } from '../../../src/app/problems/stored-record.ts';
import { listBackups } from '../../../src/chat/views/backups.ts';
import { formatRunExplanation } from '../../../src/messages/runs/run.ts';
import { formatPlan, type PlanText } from '../../../src/messages/plans/index.ts';
import { formatStageTitle } from '../../../src/messages/plans/stages.ts';
import { formatStepNote } from '../../../src/messages/runs/step.ts';
import { computePlanDigest } from '../../../src/domain/plan/digest.ts';
import { ADDRESS, anEntry, T0 } from '../../support/contract/store-fixtures.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';
import { META_KEYS } from '../../../src/ports/meta-keys.ts';

const FIXTURES = fileURLToPath(new URL('../../fixtures/data', import.meta.url));

/** The downtime of the cluster in each fixture, in ms, as Lockstep 0.7.0 has computed it. */
const DOWNTIME_MS = {
  1: 0,
  2: 3607,
  3: 3748,
  4: 6886,
  5: 1762,
  6: 3137,
  7: 3965,
  8: 2985,
  9: 2984,
  10: 0,
  11: 46_070,
  12: 0,
  13: 0,
};

interface Head {
  readonly sequence: number;
  readonly hash: string;
}

let folder: TemporaryDirectory;
beforeEach(() => {
  folder = makeTemporaryDirectory();
});
afterEach(() => folder.remove());

/**
 * Unpacks the fixture for a database format into the test directory and returns the timeline head from its head file.
 */
function unpack(format: number): Head {
  const from = join(FIXTURES, `format-${format}`);
  writeFileSync(join(folder.path, 'lockstep.db'), gunzipSync(readFileSync(join(from, 'lockstep.db.gz'))));
  copyFileSync(join(from, 'timeline-head.json'), join(folder.path, 'timeline-head.json'));
  return JSON.parse(readFileSync(join(from, 'timeline-head.json'), 'utf8')) as Head;
}

function open(): SqliteStore {
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 }, lockWaitMs: 0 });
  if (!opened.ok) throw new Error(opened.error.text);
  return opened.value;
}

/** Reads every row of a table. If `columns` is null, all columns that the table currently has are read. */
function readTable(table: string, columns: readonly string[] | null): { columns: readonly string[]; rows: unknown } {
  const db = openDatabase(join(folder.path, 'lockstep.db'));
  const columnNames =
    columns ?? db.prepare<[string], string>('SELECT name FROM pragma_table_info(?)').pluck().all(table);
  const rows = db.prepare(`SELECT ${columnNames.join(', ')} FROM ${table} ORDER BY 1, 2`).all();
  db.close();
  return { columns: columnNames, rows };
}

test('has a fixture for every previous format', () => {
  const formats = readdirSync(FIXTURES).map((name) => Number(name.replace('format-', '')));
  for (let format = 1; format < MIGRATIONS.length; format += 1) expect(formats).toContain(format);
});

describe.each(readdirSync(FIXTURES).map((name) => Number(name.replace('format-', ''))))('format %i', (format) => {
  test('has the expected version and passes the audit before it is migrated', () => {
    const { sequence, hash } = unpack(format);
    const db = openDatabase(join(folder.path, 'lockstep.db'), { readonly: true });
    expect(db.pragma('user_version', { simple: true })).toBe(format);
    db.close();
    const audit = openAudit(folder.path);
    if (!audit.ok) throw new Error(audit.error.text);
    expect(audit.value.auditVerify({ expect: hash })).toEqual({ ok: true, head: { sequence, hash } });
    audit.value.close();
  });

  test('preserves every value in every row, apart from the converted monitoring state', async () => {
    unpack(format);
    const tables = ['run', 'step', 'approval', 'action', 'timeline', 'card', 'delivery'];
    const before = tables.map((table) => readTable(table, null));
    const readOtherMeta = () =>
      (readTable('meta', null).rows as { key: string }[]).filter(
        ({ key }) => !/^(?:findings|members|problems|watch):/.test(key) && key !== META_KEYS.reportRemindersAfter,
      );
    const meta = readOtherMeta();
    await open().close();
    expect(readOtherMeta()).toEqual(meta);
    expect(tables.map((table, at) => readTable(table, before[at]?.columns ?? null))).toEqual(before);
    const all = [...before.map(({ rows }) => rows), meta];
    expect(all.filter((rows) => Array.isArray(rows) && rows.length > 0).length).toBeGreaterThan(6);
  });

  test('exempts the incidents that were resolved before format 13 from the reminder of their report', async () => {
    unpack(format);
    const store = open();
    const resolved = store.listIncidents({}).flatMap((incident) => incident.resolved?.at ?? []);
    const exempt = format < 13 ? resolved : [];
    expect(Number(store.getMeta(META_KEYS.reportRemindersAfter))).toBe(Math.max(0, ...exempt));
    await store.close();
  });

  test('preserves the problems and the downtime, whether it is read, restored or opened', async () => {
    unpack(format);
    const read = async (store) => loadRecord(store, 'rehearsal' as never).record;
    const reader = openReadOnlyStore(folder.path, { nowMs: () => T0 });
    if (!reader.ok) throw new Error(reader.error.text);
    const record = await read(reader.value);
    await reader.value.close();
    expect(record.problems.length > 0 || record.allClear !== null).toBe(true);
    const outages = record.periods.filter(({ health }) => health === 'unhealthy');
    expect(outages.reduce((sum, { from, to }) => sum + to - from, 0)).toBe(DOWNTIME_MS[format]);

    const [from, dataDir] = [join(folder.path, 'lockstep.db'), join(folder.path, 'restored')];
    const restored = await restoreDatabase({ from, dataDir, command: 'test', nowMs: T0, prepare: read });
    expect(restored).toMatchObject({ ok: true, value: { prepared: record } });
    const store = open();
    expect(await read(store)).toEqual(record);
    await store.close();
  });

  test('preserves the note of each step and lists the backups', async () => {
    unpack(format);
    const columns = ['run', 'id', 'member', 'note', ...(format < 6 ? [] : ['says'])];
    const stored = readTable('step', columns).rows as { note: string | null; says?: string | null }[];
    // From format 6 on, a step's note is stored as structured message params in the `says` column.
    const before = stored.map(({ says, ...step }) =>
      says == null ? step : { ...step, note: formatStepNote(JSON.parse(says), SNAP_LXD) },
    );
    const store = open();
    const runs = store.listRuns({});
    const notes = runs.flatMap((run) => run.steps.map(({ id, member, note }) => ({ run: run.id, id, member, note })));
    const formatted = notes.map(({ note, ...step }) => ({
      ...step,
      note: note === null ? null : formatStepNote(note, SNAP_LXD),
    }));
    expect(formatted).toHaveLength(before.length);
    expect(formatted).toEqual(expect.arrayContaining(before));
    expect(listBackups(runs[0]!, null).map(({ member, restorable }) => [member, restorable])).toEqual([
      ['m1', false],
      ['m2', false],
      ['m3', false],
    ]);
    await store.close();
  });

  test('preserves the text of the plan and its digest, so that existing approvals stay valid', async () => {
    unpack(format);
    const [stored] = readTable('run', ['id', 'plan']).rows as readonly { plan: string }[];
    const storedPlan = JSON.parse(stored!.plan) as Omit<PlanText, 'around'> & {
      around?: readonly string[];
      stages: readonly { title: string }[];
    };
    const store = open();
    const [run] = store.listRuns({ limit: 1 });
    const { plan, compiled } = run!;
    expect(computePlanDigest(plan, compiled)).toBe(run!.digest);
    const formatted = formatPlan(plan);
    const titles = plan.stages.map((stage) => formatStageTitle(plan, stage, SNAP_LXD));
    const { outage, instances, irreversible, rollback, warnings, around = [] } = format < 6 ? storedPlan : formatted;
    expect(formatted).toEqual({ outage, instances, irreversible, rollback, warnings, around });
    const texts = [outage, instances, rollback, ...warnings, ...titles];
    expect(texts.filter((text) => typeof text !== 'string' || text === '' || text.includes('undefined'))).toEqual([]);
    if (format < 6) expect(titles).toEqual(storedPlan.stages.map(({ title }) => title));
    await store.close();
  });

  test('loads the recovery run, continues the hash chain and can add cards to existing threads', async () => {
    const { sequence, hash } = unpack(format);
    const store = open();
    expect(store.checkHead()).toEqual({ ok: true });
    const [run] = store.listRuns({ limit: 5 });
    expect(run).toMatchObject({ state: 'succeeded', requestedBy: 'console:alice' });
    await store.appendTimeline([anEntry('of now', { since: T0 - 1 })], T0);
    expect(store.auditVerify({ expect: hash })).toMatchObject({ ok: true, head: { sequence: sequence + 1 } });
    const root = store.listCards({ kind: 'run', run: run!.id })[0]!;
    const subject = { kind: 'timeline-entry', sequence: sequence + 1 } as const;
    await store.addCard({ id: 'new', subject, address: ADDRESS, parent: root.id });
    await expect(store.addCard({ id: 'lost', subject, address: ADDRESS, parent: 'nobody' })).rejects.toThrow();
    await store.close();
  });
});

test('retries cards that format 3 had abandoned if they are still relevant', async () => {
  const path = join(folder.path, 'lockstep.db');
  const db = openDatabase(path);
  for (const step of MIGRATIONS.slice(0, 3)) db.exec(step);
  db.pragma(`application_id = ${APPLICATION_ID}`);
  db.pragma('user_version = 3');
  const incident = db.prepare(
    `INSERT INTO incident (id, cluster, title, severity, state, origin, platform, channel, opened_at, opened_by, reopens)
      VALUES (?, ?, 'Out of step', 'major', ?, 'watch', 'slack', 'C1', ${T0}, 'lockstep', 0)`,
  );
  incident.run('iopen00', 'prod', 'open');
  incident.run('iover00', 'lab', 'resolved');
  const card = db.prepare(
    `INSERT INTO card (id, subject_incident, platform, channel, external_id, revision, delivered_revision, attempts, not_before,
      gone_because) VALUES (?, ?, 'slack', 'C1', ?, 3, ?, 4, 9, ?)`,
  );
  const INVITE = 'The bot is not in the channel. Invite it there: /invite @lockstep';
  card.run('never posted', 'iopen00', null, 0, INVITE);
  card.run('stale words', 'iover00', '1.1', 2, 'Slack refuses it: update_failed.');
  card.run('deleted', 'iopen00', '1.2', 2, 'The message was deleted.');
  card.run(
    'deleted there',
    'iopen00',
    '1.3',
    2,
    'The message was deleted in Discord: type the command again for a new card.',
  );
  card.run('old news', 'iover00', null, 0, INVITE);
  db.close();
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 }, lockWaitMs: 0 });
  if (!opened.ok) throw new Error(opened.error.text);
  const due = opened.value.dueCards(T0);
  expect(due.map(({ id, attempts }) => [id, attempts])).toEqual([
    ['never posted', 0],
    ['stale words', 0],
  ]);
  await opened.value.close();
});

test('preserves the reason and the next step of a run that an older format left paused or rejected', async () => {
  unpack(5);
  const db = openDatabase(join(folder.path, 'lockstep.db'));
  const explanationText = 'Writing failed on m1: exit code 7. Next: /lxd abort r1';
  db.prepare(`UPDATE run SET state = 'paused', explanation = ? WHERE state = 'succeeded'`).run(explanationText);
  db.close();
  const store = open();
  const [paused, rejected] = store.listRuns({});
  expect([paused!.state, formatRunExplanation(paused!, SNAP_LXD)]).toEqual(['paused', explanationText]);
  expect(paused!.explanation?.at(-1)).toEqual({ code: 'way-text', text: '/lxd abort r1' });
  expect(rejected).toMatchObject({
    state: 'rejected',
    explanation: [{ code: 'reason', text: 'not before the back-up' }],
  });
  await store.close();
});

test('preserves who manually marked a step as done in format 4', async () => {
  unpack(4);
  const db = openDatabase(join(folder.path, 'lockstep.db'));
  const { run, id } = db.prepare<[], { run: string; id: string }>('SELECT run, id FROM step LIMIT 1').get()!;
  db.prepare(`UPDATE step SET note = 'taken as done by console:bob (OS user root)' WHERE run = ? AND id = ?`).run(
    run,
    id,
  );
  db.close();
  const store = open();
  const steps = store.findRun(run as never)!.steps;
  for (const step of steps) expect(step.takenBy).toBe(step.id === id ? 'console:bob (OS user root)' : undefined);
  expect(steps.some((step) => step.id !== id)).toBe(true);
  await store.close();
});

test.for([
  ['done bytes=10 consistent=yes', { code: 'answer', status: 'done', values: { bytes: '10', consistent: 'yes' } }],
  ...['done', 'Looked: done', 'exit code 7', 'the database could not be packed (reason=tar)'].map((text) => [
    text,
    { code: 'text', text },
  ]),
])(
  "parses a step's text only if it is a member's response, and never the reason for a rejection: %s",
  async ([note, expected]) => {
    unpack(5);
    const db = openDatabase(join(folder.path, 'lockstep.db'));
    const reason = 'Not today. Next: ask me tomorrow';
    db.prepare('UPDATE step SET note = ?').run(note);
    db.prepare(`UPDATE run SET explanation = ? WHERE state = 'rejected'`).run(reason);
    db.close();
    const store = open();
    const [succeeded, rejected] = store.listRuns({});
    expect(succeeded!.steps[0]!.note).toEqual(expected);
    expect(rejected!.explanation).toEqual([{ code: 'reason', text: reason }]);
    await store.close();
  },
);
