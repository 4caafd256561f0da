/**
 * Lockstep on Debian's LXD with Ceph, AppArmor and a virtual machine.
 *
 * @covers commands/evacuate.ts commands/reboot.ts src/domain/maintenance src/procedures/evacuate src/procedures/reboot
 */
import { test } from 'vitest';
import { ProductionCluster } from './cluster.ts';

const cluster = new ProductionCluster('lxd');

test('evacuate and restore move the virtual machine live, and the container with its volume', async () => {
  await cluster.start();
  await cluster.evacuateAndRestore();
});
