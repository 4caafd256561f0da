/** A storage pool that fills up. */
import { expect, test } from 'vitest';
import { injectFault } from '../../tools/explorer/hosts.ts';
import { listCalls, saying, startTeam } from './team.ts';

test('is a warning that can be accepted, then an incident that names its instances, and then over', async () => {
  const team = await startTeam('prod');
  const { poolFreeGib } = team.sites.prod;
  poolFreeGib.m2 = 90;
  const [warning] = await team.watch();
  expect(warning).toMatchObject(
    saying(/running out on m2 for storage pool local\s+90 GiB of 1000 GiB free.*Now: Delete snapshots/s, {
      mentions: [],
    }),
  );
  await team.press('Ada', warning, 'Accept warning', 'a disk is ordered');
  poolFreeGib.m2 = 60;
  expect(await team.watch()).toEqual([]);
  poolFreeGib.m2 = 0;
  expect(listCalls(await team.watch())).toMatchObject([
    saying(/local is full on m2\s+(web2 and db2|db2 and web2) cannot write/),
  ]);
  poolFreeGib.m2 = 300;
  await team.watch(4);
  expect(await team.listIncidents()).toMatchObject([{ state: 'resolved' }]);
});

test.for([90, 0])(
  'with %i GiB free, it blocks no repair, and is not over while the daemon cannot be asked',
  async (free) => {
    const team = await startTeam('prod');
    const { prod } = team.sites;
    prod.poolFreeGib.m2 = free;
    await team.watch();
    injectFault(prod, prod.member('m2'), 'crash');
    await team.watch();
    await team.type('Ada', 'recover prod');
    await team.type('Ben', 'approve');
    await team.watch();
    expect(team.store.listRuns({})).toMatchObject([{ strategy: 'restart', state: 'succeeded' }]);
    const entries = team.store.listTimeline({ cluster: 'prod' });
    expect(entries.filter(({ finding, kind }) => finding === 'space-low' && kind.startsWith('finding-'))).toHaveLength(
      1,
    );
  },
);

test('a warning is found by its member, and keeps its end when it is picked from a list', async () => {
  const team = await startTeam('prod');
  Object.assign(team.sites.prod.poolFreeGib, { m1: 90, m2: 80 });
  await team.watch();
  const [list] = await team.type('Ada', 'watch accept prod space-low 7d --reason ordered');
  await team.press('Ada', list, 'space-low:m1/local', 'ordered');
  expect(team.messages.at(-1)).toMatchObject(saying(/accepted space-low:m1\/local until/));
  expect(await team.type('Ada', 'watch accept prod space-low:m2 --reason ordered')).toMatchObject([
    saying(/accepted space-low:m2\/local/),
  ]);
  team.sites.prod.poolFreeGib.m3 = 0;
  expect(listCalls(await team.watch())[0].text).not.toContain('Note from');
});

test('no instance is moved to a full pool, by an evacuation or a restore', async () => {
  const team = await startTeam('prod');
  const { poolFreeGib } = team.sites.prod;
  poolFreeGib.m1 = 0;
  expect((await team.type('Ada', 'ok-to-stop prod m2')).at(-1)).toMatchObject(saying(/not safe.*to m1.*or full/s));
  poolFreeGib.m1 = 300;
  await team.watch(1);
  await team.type('Ada', 'evacuate prod m2 --move-instances');
  await team.type('Ben', 'approve --confirm-stop 2');
  await team.watch(3);
  poolFreeGib.m2 = 0;
  expect((await team.type('Ada', 'restore prod m2 --move-instances')).at(-1)).toMatchObject(
    saying(/local is full on m2/),
  );
  expect(team.store.listRuns({})).toMatchObject([{ strategy: 'evacuate', state: 'succeeded' }]);
});

test.for([
  ['full', 0],
  ['low', 90],
])('30 pools that are %s cause a few messages, and the timeline has all', async ([, freeGib]) => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  for (let id = 10; id < 40; id += 1) {
    prod.sql(`INSERT INTO storage_pools (id, name, driver, state) VALUES (${id}, 'p${id}', 'dir', 1);
      INSERT INTO storage_pools_nodes (storage_pool_id, node_id, state) SELECT ${id}, id, 1 FROM nodes`);
    prod.morePoolReadings.push(`p${id} stat ${freeGib} ${2 ** 30} 0 0 1000 b${id} ef53`);
  }
  const posted = await team.watch();
  const said = team.store.listTimeline({ cluster: 'prod', kind: 'watch-said' });
  expect(said.length).toBeGreaterThan(30);
  expect(posted.length).toBeLessThanOrEqual(5);
  expect(posted).toContainEqual(expect.objectContaining(saying(new RegExp(`${said.length - 4} more problems`))));
});
