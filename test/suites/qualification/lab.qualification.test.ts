/**
 * Tests the lab itself: its members, its reset and its removal.
 *
 * @covers test/tools/lab
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Lab, candidateSlots, startLab } from '../../tools/lab/lab.ts';
import { readNodeRows, isDaemonReady } from '../../tools/lab/state.ts';
import { expectNothingLeft } from '../../support/lab/leftovers.ts';

let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterAll(async () => {
  await lab.down();
});

describe('a running lab', () => {
  test('a member sees only its own processes', async () => {
    expect(await lab.must('m1', 'pgrep -c -f "^/snap/lxd/current/bin/lx[d] "')).toBe('1');
    expect(await lab.instances('m1')).toEqual(['c1']);
  });

  test('members are reachable over SSH as ops, with sudo and the known host keys', async () => {
    for (const { host } of lab.members) {
      const ssh = [
        '-F',
        'none',
        '-n',
        '-o',
        'BatchMode=yes',
        '-i',
        lab.key,
        '-o',
        `UserKnownHostsFile=${lab.knownHosts}`,
      ];
      expect(await run('ssh', [...ssh, `ops@${host}`, 'sudo -n id -u'])).toBe('0');
    }
  });

  test('`snap stop` on an online member stops its instances, kills LXCFS and records both events', async () => {
    await lab.reset();
    await lab.must('m3', 'snap stop lxd');
    expect(await lab.instances('m3')).toEqual([]);
    expect(await lab.lxcfsAlive('m3')).toBeNull();
    const events = (await lab.impact('m3')).map((event) => event.split(' ')[0]);
    expect(events).toEqual(expect.arrayContaining(['instances-stopped', 'lxcfs-died']));
  });

  test('SIGTERM stops an online daemon without affecting instances', async () => {
    await lab.reset();
    const lxcfs = await lab.lxcfsAlive('m3');
    await lab.must(
      'm3',
      'systemctl stop snap.lxd.daemon.unix.socket && kill -TERM $(cat /var/snap/lxd/common/lxd.pid)',
    );
    const inactive = async () =>
      (await lab.sh('m3', 'systemctl is-active snap.lxd.daemon')).stdout.trim() === 'inactive';
    await lab.waitUntil('the daemon has stopped', inactive);
    expect(await lab.must('m3', 'cat /var/snap/lxd/common/state')).toBe('shutdown');
    expect(await lab.instances('m3')).toEqual(['c3']);
    expect(await lab.lxcfsAlive('m3')).toBe(lxcfs);
    expect(await lab.impact('m3')).toEqual([]);
  });

  test('connecting to the socket of a stopped daemon starts it', async () => {
    await lab.reset();
    const before = await lab.must('m3', 'cat /var/snap/lxd/common/lxd.pid');
    await lab.must('m3', `kill -TERM ${before}`);
    // A daemon that is shutting down may still respond. Only a new PID proves that the connection started a daemon.
    await lab.waitUntil('a connection has started a new daemon', async () => {
      await lab.sh('m3', 'timeout 10 lxc query /1.0');
      const now = (await lab.sh('m3', 'cat /var/snap/lxd/common/lxd.pid')).stdout.trim();
      return now !== '' && now !== before && (await isDaemonReady(lab, 'm3'));
    });
  });

  test('a power cut ends the processes and preserves the disk', async () => {
    await lab.reset();
    const before = await lab.must('m2', 'cat /var/snap/lxd/common/lxd/server.crt');
    await lab.powerOff('m2');
    expect((await lab.sh('m2', 'true')).stderr).toContain('switched off');
    await lab.powerOn('m2');
    await lab.waitUntil('m2 is online again', () => isDaemonReady(lab, 'm2'));
    expect(await lab.must('m2', 'cat /var/snap/lxd/common/lxd/server.crt')).toBe(before);
  });
});

// status.lab.test.ts verifies through the console that every scenario reaches its state.
test('a reset undoes even a schema change', async () => {
  await lab.scenario('schema-newer');
  await lab.reset();
  expect(await readNodeRows(lab, 'm1')).toEqual(
    ['m1', 'm2', 'm3'].map((name) => ({ name, schema: 60, extensions: 318 })),
  );
});

test('removes a second lab completely, even while a member of the first is booting', async () => {
  await expectNothingLeft(await startLab({ members: 1 }), () => lab.powerCycle('m2'));
});

test('two labs that request the same slot concurrently get different slots', async () => {
  const wanted = [...candidateSlots()];
  const start = (suffix) =>
    startLab({ members: 1, places: wanted.map((place) => ({ ...place, dir: `${place.dir}-${suffix}` })) });
  const both = await Promise.all([start('a'), start('b')]);
  try {
    expect(both[0].place.tag).not.toBe(both[1].place.tag);
    for (const { place } of both) expect(existsSync(`/sys/class/net/lk-${place.tag}-m1/master`)).toBe(true);
  } finally {
    await Promise.all(both.map((one) => one.down()));
  }
});

test('cleaning up an earlier lab keeps the network links of the lab that now uses its slot', async () => {
  const dir = `${lab.place.dir}-earlier`;
  mkdirSync(dir);
  writeFileSync(`${dir}/members`, 'm1\n');
  await expect(new Lab({ ...lab.place, dir }, 1).up()).rejects.toThrow('belongs to another lab');
  expect(existsSync(dir)).toBe(false);
  expect(existsSync(`/sys/class/net/lk-${lab.place.tag}-m1/master`)).toBe(true);
});

async function run(command: string, args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(command, [...args])).stdout.trim();
}
