/**
 * Tests the output and exit code of `lockstep audit verify` on a tampered timeline. The changes cover every column of
 * an entry and arbitrary bytes of the database file.
 */
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openDatabase, type Database } from '../../../src/adapters/sqlite/driver.ts';
import { openAudit } from '../../../src/adapters/sqlite/audit.ts';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { auditCommand } from '../../../src/cli/records/audit-command.ts';
import { requireIncidentId } from '../../../src/domain/common/ids.ts';
import type { NewTimelineEntry } from '../../../src/domain/timeline/timeline.ts';
import { anEntry, M1, M2, PROD, RUN_A, T0 } from '../../support/contract/store-fixtures.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { propertyRuns } from '../../support/runner/sampling.ts';

const INCIDENT = requireIncidentId('iaaaaaa');
/** Together with the incident opened in the setup, these entries fill every column of the timeline table. */
const ENTRIES: readonly NewTimelineEntry[] = [
  anEntry('m1 waits', { kind: 'member-state', state: 'waiting', member: M1, since: T0 - 9 }),
  anEntry('the table holds 402', { kind: 'finding-appeared', finding: 'stale-counter', members: [M1, M2] }),
  anEntry('quoted \uFFFD', {
    evidence: 'it\nwas \uFFFDme',
    author: 'dora \uFFFD',
    link: 'https://chat.example/1',
    run: RUN_A,
  }),
  anEntry('it was not', {
    corrects: 3,
    incident: INCIDENT,
    says: [{ code: 'text', text: 'it was \uFFFDnot' }, { code: 'warning' }],
  }),
];

let folder: TemporaryDirectory;
const file = (name: string): string => join(folder.path, name);

beforeEach(async () => {
  folder = makeTemporaryDirectory();
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 } });
  if (!opened.ok) throw new Error(opened.error.text);
  await opened.value.appendTimeline(ENTRIES, T0);
  await opened.value.openIncident({
    incident: {
      id: INCIDENT,
      cluster: PROD,
      title: 'no member responds',
      severity: 'critical',
      origin: 'person',
      place: { platform: 'console', channel: 'here', thread: null },
      opened: { at: T0, by: 'alice' },
    },
    graceMs: 0,
    card: null,
  });
  await opened.value.close();
});
afterEach(() => {
  vi.restoreAllMocks();
  folder.remove();
});

interface CommandResult {
  readonly code: number;
  readonly output: string;
}

async function verify(...options: readonly string[]): Promise<CommandResult> {
  const output: string[] = [];
  const capture = (text: string | Uint8Array): boolean => output.push(String(text)) > 0;
  vi.spyOn(process.stdout, 'write').mockImplementation(capture);
  vi.spyOn(process.stderr, 'write').mockImplementation(capture);
  try {
    return { code: await auditCommand(['verify', '--data', folder.path, ...options]), output: output.join('') };
  } finally {
    vi.restoreAllMocks();
  }
}

/** Modifies the database directly, after dropping the triggers that keep the timeline append-only. */
function tamper(work: (db: Database) => void): void {
  const db = openDatabase(file('lockstep.db'));
  db.exec('DROP TRIGGER timeline_no_update; DROP TRIGGER timeline_no_delete; PRAGMA ignore_check_constraints = ON');
  work(db);
  db.close();
}

const COLUMNS = [
  'happened_at',
  'recorded_at',
  'kind',
  'cluster',
  'run',
  'incident',
  'member',
  'actor',
  'text',
  'evidence',
  'previous_hash',
  'hash',
  'since',
  'corrects',
  'state',
  'finding',
  'members',
  'author',
  'link',
  'includes',
  'says',
];

function columnsOf(db: Database): readonly string[] {
  return db
    .prepare<[], { name: string }>("SELECT name FROM pragma_table_info('timeline')")
    .all()
    .map(({ name }) => name);
}

