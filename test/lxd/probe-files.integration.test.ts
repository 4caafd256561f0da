import { createHash } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test } from 'vitest';
import { buildCallScript } from '../../src/lxd/program.ts';
import {
  SNAP_COMMON_DIR,
  LXD_DATABASE_DIR,
  addSnapdApi,
  createOnlineMember,
  type FakeMemberRoot,
} from '../support/member/member-root.ts';
import { PROBE_CALL, probe } from '../support/member/probe.ts';

const MEMBER_DIR = fileURLToPath(new URL('../../src/lxd/member/', import.meta.url));
const roots: FakeMemberRoot[] = [];

function createMember(): FakeMemberRoot {
  const root = createOnlineMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
  roots.push(root);
  return root;
}

afterEach(() => {
  for (const root of roots.splice(0)) root.dispose();
});

function pem(bytes: Uint8Array, width = 64): string {
  const body =
    Buffer.from(bytes)
      .toString('base64')
      .match(new RegExp(`.{1,${width}}`, 'g')) ?? [];
  return ['-----BEGIN CERTIFICATE-----', ...body, '-----END CERTIFICATE-----', ''].join('\n');
}

describe('cluster certificate', () => {
  const bytes = Buffer.from('a certificate is a row of bytes'.repeat(20));
  const hash = createHash('sha256').update(bytes).digest('hex');

  test('has the same hash regardless of line wrapping and appended certificates', () => {
    const root = createMember();
    root.put(`${SNAP_COMMON_DIR}/lxd/cluster.crt`, pem(bytes));
    expect(probe(root).clusterCertificate).toBe(hash);
    root.put(`${SNAP_COMMON_DIR}/lxd/cluster.crt`, `${pem(bytes, 70)}${pem(Buffer.from('an intermediate'))}`);
    expect(probe(root).clusterCertificate).toBe(hash);
  });

  test('is unknown if the file is missing or empty, and the private key is never read', () => {
    const root = createMember();
    root.put(`${SNAP_COMMON_DIR}/lxd/cluster.key`, 'SECRET', 0o600);
    expect(probe(root).clusterCertificate).toBeNull();
    root.put(`${SNAP_COMMON_DIR}/lxd/cluster.crt`, '');
    expect(probe(root).clusterCertificate).toBeNull();
    // The probe only tests whether a supplied key exists.
    expect(buildCallScript(PROBE_CALL).replaceAll(/\[ -[ef] "\$LOCKSTEP_DIR\/new-cluster\.key" \]/g, '')).not.toContain(
      'cluster.key',
    );
  });
});

test.for([
  ['rw,relatime', 'rw,errors=remount-ro', false],
  ['ro,relatime', 'rw', true],
  ['rw,relatime', 'ro,errors=remount-ro', true],
  ['rw,relatime', 'rw,errors=remount-ro,emergency_ro', true],
  ['rw,relatime', 'rw,shutdown', true],
] as const)(
  'a database on a mount with %s and a file system with %s is read-only: %s',
  ([mount, options, expected]) => {
    const root = createMember();
    expect(probe(root)).not.toHaveProperty('isDiskReadOnly');
    root.put('/proc/self/fdinfo/3', 'pos:\t0\nflags:\t0100000\nmnt_id:\t31\nino:\t2\n');
    root.put(
      '/proc/self/mountinfo',
      [
        '30 1 8:1 / / ro,relatime shared:1 - ext4 /dev/sda1 ro',
        `31 30 8:2 / /var ${mount} shared:2 - ext4 /dev/sda2 ${options}`,
        '310 30 7:0 / /snap/lxd/1 ro,nodev - squashfs /dev/loop0 ro\n',
      ].join('\n'),
    );
    expect(probe(root).isDiskReadOnly).toBe(expected);
  },
);

test('detects a system-wide refresh hold, which snap list does not show', () => {
  const root = createMember();
  root.answer(
    'snap.list',
    'Name  Version  Rev  Tracking  Publisher  Notes\nlxd  5.21.2-2f4ba6b  30131  5.21/stable  canonical  -\n',
  );
  expect(probe(root).snap?.held).toBe(false);
  root.answer('snap.get', 'forever\n');
  expect(probe(root).snap?.held).toBe(true);
});

