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

export const BOOT_CASES: readonly CommandCase[] = [
  {
    name: 'an unfinished kernel is repaired',
    variants: ['configure-pending', 'reconfigure-kernel', 'reinstall-packages'],
    run: repairKernel,
  },
];
