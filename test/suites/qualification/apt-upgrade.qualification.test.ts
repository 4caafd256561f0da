/**
 * `upgrade` with apt on Debian's unmodified packages and on packages like Zabbly's, with real containers, in `restricted`
 * mode. Every result is read on the members.
 *
 * @covers commands/upgrade.ts src/lxd/member/*stag* src/lxd/member/*upgrade* src/lxd/member/lib/apt*.sh
 * @covers src/lxd/member/lib/fetch-packages.sh src/lxd/member/scripts src/lxd/member/steps/dump-database.sh
 * @covers src/procedures/upgrade
 */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { STEP_GROUPS } from '../../../src/domain/plan/step-groups.ts';
import type { Packaging } from '../../../src/domain/observation/packaging.ts';
import type { HoldPoint } from '../../tools/matrix/child.ts';
import { listForeignWords } from '../../support/text/foreign-words.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import type { LabPackaging } from '../../tools/lab/shell.ts';
import { waitForHeartbeats } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { installFullIncus, listPackages, offerIncus7, offerRebuild, offerVersions } from '../../support/lab/apt.ts';
import { expectExplained, readPlan, waitForFinding } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readMemberPids, type WorkloadPids } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  listData,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';

const ALL = ['m1', 'm2', 'm3'];
const APPROVE = ['/as bob', 'approve'];
const INCUS_6 = /^(?:1:)?6\.0\./;
const INCUS_7 = /^(?:1:)?7\.0\./;

let lab: Lab;
let pkg: Packaging;
let config: string;
let data: string;
let workloads: readonly WorkloadPids[];

function useMembers(packaging: LabPackaging): void {
  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
    pkg = LAB_PACKAGINGS[packaging];
  });
  beforeEach(async () => {
    await lab.reset();
    data = newDirectory();
    workloads = await readMemberPids(lab, ALL);
    expect(workloads).toMatchObject(ALL.map(() => ({ lxcfs: expect.any(Number), instances: [expect.any(String)] })));
    config = await setUpAccess(lab, 'restricted', { groups: ['packages'] });
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());
}

async function type(...commands: readonly string[]): Promise<ConsoleResult> {
  const end = await runConsole({ config, data, as: 'alice', commands });
  expect
    .soft(
      listForeignWords(
        pkg,
        end.lines.map(({ message }) => message),
      ),
    )
    .toEqual([]);
  return end;
}

function hold(point: HoldPoint, ...commands: readonly string[]) {
  return holdConsole({ config, data, as: 'alice', commands }, point);
}

function show(end: ConsoleResult): string {
  return JSON.stringify(end.lines.map(({ message }) => message));
}

