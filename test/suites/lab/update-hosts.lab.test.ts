/**
 * Debian's security updates on real members, with Incus and with the signed snap, in `restricted` mode and with default
 * settings. With LOCKSTEP_LAB_LXD, it also runs on that build. What was installed, rebooted and stopped is read on
 * the members.
 *
 * @covers commands/update-hosts.ts src/app/run/stage-updates.ts src/procedures/update-hosts src/procedures/reboot
 * @covers src/lxd/member/commands/stage-updates.sh src/lxd/member/steps/*-updates.sh src/lxd/member/lib/outdated-services.sh
 * @covers src/procedures/shared/rolling-reboot.ts src/procedures/shared/reboot-stages.ts test/tools/lab/updates
 */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readWorkloadPids } from '../../support/lab/cluster.ts';
import { findApproval, getRunCardJson, requireLastData, runConsole } from '../../support/lab/console.ts';
import { listOutdatedProcesses, listRebooted, readBootIds } from '../../support/lab/host-updates.ts';
import { withUsers } from '../../support/lab/users.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { runOnAll } from '../../tools/lab/updates/mirror.ts';
import { offerUpdate } from '../../tools/lab/updates/offers.ts';
import { Operator } from '../production/operator.ts';

const ALL = ['m1', 'm2', 'm3'];
/** A start time has whole minutes, so it comes up to a minute earlier than this. */
const SCHEDULE_LEAD_MS = 150_000;
/** Lists the pending security updates, except those of the daemon and its database. */
const LIST_SECURITY_UPDATES = String.raw`apt-get -s upgrade --with-new-pkgs |
  awk '/^Inst .*-security/ && $2 !~ /incus|lxd|cowsql|dqlite|raft/ { print $2 }'`;

describe.each([
  ['incus', 'incus'],
  ['snap', 'signed'],
  ...(process.env['LOCKSTEP_LAB_LXD'] === undefined ? [] : [['another build of LXD', 'lxd']]),
])('%s', (_, packaging) => {
  let lab: Lab;
  let config: string;
  let data: string;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
  });
  beforeEach(async () => {
    await lab.reset();
    data = newDirectory();
    config = await setUpAccess(lab, 'restricted');
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  const type = (...commands: readonly string[]) => runConsole({ config, data, as: 'alice', commands });
  const run = async (request: string) => type('/as bob', findApproval(await type(request)));

  test("one approval installs Debian's security updates on three hosts while users work", async () => {
    await offerUpdate(lab, 'security');
    const pending = await runOnAll(lab, LIST_SECURITY_UPDATES);
    expect(pending, "Debian's security suite has no update for the members").not.toContain('');
    const bootIds = await readBootIds(lab);

    await withUsers(lab, async () => {
      const end = await run('update-hosts lab --security');
      expectSucceeded(end);
      expect(getRunCardJson(end)).toContain(`${pending[0].split('\n').length} packages installed`);
    });

    expect(await runOnAll(lab, `${LIST_SECURITY_UPDATES}; dpkg --audit`)).toEqual(['', '', '']);
    expect(await listOutdatedProcesses(lab)).toEqual(['', '', '']);
    expect(await listRebooted(lab, bootIds)).toEqual(ALL);
    expect(await runOnAll(lab, 'find /var/cache -maxdepth 1 -name "lockstep*"')).toEqual(['', '', '']);
    const { reasons } = requireLastData(await type('update-hosts lab --security'), 'refusal');
    expect(reasons.map(({ code }) => code)).toEqual(['nothing-to-do']);
  });

  test('an update that needs no reboot stops no instance', async () => {
    await offerUpdate(lab, 'no-reboot');
    const [bootIds, workloads] = [await readBootIds(lab), await readWorkloadPids(lab)];
    const readVersions = () => runOnAll(lab, 'cat /usr/share/lab-notes/version');
    const before = await readVersions();

    expectSucceeded(await run('update-hosts lab'));

    expect(await readVersions()).toEqual(before.map((version) => `${Number(version) + 1}`));
    expect(await listRebooted(lab, bootIds)).toEqual([]);
    expect(await readWorkloadPids(lab)).toEqual(workloads);
  });

  test('reboot --needed, scheduled before anything is due, reboots the host that has become due', async () => {
    await offerUpdate(lab, 'security');
    const [bootIds, [m1, , m3]] = [await readBootIds(lab), await readWorkloadPids(lab)];
    const operator = new Operator(config, data);
    try {
      const at = new Date(Date.now() + SCHEDULE_LEAD_MS).toISOString().slice(0, 16);
      const plan = await operator.ask(`reboot lab --needed --at ${at}Z`, 'plan');
      await operator.approveScheduled(plan);
      // As unattended-upgrades would. OpenSSL's package does not ask for a reboot, so only the services show it.
      await lab.must('m2', 'DEBIAN_FRONTEND=noninteractive apt-get -qy install libssl3t64');
      expect((await listOutdatedProcesses(lab)).map((names) => names !== '')).toEqual([false, true, false]);

      const readState = async () => (await operator.ask('runs lab', 'runs')).data.runs[0].state;
      expect(await readState()).toBe('approved');
      await lab.waitUntil('the run has ended', async () => !['approved', 'running'].includes(await readState()), 600);
      expect(await readState()).toBe('succeeded');
    } finally {
      await operator.close();
    }
    expect(await listRebooted(lab, bootIds)).toEqual(['m2']);
    expect(await listOutdatedProcesses(lab)).toEqual(['', '', '']);
    expect(await readWorkloadPids(lab)).toMatchObject([m1, { instances: [expect.stringMatching(/^c2 /)] }, m3]);
  });
});
