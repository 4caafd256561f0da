/** An update during a fault. Each fixture has what its release stored in the same simulated situations. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { FAULTS, play, startSimulated } from './simulated.ts';
import { setInstanceState } from '../../simulator/model-services.ts';

const readStored = (release: string) => JSON.parse(readFileSync(`test/fixtures/monitoring-${release}.json`, 'utf8'));
const CASES = ['0.4.0', '0.5.0'].flatMap((release) => Object.keys(readStored(release)).map((name) => [release, name]));

async function startUpdated(release: string, situation: string) {
  const world = await startSimulated({ probes: 0 });
  const { store } = world.monitor.deps;
  const { meta, incident } = readStored(release)[situation];
  for (const fault of situation.split(', ')) FAULTS[fault].start(world);
  world.simulation.advanceSeconds(600);
  for (const [key, value] of Object.entries(meta)) await store.setMeta(key, JSON.stringify(value));
  await store.openIncident({ incident, graceMs: 0, card: null });
  return world;
}

const listStates = async ({ monitor }) => (await monitor.listIncidents()).map(({ state }) => state);

test.for(CASES)('no alert of %s is repeated or lost: %s', async ([release, situation]) => {
  const world = await startUpdated(release, situation);
  await world.monitor.watch(4);
  expect(await world.monitor.listEntries({ kind: 'watch-said' })).toEqual([]);
  expect(await world.monitor.listEntries({ kind: 'finding-cleared' })).toEqual([]);
  expect(await listStates(world)).toEqual(['open']);
  for (const fault of situation.split(', ')) await play(world, 'end', fault);
  expect(await listStates(world)).toEqual(['resolved']);
});

test('an alert that is out of sight at the first probe stays open', async () => {
  const world = await startUpdated('0.4.0', 'Ceph has a harmless warning, data is unavailable');
  world.services.cephKeys = [];
  await world.monitor.watch(4);
  expect(await listStates(world)).toEqual(['open']);
});

test('the member program of 0.4.0 raises no false alarm, and status says what it cannot tell', async () => {
  const { monitor, sight, services, simulation } = await startSimulated({ probes: 0 });
  sight.alter = (parts) => {
    for (const name of ['ceph-client', 'ovn-absent']) parts.delete(name);
    parts.set('program', { code: 0, bytes: Buffer.from(`uid 0\ncode ${'0'.repeat(64)}`) });
    parts.set('records', {
      code: 0,
      bytes: Buffer.from(String(parts.get('records').bytes).replaceAll('stopped', 'other')),
    });
  };
  await monitor.watch(2);
  services.cephKeys = ['m2'];
  setInstanceState(simulation, 'db1', 'stopped');
  await monitor.watch(3);
  const [{ data, text }] = await monitor.type('status prod');
  expect(data).toMatchObject({ findings: [{ kind: 'program-outdated' }], unchecked: ['ceph', 'instances'] });
  expect(text).toContain('db1 is not running');
  expect(await monitor.listEntries({ kind: 'watch-said' })).toMatchObject([{ finding: 'program-outdated' }]);
});
