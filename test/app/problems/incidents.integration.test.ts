/** What the channel hears in the situations in which an all-clear is most likely to be wrong. */
import { expect, test } from 'vitest';
import { FAULTS, play, startSimulated } from './simulated.ts';
import { setInstanceState } from '../../simulator/model-services.ts';
import { injectFault } from '../../tools/explorer/hosts.ts';
import { closeRemovedClusters } from '../../../src/app/watch/removed-clusters.ts';

const listStates = async ({ monitor }) => (await monitor.listIncidents()).map(({ state }) => state);
const countMentions = ({ monitor }) => monitor.posts.filter(({ mentions }) => mentions).length;
const readPosts = ({ monitor }) => monitor.posts.map(({ text }) => text).join('\n');
const readStatus = async ({ monitor }) => (await monitor.type('status prod'))[0];

test('an incident about Ceph stays open while Ceph is silent or has no key, and its end names what remains', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'Ceph has a harmless warning');
  await play(world, 'start', 'data is unavailable');
  await play(world, 'start', 'Ceph is silent');
  world.services.cephKeys = [];
  await play(world, 'end', 'Ceph is silent');
  await play(world, 'end', 'data is unavailable');
  expect(await listStates(world)).toEqual(['open']);
  expect((await readStatus(world)).text).toMatch(/Could not verify that this has ended.*Ceph is not checked/);
  world.services.cephKeys = ['m3'];
  await world.monitor.watch(2);
  expect(await listStates(world)).toEqual(['resolved']);
  expect(world.monitor.posts.at(-1).text).toMatch(/Still open: Ceph is not healthy \(POOL_APP_NOT_ENABLED\)/);
  expect(readPosts(world)).not.toContain('healthy again');
});

test('one slow answer from Ceph is not posted', async () => {
  const world = await startSimulated();
  FAULTS['Ceph is silent'].start(world);
  await world.monitor.watch();
  await play(world, 'end', 'Ceph is silent');
  expect(world.monitor.posts).toEqual([]);
});

test('a Ceph that has never answered is a note, and one that has is a warning', async () => {
  const world = await startSimulated();
  world.services.cephKeys = [];
  expect((await readStatus(world)).data.findings).toMatchObject([{ kind: 'source-unreadable', severity: 'warning' }]);
  await world.monitor.deps.store.setMeta('problems:prod', '');
  world.monitor.restart();
  expect((await readStatus(world)).data).toMatchObject({ findings: [{ kind: 'in-step' }], unchecked: ['ceph'] });
});

test.for(['ack', 'resolve'])(
  "a quorum that was lost while Lockstep's link was cut mentions people after %s",
  async (action) => {
    const world = await startSimulated();
    await play(world, 'start', "Lockstep's link is cut");
    await world.monitor.type(`incident ${action} prod`);
    await play(world, 'start', 'm3 crashes');
    await play(world, 'start', 'm2 hangs');
    await play(world, 'end', "Lockstep's link is cut");
    expect(countMentions(world)).toBe(2);
    expect(world.monitor.events.at(-1).event).toBe(action === 'ack' ? 'incident.updated' : 'incident.opened');
  },
);

test('a relapse right after a repair by hand reopens the incident, in the channel and with its acknowledgment', async () => {
  const world = await startSimulated();
  const { monitor } = world;
  await play(world, 'start', 'm3 crashes');
  await monitor.type('incident ack prod');
  FAULTS['m3 crashes'].end(world);
  await monitor.type('incident resolve prod');
  await play(world, 'start', 'm3 crashes');
  expect(await monitor.listIncidents()).toMatchObject([
    { state: 'open', reopens: 1, acknowledged: { by: expect.stringContaining('alice') } },
  ]);
  expect(countMentions(world)).toBe(2);
  expect(monitor.posts.findLast(({ isInThread }) => !isInThread).text).toContain('was reopened');
});

