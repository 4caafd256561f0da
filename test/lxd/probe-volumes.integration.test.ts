/** How the probe finds the volumes that are on another member than their instance, and looks into its own. */
import { expect, onTestFinished, test } from 'vitest';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import { createOnlineMember } from '../support/member/member-root.ts';
import { probe, readShellConstant } from '../support/member/probe.ts';

const POOLS = 'proc/4242/root/var/snap/lxd/common/lxd/storage-pools';

/** Probes m1. An instance is `MEMBER, PROJECT, NAME, TYPE`, and a volume has its pool before those. */
function readVolumes(instances: string, volumes: string, files: readonly string[] = []) {
  const database = openDatabase(':memory:').exec(`
CREATE TABLE nodes (id, name);
CREATE TABLE projects (id, name);
CREATE TABLE instances (id INTEGER PRIMARY KEY, node_id, project_id, name, type);
CREATE TABLE instances_config (instance_id, key, value);
CREATE TABLE operations (id, uuid, node_id, type, project_id);
CREATE TABLE storage_pools (id, name, driver, state);
CREATE TABLE storage_volumes (id INTEGER PRIMARY KEY, storage_pool_id, node_id, project_id, name, type);
INSERT INTO nodes VALUES (1, 'm1'), (2, 'm2');
INSERT INTO projects VALUES (1, 'default'), (2, 'shop');
INSERT INTO storage_pools VALUES (1, 'local', 'dir', 1), (2, 'tank', 'zfs', 1), (3, 'remote', 'ceph', 1);
INSERT INTO instances (node_id, project_id, name, type) VALUES ${instances};
INSERT INTO storage_volumes (storage_pool_id, node_id, project_id, name, type) VALUES ${volumes}`);
  const statement = database.prepare(readShellConstant('RECORDS_SQL'));
  const result = { columns: statement.columns().map(({ name }) => name), rows: statement.raw().all() };
  const root = createOnlineMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
  onTestFinished(() => root.dispose());
  root.answer('curl.records', JSON.stringify({ metadata: { Results: [result] } }));
  for (const file of files) root.put(`${POOLS}/${file}`, 'x');
  return probe(root).records.flatMap(({ member, splitVolumes }) => splitVolumes.map((one) => ({ member, ...one })));
}

const WEB = "(2, 1, 'web', 0)";
const TWO_VOLUMES = "(1, 1, 1, 'web', 0), (1, 2, 1, 'web', 0)";

test.for([
  ['on its own member', "(1, 2, 1, 'web', 0)"],
  ['with a namesake in another project', "(1, 2, 1, 'web', 0), (1, 1, 2, 'web', 0)"],
  ['with a custom volume of its name', "(1, 2, 1, 'web', 0), (1, 1, 1, 'web', 2)"],
  ['on Ceph, with an old local volume', "(3, NULL, 1, 'web', 0), (1, 1, 1, 'web', 0)"],
  ['on Ceph, with a row for each member', "(3, 1, 1, 'web', 0), (3, 2, 1, 'web', 0)"],
  ['with an old volume in another pool', "(2, 2, 1, 'web', 0), (1, 1, 1, 'web', 0)"],
])('an instance %s has no split volumes', ([, volumes]) => {
  expect(readVolumes(WEB, volumes)).toEqual([]);
});

test.for([
  ['a root file system', ['local/containers/web/rootfs/init'], true],
  ['only metadata', ['local/containers/web/backup.yaml'], false],
  ['no directory', ['local/containers/other/rootfs/init'], false],
  ['an unmounted pool', ['local/.keep'], undefined],
] as const)("reads only the member's own volume, which has %s", ([, files, hasData]) => {
  const volumes = readVolumes(WEB, TWO_VOLUMES, files);
  expect(volumes.map((one) => [one.member, one.id, one.hasData])).toEqual([
    ['m1', 1, hasData],
    ['m2', 2, undefined],
  ]);
});

test('reads the disk of a virtual machine in another project', () => {
  expect(readVolumes("(2, 2, 'db', 1)", "(1, 1, 2, 'db', 3)", ['local/virtual-machines/shop_db/root.img'])).toEqual([
    { member: 'm1', id: 1, name: 'shop_db', isVm: true, pool: 'local', driver: 'dir', hasData: true },
  ]);
});

test('does not take the mount point of a ZFS volume for its content', () => {
  const [volume] = readVolumes(WEB, "(2, 1, 1, 'web', 0)", ['tank/containers/other/file']);
  expect(volume).toEqual({ member: 'm1', id: 1, name: 'web', isVm: false, pool: 'tank', driver: 'zfs' });
});
