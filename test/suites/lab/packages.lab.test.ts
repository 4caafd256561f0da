/**
 * Lockstep on Debian's unmodified Incus and LXD packages, with real containers, in `restricted` mode. Every result is
 * read on the members, and every card is checked for the words of another packaging.
 *
 * @covers src/*packaging* src/lxd/member/lib src/lxd/member/steps
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import { getPackaging, type Packaging } from '../../../src/domain/observation/packaging.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { formatShellCommand } from '../../../src/text/shell-commands.ts';
import { JOURNEYS } from '../journeys/journeys.ts';
import { playJourney } from '../journeys/team.ts';
import { createPair } from '../../support/system/certificate-pair.ts';
import { listForeignWords } from '../../support/text/foreign-words.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import type { LabPackaging } from '../../tools/lab/shell.ts';
import { waitUntilOffline } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { offerIncus7 } from '../../support/lab/apt.ts';
import { expectNoFalseAlarm, hasRecordedFinding, waitForFinding } from '../../support/lab/assertions.ts';
import {
  cleanUpTest,
  newDirectory,
  readMemberPids,
  type WorkloadPids,
  writeConfig,
} from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  listData,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { createWorkstation, DOCTOR } from '../../support/lab/workstation.ts';

const ALL = ['m1', 'm2', 'm3'];
const AT_HOME = ['c1,RUNNING,m1', 'c2,RUNNING,m2', 'c3,RUNNING,m3'];

let lab: Lab;
let pkg: Packaging;
let config: string;
let data: string;
let workloads: readonly WorkloadPids[];

async function useAccess(mode: AccessMode): Promise<void> {
  const yaml = await readFile(await setUpAccess(lab, mode), 'utf8');
  config = await writeConfig(`${yaml}    reboot: {settleTime: 2s}\n    watch: {every: 10s}\n`);
}

function useMembers(packaging: LabPackaging): void {
  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
    pkg = getPackaging({ packaging: packaging === 'lxd' ? 'deb-lxd' : 'deb-incus' });
  });
  beforeEach(async () => {
    await lab.reset();
    data = newDirectory();
    workloads = await readMemberPids(lab, ALL);
    expect(workloads).toMatchObject(ALL.map(() => ({ lxcfs: expect.any(Number), instances: [expect.any(String)] })));
    await useAccess('restricted');
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());
}

function checkWords(end: ConsoleResult): ConsoleResult {
  const commands = listData(end, 'status').flatMap(({ remediation }) => remediation.map((step) => step.commands));
  expect.soft(listForeignWords(pkg, [end.lines.map(({ message }) => message), commands])).toEqual([]);
  return end;
}

async function type(...commands: readonly string[]): Promise<ConsoleResult> {
  return checkWords(await runConsole({ config, data, as: 'alice', commands }));
}

async function readStatus() {
  return requireLastData(await type('status lab'), 'status');
}

async function advisesRecovery(): Promise<boolean> {
  return (await readStatus()).remediation[0]?.action === 'recover';
}

function expectSuccess(end: ConsoleResult): void {
  const state = listData(end, 'run').at(-1)?.state;
  expect(state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe('succeeded');
}

/** Approves with the command that the plan's card shows. */
async function run(request: string, instancesStopped = 0): Promise<void> {
  const planned = await type(request);
  const card = JSON.stringify(planned.lines.map(({ message }) => message));
  const { run: id } = requireLastData(planned, 'plan');
  expect(Number(/--confirm-stop (\d+)/.exec(card)?.[1] ?? 0), card).toBe(instancesStopped);
  const approval = new RegExp(`approve ${id}[\\w ,-]*`).exec(card)?.[0] ?? 'approve';
  expectSuccess(
    await type(
      '/as bob',
      approval.replace('NAMES', /(?:recover-quorum|remove) lab (.+)/.exec(request)?.[1].replaceAll(' ', ',') ?? ''),
    ),
  );
}

function onEach(command: string, members: readonly string[] = ALL): Promise<readonly string[]> {
  return Promise.all(members.map((member) => lab.must(member, command)));
}

function sql(member: string, statement: string): Promise<string> {
  return lab.must(member, `timeout 20 ${pkg.admin} sql global "${statement}"`);
}

