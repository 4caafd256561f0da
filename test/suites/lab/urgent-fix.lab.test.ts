/**
 * Debian's update of OpenSSH on real members with Incus, in `restricted` mode, and what else depends on the real systemd,
 * sshd and apt. What was installed, restarted and stopped is read on the members.
 *
 * @covers commands/update-hosts.ts src/procedures/update-hosts src/app/staged-snaps src/lxd/member/lib/package-names.sh
 * @covers src/lxd/member/steps/restart-services.sh src/lxd/member/lib/outdated-services.sh
 */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readWorkloadPids } from '../../support/lab/cluster.ts';
import { findApproval, getRunCardJson, requireLastData, runConsole } from '../../support/lab/console.ts';
import { listRebooted, readBootIds, readVersions } from '../../support/lab/host-updates.ts';
import { withUsers } from '../../support/lab/users.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { runOnAll, startMirror } from '../../tools/lab/updates/mirror.ts';
import { offerUpdate } from '../../tools/lab/updates/offers.ts';
import { Operator } from '../production/operator.ts';

const ALL = ['m1', 'm2', 'm3'];
const URGENT_FIX = 'update-hosts lab --only openssh --no-reboot';
/** The urgent fix must end within this time, less up to a minute, because a start time has whole minutes. */
const SCHEDULE_LEAD_MS = 300_000;
const LIST_STAGED = 'find /var/cache -maxdepth 1 -name "lockstep*" -printf "%f\\n"';
/** The listener's program is the installed file, and no replaced one. */
const READ_LISTENER = 'readlink /proc/$(systemctl show --value -p MainPID ssh)/exe';
const COUNT_PENDING_SSH = "apt-get -s upgrade | grep -c '^Inst openssh-server ' || true";

let lab: Lab;
let config: string;
let data: string;