describe("snapd's API", () => {
  const CHANGE = { id: '9', summary: 'Refresh "lxd" snap', status: 'Error', 'spawn-time': '2026-11-23T04:00:00Z' };

  function createMemberWithSnapd(results: Readonly<Record<string, unknown>> = {}): FakeMemberRoot {
    const root = createMember();
    addSnapdApi(root, results);
    return root;
  }
  const listSnapCalls = (root: FakeMemberRoot) => root.calls().filter((call) => call.startsWith('snap '));

  test('replaces the snap command, and adds the details that it omits', () => {
    const root = createMemberWithSnapd({
      snap: { hold: '2030-01-01T00:00:00Z' },
      changes: [{ ...CHANGE, err: 'no space left' }],
      store: { 'store.access': 'offline' },
    });
    root.answer('curl.snapd-hold.code', '400');
    const { changes, snap, storeClosed } = probe(root);
    expect(changes).toMatchObject([{ id: '9', error: 'no space left', begun: Date.UTC(2026, 10, 23, 4) }]);
    expect(snap).toMatchObject({ held: true, heldUntil: Date.UTC(2030, 0, 1) });
    expect(storeClosed).toEqual({ opensAt: null });
    expect(listSnapCalls(root)).toEqual([]);
  });

  test('takes a hold that ends in centuries for an indefinite one', () => {
    const { snap } = probe(createMemberWithSnapd({ snap: { hold: '2319-03-01T00:00:00Z' } }));
    expect(snap.held).toBe(true);
    expect(snap).not.toHaveProperty('heldUntil');
  });

  test('reports the next refresh, unless refreshes are held', () => {
    const system = { refresh: { next: '2030-01-01T09:12:00+02:00' } };
    expect(probe(createMemberWithSnapd({ system })).snap.nextRefreshAt).toBe(Date.UTC(2030, 0, 1, 7, 12));
    const held = createMemberWithSnapd({ system, hold: { 'refresh.hold': 'forever' } });
    expect(probe(held).snap).not.toHaveProperty('nextRefreshAt');
  });

  test("tells an expiring hold on MicroCloud's other snaps from an indefinite one", () => {
    const root = createMemberWithSnapd({
      companions: [
        { name: 'microceph', version: '19.2.0', revision: '1', hold: '2030-01-01T00:00:00Z' },
        { name: 'microcloud', version: '2.1.0', revision: '2' },
        { name: 'microovn', version: '24.03', revision: '3', hold: '2319-03-01T00:00:00Z' },
      ],
    });
    root.put('snap/microceph/current', '');
    expect(probe(root).companions).toEqual([
      { name: 'microceph', version: '19.2.0', isHeld: true, heldUntil: Date.UTC(2030, 0, 1) },
      { name: 'microcloud', version: '2.1.0', isHeld: false },
      { name: 'microovn', version: '24.03', isHeld: true },
    ]);
    expect(listSnapCalls(root)).toEqual([]);
  });

  test('reports a system-wide hold', () => {
    const root = createMemberWithSnapd({ hold: { 'refresh.hold': 'forever' } });
    expect(probe(root).snap).toMatchObject({ held: true, isHeldWithAll: true });
  });

  test.each([
    [{}, '5.21.2-2f4ba6b 30131 - canonical -'],
    [{ 'tracking-channel': '5.21/stable', 'cohort-key': 'k' }, '5.21.2-2f4ba6b 30131 5.21/stable canonical in-cohort'],
    [{ 'tracking-channel': '5.21/stable/ubuntu-24.04' }, '5.21.2-2f4ba6b 30131 5.21/stable/… canonical -'],
    [
      { status: 'installed', devmode: true, hold: '1970-01-01T00:00:00.5Z' },
      '5.21.2-2f4ba6b 30131 - - disabled,devmode',
    ],
    [{ version: '', broken: 'cannot find installed snap' }, '- 30131 - canonical broken'],
  ])('gives the same facts as snap list for %j', (fields, row) => {
    const withTable = createMember();
    withTable.answer('snap.list', `Name Version Rev Tracking Publisher Notes\nlxd ${row}\n`);
    const { brokenWhy: _reason, ...fromApi } = probe(createMemberWithSnapd({ snap: fields })).snap;
    expect(fromApi).toEqual(probe(withTable).snap);
  });

  test('leaves to the snap command what it does not answer', () => {
    const root = createMemberWithSnapd();
    root.answer('curl.snapd-store.code', '500');
    probe(root);
    expect(listSnapCalls(root)).toContain('snap get system store.access');
    root.answer('curl.snapd-snap.code', '000');
    expect(probe(root).changes?.map(({ id }) => id)).toEqual(['7']);
  });
});

