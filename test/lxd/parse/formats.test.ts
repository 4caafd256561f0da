import { describe, expect, test } from 'vitest';
import { logPatterns } from '../../../src/lxd/data/index.ts';
import { parseDatabases } from '../../../src/lxd/parse/database.ts';
import { mergeLogs, parseLog } from '../../../src/lxd/parse/log.ts';
import { parseNodesTable } from '../../../src/lxd/parse/nodes.ts';
import type { ProbeParts } from '../../../src/lxd/parse/part.ts';
import { parseSnapChanges, parseSnapList, parseStoreBlock, withHolds } from '../../../src/lxd/parse/snap.ts';
import { parseCsv, parseAsciiTables, parseSqlJson } from '../../../src/lxd/parse/tables.ts';
import { parseTime } from '../../../src/lxd/parse/times.ts';
import { parseUnit } from '../../../src/lxd/parse/unit.ts';

function parts(content: Readonly<Record<string, string | Uint8Array>>, code = 0): ProbeParts {
  return new Map(
    Object.entries(content).map(([name, text]) => [
      name,
      { code, bytes: typeof text === 'string' ? new TextEncoder().encode(text) : text },
    ]),
  );
}

const HEADER = 'Name  Version         Rev    Tracking     Publisher   Notes\n';

describe('store.access', () => {
  const timer = '[Timer]\nOnCalendar=2026-11-23 05:10:00 UTC\nPersistent=true\n';

  test.each([
    [{ store: 'offline\n', 'store-timer': timer }, { opensAt: Date.parse('2026-11-23T05:10:00Z') }],
    [{ store: 'offline\n' }, { opensAt: null }],
    [{ store: '\n', 'store-timer': timer }, null],
    [{}, null],
  ])('parses %j', (content, expected) => {
    expect(parseStoreBlock(parts(content))).toEqual(expected);
  });

  test('has no deadline while the timer is stopped', () => {
    const state = parts({ 'store-timer-state': 'inactive\n' }, 3);
    const all = new Map([...parts({ store: 'offline\n', 'store-timer': timer }), ...state]);
    expect(parseStoreBlock(all)).toEqual({ opensAt: null, isKeptByUpgrade: true });
  });
});

describe('snap list', () => {
  test.each([
    [
      'lxd   5.21.3-c5ae129  33110  5.21/stable  canonical✓  -',
      { revision: '33110', held: false, tracking: '5.21/stable' },
    ],
    ['lxd   5.21.3-c5ae129  33110  5.21/stable  canonical**  in-cohort,held', { inCohort: true, held: true }],
    [
      'lxd   git-1a2b3c4     x1     -            -            disabled,broken',
      { revision: 'x1', tracking: null, disabled: true, broken: true },
    ],
    ['lxd   -               30131  5.21/stable  canonical✓  broken', { version: '-', revision: '30131', broken: true }],
    ['lxd   -               30131  5.21/stable  canonical**  held,broken', { broken: true, held: true }],
    ['lxd   5.0.2-838e1b2   x2     -            -            devmode,held', { devmode: true, held: true }],
    ['lxd   6.9-ab8fad2     39999  latest/stab…  canonical✓  held', { tracking: 'latest/stab…', held: true }],
  ])('parses %s', (row, expected) => {
    expect(parseSnapList(parts({ snap: HEADER + row + '\n' }), 0)).toMatchObject({ ok: true, value: expected });
  });

  test.each([
    ['forever\n', true],
    ['2026-12-18T12:00:00+01:00\n', true],
    ['2026-12-18T10:59:59Z\n', false],
    ['', false],
  ])('applies a system-wide refresh hold of %j, which snap list does not show', (hold, isHeld) => {
    const listed = parseSnapList(parts({ snap: `${HEADER}lxd 5.0.2-838e1b2 502 5.0/stable canonical -\n` }), 0);
    if (!listed.ok || listed.value === null) throw new Error('no snap');
    expect(withHolds(listed.value, parts({ hold }), Date.parse('2026-12-18T11:00:00Z') - 1).held).toBe(isHeld);
    expect(withHolds(listed.value, parts({ hold }, 1), 0).held).toBe(false);
  });

  test('parses a row whose publisher is not valid UTF-8', () => {
    const bytes = Buffer.concat([
      Buffer.from(`${HEADER}lxd 5.0.2-838e1b2 502 5.0/stable canonical`),
      Buffer.from([0xe2, 0x9c]),
      Buffer.from(' held\n'),
    ]);
    expect(parseSnapList(parts({ snap: bytes }), 0)).toMatchObject({
      ok: true,
      value: { revision: '502', held: true },
    });
  });

  test('parses a missing snap as null and other errors as failures with a reason', () => {
    expect(parseSnapList(parts({ snap: 'error: no matching snaps installed\n' }, 1), 0)).toEqual({
      ok: true,
      value: null,
    });
    expect(parseSnapList(parts({ snap: 'sh: snap: not found' }, 127), 0)).toMatchObject({
      ok: false,
      error: { reason: 'command-missing' },
    });
    expect(parseSnapList(parts({ snap: '' }, 124), 0)).toMatchObject({ ok: false, error: { reason: 'timed-out' } });
    expect(parseSnapList(parts({ snap: `${HEADER}lxd ; rm -rf\n` }), 0)).toMatchObject({
      ok: false,
      error: { reason: 'unparsable' },
    });
  });
});

