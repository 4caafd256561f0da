/**
 * Data directories of each format, as the Lockstep of that time left them after a recovery on a rehearsal cluster, are taken along
 * whole. A new format needs the one before it here: a directory in which `lockstep console` ran a recovery, `lockstep.db` packed.
 */
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openAudit } from '../../../src/adapters/sqlite/audit.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { APPLICATION_ID, MIGRATIONS } from '../../../src/adapters/sqlite/migrations.ts';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { listBackups } from '../../../src/chat/views/backups.ts';
import { formatRunExplanation } from '../../../src/messages/runs/run.ts';
import { formatPlan, type PlanText } from '../../../src/messages/plans/index.ts';
import { formatStageTitle } from '../../../src/messages/plans/stages.ts';
import { formatStepNote } from '../../../src/messages/runs/step.ts';
import { computePlanDigest } from '../../../src/domain/plan/digest.ts';
import { ADDRESS, anEntry, T0 } from '../../contract/store-fixtures.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/temporary-directory.ts';

const FIXTURES = fileURLToPath(new URL('../../fixtures/data', import.meta.url));

interface Head {
  readonly sequence: number;
  readonly hash: string;
}

let folder: TemporaryDirectory;
beforeEach(() => {
  folder = makeTemporaryDirectory();
});
afterEach(() => folder.remove());

/** The head that was noted beside the database. */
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

/** Every value of the columns that the table had then. */
function contentOf(table: string, columns: readonly string[] | null): { columns: readonly string[]; rows: unknown } {
  const db = openDatabase(join(folder.path, 'lockstep.db'));
  const known = columns ?? db.prepare<[string], string>('SELECT name FROM pragma_table_info(?)').pluck().all(table);
  const rows = db.prepare(`SELECT ${known.join(', ')} FROM ${table} ORDER BY 1, 2`).all();
  db.close();
  return { columns: known, rows };
}

test('every format up to the one before this has a directory', () => {
  const formats = readdirSync(FIXTURES).map((name) => Number(name.replace('format-', '')));
  for (let format = 1; format < MIGRATIONS.length; format += 1) expect(formats).toContain(format);
});

