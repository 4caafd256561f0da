import { afterAll, describe, expect, test } from 'vitest';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { startApiThread } from '../support/member/api-thread.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import {
  BACKUP_STEP,
  describeEachPackaging,
  runPostconditionCheck,
  PATCH,
  RUN,
  runStep,
} from '../support/member/step-members.ts';

/**
 * A fake LXD API. `/internal/sql` runs against a database, `/1.0` returns the daemon's cached config (the file `copy`),
 * and a PATCH updates both. Flag files inject faults: `hangs` times out without applying the change, `lost` applies it
 * but drops the response, and `no-key` imitates a release without cluster healing.
 */
const api = startApiThread(({ root, argv, fs, database }) => {
  const has = (name) => fs.existsSync(`${root}/${name}`);
  const json = (value) => ({ out: JSON.stringify(value) });
  const key = 'cluster.healing_threshold';
  const data = argv.includes('-d') ? JSON.parse(argv[argv.indexOf('-d') + 1]) : null;
  if (argv.at(-1).endsWith('/internal/ready')) return { out: has('not-ready') ? '503' : '200' };
  if (argv.includes('PATCH')) {
    const value = data.config[key];
    fs.appendFileSync(`${root}/patches`, `${value}\n`);
    if (has('hangs')) return { code: 28 };
    if (has('no-key')) return json({ error_code: 400, error: 'cannot set: unknown key' });
    database.prepare('INSERT OR REPLACE INTO config VALUES (?, ?)').run(key, value);
    fs.writeFileSync(`${root}/copy`, value);
    return has('lost') ? { code: 28 } : json({ type: 'sync', status: 'Success', status_code: 200 });
  }
  if (data === null) {
    const cachedValue = fs.readFileSync(`${root}/copy`, 'utf8');
    const config = { 'core.https_address': ':8443', ...(cachedValue === '0' ? {} : { [key]: cachedValue }) };
    if (has('no-key')) return json({ metadata: { api_extensions: ['a'], config: {} } });
    return json({ metadata: { api_extensions: ['a', 'cluster_healing', 'b'], config } });
  }
  const statement = database.prepare(data.query);
  const result = statement.reader
    ? { rows: statement.raw().all() }
    : { rows: null, rows_affected: statement.run().changes };
  return json({ metadata: { Results: [result] } });
});
afterAll(() => api.close());

const DISABLE_HEALING: StepParams = { kind: 'healing-off', thresholdS: 300 };
const RESTORE_HEALING: StepParams = { kind: 'healing-back', thresholdS: 300 };

function readThreshold(root: FakeMemberRoot): string {
  const database = openDatabase(root.at('global.db'));
  const value = database.prepare<[], string>('SELECT value FROM config').pluck().get() ?? '0';
  database.close();
  return value;
}