describe('snap changes', () => {
  test('parses relative times and summaries that contain spaces', () => {
    const text = [
      'ID    Status  Spawn                   Ready                   Summary',
      '101   Done    3 days ago, at 11:08 UTC  3 days ago, at 11:09 UTC  Refresh "lxd" snap',
      '102   Doing   today at 10:14 UTC      -                       Auto-refresh snaps "core22",  "lxd"',
      '',
    ].join('\n');
    expect(parseSnapChanges(parts({ changes: text }))).toMatchObject({
      ok: true,
      value: [
        { id: '101', status: 'Done', spawn: '3 days ago, at 11:08 UTC', summary: 'Refresh "lxd" snap' },
        { id: '102', status: 'Doing', summary: 'Auto-refresh snaps "core22",  "lxd"' },
      ],
    });
  });

  test('parses "no changes found" as an empty list', () => {
    expect(parseSnapChanges(parts({ changes: 'error: no changes found\n' }, 1))).toEqual({ ok: true, value: [] });
  });
});

describe('systemd unit', () => {
  test('parses both samples of the restart counter', () => {
    const first =
      'LoadState=loaded\nActiveState=activating\nSubState=auto-restart\nUnitFileState=enabled\nResult=exit-code\nMainPID=0\nNRestarts=7\n';
    expect(parseUnit(parts({ unit: first, 'unit-later': first.replace('=7', '=9') }))).toMatchObject({
      ok: true,
      value: { activeState: 'activating', result: 'exit-code', restarts: 7, restartsLater: 9 },
    });
  });

  test('parses a unit that does not exist as null', () => {
    expect(parseUnit(parts({ unit: 'LoadState=not-found\nActiveState=inactive\n' }))).toEqual({
      ok: true,
      value: null,
    });
  });
});

describe('timestamps', () => {
  test.each([
    ['2026-11-23T04:01:25.57028336Z', Date.UTC(2026, 10, 23, 4, 1, 25, 570)],
    ['2026-11-23 04:01:25.57028336+00:00', Date.UTC(2026, 10, 23, 4, 1, 25, 570)],
    ['2026-11-23 04:01:25', Date.UTC(2026, 10, 23, 4, 1, 25)],
    ['2026-11-23T05:01:25+0100', Date.UTC(2026, 10, 23, 4, 1, 25)],
    ['2026-11-23 04:01:38.7 +0000 UTC', Date.UTC(2026, 10, 23, 4, 1, 38, 700)],
    ['0001-01-01T00:00:00Z', null],
    ['11-23|04:01:25', null],
    ['soon', null],
  ])('parses %s', (text, expected) => {
    expect(parseTime(text)).toBe(expected);
  });
});

