/** Tests the probe's measurements for the health checks: warnings, pools, networks, certificates and connectivity. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:https';
import { promisify } from 'node:util';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import { createOnlineMember, type FakeMemberRoot, SNAP_COMMON_DIR } from '../support/member/member-root.ts';
import { evaluateShell, PROBE_CALL, parseProbeOutput, probe, readShellConstant } from '../support/member/probe.ts';
import { hasProgram } from '../support/runner/programs.ts';
import { TLS } from '../support/system/tls.ts';
import { buildProbeCall, LINK_TEST_PREFIX } from '../../src/lxd/probe-calls.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { parseInstanceRecords } from '../../src/lxd/parse/instance-records.ts';
import { parseServices } from '../../src/lxd/parse/services.ts';
import { formatWarningType } from '../../src/messages/cards/listings.ts';
import { getServerCertificate } from '../../src/simulator/model/trust.ts';

const roots: FakeMemberRoot[] = [];

function createMember(): FakeMemberRoot {
  const root = createOnlineMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
  roots.push(root);
  return root;
}

afterEach(() => {
  for (const root of roots.splice(0)) root.dispose();
});

function formatSqlResponse(...results: readonly unknown[]): string {
  return JSON.stringify({ metadata: { Results: results } });
}

describe('the records of the instances', () => {
  function readRecords(
    setup: string,
    version = '5.21.3',
    known?: string,
    extensions = ['operations_get_query_all_projects'],
  ) {
    const database = openDatabase(':memory:').exec(`
CREATE TABLE nodes (id, name);
CREATE TABLE projects (id, name);
CREATE TABLE instances (node_id, project_id, name, type, id AS (project_id));
CREATE TABLE storage_pools (id, name, driver, state);
CREATE TABLE storage_volumes (id, name, storage_pool_id, node_id, type, project_id);
CREATE TABLE instances_config (instance_id, key, value);
CREATE TABLE operations (id INTEGER PRIMARY KEY, uuid DEFAULT 'f00d', node_id, type, project_id);
INSERT INTO nodes VALUES (1, 'm1'), (2, 'm2');
INSERT INTO projects VALUES (1, 'default'), (2, 'shop');
${setup}`);
    const statement = database.prepare(RECORDS_SQL);
    const columns = statement.columns().map(({ name }) => name);
    const bytes = Buffer.from(formatSqlResponse({ columns, rows: statement.raw().all() }));
    const parts = new Map([['records', { code: 0, bytes }]]);
    if (known !== undefined) parts.set('own-operations', { code: 0, bytes: Buffer.from(known) });
    return parseInstanceRecords(parts, version, { serverName: 'm1', extensions });
  }
  const RECORDS_SQL = readShellConstant('RECORDS_SQL');

  test('has the process names on each member, and those that are not recorded as running', () => {
    const running = "INSERT INTO instances_config VALUES (1, 'volatile.last_state.power', 'RUNNING')";
    expect(readRecords(`INSERT INTO instances VALUES (1, 1, 'web', 0), (1, 2, 'web', 0); ${running}`)).toEqual([
      {
        member: 'm1',
        names: expect.toSatisfy((names) => names.toSorted().join() === 'shop_web,web'),
        stopped: ['shop_web'],
        splitVolumes: [],
        isMoving: false,
      },
      { member: 'm2', names: [], stopped: [], splitVolumes: [], isMoving: false },
    ]);
  });

  test.each([
    ['a live migration', '5.21.3', 12, true],
    ['a launch', '5.21.3', 8, false],
    ['a deletion', '5.21.3', 15, false],
    ['an exec session', '5.21.3', 20, false],
    ['an evacuation', '5.0.4', 54, true],
    ['an evacuation', '5.14', 54, true],
    ['a restore', '5.15', 56, true],
    ['a restore', '5.21.3', 56, true],
    ['a restore', '6.9', 58, true],
    ['automatic healing', '5.14', 60, false],
    ['automatic healing', '5.21.3', 61, false],
    ['automatic healing', '6.9', 63, false],
  ])('%s in LXD %s', (_, version, type, isMoving) => {
    const records = readRecords(`INSERT INTO operations (node_id, type) VALUES (2, ${type})`, version);
    expect(records.map((one) => one.isMoving)).toEqual([false, isMoving]);
  });

  test('ignores the finished operations that newer releases keep', () => {
    const setup =
      'ALTER TABLE operations ADD status_code; INSERT INTO operations (node_id, type, status_code) VALUES (1, 12, 103), (2, 12, 200)';
    expect(readRecords(setup, '6.9').map((one) => one.isMoving)).toEqual([true, false]);
  });

  test('has the oldest operation of each type, without sessions', () => {
    const rows = "('a', 1, 8), ('b', 1, 8), ('c', 1, 11), ('d', 2, 20)";
    const records = readRecords(`INSERT INTO operations (uuid, node_id, type) VALUES ${rows}`);
    expect(records.map((one) => one.operationIds)).toEqual([['a', 'c'], undefined]);
  });

  test('names the instances that still have a temporary cluster.evacuate', () => {
    const records = readRecords(`INSERT INTO instances VALUES (1, 1, 'db', 0), (1, 2, 'web', 0);
      INSERT INTO instances_config (instance_id, key, value) SELECT id, 'user.lockstep.evacuate', 'unset' FROM instances WHERE name = 'db'`);
    expect(records.map((one) => one.overridden)).toEqual([['db'], undefined]);
  });

  describe('with rows that the daemon of m1 may not know', () => {
    const ROWS = `INSERT INTO operations (uuid, node_id, type, project_id)
      VALUES ('a', 1, 11, 1), ('b', 1, 8, 1), ('c', 1, 8, 1), ('d', 1, 16, 2), ('e', 2, 11, 1)`;
    const KNOWS_C = '{"metadata":{"running":["/1.0/operations/c"]}}';

    test('leaves out only its own', () => {
      expect(readRecords(ROWS, '5.21.3', KNOWS_C)).toEqual([
        {
          member: 'm1',
          names: [],
          stopped: [],
          splitVolumes: [],
          isMoving: false,
          isChanging: true,
          operationIds: ['c'],
          hasLeftoverOperations: true,
        },
        { member: 'm2', names: [], stopped: [], splitVolumes: [], isMoving: true, operationIds: ['e'] },
      ]);
    });

    test('keeps those of other projects if the daemon lists only the default one', () => {
      expect(readRecords(ROWS, '5.0.2', KNOWS_C, [])[0].operationIds).toEqual(['c', 'd']);
    });

    test.each([
      ['is an error', '5.21.3', '{"type":"error","metadata":null}'],
      ['is cut off', '5.21.3', '{"metadata":{"running":["/1.0/op'],
      ['has another format', '5.21.3', '{"metadata":{"running":[{"id":"c"}]}}'],
      ['comes from the table itself', '6.8', KNOWS_C],
    ])('keeps all if the answer %s', (_, version, answer) => {
      expect(readRecords(ROWS, version, answer)).toEqual(readRecords(ROWS, version));
    });
  });

  test('the probe asks the daemon for its own operations after it has read the rows', () => {
    const root = createMember();
    const rows = [
      ['instances', 'm1', ''],
      ['operations', 'm1', '11'],
      ['oldest', 'm1', '11:a'],
      ['unfinished', 'm1', '1:11:a:0'],
    ];
    root.answer('curl.records', formatSqlResponse({ columns: ['kind', 'member', 'list'], rows }));
    expect(probe(root).records).toEqual([{ member: 'm1', names: [], isMoving: false, hasLeftoverOperations: true }]);
    expect(root.read('calls')).toMatch(
      /\/records .* User-Agent: lxd-cluster-notifier http:\/\/lxd\/1\.0\/operations\?/s,
    );
  });

  test('is unknown beyond 20,000 instances, because those cut off would look unrecorded', () => {
    const insert = (count: number) =>
      `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ${count}) INSERT INTO instances SELECT 1, 1, 'c' || i, 0 FROM n`;
    expect(readRecords(insert(20_000))[0].names).toHaveLength(20_000);
    expect(readRecords(insert(25_000))).toBeNull();
  });
});

test('lists the MicroCloud snaps with their versions and holds', () => {
  const text = `Name        Version  Rev   Tracking      Publisher   Notes
microceph   19.2.0   1393  squid/stable  canonical✓  in-cohort
microcloud  2.1.0    1144  2/stable      canonical✓  in-cohort,held
microovn    24.03.2  667   24.03/stable  canonical✓  -
`;
  const parts = new Map([['companions', { name: 'companions', code: 0, bytes: Buffer.from(text) }]]);
  expect(parseServices(parts, 0).companions).toEqual([
    { name: 'microceph', version: '19.2.0', isHeld: false },
    { name: 'microcloud', version: '2.1.0', isHeld: true },
    { name: 'microovn', version: '24.03.2', isHeld: false },
  ]);
});

describe('warnings, pools and networks', () => {
  /** The columns that the query uses, as defined in LXD 5.0 to 6.9. The probed member is m1. */
  const DATABASE = `
CREATE TABLE nodes (id, name);
CREATE TABLE projects (id, name);
CREATE TABLE instances (id, name);
CREATE TABLE storage_pools (id, name, driver, state);
CREATE TABLE storage_pools_nodes (storage_pool_id, node_id, state);
CREATE TABLE storage_pools_config (storage_pool_id, node_id, key, value);
CREATE TABLE networks (id, project_id, name, state, type);
CREATE TABLE networks_nodes (network_id, node_id, state);
CREATE TABLE warnings (node_id, project_id, entity_id, type_code, status, count, last_seen_date, last_message);
INSERT INTO nodes VALUES (1, 'm1'), (2, 'm2');
INSERT INTO projects VALUES (1, 'default'), (2, 'shop');
INSERT INTO storage_pools VALUES (1, 'data', 'dir', 1), (2, 'fast', 'zfs', 1), (3, 'new', 'dir', 1);
INSERT INTO storage_pools_nodes VALUES (1, 1, 1), (2, 1, 1), (2, 2, 0), (3, 1, 0);
INSERT INTO storage_pools_config VALUES (1, 2, 'source', '/other'), (1, 1, 'source', '/srv/data'), (1, 1, 'key', 'SECRET');
INSERT INTO networks VALUES (1, 1, 'ovn', 1, 0), (2, 2, 'ovn', 1, 3);
INSERT INTO warnings VALUES
  (1, NULL, 1, 24, 2, 7, '2026-11-23 04:01:25.570283361+00:00', 'no such' || CHAR(10) || 'directory'),
  (2, NULL, 2, 24, 1, 1, '2026-11-23 04:01:25', 'on another member'),
  (1, NULL, 2, 24, 3, 1, '2026-11-23 04:01:25', 'resolved'),
  (1, NULL, NULL, 2, 1, 1, '2026-11-23 04:01:25', 'a missing cgroup controller'),
  (1, 2, 2, 20, 1, 3, '2026-11-23 04:01:25', 'ovn-nbctl timed out'),
  (1, NULL, -1, 26, 1, 1, '2026-11-23 04:01:25', 'Failed applying OIDC configuration');`;

  test("reports this member's unresolved warnings and what they make unavailable", () => {
    const statement = openDatabase(':memory:').exec(DATABASE).prepare(readShellConstant('RESOURCES_SQL'));
    const root = createMember();
    const columns = statement.columns().map(({ name }) => name);
    root.answer('curl.resources', formatSqlResponse({ columns, rows: statement.raw().all() }));
    const { stdout } = root.call(PROBE_CALL);
    expect(stdout.toString()).not.toContain('SECRET');
    const { warnings, pools, networks } = parseProbeOutput(stdout);
    const lastSeenAt = Date.UTC(2026, 10, 23, 4, 1, 25);
    expect(warnings).toMatchObject([
      { type: 'pool-unavailable', entity: 'data', project: null, isAcknowledged: true, count: 7, lastSeenAt },
      { type: 'network-unavailable', entity: 'ovn', project: 'shop', isAcknowledged: false, count: 3, lastSeenAt },
      { type: 'oidc-unavailable', entity: null, project: null },
    ]);
    expect(pools).toEqual([
      {
        name: 'data',
        project: null,
        state: 'unavailable',
        error: 'no such directory',
        driver: 'dir',
        source: '/srv/data',
      },
      { name: 'fast', project: null, state: 'created', error: null, driver: 'zfs' },
      { name: 'new', project: null, state: 'pending', error: null, driver: 'dir' },
    ]);
    expect(networks).toEqual([
      { name: 'ovn', project: 'default', state: 'created', error: null },
      { name: 'ovn', project: 'shop', state: 'unavailable', error: 'ovn-nbctl timed out', isOvn: true },
    ]);
  });

  test.each([
    [15, 'Missing virtiofsd'],
    [16, 'Skipping AppArmor for dnsmasq due to raw.dnsmasq being set'],
    [18, 'Proxy bridge netfilter not enabled'],
    [23, 'Storage pool unavailable'],
    [24, 'Unable to update cluster certificate'],
    [25, 'SELinux support has been disabled'],
    [26, 'Type 26'],
  ])("names Incus's warning type %i", (code, name) => {
    const type = evaluateShell('probe', 'select_packaging deb-incus; printf %s "$WARNING_TYPE_SQL"');
    const query = openDatabase(':memory:').prepare(`SELECT ${type} FROM (SELECT ${code} AS type_code)`);
    expect(formatWarningType(query.pluck().get() as number)).toBe(name);
  });

  test.each([
    ['snap-lxd', 23],
    ['deb-incus', 22],
  ])('recognizes that %s cannot run virtual machines', (packaging, code) => {
    const sql = evaluateShell('probe', `select_packaging ${packaging}; printf %s "$WARNING_TYPE_SQL"`);
    const statement = openDatabase(':memory:')
      .exec(`${DATABASE} DELETE FROM warnings; INSERT INTO warnings VALUES (1, NULL, -1, ${code}, 1, 1, '', 'no KVM');`)
      .prepare(readShellConstant('RESOURCES_SQL').replaceAll('type_code', sql));
    const root = createMember();
    const columns = statement.columns().map(({ name }) => name);
    root.answer('curl.resources', formatSqlResponse({ columns, rows: statement.raw().all() }));
    expect(probe(root).warnings).toMatchObject([{ type: 'vms-unsupported', message: 'no KVM' }]);
  });

  test("reports them as unknown, with LXD's error, if the query fails", () => {
    const root = createMember();
    root.answer('curl.resources', '{"type":"error","error":"database is locked"}');
    const facts = probe(root);
    expect(facts).toMatchObject({ warnings: null, pools: null, networks: null });
    expect(facts.failedParts).toContainEqual({ part: 'resources', reason: 'unparsable', text: 'database is locked' });
  });

  test('leaves them out on a release without warnings', () => {
    const root = createMember();
    root.answer('curl.resources', '{"type":"error","error":"Failed to execute query: no such table: warnings"}');
    const facts = probe(root);
    expect(facts).not.toHaveProperty('pools');
    expect(facts.failedParts.map(({ part }) => part)).not.toContain('resources');
  });
});