describeEachPackaging(({ members, databaseDir }) => {
  function withThreshold(value: string): FakeMemberRoot {
    const root = members.serving();
    root.standIn('curl', api.curl);
    root.put('copy', value);
    const database = openDatabase(root.at('global.db'));
    database.exec(`CREATE TABLE config (key TEXT UNIQUE, value TEXT)`);
    if (value !== '0') database.exec(`INSERT INTO config VALUES ('cluster.healing_threshold', '${value}')`);
    database.close();
    return root;
  }

  describe('cluster.healing_threshold', () => {
    test("is set to 0 and restored with one API call each, updating the database and the daemon's cache", () => {
      const root = withThreshold('300');
      expect(runPostconditionCheck(root, DISABLE_HEALING)).toBe('not-done');
      expect(runStep(root, DISABLE_HEALING)).toMatchObject({ status: 'done' });
      expect([readThreshold(root), root.read('copy')]).toEqual(['0', '0']);
      expect(runPostconditionCheck(root, DISABLE_HEALING)).toBe('done');
      expect(runStep(root, DISABLE_HEALING)).toMatchObject({ status: 'already' });
      expect(runPostconditionCheck(root, RESTORE_HEALING)).toBe('not-done');
      expect(runStep(root, RESTORE_HEALING)).toMatchObject({ status: 'done' });
      expect([readThreshold(root), root.read('copy')]).toEqual(['300', '300']);
      expect(runPostconditionCheck(root, RESTORE_HEALING)).toBe('done');
      expect(root.read('patches')).toBe('0\n300\n');
    });

    test.each([
      ['an error of the client', 'echo "Error: cannot notify m2" >&2; exit 1', 'failed'],
      ["curl's own message", 'echo "curl: (52) Empty reply from server" >&2; exit 52', undefined],
    ])('takes only an answer of LXD for a response: %s', (_, script, status) => {
      const root = withThreshold('300');
      root.standIn('sleep', '#!/bin/sh\n');
      root.standIn('curl-api', api.curl);
      root.standIn('curl', `#!/bin/sh\ncase $* in *PATCH*) ${script} ;; esac\nexec curl-api "$@"\n`);
      expect(runStep(root, DISABLE_HEALING)).toMatchObject(status === undefined ? { kind: 'unknown' } : { status });
    });

    test('treats a missing row as 0', () => {
      expect(runPostconditionCheck(withThreshold('0'), DISABLE_HEALING)).toBe('done');
      expect(runStep(withThreshold('0'), RESTORE_HEALING)).toMatchObject({ status: 'done' });
    });

    test.each([DISABLE_HEALING, RESTORE_HEALING])(
      'refuses to overwrite a value that was changed externally ($kind)',
      (call) => {
        const root = withThreshold('600');
        expect(runStep(root, call)).toMatchObject({ status: 'refused', values: { reason: 'changed' } });
        expect(readThreshold(root)).toBe('600');
        expect(root.has('patches')).toBe(false);
        expect(runPostconditionCheck(root, call)).toBe('cannot-tell');
      },
    );

    test('has an unknown outcome if LXD does not respond, which the postcondition check resolves', () => {
      const hanging = withThreshold('300');
      hanging.put('hangs', '');
      expect(runStep(hanging, DISABLE_HEALING).kind).toBe('unknown');
      expect(runPostconditionCheck(hanging, DISABLE_HEALING)).toBe('not-done');
      const lost = withThreshold('300');
      lost.put('lost', '');
      expect(runStep(lost, DISABLE_HEALING).kind).toBe('unknown');
      expect(runPostconditionCheck(lost, DISABLE_HEALING)).toBe('done');
    });

    test("is not considered set while the daemon's cached value differs from the database", () => {
      const root = withThreshold('300');
      const database = openDatabase(root.at('global.db'));
      database.exec(`UPDATE config SET value='0'`);
      database.close();
      expect(runPostconditionCheck(root, DISABLE_HEALING)).toBe('cannot-tell');
      expect(runStep(root, DISABLE_HEALING)).toMatchObject({ status: 'done' });
      expect(root.read('copy')).toBe('0');
    });

    test('is written directly to the database on a release without cluster healing', () => {
      const root = withThreshold('300');
      root.put('no-key', '');
      expect(runStep(root, DISABLE_HEALING)).toMatchObject({ status: 'done' });
      expect(readThreshold(root)).toBe('0');
      expect(runStep(root, RESTORE_HEALING)).toMatchObject({ status: 'done' });
      expect(readThreshold(root)).toBe('300');
      expect(runPostconditionCheck(root, RESTORE_HEALING)).toBe('done');
      expect(root.has('patches')).toBe(false);
    });

    test('is not changed on a member that is not online', () => {
      const root = withThreshold('300');
      root.put('not-ready', '');
      expect(runStep(root, DISABLE_HEALING)).toMatchObject({ status: 'refused', values: { reason: 'not-serving' } });
      expect(runPostconditionCheck(root, DISABLE_HEALING)).toBe('cannot-tell');
    });
  });

  test('disables healing in the patch file, guarded by the same deadline and the observed value', () => {
    const root = members.stopped();
    const call: StepParams = { kind: 'write-patch', run: RUN, patch: { ...PATCH, healingS: 300 } };
    runStep(root, BACKUP_STEP);
    expect(runStep(root, call)).toMatchObject({ status: 'done' });
    const [, first = '', second = ''] = root.read(`${databaseDir}/patch.global.sql`).split('\n');
    const deadline = /< (\d+);$/.exec(first)?.[1] ?? 'none';
    expect(second).toBe(
      `UPDATE config SET value='0' WHERE key='cluster.healing_threshold' AND value='300' AND CAST(strftime('%s','now') AS INTEGER) < ${deadline};`,
    );
    expect(runStep(root, call)).toMatchObject({ status: 'already' });
  });
});
