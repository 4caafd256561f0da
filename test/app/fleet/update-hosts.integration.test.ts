/** `update-hosts` on the simulator's model, from the request to the result. */
import { describe, expect, test } from 'vitest';
import { STEP_GROUPS } from '../../../src/domain/plan/step-groups.ts';
import { listUnfinished, offerPackages } from '../../../src/simulator/model/packages.ts';
import { powerOn } from '../../../src/simulator/model/reboot.ts';
import type { AptFault } from '../../../src/simulator/model/types.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { installSiteCheck } from '../../simulator/model-site-checks.ts';
import { changeStagedPackages } from '../../simulator/model-updates.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { startHosts } from './host-updates.ts';

const HOUR_MS = 3_600_000;

test('one approval updates all hosts, and reboots only those on which that is due', async () => {
  const hosts = await startHosts([...UPDATES.withoutReboot, ...UPDATES.leftOut]);
  offerPackages(hosts.site.member('m1'), UPDATES.library);
  offerPackages(hosts.site.member('m2'), UPDATES.kernel);
  const card = await hosts.request('update-hosts prod --security');
  expect(card.text).toMatch(/Only m1 and m2 may reboot\..*left out on all 3 hosts: ceph-common/s);
  expect(hosts.listHosts('apt-started')).toEqual([]);

  await hosts.approve();
  expect(await hosts.readState()).toBe('succeeded');
  expect(hosts.listImpacts('m3', 'apt-started')).toEqual(['apt-started curl sudo']);
  expect(hosts.listHosts('reboot-requested')).toEqual(['m1', 'm2']);
  expect(hosts.listHosts('instances-stopped')).toEqual(['m1', 'm2']);
  expect(hosts.getPackages('m1').outdatedServices).toEqual([]);
  expect(hosts.getPackages('m2').runningKernel).toBe('6.8.0-83-generic');
  expect(hosts.listStaging()).toEqual([]);
  expect(card.text).toMatch(
    /m3: 2 packages installed, no reboot was due.*sudoers\.dpkg-dist.*left out on all 3 hosts: ceph-common.*Still pending.*qemu/s,
  );
  expect(card.text).toMatch(
    /m1 rebooted for replaced files that systemd-networkd had loaded\. m2 rebooted for kernel 6\.8\.0-83/,
  );
});

test('updates that need no reboot stop no instance, and call no site check', async () => {
  const hosts = await startHosts(UPDATES.withoutReboot);
  installSiteCheck(hosts.site.world, hosts.site.member('m2'), 'before-stop');
  const card = await hosts.request('update-hosts prod');
  expect(card.text).toContain('No host reboots');
  await hosts.approve();
  expect(await hosts.readState()).toBe('succeeded');
  expect(hosts.listHosts('apt-started')).toEqual(['m1', 'm2', 'm3']);
  expect(['instances-stopped', 'reboot-requested', 'site-check'].flatMap(hosts.listHosts)).toEqual([]);
  expect(card.text).toMatch(/none rebooted.*Nothing is pending/s);
});

describe('a host that becomes due only after the run has begun', () => {
  test('stays up if the card has announced no reboot, and the result offers one', async () => {
    const hosts = await startHosts(UPDATES.withoutReboot);
    const card = await hosts.request('update-hosts prod');
    hosts.afterStep('install-updates', 'm2', () => hosts.requireReboot('m1'));
    await hosts.approve();
    expect(await hosts.readState()).toBe('succeeded');
    expect(['instances-stopped', 'reboot-requested'].flatMap(hosts.listHosts)).toEqual([]);
    expect(card.text).toMatch(/A reboot is still due on m1, for \/var\/run\/reboot-required.*reboot prod --needed/s);
    expect(card.text).not.toContain('Nothing is pending');
  });

  test('is rebooted by a scheduled run, whose card has said so', async () => {
    const hosts = await startHosts(UPDATES.withoutReboot);
    const card = await hosts.request('update-hosts prod --at "in 10m"');
    expect(card.text).toContain('a host reboots if one is due at its turn');
    hosts.afterStep('install-updates', 'm2', () => hosts.requireReboot('m1'));
    await hosts.approve(25);
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listHosts('reboot-requested')).toEqual(['m1']);
  });
});

