/** The rounds of an update schedule, from their request to their result. */
import { describe, expect, test } from 'vitest';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { getPackages } from '../../../src/simulator/model/packages.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { listStagedFiles } from '../../simulator/model-updates.ts';
import { APPROVER, kernel, nightly, schedule, startSite } from './scheduled-site.ts';
import { ON_CALL, saying } from './team.ts';

const PROD = { name: 'prod', ...schedule('every', 'tue') };
const PAIR = [
  { name: 'staging', ...schedule('every', 'tue') },
  { name: 'prod', upgradeAfter: 'staging', ...schedule('every', 'thu') },
];
const asksApproval = (cluster: string) => saying(new RegExp(`${cluster}: .*approval needed`), { mentions: [APPROVER] });
const listStates = (site, cluster = 'prod') => site.listRuns(cluster).map(({ state }) => state);

/** Returns the site on a Wednesday, a day before the request, with a kernel on its mirror. */
async function start(...specs) {
  const site = await startSite(...specs);
  await site.liveUntil('wed');
  site.publish(kernel(83));
  expect(site.takeCalls()).toEqual([]);
  return site;
}

test('a round is requested three working days ahead, needs one approval, and survives restarts', async () => {
  const site = await start(PROD);
  expect((await site.type('Ada', 'status prod'))[0].text).toMatch(
    /Next host update: Tue .* \(02:00 Europe\/Berlin\)\. Lockstep requests it on Thu/,
  );
  await site.liveUntil('thu');
  const [card, ...others] = site.takeCalls();
  expect([card, others]).toMatchObject([asksApproval('prod'), []]);
  expect(card.text).toMatch(/Requested by Lockstep's schedule.*Starts +Tue .*Duration +About 30 min/s);
  site.restart();
  await site.liveUntil('fri');
  expect(await site.approveAll()).toBe(1);
  site.restart();
  await site.liveUntil('wed');
  expect(listStates(site)).toEqual(['succeeded']);
  expect(site.listKernels('prod')).toEqual(Array(3).fill('6.8.0-83-generic'));
  await site.liveUntil('wed');
  expect([listStates(site), site.takeCalls()]).toEqual([['succeeded'], []]);
});

test('a round without an approval gets one reminder, and one call whose button plans it again', async () => {
  const site = await start(PROD);
  await site.liveUntil('sun');
  expect(site.takeCalls()).toMatchObject([asksApproval('prod')]);
  await site.liveUntil('mon');
  expect(site.takeCalls()).toMatchObject([saying(/still needs approval/, { mentions: [APPROVER] })]);
  await site.liveUntil('tue');
  const calls = site.takeCalls();
  expect(calls).toMatchObject([saying(/expired without approval/, { mentions: [ON_CALL] })]);
  await site.press('Ada', calls[0], 'Plan again');
  await site.approveAll();
  await site.liveUntil('wed');
  expect(listStates(site)).toEqual(['expired', 'succeeded']);
});

test('a late approval of a round is not advised to request a time that has passed', async () => {
  const site = await start(PROD);
  await site.liveUntil('tue');
  const [answer] = await site.type('Ben', `approve ${site.listRuns()[0].id}`);
  expect(answer.text).toMatch(/expired.*update-hosts prod .*--at <time>/s);
});

test('a refused round is said once, and its button keeps the time', async () => {
  const site = await start(PROD);
  await site.type('Ada', 'watch off prod');
  site.setLink('down');
  await site.liveUntil('thu');
  site.restart();
  await site.liveUntil('fri');
  const calls = site.takeCalls();
  expect(calls).toMatchObject([
    saying(/prod: The host update of Tue .* could not be planned/, { mentions: [ON_CALL] }),
  ]);
  expect(site.events.filter(({ event }) => event === 'warning')).toHaveLength(1);
  site.setLink('up');
  await site.press('Ada', calls[0], 'Plan again');
  await site.approveAll();
  await site.liveUntil('mon');
  expect(listStates(site)).toEqual(['approved']);
  await site.liveUntil('tue');
  expect(listStates(site)).toEqual(['succeeded']);
});

describe('if Lockstep is down', () => {
  async function goDown(site, days: number): Promise<void> {
    site.process.life.isOver = true;
    site.skip(days * DAY_MS);
    site.restart();
    await site.watch(2);
  }

  test('at the time of the request, it requests the round on the next working morning', async () => {
    const site = await start(PROD);
    await goDown(site, 3);
    expect(site.takeCalls()).toEqual([]);
    await site.liveUntil('mon');
    expect(site.takeCalls()).toMatchObject([asksApproval('prod')]);
  });

  test('until after the start, it says once that the round was missed', async () => {
    const site = await start(PROD);
    await goDown(site, 6);
    await goDown(site, 1);
    const calls = site.takeCalls();
    expect(calls).toMatchObject([saying(/host update of Tue .* was missed/, { mentions: [ON_CALL] })]);
    await site.press('Ada', calls[0], 'Plan again');
    expect(listStates(site)).toEqual(['awaiting-approval']);
  });

  test('between the request and its record, it does not request the round again', async () => {
    const site = await start(PROD);
    const record = site.store.getMeta('update-round:prod');
    await site.liveUntil('thu');
    await site.store.setMeta('update-round:prod', record);
    await site.approveAll();
    await site.liveUntil('tue');
    expect([listStates(site), site.takeCalls().length]).toEqual([['succeeded'], 1]);
  });
});

describe('with upgradeAfter', () => {
  test('both clusters are planned together, so prod does not get a kernel that comes out in between', async () => {
    const site = await start(...PAIR);
    await site.liveUntil('thu');
    await site.watch(3);
    expect(site.takeCalls()).toMatchObject([asksApproval('staging'), asksApproval('prod')]);
    await site.approveAll();
    await site.liveUntil('tue');
    site.publish(kernel(84));
    await site.liveUntil('thu');
    expect(['staging', 'prod'].flatMap(site.listKernels)).toEqual(Array(6).fill('6.8.0-83-generic'));
  });

  test('a package that staging holds is left out of prod, and the card says why', async () => {
    const site = await start(...PAIR);
    site.publish(UPDATES.withoutReboot);
    getPackages(site.listHosts('staging')[1]).installed.curl.isHeld = true;
    await site.liveUntil('thu');
    await site.watch(3);
    expect(site.takeCalls()[1].text).toContain('Without curl, because staging will not have those versions');
    await site.approveAll();
    await site.liveUntil('thu');
    expect(['curl', 'sudo'].map((name) => site.listVersions('prod', name)[0])).toEqual(['8.5.0-2', '1.9.15-4']);
  });

  test('if staging is not approved, prod is held back and people are told once', async () => {
    const site = await start(...PAIR);
    await site.liveUntil('fri');
    await site.approveAll(['prod']);
    await site.liveUntil('mon');
    site.takeCalls();
    await site.liveUntil('wed');
    await site.goTo('02:00');
    expect(site.takeCalls()).toMatchObject([saying(/expired/), saying(/will not start.*versions of the kernel/s)]);
    expect(listStates(site)).toEqual(['stale']);
  });
});

describe('a window that is too short', () => {
  async function startShort() {
    const site = await start({ ...PROD, ...nightly('02:20') });
    const { world, sql } = site.sites.prod;
    world.timing.installMs = 12 * 60_000;
    sql("INSERT INTO config (key, value) VALUES ('cluster.healing_threshold', '60')");
    return site;
  }

  test('ends the run with healing on, and the rest needs only its approval', async () => {
    const site = await startShort();
    await site.liveUntil('thu');
    expect(site.takeCalls()[0].text).toMatch(
      /The window closes at .*02:20 Europe\/Berlin\), so some hosts may be left/,
    );
    await site.approveAll();
    site.publish(kernel(84));
    await site.liveUntil('tue');
    const [first] = site.listRuns();
    const card = site.messages.find(({ thread, text }) => thread === null && text.includes(`Run ${first.id}`));
    expect(card.text).toMatch(/2 hosts updated, 1 rebooted, 2 left for the next window.*finished m3 and m1/s);
    expect(first.steps.filter(({ id }) => id.includes('healing')).map(({ note }) => note.code)).toEqual([
      'answer',
      'answer',
    ]);
    expect(site.takeCalls()).toMatchObject([saying(new RegExp(`approval needed.*based on run ${first.id}`, 's'))]);
    await site.approveAll();
    await site.liveUntil('wed');
    expect(listStates(site)).toEqual(['succeeded', 'succeeded']);
    expect(site.listKernels('prod')).toEqual(Array(3).fill('6.8.0-83-generic'));
    expect(site.events.map(({ event }) => event)).not.toContain('run.paused');
    expect(site.listHosts('prod').flatMap((host) => listStagedFiles(site.sites.prod.world.disk(host)))).toEqual([]);
  });

  test("the rest of a user's run keeps that user as its requester", async () => {
    const site = await startShort();
    await site.type('Ada', 'update-hosts prod --at window');
    await site.approveAll();
    await site.goTo('02:00');
    await site.watch(2);
    expect(site.listRuns()[1]).toMatchObject({ requestedBy: 'slack:U1', requesterDescribedAs: 'Lockstep for Ada' });
  });
});
