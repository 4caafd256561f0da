/**
 * A year of host updates for staging and prod, with users, a small /boot, daylight saving time and restarts of Lockstep.
 *
 * @covers src/app/schedule src/domain/policy/update-rounds.ts src/planner/rollout.ts src/procedures/update-hosts
 */
import { expect, test } from 'vitest';
import { OPEN_STATES } from '../../../src/domain/run/run.ts';
import { KERNEL_BYTES } from '../../../src/simulator/model/old-kernels.ts';
import { getPackages, listUpgradable } from '../../../src/simulator/model/packages.ts';
import { requestReboot } from '../../../src/simulator/model/reboot.ts';
import { removeKernel } from '../../simulator/bad-updates.ts';
import { setInstanceState } from '../../simulator/model-services.ts';
import { installByHand } from './host-updates.ts';
import { kernel, nightly, schedule, startSite, ZONE } from './scheduled-site.ts';

const CLUSTERS = ['staging', 'prod'];
const RESTART_EVERY_DAYS = 5;
const LOCAL = new Intl.DateTimeFormat('sv', { timeZone: ZONE, dateStyle: 'short', timeStyle: 'short' });

const fix = (name: string, version: string, more = {}) => [{ name, version, isSecurity: true, ...more }];

/** The year is 2027. A kernel and a library come out on the first of each month, and Ben approves each morning. */
async function startYear() {
  const window = nightly('04:00');
  const site = await startSite(
    { name: 'staging', ...window, ...schedule(2, 'tue') },
    { name: 'prod', upgradeAfter: 'staging', ...window, ...schedule(2, 'thu') },
  );
  for (const host of CLUSTERS.flatMap(site.listHosts)) getPackages(host).bootBytes = 3.5 * KERNEL_BYTES;
  const today = (): string => LOCAL.format(site.clock.nowMs()).slice(0, 10);
  while (today() < '2026-12-31') await site.goTo('09:00');
  const calls: { day: string; text: string }[] = [];
  const year = { presses: 0, calls, isApproverAway: false, harm: {} };

  const hasOpenRun = (): boolean => site.store.listRuns({ states: OPEN_STATES }).length > 0;

  async function liveOneDay(day: number): Promise<void> {
    if (hasOpenRun()) await site.goTo('02:00');
    await site.goTo('09:00');
    if (hasOpenRun()) await site.watch(2);
    const [, month, date] = today().split('-').map(Number);
    if (date === 1) site.publish([...kernel(100 + month, year.harm), ...fix('libssl3t64', `3.0.13-${10 + month}`)]);
    for (const name of CLUSTERS) setInstanceState(site.sites[name], 'db1', day % 3 === 0 ? 'stopped' : 'running');
    if (day % RESTART_EVERY_DAYS === 0) site.restart();
    if (!year.isApproverAway) year.presses += await site.approveAll();
    year.calls.push(...site.takeCalls().map((call) => ({ ...call, day: today().slice(5) })));
  }

  return {
    site,
    year,
    /** Stops at 09:00 on that day of 2027. */
    liveUntil: async (date: string): Promise<void> => {
      while (today() < `2027-${date}`) await liveOneDay(Math.floor(site.clock.nowMs() / 86_400_000));
    },
    findCall: (pattern: RegExp) => year.calls.findLast(({ text }) => pattern.test(text)),
    /** Lists the calls other than requests for an approval, each with its day. */
    listOtherCalls: () =>
      year.calls
        .filter(({ text }) => !text.includes('approval needed'))
        .map(({ day, text }) => `${day} ${text.trim()}`),
    expectPatched: (): void => {
      const hosts = CLUSTERS.flatMap(site.listHosts).map(getPackages);
      expect(hosts.flatMap((packages) => listUpgradable(packages))).toEqual([]);
      expect(hosts.map(({ runningKernel }) => runningKernel)).toEqual(Array(6).fill('6.8.0-112-generic'));
      expect(hosts.flatMap(({ outdatedServices }) => outdatedServices)).toEqual([]);
      expect(Math.max(...hosts.map(({ kernels }) => kernels.length))).toBeLessThanOrEqual(3);
    },
  };
}

