/** Health, acceptances and availability follow the record, also for what a probe cannot see. */
import { expect, test } from 'vitest';
import { assessHealth } from '../../../src/domain/diagnosis/health.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { assessReportedHealth } from '../../../src/domain/watch/severity.ts';
import { applyAcceptances, diagnose } from '../../../src/advice/triage.ts';
import { META_KEYS } from '../../../src/ports/meta-keys.ts';
import { injectFault } from '../../tools/explorer/hosts.ts';
import { FAULTS, play, startSimulated } from './simulated.ts';

const readStatus = async ({ monitor }, options = '') => monitor.type(`status prod ${options}`);

/** Returns the health of `status` on a host without the service's record, and with it. */
async function readHealth({ monitor }) {
  const { prober, clusters, releases, store } = monitor.deps;
  const observation = await prober.probe(clusters[0]);
  const incident = await store.findOpenIncident('prod');
  return [
    [{ ...observation, known: undefined }, null],
    [observation, incident],
  ].map(([one, open]) => assessReportedHealth(one, diagnose(one, releases), { run: null, incident: open }));
}

test.each(Object.keys(FAULTS))(
  'status and the metrics are critical exactly if the incident is major: %s',
  async (fault) => {
    const world = await startSimulated();
    await play(world, 'start', fault);
    const isMajor = (await world.monitor.listIncidents()).some(({ severity }) => severity !== 'minor');
    expect(world.monitor.metrics.alerts.alerts.some(({ severity }) => severity === 'critical')).toBe(isMajor);
    const [, health] = await readHealth(world);
    if (fault === "Lockstep's link is cut") expect(health).toBe('unknown');
    else expect(health === 'critical').toBe(isMajor);
  },
);

test.each([
  ['m3 loses power', 'critical'],
  ['m3 crashes', 'warning'],
  ['a disk is low', 'warning'],
])('with or without the service, the health after "%s" is %s', async (fault, health) => {
  const world = await startSimulated();
  await play(world, 'start', fault);
  expect(await readHealth(world)).toEqual([health, health]);
});

test('a critical problem that is out of sight keeps the health unknown, also behind an accepted warning', async () => {
  const world = await startSimulated();
  const { simulation, monitor } = world;
  await play(world, 'start', 'a disk is full');
  injectFault(simulation, simulation.member('m2'), 'ssh lost');
  await monitor.watch(4);
  for (const line of ['watch list', 'watch accept prod member-unreachable:m2 --reason sshd']) {
    await monitor.type(line);
    expect((await readStatus(world))[0].text).toMatch(/Could not verify.*disk/);
    const { prober, clusters, releases } = monitor.deps;
    const observation = await prober.probe(clusters[0]);
    expect(assessHealth(applyAcceptances(observation, diagnose(observation, releases), releases))).toBe('unknown');
  }
});

test('accepting a lost source covers its warnings, until that is taken back', async () => {
  const world = await startSimulated();
  const { services, monitor } = world;
  await play(world, 'start', 'Ceph has a harmless warning');
  services.cephKeys = [];
  await monitor.watch(4);
  await monitor.type('watch accept prod source-unreadable:ceph --reason "no key here"');
  expect((await readStatus(world))[0].tone).toBe('good');
  await monitor.type('watch unaccept prod source-unreadable:ceph');
  expect((await readStatus(world))[0].tone).toBe('warning');
  expect((await monitor.type('watch list'))[0].text).not.toContain('accepted');
});

test('the accepted extent follows the problem down', async () => {
  const world = await startSimulated();
  const { services, monitor } = world;
  await play(world, 'start', 'more OSDs are down');
  await monitor.type('watch accept prod OSD_DOWN --reason "disks are ordered"');
  const tones = [];
  for (const cephCount of [4, 1, 4]) {
    Object.assign(services, { cephCount });
    await monitor.watch(3);
    tones.push((await readStatus(world))[0].tone);
  }
  expect(tones).toEqual(['good', 'good', 'warning']);
});

test('the time for which the load excuses a timeout is not healthy', async () => {
  const world = await startSimulated();
  world.sight.isLoaded = true;
  await play(world, 'start', 'Ceph is silent');
  expect(await world.monitor.listIncidents()).toEqual([]);
  expect((await readStatus(world, '--since 1h'))[1].text).toMatch(/could not be fully checked for 2 min/);
});

test('a flapping alert that stays is reported again', async () => {
  const world = await startSimulated();
  for (const change of ['start', 'end', 'start', 'end', 'start', 'end', 'start'])
    await play(world, change, 'm3 crashes');
  const { posts } = world.monitor;
  expect(posts.splice(0).map(({ text }) => text)).toContainEqual(expect.stringMatching(/flapping/));
  await world.monitor.watch(34);
  expect(posts.filter(({ mentions }) => mentions)).toHaveLength(1);
});

test('a probe with a wrong clock deletes no history', async () => {
  const world = await startSimulated();
  const { state } = world.simulation.world;
  await play(world, 'start', 'data is unavailable');
  await play(world, 'end', 'data is unavailable');
  for (const offset of [-30 * DAY_MS, 30 * DAY_MS]) {
    state.now += offset;
    await world.monitor.watch();
  }
  expect((await readStatus(world, '--since 1h'))[1].text).toMatch(/unhealthy for 1 min 3\d s/);
});

test('a daemon that has just stopped after a quiet hour is not taken for a second LXD', async () => {
  const world = await startSimulated();
  await world.monitor.watch(120);
  world.sight.stepS = 5;
  await play(world, 'start', 'm3 is stopped');
  expect(await world.monitor.listIncidents()).toMatchObject([{ title: 'LXD is stopped on m3' }]);
});

test('time without any reachable member is named, and is not healthy', async () => {
  const world = await startSimulated();
  await play(world, 'start', "Lockstep's link is cut");
  await play(world, 'end', "Lockstep's link is cut");
  expect((await readStatus(world, '--since 1h'))[1].text).toMatch(
    /unreachable or could not be fully checked for 1 min/,
  );
});

test('after a restore, an outage that the backup knew of is reported again', async () => {
  const world = await startSimulated();
  const { monitor } = world;
  await play(world, 'start', 'm3 crashes');
  await monitor.deps.store.setMeta(META_KEYS.restoredAt, String(monitor.deps.clock.nowMs()));
  monitor.restart();
  await monitor.watch(3);
  expect(monitor.events.map(({ event }) => event)).toEqual(['incident.opened', 'incident.updated']);
});
