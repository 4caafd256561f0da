/**
 * `resync` on real daemons, in `restricted` mode. Whether the member has a copy of its own is tested by an election.
 *
 * @covers commands/resync.ts src/lxd/member/steps/reset-database.sh src/procedures/resync
 */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { DATABASE } from '../../tools/lab/machines.ts';
import { allDaemonsReady } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory, readWorkloadPids, type WorkloadPids } from '../../support/lab/cluster.ts';
import {
  type ConsoleOptions,
  type ConsoleResult,
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';

const APPROVE = ['/as bob', 'approve'];
const COMMON = '/var/snap/lxd/common';
const TRUNCATE = 'truncate -s -8 "$(ls 0*-0* | tail -n 1)"';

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
  config = await setUpAccess(lab, 'restricted', { groups: ['service', 'disaster'] });
  workloads = await readWorkloadPids(lab);
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

function asAlice(...commands: readonly string[]): ConsoleOptions {
  return { config, data, as: 'alice', commands };
}

async function stopDaemon(member: string): Promise<void> {
  await lab.must(member, `systemctl stop snap.lxd.daemon.unix.socket && kill $(cat ${COMMON}/lxd.pid)`);
  const isStopped = async (): Promise<boolean> =>
    (await lab.sh(member, 'systemctl is-active snap.lxd.daemon.service')).stdout.trim() === 'inactive';
  await lab.waitUntil(`LXD on ${member} has stopped`, isStopped);
}

/** LXD 6 creates a project through the API only if it reaches every member. */
async function addProject(member: string, name: string): Promise<void> {
  await lab.runSql(member, `INSERT INTO projects (name, description) VALUES ('${name}', '')`);
}

/** Leaves the daemon crash-looping. The project `meanwhile` exists only on the other members. */
async function damage(member: string, command: string): Promise<void> {
  await stopDaemon(member);
  await addProject('m3', 'meanwhile');
  await lab.must(member, `cd ${DATABASE}/global && ${command}`);
  await lab.must(member, 'systemctl start snap.lxd.daemon.unix.socket snap.lxd.daemon.service');
  const hasFailed = async (): Promise<boolean> =>
    Number(await lab.must(member, 'systemctl show snap.lxd.daemon.service --property=NRestarts --value')) >= 3;
  await lab.waitUntil(`LXD on ${member} is crash-looping`, hasFailed);
}

async function expectResynced(member: string, end: ConsoleResult): Promise<void> {
  const run = requireLastData(end, 'run');
  expect(run, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toMatchObject({ state: 'succeeded' });
  expect(await allDaemonsReady(lab, ['m1', 'm2', 'm3'])).toBe(true);
  expect((await readWorkloadPids(lab)).map(({ instances }) => instances)).toEqual(
    workloads.map(({ instances }) => instances),
  );
  expect(await lab.must(member, `cd ${COMMON}/lockstep/${run.run} && sha256sum -c database.tgz.sha256`)).toMatch(/OK/);
  // Without m3, a write needs the member's own log.
  await stopDaemon('m3');
  await addProject(member, 'afterwards');
  expect(await lab.must(member, 'lxd sql global "SELECT name FROM projects"')).toContain('meanwhile');
}

test('replaces a truncated segment, although Lockstep is killed at each failpoint of the reset', async () => {
  await damage('m2', TRUNCATE);
  expect(JSON.stringify(requireLastData(await runConsole(asAlice('status lab')), 'status'))).toContain('resync lab m2');
  let commands = ['resync lab m2', ...APPROVE];
  for (const [failpoint, step] of [
    ['before-intent', 'reset-database'],
    ['after-intent', 'reset-database'],
    ['after-exec', 'reset-database'],
    ['after-exec', 'start'],
  ] as const) {
    await (await holdConsole(asAlice(...commands), { failpoint, step })).kill();
    commands = [];
  }
  await expectResynced('m2', await runConsole(asAlice()));
});

test.each([
  ['a truncated segment', TRUNCATE],
  ['damaged metadata', 'for file in metadata1 metadata2; do printf "%032d" 7 >$file; done'],
])('does not let raft ID 1 found a new database after %s', async (_name, command) => {
  await damage('m1', command);
  await expectResynced('m1', await runConsole(asAlice('resync lab m1', ...APPROVE)));
});

test('keeps the files if the majority is lost during the run', async () => {
  await damage('m2', TRUNCATE);
  const segments = await lab.must('m2', `cd ${DATABASE}/global && sha256sum 0*`);
  const held = await holdConsole(asAlice('resync lab m2', ...APPROVE), { failpoint: 'after-exec', step: 'back-up' });
  await lab.powerOff('m3');
  const end = await held.release();
  expect(requireLastData(end, 'run').state, formatConsoleResult(end)).toBe('paused');
  expect(await lab.must('m2', `cd ${DATABASE}/global && sha256sum 0*`)).toBe(segments);
});
