/** A report gives a reader who was not there the facts that change its meaning. */
import { expect, test } from 'vitest';
import { findInstance, POWER_KEY } from '../../../src/simulator/model/evacuation.ts';
import { submitRequest } from '../../../src/simulator/model/user-requests.ts';
import { findScenario } from '../../../src/simulator/scenarios.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { listChartErrors } from '../../tools/partitions/chart-rules.ts';
import { listSummaryErrors, readSummary, readTable } from '../../tools/partitions/summary-rules.ts';
import { startTeam } from './team.ts';

async function readLastSummary(team): Promise<string> {
  const incident = (await team.listIncidents()).at(-1);
  const report = await team.readReport(incident);
  expect(listSummaryErrors(report)).toEqual([]);
  expect(listChartErrors(report, await team.readReport(incident, 'svg'))).toEqual([]);
  return readSummary(report);
}

async function playFault(team, member: string, fault, minutes = 10): Promise<void> {
  const { prod } = team.sites;
  injectFault(prod, prod.member(member), fault);
  await team.watch(minutes);
  repairHost(prod, prod.member(member));
  await team.watch(5);
}

async function runWithApproval(team, line: string, approval = 'approve'): Promise<void> {
  await team.type('Ada', line);
  await team.type('Ben', approval);
  await team.watch(5);
  expect((await team.store.listRuns({}))[0].state).toBe('succeeded');
}

test('an evacuation before the outage is told with its reason, and so is the restore that is still due', async () => {
  const team = await startTeam('prod');
  await runWithApproval(
    team,
    'evacuate prod m2 --move-instances --reason "replace a DIMM"',
    'approve --confirm-stop 2',
  );
  await playFault(team, 'm2', 'hang');
  expect(await readLastSummary(team)).toMatch(
    /## Events.*Ada evacuated m2: “replace a DIMM”.*LXD is hung on m2.*## Still open.*m2 is evacuated/s,
  );
});

test('an evacuation of another member, or one that a restore has ended, is left out', async () => {
  const team = await startTeam({ name: 'prod', size: 5 });
  await runWithApproval(team, 'evacuate prod m2 --move-instances', 'approve --confirm-stop 2');
  await playFault(team, 'm5', 'crash');
  expect(await readLastSummary(team)).not.toContain('Ada evacuated');
  await runWithApproval(team, 'restore prod m2 --move-instances', 'approve --confirm-stop 2');
  await playFault(team, 'm2', 'power loss');
  expect(await readLastSummary(team)).not.toContain('Ada evacuated');
});

test.for([
  [
    'partition',
    'is cut off from the cluster',
    'could not be reached over the network, but did not restart',
    'None observed',
  ],
  ['power loss', 'is down', 'went down and later restarted', 'Unsaved writes may have been lost with the host'],
])('a host that was called down after a %s is described by the final evidence', async ([fault, title, cause, risk]) => {
  const team = await startTeam('prod');
  await playFault(team, 'm2', fault);
  const summary = await readLastSummary(team);
  expect((await team.listIncidents())[0].title).toBe(`m2 ${title}`);
  expect(summary).toContain(`# prod: m2 ${title} (lasted about 10 min)`);
  expect(summary).toContain(`## Cause\n\nm2 ${cause}.`);
  expect(summary).toMatch(new RegExp(`^\\| db2, web2 \\| .* \\| about 10 min \\| ${risk} \\|$`, 'm'));
  expect(summary.includes('m2 is down')).toBe(title === 'is down');
});

test('an instance that its user starts just after its host has returned was not down', async () => {
  const team = await startTeam('prod');
  const site = team.sites.prod;
  const { instance } = findInstance(site.world, 'db2');
  Object.assign(instance, { pid: null, config: { [POWER_KEY]: 'STOPPED' } });
  await team.watch(1);
  injectFault(site, site.member('m2'), 'power loss');
  await team.watch(4);
  repairHost(site, site.member('m2'));
  await team.wait(20);
  submitRequest(site.world, { kind: 'start', instance: 'db2', durationMs: 1000 });
  await team.watch(4);
  expect(instance.pid).not.toBeNull();
  expect(readTable(await readLastSummary(team), '| Instances |').map(([names]) => names)).toEqual(['web2']);
});

test('a downgrade that is repaired within a minute has one cause, and the run has the credit', async () => {
  const team = await startTeam({ name: 'prod', builds: { pair: 'plain', from: 'higher' } });
  findScenario('downgraded-all').play(team.sites.prod);
  await runWithApproval(team, 'recover prod');
  const summary = await readLastSummary(team);
  expect(summary).toMatch(
    /## Summary\n\nAfter a downgrade, the cluster could not be managed.*, and the instances kept running\. Ada corrected .* older version\./,
  );
  expect(summary).toMatch(
    /## Cause\n\nm1, m2 and m3 were downgraded from .* so the older daemons refused to start\.\n/,
  );
  expect(summary).toContain('| Version skew after a downgrade (ended by recovering the cluster) |');
});

test('a raw error stays in the folded part', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  injectFault(prod, prod.member('m3'), 'damaged log');
  await team.watch(5);
  expect(await readLastSummary(team)).toMatch(/^(?!.*short read).*\| LXD cannot open its database files on m3 \|/s);
  expect(await team.readReport((await team.listIncidents())[0])).toContain('short read');
});

test('a full database disk is not reported as harmless', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  injectFault(prod, prod.member('m2'), 'full disk');
  await team.watch();
  expect(await readLastSummary(team)).toContain('Requests that write to the database may have hung or failed on m2.');
});

test('a problem that gives way to another one has a length that covers both, and the instances are named', async () => {
  const team = await startTeam('prod');
  const pools = team.sites.prod.recordedPools;
  for (const [state, minutes] of [
    ['healthy', 3],
    ['thin-full', 8],
    ['volume-aborted', 10],
    ['healthy', 6],
  ]) {
    pools.m2 = `incus-${state}/thin`;
    await team.watch(minutes);
  }
  const summary = await readLastSummary(team);
  expect(summary).toMatch(/\(incident lasted about 18 min\).*could not write for between 16 min and 23 min/s);
  expect(summary).toMatch(
    /\| Instances on the affected storage \(db2 and web2\) \| Could not write \| .* \| Writes may have been lost/,
  );
});
