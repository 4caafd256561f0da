/** What follows an incident does not inherit its severity or its title, and its report follows the evidence. */
import { expect, test } from 'vitest';
import { diagnose } from '../../../src/advice/triage.ts';
import { assessReportedHealth } from '../../../src/domain/watch/severity.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { startTeam } from './team.ts';

const listSeverities = (team, name: string) =>
  team.events.filter(({ event }) => event === name).map(({ severity }) => severity);

async function repair(team, ...members: readonly string[]): Promise<void> {
  for (const name of members) repairHost(team.sites.prod, team.sites.prod.member(name));
  await team.watch(6);
}

test('a minor relapse of a critical incident pages nobody until it gets worse', async () => {
  const team = await startTeam('prod');
  const site = team.sites.prod;
  for (const name of ['m2', 'm3']) injectFault(site, site.member(name), 'crash');
  await team.watch(3);
  await repair(team, 'm2', 'm3');
  expect(await team.listIncidents()).toMatchObject([{ state: 'resolved', severity: 'critical' }]);

  injectFault(site, site.member('m3'), 'crash');
  await team.watch(3);
  expect(listSeverities(team, 'incident.reopened')).toEqual(['minor']);
  expect(listSeverities(team, 'incident.updated')).toEqual([]);

  site.cutPower(['m3']);
  await team.watch(4);
  expect(listSeverities(team, 'incident.updated')).toEqual(['major']);
  await repair(team, 'm3');
  expect(await team.listIncidents()).toMatchObject([{ state: 'resolved', severity: 'critical', reopens: 1 }]);
});

test('incident open opens a new incident right after a minor one', async () => {
  const team = await startTeam('prod');
  injectFault(team.sites.prod, team.sites.prod.member('m2'), 'crash');
  await team.watch(3);
  await repair(team, 'm2');
  await team.type('Ada', 'incident open prod "Customers cannot reach the shop"');
  expect(await team.listIncidents()).toMatchObject([
    { severity: 'minor', state: 'resolved' },
    { title: 'Customers cannot reach the shop', severity: 'major', state: 'open' },
  ]);
});

test('incident open during a minor incident calls people', async () => {
  const team = await startTeam('prod');
  injectFault(team.sites.prod, team.sites.prod.member('m2'), 'crash');
  await team.watch(3);
  await team.type('Ada', 'incident open prod "Customers cannot reach the shop"');
  expect(listSeverities(team, 'incident.updated')).toEqual(['major']);
});

test('a follow-up during a partition leaves the summary and the cause to the final evidence', async () => {
  const team = await startTeam('prod');
  await team.watch(2);
  injectFault(team.sites.prod, team.sites.prod.member('m3'), 'partition');
  await team.watch(4);
  await team.type('Ada', 'incident report --follow-up "Check the switch (@Ben) by 31 Jan"');
  await repair(team, 'm3');
  const { file } = team.messages.findLast((message) => message.file !== undefined);
  expect(file).toContain('1 of 3 members was unavailable');
  expect(file).toContain('m3 could not be reached over the network, but did not restart');
  expect(file).toContain('Check the switch by 31 Jan');
  expect(file).not.toContain('No owner');
});

test('a host that a run reboots is not critical for status or the metrics', async () => {
  const team = await startTeam({ name: 'prod', hasMetrics: true });
  team.sites.prod.member('m2').faults.failsToBoot = true;
  await team.type('Ada', 'reboot prod m2');
  await team.type('Ben', 'approve --confirm-stop 2 --no-wait');
  await team.watch(4);
  const { prober, clusters, releases } = team.process.deps;
  const probing = prober.probe(clusters[0]);
  await team.wait(30);
  const observation = await probing;
  const run = team.store.findActiveRun('prod');
  const assess = (active) =>
    assessReportedHealth(observation, diagnose(observation, releases), { run: active, incident: null });
  expect([run.state, assess(run), assess(null)]).toEqual(['running', 'warning', 'critical']);
  expect(team.metrics.alerts.alerts).toEqual([]);
});
