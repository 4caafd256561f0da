/**
 * The service's own requests on real members: a round of an update schedule, and its rest after the window's end.
 *
 * @covers src/app/schedule src/config/update-schedule.ts src/domain/run/window-end.ts src/app/staged-snaps
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { isServiceListening } from '../../../src/adapters/console/socket.ts';
import { MINUTE_MS } from '../../../src/domain/time/units.ts';
import { launch } from '../../support/e2e/cli.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { requireLastData, runConsole } from '../../support/lab/console.ts';
import { listOutdatedProcesses, listRebooted, readBootIds } from '../../support/lab/host-updates.ts';
import { withUsers } from '../../support/lab/users.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { runOnAll } from '../../tools/lab/updates/mirror.ts';
import { offerUpdate } from '../../tools/lab/updates/offers.ts';

/** The request and its approval must fit into this time, less up to a minute. */
const LEAD_MS = 150_000;
const WAIT = { timeout: 600_000, interval: 3000 };
const COUNT_PENDING = String.raw`apt-get -s upgrade --with-new-pkgs |
  awk '/^Inst .*-security/ && $2 !~ /incus|lxd|cowsql|dqlite|raft/' | wc -l`;

const toTime = (at: number): string => new Date(at).toISOString().slice(11, 16);

let lab: Lab;

beforeAll(() => preparePackaging('incus'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'incus' });
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

test('a round is posted, started and reported, and its rest follows in the next window', async () => {
  await lab.reset();
  const [config, data] = [await setUpAccess(lab, 'restricted'), newDirectory()];
  await offerUpdate(lab, 'security');
  expect(await runOnAll(lab, COUNT_PENDING)).not.toContain('0');
  const bootIds = await readBootIds(lab);

  const startsAt = Date.now() + LEAD_MS;
  const day = new Date(startsAt).toLocaleDateString('en', { weekday: 'long', timeZone: 'UTC' });
  // The first host's installation, reboot and settle time take more than a minute.
  const window = `    changeWindow: {from: "${toTime(startsAt)}", to: "${toTime(startsAt + MINUTE_MS)}"}\n`;
  const unscheduled = readFileSync(config, 'utf8');
  appendFileSync(config, `${window}    updateSchedule: {when: "every ${day} ${toTime(startsAt)}", security: true}\n`);

  const type = (...commands: readonly string[]) => runConsole({ config, data, as: 'bob', commands });
  const listRuns = async () => requireLastData(await type('runs lab'), 'runs').runs.toReversed();
  const listStates = async () => (await listRuns()).map(({ state }) => state);
  async function approveLast(): Promise<void> {
    const { run } = (await listRuns()).at(-1);
    const [, count = '0'] = /--confirm-stop (\d+)/.exec(JSON.stringify((await type(`runs ${run}`)).lines)) ?? [];
    await type(`approve ${run} --confirm-stop ${count}`);
  }
  async function startService() {
    const service = launch(['start', '--config', config, '--data', data], null);
    onTestFinished(() => void service.child.kill('SIGKILL'));
    await expect.poll(() => isServiceListening(data), WAIT).toBe(true);
    return service;
  }

  await withUsers(lab, async () => {
    const service = await startService();
    await expect.poll(listStates, WAIT).toEqual(['awaiting-approval']);
    await approveLast();
    await expect.poll(listStates, WAIT).toEqual(['approved']);
    await expect.poll(async () => (await listStates())[0], WAIT).toBe('running');

    // The next window opens a few minutes after this run, instead of tomorrow.
    const next = Date.now() + 5 * MINUTE_MS;
    writeFileSync(
      config,
      `${unscheduled}    changeWindow: {from: "${toTime(next)}", to: "${toTime(next + 30 * MINUTE_MS)}"}\n`,
    );
    await lab.waitUntil('the window has closed', () => Promise.resolve(toTime(Date.now()) !== toTime(startsAt)), 90);
    service.child.kill('SIGHUP');
    await expect.poll(listStates, WAIT).toEqual(['succeeded', 'awaiting-approval']);
    expect((await runOnAll(lab, COUNT_PENDING)).filter((count) => count === '0')).toHaveLength(1);
    const [first] = await listRuns();
    expect(JSON.stringify((await type(`runs ${first.run}`)).lines)).toContain('maintenance window closed before');

    await approveLast();
    await expect.poll(listStates, WAIT).toEqual(['succeeded', 'succeeded']);
  });

  expect(await listRebooted(lab, bootIds)).toEqual(['m1', 'm2', 'm3']);
  expect(await runOnAll(lab, COUNT_PENDING)).toEqual(['0', '0', '0']);
  expect(await listOutdatedProcesses(lab)).toEqual(['', '', '']);
  expect(await runOnAll(lab, 'find /var/cache -maxdepth 1 -name "lockstep*"; dpkg --audit')).toEqual(['', '', '']);
}, 1_500_000);