function expectState(end: ConsoleResult, state: string): void {
  expect(listData(end, 'run').at(-1)?.state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe(state);
}

/** Returns the command that the run's last card shows. */
function findShownCommand(end: ConsoleResult, pattern: RegExp): string {
  const [command] = pattern.exec(getRunCardJson(end)) ?? [];
  expect(command, getRunCardJson(end)).toBeDefined();
  return command;
}

/** Returns the commands that do what the paused run's first button offers. */
function retry(paused: ConsoleResult): readonly string[] {
  expect(getRunCardJson(paused)).toMatch(/"label":"(?:Retry step|Resume)","n":1/);
  return [`resume ${requireLastData(paused, 'run').run} retry`];
}

function onEach(command: string, members: readonly string[] = ALL): Promise<readonly string[]> {
  return Promise.all(members.map((member) => lab.must(member, command)));
}

function readVersion(member: string): Promise<string> {
  return lab.must(member, `dpkg-query -W -f '\${Version}' ${pkg.package}`);
}

async function readStatus() {
  return requireLastData(await type('status lab'), 'status');
}

async function readReason(command: string) {
  return requireLastData(await type(command), 'refusal').reasons[0];
}

/** Offers the installed version and 7.0. */
async function offerBothReleases(): Promise<void> {
  await onEach('mkdir /opt/lab/kept && mv /opt/lab/newer/incus*_7*.deb /opt/lab/kept');
  await offerRebuild(lab, pkg, '');
  await onEach('mv /opt/lab/kept/* /opt/lab/newer');
  await offerIncus7(lab);
}

function awaitFailedStart(member: string): Promise<void> {
  return lab.waitUntil(`the start on ${member} has failed`, async () => {
    const state = await lab.must(member, 'systemctl show -p MainPID -p SubState incus.service');
    return state === 'MainPID=0\nSubState=start-post';
  });
}

async function followStatus(kind: string): Promise<void> {
  const [step] = (await waitForFinding(lab, readStatus, kind)).remediation;
  expect(step.lockstep ?? '', JSON.stringify(step)).toMatch(/^upgrade lab --to /);
  expectState(await type(step.lockstep, ...APPROVE), 'succeeded');
}

/** Every daemon runs its installed binary, dpkg is clean, and the instances of `untouched` were never restarted. */
async function expectOn(version: RegExp | string, untouched: readonly string[] = ALL): Promise<void> {
  for (const line of (await listPackages(lab, pkg)).join('\n').split('\n')) {
    const [status, , found] = line.split(' ');
    expect([status, found], line).toEqual([
      'ii',
      typeof version === 'string' ? version : expect.stringMatching(version),
    ]);
  }
  const deleted = `readlink /proc/$(systemctl show -P MainPID ${pkg.service})/exe | grep deleted`;
  expect(await onEach(`dpkg --audit; ${deleted}; systemctl is-active ${pkg.socket} ${pkg.shutdownUnit}`)).toEqual(
    ALL.map(() => 'active\nactive'),
  );
  expect(await readMemberPids(lab, untouched)).toEqual(workloads.filter(({ member }) => untouched.includes(member)));
  expect(await lab.must('m1', `${pkg.client} list -f csv -c ns`)).toBe('c1,RUNNING\nc2,RUNNING\nc3,RUNNING');
  expect(await onEach(`${pkg.client} exec c1 -- echo works`)).toEqual(ALL.map(() => 'works'));
}

/** Each member's own daemon can start a container and run a command in it. */
async function expectLaunches(): Promise<void> {
  const launch = `name=new-$(hostname); incus launch -q busybox $name --target $(hostname) </dev/null &&
    incus exec $name -- echo works && incus delete -f $name`;
  expect(await onEach(launch)).toEqual(ALL.map(() => 'works'));
}

async function expectCleanedUp(): Promise<void> {
  const leftovers = `ls -d /var/cache/lockstep* /var/lib/dpkg/lockstep* /var/lib/lockstep/upgrade 2>/dev/null; systemctl list-units --all --no-legend 'lockstep*'`;
  expect(await onEach(leftovers)).toEqual(['', '', '']);
  // Zabbly's package replaces LXCFS and does not restart it.
  const replaced = await onEach(`grep -cE ' /(usr|opt)/.* \\(deleted\\)$' /proc/$(pidof -s lxcfs)/maps || :`);
  const members = ALL.filter((_, index) => replaced[index] !== '0');
  const due = members.length === 0 ? [] : [{ kind: 'reboot-due', members }];
  expect((await readStatus()).findings).toMatchObject([...due, { kind: 'in-step' }]);
}

/** Polls on the member, because the unpacking takes only a few seconds. */
async function awaitDpkg(member: string): Promise<void> {
  const isUnpacking = 'tail -n 3 /var/log/dpkg.log | grep -qE " (half-installed|unpacked) incus-"';
  await lab.must(member, `timeout 120 sh -c 'until ${isUnpacking}; do sleep 0.15; done'`);
}

/** Returns the member that the run upgrades first. */
function findFirstMember(planned: ConsoleResult): string {
  return requireLastData(planned, 'plan').steps.find(({ id }) => id.endsWith('-install-staged')).member;
}

/** The tests for both packagings of Incus. */
function defineCommonTests({ packagesOfFullIncus }): void {
  test('to 7.0, which changes the schema, with the package incus and a changed configuration file', async () => {
    await offerIncus7(lab);
    await installFullIncus(lab, ['m1', 'm2']);
    await onEach("echo '# changed by the operator' >>/etc/default/incus");
    // needrestart does this from the same hook.
    await onEach(`echo 'DPkg::Post-Invoke {"systemctl restart *lxcfs.service";};' >/etc/apt/apt.conf.d/99restart`);
    expect(requireLastData(await type('check lab --to 7.0'), 'check').verdict).toBe('safe');
    expect(requireLastData(await type('upgrade lab --dry-run'), 'upgrade-preview').version).toMatch(INCUS_7);

    const planned = await type('upgrade lab --to 7.0');
    expect(show(planned)).toMatch(/The database schema changes.*None, because apt offers no usable previous version/);
    expect(await readVersion('m1')).toMatch(INCUS_6);
    // The approval covers the staged version, although the mirror has dropped it since.
    await onEach('rm /opt/lab/newer/*.deb; : >/opt/lab/newer/Packages; apt-get update -qq');
    const end = await type(...APPROVE);
    expectState(end, 'succeeded');

    await expectOn(INCUS_7);
    await expectLaunches();
    const { backups } = requireLastData(await type(`runs ${requireLastData(end, 'run').run}`), 'run');
    expect(backups.map(({ member }) => member).toSorted()).toEqual(ALL);
    for (const { member, path } of backups) await lab.must(member, `tar -tzf ${path}`);
    expect((await listPackages(lab, pkg)).map((lines) => lines.split('\n').length)).toEqual([
      packagesOfFullIncus,
      packagesOfFullIncus,
      2,
    ]);
    expect(await onEach('tail -n 1 /etc/default/incus')).toEqual(ALL.map(() => '# changed by the operator'));
    const dumps = await onEach(
      'cat /var/lib/incus/lockstep/r*/global.sql 2>/dev/null | grep -c "INSERT INTO nodes " || :',
    );
    expect(dumps.toSorted()).toEqual(['0', '0', '3']);
    await expectCleanedUp();
  });

  test('an update without a schema change keeps the API up, and the card shows the way back', async () => {
    await offerIncus7(lab);
    await installFullIncus(lab, ALL);
    const before = await readVersion('m1');
    await offerRebuild(lab, pkg, '', '+lab1');
    const planned = await type('upgrade lab');
    expect(show(planned)).toMatch(/The database schema does not change.*None\. Members restart in turn/);
    const [back] = /upgrade lab --to [\w.+~:-]+/.exec(show(await type(`runs ${requireLastData(planned, 'plan').run}`)));
    expectState(await type(...APPROVE), 'succeeded');
    await expectOn(`${before}+lab1`);
    await expectLaunches();
    expect(requireLastData(await type('upgrade lab'), 'refusal').reasons).toMatchObject([{ code: 'in-step' }]);

    expectState(await type(back, ...APPROVE), 'succeeded');
    await expectOn(before);
    await expectCleanedUp();
  });

  test('a pin is refused, and status offers the repair for a member that it has downgraded', async () => {
    await offerBothReleases();
    const pin = String.raw`printf 'Package: incus*\nPin: version ${await readVersion('m2')}\nPin-Priority: 1001\n' >/etc/apt/preferences`;
    await lab.must('m2', pin);
    expect((await readReason('upgrade lab --to 7.0')).text).toMatch(/m2 pins incus-base .* 1001/);
    await lab.must('m2', 'rm /etc/apt/preferences');
    expectState(await type('upgrade lab --to 7.0', ...APPROVE), 'succeeded');

    // This apt keeps its lock while it waits for the daemon.
    await lab.must('m2', `${pin}; systemd-run -q apt-get install -y --allow-downgrades incus-base incus-client`);
    await awaitFailedStart('m2');
    await lab.must('m2', 'rm /etc/apt/preferences');
    await followStatus('schema-newer');
    await expectOn(INCUS_7);
    await expectCleanedUp();
  });
}

describe("Debian's Incus 6.0", () => {
  useMembers('incus');

  defineCommonTests({ packagesOfFullIncus: 4 });

  test('a missing group, a hold and an unknown version are refused, and a held dpkg lock pauses the run', async () => {
    await offerRebuild(lab, pkg, '+lab1');
    const before = await readVersion('m1');
    await setUpAccess(lab, 'restricted', { groups: STEP_GROUPS.filter((group) => group !== 'packages') });
    expect(await readReason('upgrade lab')).toMatchObject({
      code: 'group-not-allowed',
      text: expect.stringContaining('packages'),
    });
    await setUpAccess(lab, 'restricted', { groups: ['packages'] });
    expect((await readReason('upgrade lab --to 9.9')).text).toContain('does not offer this version');
    await lab.must('m2', 'apt-mark hold incus-base');
    expect((await readReason('upgrade lab')).text).toMatch(/apt on m2 .*[Hh]eld packages/);
    await lab.must('m2', 'apt-mark unhold incus-base');

    // Like unattended-upgrades, this apt holds the lock while it works.
    const wait = "DPkg::Pre-Invoke::='until [ -e /run/go ]; do sleep 1; done; false'";
    await lab.must('m3', `apt-get update -qq; systemd-run -q apt-get -y -o ${wait} install incus-base`);
    const paused = await type('upgrade lab', ...APPROVE);
    expectState(paused, 'paused');
    expect(getRunCardJson(paused)).toContain("holds dpkg's lock");
    await expectOn(before);
    await lab.must('m3', 'touch /run/go');
    expectState(await type(...retry(paused)), 'succeeded');
    await expectOn(`${before}+lab1`);
  });

  test('Lockstep is killed before and after every step, and while dpkg runs', { timeout: 900_000 }, async () => {
    await offerIncus7(lab);
    const planned = await type('upgrade lab');
    const ids = [...new Set(requireLastData(planned, 'plan').steps.map(({ id }) => id))];
    const first = findFirstMember(planned);
    let commands = APPROVE;
    const holdAt = async (failpoint: HoldPoint['failpoint'], step: string) => {
      const held = await hold({ failpoint, step }, ...commands);
      // After three crashes, a run no longer resumes by itself.
      commands = [`resume ${requireLastData(planned, 'plan').run} retry`];
      return held;
    };
    for (const id of ids) {
      // A wait that was never sent may be over when it is checked, so it can be interrupted only once.
      if (!/^\d+-(?:await|check)-/.test(id)) await (await holdAt('after-intent', id)).kill();
      if (id === ids.find((one) => one.endsWith('-install-staged'))) {
        const held = await holdAt('after-intent', id);
        const ended = held.release();
        await awaitDpkg(first);
        held.child.kill('SIGKILL');
        await ended;
      } else {
        const held = await holdAt('after-exec', id);
        // The next process would wait for the timeout of a parallel step that was cut off.
        await onEach("while pgrep -f '[l]ockstep-member --forced' >/dev/null; do sleep 0.2; done");
        await held.kill();
      }
    }
    expectState(await type(...commands), 'succeeded');
    await expectOn(INCUS_7);
    await expectCleanedUp();
  });

  test('if Lockstep is gone, the members finish by themselves, but only once one of them waits', async () => {
    await offerIncus7(lab);
    const first = findFirstMember(await type('upgrade lab'));
    const rest = ALL.filter((member) => member !== first);
    const held = await hold({ failpoint: 'after-outcome', step: 'check-staged' }, ...APPROVE);
    await held.continueTo({ failpoint: 'before-intent', step: 'install-staged' });
    const fire = 'systemctl is-active -q lockstep-upgrade.timer && systemctl start --wait lockstep-upgrade.service';
    await onEach(fire);
    await expectOn(INCUS_6);

    await held.continueTo({ failpoint: 'after-outcome', step: 'check-upgraded' });
    await held.kill();
    // A daemon can also exit during its start by itself, with "database is locked".
    const findDaemon = () => lab.must(first, 'systemctl show -P MainPID incus.service');
    const killed = await findDaemon();
    await lab.must(first, `kill -KILL ${killed}`);
    await lab.waitUntil('the daemon runs again', async () => !['0', killed].includes(await findDaemon()));
    await onEach(fire, rest);
    await onEach('incus admin waitready --timeout 90');
    // Until then, Incus forwards no request to a member that has waited for the others.
    await waitForHeartbeats(lab, ALL, pkg.admin);
    await expectOn(INCUS_7);
    expectState(await type(), 'succeeded');
    await expectCleanedUp();
  });

  test('a member loses power while dpkg runs, and the advice leads to a healthy cluster', {
    timeout: 900_000,
  }, async () => {
    await offerIncus7(lab);
    const first = findFirstMember(await type('upgrade lab'));
    const ended = type(...APPROVE);
    await awaitDpkg(first);
    await lab.powerCycle(first);
    // The installation is completed, and only the instance that lost power keeps the run from being verified.
    const paused = await ended;
    expectState(paused, 'paused');
    expect(getRunCardJson(paused)).toMatch(
      new RegExp(`instances on ${first} stopped during the run.*Mark as complete`),
    );
    const end = await type('/as bob', `resume ${requireLastData(paused, 'run').run} done`);
    expectState(end, 'accepted');
    await waitForHeartbeats(lab, ALL, pkg.admin);
    await expectOn(
      INCUS_7,
      ALL.filter((member) => member !== first),
    );
    await expectCleanedUp();
  });

  test('an upgrade that was aborted after the first member is rolled back as its card says', async () => {
    const before = await readVersion('m1');
    await offerBothReleases();
    expect(show(await type('upgrade lab'))).toContain('Possible only until the last member is upgraded');
    const held = await hold({ failpoint: 'after-outcome', step: 'install-staged' }, ...APPROVE);
    await onEach('rm /var/cache/lockstep-apt/archives/incus-client_*.deb');
    const readTimers = async () =>
      (await onEach('systemctl is-active lockstep-upgrade.timer; true')).toSorted().join(' ');
    expect(await readTimers()).toBe('active active inactive');
    const paused = await held.release();
    expectState(paused, 'paused');
    expect(await readTimers()).toBe('inactive inactive inactive');
    const resumed = await hold({ failpoint: 'before-intent' }, `resume ${requireLastData(paused, 'run').run} retry`);
    expect(await readTimers()).toBe('active active inactive');
    expectState(await resumed.release(), 'paused');
    const aborted = await type('abort');
    expect(await readTimers()).toBe('inactive inactive inactive');
    expectState(
      await type(findShownCommand(aborted, new RegExp(`upgrade lab --to ${before.replace('+', '\\+')}`)), ...APPROVE),
      'succeeded',
    );
    await expectOn(before);
    await expectCleanedUp();
  });

  test("status offers to finish a playbook's upgrade that hangs on one member, while another has failed to restart", async () => {
    await offerIncus7(lab);
    await installFullIncus(lab, ['m2']);
    await lab.must('m1', 'systemd-run -q apt-get install -y --no-install-recommends incus-base');
    await lab.waitUntil('m1 has recorded its version', async () =>
      /\b77\b/.test((await lab.sh('m2', 'timeout 20 incus admin sql global "SELECT MAX(schema) FROM nodes"')).stdout),
    );
    await lab.must('m3', 'systemctl restart --no-block incus.service');
    await awaitFailedStart('m3');
    await followStatus('package-upgrade-unfinished');
    await expectOn(INCUS_7);
    await expectCleanedUp();
  });

  test.for([
    ['an update', '+lab1'],
    ['the same version', ''],
  ])('a package that is only unpacked in %s is a finding, and is repaired', async ([, suffix]) => {
    const version = `${await readVersion('m1')}${suffix}`;
    await offerRebuild(lab, pkg, suffix);
    await lab.must(
      'm2',
      `dpkg --unpack /opt/lab/newer/incus-client_${version}_*.deb /opt/lab/newer/incus-base_${version}_*.deb`,
    );
    await followStatus('package-upgrade-unfinished');
    await expectOn(version);
    await expectCleanedUp();
  });

  test('a new release that was unpacked without its new dependencies is repaired', async () => {
    await offerIncus7(lab);
    await lab.must('m2', 'dpkg --unpack /opt/lab/newer/incus-client_7*.deb /opt/lab/newer/incus-base_7*.deb');
    await followStatus('package-upgrade-unfinished');
    await expectOn(INCUS_7);
    expect(await onEach('apt-mark showauto skopeo')).toEqual(ALL.map(() => 'skopeo'));
  });
});

describe("packages like Zabbly's", () => {
  useMembers('zabbly');
  defineCommonTests({ packagesOfFullIncus: 3 });

  test('a member that Lockstep 0.4.0 has left half upgraded is critical, and is repaired first', async () => {
    await offerIncus7(lab);
    await lab.must('m1', '! SYSTEMD_OFFLINE=1 apt-get install -qy --no-install-recommends incus-base');
    expect((await lab.sh('m1', 'incus exec c1 -- true')).code).not.toBe(0);
    const { findings, remediation } = await readStatus();
    expect(findings[0]).toMatchObject({
      kind: 'running-differs-from-installed',
      severity: 'critical',
      members: ['m1'],
    });

    const planned = await type(remediation[0].lockstep);
    expect(findFirstMember(planned)).toBe('m1');
    expect(readPlan(data).outage.downtime).toBe('restart');
    expectState(await type(...APPROVE), 'succeeded');
    await expectOn(INCUS_7);
    await expectLaunches();
    await expectCleanedUp();
  });

  test('a failing script pauses the run with its error and a working member, and the log outlives the abort', async () => {
    const version = `${await readVersion('m1')}+lab1`;
    await offerRebuild(lab, pkg, '+lab1');
    const first = findFirstMember(await type('upgrade lab'));
    const groupadd = '/usr/sbin/groupadd';
    await lab.must(first, `mv ${groupadd} /root`);
    await lab.must(first, `echo 'echo cannot lock /etc/group >&2; exit 10' >${groupadd}; chmod +x ${groupadd}`);
    const paused = await type(...APPROVE);
    expectState(paused, 'paused');
    expect(getRunCardJson(paused)).toContain('cannot lock /etc/group');
    expectExplained(data, { code: 'apt-unfinished', member: first, daemon: 'new' });
    await onEach('incus admin waitready --timeout 90');
    await expectLaunches();

    const log = findShownCommand(await type('abort'), /\/var\/[\w/]+\/apt\.log/);
    await lab.must(first, `grep 'cannot lock' ${log} && mv /root/groupadd ${groupadd}`);
    await followStatus('package-upgrade-unfinished');
    await expectOn(version);
    await expectCleanedUp();
  });

  test("status offers the repair for a daemon that has failed while the operator's apt waits for it", async () => {
    await offerRebuild(lab, pkg, '');
    const patch = `${pkg.dataDir}/database/patch.local.sql`;
    await lab.must('m3', `echo 'SELECT nonsense;' >${patch}; apt-get update -qq`);
    await lab.must('m3', 'systemd-run -q apt-get install -y --reinstall incus-base');
    await awaitFailedStart('m3');
    await lab.must('m3', `rm ${patch}`);
    await followStatus('package-upgrade-unfinished');
    await expectOn(INCUS_6);
    await expectCleanedUp();
  });

  test('a dead and a lagging mirror are refused, and each OS release gets its own build', async () => {
    const release = (await readVersion('m1')).replace(/-.*/, '');
    const [debian, ubuntu] = [`${release}-debian13-202612040404`, `${release}-ubuntu24.04-202612040505`];
    await onEach("rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] copy:/gone ./' >/etc/apt/sources.list");
    expect(await readReason('upgrade lab --to 6.0')).toMatchObject({
      code: 'not-staged',
      text: expect.stringContaining('/gone'),
    });

    await offerVersions(lab, 'm1', pkg, debian);
    await offerVersions(lab, 'm2', pkg, await readVersion('m2'));
    await offerVersions(lab, 'm3', pkg, ubuntu);
    expect((await readReason('upgrade lab')).text).toContain(`${debian} on m1`);
    await offerVersions(lab, 'm2', pkg, debian);
    expectState(await type('upgrade lab', ...APPROVE), 'succeeded');
    expect(await Promise.all(ALL.map(readVersion))).toEqual([debian, debian, ubuntu]);
    await expectOn(/-20261204/);
    expect((await readReason(`upgrade lab --to ${ubuntu}`)).code).toBe('in-step');
    await expectCleanedUp();
  });
});

describe("Debian's LXD", () => {
  useMembers('lxd');

  test('an update restarts the daemons in turn', async () => {
    const before = await readVersion('m1');
    await offerRebuild(lab, pkg, '+lab1');
    expectState(await type('upgrade lab', ...APPROVE), 'succeeded');
    await expectOn(`${before}+lab1`);
    await expectCleanedUp();
  });
});