test('a security update that one host holds is named in the plan, the result and the report', async () => {
  const hosts = await startHosts(UPDATES.withoutReboot);
  hosts.getPackages('m1').installed.sudo.isHeld = true;
  const named = /Security updates left out on m1: sudo \(on hold/;
  const card = await hosts.request('update-hosts prod --security');
  expect(card.text).toMatch(named);
  await hosts.approve();
  expect(await hosts.readState()).toBe('succeeded');
  expect(card.text).toMatch(named);
  expect(card.text).not.toContain('Nothing is pending');
  expect((await hosts.request('update-hosts prod --security')).text).toMatch(named);
});

test('a mirror that has moved on, and packages that were updated or held meanwhile, fail nothing', async () => {
  const hosts = await startHosts(UPDATES.withoutReboot);
  const card = await hosts.request('update-hosts prod m2');
  const { installed } = hosts.getPackages('m2');
  offerPackages(hosts.site.member('m2'), [{ name: 'curl', version: '8.5.0-9', isSecurity: true }]);
  installed.sudo.version = '1.9.16-1';
  installed.tzdata.isHeld = true;
  await hosts.approve();
  expect(await hosts.readState()).toBe('succeeded');
  expect([installed.curl.version, installed.sudo.version]).toEqual(['8.5.0-3', '1.9.16-1']);
  expect(card.text).toMatch(
    /1 package installed.*up to date on m2: sudo.*not installed: tzdata.*on m2: curl \(not in the approved plan.*pending on m2: tzdata/s,
  );
});

test('a dry run shows the plan, and neither stages a file nor leaves a run', async () => {
  const hosts = await startHosts(UPDATES.kernel);
  const card = await hosts.request('update-hosts prod --dry-run');
  expect(card.text).toMatch(/dry run.*kernel 6\.8\.0-83-generic/s);
  expect(hosts.listStaging()).toEqual([]);
  expect(await hosts.readState()).toBeUndefined();
});

test('a scheduled run keeps its files until it starts, and installs the approved versions', async () => {
  const hosts = await startHosts(UPDATES.library);
  await hosts.request('update-hosts prod --at "in 2d"');
  await hosts.approve(1);
  offerPackages(hosts.site.member('m2'), [{ ...UPDATES.library[0], version: '3.0.13-7' }]);
  hosts.team.skip(46 * HOUR_MS);
  await hosts.team.watch(35);
  expect(hosts.listStaging()).toEqual(['m1', 'm2', 'm3']);
  expect(hosts.listHosts('apt-started')).toEqual([]);
  hosts.team.skip(HOUR_MS);
  await hosts.team.watch(35);
  expect(await hosts.readState()).toBe('succeeded');
  expect(hosts.getPackages('m2').installed.libssl3t64.version).toBe('3.0.13-2');
});

test('a rejected plan loses its staged files', async () => {
  const hosts = await startHosts(UPDATES.library);
  const card = await hosts.request('update-hosts prod');
  expect(hosts.listStaging()).toEqual(['m1', 'm2', 'm3']);
  await hosts.team.press('Ben', card, 'Reject');
  await hosts.team.watch(31);
  expect(hosts.listStaging()).toEqual([]);
  expect(hosts.listHosts('apt-started')).toEqual([]);
});

describe('a request is refused', () => {
  test('if there is nothing to install', async () => {
    const hosts = await startHosts(UPDATES.leftOut);
    expect((await hosts.request('update-hosts prod')).text).toMatch(
      /no updates that update-hosts can install.*: ceph-common/s,
    );
    expect(await hosts.readState()).toBeUndefined();
  });

  test('with each left-out package named once', async () => {
    const hosts = await startHosts(UPDATES.leftOut);
    const { summary } = await hosts.request('update-hosts prod');
    expect(summary.match(/qemu-block-extra.{0,8}/g)).toEqual(['qemu-block-extra (needs ']);
  });

  test("with each member's reason", async () => {
    const hosts = await startHosts(UPDATES.library);
    for (const name of ['m1', 'm2']) hosts.site.member(name).faults.store = 'refuses';
    hosts.getPackages('m3').system = 'rocky';
    expect((await hosts.request('update-hosts prod')).text).toMatch(
      /m1 could not fetch.*same applies to m2.*m3.*rocky/s,
    );
  });

  test('for another system, and the other hosts lose their staged files', async () => {
    const hosts = await startHosts(UPDATES.library);
    hosts.getPackages('m3').system = 'rocky';
    expect((await hosts.request('update-hosts prod')).text).toMatch(/Cannot update.*m3.*rocky/s);
    expect(await hosts.readState()).toBeUndefined();
    await hosts.team.watch(31);
    expect(hosts.listStaging()).toEqual([]);
  });

  test('before any download if a member does not allow the step group packages', async () => {
    const hosts = await startHosts(UPDATES.library, { ssh: aCluster({ access: 'restricted' }).ssh });
    for (const name of hosts.site.names) hosts.site.stepGroups[name] = STEP_GROUPS;
    hosts.site.stepGroups.m2 = STEP_GROUPS.filter((group) => group !== 'packages');
    expect((await hosts.request('update-hosts prod')).text).toMatch(/Cannot update.*m2.*packages/s);
    expect(hosts.listStaging()).toEqual([]);
  });
});

describe('a failure on the first host', () => {
  async function pauseWith(fault: AptFault) {
    const hosts = await startHosts([...UPDATES.withoutReboot, ...UPDATES.kernel]);
    if (fault === 'no-zfs') hosts.site.sql("UPDATE storage_pools SET driver = 'zfs'");
    hosts.site.member('m2').faults.nextApt = fault;
    const card = await hosts.request('update-hosts prod');
    await hosts.approve(20);
    expect(await hosts.readState()).toBe('paused');
    expect(hosts.listHosts('apt-started')).toEqual(fault === 'locked' ? [] : ['m2']);
    expect(hosts.listHosts('instances-stopped')).toEqual([]);
    return { ...hosts, card };
  }

  test.for<[AptFault, RegExp]>([
    ['locked', /holds dpkg's lock.*process 4711/s],
    ['boot-full', /No space left on device/],
    ['dkms', /Bad return status for module build/],
  ])('with %s quotes apt, and a retry finishes all hosts', async ([fault, error]) => {
    const hosts = await pauseWith(fault);
    expect(hosts.card.text).toMatch(error);
    await hosts.resume();
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.card.text).toMatch(/m1, m2 and m3: 5 packages installed, rebooted/);
  });

  test.for<[AptFault, RegExp]>([
    ['no-initrd', /missing or empty initrd/],
    ['no-zfs', /ZFS module/],
  ])('with %s keeps it from rebooting until the kernel is repaired', async ([fault, hazard]) => {
    const hosts = await pauseWith(fault);
    expect(hosts.card.text).toMatch(hazard);
    Object.assign(hosts.getPackages('m2').kernels.at(-1), { hasInitrd: true, hasZfs: true });
    await hosts.resume();
    expect(await hosts.readState()).toBe('succeeded');
  });

  test('is still named after an abort, which removes the staged files', async () => {
    const hosts = await pauseWith('dkms');
    await hosts.team.type('Ada', 'abort');
    await hosts.team.watch(31);
    expect(await hosts.readState()).toBe('aborted');
    expect(hosts.card.text).toMatch(/Do not reboot m2 .* partly installed/);
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);
    expect(hosts.listStaging()).toEqual([]);
    expect((await hosts.request('update-hosts prod')).text).toMatch(/Cannot update.*linux-image/s);
  });
});

describe('a changed staged file', () => {
  const damage = ({ site }): void => changeStagedPackages(site.world.disk(site.member('m3')));

  test('is found before any host changes, and a new request works', async () => {
    const hosts = await startHosts(UPDATES.withoutReboot);
    const card = await hosts.request('update-hosts prod');
    damage(hosts);
    await hosts.approve();
    expect(card.text).toMatch(/approved hash.*update-hosts/s);
    expect(hosts.listHosts('apt-started')).toEqual([]);
    await hosts.request('update-hosts prod');
    await hosts.approve();
    expect(await hosts.readState()).toBe('succeeded');
  });

  test('is found again before its installation', async () => {
    const hosts = await startHosts(UPDATES.withoutReboot);
    const card = await hosts.request('update-hosts prod');
    hosts.afterStep('install-updates', 'm2', () => damage(hosts));
    await hosts.approve();
    expect(await hosts.readState()).toBe('paused');
    expect(card.text).toMatch(/paused on m3.*approved hash.*m2 +updated/s);
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);
  });
});