test('reads the dates of a certificate, and not a private key in the same file', () => {
  const root = createMember();
  const key = '-----BEGIN EC PRIVATE KEY-----\nSECRET\n-----END EC PRIVATE KEY-----\n';
  root.put(`${SNAP_COMMON_DIR}/lxd/cluster.crt`, key + getServerCertificate('m1').pem + key);
  root.put(`${SNAP_COMMON_DIR}/lxd/server.crt`, key);
  const { stdout } = root.call(PROBE_CALL);
  expect(stdout.toString()).not.toContain('SECRET');
  expect(parseProbeOutput(stdout).certificates).toEqual({
    cluster: { notBefore: Date.UTC(2020, 0, 1), notAfter: Date.UTC(2099, 11, 31) },
    server: null,
  });
});

test('sends no debug lines from the log or the journal', () => {
  const root = createMember();
  const lines = [
    'time="2026-11-23T04:35:55Z" level=error msg="Failed to start the daemon"',
    'time="2026-11-23T04:35:56Z" level=debug msg="API request" body="dqlite SECRET"',
  ];
  root.put(`${SNAP_COMMON_DIR}/lxd/logs/lxd.log`, `${lines.join('\n')}\n`);
  root.answer('journalctl.-u', lines.map((line) => `2026-11-23T04:35:56.0+0000 m1 lxd.daemon[42]: ${line}\n`).join(''));
  root.answer('curl.ready.code', '503');
  const output = root.call(PROBE_CALL).stdout.toString();
  expect(output.match(/Failed to start the daemon/g)).toHaveLength(2);
  expect(output).not.toContain('SECRET');
});

