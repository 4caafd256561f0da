/**
 * Version changes and refresh holds with the real snapd, a signed snap and the lab's store, in `restricted` mode. Every
 * result is read on the members.
 *
 * @covers commands/upgrade.ts src/app/upgrade src/domain/verification/host.ts src/lxd/*cohort* src/lxd/*refresh*
 * @covers src/lxd/*snap* src/lxd/*stag* src/lxd/*upgrade* src/lxd/member/lib/saved-settings.sh
 * @covers commands/hold.ts src/lxd/member/steps/*hold*.sh
 * @covers src/lxd/member/lib/store-access.sh src/lxd/member/lib/units.sh src/procedures/hold src/procedures/upgrade
 */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { REVISIONS, type Revision } from '../../tools/lab/machines.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';
import { isDaemonWaiting, waitUntilSettled } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectClusterRecovered, expectSucceeded, readPlan } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readContainers } from '../../support/lab/cluster.ts';
import { getRunCardJson, holdConsole, requireLastData, runConsole } from '../../support/lab/console.ts';

const ALL = ['m1', 'm2', 'm3'];
const APPROVE = ['/as bob', 'approve'];
const USER_SOCKET = '/var/snap/lxd/common/lxd-user/unix.socket';

let lab: Lab;
let config: string;
let data: string;
let containers: readonly (readonly string[])[];

