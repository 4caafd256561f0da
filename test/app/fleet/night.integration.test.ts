/** What happens while nobody is watching: repeated alerts, handovers, and repairs outside the maintenance window. */
import { describe, expect, test } from 'vitest';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { listCalls, listTopLevel, ON_CALL, saying, startTeam } from './team.ts';

const toMinutes = (calls, from: number) => calls.map(({ at }) => Math.round((at - from) / 300_000) * 5);
const listLabels = ({ actions }) => actions.map(({ label }) => label);
const findRun = async (team) => (await team.store.listRuns({ limit: 1 }))[0];

async function crash(team, members = ['m2', 'm3']) {
  for (const member of members) injectFault(team.sites.prod, team.sites.prod.member(member), 'crash');
  return listCalls(await team.watch())[0];
}

test('an alert is repeated until someone acknowledges it, in chat and to the webhook', async () => {
  const team = await startTeam('prod');
  const card = await crash(team);
  const events = team.events.length;
  const reminders = listCalls(await team.watch(80));
  expect(toMinutes(reminders, card.at)).toEqual([15, 75]);
  expect(reminders[1]).toMatchObject(
    saying(/critical incident has not been acknowledged/, { mentions: [ON_CALL], thread: null }),
  );
  expect(team.events.slice(events).map(({ event }) => event)).toEqual(['incident.updated', 'incident.updated']);
  await team.press('Ben', reminders[1], 'Acknowledge');
  expect(listCalls(await team.watch(250))).toEqual([]);
});

describe('after an acknowledgment', () => {
  async function loseHost(spec = {}) {
    const team = await startTeam({ name: 'prod', ...spec });
    team.sites.prod.cutPower(['m2']);
    const [card] = await team.watch();
    await team.press('Ada', card, 'Acknowledge');
    await team.watch(30);
    return { team, card };
  }

  test('a lost quorum is announced in the channel and repeated, and the lead stays', async () => {
    const { team, card } = await loseHost();
    const from = team.messages.length;
    await crash(team, ['m3']);
    const [announcement] = listTopLevel(team.messages.slice(from));
    expect(announcement).toMatchObject(saying(/the API is down\. Incident i\w+ is now critical/, { tone: 'danger' }));
    expect(await team.listIncidents()).toMatchObject([{ state: 'open', lead: expect.stringContaining('Ada') }]);
    expect(listLabels(card)).toEqual(['Acknowledge', 'Plan recovery']);
    expect(listCalls(await team.watch(16))).toMatchObject([saying(/critical incident has not been acknowledged/)]);

    await team.press('Ben', announcement, 'Acknowledge');
    expect(listCalls(await team.watch(80))).toEqual([]);
    expect(await team.listIncidents()).toMatchObject([{ state: 'acknowledged', lead: expect.stringContaining('Ada') }]);
  });

  test('a second loss of quorum is repeated too, although the incident is critical already', async () => {
    const { team } = await loseHost();
    await crash(team, ['m3']);
    await team.type('Ada', 'incident ack');
    repairHost(team.sites.prod, team.sites.prod.member('m3'));
    await team.watch(30);
    const from = team.messages.length;
    await crash(team, ['m3']);
    await team.watch(16);
    expect(listTopLevel(team.messages.slice(from))).toMatchObject([
      saying(/has a new alert/),
      saying(/not been acknowledged/),
    ]);
  });

  test('a quorum that keeps getting lost calls again every hour', async () => {
    const { team } = await loseHost();
    const { prod } = team.sites;
    async function loseQuorum(minutes: number): Promise<void> {
      injectFault(prod, prod.member('m3'), 'crash');
      await team.watch(minutes);
      repairHost(prod, prod.member('m3'));
      await team.watch(3);
    }
    for (let count = 0; count < 4; count += 1) await loseQuorum(3);
    await team.type('Ada', 'incident ack');
    const from = team.messages.length;
    for (let count = 0; count < 4; count += 1) await loseQuorum(10);
    expect(listCalls(team.messages.slice(from))).toEqual([]);
    for (let count = 0; count < 3; count += 1) await loseQuorum(10);
    expect(listCalls(team.messages.slice(from))).toMatchObject([saying(/flapping/), saying(/not been acknowledged/)]);
  });

  test('a severity that a person raises needs no new acknowledgment', async () => {
    const { team } = await loseHost();
    await team.type('Ada', 'incident severity critical');
    await team.watch(1);
    expect(listCalls(await team.watch(20))).toEqual([]);
  });

  test('a cluster that does not return from a shared outage is repeated', async () => {
    const team = await startTeam('staging', 'prod');
    team.setLink('down');
    await team.press('Ada', listCalls(await team.watch(5))[0], 'Acknowledge');
    team.setLink('up', ['staging']);
    const [call] = listCalls(await team.watch(5));
    expect(listLabels(call)).toContain('Acknowledge');
    expect(listCalls(await team.watch(16))).toMatchObject([saying(/^\W*prod: .*not been acknowledged/)]);
  });
});

