/**
 * The lab has no Ceph. Its shared pool exists only in the database, which is all that the daemon changes when it moves
 * an instance from an offline member. Such an instance cannot start.
 */
import { expect } from 'vitest';
import type { Packaging } from '../../../src/domain/observation/packaging.ts';
import type { Lab } from '../../tools/lab/lab.ts';

/** `rbd unmap` exits with 22 if the volume is not mapped. */
const CEPH_STUB =
  '#!/bin/sh\ncase $* in --version) echo ceph version 18.2.0 ;; *unmap*) exit 22 ;; *) exit 1 ;; esac\n';

/** Records that these instances are on the Ceph pool `shared`, and gives the driver the tools that it looks for. */
export async function recordOnSharedPool(
  lab: Lab,
  pkg: Packaging,
  through: string,
  names: readonly string[],
): Promise<void> {
  // A real snap sees the read-only /usr of its base, so the stubs are overlaid in the daemon's mount namespace.
  const isConfined = pkg.hasSnapd && lab.kind === 'real';
  const directory = isConfined ? `${pkg.commonDir}/stubs` : '/usr/bin';
  const overlay = `nsenter -m -t $(cat ${pkg.commonDir}/lxd.pid) mount -t overlay -o lowerdir=${directory}:/usr/sbin stubs /usr/sbin`;
  const install = `mkdir -p ${directory} && cd ${directory} && tee ceph >rbd && chmod +x ceph rbd && ${isConfined ? overlay : 'true'} &&
    mkdir -p ${pkg.dataDir}/storage-pools/shared && cd ${pkg.dataDir}/storage-pools/shared &&
    mkdir -p containers containers-snapshots virtual-machines virtual-machines-snapshots`;
  for (const { name } of lab.members)
    expect(await lab.exec(name, ['sh', '-c', install], CEPH_STUB)).toMatchObject({ code: 0 });
  const list = `('${names.join("','")}')`;
  await lab.must(
    through,
    `${pkg.admin} sql global "
    INSERT INTO storage_pools (id, name, driver, description, state) VALUES (90, 'shared', 'ceph', '', 1);
    INSERT INTO storage_pools_nodes (storage_pool_id, node_id, state) SELECT 90, id, 1 FROM nodes;
    UPDATE storage_volumes SET storage_pool_id = 90, node_id = NULL WHERE name IN ${list};
    UPDATE instances_devices_config SET value = 'shared' WHERE key = 'pool' AND instance_device_id IN
      (SELECT d.id FROM instances_devices d JOIN instances i ON i.id = d.instance_id
      WHERE d.name = 'root' AND i.name IN ${list})"`,
  );
}
