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
