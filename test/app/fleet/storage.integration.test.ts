/** Simulated members whose pool answers as real ones have in the storage lab. */
import { expect, test } from 'vitest';
import { listCalls, saying, startTeam } from './team.ts';

async function startWithPools(pool: string) {
  const team = await startTeam('prod');
  const pools = Object.assign(team.sites.prod.recordedPools, {
    m1: `incus-healthy/${pool}`,
    m2: `incus-healthy/${pool}`,
    m3: `incus-healthy/${pool}`,
  });
  expect(await team.watch()).toEqual([]);
  const answer = async (command: string) => (await team.type('Ada', command)).at(-1);
  return { team, pools, answer };
}

test('a suspended zpool is an incident until it is resumed, and no instance moves to or from it', async () => {
  const { team, pools, answer } = await startWithPools('mirror');
  pools.m2 = 'incus-zpool-suspended/mirror';
  expect(listCalls(await team.watch())).toMatchObject([
    saying(/local is suspended on m2\s+(web2 and db2|db2 and web2) cannot write/),
  ]);
  expect(await answer('ok-to-stop prod m1')).toMatchObject(saying(/not safe.*to m2, where a storage pool/s));
  expect(await answer('evacuate prod m2 --move-instances')).toMatchObject(saying(/local on m2 has failed/));

  pools.m2 = 'incus-measurement-hangs/zloop';
  await team.watch(4);
  expect(await answer('evacuate prod m1 --move-instances')).toMatchObject(
    saying(/Cannot evacuate.*local gives no answer on m2/s),
  );
  expect(await team.listIncidents()).toMatchObject([{ state: 'open' }]);
  pools.m2 = 'incus-healthy/mirror';
  await team.watch(4);
  expect(await team.listIncidents()).toMatchObject([{ state: 'resolved' }]);
});

test('a full thin pool and the container that it has stopped are one incident', async () => {
  const { team, pools } = await startWithPools('thin');
  pools.m2 = 'incus-thin-full/thin';
  expect(listCalls(await team.watch())).toMatchObject([saying(/local is full on m2.*Enlarge/s)]);
  pools.m2 = 'incus-volume-aborted/thin';
  await team.watch(10);
  expect(await team.listIncidents()).toMatchObject([{ state: 'open' }]);
  pools.m2 = 'incus-healthy/thin';
  await team.watch(4);
  expect(await team.listIncidents()).toMatchObject([{ state: 'resolved' }]);
});

test('a pool that keeps giving no answer is a warning that cannot be accepted, and no target', async () => {
  const { team, pools, answer } = await startWithPools('zloop');
  await answer('evacuate prod m2 --move-instances');
  await team.type('Ben', 'approve --confirm-stop 2');
  await team.watch(3);
  pools.m2 = 'incus-measurement-hangs/zloop';
  const messages = await team.watch();
  expect(messages).toContainEqual(expect.objectContaining(saying(/local gives no answer on m2/, { mentions: [] })));
  expect(messages.map(({ text }) => text).join()).not.toContain('Accept warning');
  expect(await answer('restore prod m2 --move-instances')).toMatchObject(saying(/local gives no answer on m2/));
  expect(team.store.listRuns({})).toMatchObject([{ strategy: 'evacuate', state: 'succeeded' }]);
});

test('an inactive thin pool takes instances, with a warning', async () => {
  const { pools, answer } = await startWithPools('thin');
  pools.m1 = 'incus-healthy/thin error Not supported';
  const warning = saying(/to m1, where Lockstep could not\s+measure their storage pool/);
  expect(await answer('ok-to-stop prod m2')).toMatchObject(warning);
  expect(await answer('evacuate prod m2 --move-instances')).toMatchObject(warning);
});

test('a degraded zpool can be accepted, and blocks no reboot', async () => {
  const { team, pools, answer } = await startWithPools('mirror');
  pools.m2 = 'incus-mirror-degraded/mirror';
  const [warning] = await team.watch();
  expect(warning).toMatchObject(saying(/local has lost a disk on m2/, { mentions: [] }));
  await team.press('Ada', warning, 'Accept warning', 'a disk is ordered');
  expect(await answer('status prod')).toMatchObject(saying(/healthy/));
  expect(await answer('reboot prod m1')).toMatchObject(saying(/approval needed/));
});
