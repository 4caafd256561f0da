/**
 * States in which advice or a plan could do harm, on real members in `restricted` mode. Each test does exactly what
 * Lockstep prints, and reads the result on the members.
 *
 * @covers commands/evacuate.ts src/domain/maintenance src/advice src/procedures/evacuate
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { launch, runWith } from '../../support/e2e/cli.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';
import { waitUntilOffline } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectClusterRecovered, waitForFinding } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readMemberPids, writeConfig } from '../../support/lab/cluster.ts';
import {
  formatConsoleResult,
  getRunCardJson,
  listData,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { enableProfiler, formatDaemonPid, sampleDaemon } from '../../support/lab/footprint.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';

const ALL = ['m1', 'm2', 'm3'];
const AT_HOME = ['c1,RUNNING,m1', 'c2,RUNNING,m2', 'c3,RUNNING,m3'];

function omitTest(): void {}

describe.each(['snap', 'incus'] as const)('%s', (packaging) => {
  const pkg = LAB_PACKAGINGS[packaging];
  // CI counts a skipped test as a failure, so a test for the other packaging is not defined at all.
  const [testOnSnap, testOnPackage] = pkg.hasSnapd ? [test, omitTest] : [omitTest, test];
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
    const yaml = await readFile(await setUpAccess(lab, 'restricted'), 'utf8');
    config = await writeConfig(`${yaml}    reboot: {settleTime: 2s}\n    watch: {every: 10s}\n`);
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  const type = (...commands: readonly string[]) => runConsole({ config, data, as: 'alice', commands });
  const readStatus = async () => requireLastData(await type('status lab'), 'status');
  const readRefusal = async (request: string) => JSON.stringify(requireLastData(await type(request), 'refusal'));
  const client = (command: string, member = 'm1') => lab.must(member, `${pkg.client} ${command} </dev/null`);
  const listInstances = async () => (await client('list -f csv -c nsL')).split('\n');

  async function run(request: string, approval = 'approve', state = 'succeeded'): Promise<string> {
    const end = await type(request, '/as bob', approval);
    expect(listData(end, 'run').at(-1)?.state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe(state);
    return getRunCardJson(end);
  }

  function awaitFinding(kind: string) {
    return waitForFinding(lab, readStatus, kind);
  }

  async function followAdvice(kind: string): Promise<void> {
    const [{ commands }] = (await awaitFinding(kind)).remediation;
    expect(commands).not.toEqual([]);
    for (const { member, command } of commands) await lab.must(member, command);
  }

  async function removeM3(): Promise<void> {
    await client('config set cluster.offline_threshold 11');
    await lab.powerOff('m3');
    await waitUntilOffline(lab, 'm3', 'm1', pkg);
    await run('remove lab m3', 'approve --confirm-dead m3');
  }

  testOnSnap('the founding downgrade is repaired from the shell, with monitoring on', async () => {
    const workloads = await readMemberPids(lab, ALL);
    const paths = ['--config', config, '--data', data];
    const service = launch(['start', ...paths], null);
    onTestFinished(async () => {
      service.child.kill('SIGTERM');
      await service.ended;
    });
    const shell = (user: string, ...args: string[]) => runWith({ SUDO_USER: user }, [...args, ...paths]);
    await lab.waitUntil('monitoring is on', async () => (await shell('alice', 'watch', 'on', 'lab')).code === 0);
    await reachScenario(lab, 'downgraded-all');
    await lab.waitUntil('monitoring has opened an incident', async () => {
      const [{ incidents }] = JSON.parse((await shell('alice', 'incident', 'list', '--json')).stdout).results;
      return incidents.length > 0;
    });
    expect(await shell('alice', 'status', 'lab')).toMatchObject({ code: 2, stdout: expect.stringContaining('313') });
    expect((await shell('alice', 'explain', 'lab')).stdout).toContain('lockstep recover lab');
    const [, id] = /lockstep approve (\w+)/.exec((await shell('alice', 'recover', 'lab')).stdout);
    expect((await shell('alice', 'approve', id)).code).toBe(1);
    expect(await shell('bob', 'approve', id, '--wait')).toMatchObject({ code: 0 });
    expect(await shell('alice', 'status', 'lab')).toMatchObject({ code: 0 });
    expect(await shell('alice', 'recover', 'lab')).toMatchObject({ code: 0 });
    await expectClusterRecovered(lab, 313);
    expect(await readMemberPids(lab, ALL)).toEqual(workloads);
    for (const member of ALL) {
      await enableProfiler(lab, pkg, member);
      expect((await sampleDaemon(lab, pkg, member)).cpu).toBeLessThan(15);
    }
  });

  test('a removed host that joins under a new name only needs its entry renamed', async () => {
    await removeM3();
    const token = (await client('cluster add m3-new')).split('\n').at(-1);
    await lab.runOnDisk('m3', `rm -rf ${pkg.dataDir}/*`);
    await lab.powerOn('m3');
    const address = `${lab.members[2].host}:8443`;
    const cluster = { enabled: true, server_name: 'm3-new', server_address: address, cluster_token: token };
    await lab.must('m3', `echo '${JSON.stringify({ cluster })}' | ${pkg.admin} init --preseed`);
    await client('launch busybox fresh --target m3-new', 'm3');
    const before = await readMemberPids(lab, ['m3']);

    const { findings, remediation } = await readStatus();
    expect(findings).toMatchObject([{ kind: 'inventory-mismatch', members: ['m3'] }]);
    expect(remediation).toMatchObject([{ action: 'edit-configuration', commands: [] }]);
    const [, from, to] = /rename (\S+) to ([\w-]+)/i.exec(remediation[0].instructions);
    config = await writeConfig((await readFile(config, 'utf8')).replace(`name: ${from}`, `name: ${to}`));
    await awaitFinding('in-step');
    expect(await listInstances()).toEqual([...AT_HOME.slice(0, 2), 'fresh,RUNNING,m3-new']);
    expect(await readMemberPids(lab, ['m3'])).toEqual(before);
  });

  test('a member that was enabled as advised starts by itself after a reboot', async () => {
    const fence = `systemctl disable --now ${pkg.shutdownUnit} && systemctl disable --now ${pkg.socket} ${pkg.userSocket} ${pkg.service}`;
    await lab.must('m3', pkg.hasSnapd ? 'snap stop --disable lxd' : fence);
    await followAdvice('unit-failed-or-disabled');
    await awaitFinding('in-step');
    await lab.powerCycle('m3');
    // A client on m3 would start the daemon through its socket.
    await lab.waitUntil('c3 runs', async () => (await lab.instances('m3')).includes('c3'));
    await awaitFinding('in-step');

    await lab.must('m3', `systemctl disable ${pkg.bootUnit}`);
    expect(await readRefusal('reboot lab m3')).toContain(pkg.bootUnit);
    await followAdvice('unit-failed-or-disabled');
    await run('reboot lab m3', 'approve --confirm-stop 1');
    expect(await listInstances()).toEqual(AT_HOME);
  });

  test('an instance with a stored backup is not moved', async () => {
    const backUp = () => client(`query --wait -X POST -d '{"name":"daily"}' /1.0/instances/c2/backups`);
    await backUp();
    expect(requireLastData(await type('ok-to-stop lab m2'), 'ok-to-stop').reasons).toMatchObject([
      { code: 'has-backups' },
    ]);
    for (const name of ['evacuate', 'reboot'])
      expect(await readRefusal(`${name} lab m2 --move-instances`)).toContain('c2/daily');

    await client('config set c2 cluster.evacuate=stop');
    await run('evacuate lab m2 --move-instances', 'approve --confirm-stop 1');
    await run('restore lab m2 --move-instances');
    expect(await listInstances()).toEqual(AT_HOME);
    expect(await lab.must('m2', `ls ${pkg.dataDir}/backups/instances/c2`)).toBe('daily');

    const deleteBackup = () => client('query -X DELETE /1.0/instances/c2/backups/daily');
    await deleteBackup();
    await client('config unset c2 cluster.evacuate');
    await run('evacuate lab m2 --move-instances', 'approve --confirm-stop 1');
    await backUp();
    expect(await readRefusal('restore lab m2 --move-instances')).toContain('c2/daily');
    await deleteBackup();
    await run('restore lab m2 --move-instances', 'approve --confirm-stop 1');
    expect(await listInstances()).toEqual(AT_HOME);
  });

  testOnSnap('a protected instance is not moved by LXD 5.0.2', async () => {
    await client('config set c2 security.protection.delete=true');
    expect(await readRefusal('evacuate lab m2 --move-instances')).toContain('security.protection.delete');
  });

  test('a paused restore names the instance that it has left stopped, also after a retry', async () => {
    await run('evacuate lab m2 --move-instances', 'approve --confirm-stop 1');
    const pool = `$(ls -d ${pkg.dataDir}/storage-pools/*/containers)`;
    await lab.must('m2', `nsenter -m -t ${formatDaemonPid(pkg)} mount -t tmpfs -o size=64k small ${pool}`);
    expect(await run('restore lab m2 --move-instances', 'approve --confirm-stop 1', 'paused')).toContain(
      'Left stopped: c2',
    );
    expect(getRunCardJson(await type('resume retry'))).toContain('Left stopped: c2');
    expect((await readStatus()).findings).toContainEqual(
      expect.objectContaining({ kind: 'instance-left-stopped', severity: 'warning' }),
    );
  });

  test('the survivor of a quorum recovery is restarted although its dump is from before the others joined', async () => {
    await Promise.all(['m2', 'm3'].map((member) => lab.powerOff(member)));
    await awaitFinding('quorum-lost');
    await run('recover-quorum lab m2 m3', 'approve --confirm-dead m2,m3');
    await lab.must('m1', `kill -STOP ${formatDaemonPid(pkg)}`);
    const { findings } = await awaitFinding('daemon-hung');
    expect(findings.map(({ kind }) => kind)).not.toContain('inventory-mismatch');
    await followAdvice('daemon-hung');
    await lab.must('m1', `${pkg.admin} waitready --timeout 60`);
    await run('remove lab m2', 'approve --confirm-dead m2');
  });

  testOnPackage('a failed start is quoted, and the card says that a retry does not start it', async () => {
    await lab.must('m3', `systemctl stop ${pkg.service}; mkdir /run/systemd/system/${pkg.service}.d`);
    const override = `[Service]\nExecStart=\nExecStart=/bin/sh -c "sleep 4; echo Error: database is locked; exit 1"`;
    await lab.exec('m3', ['tee', `/run/systemd/system/${pkg.service}.d/fail.conf`], override);
    await lab.must('m3', 'systemctl daemon-reload');
    const card = await run('restart lab m3', 'approve', 'paused');
    expect(card).toContain('database is locked');
    expect(card).toContain('A retry alone only waits');
    await lab.must('m3', `rm -r /run/systemd/system/${pkg.service}.d; systemctl daemon-reload`);
    const { remediation } = await readStatus();
    expect(remediation.map(({ action }) => action)).toEqual(['fix-startup-failure', 'start-daemon']);
    for (const { member, command } of remediation[1].commands) await lab.must(member, command);
    const end = await type('resume retry');
    expect(requireLastData(end, 'run').state, getRunCardJson(end)).toBe('succeeded');
  });

  test('a healthy member without curl is healthy', async () => {
    await Promise.all(ALL.map((member) => lab.must(member, 'rm /usr/bin/curl')));
    expect((await readStatus()).findings).toMatchObject([{ kind: 'in-step' }]);
    expect(requireLastData(await type('ok-to-stop lab m2'), 'ok-to-stop').verdict).toBe('yes');
  });
});