describe('database dump that is being rewritten', () => {
  const ROWS = 'id,name,address,schema,api_extensions,heartbeat,state\r\n1,m1,10.0.0.1:8443,73,402,,0\r\n';
  /** A fake sqlite3 that returns rows only if the copied database file is not empty. */
  const SQLITE = `#!/bin/sh
for file; do :; done
while read -r word to; do [ "$word" = .output ] && { case $to in */disk-nodes) [ -s "$file" ] && cat "$LOCKSTEP_ROOT/rows" >"$to" ;; esac; }; done
exit 0
`;

  function createCrashingMember(): FakeMemberRoot {
    const root = createMember();
    root.answer('systemctl.show', 'ActiveState=activating\nSubState=auto-restart\nNRestarts=3\n');
    root.standIn('sqlite3', SQLITE);
    root.put('rows', ROWS);
    return root;
  }

  /** Installs a fake `sleep` that makes the dump appear during the probe's nth retry delay. */
  function writeDumpOnSleep(root: FakeMemberRoot, nth: number): void {
    root.standIn(
      'sleep',
      `#!/bin/sh
[ "$1" = 0.3 ] || exec /bin/sleep "$1"
echo slept >>"$LOCKSTEP_ROOT/sleeps"
[ "$(wc -l <"$LOCKSTEP_ROOT/sleeps")" = ${nth} ] && echo full >"$LOCKSTEP_ROOT/${LXD_DATABASE_DIR}/global/db.bin"
exit 0
`,
    );
  }

  test('is read again', () => {
    const root = createCrashingMember();
    writeDumpOnSleep(root, 1);
    expect(probe(root).nodes).toMatchObject({ source: 'disk', rows: [{ id: 1, apiExtensions: 402 }] });
    expect(root.read('sleeps')).toBe('slept\n');
  });

  test('leaves the rows unknown if it is still empty after one short wait', () => {
    const root = createCrashingMember();
    writeDumpOnSleep(root, 99);
    expect(probe(root).nodes).toBeNull();
    expect(root.read('sleeps')).toBe('slept\n');
  });

  test('is not waited for if the member has no dump', () => {
    const root = createCrashingMember();
    writeDumpOnSleep(root, 99);
    root.remove(`${LXD_DATABASE_DIR}/global/db.bin`);
    expect(probe(root).nodes).toBeNull();
    expect(root.has('sleeps')).toBe(false);
  });
});

/** From LXD 5.21 on, each start of LXD launches a new LXCFS process, and the old ones keep serving their containers. */
describe('LXCFS process of a container', () => {
  const lxcfs = 'lxcfs\0/var/snap/lxd/common/var/lib/lxcfs\0-p\0/var/snap/lxd/common/lxcfs.pid\0';
  const monitor = (name: string) => `[lxc monitor] /var/snap/lxd/common/lxd/containers ${name}\0`;

  function withTwoLxcfs(): FakeMemberRoot {
    const root = createMember();
    root.put(`${SNAP_COMMON_DIR}/lxcfs.pid`, '4500\n');
    root.put('proc/4500/cmdline', lxcfs);
    root.put('proc/4600/cmdline', monitor('new1'));
    root.started({ 4500: 1500, 4600: 1600 });
    return root;
  }
  const running = (root: FakeMemberRoot) =>
    probe(root).instances?.running.map(({ name, lxcfs: lxcfsPid }) => [name, lxcfsPid]);

  test('is the newest one that existed when the container started', () => {
    expect(running(withTwoLxcfs())).toEqual([
      ['web1', 4100],
      ['vm1', undefined],
      ['new1', 4500],
    ]);
    expect(probe(withTwoLxcfs()).lxcfsPid).toBe(4500);
  });

  test('is null after that process exits, even if a newer one is running', () => {
    const root = withTwoLxcfs();
    root.remove('proc/4100');
    expect(running(root)).toEqual([
      ['web1', null],
      ['vm1', undefined],
      ['new1', 4500],
    ]);
  });

  test('is none if the container has no LXCFS mount', () => {
    const root = withTwoLxcfs();
    for (const [pid, type] of [
      [4300, 'fuse.lxcfs'],
      [4600, 'proc'],
    ]) {
      root.put(`proc/${pid}/task/${pid}/children`, `${pid + 10} `);
      root.put(`proc/${pid + 10}/mountinfo`, `51 40 0:9 / /proc/uptime rw - ${type} none rw\n`);
    }
    expect(probe(root).instances?.running.filter(({ lacksLxcfs }) => lacksLxcfs)).toEqual([
      { pid: 4600, name: 'new1', lacksLxcfs: true },
    ]);
  });

  test('is not reported as dead if LXD restarts during the probe', () => {
    const root = withTwoLxcfs();
    root.put(`${SNAP_COMMON_DIR}/lxcfs.pid`, '4499\n');
    expect(probe(root).lxcfsPid).toBe(4500);
    root.remove('proc/4500');
    root.remove('proc/4100');
    root.put('proc/4550/cmdline', 'lxcfs\0/var/lib/lxcfs\0');
    expect(probe(root).lxcfsPid).toBeNull();
  });

  test("is never the host's own LXCFS, which serves other containers", () => {
    const root = withTwoLxcfs();
    root.put('proc/4550/cmdline', 'lxcfs\0/var/lib/lxcfs\0');
    root.started({ 4550: 1550 });
    expect(running(root)?.at(-1)).toEqual(['new1', 4500]);
  });

  test('is unknown if a process start time cannot be read', () => {
    const root = withTwoLxcfs();
    root.remove('proc/4500/stat');
    expect(running(root)).toEqual([
      ['web1', undefined],
      ['vm1', undefined],
      ['new1', undefined],
    ]);
  });
});

