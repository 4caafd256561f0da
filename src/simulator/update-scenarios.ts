/** The scenarios in which the hosts' mirror offers updates. */
import { offerPackages } from './model/packages.ts';
import type { AptFault, PackageOffer } from './model/types.ts';
import type { Scenario, ScenarioActions } from './scenario-actions.ts';

/** The updates by what they mean for a run. */
export const UPDATES = {
  withoutReboot: [
    { name: 'curl', version: '8.5.0-3', isSecurity: true },
    { name: 'sudo', version: '1.9.15-4', isSecurity: true, changedFile: 'etc/sudoers' },
    { name: 'tzdata', version: '2026b-1', isSecurity: false },
  ],
  library: [{ name: 'libssl3t64', version: '3.0.13-2', isSecurity: true, source: 'openssl' }],
  openssh: [{ name: 'openssh-server', version: '9.6p1-4', isSecurity: true, source: 'openssh' }],
  kernel: [
    { name: 'linux-image-generic', version: '6.8.0-83', isSecurity: true, needs: 'linux-image-6.8.0-83-generic' },
    { name: 'linux-image-6.8.0-83-generic', version: '6.8.0-83', isSecurity: true },
  ],
  leftOut: [
    { name: 'ceph-common', version: '19.2.3-1', isSecurity: true, source: 'ceph' },
    { name: 'qemu-block-extra', version: '8.2.2-2', isSecurity: false, needs: 'ceph-common' },
  ],
} as const satisfies Record<string, readonly PackageOffer[]>;

function offerUpdates(actions: ScenarioActions): void {
  for (const name of actions.names) offerPackages(actions.member(name), [...UPDATES.withoutReboot, ...UPDATES.leftOut]);
  offerPackages(actions.member('m1'), UPDATES.library);
  offerPackages(actions.member('m2'), UPDATES.kernel);
}

function withFault(fault: AptFault): Scenario['play'] {
  return (actions) => {
    offerUpdates(actions);
    actions.member('m2').faults.nextApt = fault;
  };
}

export const UPDATE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'updates-pending',
    summary: 'a healthy cluster whose hosts have pending updates; those of m1 and m2 need a reboot',
    play: offerUpdates,
  },
  {
    name: 'urgent-fix',
    summary: 'like updates-pending, and all hosts also have a fix of OpenSSH, for which a restart is enough',
    play(actions) {
      offerUpdates(actions);
      for (const name of actions.names) offerPackages(actions.member(name), UPDATES.openssh);
    },
  },
  {
    name: 'update-locked',
    summary: "like updates-pending, and another program holds dpkg's lock on m2 during the first attempt",
    play: withFault('locked'),
  },
  {
    name: 'update-fails',
    summary: 'like updates-pending, and the first DKMS build for the new kernel of m2 fails',
    play: withFault('dkms'),
  },
  {
    name: 'update-fills-boot',
    summary: 'like updates-pending, and /boot on m2 is full during the first attempt',
    play: withFault('boot-full'),
  },
  {
    name: 'update-lacks-initrd',
    summary: 'like updates-pending, and the new kernel of m2 gets no initrd',
    play: withFault('no-initrd'),
  },
];
