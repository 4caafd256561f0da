/** `update-hosts` on the simulator's model, from the request to the result. */
import { expect, test } from 'vitest';
import { offerPackages } from '../../../src/simulator/model/packages.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { startHosts } from './host-updates.ts';

test('one approval updates all hosts, and reboots only those on which that is due', async () => {
  const hosts = await startHosts([...UPDATES.withoutReboot, ...UPDATES.leftOut]);
  offerPackages(hosts.site.member('m1'), UPDATES.library);
  offerPackages(hosts.site.member('m2'), UPDATES.kernel);
  const card = await hosts.request('update-hosts prod --security');
  expect(card.text).toMatch(/Expected to reboot: m\d and m\d\..*Left out: ceph-common/s);
  expect(hosts.listHosts('apt-started')).toEqual([]);

  await hosts.approve();
  expect(await hosts.readState()).toBe('succeeded');
  expect(hosts.listImpacts('m3', 'apt-started')).toEqual(['apt-started curl sudo']);
  expect(hosts.listHosts('reboot-requested')).toEqual(['m1', 'm2']);
  expect(hosts.listHosts('instances-stopped')).toEqual(['m1', 'm2']);
  expect(hosts.getPackages('m1').outdatedServices).toEqual([]);
  expect(hosts.getPackages('m2').runningKernel).toBe('6.8.0-83-generic');
  expect(hosts.listStaging()).toEqual([]);
  expect(card.text).toMatch(/m3: 2 packages installed, no reboot was due.*sudoers\.dpkg-dist.*pending: ceph-common/);
});
