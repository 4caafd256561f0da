/**
 * What Lockstep reads from the processes of real containers and from logind, and the commands that it prints for them.
 *
 * @covers src/domain/diagnosis src/lxd/member/lib/inhibitors.sh src/lxd/member/probe/workload.sh
 */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { COLD_BUILD_MS, type Lab, prepareRealMembers, startLab } from '../../tools/lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory, readMemberPids } from '../../support/lab/cluster.ts';
import { requireLastData, runConsole } from '../../support/lab/console.ts';

let lab: Lab;
let config: string;

beforeAll(prepareRealMembers, COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real' });
});
beforeEach(async () => {
  await lab.reset();
  config = await setUpAccess(lab, 'restricted');
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

async function ask(command: string, kind) {
  return requireLastData(await runConsole({ config, data: newDirectory(), as: 'alice', commands: [command] }), kind);
}

async function listFindings(): Promise<readonly string[]> {
  return (await ask('status lab', 'status')).findings.map(({ kind, members }) => `${kind} ${members.join()}`);
}

/** LXD keeps an operation for 5 s after its end, and Lockstep does not judge instances that one may be changing. */
async function launch(member: string, options: string): Promise<void> {
  await lab.must(member, `lxc launch busybox c3 --target ${member} ${options} </dev/null`);
  await lab.waitUntil('LXD has dropped the operation', async () =>
    /\b0\b/.test(await lab.must('m1', 'lxd sql global "SELECT COUNT(*) FROM operations WHERE type=8"')),
  );
}

test('the advised command kills the second copy of a container, and a namesake in another project is none', async () => {
  await lab.must('m1', 'lxc project create shop -c features.images=false -c features.profiles=false');
  await launch('m2', '--project shop');
  expect(await listFindings()).toEqual(['in-step m1,m2,m3']);

  // Without shared storage, this is the nearest to what healing does: the record moves, and the process stays.
  const own = "name='c3' AND node_id=3";
  await lab.runSql('m1', `DELETE FROM instances WHERE ${own}`);
  await lab.runSql('m1', `DELETE FROM storage_volumes WHERE ${own}`);
  expect(await listFindings()).toEqual(['instance-stray m3']);
  await launch('m1', '');
  const untouched = await readMemberPids(lab, ['m1', 'm2']);

  const { findings, remediation } = await ask('status lab', 'status');
  expect(findings).toMatchObject([{ kind: 'instance-duplicated', severity: 'critical', members: ['m3'] }]);
  const [{ member, command }] = remediation[0].commands;
  await lab.must(member, command);
  await lab.waitUntil('the copy has ended', async () => (await lab.instances('m3')).length === 0);

  expect((await lab.sh(member, command)).code).not.toBe(0);
  expect(await readMemberPids(lab, ['m1', 'm2'])).toEqual(untouched);
  expect(await listFindings()).toEqual(['in-step m1,m2,m3']);
});

test('the end of LXCFS matters only to a container that has it mounted', async () => {
  const unmountAll = `for path in $(awk '/ - fuse.lxcfs /{print $5}' /proc/1/mountinfo); do busybox umount -l $path; done`;
  expect((await lab.exec('m1', ['lxc', 'exec', 'c1', '--', 'sh', '-ec', unmountAll])).code).toBe(0);
  for (const member of ['m1', 'm2']) await lab.must(member, 'kill -KILL "$(cat /var/snap/lxd/common/lxcfs.pid)"');
  expect(await listFindings()).toEqual(['lxcfs-dead m2']);
});

test('a blocking shutdown inhibitor keeps its host from being stopped, and a delaying one does not', async () => {
  for (const [member, mode] of [
    ['m2', 'block'],
    ['m3', 'delay'],
  ]) {
    await lab.must(
      member,
      `systemd-run -q systemd-inhibit --what=shutdown:sleep --who="Nightly backup" --why="Copying 3 files" --mode=${mode} sleep 600`,
    );
    await lab.waitUntil('the lock is held', async () =>
      (await lab.must(member, 'systemd-inhibit --list')).includes('Nightly'),
    );
  }
  expect(await ask('ok-to-stop lab m2', 'ok-to-stop')).toMatchObject({
    verdict: 'no',
    reasons: [{ code: 'inhibitor' }],
  });
  expect(await ask('ok-to-stop lab m3', 'ok-to-stop')).toMatchObject({ verdict: 'yes' });
});
