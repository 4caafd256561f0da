/**
 * `update-hosts` meets faults on real members with Incus, in `restricted` mode. The packages are dummies, and the boot
 * loader, DKMS and ZFS are stand-ins. Each test does what the card says, and leaves every host updated.
 *
 * @covers src/lxd/member/lib/host-updates.sh src/lxd/member/steps/*-updates.sh src/lxd/member/steps/site-check.sh
 * @covers src/lxd/member/scripts/install-updates.sh src/lxd/member/scripts/run-offline.sh src/procedures/update-hosts
 * @covers src/procedures/shared/site-checks.ts test/tools/lab/updates
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectExplained, expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readWorkloadPids, writeConfig } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  findApproval,
  getRunCardJson,
  killConsoles,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { listRebooted, readBootIds, readVersions } from '../../support/lab/host-updates.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { BACKUP_FLAG, LOCK_HOLDER_UNIT, MEMBER_FAULTS } from '../../tools/lab/updates/member-faults.ts';
import { runOnAll } from '../../tools/lab/updates/mirror.ts';
import { BOOT_FILLER, DRIVER_PACKAGE, offerUpdate } from '../../tools/lab/updates/offers.ts';

const ALL = ['m1', 'm2', 'm3'];
const APT = 'DEBIAN_FRONTEND=noninteractive apt-get -qy';
/** apt's cache misses a change to dpkg's status within one second that keeps its size, as a dummy's update does. */
const LIST_PENDING = 'apt-get -s -o Dir::Cache::pkgcache= upgrade --with-new-pkgs | sed -n /^Inst/p';

let lab: Lab;
let config: string;
let data: string;
let needsReset = true;

beforeAll(() => preparePackaging('incus'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'incus' });
});
beforeEach(async () => {
  if (needsReset) await lab.reset();
  const yaml = await readFile(await setUpAccess(lab, 'restricted'), 'utf8');
  config = await writeConfig(`${yaml}    reboot: {settleTime: 0s}\n`);
  data = newDirectory();
});
afterEach(async (context) => {
  needsReset = context.task.result?.state === 'fail';
  await cleanUpTest(context);
});
afterAll(() => lab?.down());

function type(as: string, ...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config, data, as, commands });
}

async function readHosts() {
  const [versions, bootIds, workloads] = await Promise.all([
    readVersions(lab),
    readBootIds(lab),
    readWorkloadPids(lab),
  ]);
  return ALL.map((member, index) => ({
    member,
    versions: versions[index],
    bootId: bootIds[index],
    instances: workloads[index].instances,
  }));
}

/** Requests a run, and notes the state of the members before it. */
async function request() {
  const planned = await type('alice', 'update-hosts lab');
  const { run, steps } = requireLastData(planned, 'plan');
  const before = await readHosts();
  return {
    run,
    order: steps.flatMap(({ id, member }) => (id.endsWith('-install-updates') ? member : [])),
    approve: () => type('bob', findApproval(planned)),
    /** Only these members have other packages, no host has rebooted, and no instance has stopped. */
    expectChangedOnly: async (...members: readonly string[]): Promise<void> => {
      const expected = before.map((host) =>
        members.includes(host.member) ? { ...host, versions: expect.not.stringContaining(host.versions) } : host,
      );
      expect(await readHosts()).toEqual(expected);
    },
    expectUpdated: async (rebooted: readonly string[]): Promise<void> => {
      expect(await runOnAll(lab, `dpkg --audit; ${LIST_PENDING}`)).toEqual(['', '', '']);
      expect(
        await listRebooted(
          lab,
          before.map(({ bootId }) => bootId),
        ),
      ).toEqual(rebooted);
      expect(await lab.must('m1', 'incus list -f csv -c nsL')).toBe('c1,RUNNING,m1\nc2,RUNNING,m2\nc3,RUNNING,m3');
    },
  };
}

/** `quoted` are the member's own words and names, which the card must pass on. */
function expectPaused(end: ConsoleResult, cause: object, ...quoted: readonly string[]): void {
  const card = getRunCardJson(end);
  expect(requireLastData(end, 'run').state, card).toBe('paused');
  expectExplained(data, cause);
  for (const text of quoted) expect(card).toContain(text);
}

async function retry(): Promise<ConsoleResult> {
  return type('alice', 'resume retry');
}

test('a mirror that has moved on, and a newer version that is already installed, fail nothing', async () => {
  await offerUpdate(lab, 'no-reboot');
  const { approve } = await request();
  await offerUpdate(lab, 'no-reboot');
  await lab.must('m2', `${APT} install lab-notes`);
  const newest = Number(await lab.must('m2', 'cat /usr/share/lab-notes/version'));

  const end = await approve();

  expectSucceeded(end);
  const [m1, m2, m3] = (await runOnAll(lab, 'cat /usr/share/lab-notes/version')).map(Number);
  expect([m1, m2, m3]).toEqual([newest - 1, newest, newest - 1]);
  expect(getRunCardJson(end)).toMatch(/Still pending on m[13] and m[13]: lab-notes/);
  await runOnAll(lab, `${APT} install lab-notes`);
});