describe('with slow approvers', () => {
  const approvals = { required: 1, allowRequester: false, console: true, breakGlass: [], expiresMs: 86_400_000 };
  const listReminders = (messages) => listCalls(messages).filter(({ text }) => text.includes('not been acknowledged'));

  test('an unrelated plan holds no reminder back', async () => {
    const team = await startTeam({ name: 'prod', approvals });
    await team.type('Ada', 'unhold prod');
    await crash(team);
    expect(listReminders(await team.watch(18))).toHaveLength(1);
  });

  test('a repair answers the calls before it, and no later one', async () => {
    const team = await startTeam({ name: 'prod', size: 5, approvals });
    team.sites.prod.cutPower(['m5']);
    const card = await crash(team, ['m4']);
    await team.type('Ada', 'restart prod m4');
    expect(listReminders(await team.watch(30))).toEqual([]);
    expect(listLabels(card)).toEqual(['Approve', 'Reject', 'Details']);

    await crash(team, ['m2']);
    expect(listLabels(card)).toEqual(['Acknowledge', 'Approve', 'Reject', 'Details']);
    expect(listReminders(await team.watch(18))).toHaveLength(1);
  });
});

test('only a command mitigates a live outage, and the card still says what is down', async () => {
  const team = await startTeam('prod');
  const card = await crash(team);
  expect(listLabels(card)).toEqual(['Acknowledge', 'Plan recovery']);
  expect((await team.type('Ada', 'incident mitigate')).map(({ text }) => text).join()).toMatch(
    /mitigated\. Still open/,
  );
  await team.watch(1);
  expect(card.summary).toMatch(/down/);
});

test("a user's incident does not end with an outage that was resolved by hand before it", async () => {
  const team = await startTeam('prod');
  await crash(team, ['m3']);
  await team.type('Ada', 'incident resolve "waits for a spare part"');
  await team.watch(35);
  await team.type('Ada', 'incident open prod "the load balancer drops requests"');
  repairHost(team.sites.prod, team.sites.prod.member('m3'));
  await team.watch(5);
  expect(await team.listIncidents()).toMatchObject([{ state: 'resolved' }, { origin: 'person', state: 'open' }]);
});

test('a reminder names what is wrong now', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  await crash(team);
  repairHost(prod, prod.member('m3'));
  const [reminder] = listCalls(await team.watch(18));
  expect(reminder.text).toMatch(/not been acknowledged.* m2/s);
  expect(reminder.text).not.toMatch(/m3|quorum/i);
});

test.for(['no cluster', 'staging', 'prod'])('a shared outage has one reminder, also with %s muted', async (muted) => {
  const clusters = ['staging', 'prod', 'edge'];
  const team = await startTeam(...clusters);
  team.setLink('down');
  await team.watch(5);
  if (clusters.includes(muted)) await team.type('Ada', `watch mute ${muted} 8h`);
  const [reminder, ...others] = listCalls(await team.watch(20));
  expect(others).toEqual([]);
  expect(reminder.mentions).toEqual([ON_CALL]);
  expect(clusters.filter((name) => reminder.summary.includes(name))).toEqual(clusters.filter((name) => name !== muted));
  await team.press('Ben', reminder, 'Acknowledge');
  expect(team.store.listIncidents({})).toMatchObject(clusters.map(() => ({ state: 'acknowledged' })));
});

test('a repair that awaits approval ends with its outage', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  const card = await crash(team, ['m2']);
  await team.press('Ada', card, 'Plan recovery');
  repairHost(prod, prod.member('m2'));
  await team.watch(1);
  expect(listCalls(await team.watch(18))).toEqual([]);
  expect((await findRun(team)).state).toBe('stale');
  expect(listLabels(card)).toEqual(['Report', 'Timeline', 'Edit report']);
});

test('a scheduled plan that is made again keeps its start time', async () => {
  const team = await startTeam('prod');
  const [card] = await team.type('Ada', 'reboot prod m2 --at "sat 02:00"');
  const { startsAt } = (await findRun(team)).plan;
  await team.watch(17);
  await team.press('Ada', card, 'Plan again');
  expect(await findRun(team)).toMatchObject({ state: 'awaiting-approval', plan: { startsAt } });
});

