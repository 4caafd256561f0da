import { describe, expect, test } from 'vitest';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import { MAX_AUTOSTART_INSTANCES, parseAutostart } from '../../src/lxd/parse/autostart.ts';
import { readShellConstant } from '../support/member/probe.ts';

const AUTOSTART_SQL = readShellConstant('AUTOSTART_SQL');

/** The columns that the autostart query uses, as defined in LXD 5.0 to 6.9. */
const TABLES = `
CREATE TABLE nodes (id INTEGER PRIMARY KEY, name TEXT);
CREATE TABLE projects (id INTEGER PRIMARY KEY, name TEXT);
CREATE TABLE instances (id INTEGER PRIMARY KEY, node_id INTEGER, project_id INTEGER, name TEXT);
CREATE TABLE instances_config (instance_id INTEGER, key TEXT, value TEXT);
CREATE TABLE instances_profiles (instance_id INTEGER, profile_id INTEGER, apply_order INTEGER);
CREATE TABLE profiles_config (profile_id INTEGER, key TEXT, value TEXT);
INSERT INTO nodes VALUES (1, 'm1'), (2, 'm2');
INSERT INTO projects VALUES (1, 'default'), (2, 'shop');
INSERT INTO profiles_config VALUES (1, 'boot.autostart', 'false'), (2, 'boot.autostart', 'true');
`;

function runQuery(instances: string): readonly (readonly string[])[] {
  const database = openDatabase(':memory:');
  database.exec(TABLES + instances);
  return database.prepare<[], readonly string[]>(AUTOSTART_SQL).raw().all();
}

function parseRows(rows: readonly (readonly string[])[]) {
  const text = JSON.stringify({ metadata: { Results: [{ columns: ['member', 'project', 'name'], rows }] } });
  return parseAutostart(new Map([['autostart', { code: 0, bytes: new TextEncoder().encode(text) }]]));
}

describe('autostart query', () => {
  test('returns instances with boot.autostart, and previously running ones unless boot.autostart is false', () => {
    const rows = runQuery(`
INSERT INTO instances VALUES (1, 1, 1, 'always'), (2, 2, 2, 'ran'), (3, 1, 1, 'never'), (4, 1, 1, 'stopped');
INSERT INTO instances_config VALUES (1, 'boot.autostart', 'True'), (2, 'volatile.last_state.power', 'RUNNING'),
  (3, 'boot.autostart', 'false'), (3, 'volatile.last_state.power', 'RUNNING'), (4, 'volatile.last_state.power', 'STOPPED');`);
    expect(parseRows(rows)).toEqual({
      rows: [
        { member: 'm1', project: 'default', name: 'always' },
        { member: 'm2', project: 'shop', name: 'ran' },
      ],
      more: false,
    });
  });

  test("treats Incus's last-state like an unset key", () => {
    const rows = runQuery(`
INSERT INTO instances VALUES (1, 1, 1, 'ran'), (2, 1, 1, 'stopped');
INSERT INTO instances_config VALUES (1, 'boot.autostart', 'last-state'), (1, 'volatile.last_state.power', 'RUNNING'),
  (2, 'boot.autostart', 'last-state'), (2, 'volatile.last_state.power', 'STOPPED');`);
    expect(parseRows(rows)?.rows.map(({ name }) => name)).toEqual(['ran']);
  });

  test("prefers the instance's own setting, then the last profile's", () => {
    const rows = runQuery(`
INSERT INTO instances VALUES (1, 1, 1, 'by-profile'), (2, 1, 1, 'own-word');
INSERT INTO instances_profiles VALUES (1, 1, 1), (1, 2, 2), (2, 2, 1);
INSERT INTO instances_config VALUES (2, 'boot.autostart', 'false');`);
    expect(parseRows(rows)?.rows.map(({ name }) => name)).toEqual(['by-profile']);
  });

  test('excludes instances with start protection, set directly or by a profile', () => {
    const rows = runQuery(`
INSERT INTO profiles_config VALUES (3, 'security.protection.start', 'true');
INSERT INTO instances VALUES (1, 1, 1, 'protected'), (2, 1, 1, 'by-profile'), (3, 1, 1, 'free');
INSERT INTO instances_profiles VALUES (2, 3, 1), (3, 3, 1);
INSERT INTO instances_config VALUES (1, 'boot.autostart', 'true'), (1, 'security.protection.start', 'true'),
  (2, 'volatile.last_state.power', 'RUNNING'), (3, 'boot.autostart', 'true'), (3, 'security.protection.start', 'false');`);
    expect(parseRows(rows)?.rows.map(({ name }) => name)).toEqual(['free']);
  });

  test('returns an empty list, not unknown, if no instance would start', () => {
    expect(parseRows(runQuery(''))).toEqual({ rows: [], more: false });
  });

  test('limits the result and reports that there are more rows', () => {
    const many = Array.from({ length: MAX_AUTOSTART_INSTANCES + 5 }, (_, index) => `(${index + 1}, 1, 1, 'c${index}')`);
    const rows = runQuery(`INSERT INTO instances VALUES ${many.join(',')};
INSERT INTO instances_config SELECT id, 'boot.autostart', '1' FROM instances;`);
    expect(rows).toHaveLength(MAX_AUTOSTART_INSTANCES + 2);
    const facts = parseRows(rows);
    expect(facts?.rows).toHaveLength(MAX_AUTOSTART_INSTANCES);
    expect(facts?.more).toBe(true);
  });

  test('contains no character that needs escaping in JSON or a double-quoted shell string', () => {
    expect(AUTOSTART_SQL).not.toMatch(/["$`\\;\n]/);
  });
});

test('parses a missing response or unexpected columns as unknown', () => {
  expect(parseAutostart(new Map())).toBeNull();
  expect(parseRows([])).toBeNull();
  const other = JSON.stringify({ metadata: { Results: [{ columns: ['id'], rows: [[1]] }] } });
  expect(parseAutostart(new Map([['autostart', { code: 0, bytes: new TextEncoder().encode(other) }]]))).toBeNull();
});
