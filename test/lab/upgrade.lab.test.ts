/**
 * `upgrade` on real daemons, with two real builds of one series: up, planned down, and up again; and what comes in between. However it ends,
 * no instance was stopped, the store is open again, and a cluster that is split has a paused run that says so.
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { LONG } from '../support/long.ts';
import { fetchPair, type Lab, startLab } from './lab.ts';
import { REVISIONS, type Revision } from './machines.ts';
import { allServing, changesDone, waitUntilSettled } from './state.ts';
import { cleanUpTest, impactOf, livesOf, newDirectory } from './support/cluster.ts';
import {
  type ConsoleEnd,
  type ConsoleOptions,
  dataOf,
  describeEnd,
  holdConsole,
  lastOf,
  cardOf,
  runConsole,
} from './support/console.ts';
import { expectHealed, expectInStep } from './support/healed.ts';

const [LOWER, HIGHER] = ['502', '503'] as const satisfies readonly Revision[];
/** Between stop and start of LXD: snapd copies data and writes profiles. */
const COPY_S = 2;

let lab: Lab;
let data: string;

function optionsOf(as: string, ...commands: readonly string[]): ConsoleOptions {
  return { config: lab.configPath, data, as, commands };
}

const each = (command: string): Promise<readonly string[]> =>
  Promise.all(lab.members.map(({ name }) => lab.must(name, command)));

async function startOver(members: number): Promise<void> {
  await fetchPair();
  lab = await startLab({ members });
}

/** From a healthy cluster on the lower build, with the higher one in the channel. */
async function begin(): Promise<void> {
  data = newDirectory();
  await lab.reset();
  await Promise.all(lab.members.map(({ name }) => lab.offer(name, HIGHER)));
  await each(`echo ${COPY_S} > /lab/state/copy-seconds`);
}

/** True after every end: nothing of an upgrade is left on the hosts, and each follows what it followed. */
async function expectTidy(): Promise<void> {
  const left =
    'snap get system store.access 2>/dev/null; systemctl is-active lockstep-store.timer; ls -d /var/lib/lockstep/* /etc/systemd/system/lockstep* 2>/dev/null; true';
  expect(await each(left)).toEqual(lab.members.map(() => 'inactive'));
  const rows = (await each('snap list lxd')).map((table) => table.split('\n').at(-1)?.split(/\s+/));
  expect(rows.map((row) => [row?.[3], row?.[5]])).toEqual(lab.members.map(() => ['5.0/stable', 'held']));
}

async function expectOn(revision: Revision, end: ConsoleEnd): Promise<void> {
  expect(lastOf(end, 'run'), describeEnd(end)).toMatchObject({ strategy: 'upgrade', state: 'succeeded' });
  expectInStep(end, REVISIONS[revision].extensions);
  await expectHealed(lab, REVISIONS[revision].extensions);
  expect(new Set(await each('readlink /snap/lxd/current'))).toEqual(new Set([revision]));
  expect(
    await changesDone(
      lab,
      lab.members.map(({ name }) => name),
    ),
  ).toBe(true);
  await expectTidy();
}

/** An end that a person accepts was not verified: snapd may still be at work, and the leader has not heard from everybody yet. */
async function expectHealthyOnceSettled(): Promise<void> {
  await waitUntilSettled(lab);
  expectInStep(await runConsole(optionsOf('alice', 'status lab')), REVISIONS[HIGHER].extensions);
  expect(new Set(await each('readlink /snap/lxd/current'))).toEqual(new Set([HIGHER]));
  await expectTidy();
}

const approved = (line: string): ConsoleOptions => optionsOf('alice', line, '/as bob', 'approve', 'status lab');

afterEach(cleanUpTest);

