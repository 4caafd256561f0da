/** What a team reads during outages with several facts: one headline, one title, and one reply for each probe. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { listCalls, listTopLevel, ON_CALL, startTeam } from './team.ts';

async function startOutage(...faults: readonly (readonly [string, string])[]) {
  const team = await startTeam('prod');
  const site = team.sites.prod;
  const harm = (member, fault) => injectFault(site, site.member(member), fault);
  const repair = (...names) => names.forEach((name) => repairHost(site, site.member(name)));
  for (const [member, fault] of faults) harm(member, fault);
  const posted = await team.watch(3);
  const [card] = listTopLevel(posted);
  const readStatus = async () => listTopLevel(await team.type('Ada', 'status prod')).at(-1);
  return { team, harm, repair, posted, card, readStatus };
}

const listReplies = (messages) => messages.filter(({ thread }) => thread !== null);

test.each([
  ['prod: the API is down', ['m2', 'crash'], ['m3', 'crash']],
  ['prod: the API is down', ['m1', 'firewall'], ['m2', 'firewall'], ['m3', 'firewall']],
  ['prod: LXD is down on all 3 members', ['m1', 'crash'], ['m2', 'crash'], ['m3', 'crash']],
  ['prod: m3 is cut off from m1 and m2', ['m3', 'firewall']],
  ['prod: m2 and m3 are not responding, and m1 has no quorum', ['m2', 'power loss'], ['m3', 'power loss']],
])('the alert and status share the headline "%s"', async (headline, ...faults) => {
  const { card, readStatus, posted } = await startOutage(...faults);

  expect(card.summary).toBe(headline);
  expect((await readStatus()).summary).toBe(headline);
  expect(card.text.match(/Now:/g)).toHaveLength(1);
  expect(listReplies(posted)).toHaveLength(1);
});

test('the webhook says that the API is down, and why', async () => {
  const { team } = await startOutage(['m2', 'crash'], ['m3', 'crash']);

  expect(team.events).toMatchObject([
    { event: 'incident.opened', text: expect.stringMatching(/the API is down\. Cause: .* on m2 and m3/) },
  ]);
});

test('a lost quorum that stopped daemons explain is in the JSON and in explain, and has no line on a card', async () => {
  const { team, card, readStatus, repair } = await startOutage(['m2', 'crash'], ['m3', 'crash']);

  expect(card.text).toContain('Only 1 of 3 database voters is running.');
  for (const { text } of [card, await readStatus()]) expect(text).not.toContain('The database has no quorum');
  expect((await team.type('Ada', 'explain prod')).map(({ text }) => text).join()).toContain(
    'The database has no quorum',
  );
  repair('m2', 'm3');
  await team.watch(4);
  const [incident] = await team.listIncidents();
  const [summary] = (await team.readReport(incident)).split('<details>');
  expect(summary).not.toContain('The database has no quorum');
  expect(summary).toContain('| LXD has failed on m2 and m3 |');
});

test('a second fault is one reply in the thread, which calls people and names the instances', async () => {
  const { team, harm, card } = await startOutage(['m2', 'power loss']);
  await team.type('Ada', 'incident ack prod');

  harm('m3', 'crash');
  const posted = await team.watch(3);

  expect(card.text).toContain('led by Ada · new alert');
  expect(listReplies(posted)).toEqual(listCalls(posted));
  expect(listCalls(posted).map(({ text }) => text)).toEqual([
    expect.stringMatching(
      /Now critical: the API is down\.[^]*on m3[^]*cannot be managed[^]*Now: Start LXD on m3[^]*Then check/,
    ),
  ]);
});

test('the list, the card, the webhook and the report give an incident one title', async () => {
  const { team, harm, repair, card } = await startOutage(['m3', 'firewall']);
  harm('m2', 'power loss');
  repair('m3');
  await team.watch(40);
  repair('m2');
  await team.watch(5);

  const [incident] = await team.listIncidents();
  expect(incident).toMatchObject({ state: 'resolved', title: 'm2 is down' });
  expect(card.text).toMatch(/What was wrong:\s+• m2 is down\s+• m3 is cut off from m1 and m2/);
  expect(team.events.at(-1).text).toContain('m2 is down');
  expect(await team.readReport(incident)).toMatch(/^# prod: m2 is down/);
});

test('a title that a user has given stays', async () => {
  const { team, harm } = await startOutage(['m3', 'firewall']);
  await team.type('Ada', 'incident title prod "Switch failure in rack 2"');

  harm('m2', 'power loss');
  await team.watch(10);

  expect(await team.listIncidents()).toMatchObject([{ title: 'Switch failure in rack 2' }]);
});

test('the card of a flapping link says that it is gone for now, and what to do', async () => {
  const { team, harm, repair, card } = await startOutage(['m2', 'firewall']);
  for (let returns = 0; returns < 3; returns += 1) {
    repair('m2');
    await team.watch(3);
    harm('m2', 'firewall');
    await team.watch(2);
  }
  repair('m2');
  await team.watch(3);

  expect(card.summary).toBe('prod: the problem is gone for now');
  expect(card.text).toContain('Now: Find out why it keeps coming back.');
});

test('the incident of a host that does not return from its reboot leads to the host and then to the paused run, and blames no repair', async () => {
  const team = await startTeam('prod');
  const site = team.sites.prod;
  site.member('m2').faults.failsToBoot = true;
  await team.type('Ada', 'reboot prod m2');
  await team.type('Ben', 'approve --confirm-stop 2');
  await team.watch(3);

  const card = listTopLevel(team.messages).find(({ summary }) => summary === 'prod: m2 is down');
  expect(card.text).toMatch(/Now: Check the power and network of m2\. Then resume run r\w+\./);

  site.member('m2').faults.failsToBoot = false;
  repairHost(site, site.member('m2'));
  await team.watch(2);
  await team.type('Ada', 'resume retry');
  await team.watch(10);
  const report = await team.readReport((await team.listIncidents())[0]);
  expect(report).toMatch(/db2 and web2 were down for .*## Events.*Ada (?:began|asked) to reboot m2.*Rebooted m2/s);
});

test.each([
  ['power loss', 'm3 is down', 'Check the power and network of m3', 'Check the power and network of m3'],
  ['firewall', 'm3 is cut off from m1 and m2', 'Restore the cluster network on m3', 'Make the cluster port'],
])('after a %s during a restart, its repair comes before the run', async (fault, headline, cardStep, statusStep) => {
  const team = await startTeam('prod');
  const site = team.sites.prod;
  await team.type('Ada', 'restart prod');
  const approval = team.type('Ben', 'approve');
  while (!team.messages.some(({ summary }) => /step \d of/.test(summary))) await setImmediate();
  injectFault(site, site.member('m3'), fault);
  await approval;
  await team.watch(5);

  const card = listTopLevel(team.messages).find(({ summary }) => summary === `prod: ${headline}`);
  expect(card.text.replaceAll(/\s+/g, ' ')).toMatch(new RegExp(`Now: ${cardStep}.*\\. Then resume run`));
  expect(listReplies(team.messages).find(({ text }) => text.includes('Detected')).text).toContain(`Now: ${statusStep}`);
  const pauses = listReplies(team.messages).filter(({ summary }) => summary.includes('paused'));
  expect(pauses.map(({ mentions }) => mentions)).toEqual([['slack:U1', ON_CALL]]);
  const status = listTopLevel(await team.type('Ada', 'status prod')).at(-1);
  expect(status.text.match(/Now:.*/g)).toEqual([expect.stringContaining(statusStep)]);
});