test('the approver hears what is down, the requester that the plan has expired, and the team that nothing was done', async () => {
  const team = await startTeam('prod');
  const card = await crash(team);
  await team.press('Ada', card, 'Plan recovery');
  await team.watch(1);
  expect(listCalls(team.messages).at(-1)).toMatchObject({
    mentions: ['slack:U2'],
    summary: expect.stringMatching(/approval needed.*\. The API is down\.$/),
  });
  expect(listCalls(await team.watch(18)).map(({ mentions }) => mentions)).toEqual([
    ['slack:U2'],
    ['slack:U1'],
    [ON_CALL],
  ]);
});

test('after a handover, the lead is mentioned, and the card and "incident show" have the note', async () => {
  const team = await startTeam('prod');
  team.sites.prod.cutPower(['m2']);
  const [card] = await team.watch();
  expect(card.actions.find(({ style }) => style === 'primary').label).toBe('Acknowledge');
  await team.type('Ada', 'ack', card.id);
  await team.type('Ada', 'note Do NOT remove m2', card.id);
  await team.type('Ada', 'incident lead <@U3>', card.id);
  expect((await crash(team, ['m3'])).mentions).toEqual(['slack:U3', ON_CALL]);
  expect(card.text).toContain('Note from Ada: “Do NOT remove m2”');
  expect(await team.type('Dan', 'incident show')).toMatchObject([saying(/Still open: .*m2.*Do NOT remove m2/s)]);

  expect((await team.type('Ada', 'incident lead the night shift')).at(0)).toMatchObject(
    saying(/only if you name them/),
  );
});

describe('outside the maintenance window', () => {
  const CLOSED = { days: ['sat'], from: '01:00', to: '02:00', timezone: 'UTC' };
  const APPROVALS = { required: 1, allowRequester: false, expiresMs: 900_000, console: true };

  test('an exempt repair runs after its approval, but routine work does not', async () => {
    const team = await startTeam({ name: 'prod', changeWindow: { ...CLOSED, exemptRepairs: true } });
    const card = await crash(team, ['m2']);
    for (const line of ['restart prod', 'restart prod m2 --snapd']) {
      await team.type('Ada', line);
      const { id } = await findRun(team);
      expect((await team.type('Ben', `approve ${id}`))[0]).toMatchObject(saying(/allowed only on Sat/));
      await team.type('Ada', `reject ${id}`);
    }
    await team.press('Ada', card, 'Plan recovery');
    await team.watch(1);
    expect((await findRun(team)).state).toBe('awaiting-approval');
    await team.press('Ben', card, 'Approve');
    await team.watch(2);
    expect((await findRun(team)).state).toBe('succeeded');
  });

  test("each way that an outage's card names leads to the repair", async () => {
    const team = await startTeam({ name: 'prod', changeWindow: CLOSED });
    const card = await crash(team);
    const findCommand = (name: string) => new RegExp(`/lxd (${name} \\w+)`).exec(card.text)[1];
    await team.press('Ada', card, 'Plan recovery');
    await team.watch(1);
    expect(card.text).not.toContain('--at window');
    const explain = findCommand('explain');
    await team.press('Ada', card, 'Reject');
    expect((await team.type('Ada', explain)).map(({ text }) => text).join()).toMatch(/sudo .*start/);

    await team.press('Ada', card, 'Plan recovery');
    await team.watch(1);
    team.clusters[0].changeWindow = { ...CLOSED, exemptRepairs: true };
    await team.type('Ben', findCommand('approve'));
    await team.watch(2);
    expect((await findRun(team)).state).toBe('succeeded');
  });

  test.for([
    [[], /No one can approve this yet.*To repair now/s],
    [['slack:U3'], /closed until Sat.*break-glass approval from.*--break-glass/s],
  ])('the card says that %j can approve, and has no Approve button', async ([breakGlass, text]) => {
    const team = await startTeam({ name: 'prod', changeWindow: CLOSED, approvals: { ...APPROVALS, breakGlass } });
    const card = await crash(team);
    const from = team.messages.length;
    await team.press('Ada', card, 'Plan recovery');
    await team.watch(1);
    expect(card.text).toMatch(text);
    expect(listLabels(card)).toEqual(['Reject', 'Details']);
    expect(team.messages.slice(from).flatMap(({ mentions }) => mentions)).toEqual(breakGlass);
  });
});