describe('tables', () => {
  const NODES_40 = {
    columns: ['id', 'name', 'description', 'address', 'schema', 'api_extensions', 'heartbeat', 'pending', 'arch'],
    rows: [
      [1, 'm1', null, '10.0.0.1:8443', 28, 181, '2020-04-01 10:00:00', 0, 2],
      [2, 'm2', '', '10.0.0.2:8443', 28, 181, '2020-04-01T10:00:00.5Z', 1, 2],
    ],
  };

  test('reads the pending column that LXD 4.0 has instead of state (fixture derived from its schema)', () => {
    expect(parseNodesTable(NODES_40)?.map(({ state }) => state)).toEqual(['created', 'pending']);
  });

  test('maps states 0, 1 and 2 of LXD 5.0 and later to created, pending and evacuated, and others to unknown', () => {
    const columns = ['id', 'name', 'address', 'schema', 'api_extensions', 'heartbeat', 'state'];
    const rows = [0, 1, 2, 7].map((state) => [state + 1, 'm', 'a', 73, 402, 'x', state]);
    expect(parseNodesTable({ columns, rows })?.map(({ state }) => state)).toEqual([
      'created',
      'pending',
      'evacuated',
      'unknown',
    ]);
  });

  test('rejects the whole table if one row is invalid', () => {
    expect(
      parseNodesTable({ columns: NODES_40.columns, rows: [...NODES_40.rows, [3, 'm3', '', 'a', 'x', 1, '', 0, 2]] }),
    ).toBeNull();
  });

  test('parses /internal/sql JSON, lxd sql tables and sqlite3 CSV', () => {
    const json = parseSqlJson(
      '{"metadata":{"Results":[{"type":"select","columns":["id"],"rows":[[1]]},{"columns":["key","value"],"rows":null}]}}',
    );
    expect(json).toEqual([
      { columns: ['id'], rows: [[1]] },
      { columns: ['key', 'value'], rows: [] },
    ]);
    expect(
      parseAsciiTables(
        '=> Query 0:\n\n+----+-------+\n| id | name  |\n+----+-------+\n| 1  | <nil> |\n+----+-------+\n\n=> Query 1:\n\n+---+\n| v |\n+---+\n+---+\n',
      ),
    ).toEqual([
      { columns: ['id', 'name'], rows: [['1', null]] },
      { columns: ['v'], rows: [] },
    ]);
    expect(parseCsv('id,name\r\n1,"a ""b"", c\nd"\r\n')).toEqual({
      columns: ['id', 'name'],
      rows: [['1', 'a "b", c\nd']],
    });
  });

  test.each(['', '{', '{"metadata":{"Results":[]}}', '{"metadata":{"Results":[{"columns":["a"],"rows":[[1,2]]}]}}'])(
    'rejects the response %j',
    (text) => {
      expect(parseSqlJson(text)).toBeNull();
    },
  );

  test("reads Incus's tables, which have a border after each row and capitalized headers", () => {
    const border = '+----+----------------+\n';
    const header = `${border}| ID | API EXTENSIONS |\n${border}`;
    const text = `=> Query 0:\n\n${header}| 1  | 402            |\n${border}| 2  | 387            |\n${border}\n=> Query 1:\n\n${header}`;
    const columns = ['id', 'api_extensions'];
    expect(parseAsciiTables(text)).toEqual([
      {
        columns,
        rows: [
          ['1', '402'],
          ['2', '387'],
        ],
      },
      { columns, rows: [] },
    ]);
  });

  test('rejects a truncated or malformed table or CSV', () => {
    expect(parseAsciiTables('+---+\n| v |\n+---+\n| 1 |\n')).toBeNull();
    expect(parseAsciiTables('+---+\n| v |\n+---+\n| a | b |\n+---+\n')).toBeNull();
    expect(parseCsv('a,b\n1\n')).toBeNull();
    expect(parseCsv('a,b\n1,"x')).toBeNull();
  });

  test('rejects a dump that changed while it was being copied', () => {
    const content = {
      'disk-nodes': 'id,name,address,schema,api_extensions,heartbeat,state\n1,m1,a,73,402,x,0\n',
      'sqlite-db.bin': '',
    };
    const same = parseDatabases(
      parts({ ...content, 'stat-db.bin': 'db.bin 1 1795418313.5\ndb.bin 1 1795418313.5\n' }),
      0,
      false,
    );
    expect(same.nodes).toMatchObject({ source: 'disk', at: 1795418313000 });
    // The uutils `stat` prints no fraction for a whole second.
    const whole = parseDatabases(parts({ ...content, 'stat-db.bin': 'db.bin 1 1795418313\n'.repeat(2) }), 0, false);
    expect(whole.nodes).toMatchObject({ source: 'disk', at: 1795418313000 });
    const changed = parseDatabases(
      parts({ ...content, 'stat-db.bin': 'db.bin 1 1795418313.5\ndb.bin 2 1795418314.5\n' }),
      0,
      false,
    );
    expect(changed.nodes).toBeNull();
    expect(changed.failed[0]?.text).toContain('changed');
  });

  test('reports a timeout of the global database only if the daemon is ready', () => {
    const timedOut = new Map(parts({ 'disk-nodes': 'id\n1\n' })).set('http', {
      code: 28,
      bytes: new TextEncoder().encode('ready 200\nglobal 000\n'),
    });
    expect(parseDatabases(timedOut, 0, true).failed[0]).toMatchObject({ part: 'global', reason: 'timed-out' });
    expect(parseDatabases(timedOut, 0, false).failed[0]?.part).toBe('nodes');
  });

  test('parses the local database of a standalone server, which has no cluster address', () => {
    const local =
      '{"metadata":{"Results":[{"columns":["id","address","role"],"rows":[]},{"columns":["version"],"rows":[[43]]},{"columns":["key","value"],"rows":[]}]}}';
    expect(parseDatabases(parts({ local }), 0, false)).toMatchObject({
      clusterAddress: null,
      raft: [],
      localSchema: 43,
    });
    expect(parseDatabases(parts({}), 0, false).clusterAddress).toBeUndefined();
  });
});