describe('the daemon', () => {
  test('is reported as suspended, with its age and the age of its unit state', () => {
    const root = createMember();
    root.put('proc/uptime', '100.50 7.00\n');
    root.put('proc/4242/stat', `4242 (lxd) T 1${' 0'.repeat(17)} 900 0\n`);
    root.answer('systemctl.show', 'LoadState=loaded\nActiveState=active\nStateChangeTimestampMonotonic=8000000\n');
    root.answer('curl.ready.code', '000');
    expect(probe(root)).toMatchObject({
      notReadyReason: 'timed-out',
      process: { state: 'suspended', ageMs: 91_500 },
      unit: { stateAgeMs: 92_500 },
    });
  });

  test('is reported as shutting down if it says so', () => {
    const root = createMember();
    root.answer('curl.ready.code', '503');
    root.answer('curl.not-ready', '{"type":"error","error":"LXD daemon is shutting down"}');
    expect(probe(root)).toMatchObject({ ready: 'not-ready', notReadyReason: 'shutting-down' });
  });

  test('has the load state of both units reported even if systemd does not know the service', () => {
    const root = createMember();
    root.answer('systemctl.show', 'LoadState=not-found\nActiveState=inactive\n\nLoadState=masked\n');
    expect(probe(root)).toMatchObject({ unit: null, unitLoad: { service: 'not-found', socket: 'masked' } });
  });
});