test('after watch on, an outage is reported afresh', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'm3 crashes');
  const [reply] = await world.monitor.type('incident resolve prod');
  expect(reply.text).toMatch(/Still open: .*m3/);
  await world.monitor.watch(3);
  expect(countMentions(world)).toBe(1);
  for (const action of ['off', 'on']) await world.monitor.type(`watch ${action} prod`);
  await world.monitor.watch(2);
  expect(countMentions(world)).toBe(2);
});

test('an unrelated outage gets its own incident, which ends although a dismissed problem remains', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'm3 loses power');
  await world.monitor.type('incident resolve prod');
  await play(world, 'start', 'm2 hangs');
  await play(world, 'end', 'm2 hangs');
  expect(await listStates(world)).toEqual(['resolved', 'resolved']);
  expect(readPosts(world)).toMatch(/Still open: m3 is down/);
});

test.for(['running', 'stopped'])(
  'a host that returns without an instance leaves the incident mitigated until that is %s',
  async (state) => {
    const world = await startSimulated();
    await play(world, 'start', 'm3 loses power');
    world.simulation.member('m3').instances.find(({ name }) => name === 'db3').autostart = false;
    await play(world, 'end', 'm3 loses power');
    expect(await listStates(world)).toEqual(['mitigated']);
    expect(readPosts(world)).toContain('db3 is still down');
    expect((await readStatus(world)).data.remediation).toMatchObject([{ action: 'start-instance', members: ['m3'] }]);
    setInstanceState(world.simulation, 'db3', state);
    await world.monitor.watch(2);
    expect(await listStates(world)).toEqual(['resolved']);
    const [, history] = await world.monitor.type('status prod --since 7d');
    expect(history.text).toMatch(/and unhealthy for .* resolved m3 is down/);
  },
);

test('an instance that its owner has stopped is no problem', async () => {
  const world = await startSimulated();
  setInstanceState(world.simulation, 'db1', 'stopped');
  expect((await readStatus(world)).data.findings).toMatchObject([{ kind: 'in-step' }]);
});

test('a member that is busy with a step keeps its state and its instances', async () => {
  const { monitor, sight } = await startSimulated();
  const before = monitor.listEntries();
  sight.busy = ['m1', 'm3'];
  await monitor.watch(3);
  expect(monitor.listEntries()).toEqual(before);
});

test('a member that fails while it is busy with a step is dated from its last reading', async () => {
  const world = await startSimulated();
  const { monitor, sight } = world;
  const readAt = monitor.deps.clock.nowMs();
  sight.busy = ['m3'];
  await play(world, 'start', 'm3 loses power');
  sight.busy = [];
  await monitor.watch();
  const [{ since }] = monitor.listEntries({ kind: 'member-state' }).filter(({ state }) => state !== 'serving');
  expect(since).toBeLessThanOrEqual(readAt);
});

test('only a heartbeat after the first SSH failure shows that a host is running', async () => {
  const { simulation, monitor } = await startSimulated();
  injectFault(simulation, simulation.member('m2'), 'ssh lost');
  const explain = async () => (await monitor.type('explain prod'))[0].text;
  expect(await explain()).toContain('may have failed since');
  expect(await explain()).toContain('so LXD is running there');
});

test('the card of an escalated incident names each problem while it lasts', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'm3 crashes');
  const [incident] = await world.monitor.listIncidents();
  await play(world, 'start', 'an OSD is full');
  expect(await world.monitor.readCard(incident)).toMatch(/^prod: LXD has failed on m3 • Ceph .*full osd/);
  await play(world, 'end', 'm3 crashes');
  expect(await world.monitor.readCard(incident)).toMatch(/^prod: Ceph is not healthy (?!.*m3)/);
});

test('the incident of a cluster that leaves the configuration ends with that reason', async () => {
  const world = await startSimulated();
  const { monitor } = world;
  await play(world, 'start', 'm3 crashes');
  expect(await closeRemovedClusters(monitor.deps)).toEqual([]);
  monitor.deps.clusters.length = 0;
  expect(await closeRemovedClusters(monitor.deps)).toEqual([expect.stringMatching(/^Resolved incident/)]);
  await monitor.watch();
  expect(monitor.events.at(-1)).toMatchObject({
    event: 'incident.resolved',
    text: expect.stringContaining('no longer in the configuration'),
  });
  expect(monitor.listEntries({ kind: 'finding-cleared' })).toMatchObject([{ says: [{ reason: 'unconfigured' }] }]);
});