describe('log lines', () => {
  test.each(['incus.service - Incus - Daemon...', 'Incus - Daemon...'])('takes "Starting %s" for a start', (unit) => {
    const line = `2026-11-23T04:24:05.123456+0000 m1 systemd[1]: Starting ${unit}`;
    expect(parseLog(line, 'journal', logPatterns)).toMatchObject([{ pattern: 'start_begins' }]);
  });

  test.each([
    ['Ignoring invalid max threads value 4294967295 > max (100000).', []],
    ['fuse: invalid argument', ['trouble']],
  ])('tells a notice from an unknown error in "%s"', (text, patterns) => {
    const line = `2026-11-23T04:24:05.123456+0000 m1 lxd.daemon[12]: ${text}`;
    expect(parseLog(line, 'journal', logPatterns).map(({ pattern }) => pattern)).toEqual(patterns);
  });

  test.each([
    ['time="2026-11-23T04:24:05Z" level=warning msg="Failed heartbeat"', 'lxd.log', Date.UTC(2026, 10, 23, 4, 24, 5)],
    ['t=2020-05-19T12:07:56+0200 lvl=warn msg="Failed heartbeat"', 'lxd.log', Date.UTC(2020, 4, 19, 10, 7, 56)],
    ['WARN  [2026-11-23T04:24:05Z] Failed heartbeat', 'lxd.log', Date.UTC(2026, 10, 23, 4, 24, 5)],
    [
      '2026-11-23T04:24:05.123456+0000 m1 lxd.daemon[12]: Failed heartbeat',
      'journal',
      Date.UTC(2026, 10, 23, 4, 24, 5, 123),
    ],
    ['Failed heartbeat', 'lxd.log', null],
  ] as const)('parses the timestamp of %s', (line, source, at) => {
    expect(parseLog(line, source, logPatterns).find(({ pattern }) => pattern === 'heartbeat_failed')).toMatchObject({
      at,
      source,
    });
  });

  test('keeps the newest matches of a repeated line, and redacts each of them', () => {
    const toLine = (attempt: number): string =>
      `time="2026-11-23T04:24:05Z" msg="Dqlite: attempt ${attempt}: server 10.0.0.2:8443: no known leader" password=hunter2`;
    const text = Array.from({ length: 100 }, (_, attempt) => toLine(attempt)).join('\n');
    const facts = parseLog(text, 'lxd.log', logPatterns);
    const attempts = facts.filter(({ pattern }) => pattern === 'dqlite_attempt').map(({ captures }) => captures[0]);
    expect(attempts).toEqual(Array.from({ length: 12 }, (_, index) => String(88 + index)));
    expect(JSON.stringify(facts)).not.toContain('hunter2');
  });

  test('keeps captured groups and merges two sources in chronological order', () => {
    const log = parseLog(
      'time="2026-11-23T04:24:05Z" msg="Dqlite: attempt 3: server 10.0.0.2:8443: no known leader"',
      'lxd.log',
      logPatterns,
    );
    const journal = parseLog(
      '2026-11-23T04:24:04.000000+0000 m1 systemd[1]: x: Scheduled restart job, restart counter is at 7.',
      'journal',
      logPatterns,
    );
    expect(log.find(({ pattern }) => pattern === 'dqlite_attempt')?.captures).toEqual([
      '3',
      '10.0.0.2:8443',
      'no known leader',
    ]);
    expect(new Set(mergeLogs(log, journal).map(({ pattern }) => pattern))).toEqual(
      new Set(['systemd_restart', 'dqlite_attempt', 'last_line']),
    );
    expect(mergeLogs(log, journal)[0]?.pattern).toBe('systemd_restart');
  });
});