beforeAll(() => preparePackaging('signed'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'signed' });
});
beforeEach(async () => {
  await lab.reset();
  data = newDirectory();
  config = await setUpAccess(lab, 'restricted');
  containers = await readContainers(lab);
  await onEach('snap switch lxd --cohort=+');
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

const asAlice = (...commands: readonly string[]) => ({ config, data, as: 'alice', commands });
const type = (...commands: readonly string[]) => runConsole(asAlice(...commands));
const onEach = (command: string) => Promise.all(ALL.map((member) => lab.must(member, command)));

/** Asserts that each member has the revision, its channel, cohort and instance, and nothing that a run has left. */
async function expectRevision(revision: Revision, notes: readonly string[] = ALL.map(() => 'in-cohort,held')) {
  await expectClusterRecovered(lab, REVISIONS[revision].extensions);
  expect(await onEach("snap list lxd | awk 'NR == 2 { print $3, $4, $6 }'")).toEqual(
    notes.map((note) => `${revision} 5.0/stable ${note}`),
  );
  const leftovers = 'ls -d /var/lib/lockstep/* /etc/systemd/system/lockstep* 2>/dev/null';
  expect(await onEach(`snap get system store.access 2>/dev/null; ${leftovers}; true`)).toEqual(['', '', '']);
  expect(await readContainers(lab)).toEqual(containers);
}

/** The link is missing while snapd changes the revision. */
async function awaitRevision(members: readonly string[], revision: Revision): Promise<void> {
  for (const member of members) {
    const isLinked = async () => (await lab.sh(member, 'readlink /snap/lxd/current')).stdout.trim() === revision;
    await lab.waitUntil(`${member} has refreshed itself`, isLinked, 300);
  }
}

/** snapd refreshes at once if its last refresh is long overdue. */
function startAutomaticRefresh(member: string): Promise<string> {
  return lab.must(
    member,
    `set -e; snap refresh --unhold lxd; snap unset system store.access; systemctl stop snapd.socket snapd.service
    sed -i -E 's/"last-refresh":"[0-9]{4}/"last-refresh":"2020/' /var/lib/snapd/state.json
    systemctl start snapd.socket snapd.service`,
  );
}

test('downgrades, upgrades although Lockstep is killed, rolls back, and accepts an automatic refresh that comes first', async () => {
  expectSucceeded(await type('upgrade lab --to 501', ...APPROVE));
  expect(readPlan(data).warnings.map(({ code }) => code)).not.toContain('hold-ends');
  await expectRevision('501');

  const killed = await holdConsole(asAlice('upgrade lab', ...APPROVE), {
    failpoint: 'after-exec',
    step: 'install-staged',
  });
  expect(await onEach('snap get system store.access')).toEqual(ALL.map(() => 'offline'));
  await killed.kill();
  expectSucceeded(await type());
  await expectRevision('502');

  expectSucceeded(await type('upgrade lab --to 501', ...APPROVE));
  await expectRevision('501');

  const raced = await holdConsole(asAlice('upgrade lab', ...APPROVE), {
    failpoint: 'after-intent',
    step: 'install-staged',
  });
  const steps = readPlan(data).stages.flatMap((stage) => stage.steps);
  const { member: first } = steps.find(({ call }) => call.kind === 'install-staged');
  await startAutomaticRefresh(first);
  await awaitRevision([first], '502');
  expectSucceeded(await raced.release());
  expect(await lab.must(first, 'snap changes lxd')).toMatch(/Done .* Auto-refresh snap "lxd"/);
  await expectRevision(
    '502',
    ALL.map((member) => (member === first ? 'in-cohort' : 'in-cohort,held')),
  );
});

test('a pause and an abort stop the timers, and the upgrade that status offers unblocks the store', async () => {
  expectSucceeded(await type('upgrade lab --to 501', ...APPROVE));
  const readStores = () => onEach('echo $(snap get system store.access) $(systemctl is-active lockstep-store.timer)');
  const held = await holdConsole(asAlice('upgrade lab', ...APPROVE), {
    failpoint: 'after-outcome',
    step: 'check-upgraded',
  });
  expect(await readStores()).toEqual(ALL.map(() => 'offline active'));
  await onEach('rm /var/lib/lockstep/upgrade/lxd_502.snap');
  const { run, state } = requireLastData(await held.release(), 'run');
  expect([state, await readStores()]).toEqual(['paused', ALL.map(() => 'offline inactive')]);

  const resumed = await holdConsole(asAlice(`resume ${run} retry`), { failpoint: 'before-intent' });
  expect(await readStores()).toEqual(ALL.map(() => 'offline active'));
  expect(requireLastData(await resumed.release(), 'run').state).toBe('paused');

  expect(requireLastData(await type('abort'), 'run').state).toBe('aborted');
  expect(await readStores()).toEqual(ALL.map(() => 'offline inactive'));
  expect(await onEach('find /etc/systemd/system -type l -name "lockstep*"')).toEqual(['', '', '']);
  const { findings, remediation } = requireLastData(await type('status lab'), 'status');
  expect(findings).toContainEqual(expect.objectContaining({ kind: 'store-closed', severity: 'warning', members: ALL }));
  expect(remediation.map(({ instructions }) => instructions).join()).toContain('upgrade lab --to 502');
  expectSucceeded(await type('upgrade lab --to 502', ...APPROVE));
  await expectRevision('502');
});

test('recovers a downgraded member without the store, and refuses a revision that would have to be downloaded', async () => {
  await reachScenario(lab, 'downgraded-one');
  await onEach("sed -i -E 's/^[0-9.]+ (store\\.)/127.0.0.1 \\1/' /etc/hosts; systemctl restart snapd");
  expectSucceeded(await type('recover lab', ...APPROVE));
  await expectRevision('502');

  await onEach('snap set system store.access=offline');
  const { reasons } = requireLastData(await type('recover lab --strategy planned-downgrade --to 501'), 'refusal');
  expect(reasons).toMatchObject([{ code: 'store-closed', text: expect.stringContaining('m1 and m2') }]);
});

test("after the founding repair without a hold, the cards give snapd's next refresh, and the hold is set", async () => {
  const tomorrow = new Date(Date.now() + DAY_MS);
  const weekday = tomorrow.toUTCString().slice(0, 3);
  await onEach(`snap set system refresh.timer=${weekday.toLowerCase()},23:00`);
  await onEach('snap set lxd daemon.user.group=users');
  expectSucceeded(await type('unhold lab', ...APPROVE));
  await reachScenario(lab, 'downgraded-all');

  const due = `${weekday} ${tomorrow.getUTCDate()} ${tomorrow.toUTCString().slice(8, 11)} 23:00 UTC`;
  const planned = await type('recover lab --strategy stop-patch-start --instances keep');
  expect(JSON.stringify(planned.lines.map(({ message }) => message))).toContain(due);
  const end = await type(...APPROVE);
  expectSucceeded(end);
  expect(getRunCardJson(end)).toMatch(new RegExp(`${due}.*hold lab`));
  expect(await onEach(`stat -c %G ${USER_SOCKET}`)).toEqual(['users', 'users', 'users']);

  config = await setUpAccess(lab, 'restricted', { groups: ['service'] });
  expect(requireLastData(await type('hold lab'), 'refusal').reasons).toMatchObject([{ code: 'group-not-allowed' }]);
  config = await setUpAccess(lab, 'restricted', { groups: ['snap'] });
  const holding = await holdConsole(asAlice('hold lab', ...APPROVE), { failpoint: 'after-exec', step: 'set-hold' });
  await holding.kill();
  expectSucceeded(await type());
  await expectRevision('501');

  // A hold does not keep LXD from following a newer member.
  await lab.refresh('m1', '502');
  await lab.waitUntil('m1 waits for the others', () => isDaemonWaiting(lab, 'm1'));
  await awaitRevision(ALL, '502');
  await waitUntilSettled(lab);
  await expectRevision('502');
});
