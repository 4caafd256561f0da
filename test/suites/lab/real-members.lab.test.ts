/**
 * Every procedure that works without a snap store, on members with the real systemd, sshd, sudo and snapd, in
 * `restricted` mode. Lockstep is killed once during each run, right after the step that changes the cluster. Every
 * result is read on the members.
 *
 * @covers src/lxd src/procedures
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { computeFingerprint, createPair } from '../../support/system/certificate-pair.ts';
import { COLD_BUILD_MS, type Lab, prepareRealMembers, startLab } from '../../tools/lab/lab.ts';
import { DATABASE } from '../../tools/lab/machines.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';
import {
  allDaemonsReady,
  areCrashLooping,
  areListedAs,
  journalContains,
  readNodeRows,
  waitUntilOffline,
} from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectClusterRecovered, expectNoFalseAlarm } from '../../support/lab/assertions.ts';
import {
  cleanUpTest,
  newDirectory,
  readMemberPids,
  type WorkloadPids,
  writeConfig,
} from '../../support/lab/cluster.ts';
import {
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { createWorkstation, DOCTOR, listSetUpMembers } from '../../support/lab/workstation.ts';

const ALL = ['m1', 'm2', 'm3'];
const COMMON = '/var/snap/lxd/common';
const DAEMON_PID = `$(cat ${COMMON}/lxd.pid)`;
const AT_HOME = ['c1,RUNNING,m1', 'c2,RUNNING,m2', 'c3,RUNNING,m3'];

let lab: Lab;
let config: string;
let data: string;
let workloads: readonly WorkloadPids[];

beforeAll(prepareRealMembers, COLD_BUILD_MS);

beforeAll(async () => {
  lab = await startLab({ kind: 'real' });
});

beforeEach(async () => {
  await lab.reset();
  data = newDirectory();
  workloads = await readMemberPids(lab, ALL);
  expect(workloads).toEqual(
    ALL.map((member) => ({ member, lxcfs: expect.any(Number), instances: [expect.stringMatching(/^c\d \d+ \d+$/)] })),
  );
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

function onEach(command: string, members: readonly string[] = ALL): Promise<readonly string[]> {
  return Promise.all(members.map((member) => lab.must(member, command)));
}

async function listInstances(through: string): Promise<readonly string[]> {
  return (await lab.must(through, 'lxc list -f csv -c nsL')).split('\n');
}

async function expectWorkloadsUntouched(members: readonly string[] = ALL): Promise<void> {
  expect(await readMemberPids(lab, members)).toEqual(workloads.filter(({ member }) => members.includes(member)));
}

test('init sets the members up for restricted access, and doctor and status find nothing wrong', async () => {
  const workstation = await createWorkstation(lab);
  const init = 'lockstep init admin@m1 --name prod --access restricted --allow all --yes --accept-new-host-keys';
  for (const command of [init, DOCTOR, 'lockstep status']) {
    const { code, output } = await workstation.run(command);
    expect(code, output).toBe(0);
  }
  expect(await listSetUpMembers(lab)).toEqual(ALL);
  const login = 'ssh -i prod.key -o UserKnownHostsFile=prod.known_hosts -o IdentitiesOnly=yes lockstep-member@m1';
  expect((await workstation.run(`${login} lockstep-member version`)).code).toBe(0);
  expect((await workstation.run(`${login} id`)).code).toBe(64);
  await expectWorkloadsUntouched();
});

describe('with a SIGKILL', () => {
  beforeEach(async () => {
    const yaml = await readFile(await setUpAccess(lab, 'restricted'), 'utf8');
    config = await writeConfig(`${yaml}    reboot: {settleTime: 2s}\n    watch: {every: 10s}\n`);
  });

  function asAlice(...commands: readonly string[]) {
    return { config, data, as: 'alice', commands };
  }

  async function runKilledAfter(step: string, request: string, approval = 'approve'): Promise<void> {
    const held = await holdConsole(asAlice(request, '/as bob', approval), { failpoint: 'after-exec', step });
    await held.kill();
    const end = await runConsole(asAlice());
    expect(requireLastData(end, 'run').state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe('succeeded');
  }

  test.each([
    { strategy: 'patch-in-place', flags: '' },
    { strategy: 'stop-patch-start', flags: '--instances keep' },
  ])('$strategy recovers the downgraded cluster', async ({ strategy, flags }) => {
    await reachScenario(lab, 'downgraded-all');
    await runKilledAfter('write-patch', `recover lab --strategy ${strategy} ${flags}`);
    await expectClusterRecovered(lab, 313);
    expect(await listInstances('m2')).toEqual(AT_HOME);
    await expectWorkloadsUntouched();
  });

  test('restart replaces a frozen daemon, and no other', async () => {
    const before = await onEach(`echo ${DAEMON_PID}`);
    await lab.must('m3', `kill -STOP ${DAEMON_PID}`);
    await lab.waitUntil('m3 is offline', () => areListedAs(lab, 'm1', ['m3'], 'OFFLINE'));
    await runKilledAfter('reload', 'restart lab m3');
    expect((await onEach(`echo ${DAEMON_PID}`)).map((pid, index) => pid === before[index])).toEqual([
      true,
      true,
      false,
    ]);
    expect(await listInstances('m3')).toEqual(AT_HOME);
    await expectWorkloadsUntouched();
  });

  test('reboot boots each host once, returns every container to its member, and raises no alarm', async () => {
    await runConsole(asAlice('watch on lab'));
    await runKilledAfter('reboot', 'reboot lab', 'approve --confirm-stop 3');

    const { entries } = requireLastData(await runConsole(asAlice('timeline lab')), 'timeline');
    expectNoFalseAlarm(entries);
    expect(await onEach('journalctl -q -o cat -u systemd-user-sessions.service | grep -c ^Finished')).toEqual([
      '2',
      '2',
      '2',
    ]);
    expect(await listInstances('m1')).toEqual(AT_HOME);
    expect(await areListedAs(lab, 'm1', ALL, 'ONLINE')).toBe(true);
    expect(await onEach('systemctl is-system-running')).toEqual(['running', 'running', 'running']);
  });

  test('evacuate and restore move only the container of that member', async () => {
    await runKilledAfter('evacuate', 'evacuate lab m2 --move-instances', 'approve --confirm-stop 1');
    expect(await listInstances('m1')).toEqual([AT_HOME[0], expect.stringMatching(/^c2,RUNNING,m[13]$/), AT_HOME[2]]);
    await runKilledAfter('restore', 'restore lab m2 --move-instances', 'approve --confirm-stop 1');
    expect(await listInstances('m1')).toEqual(AT_HOME);
    await expectWorkloadsUntouched(['m1', 'm3']);
  });

  test('resync repairs raft metadata that is damaged after a power cut', async () => {
    await lab.powerOff('m3');
    await lab.runSql('m1', "INSERT INTO projects (name, description) VALUES ('meanwhile', '')");
    await lab.runOnDisk(
      'm3',
      `cd ${DATABASE}/global && for file in metadata1 metadata2; do printf %032d 7 >$file; done`,
    );
    await lab.powerOn('m3');
    await lab.waitUntil('m3 is crash-looping', () => areCrashLooping(lab, ['m3'], 'LXD failed to start'));
    await runKilledAfter('reset-database', 'resync lab m3');
    await lab.waitUntil('c3 runs', async () => (await lab.instances('m3')).includes('c3'));
    await expectWorkloadsUntouched(['m1', 'm2']);
    // Without m2, a write needs the log of m3.
    await lab.partition('m2');
    await lab.runSql('m3', "UPDATE projects SET description='written' WHERE name='meanwhile'");
    expect(await lab.must('m3', 'lxd sql global "SELECT description FROM projects"')).toContain('written');
  });

  test('renew-certificate replaces an expired certificate that keeps all daemons from starting', async () => {
    const expired = createPair({ validUntil: -DAY_MS });
    for (const member of ALL) {
      await lab.exec(member, ['tee', `${COMMON}/lxd/cluster.crt`], expired.certificate);
      await lab.exec(member, ['tee', `${COMMON}/lxd/cluster.key`], expired.key);
    }
    await onEach(`kill -KILL ${DAEMON_PID}`);
    for (const member of ALL)
      await lab.waitUntil(`${member} cannot connect`, () => journalContains(lab, member, 'x509: certificate'));
    await runKilledAfter('install-certificate', 'renew-certificate lab');
    const served = await onEach(
      'openssl s_client -connect "$(lxc config get core.https_address)" </dev/null | openssl x509',
    );
    expect(new Set(served.map(computeFingerprint)).size).toBe(1);
    expect(served.map(computeFingerprint)).not.toContain(expired.fingerprint);
    expect(await listInstances('m1')).toEqual(AT_HOME);
    await expectWorkloadsUntouched();
  });

  test('remove deletes a member that has lost its power', async () => {
    await lab.powerOff('m3');
    await waitUntilOffline(lab, 'm3', 'm1');
    await runKilledAfter('remove-member', 'remove lab m3', 'approve --confirm-dead m3');
    expect((await readNodeRows(lab, 'm2')).map(({ name }) => name)).toEqual(['m1', 'm2']);
    expect(await listInstances('m2')).toEqual(AT_HOME.slice(0, 2));
    await expectWorkloadsUntouched(['m1', 'm2']);
  });

  test('a quorum recovery keeps a write when the old majority returns, and the advised fence stops it', async () => {
    const dead = ['m1', 'm2'];
    await Promise.all(dead.map((member) => lab.powerOff(member)));
    await runKilledAfter('rewrite-raft', 'recover-quorum lab m1 m2', 'approve --confirm-dead m1,m2');
    await lab.must('m3', 'lxc profile create recovered');

    await Promise.all(dead.map((member) => lab.powerOn(member)));
    await lab.waitUntil('the old majority is ready', () => allDaemonsReady(lab, dead));
    const [fence] = requireLastData(await runConsole(asAlice('status lab')), 'status').remediation;
    expect(fence.action).toBe('fence-member');
    for (const { member, command } of fence.commands) await lab.must(member, command);
    expect(await readMemberPids(lab, dead)).toMatchObject([{ instances: [] }, { instances: [] }]);
    expect(await lab.must('m3', 'lxc profile list -f csv')).toContain('recovered');
    await expectWorkloadsUntouched(['m3']);
  });
});
