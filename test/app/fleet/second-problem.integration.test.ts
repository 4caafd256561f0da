/** An incident, its card and its report stay true when there is a second problem. */
import { expect, test } from 'vitest';
import { killDaemon } from '../../../src/simulator/model/advance.ts';
import { setInstanceState } from '../../simulator/model-services.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { listCalls, saying, startTeam } from './team.ts';

async function runWithApproval(team, line: string, minutes = 4): Promise<void> {
  await team.type('Ada', line);
  await team.type('Ben', 'approve');
  await team.watch(minutes);
  expect((await team.store.listRuns({}))[0].state).toBe('succeeded');
}

const readRows = (report: string, title: string): readonly string[] =>
  report.split(`## ${title}\n\n`)[1].split('\n\n')[0].split('\n').slice(2);

test('a repair of one member leaves the incident of a dead host red, and the report tells both', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  prod.cutPower(['m2']);
  const [card] = await team.watch(20);
  injectFault(prod, prod.member('m1'), 'crash');
  await team.watch();
  expect(card.text).toMatch(/• .*m2.*\n.*• .*m1|• .*m1.*\n.*• .*m2/);

  await team.press('Ada', card, 'Plan recovery');
  await team.watch(1);
  expect(card).toMatchObject(saying(/approval needed/, { tone: 'danger' }));
  await team.type('Ben', 'approve');
  await team.watch(10);
  expect(card).toMatchObject(saying(/m2 is down.*db2 and web2 may be down.*Now: /s, { tone: 'danger' }));
  expect(await team.listIncidents()).toMatchObject([{ state: 'open', mitigated: null }]);

  await team.watch(85);
  repairHost(prod, prod.member('m2'));
  await team.watch(5);
  const [incident] = await team.listIncidents();
  const report = await team.readReport(incident);
  expect(incident.state).toBe('resolved');
  expect(report).toMatch(/^# prod: m2 is down \(lasted about 1 h 59 min\)\n/);
  expect(report).toMatch(/Severity: critical \(at first major\)/);
  expect(readRows(report, 'Problems')).toEqual([
    expect.stringMatching(/^\| m2 is down \|.*\| 1 h 58 min to 2 h \| Went away/),
    expect.stringMatching(/m1.*\| Starting LXD/),
  ]);
  expect(readRows(report, 'Instance downtime')[0]).toMatch(/^\| db2, web2 \| Were down \| 1 h 58 min to 1 h 59 min/);
  expect(report).toMatch(/At least one member was .* for 1 h 58 min to 2 h/);
  expect(report).toContain(
    'db2 and web2 were down for about 1 h 59 min. The cluster API was down for about 4 to 5 min.',
  );
  expect(report).toContain('web3 kept running but could not be managed for about 3 to 5 min.');
  expect(report).toMatch(/\| \S+ to 04:30 \| LXD has failed on m1 \(ended by starting LXD on m1\) \|/);
  expect(report).toMatch(/\| \S+ to 04:30 \| The cluster has no quorum \|/);
  expect(report).toMatch(/\| \S+ to 06:06 \| m2 is down \|/);
});

test('the instances of a host that was only cut off were not down', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  injectFault(prod, prod.member('m2'), 'partition');
  const [card] = await team.watch(10);
  expect(card.text).toContain('db2 and web2 may be down');
  repairHost(prod, prod.member('m2'));
  await team.watch(5);
  expect(card.text).toMatch(/resolved.*db2 and web2 kept running/s);
});

test('an unrelated run neither mitigates an incident nor gets credit for it', async () => {
  const team = await startTeam({ name: 'prod', size: 5 });
  const { prod } = team.sites;
  prod.cutPower(['m5']);
  await team.watch();
  await runWithApproval(team, 'restart prod m2');
  expect(await team.listIncidents()).toMatchObject([{ state: 'open' }]);
  repairHost(prod, prod.member('m5'));
  await team.watch(5);
  expect(await team.readReport((await team.listIncidents())[0])).toMatch(
    /## Summary\n\n[^\n]* instances were down\.\n.*\| m5 is down \|.*\| Restarted LXD on m2 \(took \d+ s\) \|/s,
  );
});

test("a user's incident about something else is left to users", async () => {
  const team = await startTeam('prod');
  await team.type('Ada', 'incident open prod customers report packet loss');
  await runWithApproval(team, 'restart prod m2');
  await team.watch(10);
  expect(await team.listIncidents()).toMatchObject([{ state: 'open' }]);
});

test.for(['recover prod', 'incident reopen prod'])('"%s" takes over an outage that was dismissed', async (line) => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  injectFault(prod, prod.member('m3'), 'crash');
  await team.watch();
  await team.type('Ada', 'incident resolve');
  await team.watch(40);
  await team.type('Ada', line);
  expect(await team.watch(10)).not.toContainEqual(expect.objectContaining(saying(/went away|healthy again/)));
  await team.type('Ben', 'reject');
  repairHost(prod, prod.member('m3'));
  await team.watch(5);
  expect(team.store.findOpenIncident('prod')).toBeNull();
});

