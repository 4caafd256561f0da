/**
 * Interruptions of `upgrade` that need the stand-in snapd, with two real builds of one series. If an upgrade leaves mixed
 * versions, the run must pause and report that. `store.lab.test.ts` has the upgrades on the real snapd.
 *
 * @covers commands/upgrade.ts src/app/upgrade src/lxd/*snap* src/lxd/*stag* src/lxd/*upgrade*
 * @covers src/lxd/member/lib/store-access.sh src/procedures/upgrade
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { fetchPair, type Lab, startLab } from '../../tools/lab/lab.ts';
import { REVISIONS, type Revision } from '../../tools/lab/machines.ts';
import { allDaemonsReady, changesDone, waitUntilSettled } from '../../tools/lab/state.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  type ConsoleOptions,
  listData,
  formatConsoleResult,
  holdConsole,
  requireLastData,
  getRunCardJson,
  runConsole,
} from '../../support/lab/console.ts';
import { expectClusterRecovered, expectExplained, expectHealthyStatus } from '../../support/lab/assertions.ts';

const [OLDER, NEWER] = ['502', '503'] as const satisfies readonly Revision[];
/** Seconds between stopping and starting LXD, during which snapd copies data and writes security profiles. */
const COPY_S = 2;

let lab: Lab;
let data: string;

function consoleOptions(as: string, ...commands: readonly string[]): ConsoleOptions {
  return { config: lab.configPath, data, as, commands };
}

const onEachMember = (command: string): Promise<readonly string[]> =>
  Promise.all(lab.members.map(({ name }) => lab.must(name, command)));

async function startNewLab(): Promise<void> {
  await fetchPair();
  lab = await startLab();
}

/** Resets to a healthy cluster on the older build, with the newer build in the channel. */
async function begin(): Promise<void> {
  data = newDirectory();
  await lab.reset();
  await Promise.all(lab.members.map(({ name }) => lab.offer(name, NEWER)));
  await onEachMember(`echo ${COPY_S} > /lab/state/copy-seconds`);
}

/** Asserts that the upgrade left nothing on the hosts and that each still tracks its original channel. */
async function expectCleanedUp(): Promise<void> {
  const leftoversCommand =
    'snap get system store.access 2>/dev/null; systemctl is-active lockstep-store.timer; ls -d /var/lib/lockstep/* /etc/systemd/system/lockstep* 2>/dev/null; true';
  expect(await onEachMember(leftoversCommand)).toEqual(lab.members.map(() => 'inactive'));
  const rows = (await onEachMember('snap list lxd')).map((table) => table.split('\n').at(-1)?.split(/\s+/));
  expect(rows.map((row) => [row?.[3], row?.[5]])).toEqual(lab.members.map(() => ['5.0/stable', 'held']));
}

async function expectUpgradedTo(revision: Revision, end: ConsoleResult): Promise<void> {
  expect(requireLastData(end, 'run'), formatConsoleResult(end)).toMatchObject({
    strategy: 'upgrade',
    state: 'succeeded',
  });
  expectHealthyStatus(end, REVISIONS[revision].extensions);
  await expectClusterRecovered(lab, REVISIONS[revision].extensions);
  expect(new Set(await onEachMember('readlink /snap/lxd/current'))).toEqual(new Set([revision]));
  expect(
    await changesDone(
      lab,
      lab.members.map(({ name }) => name),
    ),
  ).toBe(true);
  await expectCleanedUp();
}

/**
 * A manually accepted run was not verified, so wait until snapd is idle and the leader has a heartbeat from every
 * member.
 */
async function expectHealthyOnceSettled(): Promise<void> {
  await waitUntilSettled(lab);
  expectHealthyStatus(await runConsole(consoleOptions('alice', 'status lab')), REVISIONS[NEWER].extensions);
  expect(new Set(await onEachMember('readlink /snap/lxd/current'))).toEqual(new Set([NEWER]));
  await expectCleanedUp();
}

