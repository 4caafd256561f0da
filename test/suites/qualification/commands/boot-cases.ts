/** Commands that repair a host's next boot. */
import { expect } from 'vitest';
import {
  failKernelInstallation,
  INITRD,
  KERNEL,
  KERNEL_PACKAGE,
  offerKernel,
  removeKernel,
} from '../../../support/lab/kernel.ts';
import type { CommandCase, Session } from './session.ts';

async function expectRepaired({ lab }: Session): Promise<void> {
  expect(await lab.must('m2', `dpkg --audit; cat /boot/vmlinuz-${KERNEL} ${INITRD}`)).toBe('kernel\ninitrd');
}

async function repairKernel(s: Session): Promise<void> {
  const pid = await s.readPid('m2');
  await failKernelInstallation(s.lab, 'm2');
  await s.paste('m2', { of: 'configure-pending' });
  await expectRepaired(s);

  await s.lab.must('m2', `rm ${INITRD}`);
  await s.paste('m2', { of: 'reconfigure-kernel', kernel: KERNEL });
  await expectRepaired(s);

  // This is the state after a power loss while dpkg was unpacking.
  await offerKernel(s.lab, 'm2');
  const interrupt = `/^Package: ${KERNEL_PACKAGE}$/,/^$/ s/^Status: .*/Status: install reinstreq half-installed/`;
  await s.lab.must('m2', `sed -i '${interrupt}' /var/lib/dpkg/status && rm /boot/vmlinuz-${KERNEL} ${INITRD}`);
  await s.paste('m2', { of: 'reinstall-packages', packages: [KERNEL_PACKAGE] });
  await expectRepaired(s);

  await removeKernel(s.lab, 'm2');
  expect(await s.readPid('m2')).toBe(pid);
}

const REPOSITORY = '/var/tmp/way-back';
const SOURCE_LIST = '/etc/apt/sources.list.d/way-back.list';
const OFFER_PACKAGES = `
  mkdir -p ${REPOSITORY}/build/DEBIAN && cd ${REPOSITORY} && chmod 755 build/DEBIAN && : >Packages
  for each in lab-tool_1 lab-tool_2 lab-extra_1; do
    printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: lab <lab@example.com>\\nDescription: dummy\\n' \${each%_*} \${each#*_} >build/DEBIAN/control
    mkdir -p build/usr/share/lab-way-back && rm -f build/usr/share/lab-way-back/* && : >build/usr/share/lab-way-back/$each
    dpkg-deb --build build $each.deb
    { dpkg-deb -f $each.deb; echo Filename: ./$each.deb; stat -c 'Size: %s' $each.deb; sha256sum $each.deb | sed 's/^/SHA256: /; s/  .*//'; echo; } >>Packages
  done
  echo 'deb [trusted=yes] file:${REPOSITORY} ./' >${SOURCE_LIST}`;

async function goBack(s: Session): Promise<void> {
  const listInstalled = () => s.lab.must('m2', "dpkg -l lab-tool lab-extra | awk '/^.i/ { print $1, $2, $3 }'");
  const versions = [{ name: 'lab-tool', version: '1' }];
  await s.lab.must('m2', `${OFFER_PACKAGES} && dpkg -i lab-tool_2.deb lab-extra_1.deb`);
  await s.paste('m2', { of: 'downgrade-packages', versions, added: ['lab-extra'] }, ['y']);
  expect(await listInstalled()).toBe('ii lab-tool 1');
  await s.lab.must('m2', `dpkg -i ${REPOSITORY}/lab-tool_2.deb`);
  await s.paste('m2', { of: 'downgrade-packages', versions });
  await s.paste('m2', { of: 'hold-packages', packages: ['lab-tool'] });
  expect(await listInstalled()).toBe('hi lab-tool 1');

  await failKernelInstallation(s.lab, 'm2');
  await s.lab.must('m2', 'dpkg --configure -a');
  await s.paste('m2', { of: 'require-kernel', kernel: KERNEL });
  await s.paste('m2', { of: 'remove-kernel', kernel: KERNEL, mayBeRunning: true }, ['y']);
  expect(await s.succeeds('m2', `test -e /boot/vmlinuz-${KERNEL}`)).toBe(false);

  await removeKernel(s.lab, 'm2');
  await s.lab.must('m2', `dpkg --force-hold --purge lab-tool && rm -r ${SOURCE_LIST} ${REPOSITORY}`);
  await s.reboot('m2', { of: 'reboot-host' });
  await s.expectRunning('m2');
}

export const BOOT_CASES: readonly CommandCase[] = [
  {
    name: 'an unfinished kernel is repaired',
    variants: ['configure-pending', 'reconfigure-kernel', 'reinstall-packages'],
    run: repairKernel,
  },
  {
    name: 'a host goes back to its earlier packages and kernel',
    variants: [
      'downgrade-packages',
      'downgrade-packages+added',
      'hold-packages',
      'require-kernel',
      'remove-kernel+mayBeRunning',
      'reboot-host',
    ],
    needsReset: true,
    run: goBack,
  },
];
