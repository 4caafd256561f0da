import { createHash } from 'node:crypto';
import { afterEach, describe, expect, test } from 'vitest';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseMember } from '../../src/lxd/parse/member.ts';
import { compileProbe } from '../../src/lxd/probe/probe-script.ts';
import type { MemberFacts } from '../../src/domain/observation/observation.ts';
import { COMMON, DATABASE, servingMember, type MemberRoot } from '../support/member-root.ts';

const roots: MemberRoot[] = [];

function member(): MemberRoot {
  const root = servingMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
  roots.push(root);
  return root;
}

afterEach(() => {
  for (const root of roots.splice(0)) root.dispose();
});

function look(root: MemberRoot): MemberFacts {
  const frame = parseFrame(root.run(compileProbe({ nonce: 'nonce' })).stdout, 'nonce');
  if (!frame.ok) throw new Error(frame.error.text);
  const context = { knownBinaries: new Map(), releases: releaseTable, patterns: logPatterns };
  return parseMember(frame.value, { sentAt: 0, receivedAt: 1000, ...context }).facts;
}

function pem(bytes: Uint8Array, width = 64): string {
  const body =
    Buffer.from(bytes)
      .toString('base64')
      .match(new RegExp(`.{1,${width}}`, 'g')) ?? [];
  return ['-----BEGIN CERTIFICATE-----', ...body, '-----END CERTIFICATE-----', ''].join('\n');
}

describe('the certificate of the cluster', () => {
  const bytes = Buffer.from('a certificate is a row of bytes'.repeat(20));
  const hash = createHash('sha256').update(bytes).digest('hex');

  test('is known by its hash, however its text is broken into lines and whatever follows it', () => {
    const root = member();
    root.put(`${COMMON}/lxd/cluster.crt`, pem(bytes));
    expect(look(root).clusterCertificate).toBe(hash);
    root.put(`${COMMON}/lxd/cluster.crt`, `${pem(bytes, 70)}${pem(Buffer.from('an intermediate'))}`);
    expect(look(root).clusterCertificate).toBe(hash);
  });

  test('that is not there, or empty, is unknown; the key is never opened', () => {
    const root = member();
    root.put(`${COMMON}/lxd/cluster.key`, 'SECRET', 0o600);
    expect(look(root).clusterCertificate).toBeNull();
    root.put(`${COMMON}/lxd/cluster.crt`, '');
    expect(look(root).clusterCertificate).toBeNull();
    expect(compileProbe({ nonce: 'nonce' })).not.toContain('cluster.key');
  });
});

test('a hold of all snaps counts, which the list does not show', () => {
  const root = member();
  root.answer(
    'snap.list',
    'Name  Version  Rev  Tracking  Publisher  Notes\nlxd  5.21.2-2f4ba6b  30131  5.21/stable  canonical  -\n',
  );
  expect(look(root).snap?.held).toBe(false);
  root.answer('snap.get', 'forever\n');
  expect(look(root).snap?.held).toBe(true);
});

test('snapd is asked over its own socket where there is one, and its answer has what the tables leave out', () => {
  const root = member();
  const change = { id: '9', summary: 'Refresh "lxd" snap', status: 'Error', 'spawn-time': '2026-11-23T04:00:00Z' };
  root.answer('curl.snapd-changes', JSON.stringify({ type: 'sync', result: [{ ...change, err: 'no space left' }] }));
  root.answer(
    'curl.snapd-snap',
    JSON.stringify({ type: 'sync', result: { name: 'lxd', hold: '2030-01-01T00:00:00Z' } }),
  );
  expect(look(root).changes?.map(({ id }) => id)).toEqual(['7']);
  root.put('run/snapd.socket', '');
  const { changes, snap } = look(root);
  expect(changes).toMatchObject([{ id: '9', error: 'no space left', begun: Date.UTC(2026, 10, 23, 4) }]);
  expect(snap).toMatchObject({ held: true, heldUntil: Date.UTC(2030, 0, 1) });
  const asked = root.calls().filter((call) => call.includes('snapd.socket'));
  expect(asked).toHaveLength(1);
  expect(asked[0]).toMatch(/\/v2\/snaps\/lxd .*\/v2\/changes\?select=all&for=lxd$/);
});

