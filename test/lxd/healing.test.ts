import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import type { StepParams } from '../../src/domain/plan/step.ts';
import { openApiThread } from '../support/api-thread.ts';
import { DATABASE, type MemberRoot } from '../support/member-root.ts';
import { BACK_UP, createStepMembers, lookAt, PATCH, RUN, runStep } from '../support/step-members.ts';

const members = createStepMembers();

afterEach(() => {
  members.dispose();
});

/**
 * LXD's part: `/internal/sql` on a database, `/1.0` with the copy that the daemon holds (the file `copy`). A PATCH writes both;
 * `hangs` never answers and takes it back, `lost` does it and cuts the answer off, `no-key` is a release without healing.
 */
const api = openApiThread(({ root, argv, fs, database }) => {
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
    const copy = fs.readFileSync(`${root}/copy`, 'utf8');
    const config = { 'core.https_address': ':8443', ...(copy === '0' ? {} : { [key]: copy }) };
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

const OFF: StepParams = { kind: 'healing-off', thresholdS: 300 };
const BACK: StepParams = { kind: 'healing-back', thresholdS: 300 };

function withThreshold(value: string): MemberRoot {
  const root = members.serving();
  root.standIn('curl', api.curl);
  root.put('copy', value);
  const database = openDatabase(root.at('global.db'));
  database.exec(`CREATE TABLE config (key TEXT UNIQUE, value TEXT)`);
  if (value !== '0') database.exec(`INSERT INTO config VALUES ('cluster.healing_threshold', '${value}')`);
  database.close();
  return root;
}

function rowOf(root: MemberRoot): string {
  const database = openDatabase(root.at('global.db'));
  const value = database.prepare<[], string>('SELECT value FROM config').pluck().get() ?? '0';
  database.close();
  return value;
}

describe('cluster.healing_threshold', () => {
  test('goes to 0 and back through the API, once each; the row and the copy of the daemon follow', () => {
    const root = withThreshold('300');
    expect(lookAt(root, OFF)).toBe('not-done');
    expect(runStep(root, OFF)).toMatchObject({ status: 'done' });
    expect([rowOf(root), root.read('copy')]).toEqual(['0', '0']);
    expect(lookAt(root, OFF)).toBe('done');
    expect(runStep(root, OFF)).toMatchObject({ status: 'already' });
    expect(lookAt(root, BACK)).toBe('not-done');
    expect(runStep(root, BACK)).toMatchObject({ status: 'done' });
    expect([rowOf(root), root.read('copy')]).toEqual(['300', '300']);
    expect(lookAt(root, BACK)).toBe('done');
    expect(root.read('patches')).toBe('0\n300\n');
  });

  test('no row at all is 0', () => {
    expect(lookAt(withThreshold('0'), OFF)).toBe('done');
    expect(runStep(withThreshold('0'), BACK)).toMatchObject({ status: 'done' });
  });

  test.each([OFF, BACK])('another value than the two is somebody else’s: refused, untouched ($kind)', (call) => {
    const root = withThreshold('600');
    expect(runStep(root, call)).toMatchObject({ status: 'refused', values: { reason: 'changed' } });
    expect(rowOf(root)).toBe('600');
    expect(root.has('patches')).toBe(false);
    expect(lookAt(root, call)).toBe('cannot-tell');
  });

  test('a change that LXD never answers is not known; what it did is found by the look', () => {
    const hanging = withThreshold('300');
    hanging.put('hangs', '');
    expect(runStep(hanging, OFF).kind).toBe('unknown');
    expect(lookAt(hanging, OFF)).toBe('not-done');
    const lost = withThreshold('300');
    lost.put('lost', '');
    expect(runStep(lost, OFF).kind).toBe('unknown');
    expect(lookAt(lost, OFF)).toBe('done');
  });

  test('a row that is right does not count while the daemon holds another: it decides by its copy', () => {
    const root = withThreshold('300');
    const database = openDatabase(root.at('global.db'));
    database.exec(`UPDATE config SET value='0'`);
    database.close();
    expect(lookAt(root, OFF)).toBe('cannot-tell');
    expect(runStep(root, OFF)).toMatchObject({ status: 'done' });
    expect(root.read('copy')).toBe('0');
  });

  test('a release without healing refuses the key: the row is set, since no daemon holds a copy', () => {
    const root = withThreshold('300');
    root.put('no-key', '');
    expect(runStep(root, OFF)).toMatchObject({ status: 'done' });
    expect(rowOf(root)).toBe('0');
    expect(runStep(root, BACK)).toMatchObject({ status: 'done' });
    expect(rowOf(root)).toBe('300');
    expect(lookAt(root, BACK)).toBe('done');
    expect(root.has('patches')).toBe(false);
  });

  test('nothing is asked of a member that does not serve', () => {
    const root = withThreshold('300');
    root.put('not-ready', '');
    expect(runStep(root, OFF)).toMatchObject({ status: 'refused', values: { reason: 'not-serving' } });
    expect(lookAt(root, OFF)).toBe('cannot-tell');
  });
});

test('the guarded file switches it off under the same deadline, and only from the value that was read', () => {
  const root = members.stopped();
  const call: StepParams = { kind: 'write-patch', run: RUN, patch: { ...PATCH, healingS: 300 } };
  runStep(root, BACK_UP);
  expect(runStep(root, call)).toMatchObject({ status: 'done' });
  const [, first = '', second = ''] = root.read(`${DATABASE}/patch.global.sql`).split('\n');
  const deadline = /< (\d+);$/.exec(first)?.[1] ?? 'none';
  expect(second).toBe(
    `UPDATE config SET value='0' WHERE key='cluster.healing_threshold' AND value='300' AND CAST(strftime('%s','now') AS INTEGER) < ${deadline};`,
  );
  expect(runStep(root, call)).toMatchObject({ status: 'already' });
});