test('a host that loses power during dpkg pauses the run, and a retry finishes its packages', async () => {
  const hosts = await startHosts(UPDATES.withoutReboot);
  const card = await hosts.request('update-hosts prod');
  await hosts.approveUntilInstalling('m2');
  hosts.site.cutPower(['m2']);
  await hosts.team.watch(2);
  powerOn(hosts.site.world, hosts.site.member('m2'));
  await hosts.team.watch(5);
  expect(await hosts.readState()).toBe('paused');
  expect(card.text).toContain('apt ended without a result');
  expect(hosts.listHosts('apt-started')).toEqual(['m2']);
  await hosts.resume();
  expect(await hosts.readState()).toBe('succeeded');
  expect(listUnfinished(hosts.getPackages('m2'))).toEqual([]);
});

test('a restart of Lockstep during dpkg repeats no installation', async () => {
  const hosts = await startHosts(UPDATES.library);
  const card = await hosts.request('update-hosts prod');
  await hosts.approveUntilInstalling('m2');
  hosts.team.restart();
  await hosts.team.watch(15);
  expect(await hosts.readState()).toBe('succeeded');
  expect(hosts.listImpacts('m2', 'apt-started')).toHaveLength(1);
  expect(card.text).toMatch(/m1, m2 and m3: 1 package installed, rebooted/);
});

test('a maintenance window that closes ends the run before the next host', async () => {
  const changeWindow = { days: ['mon'], from: '04:00', to: '05:00', timezone: 'UTC' };
  const hosts = await startHosts(UPDATES.withoutReboot, { changeWindow });
  const card = await hosts.request('update-hosts prod');
  hosts.afterStep('install-updates', 'm2', () => (changeWindow.to = '04:01'));
  await hosts.approve();
  expect(hosts.team.store.listRuns({}).map(({ state }) => state)).toEqual(['awaiting-approval', 'succeeded']);
  expect(card.text).toContain('2 left for the next window');
  expect(hosts.listHosts('apt-started')).toEqual(['m2']);
});
