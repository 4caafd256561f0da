/** People can tell who has silenced a cluster's alerts, and why. */
import { expect, test } from 'vitest';
import { listTopLevel, saying, startTeam } from './team.ts';

async function readTimeline(team): Promise<string> {
  return (await team.type('Dan', 'timeline prod')).map(({ text }) => text).join('\n');
}

test('a mute is on the timeline, in the list and in the webhook, with its author and reason', async () => {
  const team = await startTeam('prod');
  const mute = /Ada muted prod until .* \(“disk swap”\)/;
  const posted = await team.type('Ada', 'watch mute prod 2h --reason "disk swap"');
  expect([...posted, ...(await team.watch(1))]).toMatchObject([saying(mute, { user: null, mentions: [] })]);
  expect(await readTimeline(team)).toMatch(mute);
  expect(await team.type('Dan', 'watch list')).toMatchObject([saying(mute)]);
  expect(team.events.at(-1)).toMatchObject(saying(mute, { event: 'notice', cluster: 'prod' }));
  await team.watch(121);
  expect((await team.type('Dan', 'watch list'))[0].text).not.toContain('muted');
});

test("each change reaches the cluster's channel, wherever it was typed", async () => {
  const team = await startTeam({ name: 'prod', channels: { slack: 'C2', discord: null } });
  for (const line of ['mute prod 2h', 'unmute prod', 'off prod --reason "being moved"', 'on prod'])
    await team.type('Ada', `watch ${line}`);
  await team.watch(1);
  expect(listTopLevel(team.messages).filter(({ channel }) => channel === 'C2')).toMatchObject([
    saying(/Ada muted prod until/),
    saying(/Ada unmuted prod/),
    saying(/Ada turned monitoring off for prod \(“being moved”\)/),
    saying(/Ada turned monitoring on for prod/),
  ]);
});

test('a mute says which one it replaces', async () => {
  const team = await startTeam('prod');
  await team.type('Ada', 'watch mute prod sat 02:00-04:00');
  const replaces = /This replaces the mute from Sat .*02:00.* until Sat .*04:00/;
  expect(await team.type('Ada', 'watch mute prod 2h')).toMatchObject([saying(replaces)]);
  expect(await readTimeline(team)).toMatch(replaces);
});

test('a mute of an unmonitored cluster promises no probes, and does not hide who turned monitoring off', async () => {
  const roles = { viewers: ['*'], operators: ['slack:U1', 'slack:U2'], approvers: [] };
  const team = await startTeam({ name: 'prod', roles });
  await team.type('Ada', 'watch off prod --reason "being moved"');
  const [reply] = await team.type('Ben', 'watch mute prod 1h');
  expect(reply.text).toMatch(/Monitoring is off for prod/);
  expect(reply.text).not.toMatch(/keeps probing/);
  await team.watch(62);
  expect(await team.type('Dan', 'watch list')).toMatchObject([saying(/Ada turned monitoring off .*being moved/)]);
});

test.for([
  ['prod 2h disk swap', 'disk swap'],
  ['prod for 2 hours PSU of m2', 'PSU of m2'],
  ['prod 2h tomorrow', null],
  ['prod 2h starting at 22:00', null],
  ['prod 2h on Saturday', null],
  ['prod 2h and staging', null],
  ['prod 18:00 Berlin time please', null],
  ['2h stagng', null],
])('"watch mute %s" has the reason %s, or is refused', async ([words, reason]) => {
  const team = await startTeam('prod', { name: 'staging', channels: { slack: 'C2', discord: null } });
  await team.type('Ada', `watch mute ${words}`);
  const [{ text }] = await team.type('Dan', 'watch list');
  expect(/muted prod until .*?(?: \(“(.*)”\))?\.$/m.exec(text)?.[1] ?? null).toBe(reason);
  expect(text.includes('muted')).toBe(reason !== null);
});

test('the reason of "watch off" without its option is refused with the line to type', async () => {
  const team = await startTeam('prod');
  expect(await team.type('Ada', 'watch off prod being moved')).toMatchObject([
    saying(/watch off prod --reason "being moved"/),
  ]);
});
