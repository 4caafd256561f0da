/** A release that is scheduled for staging and then for prod. */
import { expect, test } from 'vitest';
import { REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import { setInstanceState } from '../../simulator/model-services.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { listCalls, saying, startTeam } from './team.ts';

const APPROVALS = { required: 1, allowRequester: false, console: true, breakGlass: [], expiresMs: 900_000 };

const TO_REQUESTER = { mentions: ['slack:U1'] };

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
    'reboot staging --needed --at "in 5m"',
    'upgrade prod --at "in 40m"',
    'reboot prod --needed --at "in 40m"',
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
  await team.watch(65);
  expect(await listResults(team)).toEqual([
    'staging upgrade succeeded',
    'staging reboot succeeded',
    'prod upgrade succeeded',
    'prod reboot succeeded',
  ]);
});

test('an outage on staging stops the rollout, and its card names the upgrade', async () => {
  const team = await start({ upgradeAfter: 'staging' });
  await schedule(team);
  await team.watch(30);
  crash(team.sites.staging);
  const [card, forecast] = listCalls(await team.watch(4));
  expect(card).toMatchObject(saying(/began \d+ min after the rolling reboot/));
  expect(forecast).toMatchObject(saying(/will not start.*critical incident.*status staging/s, TO_REQUESTER));
  expect(team.events.at(-1)).toMatchObject(saying(/will not start/, { event: 'warning', cluster: 'prod' }));
  expect(await listResults(team)).toContain('prod upgrade approved');
  await team.press('Ben', card, 'Acknowledge');
  expect(listCalls(await team.watch(10))).toMatchObject([
    saying(/upgraded only after staging.*critical incident.*status staging/s, TO_REQUESTER),
  ]);
  expect(await listResults(team)).toEqual([
    'staging upgrade succeeded',
    'staging reboot succeeded',
    'prod upgrade stale',
    'prod reboot stale',
  ]);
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

async function upgradeStaging(team): Promise<void> {
  await team.type('Ada', 'upgrade staging');
  await team.type('Ben', 'approve staging');
  await team.watch(2);
}

async function loseQuorumBriefly(team): Promise<void> {
  const { staging } = team.sites;
  crash(staging);
  await team.watch(3);
  for (const name of ['m2', 'm3']) repairHost(staging, staging.member(name));
  await team.watch(4);
}

/** Returns the text of the approval card. */
async function scheduleProd(team, at: string): Promise<string> {
  await team.type('Ada', `upgrade prod --at "${at}"`);
  await team.watch(1);
  const card = team.messages.findLast(({ text }) => text.includes('approval needed')).text;
  await team.type('Ben', 'approve prod &');
  return card;
}

test.for([
  ['succeeded', false],
  ['stale', true],
])('prod has %s after an incident of which its card warned, if its return is %s', async ([result, returns]) => {
  const team = await start({ upgradeAfter: 'staging' });
  await upgradeStaging(team);
  await loseQuorumBriefly(team);
  expect(await scheduleProd(team, 'in 12m')).toMatch(/staging has had the incident i\w+ \(critical\)\. If you approve/);
  if (returns) await loseQuorumBriefly(team);
  await team.watch(15);
  expect(await team.listIncidents('staging')).toMatchObject([{ state: 'resolved', reopens: Number(returns) }]);
  expect((await listResults(team)).at(-1)).toBe(`prod upgrade ${String(result)}`);
});

test('the card says what the start will decide', async () => {
  const team = await start({ upgradeAfter: 'staging' });
  await upgradeStaging(team);
  setInstanceState(team.sites.staging, 'web1', 'killed');
  await team.watch(3);
  const reason = /staging has a new problem since its upgrade: .*web1/;
  expect(await scheduleProd(team, 'in 4m')).toMatch(reason);
  expect(listCalls(await team.watch(5))).toMatchObject([saying(reason, TO_REQUESTER)]);
});

test('an obstacle that may pass is reported once it has lasted, and so is its end, across a restart', async () => {
  const team = await start({ upgradeAfter: 'staging' });
  await upgradeStaging(team);
  await scheduleProd(team, 'in 110m');
  const card = team.messages.findLast(({ text }) => text.includes('approved, will upgrade'));
  const listForecasts = (messages) => messages.filter(({ thread }) => thread === card.id);
  setInstanceState(team.sites.staging, 'web1', 'killed');
  expect(listForecasts(await team.watch(14))).toEqual([]);
  expect(listForecasts(await team.watch(5))).toMatchObject([saying(/will not start.*web1/s, TO_REQUESTER)]);
  expect(card).toMatchObject(saying(/held back.*web1/s, { tone: 'warning' }));

  team.restart();
  expect(listForecasts(await team.watch(50))).toEqual([]);
  await team.type('Ada', 'watch accept staging instance-down --reason retired');
  expect(listForecasts(await team.watch(16))[0]).toMatchObject(saying(/can start .* after all/, { mentions: [] }));
  await team.watch(30);
  expect((await listResults(team)).at(-1)).toBe('prod upgrade succeeded');
});

test('shortly before the start, an obstacle is reported sooner', async () => {
  const team = await start({ upgradeAfter: 'staging' });
  await upgradeStaging(team);
  await scheduleProd(team, 'in 20m');
  setInstanceState(team.sites.staging, 'web1', 'killed');
  expect(listCalls(await team.watch(9))).toMatchObject([saying(/will not start.*web1/s, TO_REQUESTER)]);
});

test('a scheduled run says in advance that its own cluster has changed', async () => {
  const team = await start();
  await team.type('Ada', 'restart prod --at "in 3h"');
  await team.type('Ben', 'approve &');
  await team.type('Ada', 'watch off prod');
  team.sites.prod.cutPower(['m3']);
  expect(listCalls(await team.watch(50))).toMatchObject([saying(/will not start.*m3.*status prod/s, TO_REQUESTER)]);
  expect(await listResults(team)).toEqual(['prod restart approved']);
});

test("prod's requester hears that staging's upgrade was aborted before it began", async () => {
  const team = await start({ upgradeAfter: 'staging' });
  await team.type('Ada', 'upgrade staging --at "in 1h"');
  await team.type('Ben', 'approve staging &');
  expect(await scheduleProd(team, 'in 3h')).not.toMatch(/will not start/);
  expect(listCalls(await team.watch(35))).toEqual([]);
  await team.type('Ada', 'abort staging');
  expect(listCalls(await team.watch(18))).toMatchObject([saying(/will not start.*does not run this release/s)]);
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

test('that warning does not name a cluster that has another channel', async () => {
  const team = await start({ channels: { slack: 'C2', discord: null } });
  await team.type('Ada', 'upgrade staging');
  await team.type('Ben', 'approve');
  crash(team.sites.staging);
  await team.watch(3);
  await team.type('Ada', 'upgrade prod');
  await team.watch(1);
  expect(team.messages).toContainEqual(
    expect.objectContaining(saying(/On another cluster, a critical incident opened .* after the upgrade/)),
  );
  expect(JSON.stringify(team.messages)).not.toContain('On staging, the');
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