const approved = (line: string): ConsoleOptions => consoleOptions('alice', line, '/as bob', 'approve', 'status lab');

afterEach(cleanUpTest);

describe('interruptions', () => {
  beforeAll(startNewLab);
  afterAll(() => lab.down());

  test('names the member that has an open session and changes nothing until the session is closed', async () => {
    await begin();
    await lab.must('m3', 'labctl session');
    const end = await runConsole(approved('upgrade lab'));
    const { run, state } = requireLastData(end, 'run');
    expect(state, formatConsoleResult(end)).toBe('paused');
    expect(getRunCardJson(end)).toMatch(/m3/);
    expect(new Set(await onEachMember('readlink /snap/lxd/current'))).toEqual(new Set([OLDER]));
    expect(await allDaemonsReady(lab, ['m1', 'm2', 'm3'])).toBe(true);

    await lab.must('m3', 'labctl session-end');
    await expectUpgradedTo(NEWER, await runConsole(consoleOptions('alice', `resume ${run} retry`, 'status lab')));
  });

  test('refuses before requesting approval if a disk is full, and keeps the old revision', async () => {
    await begin();
    await lab.must('m2', 'mkdir -p /var/lib/lockstep && mount -t tmpfs -o size=8m small /var/lib/lockstep');
    const end = await runConsole(consoleOptions('alice', 'upgrade lab'));
    expect(listData(end, 'plan')).toEqual([]);
    expect(
      requireLastData(end, 'refusal').reasons.map(({ code }) => code),
      formatConsoleResult(end),
    ).toContain('disk-low');
    await lab.must('m2', 'umount /var/lib/lockstep');
    expect(new Set(await onEachMember('readlink /snap/lxd/current'))).toEqual(new Set([OLDER]));
  });

  test('upgrades a member that refreshed itself to another revision, and pauses for manual acceptance', async () => {
    await begin();
    const options = approved(`upgrade lab --to ${NEWER}`);
    const held = await holdConsole(options, { failpoint: 'after-intent', step: 'install-staged' });
    await lab.offer('m3', '501');
    await lab.must('m3', 'snap unset system store.access && snap refresh lxd --cohort=+ --no-wait');
    await lab.waitUntil('the refresh of m3 has finished', () => changesDone(lab, ['m3']));
    const end = await held.release();
    const { run, state } = requireLastData(end, 'run');
    expect(state, formatConsoleResult(end)).toBe('paused');
    expectExplained(data, { code: 'snap-change', member: 'm3' });
    const accepted = await runConsole(consoleOptions('bob', `resume ${run} done`));
    expect(requireLastData(accepted, 'run').state, getRunCardJson(accepted)).toBe('accepted');
    await expectHealthyOnceSettled();
  });

  test('pauses if a member dies between two installations, and continues after it is back', async () => {
    await begin();
    const options = approved('upgrade lab');
    const held = await holdConsole(options, { failpoint: 'after-intent', step: 'check-upgraded' });
    await lab.powerOff('m3');
    const end = await held.release();
    const { run, state } = requireLastData(end, 'run');
    expect(state, formatConsoleResult(end)).toBe('paused');
    expect(getRunCardJson(end)).toMatch(/m3/);

    await lab.powerOn('m3');
    const store = 'echo $(snap get system store.access) $(systemctl is-active lockstep-store.timer)';
    expect(await lab.must('m3', store)).toBe('offline inactive');
    const again = await runConsole(consoleOptions('alice', `resume ${run} retry`));
    expect(requireLastData(again, 'run').state, formatConsoleResult(again)).toBe('paused');
    expectExplained(data, { code: 'instances-ended', member: 'm3', ended: 1, all: 1 });
    const accepted = await runConsole(consoleOptions('bob', `resume ${run} done`));
    expect(requireLastData(accepted, 'run').state, getRunCardJson(accepted)).toBe('accepted');
    await expectHealthyOnceSettled();
  });
});
