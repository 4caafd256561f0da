/**
 * `evacuate`, `restore` and `reboot` on real LXD daemons. The lab cannot run containers, so LXD moves stopped ones. A
 * reboot ends the member's PID namespace and starts it again with a new boot ID.
 *
 * @covers commands/evacuate.ts commands/reboot.ts commands/restore.ts src/domain/maintenance
 * @covers src/lxd/member/lib/maintenance.sh src/lxd/member/lib/reboot-request.sh src/lxd/member/steps/evacuate.sh
 * @covers src/lxd/member/steps/reboot.sh src/lxd/member/steps/restore.sh src/probe/maintenance-reader.ts
 * @covers src/procedures/evacuate src/procedures/reboot
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import type { HoldPoint } from '../../tools/matrix/child.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { allDaemonsReady, waitForHeartbeats } from '../../tools/lab/state.ts';
import { type AccessOptions, setUpAccess } from '../../support/lab/access.ts';
import { expectExplained } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, writeConfig } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const POOL = '/var/snap/lxd/common/lxd/storage-pools/local/containers';
const AT_HOME = 'a1,m1 a2,m2 a3,m3 b2,m2';

let lab: Lab;
let data: string;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

/** Replaces the lab's fake instances, which LXD cannot move, with real ones. */
async function prepare(mode: AccessMode, access: AccessOptions = {}) {
  await lab.reset();
  await lab.removeFakeInstances();
  // The members connect to each other's events at a heartbeat, and cannot forward a request before that.
  await waitForHeartbeats(lab, MEMBERS);
  for (const member of MEMBERS) await lab.must('m1', `lxc storage create local dir --target ${member}`);
  await lab.must('m1', 'lxc storage create local dir');
  for (const [name, member] of AT_HOME.split(' ').map((pair) => pair.split(','))) {
    await lab.must('m1', `lxc init --empty ${name} --storage local --target ${member} </dev/null`);
  }
  const yaml = await readFile(await setUpAccess(lab, mode, access), 'utf8');
  const config = await writeConfig(`${yaml}    reboot: {returnTimeout: 90s, settleTime: 2s}\n`);
  data = newDirectory();
  return {
    type: (as: string, ...commands: readonly string[]) => runConsole({ config, data, as, commands }),
    hold: (point: HoldPoint, ...commands: readonly string[]) =>
      holdConsole({ config, data, as: 'bob', commands }, point),
  };
}

async function readLocations(through = 'm1'): Promise<string> {
  return (await lab.must(through, 'lxc list -f csv -c nL')).split('\n').sort().join(' ');
}

async function readEvacuated(through = 'm1'): Promise<readonly string[]> {
  const table = await lab.must(through, `lxd sql global "SELECT name FROM nodes WHERE state=2"`);
  return table.match(/\bm\d\b/g) ?? [];
}

/** Counts the `systemctl reboot` calls that each member has received. */
function countReboots(): Promise<readonly number[]> {
  return Promise.all(
    MEMBERS.map(async (member) => {
      const calls = await readFile(join(lab.place.dir, member, 'state/calls'), 'utf8').catch(() => '');
      return calls.split('\n').filter((line) => line.includes('\treboot\t')).length;
    }),
  );
}

function listRebootOrder(planned: ConsoleResult): readonly string[] {
  return requireLastData(planned, 'plan').steps.flatMap(({ id, member }) => (id.endsWith('-reboot') ? member : []));
}

