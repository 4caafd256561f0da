/** Commands about an instance that has volumes on two members. */
import { expect } from 'vitest';
import type { CommandCase, Session } from './session.ts';

const NAME = 'shop_db';
const VOLUME = { name: NAME, pool: 'local', folder: 'containers', isDirectory: true } as const;

async function readVolumeId(s: Session): Promise<number> {
  return Number(await s.select("SELECT MIN(id) FROM storage_volumes WHERE name='db'"));
}

async function addVolume(s: Session, id: number, node: number): Promise<void> {
  await s.sql(`INSERT INTO storage_volumes (id, name, storage_pool_id, node_id, type, description, project_id)
    SELECT ${id}, name, storage_pool_id, ${node}, type, '', project_id FROM storage_volumes WHERE name='db'`);
}

async function findPool(s: Session, member: string): Promise<string> {
  return `/proc/${await s.readPid(member)}/root${s.pkg.dataDir}/storage-pools/local`;
}

/** Creates a container on m1 with a marker, and a second volume on m2. Returns both as the commands take them. */
async function createTwoVolumes(s: Session) {
  await s.client('project create shop -c features.images=false -c features.profiles=false');
  await s.client('init busybox db --project shop --target m1');
  await s.lab.must('m1', `echo kept | ${s.pkg.client} file push - db/marker --project shop`);
  const id = await readVolumeId(s);
  await addVolume(s, 900, 2);
  await s.sql("UPDATE instances SET node_id=2 WHERE name='db'");
  return { good: { ...VOLUME, id, member: 'm1' }, partial: { ...VOLUME, id: 900, member: 'm2' } };
}

async function keepOtherDisk(s: Session): Promise<void> {
  const { good, partial } = await createTwoVolumes(s);
  const pool = await findPool(s, 'm2');
  await s.lab.must('m2', `mkdir -p ${pool}/containers/${NAME}/rootfs && touch ${pool}/containers/${NAME}/rootfs/half`);
  expect(await s.paste('m1', { of: 'show-disk', ...good })).toContain('rootfs/marker');

  const adoption = { of: 'adopt-disk', ...good } as const;
  const removal = { of: 'set-disk-aside', ...partial, keptId: good.id, recordedOn: 'm2', isEmpty: false } as const;
  const otherChoice = { ...removal, ...good, keptId: partial.id };
  expect(await s.pasteRefused('m1', adoption)).toContain('the volumes have changed');
  expect(await s.pasteRefused('m1', removal)).toContain('this is not m2');
  expect(await s.pasteRefused('m2', { ...removal, isEmpty: true })).toContain('this copy is not empty');
  expect(await s.pasteRefused('m2', { ...removal, recordedOn: 'm3' })).toContain('is not recorded on m3');

  expect(await s.paste('m2', removal)).toContain(`Kept in ${s.pkg.dataDir}/storage-pools/local/set-aside-900`);
  expect(await s.succeeds('m2', `test -e ${pool}/set-aside-900/containers/rootfs/half`)).toBe(true);
  expect(await s.pasteRefused('m1', otherChoice)).toContain('the volumes have changed');
  await s.paste('m1', adoption);
  await s.client('start db --project shop');
  expect(await s.client('exec db --project shop cat /marker')).toBe('kept');
  expect(await s.pasteRefused('m1', { ...otherChoice, recordedOn: 'm1' })).toContain('db runs here');
  await s.client('stop -f db --project shop');
  await s.client('move -q db --project shop --target m2');
}

/** The container is on m2. The lines for ZFS and LVM touch no volume, so they also run on a directory. */
async function dropOtherVolumes(s: Session): Promise<void> {
  const keptId = await readVolumeId(s);
  const removal = { of: 'set-disk-aside', ...VOLUME, member: 'm3', keptId } as const;
  const directory = `${await findPool(s, 'm3')}/containers/${NAME}`;
  await addVolume(s, 1000, 3);
  await s.lab.must('m3', `mkdir ${directory}`);
  await s.paste('m3', { ...removal, id: 1000, recordedOn: 'm2', isEmpty: true });
  expect(await s.succeeds('m3', `test -e ${directory}`)).toBe(false);

  await addVolume(s, 1001, 3);
  await s.sql("UPDATE instances SET node_id=3 WHERE name='db'");
  await s.paste('m3', { ...removal, id: 1001, recordedOn: 'm3', isEmpty: false, isDirectory: false });
  await s.paste('m2', { of: 'adopt-disk', ...VOLUME, id: keptId, member: 'm2', isDirectory: false });
  expect(await s.client('file pull db/marker - --project shop')).toBe('kept');
}

export const DISK_CASES: readonly CommandCase[] = [
  {
    name: 'disks: the record goes to the member with the complete disk, and the other is kept',
    variants: [
      'show-disk',
      'set-disk-aside',
      'set-disk-aside+isDirectory',
      'set-disk-aside+isDirectory+isEmpty',
      'adopt-disk',
      'adopt-disk+isDirectory',
    ],
    needsReset: true,
    async run(s) {
      await keepOtherDisk(s);
      await dropOtherVolumes(s);
    },
  },
];
