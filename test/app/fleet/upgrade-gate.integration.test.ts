/** What an upgrade waits and pauses for once it has begun, on the simulator's model. */
import { expect, test } from 'vitest';
import { listMemberOperations } from '../../../src/simulator/model/operations.ts';
import { updateLeader } from '../../../src/simulator/model/raft.ts';
import { submitRequest } from '../../../src/simulator/model/user-requests.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { afterStage, approve, canWrite, cutOff, findNewestRun, measureOutageAfterFault } from './procedure-requests.ts';
import { startTeam } from './team.ts';

async function planUpgrade(size = 3, pair = 'fixed') {
  const team = await startTeam({ name: 'prod', builds: { pair, from: 'lower' }, size });
  const site = team.sites.prod;
  site.release(site.builds.higher.revision);
  await team.type('Ada', 'upgrade prod');
  const { stages, outage } = (await findNewestRun(team)).plan;
  return {
    team,
    site,
    order: outage.order.flat(),
    findStage: (kind: string) => stages.find(({ steps }) => steps[0].call.kind === kind),
    listUpgraded: () => site.names.filter((name) => site.member(name).revision === site.builds.higher.revision),
  };
}

test.for([
  [3, 0],
  [3, 1],
  [3, 2],
  [5, 4],
])(
  'of %i members, number %i is cut off after the canary: it pauses, and resumes after the repair',
  async ([size, position]) => {
    const { team, site, order, findStage, listUpgraded } = await planUpgrade(size);
    const member = order[position];
    expect(await measureOutageAfterFault(team, findStage('check-upgraded'), () => cutOff(site, member))).toBe(0);
    expect([(await findNewestRun(team)).state, listUpgraded()]).toEqual(['paused', [order[0]]]);
    const card = team.messages.findLast(({ text }) => text.includes('upgrade paused')).text;
    expect(card).toMatch(new RegExp(`${member} is cut off.*Resume`, 's'));
    const status = (await team.type('Ada', 'status prod')).at(-1).text;
    expect(status).toMatch(new RegExp(`${member} is cut off`));

    for (const { faults } of site.world.state.members) faults.cuts = {};
    updateLeader(site.world);
    await team.type('Ada', 'resume retry');
    await team.watch(5);
    expect([(await findNewestRun(team)).state, listUpgraded(), canWrite(site)]).toEqual([
      'succeeded',
      site.names,
      true,
    ]);
  },
);

test('it pauses while an old daemon serves if the host of its last member stops answering', async () => {
  const { team, site, order, findStage, listUpgraded } = await planUpgrade(5);
  const inject = (): void => injectFault(site, site.member(order.at(-1)), 'power loss');
  expect(await measureOutageAfterFault(team, findStage('check-upgraded'), inject)).toBe(0);
  expect([(await findNewestRun(team)).state, listUpgraded()]).toEqual(['paused', [order[0]]]);
});

// The old daemon of the pair `plain` crash-loops beside an upgraded member, and that of `fixed` waits.
test.for([
  ['plain', 0],
  ['plain', 1],
  ['plain', 2],
  ['fixed', 1],
  ['fixed', 2],
])('with the builds %s, a retry finishes it after member number %i has lost power', async ([pair, position]) => {
  const { team, site, order, findStage, listUpgraded } = await planUpgrade(3, pair);
  const member = site.member(order[position]);
  await measureOutageAfterFault(team, findStage('check-upgraded'), () => injectFault(site, member, 'power loss'));
  expect([(await findNewestRun(team)).state, listUpgraded()]).toEqual(['paused', [order[0]]]);

  repairHost(site, member);
  await team.watch(2);
  await team.type('Ada', 'resume retry');
  await team.watch(8);
  expect([listUpgraded(), canWrite(site)]).toEqual([site.names, true]);
  const card = team.messages.findLast(({ text }) => text.includes('upgrade paused')).text;
  expect(card).toMatch(new RegExp(`final verification.*went down on ${member.name}`, 's'));
});

test("the canary waits for a user's move between the other members", async () => {
  const { team, site, order, findStage, listUpgraded } = await planUpgrade();
  const [, source, target] = order;
  const instance = site.member(source).instances[0].name;
  submitRequest(site.world, { kind: 'stop', instance, durationMs: 1000 });
  await team.wait(2);
  site.probeMs = 5000;
  afterStage(team, findStage('prepare-upgrade'), () => {
    submitRequest(site.world, { kind: 'move', instance, target, durationMs: 240_000 });
  });
  await approve(team);
  await team.watch(3);
  expect(listMemberOperations(site.world).map(({ action }) => action)).toContain('move');
  expect([(await findNewestRun(team)).state, listUpgraded()]).toEqual(['running', []]);
  await team.watch(7);
  expect([(await findNewestRun(team)).state, listUpgraded()]).toEqual(['succeeded', site.names]);
  expect(site.member(target).instances.map(({ name }) => name)).toContain(instance);
});