test('instances that keep running get no reply of their own', async () => {
  const { team, harm } = await startOutage(['m3', 'firewall']);

  harm('m2', 'hang');
  const posted = await team.watch(3);

  expect(listReplies(posted).map(({ text }) => text)).toEqual([
    expect.stringMatching(/hung on m2[^]*cannot be managed/),
  ]);
});

test('an evacuation says how to end it', async () => {
  const team = await startTeam('prod');
  await team.type('Ada', 'evacuate prod m2 --move-instances');
  await team.type('Ben', 'approve --confirm-stop 2');
  await team.watch(1);

  const card = listTopLevel(team.messages).find(({ summary }) => summary === 'prod: m2 evacuated');
  expect(card.text).toMatch(/Now: When your work on m2 is done, run .*restore prod m2/);
});

test('the incident of an evacuated host says who may be working on it, and is not called healthy afterward', async () => {
  const team = await startTeam('prod');
  const site = team.sites.prod;
  await team.type('Ada', 'evacuate prod m2 --move-instances --reason "replace a DIMM"');
  await team.type('Ben', 'approve --confirm-stop 2');
  injectFault(site, site.member('m2'), 'hang');

  const card = listTopLevel(await team.watch(4)).find(({ summary }) => summary === 'prod: LXD is hung on m2');
  expect(card.text).toMatch(/by Ada: “replace a DIMM”/);
  await team.type('Ada', 'incident note prod "Still in the rack"');
  expect(card.text).toContain('Note from Ada: “Still in the rack”');

  repairHost(site, site.member('m2'));
  await team.watch(4);
  expect(card.text.replaceAll(/\s+/g, ' ')).toMatch(/The outage is over\..*Still open: m2 is evacuated/);
});

test('planned work that awaits approval is not on the card of an outage, and is still open in its report', async () => {
  const team = await startTeam('prod');
  team.sites.prod.poolFreeGib.m3 = 0;
  const [card] = listCalls(await team.watch(6));
  await team.type('Ada', 'restart prod m2');
  await team.watch(1);

  expect(card.summary).toBe('prod: Storage pool local is full on m3');
  expect(card.text).toContain('Now: Delete snapshots');
  const [summary] = (await team.readReport((await team.listIncidents()).at(-1))).split('<details>');
  expect(team.store.listRuns({})).toMatchObject([{ state: 'awaiting-approval' }]);
  expect(await team.readReport((await team.listIncidents()).at(-1))).toMatch(/Time to detect:\*\* at most [45] min/);
  expect(summary).toMatch(/## Still open[^]*The run to restart LXD on m2 .* Awaiting approval/);
  expect(summary).toMatch(/is full on m3: .*db3.* cannot write[^]*could not write[^]*up to about 4 min late/);
});

test('a member that still waits for the lost leader is not blamed, and is no problem of the resolved incident', async () => {
  const builds = { timing: { deadConnectionJitterMs: 60_000 } };
  const team = await startTeam({ name: 'prod', builds });
  const site = team.sites.prod;
  await team.wait(28);
  injectFault(site, site.member('m1'), 'partition');
  const card = listTopLevel(await team.watch(4)).find(({ summary }) => summary.includes('m1 is down'));
  expect(card.first).toMatch(/m\d is reconnecting to the database after the loss of m1\./);

  repairHost(site, site.member('m1'));
  await team.watch(4);
  expect(card.text).toContain('What was wrong: m1 is cut off from the cluster.');
});
