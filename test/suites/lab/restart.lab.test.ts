/**
 * `restart` in every state of a real daemon. The members run `lockstep-member` and allow only the step group `service`.
 * Every result is read on the members.
 *
 * @covers commands/restart.ts src/lxd/member/lib/stopping.sh src/lxd/member/steps/defer-healing.sh
 * @covers src/lxd/member/steps/reload.sh src/lxd/member/steps/start.sh src/lxd/member/steps/stop-*.sh
 * @covers src/procedures/restart
 */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { allDaemonsReady, areListedAs } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectExplained } from '../../support/lab/assertions.ts';
import {
  cleanUpTest,
  newDirectory,
  readImpact,
  readWorkloadPids,
  type WorkloadPids,
} from '../../support/lab/cluster.ts';
import {
  type ConsoleOptions,
  type ConsoleResult,
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';

const ALL = ['m1', 'm2', 'm3'];
const APPROVE = ['/as bob', 'approve'];
const COMMON = '/var/snap/lxd/common';
const DAEMON_PID = `$(cat ${COMMON}/lxd.pid)`;

let lab: Lab;
let config: string;
let data: string;
let workloads: readonly WorkloadPids[];

beforeAll(async () => {
  lab = await startLab();
});

beforeEach(async () => {
  data = newDirectory();
  await lab.scenario('healthy');
  config = await setUpAccess(lab, 'restricted', { groups: ['service'] });
  workloads = await readWorkloadPids(lab);
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

function asAlice(...commands: readonly string[]): ConsoleOptions {
  return { config, data, as: 'alice', commands };
}

function onEach(command: string, members: readonly string[] = ALL): Promise<readonly string[]> {
  return Promise.all(members.map((member) => lab.must(member, command)));
}

function readDaemonPids(): Promise<readonly string[]> {
  return onEach(`cat ${COMMON}/lxd.pid`);
}

async function countRestarts(): Promise<readonly number[]> {
  return (await onEach('systemctl show snap.lxd.daemon.service --property=NRestarts --value')).map(Number);
}

/** Ends the daemons with SIGTERM, one after the other, which leaves their instances running. */
async function stopDaemons(...members: readonly string[]): Promise<void> {
  for (const member of members) {
    await lab.must(member, `systemctl stop snap.lxd.daemon.unix.socket && kill ${DAEMON_PID}`);
    const isStopped = async (): Promise<boolean> =>
      (await lab.sh(member, 'systemctl is-active snap.lxd.daemon.service')).stdout.trim() === 'inactive';
    await lab.waitUntil(`LXD on ${member} has stopped`, isStopped);
  }
}

/** Lockstep leaves a daemon alone for its first minute. */
function waitUntilDaemonIsOld(member: string): Promise<void> {
  // Just after a start, the PID file still names the previous daemon.
  const isOld = async (): Promise<boolean> =>
    Number((await lab.sh(member, `ps -o etimes= -p ${DAEMON_PID}`)).stdout) > 60;
  return lab.waitUntil(`LXD on ${member} has run for a minute`, isOld);
}

function listSteps(end: ConsoleResult): readonly string[] {
  return requireLastData(end, 'run').steps.map(({ id, member }) => `${id.replace(/^\d+-/, '')}@${member}`);
}

function listRefusalCodes(end: ConsoleResult): readonly string[] {
  return requireLastData(end, 'refusal').reasons.map(({ code }) => code);
}

/** `reload` must not stay in the state file, or the host's next shutdown would skip the instances. */
async function expectRestarted(end: ConsoleResult): Promise<void> {
  const report = `${formatConsoleResult(end)}\n${getRunCardJson(end)}`;
  expect(requireLastData(end, 'run'), report).toMatchObject({ strategy: 'restart', state: 'succeeded' });
  expect(await allDaemonsReady(lab, ALL)).toBe(true);
  expect(await onEach(`cat ${COMMON}/state`)).toEqual(['', '', '']);
  expect((await readWorkloadPids(lab)).map(({ instances }) => instances)).toEqual(
    workloads.map(({ instances }) => instances),
  );
  expect((await readImpact(lab)).filter((event) => !event.includes('daemon-killed'))).toEqual([]);
}

test('reloads each online daemon once, although Lockstep is killed before one reload and after another', async () => {
  const [pids, restarts] = [await readDaemonPids(), await countRestarts()];
  const first = await holdConsole(asAlice('restart lab', ...APPROVE), { failpoint: 'after-intent', step: 'reload' });
  await first.kill();
  expect(await readDaemonPids()).toEqual(pids);
  const second = await holdConsole(asAlice(), { failpoint: 'after-exec', step: 'reload' });
  await second.kill();
  await expectRestarted(await runConsole(asAlice()));
  expect((await readDaemonPids()).filter((pid, index) => pid === pids[index])).toEqual([]);
  expect(await countRestarts()).toEqual(restarts.map((count) => count + 1));
});

test('pauses instead of losing the quorum if another member stops during the run', async () => {
  const held = await holdConsole(asAlice('restart lab m1 m2', ...APPROVE), { failpoint: 'before-running' });
  const pids = await readDaemonPids();
  await stopDaemons('m3');
  const end = await held.release();
  expect(requireLastData(end, 'run').state, formatConsoleResult(end)).toBe('paused');
  expectExplained(data, { code: 'gate-closed' }, { code: 'not-ok-to-stop' });
  expect(await readDaemonPids()).toEqual(pids);
  expect(await allDaemonsReady(lab, ['m1', 'm2'])).toBe(true);
});

test('recover starts the stopped daemons of a cluster without a quorum', async () => {
  await stopDaemons('m3', 'm2');
  const end = await runConsole(asAlice('recover lab', ...APPROVE));
  await expectRestarted(end);
  expect(listSteps(end).slice(-4)).toEqual(['start@m2', 'start@m3', 'await-ready@m2', 'await-ready@m3']);
});

// Debian's LXD 5.0 has no automatic healing.
if (process.env['LOCKSTEP_LAB_BASE'] !== undefined)
  test('a start after an outage does not set off automatic healing', async () => {
    await lab.must('m1', 'lxc config set cluster.healing_threshold 20');
    await onEach(`systemctl stop snap.lxd.daemon.unix.socket && kill -STOP ${DAEMON_PID}`);
    await onEach(`echo crashed >${COMMON}/state && systemctl stop snap.lxd.daemon.service && kill -9 ${DAEMON_PID}`);
    const stoppedAt = Date.now();
    await lab.waitUntil('the threshold has passed', async () => Date.now() - stoppedAt > 25_000);
    await expectRestarted(await runConsole(asAlice('restart lab', ...APPROVE)));
    expect(await lab.must('m1', 'lxd sql global "SELECT name FROM nodes WHERE state=2"')).not.toMatch(/m\d/);
  });

test('recover replaces a frozen daemon, while a reload of another member is refused', async () => {
  await lab.must('m3', `kill -STOP ${DAEMON_PID}`);
  await lab.waitUntil('m3 is offline', () => areListedAs(lab, 'm1', ['m3'], 'OFFLINE'));
  expect(listRefusalCodes(await runConsole(asAlice('restart lab m1')))).toEqual(['not-ok-to-stop']);
  const end = await runConsole(asAlice('recover lab', ...APPROVE));
  await expectRestarted(end);
  expect(listSteps(end)).toEqual(['reload@m3', 'await-ready@m3']);
});

test('stops and starts a daemon that never became ready', async () => {
  await stopDaemons('m3', 'm2');
  await lab.must('m1', `kill -KILL ${DAEMON_PID}`);
  await lab.waitUntil('LXD on m1 runs again', async () => (await lab.sh('m1', `kill -0 ${DAEMON_PID}`)).code === 0);
  await waitUntilDaemonIsOld('m1');
  expect(listRefusalCodes(await runConsole(asAlice('restart lab m1')))).toEqual(['quorum-lost']);
  const end = await runConsole(asAlice('restart lab m1 m2 m3', ...APPROVE));
  await expectRestarted(end);
  expect(listSteps(end).slice(0, 4)).toEqual(['stop-not-ready@m1', 'start@m2', 'start@m3', 'start@m1']);
});

/** Imitates a deadlock of the database. In a partition, which the link test would find, a restart is refused. */
const CUT_OFF_DAEMON = `printf '#!/bin/sh\\nexec /usr/bin/curl "$@" --local-port 20000-20999\\n' >/usr/local/bin/curl &&
  chmod 755 /usr/local/bin/curl &&
  nft 'add table inet deadlock; add chain inet deadlock out { type filter hook output priority 0; }
    add rule inet deadlock out tcp dport 8443 tcp sport != 20000-20999 drop'`;

test('replaces all daemons together if all are ready and the database responds on none', async () => {
  const pids = await readDaemonPids();
  await onEach(CUT_OFF_DAEMON);
  const isSilent = async (member: string): Promise<boolean> =>
    (await lab.sh(member, 'timeout 3 lxd sql global "SELECT 1"')).code !== 0;
  await lab.waitUntil('no member has a leader', async () => (await Promise.all(ALL.map(isSilent))).every(Boolean));
  let held: Awaited<ReturnType<typeof holdConsole>>;
  try {
    held = await holdConsole(asAlice('restart lab', ...APPROVE), { failpoint: 'before-intent', step: 'await-ready' });
  } finally {
    await onEach('nft delete table inet deadlock; rm /usr/local/bin/curl');
  }
  const end = await held.release();
  await expectRestarted(end);
  expect(listSteps(end).slice(0, 3)).toEqual(ALL.map((member) => `reload@${member}`));
  expect((await readDaemonPids()).filter((pid, index) => pid === pids[index])).toEqual([]);
});
