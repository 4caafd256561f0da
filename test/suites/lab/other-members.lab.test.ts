/**
 * Repairs on real daemons in restricted mode, while another member has an outdated program or a disk that takes no write.
 *
 * @covers src/cli/member-setup src/domain/policy/member-access.ts src/engine/lease
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { buildSetupScript } from '../../../src/cli/member-setup/script.ts';
import { getCodeHash, PROGRAM_PATH } from '../../../src/lxd/program.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectClusterRecovered } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readWorkloadPids } from '../../support/lab/cluster.ts';
import { formatConsoleResult, getRunCardJson, requireLastData, runConsole } from '../../support/lab/console.ts';
import { readLeader } from '../../support/lab/silent-leader.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { REVISIONS } from '../../tools/lab/machines.ts';

const LOCK_FILE = '/var/snap/lxd/common/lockstep/marker';
const LIST_ACCESS = 'cat /var/lib/lockstep-member/.ssh/authorized_keys /etc/lockstep/member.conf';

let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

async function begin(scenario: 'downgraded-all' | 'healthy') {
  await lab.scenario(scenario);
  const [config, data] = [await setUpAccess(lab, 'restricted'), newDirectory()];
  return (...commands: readonly string[]) => runConsole({ config, data, as: 'alice', commands });
}

function expectSucceeded(end): void {
  expect(requireLastData(end, 'run').state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe('succeeded');
}

test('the recovery is refused until an outdated program has been updated', async () => {
  const type = await begin('downgraded-all');
  await lab.runOnDisk('m2', `sed -i 's/^CODE_HASH=.*/CODE_HASH=${'0'.repeat(64)}/' ${PROGRAM_PATH}`);
  expect(requireLastData(await type('recover lab'), 'refusal').reasons).toMatchObject([{ code: 'program-outdated' }]);

  const access = await lab.must('m2', LIST_ACCESS);
  await lab.runOnDisk('m2', buildSetupScript({ action: 'update' }, '9.9.9'));
  expect(await lab.must('m2', `${PROGRAM_PATH} version`)).toContain(getCodeHash());
  expect(await lab.must('m2', LIST_ACCESS)).toBe(access);
  const { findings } = requireLastData(await type('status lab'), 'status');
  expect(findings.map(({ kind }) => kind)).not.toContain('program-outdated');

  const pids = await readWorkloadPids(lab);
  expectSucceeded(await type('recover lab', '/as bob', 'approve'));
  await expectClusterRecovered(lab, REVISIONS['501'].extensions);
  expect(await readWorkloadPids(lab)).toEqual(pids);
});

const DISK_FAULTS = {
  full: { code: 'disk-low', error: /No space left on device/, inject: (member: string) => lab.fillDisk(member, 0) },
  'read-only': {
    code: 'disk-read-only',
    error: /Read-only file system/,
    // A file system with open files cannot be remounted, but a new mount on top of it has none.
    inject: (member: string) =>
      lab.must(member, 'mount --bind /var/snap /var/snap && mount -o remount,bind,ro /var/snap'),
  },
};

/** Returns the roles of the two members that remain. */
async function stopDaemonOnM1(): Promise<{ leader: string; follower: string }> {
  await lab.must('m1', 'kill -TERM "$(cat /var/snap/lxd/common/lxd.pid)"');
  await lab.waitUntil(
    'LXD has stopped on m1',
    async () => (await lab.sh('m1', 'systemctl is-active snap.lxd.daemon.service')).code !== 0,
  );
  const leader = await readLeader(lab);
  return { leader, follower: leader === 'm2' ? 'm3' : 'm2' };
}

test.for(Object.keys(DISK_FAULTS))("m1 is repaired while a follower's disk is %s", async (name) => {
  const { code, error, inject } = DISK_FAULTS[name];
  const type = await begin('healthy');
  const { follower } = await stopDaemonOnM1();
  await inject(follower);
  const pids = await readWorkloadPids(lab);
  try {
    expect(requireLastData(await type('unhold lab'), 'refusal').reasons.map((reason) => reason.code)).toContain(code);
    const end = await type('restart lab m1', '/as bob', 'approve', 'timeline lab');
    expectSucceeded(end);
    expect(JSON.stringify(requireLastData(end, 'timeline'))).toMatch(error);
    await lab.must('m1', `lxd waitready --timeout 5 && test ! -e ${LOCK_FILE}`);
    expect(await readWorkloadPids(lab)).toEqual(pids);
  } finally {
    if (name === 'read-only') await lab.must(follower, 'umount -l /var/snap');
  }
});

// A leader writes its local database before each round of heartbeats, and skips the round if that fails.
test("with the leader's disk full, m1 is started, and the run succeeds once there is space", async () => {
  const type = await begin('healthy');
  const { leader } = await stopDaemonOnM1();
  await lab.fillDisk(leader, 0);
  const paused = await type('restart lab m1', '/as bob', 'approve');
  expect(getRunCardJson(paused)).toContain(`leader ${leader} sends no heartbeats`);
  await lab.must('m1', 'lxd waitready --timeout 5');
  const { remediation } = requireLastData(await type('status lab'), 'status');
  expect(remediation.filter(({ ready }) => ready)).toMatchObject([{ action: 'free-disk-space', members: [leader] }]);
  await lab.must(leader, 'rm /var/snap/filler');
  expectSucceeded(await type('resume retry'));
});