test('reads only the tail of a large log', () => {
  const root = createMember();
  const skew = 'time="2026-11-23T04:10:00Z" level=warning msg="Time skew detected between leader and local"\n';
  const noise = 'time="2026-11-23T04:20:00Z" level=debug msg="Heartbeat"\n';
  const findsSkewLine = (text: string) => {
    root.put(`${SNAP_COMMON_DIR}/lxd/logs/lxd.log`, text);
    return probe(root).log.some(({ pattern }) => pattern === 'time_skew');
  };
  expect(findsSkewLine(`${noise.repeat(6_000)}${skew}${noise.repeat(3_000)}`)).toBe(true);
  expect(findsSkewLine(`${skew}${noise.repeat(6_000)}`)).toBe(false);
});

test.for([
  ['No such file or directory', 5000],
  ['Input/output error', undefined],
])('if du reports "%s" for a raft segment, the size of the database is %s', ([error, expected]) => {
  const root = createMember();
  root.standIn('du', `#!/bin/sh\necho "du: cannot access 'open-3': ${error}" >&2\necho 5000 "$2"\nexit 1\n`);
  expect(probe(root).disk?.databaseBytes).toBe(expected);
});

describe('the process table', () => {
  test('does not grow with a huge argument', () => {
    const root = createMember();
    const size = root.call(PROBE_CALL).stdout.length;
    root.put('proc/4700/cmdline', `[lxc monitor] ${'x'.repeat(100_000)}\0/${'y'.repeat(100_000)}/lxcfs\0`);
    expect(root.call(PROBE_CALL).stdout.length - size).toBeLessThan(1000);
    expect(probe(root).instances.running.map(({ name }) => name)).toEqual(['web1', 'vm1']);
  });

  test('is unknown, not empty, if its matches cannot be cut', () => {
    const root = createMember();
    root.standIn('cut', '#!/bin/sh\ncat >/dev/null\nexit 1\n');
    expect(probe(root).instances).toBeNull();
  });
});

test('no pattern in the probe has a large bound, which costs GNU grep up to a second', () => {
  expect(buildCallScript(PROBE_CALL).match(/\{\d*,\d{3,}\}/g)).toBeNull();
});

test.for([
  ['zfs\0get\0-H\0available,used\0tank\0', ''],
  ['/usr/sbin/lvs\0/dev/tank/LXDThinPool\0--noheadings\0', ''],
  ['zfs\0get\0-H\0used\0tank/containers/c1\0', 'asked'],
  ['zfs\0send\0tank/c1@backup\0', 'asked'],
])('while the daemon runs %j, it is %j about a pool', ([command, expected]) => {
  const root = createMember();
  root.put('/proc/70/task/71/children', '90 91 ');
  root.put('/proc/91/cmdline', command);
  const prelude = `cd '${MEMBER_DIR}'; . core/environment.sh; . probe/pools.sh`;
  const { stdout } = root.run(
    `${prelude}; pid=70 pool_device=tank; has_pending_measurement 2>/dev/null || printf asked`,
  );
  expect(stdout.toString()).toBe(expected);
});