async function listInstances(through: string): Promise<readonly string[]> {
  return (await lab.must(through, `${pkg.client} list -f csv -c nsL`)).split('\n');
}

async function expectUntouched(members: readonly string[] = ALL): Promise<void> {
  expect(await readMemberPids(lab, members)).toEqual(workloads.filter(({ member }) => members.includes(member)));
}

function awaitFinding(kind: string) {
  return waitForFinding(lab, readStatus, kind);
}

function awaitFailedStart(members: readonly string[]): Promise<void> {
  return lab.waitUntil('the starts have failed', async () =>
    (await onEach(`systemctl show -p MainPID -p SubState ${pkg.service}`, members)).every(
      (text) => /MainPID=0\b/.test(text) && text.includes('start-post'),
    ),
  );
}

async function followAdvice(kind: string): Promise<void> {
  await runFirstStep(await awaitFinding(kind));
}

/** Runs the shell commands of the first step, on all of its members at the same time. */
async function runFirstStep({ remediation: [{ commands }] }): Promise<void> {
  expect(commands).not.toEqual([]);
  await Promise.all(
    ALL.map(async (name) => {
      for (const { member, command } of commands) if (member === name) await lab.must(name, command);
    }),
  );
}

/** After a schema change, a daemon can exit because another is applying its patches. That takes further advice. */
async function awaitEndOfUpgrade(): Promise<void> {
  const isHealthy = async () => {
    const status = await readStatus();
    const { findings } = status;
    const failed = findings.find(({ title }) => /Failed applying patch.*database is locked/.test(title));
    const isOnlyProblem = findings.every(({ members }) => members.every((one) => failed?.members.includes(one)));
    if (failed !== undefined && isOnlyProblem) await runFirstStep(status);
    return findings[0].kind === 'in-step';
  };
  await lab.waitUntil('the upgraded cluster is healthy', isHealthy, 300);
}

async function evacuateAndRestore(): Promise<void> {
  await run('evacuate lab m2 --move-instances', 1);
  expect(await listInstances('m1')).toEqual([AT_HOME[0], expect.stringMatching(/^c2,RUNNING,m[13]$/), AT_HOME[2]]);
  await run('restore lab m2 --move-instances', 1);
  expect(await listInstances('m1')).toEqual(AT_HOME);
  await expectUntouched(['m1', 'm3']);
}

/** No disk is copied, so the container keeps its inode and its stored backup. */
async function rebootInPlace(): Promise<void> {
  await lab.must('m3', `${pkg.client} query --wait -X POST -d '{"name":"kept"}' /1.0/instances/c3/backups`);
  const readInode = () => lab.must('m3', `stat -c %i ${pkg.dataDir}/containers/c3/`);
  const inode = await readInode();
  await run('reboot lab m3', 1);
  expect([await listInstances('m1'), await readInode()]).toEqual([AT_HOME, inode]);
  expect(await lab.must('m3', `${pkg.client} query /1.0/instances/c3/backups`)).toContain('kept');
  await run('evacuate lab m3 --stop-instances', 1);
  expect(await listInstances('m1')).toEqual([AT_HOME[0], AT_HOME[1], 'c3,STOPPED,m3']);
  await run('restore lab m3');
  expect(await listInstances('m1')).toEqual(AT_HOME);
  await expectUntouched(['m1', 'm2']);
}

async function rebootOne(): Promise<void> {
  await type('watch on lab');
  // The member can be back before the next probe, so the run is held until monitoring has seen it evacuated.
  const commands = ['reboot lab m3', '/as bob', 'approve --confirm-stop 1'];
  const held = await holdConsole(
    { config, data, as: 'alice', commands },
    { failpoint: 'after-outcome', step: 'evacuate' },
  );
  await lab.waitUntil('monitoring has probed', async () => hasRecordedFinding(data, 'member-evacuated'));
  expectSuccess(checkWords(await held.release()));
  const { entries } = requireLastData(await type('timeline lab'), 'timeline');
  expectNoFalseAlarm(entries);
  const boots = await onEach('journalctl -q -o cat -u systemd-user-sessions.service | grep -c ^Finished');
  expect(boots).toEqual(['1', '1', '2']);
  expect(await listInstances('m1')).toEqual(AT_HOME);
  await expectUntouched(['m1', 'm2']);
}

