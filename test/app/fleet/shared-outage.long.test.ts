/**
 * Clusters that vanish together call people once, and that hides no outage of its own.
 *
 * @covers src/app/incident src/app/watch src/domain/watch
 */
import { expect, test } from 'vitest';
import { listCalls, listTopLevel, ON_CALL, saying, startTeam } from './team.ts';
import { aCluster } from '../../support/observation/cluster.ts';

test('a cut of the link is one call per channel and one notice on return, also across a restart', async () => {
  const team = await startTeam('prod', { name: 'ci', notify: ['slack:U2'] }, 'lab', {
    name: 'edge',
    channels: { slack: 'C2', discord: null },
  });
  team.setLink('down');
  const cut = await team.watch();
  const calls = listCalls(cut).toSorted((a, b) => a.channel.localeCompare(b.channel));
  expect(calls).toMatchObject([
    saying(/4 clusters are unreachable.*Lockstep's own network.*prod, ci and lab/s, {
      mentions: [ON_CALL, 'slack:U2'],
    }),
    saying(/^(?!.*prod).*edge, and with 3 other clusters/s, { mentions: [ON_CALL] }),
  ]);
  expect(listTopLevel(cut)).toHaveLength(2);
  team.restart();
  expect(await team.watch(10)).toEqual([]);

  team.setLink('up');
  const back = await team.watch();
  expect(listTopLevel(back)).toMatchObject([saying(/reaches .* again/), saying(/reaches .* again/)]);
  expect(listCalls(back)).toEqual([]);
  for (const name of Object.keys(team.sites))
    expect(team.events.filter(({ cluster }) => cluster === name)).toMatchObject([
      { event: 'incident.opened', severity: 'critical' },
      { event: 'incident.resolved', severity: 'critical' },
    ]);
});

test('each cluster has its own incident, and one click acknowledges all of them', async () => {
  const team = await startTeam('prod', 'ci', 'lab');
  team.setLink('down');
  const [card] = await team.watch();
  expect((await team.type('Dan', 'incident list ci'))[0].text).toMatch(/No member is reachable/);
  await team.press('Ada', card, 'Acknowledge');
  const incidents = team.store.listIncidents({});
  expect(incidents.map(({ cluster, state }) => `${cluster} ${state}`).toSorted()).toEqual([
    'ci acknowledged',
    'lab acknowledged',
    'prod acknowledged',
  ]);
});

test.for(['prod', 'ci'])('turning monitoring off for %s does not silence the other cluster', async (name) => {
  const team = await startTeam('prod', 'ci');
  team.setLink('down');
  await team.watch();
  await team.type('Ada', 'incident resolve "only our VPN"');
  await team.type('Ada', `watch off ${name}`);
  team.setLink('up', [name]);
  expect(listCalls(await team.watch(10))).toHaveLength(1);
  expect(team.store.findOpenIncident(name === 'prod' ? 'ci' : 'prod')).toMatchObject({ state: 'open' });
});

test('names a jump host only if no cluster behind it answers', async () => {
  const ssh = { ...aCluster().ssh, jump: 'bastion' };
  for (const [names, cause] of [
    [['a', 'b', 'c'], /jump host bastion/],
    [['a', 'b'], /network path/],
  ]) {
    const team = await startTeam(...['a', 'b', 'c'].map((name) => ({ name, ssh })), 'direct');
    team.setLink('down', names);
    expect(listCalls(await team.watch())).toMatchObject([saying(cause)]);
  }
});

test('clusters that vanish at different times each get their own incident', async () => {
  const team = await startTeam('prod', 'ci');
  for (const name of ['prod', 'ci']) {
    team.setLink('down', [name]);
    expect(listCalls(await team.watch(8))).toMatchObject([saying(new RegExp(`${name}: No member is reachable`))]);
  }
});

test.for(['prod', 'ci'])('calls again if %s stays away, even after the incident was resolved by hand', async (name) => {
  const team = await startTeam('prod', 'ci');
  team.setLink('down');
  await team.watch();
  await team.type('Ada', 'incident resolve "only our VPN"');
  team.setLink('up');
  team.setLink('down', [name]);
  expect(listCalls(await team.watch(5))).toMatchObject([saying(/no member is reachable/i)]);
  expect(team.store.findOpenIncident(name)).toMatchObject({ state: 'open' });
  const incidentEvents = team.events.filter(({ event }) => event.startsWith('incident.'));
  expect(incidentEvents.filter(({ incident, severity }) => incident === null || severity === null)).toEqual([]);
});

test.for(['prod', 'ci'])('calls for a quorum that %s lost during the cut', async (name) => {
  const team = await startTeam('prod', 'ci');
  team.setLink('down');
  await team.watch();
  team.sites[name].cutPower(['m2', 'm3']);
  await team.watch(1);
  team.setLink('up');
  expect(listCalls(await team.watch())).toMatchObject([saying(/quorum/i)]);
});

test('calls again in its own channel for a cluster that stays away, and corrects its card', async () => {
  const team = await startTeam('prod', { name: 'lab', channels: { slack: 'C2', discord: null } });
  team.setLink('down');
  const card = (await team.watch()).find(({ channel }) => channel === 'C2');
  team.setLink('up', ['prod']);
  expect(listCalls(await team.watch(5))).toMatchObject([saying(/lab is still unreachable/, { channel: 'C2' })]);
  expect(card.text).toMatch(/^. lab: No member is reachable/);
});

test.for(['prod', 'ci', 'lab'])(
  'if only %s returns, the others are one call, and an incident stays open',
  async (name) => {
    const team = await startTeam('prod', 'ci', 'lab');
    team.setLink('down');
    await team.watch();
    team.setLink('up', [name]);
    expect(listCalls(await team.watch(6))).toHaveLength(1);
    expect(team.events[1].event).not.toBe('incident.resolved');
  },
);

test('a flapping link stops alerting after the fourth cut, and is then left to the reminder', async () => {
  const team = await startTeam('prod', 'ci', 'lab');
  for (const state of Array(7).fill(['down', 'up']).flat()) {
    team.setLink(state);
    await team.watch();
  }
  expect(listCalls(team.messages)).toMatchObject([
    saying(/No member is reachable/),
    ...Array(3).fill(saying(/The incident is reopened/)),
    saying(/has not been acknowledged/),
  ]);
  expect(team.store.listIncidents({})).toHaveLength(3);
});

test('a rate limit costs only its pause, and mentions go first', async () => {
  const team = await startTeam('prod', 'ci', 'lab');
  team.faults.postEveryMs = 90_000;
  for (const site of Object.values(team.sites)) site.snapStop(['m3']);
  const posts = await team.watch(10);
  expect(posts.slice(0, 5).map(({ mentions }) => mentions.length)).toEqual([1, 1, 1, 0, 0]);
  expect(posts[4].at - posts[0].at).toBeLessThan(4 * 95_000);
});
