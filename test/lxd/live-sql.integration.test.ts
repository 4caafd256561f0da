import { afterAll, describe, expect, test } from 'vitest';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { buildStepCall } from '../../src/lxd/compile.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { listStepSql } from '../../src/lxd/step-sql.ts';
import { startApiThread } from '../support/member/api-thread.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { describeEachPackaging, runPostconditionCheck, RUN, runStep } from '../support/member/step-members.ts';

/**
 * A fake LXD SQL endpoint. Like LXD, it runs one statement per transaction and returns rows for a SELECT or else the
 * affected row count. The flag file `lost` drops the response to a write.
 */
const api = startApiThread(({ root, argv, fs, database }) => {
  if (!argv.includes('-d')) return { out: fs.existsSync(`${root}/not-ready`) ? '503' : '200' };
  const data = JSON.parse(argv[argv.indexOf('-d') + 1]);
  if (data.database !== 'global') throw new Error(data.database);
  fs.appendFileSync(`${root}/queries`, `${data.query}\n`);
  const statement = database.prepare(data.query);
  const result = statement.reader
    ? { type: 'select', rows: statement.raw().all(), rows_affected: 0 }
    : { type: 'exec', rows: null, rows_affected: statement.run().changes };
  if (!statement.reader && fs.existsSync(`${root}/lost`)) return { code: 52 };
  return { out: JSON.stringify({ type: 'sync', metadata: { Results: [result] } }) };
});
afterAll(() => api.close());

const RUN_SQL: Extract<StepParams, { kind: 'run-sql' }> = {
  kind: 'run-sql',
  run: RUN,
  statements: [
    { target: 402, schema: 73, rowIds: [1, 2], oldCounts: [387], lifetimeS: 30 },
    { target: 387, schema: 73, rowIds: [3], oldCounts: [402, 433], lifetimeS: 30 },
  ],
};

function readCounts(root: FakeMemberRoot): readonly number[] {
  const database = openDatabase(root.at('global.db'));
  const counts = database.prepare<[], number>('SELECT api_extensions FROM nodes ORDER BY id').pluck().all();
  database.close();
  return counts;
}

function readUpdates(root: FakeMemberRoot): readonly string[] {
  return root.has('queries')
    ? root
        .read('queries')
        .split('\n')
        .filter((query) => query.startsWith('UPDATE'))
    : [];
}

