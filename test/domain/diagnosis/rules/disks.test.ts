/** Which of a member's pools are short of space, from the lines that the member sends. */
import { expect, test } from 'vitest';
import { spaceRules } from '../../../../src/domain/diagnosis/rules/disks.ts';
import { listFullPools } from '../../../../src/domain/diagnosis/shared/disk-space.ts';
import { assessPool } from '../../../../src/domain/diagnosis/shared/pool-state.ts';
import { parseLocalPools } from '../../../../src/lxd/parse/pools.ts';
import { createPoolReadings } from '../../../../src/probe/pool-readings.ts';
import { toPoolParts } from '../../../support/member/storage-recordings.ts';

const GIB = 2 ** 30;
const stat = (free: number, total: number, id = 'a1', inodes = '0 0') =>
  `stat ${free * 1024} ${2 ** 20} ${inodes} ${total * 1024} ${id}`;
const api = (used: number, total: number) => `api {"total":${total * GIB},"used":${used * GIB}}`;

/** A key is `DRIVER/NAME`, and for a current member program also its source, device and thin pool. */
function parse(pools: Readonly<Record<string, string | readonly string[]>>) {
  const entries = Object.entries(pools).map(([key, lines]) => {
    const [pool, ...details] = key.split(' ');
    return { pool, name: pool.split('/')[1], details, lines: [lines].flat() };
  });
  const rows = entries.flatMap(({ pool, name, details }) => {
    const widen = (row, more) => (entries.some((one) => one.details.length > 0) ? [...row, ...more] : row);
    const [source = '', device = '', thin = ''] = details;
    return [widen([pool, '', 0, ''], ['', '', '']), widen([name, 'm1', 0, ''], [source, device, thin])];
  });
  const readings = entries.flatMap(({ name, lines }) => lines.map((line) => `${name} ${line}`));
  return parseLocalPools(toPoolParts({ rows, readings }), 'm1', []);
}

const ONLINE = 'zpool ONLINE';

test.for([
  ['a tenth is free', { 'dir/a': stat(10, 100) }, 40, []],
  ['two pools on one file system', { 'dir/b': stat(9, 100), 'dir/a': stat(9, 100) }, 40, ['warning m1/a: a b']],
  [
    'two equal disks',
    { 'dir/a': stat(9, 100), 'dir/b': stat(9, 100, 'b2') },
    40,
    ['warning m1/a: a', 'warning m1/b: b'],
  ],
  ["a pool on the database's file system", { 'dir/a': stat(4, 50, 'db') }, 3, ['warning m1/database: a']],
  ["a full pool on a disk as large as the database's", { 'dir/a': stat(0, 50) }, 45, ['critical m1/a: a']],
  ['the same without an ID', { 'dir/a': stat(0, 50, '') }, 45, ['critical m1/a: a']],
  ['the same on a copy of that disk', { 'dir/a': stat(0, 50, 'db') }, 45, ['critical m1/database: a']],
  ['the database alone', {}, 3, ['warning m1/database: ']],
  ['the database alone, which disk-low reports', {}, 0, []],
  [
    'a loop file on the full disk of the database',
    { 'zfs/a /lxd/disks/a.img a': [api(1, 100), stat(0, 50, 'db').replace('stat', 'disk')] },
    0,
    ['critical m1/database: a'],
  ],
  [
    'a loop file on another disk',
    { 'zfs/a /lxd/disks/a.img a': [api(1, 100), stat(1, 50).replace('stat', 'disk')] },
    40,
    ['warning m1/a.img: a'],
  ],
  [
    'two datasets of a zpool',
    { 'zfs/a - tank/a': [api(95, 100), ONLINE], 'zfs/b - tank/b': [api(55, 60), ONLINE] },
    40,
    ['warning m1/a: a b'],
  ],
  [
    'two zpools with as much free space',
    { 'zfs/a - a': [api(95, 100), ONLINE], 'zfs/b - b': [api(95, 100), ONLINE] },
    40,
    ['warning m1/a: a', 'warning m1/b: b'],
  ],
  ["the daemon's sum for a thin pool", { 'lvm/a': api(101, 100) }, 40, []],
  ['a volume group without a thin pool', { 'lvm/a - a': api(100, 100) }, 40, []],
  ['no inodes', { 'dir/a': stat(50, 100, 'a1', '0 1000') }, 40, ['critical m1/a: a']],
])('%s', ([, pools, databaseFreeGib, expected]) => {
  const disk = { databaseBytes: 1e7, freeBytes: databaseFreeGib * GIB, totalBytes: 50 * GIB, fileSystemId: 'db' };
  const facts = { disk, poolSpace: parse(pools), api: { version: '5.21.7' } };
  const findings = spaceRules({ reached: [{ member: 'm1', facts }] });
  expect(
    findings.map(({ severity, subjects, says }) => {
      const names = [...says.pools, ...(says.loopPools ?? [])];
      return `${severity} ${subjects[0].subject}: ${names.join(' ')}`;
    }),
  ).toEqual(expected);
});

