/** An update during a fault. Each fixture has what its release stored in the same simulated situations. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { FAULTS, play, startSimulated } from './simulated.ts';
import { killLxcfs } from '../../../src/simulator/model/lxcfs.ts';
import { migrateMeta } from '../../support/sqlite/format-12.ts';

const readStored = (release: string) => JSON.parse(readFileSync(`test/fixtures/monitoring-${release}.json`, 'utf8'));
const ON_MEMBERS = ['a disk is low, m3 crashes', 'm3 loses power, m2 hangs'];
const ON_SERVICES = ['Ceph has a harmless warning, data is unavailable', 'two OVN servers are killed'];
const LXCFS_DIES = 'LXCFS dies on m3';

async function startUpdated(release: string, situation: string) {
  const world = await startSimulated({ probes: 0 });
  const { store } = world.monitor.deps;
  const { meta, incident } = readStored(release)[situation];
  for (const fault of situation.split(', ')) {
    if (fault === LXCFS_DIES) killLxcfs(world.simulation.world, world.simulation.member('m3'));
    else FAULTS[fault].start(world);
  }
  world.simulation.advanceSeconds(600);
  for (const [key, value] of Object.entries(migrateMeta(meta))) await store.setMeta(key, value);
  if (incident !== null) await store.openIncident({ incident, graceMs: 0, card: null });
  return world;
}

const listStates = async ({ monitor }) => (await monitor.listIncidents()).map(({ state }) => state);

const listTold = async ({ monitor }) =>
  (await monitor.listEntries({ kind: 'watch-said' })).map(({ finding }) => finding);
/** A problem that was repaired has no reason. */
const listEndReasons = async ({ monitor }) =>
  (await monitor.listEntries({ kind: 'finding-cleared' })).map(({ says }) => says?.[0].reason);

test.for([
  ['0.4.0', 'a disk is low, m3 crashes'],
  ...['0.5.0', '0.7.0'].flatMap((release) => [...ON_MEMBERS, ...ON_SERVICES].map((name) => [release, name])),
])('no alert of %s is repeated or lost: %s', async ([release, situation]) => {
  const world = await startUpdated(release, situation);
  await world.monitor.watch(4);
  expect(world.monitor.listEntries({ kind: 'watch-said' })).toEqual([]);
  expect(world.monitor.listEntries({ kind: 'finding-cleared' })).toEqual([]);
  expect(await listStates(world)).toEqual(['open']);
  for (const fault of situation.split(', ')) await play(world, 'end', fault);
  expect(await listStates(world)).toEqual(['resolved']);
});

test.for([
  ['m3 loses power, m2 hangs', 'ovn-degraded', ['obsolete']],
  ['Ceph has a harmless warning, data is unavailable', 'ceph-unhealthy', ['obsolete']],
  // Without a leader, no probe can end the old problem.
  ['two OVN servers are killed', 'ovn-degraded', []],
])(
  'a problem that 0.4.0 stored without its subject is repeated once, and is not called repaired: %s',
  async ([situation, kind, reasons]) => {
    const world = await startUpdated('0.4.0', situation);
    await world.monitor.watch(6);
    expect(await listTold(world)).toEqual([kind]);
    expect(await listEndReasons(world)).toEqual(reasons);
    expect(await listStates(world)).toEqual(['open']);
    for (const fault of situation.split(', ')) await play(world, 'end', fault);
    expect(await listStates(world)).toEqual(['resolved']);
  },
);

test('the LXCFS warning of 0.7.0 is repeated once with its containers, and is not called repaired', async () => {
  const world = await startUpdated('0.7.0', LXCFS_DIES);
  await world.monitor.watch(6);
  expect(await listTold(world)).toEqual(['lxcfs-dead']);
  expect(await listEndReasons(world)).toEqual(['obsolete']);
  expect(await listStates(world)).toEqual([]);
});

test('the LXCFS alert of 0.7.0 about an offline member is not repeated, and is not called repaired', async () => {
  const world = await startUpdated('0.7.0', `${LXCFS_DIES}, m3 crashes`);
  await world.monitor.watch(6);
  expect(await listTold(world)).toEqual([]);
  expect(await listEndReasons(world)).toEqual(['obsolete']);
  expect(await listStates(world)).toEqual(['open']);
});

test('an alert that is out of sight at the first probe stays open', async () => {
  const world = await startUpdated('0.4.0', 'Ceph has a harmless warning, data is unavailable');
  world.services.cephKeys = [];
  await world.monitor.watch(4);
  expect(await listStates(world)).toEqual(['open']);
});