test('an instance that was down before an unrelated outage does not keep its incident open', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'web1 is killed');
  await play(world, 'start', 'm3 crashes');
  await play(world, 'end', 'm3 crashes');
  expect(await listStates(world)).toEqual(['resolved']);
  expect(readPosts(world)).toContain('The incident is resolved. Still open: web1 is down');
});

test('a standing warning that turns critical does not reopen an unrelated incident', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'a disk is low');
  await play(world, 'start', 'm3 crashes');
  await play(world, 'end', 'm3 crashes');
  await play(world, 'start', 'a disk is full');
  expect(await listStates(world)).toEqual(['resolved', 'open']);
});

test('the loss of the Ceph key is posted while another member is down', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'm3 crashes');
  world.services.cephKeys = [];
  await world.monitor.watch(2);
  expect(readPosts(world)).toContain('Ceph can no longer be checked');
});

test('the thread says what a resolution leaves open, and the next incident is headed by its own problem', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'an OSD is full');
  await world.monitor.type('incident resolve prod');
  await play(world, 'start', 'two OVN servers are killed');
  expect(readPosts(world)).toContain('Still open: Ceph is not healthy');
  expect(world.monitor.posts.findLast(({ mentions }) => mentions).text).toMatch(/^prod: OVN's/);
  expect(readPosts(world)).toMatch(/Detected: OVN.* Now: +See what Ceph reports.* Then repair OVN's databases/);
});

test('an incident does not inherit the impact of an earlier one', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'Ceph has a harmless warning');
  await play(world, 'start', 'm3 crashes');
  await play(world, 'end', 'm3 crashes');
  world.monitor.posts.length = 0;
  await play(world, 'start', 'an OSD is full');
  expect(readPosts(world)).toContain('Detected: Ceph');
  expect(readPosts(world)).not.toContain('web3');
});

test('status names a critical Ceph problem whose only reader cannot be reached', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'an OSD is full');
  injectFault(world.simulation, world.simulation.member('m1'), 'ssh lost');
  expect((await readStatus(world)).text).toContain('OSD_FULL');
  const [reply] = await world.monitor.type('incident resolve prod');
  expect(reply.text.match(/OSD_FULL|\d+ more/g)).toEqual(['OSD_FULL']);
});

test('the return of the first OVN server mentions nobody', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'all OVN servers are stopped');
  world.services.ovnFaults.delete('m1');
  await world.monitor.watch(4);
  expect(countMentions(world)).toBe(1);
  expect(readPosts(world)).not.toContain('Could not verify');
  expect(await listStates(world)).toEqual(['open']);
});

test.for([
  ["Lockstep's link is cut", 'm3 loses power', ['resolved', 'open']],
  ['m3 loses power', "Lockstep's link is cut", ['resolved', 'open']],
  ["Lockstep's link is cut", "Lockstep's link is cut", ['open']],
])('if %s and later %s, the incidents are %j', async ([first, second, states]) => {
  const world = await startSimulated();
  await play(world, 'start', first);
  await play(world, 'end', first);
  await play(world, 'start', second);
  expect(await listStates(world)).toEqual(states);
});

test('the end of one alert among several is posted once, without a mention', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'm3 crashes');
  await play(world, 'start', 'an OSD is full');
  await play(world, 'end', 'an OSD is full');
  expect(readPosts(world).match(/This alert has ended: Ceph/g)).toHaveLength(1);
  expect(countMentions(world)).toBe(2);
});

test('the timeline names what a long warning is about', async () => {
  const world = await startSimulated();
  await play(world, 'start', 'm3 loses power');
  expect((await world.monitor.type('timeline')).at(-1).text).toContain("(early warning): OVN's");
});