describe('lockstep audit verify', () => {
  test('reports an intact chain with its length and last hash, and exits with 0', async () => {
    const { code, output } = await verify();
    expect(output).toMatch(/^.*chain is intact: 5 entries, last hash [0-9a-f]{64}\.\n$/);
    expect(code).toBe(0);
    const [head = ''] = /[0-9a-f]{64}/.exec(output) ?? [];
    expect(await verify('--expect', head)).toEqual({ code: 0, output });
    const other = await verify('--expect', 'f'.repeat(64));
    expect(other).toEqual({ code: 1, output: expect.stringContaining('does not contain the expected hash') });
  });

  test('is tested with a value in every column of the timeline table', () => {
    tamper((db) => {
      expect(columnsOf(db).toSorted()).toEqual(['sequence', ...COLUMNS].toSorted());
      for (const column of COLUMNS) {
        const sql = `SELECT count(*) AS n FROM timeline WHERE ${column} IS NOT NULL`;
        expect(db.prepare<[], { n: number }>(sql).get()?.n, column).toBeGreaterThan(0);
      }
    });
  });

  test('names the entry in which any byte of any column was changed', {
    timeout: 60_000,
  }, async () => {
    const original = readFileSync(file('lockstep.db'));
    const change = fc.record({
      column: fc.constantFrom(...COLUMNS),
      sequence: fc.integer({ min: 1, max: 5 }),
      at: fc.nat(),
      to: fc.integer({ min: 0, max: 255 }),
    });
    await fc.assert(
      fc.asyncProperty(change, async ({ column, sequence, at, to }) => {
        writeFileSync(file('lockstep.db'), original);
        let isChanged = false;
        tamper((db) => {
          const sql = `SELECT typeof(${column}) AS type, CAST(${column} AS BLOB) AS bytes FROM timeline WHERE sequence = ?`;
          const cell = db.prepare<[number], { type: string; bytes: Buffer | null }>(sql).get(sequence);
          const bytes = Buffer.from(cell?.bytes ?? []);
          const set = (expression: string, value: unknown): void => {
            db.prepare(`UPDATE timeline SET ${column} = ${expression} WHERE sequence = ?`).run(value, sequence);
          };
          if (cell?.bytes == null || bytes.length === 0) {
            const isNumber = /_at$|^since$|^corrects$/.test(column);
            set('?', isNumber ? to : String(to));
            isChanged = true;
            return;
          }
          const index = at % bytes.length;
          isChanged = bytes[index] !== to;
          bytes[index] = to;
          if (cell.type === 'text') set('CAST(? AS TEXT)', bytes);
          else {
            const number = /^-?\d{1,15}$/.test(bytes.toString()) ? Number(bytes.toString()) : to;
            isChanged = number !== Number(Buffer.from(cell.bytes).toString());
            set('?', number);
          }
        });
        const { code, output } = await verify();
        expect(code).toBe(isChanged ? 1 : 0);
        if (isChanged) expect(output).toContain(`chain is broken at entry ${sequence}`);
      }),
      { numRuns: propertyRuns(120) },
    );
  });

  test.each([1, 2, 3, 4])('names entry %i if it was deleted', async (sequence) => {
    tamper((db) => db.exec(`DELETE FROM timeline WHERE sequence = ${sequence}`));
    expect(await verify()).toEqual({
      code: 1,
      output: expect.stringMatching(`^.*chain is broken: entry ${sequence} is missing.*\n$`),
    });
  });

  test('names the first of two swapped entries', async () => {
    tamper((db) =>
      db.exec(`UPDATE timeline SET sequence = -1 WHERE sequence = 2; UPDATE timeline SET sequence = 2 WHERE sequence = 4;
        UPDATE timeline SET sequence = 4 WHERE sequence = -1`),
    );
    expect(await verify()).toEqual({ code: 1, output: expect.stringContaining('broken at entry 2') });
  });

  test('names the first inserted entry', async () => {
    tamper((db) => {
      const names = columnsOf(db).filter((name) => name !== 'sequence');
      db.exec(
        'UPDATE timeline SET sequence = -sequence WHERE sequence > 2; UPDATE timeline SET sequence = 1 - sequence WHERE sequence < 0',
      );
      db.exec(
        `INSERT INTO timeline (sequence, ${names.join()}) SELECT 3, ${names.join()} FROM timeline WHERE sequence = 2`,
      );
    });
    expect(await verify()).toEqual({ code: 1, output: expect.stringContaining('broken at entry 3') });
  });

  test('detects deleted entries at the end by using the head file, and reports how many are missing', async () => {
    tamper((db) => db.exec('DELETE FROM timeline WHERE sequence > 3'));
    const { code, output } = await verify();
    expect(code).toBe(1);
    expect(output).toContain('chain is intact: 3 entries');
    expect(output).toMatch(/entry 5 was recorded.*ends at entry 3 .*truncated.*older copy/);
    expect(output).toMatch(/Next: .*latest export.*audit verify --expect/);
  });

  test('detects an older copy of the database, both before and after Lockstep has opened it', async () => {
    copyFileSync(file('lockstep.db'), file('older'));
    const open = () => openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 } });
    const later = open();
    if (!later.ok) throw new Error(later.error.text);
    await later.value.appendTimeline([anEntry('later')], T0);
    await later.value.close();
    copyFileSync(file('older'), file('lockstep.db'));
    const before = await verify();
    expect(before).toEqual({ code: 1, output: expect.stringContaining('the database ends at entry 5') });
    const again = open();
    if (!again.ok) throw new Error(again.error.text);
    await again.value.close();
    expect(await verify()).toEqual({ code: 1, output: expect.stringContaining('the database ends at entry 5') });
  });

  test('reports both a broken chain and a mismatched head', async () => {
    tamper((db) =>
      db.exec("DELETE FROM timeline WHERE sequence = 5; UPDATE timeline SET text = 'x' WHERE sequence = 2"),
    );
    const { code, output } = await verify();
    expect(code).toBe(1);
    expect(output).toContain('broken at entry 2');
    expect(output).toContain('the database ends at entry 4');
  });

  test('detects a replaced database and head file only with --expect', async () => {
    const savedHash = /[0-9a-f]{64}/.exec((await verify()).output)?.[0] ?? '';
    for (const name of ['lockstep.db', 'timeline-head.json']) rmSync(file(name));
    const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 } });
    if (!opened.ok) throw new Error(opened.error.text);
    await opened.value.appendTimeline([anEntry('all was well')], T0);
    await opened.value.close();
    expect((await verify()).code).toBe(0);
    expect((await verify('--expect', savedHash)).code).toBe(1);
  });

  test('detects a change to any byte of the file, unless every timeline query still returns the same result', {
    timeout: 120_000,
  }, async () => {
    const original = readFileSync(file('lockstep.db'));
    const lists = (): unknown => {
      const audit = openAudit(folder.path);
      if (!audit.ok) return audit.error.code;
      const { value: reader } = audit;
      const queries = [{}, { cluster: PROD }, { run: RUN_A }, { incident: INCIDENT }];
      try {
        return queries.map((query) => reader.listTimeline(query));
      } finally {
        reader.close();
      }
    };
    const before = lists();
    await fc.assert(
      fc.asyncProperty(fc.nat({ max: original.length - 1 }), fc.integer({ min: 1, max: 255 }), async (at, by) => {
        const bytes = Buffer.from(original);
        bytes[at] = (bytes[at] ?? 0) ^ by;
        writeFileSync(file('lockstep.db'), bytes);
        const { code, output } = await verify();
        if (code === 0) expect({ at, lists: lists() }).toEqual({ at, lists: before });
        else expect({ at, code, output }).toEqual({ at, code: 1, output: expect.stringMatching(/broken|corrupt/) });
      }),
      { numRuns: propertyRuns(120) },
    );
  });
});

test('corruption outside the timeline table also fails the audit', async () => {
  const database = openDatabase(file('lockstep.db'));
  const page = database.prepare("SELECT rootpage FROM sqlite_schema WHERE name = 'step'").pluck().get();
  database.close();
  writeFileSync(file('lockstep.db'), readFileSync(file('lockstep.db')).fill(0, (page - 1) * 4096, page * 4096));
  expect((await verify()).code).toBe(1);
});
