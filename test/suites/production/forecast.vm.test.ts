/**
 * The cases of `forecast.qualification.test.ts` that need a virtual machine, RBD or OVN. The production tests cover `remove`.
 *
 * @covers src/domain/maintenance src/lxd/member/commands/maintenance-facts.sh src/lxd/parse/maintenance.ts
 */
import { afterEach, expect, test } from 'vitest';
import type { Case } from '../qualification/forecast/cases.ts';
import { checkForecasts } from '../qualification/forecast/oracle.ts';
import { type Lab, startProductionLab } from '../../tools/lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { removeDirectories } from '../../support/lab/cluster.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';

/**
 * A running virtual machine takes minutes, so the cases are chosen and not drawn. Each evacuation has only one, because
 * several overload the guest's single CPU until it misses heartbeats, and the daemon then refuses to move instances to it.
 */
const DAEMONS: readonly { name: string; packaging: 'incus' | 'lxd'; evacuations: Case[][] }[] = [
  {
    name: 'incus-6.0',
    packaging: 'incus',
    evacuations: [
      [
        ['vm'],
        ['vm', 'stopped', 'cloud-init-disk'],
        ['vm', 'stopped', 'agent-disk'],
        ['on-ceph', 'stopped', 'ceph-volume'],
      ],
      [['vm', 'on-ceph']],
      [['stateful-vm']],
      [['stateful-vm', 'on-ceph', 'nic-ovn']],
      [['stateful-vm', 'on-ceph', 'migrate']],
      [['stateful-vm', 'on-ceph', 'stateful-stop']],
      [['stateful-vm', 'group-alone']],
      [['vm', 'stateful-stop']],
      [['vm', 'live-migrate']],
    ],
  },
  {
    name: 'lxd-5.0',
    packaging: 'lxd',
    evacuations: [
      // The container moves first, because LXD kills an `rbd info` that a starting virtual machine slows down.
      [['on-ceph', 'stopped', 'ceph-volume'], ['vm']],
      [['stateful-vm', 'on-ceph', 'migrate']],
      [['stateful-vm']],
      [['vm', 'live-migrate']],
    ],
  },
];

let lab: Lab | undefined;
afterEach(async () => {
  removeDirectories();
  await lab?.down();
});

test.for(DAEMONS)('$name does what Lockstep says', { timeout: 3_600_000 }, async ({ name, packaging, evacuations }) => {
  const pkg = LAB_PACKAGINGS[packaging];
  lab = await startProductionLab(packaging);
  await lab.must('m1', `${pkg.client} delete --force web vm1`);
  // QEMU shares the high CPU weight that the lab gives the daemon, so a network boot would starve the SSH sessions.
  await lab.must('m2', `systemctl set-property ssh.service CPUWeight=$(systemctl show -P CPUWeight ${pkg.service})`);
  const wrong = await checkForecasts(lab, {
    pkg,
    config: await setUpAccess(lab, 'restricted'),
    member: 'm2',
    others: ['m3', 'm1'],
    via: 'm1',
    evacuations,
    fixture: `${name}-vm`,
  });
  expect(wrong).toEqual([]);
});
