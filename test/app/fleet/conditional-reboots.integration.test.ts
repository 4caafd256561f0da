/** `reboot --needed` decides at each host's turn, and a site's own checks surround each reboot. */
import { describe, expect, test } from 'vitest';
import { killDaemon } from '../../../src/simulator/model/advance.ts';
import { REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import { installSiteCheck } from '../../simulator/model-site-checks.ts';
import { startHosts } from './host-updates.ts';

describe('reboot --needed', () => {
  test('is refused while no host is due', async () => {
    const hosts = await startHosts([]);
    expect((await hosts.request('reboot prod --needed')).text).toContain('No reboot is needed');
    expect(await hosts.readState()).toBeUndefined();
  });

  test('can be scheduled before any host is due, and reboots those that are due by then', async () => {
    const hosts = await startHosts([]);
    const card = await hosts.request('reboot prod --needed --at "in 20m"');
    await hosts.approve(1);
    hosts.requireReboot('m3');
    hosts.getPackages('m1').outdatedServices = ['ssh'];
    await hosts.team.watch(30);
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listHosts('reboot-requested')).toEqual(['m1', 'm3']);
    expect(hosts.listHosts('instances-stopped')).toEqual(['m1', 'm3']);
    expect(card.text).toMatch(/2 (?:hosts|members)/);
  });

  test('changes nothing if its only host has been rebooted by hand meanwhile', async () => {
    const hosts = await startHosts([]);
    hosts.requireReboot('m2');
    await hosts.request('reboot prod --needed --at "in 20m"');
    await hosts.approve(1);
    hosts.site.world.disk(hosts.site.member('m2')).remove(REBOOT_REQUIRED_FILE);
    await hosts.team.watch(30);
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listHosts('instances-stopped')).toEqual([]);
  });
});

describe('site checks', () => {
  async function startWithChecks() {
    const hosts = await startHosts([]);
    const install = (name, behavior = {}) =>
      installSiteCheck(hosts.site.world, hosts.site.member('m2'), name, behavior);
    install('before-stop');
    install('after-start');
    return { ...hosts, install };
  }

  test('are named by the plan, and get the running instances before and after the reboot', async () => {
    const hosts = await startWithChecks();
    const card = await hosts.request('reboot prod m2');
    expect(card.text).toMatch(/before-stop.*after-start/s);
    await hosts.approve();
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listImpacts('m2', '').filter((event) => /^(?:site-check|reboot-requested)/.test(event))).toEqual([
      'site-check before-stop default/web2 default/db2',
      'reboot-requested',
      'site-check after-start default/web2 default/db2',
    ]);
  });

  test('pause the run before an instance stops, quote the output, and are called again by a retry', async () => {
    const hosts = await startWithChecks();
    hosts.install('before-stop', { exitCode: 3, output: 'db2 is still the primary' });
    const card = await hosts.request('reboot prod');
    await hosts.approve();
    expect(await hosts.readState()).toBe('paused');
    expect(card.text).toContain('db2 is still the primary');
    expect(hosts.listHosts('instances-stopped')).toEqual([]);
    expect(hosts.listImpacts('m2', 'site-check before-stop')).toHaveLength(1);
    hosts.install('before-stop');
    await hosts.resume();
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listImpacts('m2', 'site-check before-stop')).toHaveLength(2);
  });

  test('are asked again after a pause before the evacuation, however short', async () => {
    const hosts = await startWithChecks();
    const m3 = hosts.site.member('m3');
    hosts.afterStep('site-check', 'm2', () => killDaemon(hosts.site.world, m3, 'STOP'));
    const card = await hosts.request('reboot prod m2');
    await hosts.approve(0);
    while ((await hosts.readState()) !== 'paused') await hosts.team.wait(10);
    hosts.afterStep('site-check', 'm2', () => undefined);
    killDaemon(hosts.site.world, m3, 'CONT');
    await hosts.team.wait(30);
    hosts.install('before-stop', { exitCode: 3, output: 'db2 is the primary now' });
    await hosts.resume();
    expect(card.text).toContain('db2 is the primary now');
    expect(hosts.listHosts('instances-stopped')).toEqual([]);
    hosts.install('before-stop');
    await hosts.resume();
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listImpacts('m2', 'site-check before-stop')).toHaveLength(3);
  });

  test.for([
    ['during', 0, 1],
    ['during', 600, 2],
    ['after', 0, 1],
    ['after', 600, 2],
  ] as const)('if Lockstep is down %s before-stop for %i s, it has %i calls', async ([when, downS, calls]) => {
    const hosts = await startWithChecks();
    const { failpoints } = hosts.team;
    let isHeld = false;
    failpoints.arm(when === 'during' ? 'after-exec' : 'after-outcome', ({ id }) => {
      if (!id.endsWith('site-check') || isHeld) return undefined;
      isHeld = true;
      return new Promise(() => undefined);
    });
    await hosts.request('reboot prod m2');
    await hosts.approve(1);
    await hosts.team.wait(downS);
    hosts.team.restart();
    await hosts.team.watch(10);
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listImpacts('m2', 'site-check before-stop')).toHaveLength(calls);
  });

  test('that an operator has marked as done are not asked again', async () => {
    const hosts = await startWithChecks();
    hosts.install('before-stop', { exitCode: 3 });
    await hosts.request('reboot prod m2');
    await hosts.approve(1);
    await hosts.resume('done');
    expect(hosts.listHosts('reboot-requested')).toEqual(['m2']);
    expect(hosts.listImpacts('m2', 'site-check before-stop')).toHaveLength(1);
  });

  test('that hang keep the next host from rebooting until the step is marked as done', async () => {
    const hosts = await startWithChecks();
    hosts.install('after-start', { durationS: 3600, output: 'waiting for web2' });
    const card = await hosts.request('reboot prod');
    await hosts.approve(15);
    expect(card.text).toMatch(/time limit.*waiting for web2/s);
    expect(hosts.listHosts('reboot-requested')).toEqual(['m2']);
    await hosts.resume('done');
    expect(hosts.listHosts('reboot-requested')).toEqual(['m1', 'm2', 'm3']);
    expect(hosts.listImpacts('m2', 'site-check after-start')).toHaveLength(1);
  });

  test('refuse the plan if others can write to one', async () => {
    const hosts = await startWithChecks();
    hosts.install('after-start', { state: 'unprotected' });
    expect((await hosts.request('reboot prod')).text).toMatch(/Cannot reboot.*after-start/s);
  });

  test('keep a scheduled run from starting if one was added after the approval', async () => {
    const hosts = await startHosts([]);
    await hosts.request('reboot prod --at "in 10m"');
    await hosts.approve(1);
    installSiteCheck(hosts.site.world, hosts.site.member('m2'), 'before-stop');
    await hosts.team.watch(15);
    expect(await hosts.readState()).toBe('stale');
    expect(hosts.listHosts('site-check')).toEqual([]);
  });
});
