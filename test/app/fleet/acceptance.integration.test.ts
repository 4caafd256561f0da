/** An accepted warning is quiet until it gets worse, expires or is taken back. */
import { expect, test } from 'vitest';
import { listCalls, saying, startTeam } from './team.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { setInstanceState } from '../../simulator/model-services.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';

async function startWithWarning(code = 'POOL_APP_NOT_ENABLED') {
  const team = await startTeam({ name: 'prod', hasCeph: true });
  const { services } = team.sites.prod;
  services.cephChecks.add(code);
  const [warning] = await team.watch();
  return { team, services, warning, readStatus: async () => (await team.type('Dan', 'status'))[0] };
}

test('the button accepts one subject, which is listed and on the timeline, and hides no other', async () => {
  const { team, services, warning, readStatus } = await startWithWarning();
  expect(await team.press('Dan', warning, 'Accept warning', 'mine')).toMatchObject([
    saying(/operator/, { user: 'U3' }),
  ]);
  await team.press('Ada', warning, 'Accept warning', `<@U2>'s "test" --pool`);
  team.restart();
  const line = /Ada.* ceph-unhealthy:POOL_APP_NOT_ENABLED with no end time \(“@Ben's "test" --pool/;
  expect(await readStatus()).toMatchObject(saying(line, { tone: 'good' }));
  for (const command of ['watch list', 'timeline prod'])
    expect(await team.type('Dan', command)).toMatchObject([saying(line)]);
  expect(await team.watch()).toEqual([]);

  services.cephChecks.add('OSD_DOWN');
  expect(await team.watch()).toMatchObject([saying(/1 osds down/)]);
  expect((await readStatus()).tone).toBe('warning');
});

test.for([
  ['it gets worse', ({ services }) => (services.cephCount = 2)],
  ['its time is up', ({ team }) => team.skip(DAY_MS)],
  ['it is taken back', ({ team }) => team.type('Ada', 'watch unaccept prod OSD_DOWN')],
])('the warning counts and is posted again when %s', async ([, end]) => {
  const world = await startWithWarning('OSD_DOWN');
  const { team, readStatus } = world;
  await team.type('Ada', 'watch accept prod ceph-unhealthy 12h --reason "disk is ordered"');
  expect(await team.watch()).toEqual([]);
  await end(world);
  expect(await team.watch()).toMatchObject([saying(/osds down/)]);
  expect((await readStatus()).tone).toBe('warning');
  expect(await team.type('Dan', 'timeline prod')).toMatchObject([saying(/no longer accepted/)]);
});

test('refuses a critical finding, an unknown name, a missing reason and an ambiguous kind', async () => {
  const { team, services } = await startWithWarning();
  for (const code of ['OSD_FULL', 'OSD_DOWN']) services.cephChecks.add(code);
  await team.watch();
  const refusals = {
    'OSD_FULL --reason x': /is critical/,
    'OSD_DWON --reason x': /no open warning/,
    OSD_DOWN: /Give a reason/,
    'ceph-unhealthy --reason x': /Which warning/,
    'OSD_DOWN soonish --reason x': /soonish/,
  };
  for (const [words, pattern] of Object.entries(refusals))
    expect(await team.type('Ada', `watch accept prod ${words}`)).toMatchObject([saying(pattern)]);
  expect((await team.type('Dan', 'watch list'))[0].text).not.toContain('accepted');
});

test('a member can stay switched off, which lifts no refusal and hides no outage', async () => {
  const team = await startTeam('prod');
  for (const name of ['db3', 'web3']) setInstanceState(team.sites.prod, name, 'stopped');
  await team.watch(2);
  // An evacuation that follows the outage does not excuse it.
  team.sites.prod.cutPower(['m3']);
  const [card] = await team.watch();
  team.sites.prod.evacuate('m3');
  await team.watch();
  for (const kind of ['member-unreachable', 'member-evacuated'])
    await team.type('Ada', `watch accept ${kind} --reason "in repair"`);
  await team.watch();
  expect(card.text).toMatch(/resolved.*without a repair/s);
  for (const state of ['down', 'up']) {
    team.setLink(state);
    await team.watch();
  }
  expect(team.store.findOpenIncident('prod')).toBeNull();
  expect(await team.type('Dan', 'status')).toMatchObject([
    saying(/healthy, with 2 accepted warnings/, { tone: 'good' }),
  ]);
  expect(await team.type('Ada', 'reboot prod m1')).toMatchObject([saying(/Cannot .*m3/s)]);

  team.sites.prod.cutPower(['m2']);
  expect(listCalls(await team.watch())).toMatchObject([saying(/quorum/i)]);
});

test('an old button accepts neither an outage nor a warning that has ended', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  injectFault(prod, prod.member('m3'), 'ssh lost');
  const [warning] = await team.watch();
  prod.cutPower(['m3']);
  await team.watch(1);
  expect(await team.press('Ada', warning, 'Accept warning', 'only SSH')).toMatchObject([
    saying(/has become an outage/),
  ]);
  repairHost(prod, prod.member('m3'));
  await team.watch();
  expect(await team.press('Ada', warning, 'Accept warning', 'only SSH')).toMatchObject([saying(/no longer shows/)]);
});