test('instances that die behind an accepted outage end the acceptance and call people', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  killDaemon(prod.world, prod.member('m3'), 'TERM');
  await team.watch();
  await team.type('Ada', 'watch accept prod daemon-down:m3 --reason "the instances run"');
  await team.watch(40);
  for (const instance of prod.member('m3').instances) setInstanceState(prod, instance.name, 'killed');
  expect(listCalls(await team.watch())).toHaveLength(1);
  expect((await team.type('Dan', 'status'))[0]).toMatchObject(saying(/db3 and web3 are down/, { tone: 'danger' }));
});

test("a person's title replaces that of the worst problem, also after the resolution", async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  prod.cutPower(['m2']);
  await team.watch();
  repairHost(prod, prod.member('m2'));
  await team.watch(5);
  expect(await team.type('Dan', 'incident title mine')).toMatchObject([saying(/operator/)]);
  await team.type('Ada', 'incident title prod "PDU 4 failed in rack B"');
  expect(await team.readReport((await team.listIncidents())[0])).toMatch(/^# .*: PDU 4 failed in rack B\n/);
});

test.for(['prod', 'ci'])('a cut of the link gets its own card, and leaves that of a dead host in %s', async (name) => {
  const team = await startTeam('prod', 'ci');
  team.sites[name].cutPower(['m3']);
  const [own] = await team.watch();
  team.setLink('down');
  const shared = (await team.watch()).find(({ thread }) => thread === null);
  expect([own, shared]).toMatchObject([saying(/m3 is down/), saying(/are unreachable/)]);
  await team.type('Ada', 'incident resolve only our VPN', shared.id);
  expect(team.store.listIncidents({ states: ['resolved'] })).toHaveLength(1);
  expect(team.store.findOpenIncident(name)).not.toBeNull();
});

test('a report does not count an older problem of another member', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  injectFault(prod, prod.member('m2'), 'ssh lost');
  await team.watch(60);
  injectFault(prod, prod.member('m3'), 'crash');
  await team.watch(5);
  repairHost(prod, prod.member('m3'));
  await team.watch();
  const report = await team.readReport((await team.listIncidents())[0]);
  expect(report).toMatch(
    /Impact\n\nm3 was out of service for about 4 to 6 min\. Monitoring saw no.*to repair:\*\* [456] min/s,
  );
});

test('a dead host keeps its row when a second one dies', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  for (const name of ['m2', 'm3']) {
    prod.cutPower([name]);
    await team.watch(name === 'm2' ? 5 : 20);
  }
  expect(readRows(await team.readReport((await team.listIncidents())[0]), 'Problems')[0]).toMatch(/^\| m2 is down/);
});

test.for([
  ['start with their daemon', ['m1'], /^\| db1, web1 \| Were down \| 29 min.* to 30 min/],
  ['are named before they start', ['m3', 'm1'], /^\| db1, web1 \| Were down \| 33 min.* to 34 min/],
])('the downtime of unnamed instances that %s counts from the silence of their host', async ([, order, row]) => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  prod.cutPower(['m1', 'm3']);
  await team.watch(20);
  prod.member('m1').socket.enabled = false;
  repairHost(prod, prod.member('m1'));
  await team.watch(10);
  for (const [index, name] of order.entries()) {
    if (index > 0) await team.watch(4);
    repairHost(prod, prod.member(name));
  }
  await team.watch(5);
  const report = await team.readReport((await team.listIncidents())[0]);
  expect(readRows(report, 'Instance downtime')).toContainEqual(expect.stringMatching(row));
});

test('a run gets credit for its own member only', async () => {
  const team = await startTeam({ name: 'prod', size: 5 });
  const { prod } = team.sites;
  for (const name of ['m4', 'm5']) injectFault(prod, prod.member(name), 'crash');
  await team.watch();
  await runWithApproval(team, 'restart prod m4', 0.5);
  repairHost(prod, prod.member('m5'));
  await team.watch(5);
  expect(readRows(await team.readReport((await team.listIncidents())[0]), 'Problems')).toEqual([
    expect.stringMatching(/\(m4\).*Starting LXD/),
    expect.stringMatching(/\(m5\).*Went away/),
  ]);
});

test('the report tells a power loss of all hosts from a cut of the link', async () => {
  const team = await startTeam('prod', 'ci');
  const { prod } = team.sites;
  prod.cutPower(prod.names);
  team.setLink('down');
  await team.watch(20);
  for (const name of prod.names) repairHost(prod, prod.member(name));
  team.setLink('up');
  await team.watch(6);
  expect(await team.readReport((await team.listIncidents('prod'))[0])).toMatch(/web3 \| Were down/);
  expect(await team.readReport((await team.listIncidents('ci'))[0])).toMatch(/No instance was found to be down/);
});
