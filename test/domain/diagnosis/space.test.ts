/** Which of a member's pools are short of space, from the lines that the member sends. */
import { expect, test } from 'vitest';
import { spaceRules } from '../../../src/domain/diagnosis/host/space.ts';
import { parsePoolSpace } from '../../../src/lxd/parse/pool-space.ts';
import { createPoolReadings } from '../../../src/probe/pool-readings.ts';

const GIB = 2 ** 30;
const stat = (free: number, total: number, inodes = '0 0') =>
  `stat ${free * 1024} ${2 ** 20} ${inodes} ${total * 1024}`;
const api = (used: number, total: number) => `api {"total":${total * GIB},"used":${used * GIB}}`;

function parse(pools: Readonly<Record<string, string>>) {
  const rows = Object.keys(pools).map((pool) => [pool, '', 0, '']);
  const table = { type: 'select', columns: ['pool', 'member', 'count', 'instances'], rows };
  const parts = {
    pools: JSON.stringify({ metadata: { Results: [table] } }),
    'pool-space': Object.entries(pools)
      .map(([pool, figures]) => `${pool.split('/')[1]} ${figures}`)
      .join('\n'),
  };
  return parsePoolSpace(
    new Map(Object.entries(parts).map(([name, text]) => [name, { code: 0, bytes: Buffer.from(text) }])),
    'm1',
  );
}

test.for([
  ['a tenth is free', { 'dir/a': stat(10, 100) }, 40, []],
  ['two pools on one file system', { 'dir/b': stat(9, 100), 'dir/a': stat(9, 100) }, 40, ['warning m1/a: a b']],
  ['two disks of one size', { 'dir/a': stat(9, 100), 'dir/b': stat(50, 100) }, 40, ['warning m1/a: a']],
  ["a pool on the database's file system", { 'dir/a': stat(4, 50) }, 3, ['warning m1/database: a']],
  ['the database alone', {}, 3, ['warning m1/database: ']],
  ['the database alone, which disk-low reports', {}, 0, []],
  ['two datasets of a zpool', { 'zfs/a': api(95, 100), 'zfs/b': api(55, 60) }, 40, ['warning m1/a: a b']],
  ['a thin pool that is overcommitted', { 'lvm/a': api(101, 100) }, 40, ['critical m1/a: a']],
  ['no inodes', { 'dir/a': stat(50, 100, '0 1000') }, 40, ['critical m1/a: a']],
  ['no answer', { 'zfs/a': 'api {}', 'dir/b': 'stat' }, 40, []],
])('%s', ([, pools, databaseFreeGib, expected]) => {
  const disk = { databaseBytes: 1e7, freeBytes: databaseFreeGib * GIB, totalBytes: 50 * GIB };
  const findings = spaceRules({ reached: [{ member: 'm1', facts: { disk, poolSpace: parse(pools) } }] });
  expect(
    findings.map(({ severity, subjects, says }) => `${severity} ${subjects[0].subject}: ${says.pools.join(' ')}`),
  ).toEqual(expected);
});

test('the pools are measured every four minutes, sooner for a user or during their alert, and a failed measurement repeats no old one', () => {
  const readings = createPoolReadings();
  const probe = (seconds: number, testsLinks: boolean, figures: string | null, isMonitoring = true) => {
    const at = seconds * 1000;
    const wasAsked = readings.isDue('m1', at, { isMonitoring, testsLinks });
    const poolSpace = wasAsked && figures !== null ? parse({ 'zfs/a': figures }) : undefined;
    const observation = { at, facts: { ready: 'ready', nodes: { source: 'live' }, poolSpace } };
    const [pool] = readings.complete('m1', observation, { wasAsked }).facts.poolSpace ?? [];
    return [wasAsked, pool === undefined ? null : pool.space.freeBytes / GIB];
  };
  expect(probe(0, false, api(50, 100))).toEqual([true, 50]);
  expect(probe(60, true, api(95, 100))).toEqual([false, 50]);
  expect(probe(240, false, api(95, 100))).toEqual([true, 5]);
  expect(probe(300, false, api(40, 100))).toEqual([false, 5]);
  expect(probe(310, true, api(40, 100))).toEqual([true, 60]);
  expect(probe(600, false, null)).toEqual([true, null]);
  expect(probe(660, true, api(40, 100))).toEqual([false, null]);
  expect(probe(670, true, api(40, 100), false)).toEqual([true, 60]);
});
