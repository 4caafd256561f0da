/** A line that silences or decides something, and has two plausible readings, changes nothing. */
import { expect, test } from 'vitest';
import { saying, startTeam } from './team.ts';

const listStates = async (team) => (await team.store.listRuns({ limit: 10 })).map(({ state }) => state);

test("a decision in the overview's thread needs a cluster, and so does a short prefix of another cluster's run", async () => {
  const team = await startTeam('ci', 'prod');
  await team.type('Ada', 'restart ci m2');
  const [overview] = await team.type('Ben', 'status');
  const [prod] = await team.type('Ben', 'status prod');
  for (const line of ['approve', 'abort', 'reject not now'])
    expect(await team.type('Ben', line, overview.id)).toMatchObject([saying(/needs a cluster or a run ID.*on ci/s)]);
  expect(await team.type('Ben', 'approve r', prod.id)).toMatchObject([saying(/on ci .*Give its whole ID/s)]);
  expect((await team.type('Ben', 'runs', overview.id))[0]).toMatchObject(saying(/ci/));
  expect(await listStates(team)).toEqual(['awaiting-approval']);
  await team.type('Ben', 'reject ci: not now', overview.id);
  expect(await listStates(team)).toEqual(['rejected']);
});

test('a cluster name that was typed as two words is refused with both readings', async () => {
  const team = await startTeam('prod', 'prod-eu');
  await team.type('Ada', 'restart prod m2');
  expect(await team.type('Ben', 'reject prod eu not now')).toMatchObject([
    saying(/reject prod-eu not now.*reject prod: eu not now/s),
  ]);
  expect(await listStates(team)).toEqual(['awaiting-approval']);
  await team.type('Ben', 'reject prod: eu not now');
  expect(await listStates(team)).toEqual(['rejected']);
});

test("ack and note need no command name in an incident's thread", async () => {
  const team = await startTeam('prod');
  team.sites.prod.cutPower(['m2']);
  const [card] = await team.watch();
  await team.type('Ben', 'ack?', card.id);
  expect(await team.listIncidents()).toMatchObject([{ acknowledged: null }]);
  await team.type('Ben', 'ack', card.id);
  await team.type('Ben', 'note: do not remove m2', card.id);
  const [incident] = await team.listIncidents();
  expect(incident.acknowledged).not.toBeNull();
  expect(await team.readReport(incident)).toContain('do not remove m2');
});

test('a mistake in an acceptance is named, with the line to type', async () => {
  const team = await startTeam('prod');
  for (const [line, reply] of [
    ['disk-low m2 30d --reason ordered', /one word.*watch accept prod disk-low:m2 30d --reason ordered/s],
    ['disk-low:m2 30d new disk ordered', /needs --reason.*disk-low:m2 30d --reason "new disk ordered"/s],
    ['disk-low:m2 --reason disk ordered 30d', /m2 30d --reason "disk ordered".*--reason "disk ordered 30d"/s],
    ['disk-low:m2 --reason "recheck in 30d"', /has no open warning/],
    ['disk-low:m2 3M --reason ordered', /minutes or months: use 3min or 90d/],
  ])
    expect(await team.type('Ada', `watch accept prod ${line}`)).toMatchObject([saying(reply)]);
});

test.for([
  ['reboot prod --at 22h30 m2', /duration or a time of day: use 22h30m or 22:30/],
  ['reboot prod m2 --at 02h00', /use 2h00m or 02:00/],
  ['reboot prod m2 --at "friday midnight"', /start or the end of that day/],
  ['watch mute prod until midnight tomorrow', /start or the end of that day/],
  ['watch mute prod 2:30', /use 2h30m or 02:30/],
  ['watch mute prod fri 22:00 - mon 06:00 CET', /not a valid period.*from sunday 02:00 to 04:00/s],
  ['watch mute prod eu 2h', /Next: \/lxd watch mute prod-eu 2h$/],
  ['watch accept prod disk-low 3m --reason budget', /minutes or months/],
  ['approve prod eu', /Next: \/lxd approve prod-eu$/],
  ['approve prod_eu', /Did you mean "?prod-eu/],
  ['approve prod at 03:00', /Unexpected argument/],
])('"%s" is refused with its cause', async ([line, reply]) => {
  const team = await startTeam('prod', 'prod-eu');
  expect(await team.type('Ada', line)).toMatchObject([saying(reply)]);
  expect(await listStates(team)).toEqual([]);
});

test('a member after a duration is not read as its minutes and seconds', async () => {
  const team = await startTeam('prod');
  await team.type('Ada', 'reboot prod --at 2h30 m2');
  expect(team.store.listRuns({})).toMatchObject([{ plan: { operation: { members: ['m2'] } } }]);
});

test.each([
  ['reject prod', null],
  ['reject on prod', null],
  ['reject prod is busy', 'prod is busy'],
])('%s records the reason %j', async (line, reason) => {
  const team = await startTeam('prod');
  await team.type('Ada', 'restart prod m2');
  await team.type('Ben', line);
  expect(team.store.listRuns({ limit: 1 })).toMatchObject([{ state: 'rejected', approvals: [{ reason }] }]);
});

test('a mute accepts a time with the look-alike colon that Slack shows', async () => {
  const team = await startTeam('prod');
  const replies = await team.type('Ada', 'watch mute prod from tomorrow 18\u223600+01:00 to 20:00');
  expect(replies).toMatchObject([saying(/17:00 UTC until .*19:00 UTC/)]);
});
