/** What monitoring says about real daemons that crash, and that it says nothing about a healthy cluster in use. */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Session } from './commands/session.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from './lab.ts';
import { Operator } from './production/operator.ts';
import { setUpAccess } from './support/access.ts';
import { cleanUpTest, newDirectory, writeConfig } from './support/cluster.ts';
import { enableProfiler, sampleDaemon } from './support/footprint.ts';
import { LAB_PACKAGINGS } from './support/packagings.ts';

const SOAK_MS = Number(process.env['LOCKSTEP_LAB_SOAK_MINUTES'] ?? 4) * 60_000;
const pkg = LAB_PACKAGINGS.incus;
let lab: Lab;
let operator: Operator;

beforeAll(() => preparePackaging('incus'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'incus' });
});
afterEach(async (context) => {
  await operator?.close();
  await cleanUpTest(context);
});
afterAll(() => lab?.down());

async function startMonitoring(): Promise<void> {
  const config = readFileSync(await setUpAccess(lab, 'restricted'), 'utf8');
  operator = new Operator(await writeConfig(`${config}    watch: {every: 10s}\n`), newDirectory());
  await operator.ask('watch on lab', 'watch');
}

async function readAlerts(): Promise<readonly string[]> {
  const { entries } = (await operator.ask('timeline lab', 'timeline')).data;
  return entries.filter(({ kind }) => kind === 'watch-said').map(({ text }) => text);
}

test('a healthy cluster in which instances come and go raises no alarm, and probing leaves no footprint', {
  timeout: SOAK_MS + 300_000,
}, async () => {
  const session = new Session(lab, pkg);
  await enableProfiler(lab, pkg, 'm3');
  await startMonitoring();
  // A daemon can keep goroutines of the instances that it has run, so the member that is measured gets none.
  const before = await sampleDaemon(lab, pkg, 'm3');
  for (let round = 0, end = Date.now() + SOAK_MS; Date.now() < end; round += 1) {
    await session.client(`launch busybox t${round} --target m${1 + (round % 2)}`);
    await session.client(`delete --force t${round}`);
  }
  expect(await readAlerts()).toEqual([]);
  const after = await sampleDaemon(lab, pkg, 'm3');
  expect(after.pid).toBe(before.pid);
  expect(after.goroutines - before.goroutines).toBeLessThan(15);
  expect(after.files - before.files).toBeLessThan(15);
});

test('a daemon that is killed twice is reported, although it is online again', async () => {
  const session = new Session(lab, pkg);
  for (const _ of [1, 2]) {
    await session.crash('m3');
    await session.waitFor('m3', `systemctl is-active ${pkg.service}`);
  }
  await startMonitoring();
  await expect
    .poll(readAlerts, { timeout: 60_000, interval: 2000 })
    .toContainEqual(expect.stringMatching(/Incus on m3 has crashed 2 times.*status=9\/KILL/));
});
