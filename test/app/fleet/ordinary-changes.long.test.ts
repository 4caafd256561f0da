/**
 * Planned work and changes of the member list call nobody, unless they fail.
 *
 * @covers src/app/problems src/app/watch src/domain/problems src/domain/watch
 */
import { expect, test } from 'vitest';
import { listCalls, ON_CALL, saying, startTeam } from './team.ts';
import { injectFault } from '../../tools/explorer/hosts.ts';

async function scheduleBoth() {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  prod.release(prod.builds.higher.revision);
  const at = new Date(team.clock.nowMs() + 10 * 60_000).toISOString().slice(0, 16);
  for (const command of ['upgrade prod', 'reboot prod m2']) {
    const posted = await team.type('Ada', `${command} --at ${at}Z`);
    const card = listCalls(posted)[0];
    expect(card, posted.map(({ text }) => text).join('\n')).toBeDefined();
    await team.press('Ben', card, card.actions[0].label);
  }
  const listRuns = async () => team.store.listRuns({}).toReversed();
  return { team, prod, listRuns, boots: prod.member('m2').boots };
}

test('a reboot that is scheduled for the same time as the upgrade follows it, also after a restart', async () => {
  const { team, prod, listRuns, boots } = await scheduleBoth();
  expect(await team.type('Ada', 'reboot prod m3 --at "in 2 days"')).toMatchObject([saying(/only one scheduled run/)]);
  team.restart();
  const posts = await team.watch(25);
  const [upgrade, reboot] = await listRuns();
  expect([upgrade.state, reboot.state], posts.map(({ text }) => text).join('\n')).toEqual(['succeeded', 'succeeded']);
  expect(reboot.startedAt).toBeGreaterThanOrEqual(upgrade.endedAt);
  expect(prod.member('m2').revision).toBe(prod.builds.higher.revision);
  expect(prod.member('m2').boots).not.toBe(boots);
  expect(listCalls(posts)).toEqual([]);
});

test('without its upgrade, the reboot is canceled at once, and calls nobody', async () => {
  const { team, prod, listRuns, boots } = await scheduleBoth();
  await team.type('Ada', `abort ${(await listRuns())[0].id}`);
  expect(await team.watch(2)).toMatchObject([saying(/did not succeed/, { mentions: [] })]);
  expect(await team.watch(10)).toEqual([]);
  expect(prod.member('m2').boots).toBe(boots);
});

test('a pair that cannot start is one forecast and one call, and offers no plan that would be refused', async () => {
  const { team, prod } = await scheduleBoth();
  prod.cutPower(['m3']);
  await team.watch();
  expect(listCalls(await team.watch(12))).toMatchObject([
    saying(/will not start/, { mentions: ['slack:U1'] }),
    saying(/plan to upgrade .* was canceled/, { mentions: ['slack:U1', ON_CALL] }),
  ]);
  expect(team.messages.flatMap(({ actions }) => actions.map(({ label }) => label))).not.toContain('Plan again');
});

test.for([
  ['m4', (team) => team.clusters[0].members.pop()],
  ['node4', (team) => team.sites.prod.sql("UPDATE nodes SET name='node4' WHERE name='m4'")],
] as const)('calls people if %s dies before it is configured, even if that was accepted', async ([name, change]) => {
  const team = await startTeam({ name: 'prod', size: 4 });
  change(team);
  await team.press('Ada', (await team.watch())[0], 'Accept warning', 'tomorrow');
  team.sites.prod.cutPower(['m4']);
  expect(listCalls(await team.watch())).toMatchObject([saying(new RegExp(`${name} is offline`))]);
});

test('a renamed member is one warning with the rename', async () => {
  const team = await startTeam('prod');
  team.sites.prod.sql("UPDATE nodes SET name='node3' WHERE name='m3'");
  expect(await team.watch()).toMatchObject([saying(/Rename m3 to node3 in clusters\.yaml/, { mentions: [] })]);
});

test('a cluster of 50 members is healthy, and its two faults are told apart', async () => {
  const team = await startTeam({ name: 'big', size: 50, isMonitored: false });
  const { big } = team.sites;
  expect(await team.type('Dan', 'status')).toMatchObject([saying(/50 of 50 members online/, { tone: 'good' })]);
  big.cutPower(['m17']);
  injectFault(big, big.member('m42'), 'crash');
  await team.watch(2);
  expect((await team.type('Dan', 'status'))[0].text).toMatch(/m17 is down, and LXD is down on m42/);
});
