/**
 * A restore that fails for one instance, and evacuations beside a host path, on real members with Debian's LXD or the build
 * in LOCKSTEP_LAB_LXD. Only a build from 5.21.12 on puts the member back in service after such a restore.
 *
 * @covers src/lxd/member/lib/member-state.sh src/lxd/member/lib/evacuation-mode.sh src/domain/observation/daemon-rules.ts
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { getDaemonRules } from '../../../src/domain/observation/daemon-rules.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectSucceeded, readPlan } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readMemberPids, writeConfig } from '../../support/lab/cluster.ts';
import { findApproval, requireLastData, runConsole } from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { offerUpdate } from '../../tools/lab/updates/offers.ts';

let lab: Lab;
let options: { config: string; data: string; as: string };

beforeAll(() => preparePackaging('lxd'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'lxd' });
});
beforeEach(async () => {
  await lab.reset();
  const yaml = await readFile(await setUpAccess(lab, 'restricted'), 'utf8');
  options = { config: await writeConfig(`${yaml}    reboot: {settleTime: 0s}\n`), data: newDirectory(), as: 'alice' };
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

const type = (...commands: readonly string[]) => runConsole({ ...options, commands });
const run = async (request: string) => type('/as bob', findApproval(await type(request)));
const lxc = (words: string) => lab.must('m1', `lxc ${words} </dev/null`);
const query = async (path: string) => JSON.parse(await lxc(`query ${path}`));

async function readInstance(name: string) {
  const { config, location, status } = await query(`/1.0/instances/${name}`);
  return { settings: Object.entries(config).filter(([key]) => !key.startsWith('volatile.')), location, status };
}

async function listProcesses(member: string): Promise<readonly string[]> {
  const [{ instances }] = await readMemberPids(lab, [member]);
  return instances.map((line) => line.split(' ')[0]);
}

/** Leaves the run paused and `db` stopped on another member. */
async function failRestore(): Promise<void> {
  await lxc('copy c2 db --target m2');
  await lxc('start db');
  const volume = await lab.must('m2', 'readlink /var/lib/lxd/containers/db');
  expectSucceeded(await run('evacuate lab m2 --move-instances'));
  await lab.must('m2', `mkdir ${volume} && touch ${volume}/data`);

  expect(requireLastData(await run('restore lab m2 --move-instances'), 'run').state).toBe('paused');
  expect(await readInstance('db')).toMatchObject({ location: expect.stringMatching(/m[13]/), status: 'Stopped' });
  const { environment } = await query('/1.0');
  const isInService = getDaemonRules(LAB_PACKAGINGS.lxd, environment.server_version, null).has(
    'restoresMemberInService',
  );
  expect((await query('/1.0/cluster/members/m2')).status).toBe(isInService ? 'Online' : 'Evacuated');
  await lab.must('m2', `rm -r ${volume}`);
}

async function expectRestored(): Promise<void> {
  expect(await Promise.all(['m1', 'm2', 'm3'].map(listProcesses))).toEqual([['c1'], ['c2', 'db'], ['c3']]);
  expect((await query('/1.0/cluster/members/m2')).status).toBe('Online');
}

test('a retry brings back and starts the instance for which a restore has failed', async () => {
  await failRestore();
  expectSucceeded(await type('resume retry'));
  await expectRestored();
});

test('after an abort, a new restore does that too, and evacuates nothing', async () => {
  await failRestore();
  const before = await readMemberPids(lab, ['m2']);
  await type('abort', 'status lab');
  expectSucceeded(await run('restore lab m2 --move-instances'));
  await expectRestored();
  const [after] = await readMemberPids(lab, ['m2']);
  expect(after.instances).toEqual(expect.arrayContaining([...before[0].instances]));
});

test('a host path, also from a profile, blocks no run that stops its instance in place', async () => {
  await lab.must('m2', 'mkdir /srv/data /srv/gone');
  await lxc('copy c2 idle --target m2');
  await lxc('copy c2 broken --target m2');
  await lxc('config device add c2 data disk source=/srv/data path=/data');
  await lxc('config device add broken data disk source=/srv/gone path=/data');
  await lxc('profile create data');
  await lxc('profile device add data data disk source=/srv/data path=/data');
  await lxc('profile add idle data');
  await lab.must('m2', 'rmdir /srv/gone');
  const readAll = () => Promise.all(['c2', 'idle', 'broken'].map(readInstance));
  const before = await readAll();
  const readDaemonPid = async () => JSON.parse(await lab.must('m2', 'lxc query /1.0')).environment.server_pid;
  const pid = await readDaemonPid();

  expectSucceeded(await run('evacuate lab m2 --stop-instances'));
  expect(await listProcesses('m2')).toEqual([]);
  expect(await readDaemonPid()).toBe(pid);
  expectSucceeded(await run('restore lab m2'));
  expectSucceeded(await run('reboot lab m2'));

  expect(await readAll()).toEqual(before);
  expect(await listProcesses('m2')).toEqual(['c2']);
});

test('a host path does not block the plan of a host update that needs a reboot', async () => {
  await lxc('config device add c2 data disk source=/srv path=/data');
  await offerUpdate(lab, 'security');
  requireLastData(await type('update-hosts lab --security'), 'plan');
  expect(readPlan(options.data).instancesStopped).toBe(3);
});
