/** The step that waits for a returning member's peers, and what a rolling run stores for each host. */
import { expect, test } from 'vitest';
import { injectFaults } from '../../simulator/faults.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { afterStage, approve, findNewestRun } from './procedure-requests.ts';
import { startTeam } from './team.ts';

async function rebootAll(size: number) {
  const team = await startTeam({ name: 'prod', size, isMonitored: false });
  await team.type('Ada', 'reboot prod');
  await approve(team);
  await team.watch(3 * size);
  const { id, state, steps } = await findNewestRun(team);
  const entries = team.store.listTimeline({ run: id }).filter(({ kind }) => kind.startsWith('step-'));
  return { state, steps: steps.length / size, entries: entries.length / size };
}

test('a host has as many steps and entries in a large cluster as in a small one', async () => {
  const small = await rebootAll(3);
  expect(small.state).toBe('succeeded');
  expect(await rebootAll(6)).toEqual(small);
});

test('the pause names every peer that has not reconnected, each with its own cause', async () => {
  const team = await startTeam({ name: 'prod', size: 5 });
  const site = team.sites.prod;
  await team.type('Ada', 'reboot prod m2');
  const { stages } = (await findNewestRun(team)).plan;
  const online = stages.find(({ steps }) => steps[0].call.kind === 'await-online');
  afterStage(team, online, () => {
    injectFault(site, site.member('m4'), 'power loss');
    injectFaults(site, [['stopped daemon', 'm5']]);
  });
  await approve(team);
  await team.watch(6);
  const paused = await findNewestRun(team);
  expect(paused.state).toBe('paused');
  expect(paused.explanation.filter(({ code }) => code === 'step-open')).toMatchObject([
    { member: 'm4', note: { code: 'limit', last: { code: 'unreachable' } } },
    { member: 'm5', note: { code: 'limit', last: { code: 'answer' } } },
  ]);
  expect(await team.readReport(paused)).toMatch(/on m4: .*; on m5: /);

  for (const name of ['m4', 'm5']) repairHost(site, site.member(name));
  await team.wait(60);
  await team.type('Ada', 'resume retry &');
  await team.watch(6);
  expect((await findNewestRun(team)).state).toBe('succeeded');
});