test('a held lock pauses the run at its host, which a retry updates once the lock is free', async () => {
  await offerUpdate(lab, 'no-reboot');
  const { order, approve, expectChangedOnly, expectUpdated } = await request();
  await MEMBER_FAULTS['held-lock'](lab, order[1]);

  expectPaused(await approve(), { reason: 'dpkg-locked' }, order[1], 'apt-get');
  await expectChangedOnly(order[0]);

  await lab.must(order[1], `systemctl stop ${LOCK_HOLDER_UNIT}`);
  expectSucceeded(await retry());
  await expectUpdated([]);
});

test('a changed staged file on the last host ends the run before any host changes, and a new request works', async () => {
  await offerUpdate(lab, 'no-reboot');
  const { order, approve, expectChangedOnly } = await request();
  await MEMBER_FAULTS['changed-file'](lab, order[2]);

  const end = await approve();
  expect(requireLastData(end, 'run').state, getRunCardJson(end)).toBe('failed');
  expectExplained(data, { reason: 'updates-changed' });
  expect(getRunCardJson(end)).toContain('lab-notes');
  await expectChangedOnly();

  const again = await request();
  expectSucceeded(await again.approve());
  await again.expectUpdated([]);
});

test('dpkg finishes although Lockstep is killed, and the next start continues the run', async () => {
  await offerUpdate(lab, 'slow-script');
  const { order, approve, expectChangedOnly, expectUpdated } = await request();
  const readLog = (member: string) => lab.must(member, 'cat /var/log/lab-slow.log 2>/dev/null || true');
  const approval = approve();
  await lab.waitUntil("the package's script runs", async () => (await readLog(order[0])) === 'started');

  await killConsoles();
  expect((await approval).code).toBeNull();
  expect(await readLog(order[0])).toBe('started');
  await runOnAll(lab, 'touch /run/lab-slow.continue');
  await lab.waitUntil('dpkg has finished', async () => (await lab.must(order[0], 'dpkg --audit')) === '');
  await expectChangedOnly(order[0]);

  expectSucceeded(await type('bob', 'wait', 'runs last'));
  expect(await Promise.all(ALL.map(readLog))).toEqual(ALL.map(() => 'started\nfinished'));
  await expectUpdated([]);
});

test('a full /boot pauses the run with the instances running, and a retry finishes the kernel', async () => {
  await offerUpdate(lab, 'full-boot');
  const { order, approve, expectChangedOnly, expectUpdated } = await request();

  expectPaused(await approve(), { reason: 'updates-no-space' }, order[0], '/boot');
  await expectChangedOnly(order[0]);

  await runOnAll(lab, `rm ${BOOT_FILLER}`);
  expectSucceeded(await retry());
  await expectUpdated(ALL);
});

test('a failing DKMS build pauses the run with its error, and a retry works without that package', async () => {
  await offerUpdate(lab, 'failing-dkms');
  const { order, approve, expectChangedOnly, expectUpdated } = await request();

  expectPaused(await approve(), { reason: 'updates-dkms' }, order[0], '/var/lib/dkms/lab-driver/');
  await expectChangedOnly(order[0]);

  await runOnAll(lab, `${APT} remove ${DRIVER_PACKAGE}`);
  expectSucceeded(await retry());
  await expectUpdated(ALL);
});

test('a failing site check pauses the run before an instance stops, and a retry calls it again', async () => {
  await offerUpdate(lab, 'kernel');
  for (const member of ALL) await MEMBER_FAULTS['failing-check'](lab, member);
  const { run, order, approve, expectChangedOnly, expectUpdated } = await request();

  expectPaused(await approve(), { reason: 'site-check-failed' }, order[0], `A backup is running: ${BACKUP_FLAG}`);
  await expectChangedOnly(order[0]);

  await runOnAll(lab, `rm ${BACKUP_FLAG}`);
  expectSucceeded(await retry());
  await expectUpdated(ALL);
  const call = `before-stop ${run} default/${order[0].replace('m', 'c')}`;
  expect(await lab.must(order[0], 'cat /var/log/site-checks.log')).toBe(`${call}\n${call}`);
  await runOnAll(lab, 'rm -r /etc/lockstep/checks');
});

test('a new kernel without the ZFS module is not booted until the module is built', async () => {
  await offerUpdate(lab, 'missing-zfs');
  const { order, approve, expectChangedOnly, expectUpdated } = await request();

  const paused = await approve();
  const kernel = await lab.must(order[0], "ls /boot | sed -n 's/^vmlinuz-//p' | sort -V | tail -n 1");
  expectPaused(paused, { code: 'not-ok-to-stop' }, order[0], kernel, 'ZFS');
  await expectChangedOnly(order[0]);

  const { findings } = requireLastData(await type('alice', 'status lab'), 'status');
  expect(findings.map(({ kind }) => kind)).toContain('zfs-module-missing');
  await runOnAll(lab, `${APT} install linux-headers-${kernel}`);
  expectSucceeded(await retry());
  await expectUpdated(ALL);
});
