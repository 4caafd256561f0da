/** A run's report has what the run changed and whom it interrupted, from its start. */
import { expect, test } from 'vitest';
import { DEFAULT_REBOOT_SETTINGS } from '../../../src/domain/observation/cluster-config.ts';
import { findInstance, POWER_KEY } from '../../../src/simulator/model/evacuation.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { listChartErrors } from '../../tools/partitions/chart-rules.ts';
import { readImpact, readSummary, readTable } from '../../tools/partitions/summary-rules.ts';
import { startHosts } from './host-updates.ts';
import { afterStage, approve, cutOff, findNewestRun } from './procedure-requests.ts';
import { startTeam } from './team.ts';

async function readRunReport(team): Promise<string> {
  const run = await findNewestRun(team);
  const report = await team.readReport(run);
  expect(listChartErrors(report, await team.readReport(run, 'svg'))).toEqual([]);
  return readSummary(report);
}

test('a host update has its packages, its instances and what is left, behind a button', async () => {
  const hosts = await startHosts([...UPDATES.library, ...UPDATES.withoutReboot, ...UPDATES.leftOut]);
  const card = await hosts.request('update-hosts prod m2 m3 --security');
  await hosts.approve(4);
  const report = await readRunReport(hosts.team);
  expect(report).toMatch(/^# prod: 2 hosts updated, 2 rebooted\n/);
  expect(readTable(report, '| Package |')).toContainEqual(['libssl3t64', '3.0.13-1', '3.0.13-2', 'yes', 'm2 and m3']);
  expect(readTable(report, '| Instances |')).toEqual([
    ['db2, db3, web2, web3', 'Were down', 'less than a minute', 'None observed'],
  ]);
  expect(readTable(report, '| What |').map(([what]) => what)).toEqual([
    'Pending updates on m2 and m3',
    'Missing updates',
    'Changed configuration files on m2 and m3',
  ]);
  expect(report).toMatch(
    /m2 and m3 rebooted for replaced files that systemd-networkd had loaded.*left out on m2 and m3: ceph-common \(/s,
  );
  const answers = await hosts.team.press('Dan', card, 'Report');
  expect(answers.map(({ file }) => file)).toContainEqual(expect.stringContaining('<h1>prod: 2 hosts updated'));
});

test('a host update without a reboot claims no restart of a daemon', async () => {
  const hosts = await startHosts(UPDATES.withoutReboot);
  await hosts.request('update-hosts prod');
  await hosts.approve(4);
  expect(await hosts.readState()).toBe('succeeded');
  expect(await hosts.team.readReport(await findNewestRun(hosts.team))).not.toMatch(/restarted the members/);
});

test('a scheduled reboot has neither an earlier outage nor an instance that was stopped before it', async () => {
  const team = await startTeam('prod');
  const site = team.sites.prod;
  await team.type('Ada', 'reboot prod m2 --at "in 15m"');
  await approve(team);
  expect(readImpact(await team.readReport(await findNewestRun(team)))).toEqual([
    'The run has not started, so it has changed nothing.',
  ]);
  injectFault(site, site.member('m3'), 'hang');
  await team.watch(3);
  repairHost(site, site.member('m3'));
  Object.assign(findInstance(site.world, 'db2').instance, { pid: null, config: { [POWER_KEY]: 'STOPPED' } });
  await team.watch(15);
  expect(readImpact(await readRunReport(team))).toEqual([
    'web2 was down for less than a minute.',
    'm2 was out of service for less than a minute.',
    'Monitoring saw no outage of the cluster API.',
  ]);
});

test('an instance that is moved away and back has both interruptions', async () => {
  const team = await startTeam('prod');
  await team.type('Ada', 'reboot prod m2 --move-instances');
  await approve(team);
  await team.watch(4);
  const chart = await team.readReport(await findNewestRun(team), 'svg');
  expect(readTable(await readRunReport(team), '| Instances |').map(([names]) => names)).toEqual(['db2, web2']);
  const [, bars] = /<title>db2[^<]* down<\/title>.*?opacity="0.4">(.*?)<\/g>/.exec(chart);
  expect(bars.match(/<rect/g).length).toBeGreaterThanOrEqual(2);
});

test('a paused run and its incident both have the instances that it has left stopped', async () => {
  const hosts = await startHosts(UPDATES.kernel, { reboot: { ...DEFAULT_REBOOT_SETTINGS, returnTimeoutS: 180 } });
  const { team, site } = hosts;
  site.member('m2').faults.failsToBoot = true;
  await hosts.request('update-hosts prod');
  await hosts.approve(6);
  const report = await readRunReport(team);
  expect(readTable(report, '| Host |')).toEqual([
    ['m1', 'None', 'Not rebooted'],
    ['m2', '2', 'Not confirmed'],
    ['m3', 'None', 'Not rebooted'],
  ]);
  for (const each of [report, await team.readReport((await team.listIncidents())[0])]) {
    expect(readImpact(each)[0]).toMatch(/^db2 and web2 were down for at least \d min\.$/);
    expect(readTable(each, '| What |')).toContainEqual(['db2 and web2', 'Not seen running again']);
  }
});

test("an outage during a pause is among the events, and the hosts' reboots are not taken for one", async () => {
  const hosts = await startHosts(UPDATES.kernel);
  const { team, site } = hosts;
  site.member('m2').faults.nextApt = 'locked';
  await hosts.request('update-hosts prod');
  await hosts.approve(20);
  injectFault(site, site.member('m3'), 'power loss');
  await team.watch(3);
  repairHost(site, site.member('m3'));
  await team.watch(3);
  await hosts.resume();
  expect(await hosts.readState()).toBe('succeeded');
  const report = await readRunReport(team);
  expect(readImpact(report)).toContainEqual(expect.stringMatching(/^The outage of m3 was not planned/));
  const events = readTable(report, '| Time |').map(([, event]) => event);
  expect(events.filter((event) => event.includes('not planned'))).toEqual([expect.stringMatching(/^m3 was /)]);
});

test("an incident during a rolling reboot does not count the run's planned reboots", async () => {
  const team = await startTeam('prod');
  const site = team.sites.prod;
  await team.type('Ada', 'reboot prod m2 m3');
  const { stages } = (await findNewestRun(team)).plan;
  const restored = stages.filter(({ steps }) => steps[0].call.kind === 'await-peer')[1];
  afterStage(team, restored, () => injectFault(site, site.member('m1'), 'power loss'));
  await approve(team);
  await team.watch(6);
  repairHost(site, site.member('m1'));
  await team.wait(40);
  await team.type('Ada', 'resume retry');
  await team.watch(6);
  expect((await findNewestRun(team)).state).toBe('succeeded');
  const report = await team.readReport((await team.listIncidents())[0]);
  expect(report).toContain('1 of 3 members was unavailable, and 2 instances were down.');
  expect(readTable(report, '| Instances |').map(([names]) => names)).toEqual(['db1, web1']);
});

test('an incident during a paused run has every downtime, and blames the lost host only for its own instances', async () => {
  const hosts = await startHosts(UPDATES.kernel, { reboot: { ...DEFAULT_REBOOT_SETTINGS, returnTimeoutS: 120 } });
  const { team, site } = hosts;
  site.member('m2').faults.failsToBoot = true;
  await hosts.request('update-hosts prod');
  await hosts.approve(4);
  const update = await findNewestRun(team);
  expect(update.state).toBe('paused');
  injectFault(site, site.member('m3'), 'power loss');
  await team.watch(3);
  site.member('m2').faults.failsToBoot = false;
  for (const name of ['m3', 'm2']) repairHost(site, site.member(name));
  await team.watch(2);
  const abort = () => team.store.requestAbort({ run: update.id, by: 'Ada', at: team.clock.nowMs(), entries: [] });
  hosts.afterStep('evacuate', 'm3', () => void abort());
  await hosts.resume();
  expect(await hosts.readState()).toBe('aborted');
  await team.type('Ada', 'restore prod m3');
  await approve(team);
  await team.watch(4);

  // m3's instances were down for 3 minutes with their host, and for 9 more between the evacuation and the restore.
  const report = await team.readReport((await team.listIncidents())[0]);
  expect(readTable(report, '| Instances |').slice(0, 2)).toEqual([
    ['db3, web3', 'Were down', 'about 12 min', 'Unsaved writes may have been lost with the host'],
    ['db2, web2', 'Were down', 'about 9 min', 'None observed'],
  ]);
  expect(readImpact(await team.readReport(update))[0]).toBe('db2 and web2 were down for about 9 min.');
});

test("a run's report is right although the clock was set back during a step", async () => {
  const team = await startTeam('prod');
  const { clock } = team;
  const { nowMs } = clock;
  await team.type('Ada', 'reboot prod m2');
  team.failpoints.arm('after-intent', ({ id }) => {
    clock.nowMs = id.endsWith('await-online') ? () => nowMs() - 3_600_000 : nowMs;
  });
  await approve(team);
  await team.watch(6);
  const report = await readRunReport(team);
  expect((await findNewestRun(team)).state).toBe('succeeded');
  expect(report).not.toContain('Last seen');
  expect(readImpact(report).slice(0, 2)).toEqual([
    'db2 and web2 were down for less than a minute.',
    'm2 was out of service for less than a minute.',
  ]);
});

test('an upgrade has the versions, and claims no downtime that it has not measured', async () => {
  const team = await startTeam({ name: 'prod', builds: { pair: 'plain', from: 'lower' } });
  const site = team.sites.prod;
  site.release(site.builds.higher.revision);
  await team.type('Ada', 'upgrade prod');
  await approve(team);
  await team.watch(3);
  const report = await readRunReport(team);
  expect(readTable(report, '| Members |')).toEqual([['m1, m2 and m3', '5.21.2', '5.21.3']]);
  expect(readImpact(report)).toEqual([
    'The run interrupted no instance.',
    'The downtime of the cluster API was not measured.',
  ]);
  expect(await team.readReport(await findNewestRun(team))).not.toMatch(/No member downtime|none observed/);
});

test('an upgrade that pauses after its canary does not call that member unaffected', async () => {
  const team = await startTeam({ name: 'prod', builds: { pair: 'fixed', from: 'lower' } });
  const site = team.sites.prod;
  site.release(site.builds.higher.revision);
  await team.type('Ada', 'upgrade prod');
  const { stages, outage } = (await findNewestRun(team)).plan;
  const [canary, , last] = outage.order.flat();
  let early: Promise<string>;
  const checked = stages.find(({ steps }) => steps[0].call.kind === 'check-upgraded');
  afterStage(team, checked, () => {
    early = findNewestRun(team).then((run) => team.readReport(run));
    cutOff(site, last);
  });
  await approve(team);
  await team.watch(6);
  expect(readImpact(await early).join(' ')).toMatch(new RegExp(`${canary} (may be|was) out of service`));
  expect(readImpact(await readRunReport(team)).join(' ')).toMatch(
    new RegExp(`${canary} .* serve requests for at least`),
  );
});