function expectRun(end: ConsoleResult, state: string): void {
  expect(requireLastData(end, 'run').state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe(state);
}

/**
 * The failpoints at which Lockstep is killed during each step, for each member's turn. Together they cover every
 * failpoint of every step. After a kill at `after-intent`, the next process reaches `before-look`.
 */
const KILLS_BY_TURN = [['after-intent', 'before-look'], ['before-intent', 'after-exec'], ['after-outcome']] as const;
const STEPS = ['evacuate', 'reboot', 'await-online', 'await-peer', 'restore', 'settle'];
const KILLS = KILLS_BY_TURN.flatMap((failpoints, turn) =>
  STEPS.flatMap((step) => failpoints.map((failpoint) => ({ turn, point: { failpoint, step } }))),
);

test('a rolling reboot survives a SIGKILL at each failpoint, and reboots each host once', async () => {
  const { type, hold } = await prepare('restricted');
  const leader = /(m\d),[^\n]*database-leader/.exec(await lab.must('m1', 'lxc cluster list -f csv'))?.[1];
  const order = listRebootOrder(await type('alice', 'reboot lab'));
  expect(order).toEqual([...MEMBERS.filter((member) => member !== leader), leader]);
  for (const [index, { turn, point }] of KILLS.entries()) {
    const held = await hold(point, ...(index === 0 ? ['approve'] : []));
    if (point.step === 'reboot') {
      // Whenever a host is about to go down or is down, the other two are restored and have quorum.
      const others = MEMBERS.filter((member) => member !== order[turn]);
      expect(await allDaemonsReady(lab, others)).toBe(true);
      expect(await readEvacuated(others[0])).toEqual(MEMBERS.filter((member) => !others.includes(member)));
    }
    await held.kill();
  }
  expectRun(await type('bob', 'wait', 'runs last'), 'succeeded');
  expect(await countReboots()).toEqual([1, 1, 1]);
  expect(await readLocations()).toBe(AT_HOME);
  expect(await readEvacuated()).toEqual([]);
}, 1_500_000);

test('a host that does not return pauses the run, is not rebooted again, and is named by the abort', async () => {
  const { type } = await prepare('shell');
  await lab.must('m1', 'snap refresh --unhold lxd');
  const [first, ...later] = listRebootOrder(await type('alice', 'reboot lab'));
  await lab.must(first, 'touch /lab/state/fails-to-boot');
  const paused = await type('bob', 'approve');
  expectRun(paused, 'paused');
  expectExplained(data, { code: 'host-not-back', member: first });
  const aborted = await type('alice', 'abort');
  expectRun(aborted, 'aborted');
  expectExplained(
    data,
    { code: 'still-evacuated', member: first, isPartial: false },
    { code: 'refreshes-held', members: ['m1'], isSure: true },
  );
  expect(await countReboots()).toEqual(MEMBERS.map((member) => Number(member === first)));
  expect(await readEvacuated(later[0])).toEqual([first]);
});

test('an evacuation that fails halfway pauses with the error, and restore returns what was moved', async () => {
  const { type } = await prepare('restricted');
  await lab.must('m2', `head -c 8000000 /dev/urandom > ${POOL}/b2/data`);
  for (const member of ['m1', 'm3']) {
    await lab.must(
      member,
      `cp -a ${POOL} /tmp/pool && mount -t tmpfs -o size=2m pool ${POOL} && cp -a /tmp/pool/. ${POOL}`,
    );
  }
  await type('alice', 'reboot lab m2 --move-instances');
  const paused = await type('bob', 'approve');
  expectRun(paused, 'paused');
  expectExplained(data, { reason: 'evacuate-failed' });
  expectRun(await type('alice', 'abort'), 'aborted');
  expectExplained(data, { code: 'still-evacuated', member: 'm2', isPartial: true });
  expect(await readLocations()).toMatch(/^a1,m1 a2,m[13] a3,m3 b2,m2$/);

  for (const member of ['m1', 'm3']) await lab.must(member, `mount -o remount,size=64m ${POOL}`);
  await type('alice', 'restore lab m2 --move-instances');
  expectRun(await type('bob', 'approve'), 'succeeded');
  expect(await readLocations()).toBe(AT_HOME);
  expect(await readEvacuated()).toEqual([]);
  expect(await countReboots()).toEqual([0, 0, 0]);
});

test('a second member that dies keeps the evacuated host from being rebooted until it is back', async () => {
  const { type, hold } = await prepare('shell');
  const [first, second] = listRebootOrder(await type('alice', 'reboot lab m2 m3'));
  const held = await hold({ failpoint: 'after-outcome', step: 'evacuate' }, 'approve');
  await lab.powerOff(second);
  expectRun(await held.release(), 'paused');
  expect(await countReboots()).toEqual([0, 0, 0]);
  expect(await readEvacuated()).toEqual([first]);

  await lab.powerOn(second);
  await lab.must(second, 'lxd waitready --timeout 60');
  expectRun(await type('alice', 'resume retry'), 'succeeded');
  // The power cut gave the second host a new boot ID, so the run does not restart it again.
  expect(await countReboots()).toEqual(MEMBERS.map((member) => Number(member === first)));
  expect(await readLocations()).toBe(AT_HOME);
});

test('a second member that dies during a reboot pauses the run before the next host', async () => {
  const { type, hold } = await prepare('restricted');
  const [first, second] = listRebootOrder(await type('alice', 'reboot lab'));
  const held = await hold({ failpoint: 'after-exec', step: 'reboot' }, 'approve');
  await lab.powerOff(second);
  expectRun(await held.release(), 'paused');
  expect(await countReboots()).toEqual(MEMBERS.map((member) => Number(member === first)));
  expect(await readEvacuated(first)).toEqual([first]);
});

test('a reboot needs its own step group, and --needed takes only the hosts that ask for one', async () => {
  const { type } = await prepare('restricted', { groups: ['service', 'instances', 'database', 'snap'] });
  const refusal = requireLastData(await type('alice', 'reboot lab'), 'refusal');
  expect(refusal.reasons.map(({ code }) => code)).toEqual(['group-not-allowed']);
  await type('alice', 'evacuate lab m2 --move-instances');
  expectRun(await type('bob', 'approve'), 'succeeded');

  await setUpAccess(lab, 'restricted');
  await lab.must('m2', 'ln -sfn /run /var/run && touch /var/run/reboot-required');
  await type('alice', 'reboot lab --needed');
  expectRun(await type('bob', 'approve'), 'succeeded');
  expect(await countReboots()).toEqual([0, 1, 0]);
  expect(await readEvacuated()).toEqual(['m2']);
  await type('alice', 'restore lab m2 --move-instances');
  expectRun(await type('bob', 'approve'), 'succeeded');
  expect(await readLocations()).toBe(AT_HOME);
});