async function setUpAndRead(): Promise<void> {
  const workstation = await createWorkstation(lab);
  const init = 'lockstep init admin@m1 --name prod --access restricted --allow all --yes --accept-new-host-keys';
  for (const command of [init, DOCTOR, 'lockstep status']) {
    const { code, output } = await workstation.run(command);
    expect(code, output).toBe(0);
  }
  for (const mode of ['shell', 'read-only', 'restricted'] as const) {
    await useAccess(mode);
    const end = await type(
      ...['status', 'explain', 'members', 'instances', 'warnings', 'operations'].map((name) => `${name} lab`),
      'logs lab m1',
      'ok-to-stop lab m2',
    );
    expect(listData(end, 'status')[0].findings).toMatchObject([{ kind: 'in-step' }]);
    expect(requireLastData(end, 'instances').instances).toMatchObject(ALL.map(() => ({ state: 'running' })));
    expect(requireLastData(end, 'logs').lines).not.toEqual([]);
    const answer = requireLastData(end, 'ok-to-stop');
    expect(answer.verdict, JSON.stringify(answer)).toBe('yes');
  }
}

describe('Incus 6.0', () => {
  useMembers('incus');

  test('init, and the read-only commands in every access mode', async () => {
    await setUpAndRead();
    const refused = await type('hold lab', 'restart lab --snapd', 'recover lab');
    const codes = listData(refused, 'refusal').map(({ reasons }) => reasons[0].code);
    expect(codes).toEqual(['not-a-snap', 'not-a-snap', 'in-step']);
    await expectUntouched();
  });

  test('restart replaces a frozen daemon although Lockstep is killed, and then all daemons', async () => {
    const readPids = () => onEach(`systemctl show -P MainPID ${pkg.service}`);
    const before = await readPids();
    await lab.must('m3', `kill -STOP ${before[2]}`);
    await awaitFinding('daemon-hung');
    const options = { config, data, as: 'alice', commands: ['restart lab m3', '/as bob', 'approve'] };
    checkWords(await (await holdConsole(options, { failpoint: 'after-exec', step: 'reload' })).kill());
    expectSuccess(await type());
    expect((await readPids()).map((pid, index) => pid === before[index])).toEqual([true, true, false]);
    await run('restart lab');
    expect((await readPids()).filter((pid) => before.includes(pid))).toEqual([]);
    await expectUntouched();
  });

  test('evacuate, restore and reboot, with a disk that crashes the evacuation of an older LXD', async () => {
    await lab.must(
      'm2',
      'incus init busybox pinned --target m2 </dev/null && incus config device add pinned d disk source=/mnt path=/mnt',
    );
    await run('evacuate lab m2 --move-instances', 1);
    expect(await listInstances('m1')).toContain('pinned,STOPPED,m2');
    await run('restore lab m2 --move-instances', 1);
    await lab.must('m1', 'incus delete pinned');
    workloads = await readMemberPids(lab, ALL);
    await rebootOne();
  });

  test('reboot and evacuate stop the instances in place', rebootInPlace);

  test('resync refills a damaged member, which takes a new leader', async () => {
    await lab.must('m3', `systemctl stop ${pkg.service}`);
    await lab.must(
      'm3',
      `cd ${pkg.dataDir}/database/global && for file in metadata1 metadata2; do printf %032d 7 >$file; done`,
    );
    await lab.must('m1', 'incus project create meanwhile </dev/null');
    await lab.must('m3', `systemctl start --no-block ${pkg.service}`);
    await awaitFinding('raft-damaged');
    await run('resync lab m3');
    await expectUntouched();
    // Without m2, a write needs the log of m3.
    await lab.partition('m2');
    await lab.waitUntil('m3 can write', () =>
      sql('m3', "UPDATE projects SET description='written'").then(Boolean, () => false),
    );
    expect(await sql('m3', "SELECT description FROM projects WHERE name='meanwhile'")).toContain('written');
  });

  test('renew-certificate replaces a valid certificate, and an expired one that keeps all daemons from starting', async () => {
    const readCertificates = async () => new Set(await onEach(`incus query /1.0 | grep certificate_fingerprint`));
    const [first] = await readCertificates();
    await run('renew-certificate lab');
    const renewed = await readCertificates();
    expect([renewed.size, renewed.has(first)]).toEqual([1, false]);

    const expired = createPair({ validUntil: -DAY_MS });
    for (const member of ALL) {
      await lab.exec(member, ['tee', `${pkg.dataDir}/cluster.crt`], expired.certificate);
      await lab.exec(member, ['tee', `${pkg.dataDir}/cluster.key`], expired.key);
    }
    await onEach(`systemctl kill --kill-whom=main -s KILL ${pkg.service}`);
    await awaitFinding('certificate-expired');
    await run('renew-certificate lab');
    expect([...(await readCertificates())]).toEqual([expect.not.stringContaining(expired.fingerprint)]);
    await expectUntouched();
  });

  test('remove deletes a member that has lost its power', async () => {
    await lab.powerOff('m3');
    await waitUntilOffline(lab, 'm3', 'm1', pkg);
    await run('remove lab m3');
    expect(await listInstances('m2')).toEqual(AT_HOME.slice(0, 2));
    await expectUntouched(['m1', 'm2']);
  });

  test('a quorum recovery keeps a write when the old majority returns, and the advised fence stops it', async () => {
    const dead = ['m1', 'm2'];
    await Promise.all(dead.map((member) => lab.powerOff(member)));
    await run('recover-quorum lab m1 m2');
    await lab.must('m3', 'incus profile create recovered');

    await Promise.all(dead.map((member) => lab.powerOn(member)));
    await onEach('incus admin waitready --timeout 90', dead);
    await followAdvice('dead-member-running');
    expect(await readMemberPids(lab, dead)).toMatchObject([{ instances: [] }, { instances: [] }]);
    expect((await readStatus()).findings.map(({ kind }) => kind)).toEqual(['declared-dead']);
    expect(await lab.must('m3', 'incus profile list -f csv')).toContain('recovered');
    await expectUntouched(['m3']);
  });

  test.for([
    ['Slack', 'status in member-stopped', 'systemctl stop incus.service'],
    ['Discord', 'a typed approval, and the rollback on the card', 'true'],
  ] as const)('a journey in %s: %s', async ([frontEnd, name, fault]) => {
    await lab.must('m3', fault);
    const cards = await playJourney(
      frontEnd,
      JOURNEYS.find((journey) => journey.name === name),
      config,
    );
    expect(
      listForeignWords(
        pkg,
        cards.map(({ text }) => text),
      ),
    ).toEqual([]);
    expect(await listInstances('m3')).toEqual(AT_HOME);
    await expectUntouched(['m1', 'm3']);
  });

  test('the advice finishes an apt upgrade that has reached one member, while another has failed to restart', async () => {
    await offerIncus7(lab);
    // Only m2 has the package `incus`, and its index offers a version after the one that m1 installs.
    await lab.must(
      'm2',
      `set -e; v=$(dpkg-query -W -f '\${Version}' incus-base); apt-get install -qy --no-install-recommends incus=$v incus-agent=$v
      cd /opt/lab/newer; awk -v RS= -v ORS='\\n\\n' '/^Package: incus/ && /Version: 7/ { gsub(/7[.]0[.][0-9]+/, "7.0.99"); print }' Packages >Later
      cat Later >>Packages; apt-get update -qq; apt-cache policy incus | grep -q 'Candidate: 7.0.99'`,
    );
    await lab.must('m1', 'systemd-run -q apt-get install -y --no-install-recommends incus-base');
    await lab.waitUntil('m1 has recorded its version', async () =>
      /\b77\b/.test(await sql('m2', 'SELECT MAX(schema) FROM nodes').catch(() => '')),
    );
    const { findings } = await readStatus();
    expect(findings).toMatchObject([{ kind: 'package-upgrade-unfinished', members: ['m2', 'm3'] }]);
    expect(requireLastData(await type('restart lab m3'), 'refusal').reasons).toMatchObject([
      { code: 'mixed-binaries' },
    ]);

    await lab.must('m3', `systemctl restart --no-block ${pkg.service}`);
    await awaitFailedStart(['m3']);
    await Promise.all([runFirstStep(await awaitFinding('package-upgrade-unfinished')), awaitEndOfUpgrade()]);
    expect(await lab.must('m2', 'grep -c "INSERT INTO nodes " /root/cluster.sql')).toBe('3');
    expect(await onEach("dpkg-query -W -f '${db:Status-Abbrev}${Version}' incus-base")).toEqual(
      ALL.map(() => expect.stringMatching(/^ii 7\.0/)),
    );
    const listPackages = "dpkg-query -W -f '${db:Status-Abbrev}${Package} ${Version}\\n' 'incus*' | grep ^i";
    const [, full, minimal] = await onEach(listPackages);
    const [version] = /7\.0\S+/.exec(minimal);
    const formatInstalled = (...names) => names.map((name) => `ii ${name} ${version}`).join('\n');
    expect(full).toBe(formatInstalled('incus', 'incus-agent', 'incus-base', 'incus-client'));
    expect(minimal).toBe(formatInstalled('incus-base', 'incus-client'));
    await expectUntouched();
  });

  test('a quiet daemon that has just been stopped is not taken for a second one', async () => {
    await lab.must(
      'm3',
      `systemctl stop --job-mode=ignore-requirements ${pkg.socket} ${pkg.service}
      echo 'time="2020-01-01T00:00:00Z" level=error msg="Failed updating instance types" err="timeout"' >/var/log/incus/incus.log
      journalctl --rotate --vacuum-time=1ms`,
    );
    const kinds = (await readStatus()).findings.map(({ kind }) => kind);
    expect(kinds).toContain('daemon-down');
    expect(kinds).not.toContain('running-differs-from-installed');
  });

  test('the advice starts a failed, a stopped and a disabled daemon, and the shutdown unit', async () => {
    const patch = `${pkg.dataDir}/database/patch.local.sql`;
    await lab.must('m3', `echo 'SELECT nonsense;' >${patch} && systemctl restart --no-block ${pkg.service}`);
    await awaitFailedStart(['m3']);
    expect((await readStatus()).findings).toContainEqual(
      expect.objectContaining({ kind: 'unit-failed-or-disabled', members: ['m3'] }),
    );
    await lab.must('m3', `rm ${patch}`);
    await run('restart lab m3');

    await lab.must('m3', `systemctl stop ${pkg.service}`);
    await followAdvice('daemon-down');
    await awaitFinding('in-step');
    await expectUntouched();

    await lab.must('m3', formatShellCommand({ of: 'fence' }, pkg));
    await followAdvice('unit-failed-or-disabled');
    await awaitFinding('in-step');

    await lab.must('m2', `systemctl stop ${pkg.socket} && systemctl start ${pkg.socket} ${pkg.service}`);
    await followAdvice('shutdown-unit-inactive');
    await awaitFinding('in-step');
    expect(await listInstances('m1')).toEqual(AT_HOME);
  });
});