test.for([
  ['snap-lxd', '6.8', 90, 'working', []],
  ['snap-lxd', '6.8', 91, 'unknown', []],
  ['snap-lxd', '6.8', 100, 'unknown', []],
  ['snap-lxd', '6.9', 100, 'working', ['a']],
  ['deb-incus', '6.0.0', 100, 'unknown', []],
  ['deb-incus', '6.0.3', 100, 'working', ['a']],
  ['deb-incus', '6.7', 100, 'unknown', []],
])(
  'a thin pool without a status, of which %s %s reports %d of 100 GiB as used, is %s',
  ([packaging, version, used, kind, full]) => {
    for (const pool of ['lvm/a', 'lvm/a - vg Thin']) {
      const facts = { packaging, disk: null, poolSpace: parse({ [pool]: api(used, 100) }), api: { version } };
      expect([assessPool(facts.poolSpace[0], facts).kind, listFullPools(facts)]).toEqual([kind, full]);
    }
  },
);

function createProbe() {
  const readings = createPoolReadings();
  return (seconds: number, testsLinks: boolean, figures: string | null, isMonitoring = true) => {
    const at = seconds * 1000;
    const wasAsked = readings.isDue('m1', at, { isMonitoring, testsLinks });
    const isSent = figures !== null && (wasAsked || figures.startsWith('zpool'));
    const poolSpace = isSent ? parse({ 'zfs/a': figures }) : undefined;
    const observation = { at, facts: { ready: 'ready', nodes: { source: 'live' }, poolSpace } };
    const [pool] = readings.complete('m1', observation, { wasAsked }).facts.poolSpace ?? [];
    return [wasAsked, pool?.zpoolState ?? (pool?.space ? pool.space.freeBytes / GIB : null)];
  };
}

test('the pools are measured every four minutes, sooner for a user or during their alert, and a failed measurement repeats no old one', () => {
  const probe = createProbe();
  expect(probe(0, false, api(50, 100))).toEqual([true, 50]);
  expect(probe(60, true, api(95, 100))).toEqual([false, 50]);
  expect(probe(240, false, api(95, 100))).toEqual([true, 5]);
  expect(probe(300, false, api(40, 100))).toEqual([false, 5]);
  expect(probe(310, true, api(40, 100))).toEqual([true, 60]);
  expect(probe(600, false, null)).toEqual([true, null]);
  expect(probe(660, true, api(40, 100))).toEqual([false, null]);
  expect(probe(670, true, api(40, 100), false)).toEqual([true, 60]);
});

test('a pool that gave no answer or has failed is measured again by the next probe, and one that is suspended needs no request', () => {
  const probe = createProbe();
  expect(probe(0, false, 'timeout')).toEqual([true, null]);
  expect(probe(1, false, api(50, 100))).toEqual([true, 50]);
  expect(probe(60, false, 'zpool SUSPENDED')).toEqual([false, 'SUSPENDED']);
  expect(probe(61, false, api(50, 100))).toEqual([true, 50]);
});

test("a user's probe never repeats a low measurement", () => {
  const probe = createProbe();
  expect(probe(0, false, api(99, 100))).toEqual([true, 1]);
  expect(probe(1, false, api(40, 100), false)).toEqual([true, 60]);
  expect(probe(2, false, api(41, 100), false)).toEqual([false, 60]);
});