describe.each(readdirSync(FIXTURES).map((name) => Number(name.replace('format-', ''))))('format %i', (format) => {
  test('is what its name says, and is proven as it is, before any process has brought it up to date', () => {
    const { sequence, hash } = unpack(format);
    const db = openDatabase(join(folder.path, 'lockstep.db'), { readonly: true });
    expect(db.pragma('user_version', { simple: true })).toBe(format);
    db.close();
    const audit = openAudit(folder.path);
    if (!audit.ok) throw new Error(audit.error.text);
    expect(audit.value.auditVerify({ expect: hash })).toEqual({ ok: true, head: { sequence, hash } });
    audit.value.close();
  });

  test('keeps every value of every row', async () => {
    unpack(format);
    const tables = ['run', 'step', 'approval', 'action', 'timeline', 'card', 'delivery', 'meta'];
    const before = tables.map((table) => contentOf(table, null));
    await open().close();
    expect(tables.map((table, at) => contentOf(table, before[at]?.columns ?? null))).toEqual(before);
    expect(before.filter(({ rows }) => Array.isArray(rows) && rows.length > 0).length).toBeGreaterThan(6);
  });

  test('says of each step what it said then, and where the back-ups are', async () => {
    unpack(format);
    const columns = ['run', 'id', 'member', 'note', ...(format < 6 ? [] : ['says'])];
    const stored = contentOf('step', columns).rows as { note: string | null; says?: string | null }[];
    // From the sixth format on, what it says is kept as values.
    const before = stored.map(({ says, ...step }) =>
      says == null ? step : { ...step, note: formatStepNote(JSON.parse(says)) },
    );
    const store = open();
    const runs = await store.listRuns({});
    const notes = runs.flatMap((run) => run.steps.map(({ id, member, note }) => ({ run: run.id, id, member, note })));
    const words = notes.map(({ note, ...step }) => ({ ...step, note: note === null ? null : formatStepNote(note) }));
    expect(words).toHaveLength(before.length);
    expect(words).toEqual(expect.arrayContaining(before));
    expect(listBackups(runs[0]!, null).map(({ member, restorable }) => [member, restorable])).toEqual([
      ['m1', false],
      ['m2', false],
      ['m3', false],
    ]);
    await store.close();
  });

  test('says of its plan what it said then, and an approval of it counts as before', async () => {
    unpack(format);
    const [stored] = contentOf('run', ['id', 'plan']).rows as readonly { plan: string }[];
    const then = JSON.parse(stored!.plan) as Omit<PlanText, 'around'> & {
      around?: readonly string[];
      stages: readonly { title: string }[];
    };
    const store = open();
    const [run] = await store.listRuns({ limit: 1 });
    const { plan, compiled } = run!;
    expect(computePlanDigest(plan, compiled)).toBe(run!.digest);
    const words = formatPlan(plan);
    const titles = plan.stages.map((stage) => formatStageTitle(plan, stage));
    const { outage, instances, irreversible, rollback, warnings, around = [] } = format < 6 ? then : words;
    expect(words).toEqual({ outage, instances, irreversible, rollback, warnings, around });
    const texts = [outage, instances, rollback, ...warnings, ...titles];
    expect(texts.filter((text) => typeof text !== 'string' || text === '' || text.includes('undefined'))).toEqual([]);
    if (format < 6) expect(titles).toEqual(then.stages.map(({ title }) => title));
    await store.close();
  });

  test('shows its recovery, goes on with its chain, and keeps its cards in their threads', async () => {
    const { sequence, hash } = unpack(format);
    const store = open();
    expect(store.checkHead()).toEqual({ ok: true });
    const [run] = await store.listRuns({ limit: 5 });
    expect(run).toMatchObject({ state: 'succeeded', requestedBy: 'console:alice' });
    await store.appendTimeline([anEntry('of now', { since: T0 - 1 })], T0);
    expect(store.auditVerify({ expect: hash })).toMatchObject({ ok: true, head: { sequence: sequence + 1 } });
    const root = (await store.listCards({ kind: 'run', run: run!.id }))[0]!;
    const subject = { kind: 'timeline-entry', sequence: sequence + 1 } as const;
    await store.addCard({ id: 'new', subject, address: ADDRESS, parent: root.id });
    await expect(store.addCard({ id: 'lost', subject, address: ADDRESS, parent: 'nobody' })).rejects.toThrow();
    await store.close();
  });
});

test('cards that the third format gave up have their chance where there is still something to say', async () => {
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
  const due = await opened.value.dueCards(T0);
  expect(due.map(({ id, attempts }) => [id, attempts])).toEqual([
    ['never posted', 0],
    ['stale words', 0],
  ]);
  await opened.value.close();
});

test('a run that an older format left paused or rejected says why, and what to do next', async () => {
  unpack(5);
  const db = openDatabase(join(folder.path, 'lockstep.db'));
  const why = 'Writing failed on m1: exit code 7. Next: /lxd abort r1';
  db.prepare(`UPDATE run SET state = 'paused', explanation = ? WHERE state = 'succeeded'`).run(why);
  db.close();
  const store = open();
  const [paused, rejected] = await store.listRuns({});
  expect([paused!.state, formatRunExplanation(paused!)]).toEqual(['paused', why]);
  expect(paused!.explanation?.at(-1)).toEqual({ code: 'way-text', text: '/lxd abort r1' });
  expect(rejected).toMatchObject({
    state: 'rejected',
    explanation: [{ code: 'reason', text: 'not before the back-up' }],
  });
  await store.close();
});

test('what the fourth format took as done on a person’s word still says on whose', async () => {
  unpack(4);
  const db = openDatabase(join(folder.path, 'lockstep.db'));
  const { run, id } = db.prepare<[], { run: string; id: string }>('SELECT run, id FROM step LIMIT 1').get()!;
  db.prepare(`UPDATE step SET note = 'taken as done by console:bob (OS user root)' WHERE run = ? AND id = ?`).run(
    run,
    id,
  );
  db.close();
  const store = open();
  const steps = (await store.findRun(run as never))!.steps;
  for (const step of steps) expect(step.takenBy).toBe(step.id === id ? 'console:bob (OS user root)' : undefined);
  expect(steps.some((step) => step.id !== id)).toBe(true);
  await store.close();
});