describe('connectivity', () => {
  const OWN = 'own.test:8443';

  /** `cases` are the branches of a shell `case` on curl's arguments, which stand for the connection tests. */
  function createMemberWithPeers(peers: readonly string[], cases: string, status = 'Offline') {
    const root = createMember();
    const rows = [OWN, ...peers].map((address, index) => [index + 1, address, 0, `m${index + 1}`]);
    root.answer(
      'curl.local',
      formatSqlResponse(
        { columns: ['id', 'address', 'role', 'name'], rows },
        { columns: ['version'], rows: [[43]] },
        { columns: ['key', 'value'], rows: [['cluster.https_address', OWN]] },
      ),
    );
    root.answer('curl.members', JSON.stringify({ metadata: [{ server_name: 'm2', status }] }));
    root.standIn('curl-api', root.read('bin/curl'));
    root.standIn('curl', `#!/bin/sh\ncase $* in\n*--unix-socket*) exec curl-api "$@" ;;\n${cases}\nesac\n`);
    return root;
  }

  function probeWithPeers(peers: readonly string[], cases: string, status = 'Offline') {
    return probe(createMemberWithPeers(peers, cases, status)).connectivity;
  }

  test.skipIf(!hasProgram('curl'))('sends a large OPTIONS * with the real curl, and never offers HTTP/2', async () => {
    const offers: string[][] = [];
    const ALPNCallback = ({ protocols }) => offers.push(protocols) && protocols[0];
    const requests: unknown[] = [];
    const server = createServer({ ...TLS, ALPNCallback }, ({ method, url, headers }, response) => {
      requests.push([method, url, headers.padding.length]);
      response.end();
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const root = createMemberWithPeers([address], '*//127.0.0.1:*) PATH=/usr/bin:/bin exec curl "$@" ;;');
    const env = { PATH: `${root.at('bin')}:/usr/bin:/bin`, LOCKSTEP_ROOT: root.path };
    const { stdout } = await promisify(execFile)('sh', ['-c', buildCallScript(PROBE_CALL)], {
      env,
      encoding: 'buffer',
    });
    expect(parseProbeOutput(stdout).connectivity.peers).toMatchObject([{ address, result: 'connected' }]);
    expect(offers).toEqual([]);
    expect(requests).toEqual([['OPTIONS', '*', 9216]]);
  });

  test('tells apart the ways in which a connection fails', () => {
    const peers = [
      'a.test:8443',
      'b.test:8443',
      'c.test:8443',
      'd.test:8443',
      'e.test:8443',
      'f.test:8443',
      'g.test:8443',
      '[2001:db8::1]:8443',
    ];
    const connectivity = probeWithPeers(
      peers,
      `*//a.test*) echo 0.0 0.0; echo '* connect to a port 8443 failed: Connection refused' >&2; exit 7 ;;
*//b.test*) echo 0.0 0.0; echo '* Immediate connect fail for b: Network is unreachable' >&2; exit 7 ;;
*//c.test*) echo 0.0 0.0; exit 28 ;;
*//d.test*) echo 0.001 0.0; exit 28 ;;
*//e.test*) echo 0.0 0.0; exit 6 ;;
*//f.test*) echo 0.001 0.02; exit 28 ;;
*//g.test*) echo 0.001 1.9; exit 28 ;;
*) echo 0.001 0.02 ;;`,
    );
    const results = [
      'refused',
      'no-route',
      'timed-out',
      'no-handshake',
      'unresolved',
      'stalled',
      'connected',
      'connected',
    ];
    expect(connectivity).toEqual({
      ownAddress: 'present',
      peers: peers.map((address, index) => ({ address, name: `m${index + 2}`, result: results[index] })),
      self: 'connected',
    });
  });

  test.each([
    ['missing', '*--interface*) exit 45 ;;'],
    ['unresolved', '*--interface*) exit 45 ;;\n*) exit 6 ;;'],
  ])('finds that the own address is %s', (ownAddress, cases) => {
    expect(probeWithPeers([], cases)).toMatchObject({ ownAddress, peers: [] });
  });

  test('tests at most 16 addresses', () => {
    const peers = Array.from({ length: 30 }, (_, index) => `p${index}.test:8443`);
    expect(probeWithPeers(peers, '')?.peers?.map(({ address }) => address)).toEqual(peers.slice(0, 15));
  });

  test('lists the voters first, so that they are among those 16 in a large cluster', () => {
    const database = openDatabase(':memory:');
    database.exec('CREATE TABLE raft_nodes (id INTEGER PRIMARY KEY, role INTEGER)');
    for (let id = 1; id <= 50; id += 1) database.exec(`INSERT INTO raft_nodes VALUES (${id}, ${id > 47 ? 0 : 2})`);
    const rows = database.prepare(readShellConstant('RAFT_SQL')).all();
    expect(rows.slice(0, 4).map(({ id }) => id)).toEqual([48, 49, 50, 1]);
  });

  test('tests only the peers, and only on request, while all members are online', () => {
    const root = createMemberWithPeers(['a.test:8443'], '', 'Online');
    expect(probe(root).connectivity).toBeUndefined();
    const { stdout } = root.call(buildProbeCall({ nonce: `${LINK_TEST_PREFIX}nonce` }));
    expect(String(stdout).match(/^(?:peer|own) \S+ \d+/gm)).toEqual(['peer a.test:8443 0']);
  });
});
