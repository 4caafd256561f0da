/** A release that is scheduled for staging and then for prod. */
import { expect, test } from 'vitest';
import { REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import { injectFault } from '../../tools/explorer/hosts.ts';
import { listCalls, saying, startTeam } from './team.ts';

const APPROVALS = { required: 1, allowRequester: false, console: true, breakGlass: [], expiresMs: 900_000 };

async function start(prod = {}) {
  const team = await startTeam('staging', { name: 'prod', ...prod });
  for (const site of Object.values(team.sites)) {
    site.release(site.builds.higher.revision);
    for (const member of site.world.state.members) site.world.disk(member).write(REBOOT_REQUIRED_FILE, '');
  }
  return team;
}

const listRuns = async (team) => (await team.store.listRuns({})).toReversed();
const listResults = async (team) => (await listRuns(team)).map((run) => `${run.cluster} ${run.strategy} ${run.state}`);
const crash = (site, members = ['m2', 'm3']) =>
  members.forEach((name) => injectFault(site, site.member(name), 'crash'));

/** Ada requests everything, and Ben then approves it, the last request first. */
async function schedule(team) {
  for (const line of [
    'upgrade staging --at "in 5m"',
    'upgrade prod --at "in 20m"',
    'reboot prod --needed --at "in 20m"',
  ])
    await team.type('Ada', line);
  for (const { id, plan } of (await listRuns(team)).toReversed())
    await team.type(
      'Ben',
      `approve ${id}${plan.instancesStopped > 0 ? ` --confirm-stop ${plan.instancesStopped}` : ''} &`,
    );
}

test('prod follows staging, and is rebooted after its upgrade', async () => {
  const team = await start({ upgradeAfter: 'staging' });
  await schedule(team);
  await team.watch(45);
  expect(await listResults(team)).toEqual([
    'staging upgrade succeeded',
    'prod upgrade succeeded',
    'prod reboot succeeded',
  ]);
});

test('an outage on staging stops the rollout, and its card names the upgrade', async () => {
  const team = await start({ upgradeAfter: 'staging' });
  await schedule(team);
  await team.watch(10);
  crash(team.sites.staging);
  const [card] = listCalls(await team.watch(3));
  expect(card).toMatchObject(saying(/began \d+ min after the upgrade/));
  await team.press('Ben', card, 'Acknowledge');
  expect(listCalls(await team.watch(10))).toMatchObject([
    saying(/upgraded only after staging.*unresolved incident.*status staging/s, { mentions: ['slack:U1'] }),
  ]);
  expect(await listResults(team)).toEqual(['staging upgrade succeeded', 'prod upgrade stale', 'prod reboot stale']);
  expect(team.sites.prod.member('m1').revision).toBe(team.sites.prod.builds.lower.revision);
});

test.for([
  ['does not run this release', () => undefined],
  ['could not be checked', (team) => team.setLink('down', ['staging'])],
])('prod is held back if staging %s, also without monitoring there', async ([reason, inject]) => {
  const team = await start({ upgradeAfter: 'staging' });
  await team.type('Ada', 'watch off staging');
  await team.type('Ada', 'upgrade prod --at "in 3m"');
  await team.type('Ben', 'approve &');
  inject(team);
  expect(listCalls(await team.watch(5)).at(-1).text).toContain(`staging ${String(reason)}`);
  expect(await listResults(team)).toEqual(['prod upgrade stale']);
});

test('without the setting, the plan warns of an incident that followed the release elsewhere', async () => {
  const team = await start();
  await team.type('Ada', 'upgrade staging');
  await team.type('Ben', 'approve');
  crash(team.sites.staging);
  await team.watch(3);
  await team.type('Ada', 'upgrade prod');
  await team.watch(1);
  expect(team.messages.at(-1)).toMatchObject(
    saying(/On staging, the critical incident .* after the upgrade to this release/),
  );
});

test('a scheduled plan waits longer for its approval, and keeps no repair waiting', async () => {
  const team = await start({ approvals: { ...APPROVALS, scheduledExpiresMs: 86_400_000 } });
  await team.type('Ada', 'upgrade prod --at "in 2d"');
  await team.watch(16);
  crash(team.sites.prod, ['m2']);
  const [card] = listCalls(await team.watch(3));
  await team.press('Ada', card, 'Plan recovery');
  await team.watch(1);
  await team.press('Ben', card, 'Approve');
  await team.watch(2);
  expect(await listResults(team)).toEqual(['prod upgrade awaiting-approval', 'prod restart succeeded']);
});
