/** A reboot or a host update that is scheduled for prod, which follows staging. */
import { expect, test } from 'vitest';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { formatApproveCommand } from '../../../src/messages/cards/plan.ts';
import { offerPackages } from '../../../src/simulator/model/packages.ts';
import { REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { setInstanceState } from '../../simulator/model-services.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { installByHand } from './host-updates.ts';
import { listCalls, saying, startTeam } from './team.ts';

const TO_REQUESTER = { mentions: ['slack:U1'] };

const start = () => startTeam('staging', { name: 'prod', upgradeAfter: 'staging' });
const requireReboot = (site, name: string) => site.world.disk(site.member(name)).write(REBOOT_REQUIRED_FILE, '');
const findLastRun = async (team, cluster: string) => (await team.store.listRuns({ cluster, limit: 1 }))[0];

/** Ada requests the run, and Ben approves it. Returns the text of the approval card. */
async function request(team, line: string): Promise<string> {
  await team.type('Ada', line);
  await team.watch(0.2);
  const card = team.messages.findLast(({ text }) => text.includes('approval needed')).text;
  const { id, plan } = (await team.store.listRuns({ limit: 1 }))[0];
  await team.type('Ben', `${formatApproveCommand(id, plan)} &`);
  return card;
}

async function reboot(team, cluster: string, member = 'm1'): Promise<void> {
  await request(team, `reboot ${cluster} ${member}`);
  await team.watch(8);
  expect(await findLastRun(team, cluster)).toMatchObject({ state: 'succeeded' });
}

/** Schedules a reboot of prod, and returns its approval card and what has become of it. */
async function rebootProdSoon(team, member = 'm1') {
  const card = await request(team, `reboot prod ${member} --at "in 3m"`);
  await team.watch(12);
  const { state, explanation } = await findLastRun(team, 'prod');
  return { card, state, obstacle: explanation?.[0]?.obstacle };
}

test('prod follows a reboot of staging that is scheduled earlier, without a warning', async () => {
  const team = await start();
  await request(team, 'reboot staging m1 --at "in 25m"');
  const card = await request(team, 'reboot prod m1 --at "in 40m"');
  expect(card).toMatch(/Starts .*UTC, if a reboot has worked on staging until then/);
  expect(card).not.toMatch(/will not start/);
  expect(listCalls(await team.watch(50))).toEqual([]);
  expect(await findLastRun(team, 'prod')).toMatchObject({ state: 'succeeded' });
});

test('without a reboot of staging, the card, the forecast and the start agree, and their advice works', async () => {
  const team = await start();
  const reason = /rebooted only after staging, and Lockstep has run no reboot on staging since/;
  expect(await request(team, 'reboot prod m1 --at "in 20m"')).toMatch(reason);
  expect(listCalls(await team.watch(22))).toMatchObject([saying(reason, TO_REQUESTER), saying(reason, TO_REQUESTER)]);
  expect(team.messages.find(({ thread }) => thread === null).text).toMatch(
    /Now: Run .*reboot staging --needed, then .*reboot prod m1 --at <time>/,
  );
  expect(team.messages.at(-1).text).toMatch(/Next: .*reboot staging --needed$/);
  await team.type('Ada', 'reboot staging --needed');
  expect(await findLastRun(team, 'staging')).toBeUndefined();
  expect(await rebootProdSoon(team)).toMatchObject({ state: 'succeeded' });
});

test('that staging had nothing to do counts only for a request within a day', async () => {
  const team = await start();
  await team.type('Ada', 'reboot staging --needed');
  team.skip(2 * DAY_MS);
  expect(await rebootProdSoon(team)).toMatchObject({ state: 'stale', obstacle: { of: 'no-run' } });
});

test('a run that rebooted nothing releases prod until staging needs a reboot', async () => {
  const team = await start();
  await request(team, 'reboot staging --needed --at "in 2m"');
  await team.watch(5);
  expect(await rebootProdSoon(team, 'm1')).toMatchObject({ state: 'succeeded' });
  requireReboot(team.sites.staging, 'm3');
  expect(await rebootProdSoon(team, 'm2')).toMatchObject({ state: 'stale', obstacle: { of: 'reboot-due' } });
  await reboot(team, 'staging', '--needed');
  requireReboot(team.sites.staging, 'm1');
  expect(await rebootProdSoon(team, 'm2')).toMatchObject({ state: 'succeeded' });
});

test.for([
  [14, 'succeeded'],
  [28, 'stale'],
])('%i days after the reboot of staging, that of prod ends as %s', async ([days, state]) => {
  const team = await start();
  await reboot(team, 'staging');
  team.skip(Number(days) * DAY_MS);
  expect(await rebootProdSoon(team)).toMatchObject({ state });
});

test('one reboot of staging releases each host of prod once', async () => {
  const team = await start();
  await reboot(team, 'staging');
  expect(await rebootProdSoon(team, 'm1')).toMatchObject({ state: 'succeeded' });
  const { startedAt } = await findLastRun(team, 'prod');
  expect(await rebootProdSoon(team, 'm2')).toMatchObject({ state: 'succeeded' });
  expect(await rebootProdSoon(team, 'm1')).toMatchObject({
    state: 'stale',
    obstacle: { of: 'no-run', since: startedAt },
  });
});

test('a reboot of staging that is scheduled later does not count', async () => {
  const team = await start();
  await request(team, 'reboot staging m1 --at "in 2h"');
  expect(await rebootProdSoon(team)).toMatchObject({
    card: expect.stringContaining('this run will not start'),
    obstacle: { of: 'no-run' },
  });
});

test('a reboot of staging that went stale holds prod despite an earlier success, until it is repeated', async () => {
  const team = await start();
  await reboot(team, 'staging');
  await request(team, 'reboot staging m2 --at "in 2m"');
  const { id } = await findLastRun(team, 'staging');
  await request(team, 'reboot prod m1 --at "in 40m"');
  team.setLink('down', ['staging']);
  await team.type('Ada', 'watch off staging');
  const calls = listCalls(await team.watch(8));
  expect(calls.at(-1)).toMatchObject(saying(new RegExp(`staging \\(run ${id}\\) did not succeed`), TO_REQUESTER));
  team.setLink('up');
  await reboot(team, 'staging', 'm2');
  await team.watch(35);
  expect(team.messages).toContainEqual(expect.objectContaining(saying(/can start .* after all/)));
  expect(await findLastRun(team, 'prod')).toMatchObject({ state: 'succeeded' });
});

test('prod is not rebooted if a host of staging has not come back', async () => {
  const team = await start();
  await request(team, 'reboot staging m1 --at "in 2m"');
  await request(team, 'reboot prod m1 --at "in 40m"');
  const isRebooting = async () =>
    (await findLastRun(team, 'staging')).steps.some(({ id, state }) => id.includes('reboot') && state !== 'pending');
  while (!(await isRebooting())) await team.wait(1);
  team.sites.staging.cutPower(['m1']);
  await team.watch(45);
  expect(await findLastRun(team, 'staging')).toMatchObject({ state: 'paused' });
  expect(await findLastRun(team, 'prod')).toMatchObject({ state: 'stale', startedAt: null });
  expect((await findLastRun(team, 'prod')).explanation[0].obstacle).toMatchObject({ of: 'incident-since' });
});

test('an incident since the reboot holds prod despite another reboot, unless the card warned of it', async () => {
  const team = await start();
  const { staging } = team.sites;
  await reboot(team, 'staging');
  await request(team, 'reboot prod m1 --at "in 25m"');
  for (const name of ['m2', 'm3']) injectFault(staging, staging.member(name), 'crash');
  await team.watch(3);
  for (const name of ['m2', 'm3']) repairHost(staging, staging.member(name));
  await team.watch(5);
  await reboot(team, 'staging', 'm2');
  await team.watch(10);
  expect((await findLastRun(team, 'prod')).explanation[0]).toMatchObject({ obstacle: { of: 'incident-since' } });
  expect(await rebootProdSoon(team)).toMatchObject({
    card: expect.stringMatching(/has had the incident i\w+ \(critical\)\. If you approve, this reboot goes ahead/),
    state: 'succeeded',
  });
});

test('an instance of staging that has died since the reboot holds prod', async () => {
  const team = await start();
  await reboot(team, 'staging');
  setInstanceState(team.sites.staging, 'web2', 'killed');
  await team.watch(3);
  expect(await rebootProdSoon(team)).toMatchObject({
    obstacle: { of: 'problem', title: expect.stringContaining('web2') },
  });
});

test('a reboot without a start time is only warned, and so is a dry run', async () => {
  const team = await start();
  const warning = /should be rebooted after staging, and Lockstep has run no reboot on staging/;
  expect((await team.type('Ada', 'reboot prod m1 --dry-run'))[0]).toMatchObject(saying(warning));
  expect(await request(team, 'reboot prod m1')).toMatch(warning);
  await team.watch(8);
  expect(await findLastRun(team, 'prod')).toMatchObject({ state: 'succeeded' });
});

test('a reboot that waits for an upgrade has its own forecast', async () => {
  const team = await start();
  for (const site of Object.values(team.sites)) site.release(site.builds.higher.revision);
  await request(team, 'upgrade staging');
  await team.watch(3);
  await request(team, 'upgrade prod --at "in 30m"');
  expect(await request(team, 'reboot prod m1 --at "in 30m"')).toMatch(
    /once upgrade \w+ has succeeded, and if a reboot has worked on staging/,
  );
  expect(listCalls(await team.watch(15))).toMatchObject([
    saying(/will not start.*no reboot on staging/s, TO_REQUESTER),
  ]);
});

function publish(team, offers, clusters = ['staging', 'prod']): void {
  for (const cluster of clusters)
    for (const host of team.sites[cluster].world.state.members) offerPackages(host, offers);
}

/** Schedules the host updates as the manual does. */
async function scheduleUpdates(team): Promise<void> {
  publish(team, UPDATES.kernel);
  await request(team, 'update-hosts staging --security --at "in 3m"');
  await request(team, 'update-hosts prod --security --at "in 20m"');
}

async function update(team, line: string): Promise<string> {
  await request(team, line);
  await team.watch(12);
  return team.store.listRuns({ limit: 1 })[0].state;
}

test("prod's hosts are updated if staging's update has succeeded", async () => {
  const team = await start();
  await scheduleUpdates(team);
  expect(listCalls(await team.watch(30))).toEqual([]);
  expect(await findLastRun(team, 'prod')).toMatchObject({ state: 'succeeded' });
});

test("prod's hosts are not updated if the installation has failed on staging", async () => {
  const team = await start();
  team.sites.staging.member('m1').faults.nextApt = 'no-initrd';
  await scheduleUpdates(team);
  await team.watch(22);
  expect(await findLastRun(team, 'staging')).toMatchObject({ state: 'paused' });
  const { state, startedAt, explanation } = await findLastRun(team, 'prod');
  expect([state, startedAt, explanation[0].code]).toEqual(['stale', null, 'rollout-held']);
});

test.for(['', '--at "in 3m"', '--dry-run'])(
  "a kernel that came out after staging's update is refused for prod: %s",
  async (option) => {
    const team = await start();
    publish(team, UPDATES.withoutReboot);
    expect(await update(team, 'update-hosts staging --security')).toBe('succeeded');
    publish(team, UPDATES.kernel);
    const refusal = (await team.type('Ada', `update-hosts prod --security ${option}`)).at(-1);
    expect(refusal.text).toContain('only after staging, which does not have these versions of the kernel');
    expect(refusal.actions.map(({ command }) => command)).toEqual([
      'update-hosts staging --security',
      `update-hosts prod --security --except linux ${option}`.trim(),
    ]);
    expect(await findLastRun(team, 'prod')).toBeUndefined();
  },
);

test('a kernel counts only once staging runs it, and then also months later', async () => {
  const team = await start();
  publish(team, UPDATES.kernel);
  for (const name of team.sites.staging.names) installByHand(team.sites.staging, name, UPDATES.kernel);
  await team.watch(2);
  expect((await team.type('Ada', 'update-hosts prod')).at(-1).text).toContain('versions of the kernel');
  await reboot(team, 'staging', '--needed');
  team.skip(60 * DAY_MS);
  expect(await update(team, 'update-hosts prod --at "in 3m"')).toBe('succeeded');
});

test("prod is held back if staging's scheduled update is canceled", async () => {
  const team = await start();
  await scheduleUpdates(team);
  await team.type('Ada', `abort ${(await findLastRun(team, 'staging')).id}`);
  await team.watch(22);
  expect((await findLastRun(team, 'prod')).explanation[0].obstacle).toEqual({ of: 'older-packages', names: ['linux'] });
});

test('an urgent fix of prod is only warned if staging cannot be read', async () => {
  const team = await start();
  publish(team, UPDATES.withoutReboot);
  await team.type('Ada', 'watch off staging');
  team.setLink('down', ['staging']);
  expect(await request(team, 'update-hosts prod')).toMatch(/should be updated after staging, and staging could not be/);
});