describeEachPackaging(({ pkg, members, commonDir }) => {
  function withRows(counts: readonly number[]): FakeMemberRoot {
    const root = members.serving();
    root.standIn('curl', api.curl);
    const database = openDatabase(root.at('global.db'));
    database.exec('CREATE TABLE nodes (id INTEGER, schema INTEGER, api_extensions INTEGER)');
    counts.forEach((count, index) => {
      database.exec(`INSERT INTO nodes VALUES (${index + 1}, 73, ${count})`);
    });
    database.close();
    return root;
  }

  describe('run-sql step', () => {
    test('updates each row, records the statements and does not send them twice', () => {
      const root = withRows([387, 387, 402]);
      expect(runPostconditionCheck(root, RUN_SQL)).toBe('not-done');
      const before = Math.floor(Date.now() / 1000);
      expect(runStep(root, RUN_SQL)).toMatchObject({ status: 'done', values: { rows: '3' } });
      expect(readCounts(root)).toEqual([402, 402, 387]);
      const [first] = readUpdates(root);
      expect(first).toMatch(
        /^UPDATE nodes SET api_extensions=402 WHERE schema=73 AND id IN \(1,2\) AND api_extensions IN \(387\) AND CAST\(strftime\('%s','now'\) AS INTEGER\) < \d+$/,
      );
      const deadline = Number(first?.split(' ').at(-1));
      expect(deadline - before).toBeGreaterThanOrEqual(30);
      expect(deadline - before).toBeLessThan(60);
      expect(root.read(`${commonDir}/lockstep/${RUN}/live.sql`).trim().split('\n')).toEqual(readUpdates(root));
      expect(runPostconditionCheck(root, RUN_SQL)).toBe('done');
      expect(runStep(root, RUN_SQL)).toMatchObject({ status: 'already' });
      expect(readUpdates(root).length).toBe(2);
    });

    test('sends exactly the SQL that the approver sees, with the earliest deadline', () => {
      const root = withRows([387, 387, 402]);
      // SQLite compares the deadline with the real clock, so the member's clock is set to the year 2286.
      root.standIn('date', '#!/bin/sh\necho 10000000000\n');
      const statements = RUN_SQL.statements.map((statement, index) => ({ ...statement, lifetimeS: 40 - 10 * index }));
      const step: StepParams = { ...RUN_SQL, statements };
      expect(runStep(root, step)).toMatchObject({ status: 'done' });
      expect(readUpdates(root)).toHaveLength(2);
      expect(readUpdates(root)).toEqual(
        listStepSql(step).map((statement) => statement.replace('[step start + 30 s]', '10000000030')),
      );
    });

    test('counts a repeated row ID once', () => {
      const statements = [{ target: 402, schema: 73, rowIds: [1, 11, 1], oldCounts: [387], lifetimeS: 30 }];
      const root = withRows(Array.from({ length: 11 }, () => 387));
      expect(runStep(root, { ...RUN_SQL, statements })).toMatchObject({ status: 'done', values: { rows: '2' } });
    });

    test("refuses if a row's count differs from the observed one", () => {
      const root = withRows([387, 442, 402]);
      expect(runStep(root, RUN_SQL)).toMatchObject({ status: 'refused', values: { reason: 'rows-changed' } });
      expect(readUpdates(root)).toEqual([]);
      expect(readCounts(root)).toEqual([387, 442, 402]);
      expect(runPostconditionCheck(root, RUN_SQL)).toBe('cannot-tell');
    });

    test('resumes after an interruption between two statements', () => {
      const root = withRows([402, 402, 433]);
      expect(runPostconditionCheck(root, RUN_SQL)).toBe('not-done');
      expect(runStep(root, RUN_SQL)).toMatchObject({ status: 'done' });
      expect(readCounts(root)).toEqual([402, 402, 387]);
    });

    test('has an unknown outcome if the response is lost, which the postcondition check resolves', () => {
      const root = withRows([387, 387, 387]);
      root.put('lost', '');
      expect(runStep(root, RUN_SQL).kind).toBe('unknown');
      expect(runPostconditionCheck(root, RUN_SQL)).toBe('done');
    });

    test('refuses on a member that is not online', () => {
      const root = withRows([387, 387, 402]);
      root.put('not-ready', '');
      expect(runStep(root, RUN_SQL)).toMatchObject({ status: 'refused', values: { reason: 'not-serving' } });
      expect(root.has('queries')).toBe(false);
      expect(runPostconditionCheck(root, RUN_SQL)).toBe('cannot-tell');
    });

    test('falls back to the CLI without curl', () => {
      const root = withRows([387, 387, 402]);
      root.standIn(
        pkg.admin.split(' ')[0],
        `#!/bin/sh
[ "\${0##*/}" = lxd ] || { [ "$1" = admin ] && shift; } || exit 1
[ "$1" = waitready ] && exit 0
said=$(curl -d "{\\"database\\":\\"$2\\",\\"query\\":\\"$3\\"}")
case $said in *'[['*) said=\${said#*[[}; printf '+---+\\n| COUNT(*) |\\n+---+\\n| %s |\\n+---+\\n' "\${said%%]*}" ;; *) echo 'Rows affected: 1' ;; esac
`,
      );
      const script = buildCallScript(buildStepCall({ call: RUN_SQL, timeoutMs: 60_000 })).replaceAll(
        'command -v curl',
        'command -v no-such-command',
      );
      expect(root.run(script).code).toBe(0);
      expect(readCounts(root)).toEqual([402, 402, 387]);
    });

    test.each([
      ['no statement', []],
      ['an old count equal to the target', [{ target: 402, schema: 73, rowIds: [1], oldCounts: [402], lifetimeS: 30 }]],
      ['no row', [{ target: 402, schema: 73, rowIds: [], oldCounts: [387], lifetimeS: 30 }]],
      ['a fractional count', [{ target: 402.5, schema: 73, rowIds: [1], oldCounts: [387], lifetimeS: 30 }]],
    ])('rejects input with %s', (_, statements) => {
      const root = withRows([387]);
      expect(() => runStep(root, { kind: 'run-sql', run: RUN, statements })).toThrow();
    });
  });
});