beforeAll(() => preparePackaging('incus'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'incus' });
});
beforeEach(async () => {
  await lab.reset();
  data = newDirectory();
  config = await setUpAccess(lab, 'restricted');
  await offerUpdate(lab, 'security');
  await installOldestOpenSsh();
  expect(await runOnAll(lab, COUNT_PENDING_SSH), "Debian's suites have one version of OpenSSH").toEqual([
    '1',
    '1',
    '1',
  ]);
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

/** After a point release, the release suite has the newer version, and the security suite an earlier one. */
async function installOldestOpenSsh(): Promise<void> {
  const mirror = await startMirror(lab);
  const oldest = await lab.must('m1', "apt-cache madison openssh-server | awk 'END { print $3 }'");
  const packages = ['client', 'server', 'sftp-server'].map((name) => `openssh-${name}=${oldest}`);
  const command = `install --allow-downgrades ${packages.join(' ')}`;
  await mirror.fetchFilesFor(command);
  await runOnAll(lab, `DEBIAN_FRONTEND=noninteractive apt-get -qy ${command} && systemctl restart ssh`);
  await mirror.fetchFilesFor('upgrade --with-new-pkgs');
}

/** The users stop their own instances, so this has only those of the lab. */
async function readOwnInstances(): Promise<readonly string[]> {
  return (await readWorkloadPids(lab)).flatMap(({ instances }) => instances.filter((line) => /^c\d /.test(line)));
}

test('OpenSSH is updated and running while a month is scheduled, which then succeeds', async () => {
  const [bootIds, instances, versions] = [await readBootIds(lab), await readOwnInstances(), await readVersions(lab)];
  expect(instances).toHaveLength(3);
  const operator = new Operator(config, data);
  try {
    await withUsers(lab, async () => {
      const at = new Date(Date.now() + SCHEDULE_LEAD_MS).toISOString().slice(0, 16);
      const month = await operator.ask(`update-hosts lab --at ${at}Z`, 'plan');
      await operator.approveScheduled(month);
      const readMonthState = async () =>
        (await operator.ask('runs lab', 'runs')).data.runs.find(({ run }) => run === month.data.run)?.state;

      const fix = await operator.ask(URGENT_FIX, 'plan');
      expect(fix.data.updates.map(({ restarts }) => restarts)).toEqual([['ssh'], ['ssh'], ['ssh']]);
      const end = await operator.approve(fix);

      expect(end.data.hosts.map(({ result }) => result.restarted)).toEqual([['ssh'], ['ssh'], ['ssh']]);
      expect(await runOnAll(lab, COUNT_PENDING_SSH)).toEqual(['0', '0', '0']);
      expect(await runOnAll(lab, READ_LISTENER)).toEqual(ALL.map(() => '/usr/sbin/sshd'));
      const changed = (await readVersions(lab)).flatMap((after, index) =>
        after.split('\n').filter((line) => !versions[index].split('\n').includes(line)),
      );
      expect(changed.filter((line) => !line.startsWith('openssh-'))).toEqual([]);
      expect(await readOwnInstances()).toEqual(instances);
      expect(await listRebooted(lab, bootIds)).toEqual([]);
      expect(await runOnAll(lab, LIST_STAGED)).toEqual(ALL.map(() => `lockstep-updates-${month.data.run}`));
      expect(await readMonthState()).toBe('approved');

      const hasEnded = async () => !['approved', 'running'].includes(await readMonthState());
      await lab.waitUntil('the month has ended', hasEnded, 900);
      expect(await readMonthState()).toBe('succeeded');
    });
  } finally {
    await operator.close();
  }
  expect(await listRebooted(lab, bootIds)).toEqual(ALL);
  expect(await runOnAll(lab, `${LIST_STAGED}; dpkg --audit`)).toEqual(['', '', '']);
}, 1_200_000);

test('a broken sshd_config and a refused login pause the run, and socket activation works', async () => {
  const type = (...commands: readonly string[]) => runConsole({ config, data, as: 'alice', commands });
  const setConfig = (member: string, line: string) =>
    lab.must(member, `echo '${line}' >/etc/ssh/sshd_config.d/00-fault.conf`);
  await lab.must('m3', 'systemctl disable --now ssh.service && systemctl enable --now ssh.socket');
  const approval = findApproval(await type('update-hosts lab m2 m3 --only openssh --no-reboot'));
  const listener = await lab.must('m2', 'systemctl show --value -p MainPID ssh');
  await setConfig('m2', 'NoSuchOption yes');

  const paused = await type('/as bob', approval);
  expect(requireLastData(paused, 'run').state).toBe('paused');
  expect(getRunCardJson(paused)).toContain('NoSuchOption');
  expect(await lab.must('m2', 'systemctl show --value -p MainPID ssh')).toBe(listener);

  const { run } = requireLastData(paused, 'run');
  await setConfig('m2', 'PubkeyAuthentication no');
  const lockedOut = await type(`resume ${run} retry`);
  expect(requireLastData(lockedOut, 'run').state).toBe('paused');
  expect(getRunCardJson(lockedOut)).toContain('Repair the SSH login on m2');
  expect(await runOnAll(lab, COUNT_PENDING_SSH)).toEqual(['1', '0', '1']);

  await lab.must('m2', 'rm /etc/ssh/sshd_config.d/00-fault.conf && systemctl restart ssh');
  expectSucceeded(await type(`resume ${run} retry`));
  expect(await runOnAll(lab, READ_LISTENER)).toEqual(ALL.map(() => '/usr/sbin/sshd'));
  expect(await runOnAll(lab, COUNT_PENDING_SSH)).toEqual(['1', '0', '0']);

  // A busy host is read only after some time.
  const readStatus = async () => JSON.stringify(requireLastData(await type('status lab'), 'status'));
  await lab.waitUntil('the hosts have been read', async () => !(await readStatus()).includes('not-read'));
  expect((await readStatus()).match(/"outdatedServices":\[.*?\]/g)).toEqual(ALL.map(() => '"outdatedServices":[]'));
});