describe('Incus 7.0', () => {
  useMembers('incus-7');

  test('init, the read-only commands, evacuate, restore and reboot', async () => {
    await setUpAndRead();
    await evacuateAndRestore();
    workloads = await readMemberPids(lab, ALL);
    await rebootOne();
  });
});

describe("Debian's LXD", () => {
  useMembers('lxd');

  test('init, the read-only commands, restart and reboot', async () => {
    await setUpAndRead();
    await run('restart lab');
    await expectUntouched();
    await rebootOne();
  });

  test('reboot and evacuate stop the instances in place, although the daemon has no such mode', rebootInPlace);

  // Debian has only one build per release, so the rows are raised as a newer build would have left them.
  test.for([{ restarted: ALL }, { restarted: ['m3'] }])(
    'recover corrects stale counts that keep $restarted from starting',
    async ({ restarted }) => {
      await sql('m1', 'UPDATE nodes SET api_extensions = api_extensions + 15');
      await onEach(`systemctl restart --no-block ${pkg.service}`, restarted);
      await awaitFinding(restarted === ALL ? 'stale-counter' : 'latent-skew');
      // The finding appears while the restarts are still going on, and no recovery is planned until one has failed.
      if (restarted === ALL) await lab.waitUntil('status advises the recovery', advisesRecovery);
      await run('recover lab');
      // The live correction leaves a failed member to the next step.
      if (restarted !== ALL) await run('recover lab');
      expect((await readStatus()).findings).toMatchObject([{ kind: 'in-step' }]);
      expect(await listInstances('m2')).toEqual(AT_HOME);
      await expectUntouched();
    },
  );
});