describe('a dump that is being written anew', () => {
  const ROWS = 'id,name,address,schema,api_extensions,heartbeat,state\r\n1,m1,10.0.0.1:8443,73,402,,0\r\n';
  /** As sqlite3 on a copy: rows only of what is not empty. */
  const SQLITE = `#!/bin/sh
for file; do :; done
while read -r word to; do [ "$word" = .output ] && { case $to in */disk-nodes) [ -s "$file" ] && cat "$LOCKSTEP_ROOT/rows" >"$to" ;; esac; }; done
exit 0
`;

  function crashing(): MemberRoot {
    const root = member();
    root.answer('systemctl.show', 'ActiveState=activating\nSubState=auto-restart\nNRestarts=3\n');
    root.standIn('sqlite3', SQLITE);
    root.put('rows', ROWS);
    return root;
  }

  /** The n-th short sleep of the probe ends after LXD has written its dump. */
  function writtenAt(root: MemberRoot, nth: number): void {
    root.standIn(
      'sleep',
      `#!/bin/sh
[ "$1" = 0.3 ] || exec /bin/sleep "$1"
echo slept >>"$LOCKSTEP_ROOT/sleeps"
[ "$(wc -l <"$LOCKSTEP_ROOT/sleeps")" = ${nth} ] && echo full >"$LOCKSTEP_ROOT/${DATABASE}/global/db.bin"
exit 0
`,
    );
  }

  test('is looked at again until it is there', { tags: 'long' }, () => {
    const root = crashing();
    writtenAt(root, 2);
    expect(look(root).nodes).toMatchObject({ source: 'disk', rows: [{ id: 1, apiExtensions: 402 }] });
    expect(root.read('sleeps').trim().split('\n')).toHaveLength(2);
  });

  test('for a second at most: then the rows are unknown', { tags: 'long' }, () => {
    const root = crashing();
    writtenAt(root, 99);
    expect(look(root).nodes).toBeNull();
    expect(root.read('sleeps').trim().split('\n')).toHaveLength(3);
  });

  test('a member that never wrote one costs no waiting', () => {
    const root = crashing();
    writtenAt(root, 99);
    root.remove(`${DATABASE}/global/db.bin`);
    expect(look(root).nodes).toBeNull();
    expect(root.has('sleeps')).toBe(false);
  });
});

/** From LXD 5.21 on each start of LXD brings a new LXCFS, and the old ones go on for their containers. */
describe('the LXCFS of a container', () => {
  const lxcfs = 'lxcfs\0/var/snap/lxd/common/var/lib/lxcfs\0-p\0/var/snap/lxd/common/lxcfs.pid\0';
  const monitor = (name: string) => `[lxc monitor] /var/snap/lxd/common/lxd/containers ${name}\0`;

  function withTwo(): MemberRoot {
    const root = member();
    root.put(`${COMMON}/lxcfs.pid`, '4500\n');
    root.put('proc/4500/cmdline', lxcfs);
    root.put('proc/4600/cmdline', monitor('new1'));
    root.started({ 4500: 1500, 4600: 1600 });
    return root;
  }
  const running = (root: MemberRoot) => look(root).instances?.running.map(({ name, lxcfs: own }) => [name, own]);

  test('is the newest that there was when it started', () => {
    expect(running(withTwo())).toEqual([
      ['web1', 4100],
      ['vm1', undefined],
      ['new1', 4500],
    ]);
    expect(look(withTwo()).lxcfsPid).toBe(4500);
  });

  test('is none once that process has ended, while the newer one is alive', () => {
    const root = withTwo();
    root.remove('proc/4100');
    expect(running(root)).toEqual([
      ['web1', null],
      ['vm1', undefined],
      ['new1', 4500],
    ]);
  });

  test('is not taken for dead when LXD starts anew while it is looked', () => {
    const root = withTwo();
    root.put(`${COMMON}/lxcfs.pid`, '4499\n');
    expect(look(root).lxcfsPid).toBe(4500);
    root.remove('proc/4500');
    root.remove('proc/4100');
    root.put('proc/4550/cmdline', 'lxcfs\0/var/lib/lxcfs\0');
    expect(look(root).lxcfsPid).toBeNull();
  });

  test('is never the host’s own, which other containers use', () => {
    const root = withTwo();
    root.put('proc/4550/cmdline', 'lxcfs\0/var/lib/lxcfs\0');
    root.started({ 4550: 1550 });
    expect(running(root)?.at(-1)).toEqual(['new1', 4500]);
  });

  test('is unknown where a start time can’t be read', () => {
    const root = withTwo();
    root.remove('proc/4500/stat');
    expect(running(root)).toEqual([
      ['web1', undefined],
      ['vm1', undefined],
      ['new1', undefined],
    ]);
  });
});

test('of a log of any size the end is read, and no more', () => {
  const root = member();
  const skew = 'time="2026-11-23T04:10:00Z" level=warning msg="Time skew detected between leader and local"\n';
  const noise = 'time="2026-11-23T04:20:00Z" level=debug msg="Heartbeat"\n';
  const found = (text: string) => {
    root.put(`${COMMON}/lxd/logs/lxd.log`, text);
    return look(root).log.some(({ pattern }) => pattern === 'time_skew');
  };
  expect(found(`${noise.repeat(6_000)}${skew}${noise.repeat(3_000)}`)).toBe(true);
  expect(found(`${skew}${noise.repeat(6_000)}`)).toBe(false);
});