// Five keep two cores busy for minutes: SUITE=long has them, too.
describe.each(LONG ? [3, 5] : [3])('%i members', (members) => {
  beforeAll(() => startOver(members));
  afterAll(() => lab.down());

  test('go up, down as planned, and up again; no instance notices', async () => {
    await begin();
    const lives = await livesOf(lab);
    await expectOn(HIGHER, await runConsole(approved('upgrade lab')));
    await expectOn(LOWER, await runConsole(approved(`upgrade lab --to ${LOWER}`)));
    await expectOn(HIGHER, await runConsole(approved(`upgrade lab --to ${HIGHER}`)));
    expect(await livesOf(lab)).toEqual(lives);
    expect((await impactOf(lab)).filter((event) => !event.includes('daemon-killed'))).toEqual([]);
  });
});

describe('what comes in between', () => {
  beforeAll(() => startOver(3));
  afterAll(() => lab.down());

  test('an open session: nothing is changed until it is closed, and it is named', async () => {
    await begin();
    await lab.must('m3', 'labctl session');
    const end = await runConsole(approved('upgrade lab'));
    const { run, state } = lastOf(end, 'run');
    expect(state, describeEnd(end)).toBe('paused');
    expect(cardOf(end)).toMatch(/m3/);
    expect(new Set(await each('readlink /snap/lxd/current'))).toEqual(new Set([LOWER]));
    expect(await allServing(lab, ['m1', 'm2', 'm3'])).toBe(true);

    await lab.must('m3', 'labctl session-end');
    await expectOn(HIGHER, await runConsole(optionsOf('alice', `resume ${run} retry`, 'status lab')));
  });

  test('a full disk: refused before anybody is asked, and nothing stays there', async () => {
    await begin();
    await lab.must('m2', 'mkdir -p /var/lib/lockstep && mount -t tmpfs -o size=8m small /var/lib/lockstep');
    const end = await runConsole(optionsOf('alice', 'upgrade lab'));
    expect(dataOf(end, 'plan')).toEqual([]);
    expect(
      lastOf(end, 'refusal').reasons.map(({ code }) => code),
      describeEnd(end),
    ).toContain('disk-low');
    await lab.must('m2', 'umount /var/lib/lockstep');
    expect(new Set(await each('readlink /snap/lxd/current'))).toEqual(new Set([LOWER]));
  });

  test('LXD’s own refresh is first on one member, with another revision: it is brought along, and a person accepts that', async () => {
    await begin();
    const options = approved(`upgrade lab --to ${HIGHER}`);
    const held = await holdConsole(options, { failpoint: 'after-intent', step: 'install-staged' });
    await lab.offer('m3', '501');
    await lab.must('m3', 'snap unset system store.access && snap refresh lxd --cohort=+ --no-wait');
    await lab.waitUntil('the refresh of m3 has ended', () => changesDone(lab, ['m3']));
    const end = await held.release();
    const { run, state } = lastOf(end, 'run');
    expect(state, describeEnd(end)).toBe('paused');
    expect(cardOf(end)).toMatch(/snapd changed LXD on m3 during the run/);
    const accepted = await runConsole(optionsOf('bob', `resume ${run} done`));
    expect(lastOf(accepted, 'run').state, cardOf(accepted)).toBe('accepted');
    await expectHealthyOnceSettled();
  });

  test('a member dies between two activations: the run pauses, and goes on when it is back', async () => {
    await begin();
    const options = approved('upgrade lab');
    const held = await holdConsole(options, { failpoint: 'after-intent', step: 'check-upgraded' });
    await lab.powerOff('m3');
    const end = await held.release();
    const { run, state } = lastOf(end, 'run');
    expect(state, describeEnd(end)).toBe('paused');
    expect(cardOf(end)).toMatch(/m3/);

    await lab.powerOn('m3');
    const store = 'echo $(snap get system store.access) $(systemctl is-active lockstep-store.timer)';
    expect(await lab.must('m3', store)).toBe('offline active');
    const again = await runConsole(optionsOf('alice', `resume ${run} retry`));
    expect(lastOf(again, 'run').state, describeEnd(again)).toBe('paused');
    expect(cardOf(again)).toContain('1 of 1 instances on m3 ended during the run');
    const accepted = await runConsole(optionsOf('bob', `resume ${run} done`));
    expect(lastOf(accepted, 'run').state, cardOf(accepted)).toBe('accepted');
    await expectHealthyOnceSettled();
  });
});