test('a quiet year takes one press per cluster and month', { timeout: 1_800_000 }, async () => {
  const { site, year, liveUntil, listOtherCalls, expectPatched } = await startYear();
  await liveUntil('12-31');

  expect([year.presses, year.calls.length, listOtherCalls()]).toEqual([24, 24, []]);
  const [staging, prod] = CLUSTERS.map(site.listRuns);
  expect([...staging, ...prod].map(({ state }) => state)).toEqual(Array(24).fill('succeeded'));
  expect(new Set([...staging, ...prod].map(({ plan }) => LOCAL.format(plan.startsAt).slice(11)))).toEqual(
    new Set(['02:00']),
  );
  const gapsInDays = prod.map(({ startedAt }, month) => Math.round((startedAt - staging[month].endedAt) / 86_400_000));
  expect(gapsInDays).toEqual(Array(12).fill(2));
  expect(new Set(site.events.map(({ event }) => event))).toEqual(new Set(['approval.requested', 'run.ended']));
  expectPatched();
});

test('a year with two urgent fixes, a bad kernel, an absent approver and a short window', {
  timeout: 1_800_000,
}, async () => {
  const { site, year, liveUntil, findCall, listOtherCalls, expectPatched } = await startYear();
  const { staging, prod } = site.sites;
  const listStops = () =>
    CLUSTERS.flatMap(site.listHosts).map(({ impact }) => impact.filter(({ event }) => /stopped/.test(event)).length);

  /** The sites allow changes by day while Ada does this. */
  async function byDay(work: () => Promise<void>): Promise<void> {
    const windows = site.clusters.map(({ changeWindow }) => changeWindow);
    for (const cluster of site.clusters) cluster.changeWindow = { ...cluster.changeWindow, to: '18:00' };
    await work();
    for (const [index, cluster] of site.clusters.entries()) cluster.changeWindow = windows[index];
  }

  async function installUrgently(name: string, offers): Promise<void> {
    site.publish(offers);
    const stops = listStops();
    for (const cluster of CLUSTERS) {
      await site.type('Ada', `update-hosts ${cluster} --only ${name} --no-reboot`);
      await site.approveAll();
      await site.settle();
      expect(site.listVersions(cluster, offers[0].name)).toEqual(Array(3).fill(offers[0].version));
    }
    expect(listStops()).toEqual(stops);
  }

  // Both rounds of February are approved.
  await liveUntil('02-05');
  await byDay(() => installUrgently('sudo', fix('sudo', '1.9.15-9')));

  // The kernel of April starts no container.
  await liveUntil('03-31');
  year.harm = { harm: 'containers' };
  await liveUntil('04-01');
  year.harm = {};
  await liveUntil('04-12');
  await site.goTo('02:00');
  const paused = site.messages.findLast(({ summary }) => /^staging: .*paused/.test(summary));
  const [, failed] = /paused on (m\d)/.exec(paused.summary);
  removeKernel(staging.world, staging.member(failed), '6.8.0-104-generic');
  requestReboot(staging.world, staging.member(failed));
  await site.watch(1);
  await site.press('Ada', paused, 'Retry step');
  await site.settle();
  await site.press('Ada', paused, 'Abort');
  await liveUntil('05-01');
  installByHand(staging, failed, kernel(105));
  await site.watch(1);

  // Ben is away for the request of July.
  await liveUntil('07-07');
  year.isApproverAway = true;
  await liveUntil('07-13');
  year.isApproverAway = false;
  await site.press('Ada', findCall(/expired/), 'Plan again');
  await site.approveAll();

  // Staging has had its round of September, and prod has not.
  await liveUntil('09-15');
  await byDay(() => installUrgently('openssh', fix('openssh-server', '9.6p1-9', { source: 'openssh' })));

  // In October, prod's installations take too long for one window, and a newer kernel comes out meanwhile.
  await liveUntil('10-12');
  const { installMs } = prod.world.timing;
  prod.world.timing.installMs = 70 * 60_000;
  site.publish(kernel(111));
  await liveUntil('10-16');
  expect(site.listKernels('prod')).toEqual(Array(3).fill('6.8.0-110-generic'));
  prod.world.timing.installMs = installMs;
  await liveUntil('12-31');

  expectPatched();
  const gotBadKernel = ({ impact }) => impact.some(({ event }) => event.includes('linux-image-6.8.0-104-generic'));
  expect(CLUSTERS.map((cluster) => site.listHosts(cluster).filter(gotBadKernel).length)).toEqual([1, 0]);
  expect(listOtherCalls()).toEqual(
    [
      /^04-14 .*paused on m\d, because LXD could not complete the restore/,
      /^04-14 .*paused\. m\d was taken off kernel/,
      /^04-14 .*will not start .*staging \(run \w+\) did not succeed/,
      /^07-12 .*still needs approval/,
      /^07-13 .*expired without approval/,
    ].map((pattern) => expect.stringMatching(pattern)),
  );
  expect(site.listRuns().filter(({ reason }) => reason?.includes('end of its window'))).toMatchObject([
    { cluster: 'prod', state: 'succeeded' },
  ]);
});
