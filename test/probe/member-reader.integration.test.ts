/** The listing commands of the member program in a real `sh`, from the request to the parsed records. */
import { mkdirSync, readdirSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import type { ReadResult } from '../../src/domain/listings/records.ts';
import { buildCall, formatCall } from '../../src/lxd/call.ts';
import type { Transport } from '../../src/ports/transport.ts';
import { createMemberReader, type MemberReader, type ReadTarget } from '../../src/probe/member-reader.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { installProgram, runForced } from '../support/member/installed-program.ts';
import { FakeMemberRoot, LXD_DATABASE_DIR } from '../support/member/member-root.ts';

const SECRET = 'c0ffee5ec2e7c0ffee5ec2e7';
/** Answers from `answers/NAME`, where NAME is the last part of the path, followed by the project if there is one. */
const CURL = `#!/bin/sh
for url in "$@"; do :; done
echo "curl $url" >>"$LOCKSTEP_ROOT/calls"
name=\${url##*/}
case $name in ready) cat "$LOCKSTEP_ROOT/answers/ready"; exit ;; *\\&project=*) name=\${name%%\\?*}.\${name##*=} ;; esac
cat "$LOCKSTEP_ROOT/answers/\${name%%\\?*}" 2>/dev/null || { echo 'curl: (28) Operation timed out' >&2; exit 28; }
`;

let root: FakeMemberRoot;
let reader: MemberReader;
/** Everything that left the member. */
let sent: string;
let isInstalled: boolean;
const cluster = aCluster();
const target: ReadTarget = { cluster, member: cluster.members[0]!, signal: new AbortController().signal };

const transport: Transport = {
  exec(_target, request) {
    if (!('call' in request)) throw new Error('expected a call');
    const { code, stdout, stderr } = isInstalled ? runForced(root, formatCall(request.call)) : root.call(request.call);
    sent += `${stdout.toString()}${stderr}`;
    const output = { stdout: Buffer.from(stdout), stderr: Buffer.from(stderr), truncated: false, durationMs: 1 };
    return Promise.resolve({ kind: 'exited', code: code ?? 1, ...output });
  },
  close: () => Promise.resolve(),
};

beforeEach(() => {
  root = new FakeMemberRoot();
  sent = '';
  isInstalled = false;
  reader = createMemberReader({ connect: () => transport, ids: { token: () => 'nonce' } });
  mkdirSync(root.at('dev/shm'), { recursive: true });
  root.standIn('curl', CURL);
  root.answer('systemctl.show', 'ActiveState=active\n');
  root.answer('ready', '200');
});

afterEach(() => {
  const leftovers = readdirSync(root.at('dev/shm'));
  root.dispose();
  expect(leftovers).toEqual([]);
});

function respond(name: string, metadata: unknown): void {
  root.answer(name, `${JSON.stringify({ type: 'sync', status: 'Success', status_code: 200, error: '', metadata })}\n`);
}

function valueOf<T>(result: ReadResult<T>): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

function operation(id: string, more: object = {}): object {
  return {
    id,
    class: 'task',
    description: 'Creating instance',
    created_at: '2026-11-23T04:01:25.57028336Z',
    updated_at: '2026-11-23T04:01:25.57028336Z',
    status: 'Running',
    status_code: 103,
    resources: { containers: ['/1.0/containers/web1'], instances: ['/1.0/instances/web1'] },
    metadata: { secret: SECRET },
    may_cancel: false,
    err: '',
    location: 'm2',
    ...more,
  };
}

function warning(uuid: string, more: object = {}): object {
  const seen = { first_seen_at: '2026-11-23T04:00:00Z', last_seen_at: '2026-11-23T04:30:00Z' };
  const type = 'Storage pool unavailable';
  return { uuid, location: 'm2', project: '', type, count: 3, ...seen, last_message: '', status: 'new', ...more };
}

describe.each([
  ['instances', () => reader.instances(target, 'live')],
  ['warnings', () => reader.warnings(target, 'live')],
  ['operations', () => reader.operations(target, 'all-projects')],
] as const)('reading %s', (_, read) => {
  test('does not touch the socket of a stopped LXD', async () => {
    root.answer('systemctl.show', 'ActiveState=inactive\n');
    expect(await read()).toEqual({ ok: false, error: { kind: 'not-online', member: 'm1' } });
    expect(root.calls().filter((call) => !call.startsWith('systemctl show'))).toEqual([]);
  });

  test('asks a waiting LXD only whether it is ready', async () => {
    root.answer('ready', '503');
    expect(await read()).toMatchObject({ error: { kind: 'not-online' } });
    expect(root.calls().filter((call) => call.startsWith('curl'))).toEqual(['curl http://lxd/internal/ready']);
  });

  test('reports a request that fails', async () => {
    expect(await read()).toMatchObject({ error: { kind: 'failed', text: 'curl: (28) Operation timed out' } });
  });
});

describe('operations', () => {
  test('leave their metadata on the member, whatever it contains', async () => {
    const lookalike = JSON.stringify(operation('ff', { description: SECRET, err: SECRET }));
    const environment = { class: SECRET, err: SECRET, id: 'ff', location: SECRET, may_cancel: SECRET, x: lookalike };
    respond('operations', {
      failure: [operation('a1', { status: 'Failure', err: 'no "space" {left}', requestor: { username: 'ada' } })],
      running: [
        operation('a2', { class: 'token', resources: null, metadata: { addresses: ['x'], secret: SECRET } }),
        operation('a3', { class: 'websocket', metadata: { command: [SECRET], environment, fds: { 0: SECRET } } }),
      ],
    });
    expect(valueOf(await reader.operations(target, 'all-projects'))).toMatchObject({
      isTruncated: false,
      records: [
        { id: 'a1', member: 'm2', status: 'failure', error: 'no "space" {left}', resources: ['/1.0/instances/web1'] },
        { id: 'a2', class: 'token', resources: [], createdAt: Date.UTC(2026, 10, 23, 4, 1, 25, 570) },
        { id: 'a3', class: 'websocket', error: null },
      ],
    });
    expect(sent).not.toMatch(new RegExp(`${SECRET}|ada`));
  });

  test('are read in the format of LXD 6.9', async () => {
    const { location, ...rest } = operation('a1') as Record<string, unknown>;
    respond('operations', { running: [{ ...rest, err_code: 0, location }] });
    expect(valueOf(await reader.operations(target, 'all-projects')).records).toMatchObject([{ member: 'm2' }]);
  });

  test('of a release that names their subject in the metadata have it as a resource', async () => {
    const metadata = { secret: SECRET, entity_url: '/1.0/instances/db1' };
    respond('operations', { running: [{ child_count: 0, ...operation('a1'), resources: {}, metadata }] });
    const { records } = valueOf(await reader.operations(target, 'all-projects'));
    expect(records).toMatchObject([{ id: 'a1', resources: ['/1.0/instances/db1'] }]);
    expect(sent).not.toContain(SECRET);
  });

  test('in an unknown format are an error, not an empty list', async () => {
    respond('operations', { running: [{ operation: operation('a1') }] });
    expect(await reader.operations(target, 'all-projects')).toMatchObject({ error: { kind: 'failed' } });
    expect(sent).not.toContain(SECRET);
  });

  test('are read project by project from an old LXD, each once', async () => {
    respond('projects', ['/1.0/projects/default', '/1.0/projects/shop']);
    respond('operations.default', { running: [operation('a1')] });
    respond('operations.shop', { running: [operation('a1'), operation('a2')] });
    expect(valueOf(await reader.operations(target, 'per-project')).records.map(({ id }) => id)).toEqual(['a1', 'a2']);
  });

  test("report LXD's own error", async () => {
    root.answer('operations', '{"type":"error","error_code":500,"error":"Failed connecting to member \\"m3\\""}');
    expect(await reader.operations(target, 'all-projects')).toMatchObject({
      error: { kind: 'failed', member: 'm1', text: 'Failed connecting to member "m3"' },
    });
  });
});

describe('warnings', () => {
  test('leave out the resolved ones, and are redacted', async () => {
    const message = `Failed to run: mount {a} "status":"resolved" password=${SECRET}`;
    respond('warnings', [warning('w1', { last_message: message }), warning('w2', { status: 'resolved' })]);
    expect(valueOf(await reader.warnings(target, 'live')).records).toMatchObject([
      { id: 'w1', member: 'm2', count: 3, message: 'Failed to run: mount {a} "status":"resolved" password=[redacted]' },
    ]);
  });

  test.each([[[]], [null]])('can be %j', async (metadata) => {
    respond('warnings', metadata);
    expect(valueOf(await reader.warnings(target, 'live'))).toEqual({ records: [], isTruncated: false, dumpedAt: null });
  });

  test('are marked as incomplete beyond the size limit', async () => {
    const last_message = 'x'.repeat(3000);
    respond(
      'warnings',
      Array.from({ length: 1500 }, (_, index) => warning(`w${index}`, { last_message })),
    );
    const { records, isTruncated } = valueOf(await reader.warnings(target, 'live'));
    expect(isTruncated).toBe(true);
    expect(records.length).toBeGreaterThan(1000);
  });
});

describe('the database dump', () => {
  function writeDump(instances: number): void {
    mkdirSync(root.at(`${LXD_DATABASE_DIR}/global`), { recursive: true });
    const database = openDatabase(root.at(`${LXD_DATABASE_DIR}/global/db.bin`));
    database.exec(`
      CREATE TABLE nodes (id INTEGER PRIMARY KEY, name); INSERT INTO nodes VALUES (1, 'm2');
      CREATE TABLE projects (id INTEGER PRIMARY KEY, name); INSERT INTO projects VALUES (1, 'shop');
      CREATE TABLE instances (id INTEGER PRIMARY KEY, node_id, project_id, name, type);
      WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${instances})
        INSERT INTO instances SELECT i, 1, 1, 'c' || i, i = 2 FROM n WHERE i <= ${instances};
      CREATE TABLE instances_config (instance_id, key, value, UNIQUE (instance_id, key));
      INSERT INTO instances_config VALUES (1, 'volatile.last_state.power', 'RUNNING'),
        (1, 'cloud-init.user-data', '${SECRET}'), (2, 'volatile.last_state.power', '${SECRET}');
      CREATE TABLE warnings (uuid, node_id, project_id, type_code, status, count, first_seen_date, last_seen_date,
        last_message);
      INSERT INTO warnings VALUES ('w1', 1, NULL, 24, 2, 7, '2026-11-23 04:00:00+00:00', '2026-11-23 04:30:00+00:00',
        'a, "b"' || char(10) || 'c'), ('w2', 1, NULL, 21, 3, 1, 0, 0, '')`);
    database.close();
  }

  test('has the instances without their configuration, and needs no daemon', async () => {
    writeDump(2);
    expect(valueOf(await reader.instances(target, 'disk'))).toEqual({
      records: [
        { member: 'm2', project: 'shop', name: 'c1', type: 'container', lastRecorded: 'running' },
        { member: 'm2', project: 'shop', name: 'c2', type: 'virtual-machine', lastRecorded: null },
      ],
      isTruncated: false,
      dumpedAt: expect.any(Number),
    });
    expect(sent).not.toContain(SECRET);
    expect(root.calls()).toEqual([]);
  });

  test.each([
    [0, 0, false],
    [20_000, 20_000, false],
    [25_000, 20_000, true],
  ])('with %i instances lists %i', async (count, listed, isTruncated) => {
    writeDump(count);
    const listing = valueOf(await reader.instances(target, 'disk'));
    expect([listing.records.length, listing.isTruncated]).toEqual([listed, isTruncated]);
  });

  test('has the unresolved warnings', async () => {
    writeDump(0);
    expect(valueOf(await reader.warnings(target, 'disk')).records).toMatchObject([
      { type: 'Storage pool unavailable', status: 'acknowledged', count: 7, project: null, message: 'a, "b"\nc' },
    ]);
  });

  test('is an error if it is missing', async () => {
    expect(await reader.instances(target, 'disk')).toMatchObject({ error: { kind: 'failed' } });
  });
});

describe('the log', () => {
  const ALL = { maxLines: 100, sinceMs: null };
  const entry = (text: string): string => `2026-11-23T04:01:25.570283+0100 m1 lxd.daemon[62]: ${text}\n`;
  const writeJournal = (texts: readonly string[]): void =>
    root.answer('journalctl', texts.map(entry).toReversed().join(''));
  const readTexts = async (range = ALL) => valueOf(await reader.log(target, range)).lines.map(({ text }) => text);

  test('is read without LXD, oldest line first', async () => {
    writeJournal(['=> Starting LXD', 'time="2026-11-23T03:01:25Z" level=error msg="Failed" err="a \\"b\\""']);
    const at = Date.UTC(2026, 10, 23, 3, 1, 25, 570);
    expect(valueOf(await reader.log(target, { maxLines: 100, sinceMs: 3_600_000 }))).toEqual({
      lines: [
        { at, program: 'lxd.daemon', text: '=> Starting LXD' },
        { at, program: 'lxd.daemon', text: 'level=error msg="Failed" err="a \\"b\\""' },
      ],
      limit: null,
    });
    expect(root.calls()).toEqual([expect.stringMatching(/^journalctl -u snap.lxd.daemon.service .* --since @\d+$/)]);
  });

  test('leaves debug output on the member, including the pieces of a line that journald has split', async () => {
    const kept = ['panic: runtime error', '\t/build/lxd/daemon.go:12 +0x1d', 'Error: no "x\\y"'];
    writeJournal([
      `time="2026-11-23T03:01:25Z" level=debug msg="Handling API request" url="/1.0/x?${SECRET}"`,
      `time="2026-11-23T03:01:25Z" level=debug msg="WriteJSON\\n\\t{\\"a\\": \\"level=error ${SECRET}`,
      SECRET.repeat(2000),
      `${SECRET}\\"\\n\\t}" http_code=200`,
      `t=2026-11-23T03:01:25+0000 lvl=dbug msg="${SECRET}"`,
      `DEBUG  [2026-11-23T03:01:25Z] API Request\n      {"a": "${SECRET}"}`,
      `LIBDQLITE[62] 2026-11-23T03:01:25 exec INSERT ${SECRET}`,
      ...kept,
    ]);
    expect(await readTexts()).toEqual(kept);
    expect(sent).not.toContain(SECRET);
  });

  test('is redacted', async () => {
    writeJournal([`time="2026-11-23T03:01:25Z" level=warning msg="Bad request" url="/1.0/x?secret=${SECRET}"`]);
    expect(await readTexts()).toEqual(['level=warning msg="Bad request" url="/1.0/x?secret=[redacted]"']);
  });

  test('keeps the newest lines at the line limit and at the size limit', async () => {
    writeJournal(Array.from({ length: 3000 }, (_, index) => `Error: ${index} ${'x'.repeat(3000)}`));
    for (const maxLines of [2, 5000]) {
      const { lines, limit } = valueOf(await reader.log(target, { maxLines, sinceMs: null }));
      expect(limit).toBe('size');
      expect(lines.length).toBeLessThan(Math.min(maxLines + 1, 3000));
      expect(lines.at(-1)?.text).toMatch(/^Error: 2999 x{1900,1999}$/);
    }
  });

  test('has the newest lines after a timeout, and is an error after any other failure', async () => {
    writeJournal(['=> Starting LXD']);
    root.answer('journalctl.code', '124');
    expect(valueOf(await reader.log(target, ALL))).toMatchObject({
      lines: [{ text: '=> Starting LXD' }],
      limit: 'time',
    });
    root.standIn('journalctl', '#!/bin/sh\necho "Failed to open journal" >&2\nexit 1\n');
    expect(await reader.log(target, ALL)).toMatchObject({ error: { kind: 'failed', text: 'Failed to open journal' } });
  });
});

describe('the installed program', () => {
  beforeEach(() => {
    isInstalled = true;
    installProgram(root, null);
  });

  test('serves the commands on a read-only member, and logs no change', async () => {
    respond('operations', {});
    respond('warnings', []);
    respond('sql', { Results: [{ columns: ['member'], rows: [['']] }] });
    const results = [
      await reader.operations(target, 'all-projects'),
      await reader.warnings(target, 'live'),
      await reader.instances(target, 'live'),
      await reader.log(target, { maxLines: 1, sinceMs: 1 }),
    ];
    expect(results.map(({ ok }) => ok)).toEqual([true, true, true, true]);
    expect(root.journal()).toEqual([]);
  });

  test('is reported as outdated if it lacks the command', async () => {
    const path = 'usr/local/bin/lockstep-member';
    root.put(path, root.read(path).replace(/^(OTHER_COMMANDS=.*) read-log/m, '$1'), 0o755);
    expect(await reader.log(target, { maxLines: 1, sinceMs: null })).toEqual({
      ok: false,
      error: { kind: 'program-outdated', member: 'm1' },
    });
  });

  test.each([
    ['read-log', { lines: 0 }],
    ['read-log', { lines: 10_001 }],
    ['read-log', { lines: 1, since: '-1' }],
    ['read-log', { lines: 1, since: 'today' }],
    ['read-log', { lines: 1, unit: 'ssh' }],
    ['list-instances', { source: '/etc/passwd' }],
    ['list-warnings', {}],
    ['list-operations', { 'per-project': 'shop' }],
  ])('refuses %s %j', (command, args) => {
    expect(runForced(root, formatCall(buildCall(command, { nonce: 'n', ...args }))).stdout).toContain(
      'reason=bad-argument',
    );
    expect(root.calls()).toEqual([]);
  });
});
