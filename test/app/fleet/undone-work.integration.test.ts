/** Work that a run has left undone stays visible until it is done. A member that was switched off on purpose pages nobody. */
import { expect, test } from 'vitest';
import { loadIncidentRecord } from '../../../src/app/problems/stored-incident-record.ts';
import { listProblemRows } from '../../../src/domain/incident/problem-rows.ts';
import { killDaemon } from '../../../src/simulator/model/advance.ts';
import { beginStateChange } from '../../../src/simulator/model/evacuation.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { listCalls, saying, startTeam } from './team.ts';

const lastRun = async (team) => (await team.store.listRuns({}))[0];
const readStatus = async (team, line = 'status prod') => (await team.type('Ada', line)).find(({ thread }) => !thread);
const listLabels = ({ actions }) => actions.map(({ label }) => label);

/** Schedules the run, and returns its card once a step of this kind has been sent. */
async function runUntil(team, line: string, kind: string) {
  const card = (await team.type('Ada', `${line} --at "in 5m"`)).at(-1);
  await team.type('Ben', 'approve --confirm-stop 2');
  await team.watch(4);
  const isSent = ({ id, state }) => id.endsWith(`-${kind}`) && state !== 'pending';
  for (let waited = 0; waited < 180 && !(await lastRun(team)).steps.some(isSent); waited += 1) await team.wait(1);
  expect((await lastRun(team)).steps.some(isSent)).toBe(true);
  return card;
}

async function changeByHand(team, action: 'evacuate' | 'restore', name: string): Promise<void> {
  const { prod } = team.sites;
  beginStateChange(prod.world, prod.member(name), action, action === 'evacuate' ? 'stop' : undefined);
  await team.wait(10);
}

/** Reboots m3, and lets the run pause because `lost` loses power meanwhile. */
async function pauseReboot(team, lost: string) {
  const card = await runUntil(team, 'reboot prod m3', 'reboot');
  team.sites.prod.cutPower([lost]);
  for (let minutes = 0; minutes < 30 && (await lastRun(team)).state === 'running'; minutes += 1) await team.watch(1);
  await team.watch(2);
  expect((await lastRun(team)).state).toBe('paused');
  return card;
}

test.for(['m1', 'm3'])('a reboot that is aborted after %s lost power leaves m3 to be restored', async (lost) => {
  const team = await startTeam('prod', 'lab');
  const { prod } = team.sites;
  const run = await pauseReboot(team, lost);
  await team.type('Ada', 'abort');
  await team.watch(1);
  expect(run.text).toMatch(/db3 and web3/);
  expect(await team.listIncidents()).toMatchObject([{ state: 'open' }]);
  const incident = team.messages.find(({ text }) => /Incident i\d+ · severity/.test(text));
  expect(incident.text).toContain('m3 was left evacuated');

  repairHost(prod, prod.member(lost));
  team.restart();
  await team.watch(5);
  expect(await team.listIncidents()).toMatchObject([{ state: 'mitigated' }]);
  const status = await readStatus(team);
  for (const card of [status, incident]) {
    expect(card).toMatchObject(saying(/m3 was left evacuated by run.*Now: .*[Rr]estore/s, { tone: 'warning' }));
    expect(card.text).toContain('db3 and web3 stay stopped');
    expect(listLabels(card)).toContain('restore prod m3');
  }
  expect((await readStatus(team, 'status')).text).toMatch(/prod warning.*\n.*m3 was left evacuated/);

  await changeByHand(team, 'restore', 'm3');
  await team.watch(3);
  expect(await team.listIncidents()).toMatchObject([{ state: 'resolved' }]);
  await changeByHand(team, 'evacuate', 'm3');
  expect((await readStatus(team)).text).not.toContain('left evacuated');
});

test('without monitoring, status shows the work of a paused run, and then of the aborted one until it is done', async () => {
  const team = await startTeam({ name: 'prod', isMonitored: false });
  const { prod } = team.sites;
  prod.sql("INSERT INTO config (key, value) VALUES ('cluster.healing_threshold', '7200')");
  await pauseReboot(team, 'm3');
  repairHost(prod, prod.member('m3'));
  await team.watch(2);
  const paused = await readStatus(team);
  expect(paused).toMatchObject(saying(/m3 was left evacuated/, { tone: 'warning' }));
  expect(listLabels(paused)).not.toContain('restore prod m3');

  await team.type('Ada', 'abort');
  await team.watch(3);
  await team.press('Ada', await readStatus(team), 'restore prod m3');
  await team.type('Ben', 'approve');
  await team.watch(3);
  expect(await lastRun(team)).toMatchObject({ strategy: 'restore', state: 'succeeded' });
  expect(await team.listIncidents()).toEqual([]);
  expect((await readStatus(team)).text).toMatch(/Automatic healing was left off.*healing_threshold 7200/s);

  prod.sql("INSERT OR REPLACE INTO config (key, value) VALUES ('cluster.healing_threshold', '7200')");
  expect((await readStatus(team)).tone).toBe('good');
});

test.for([
  ['by hand', 3],
  ['by hand, just before', 3],
  ['by a run', 3],
  ['with healing on', 5],
] as const)('a member that was evacuated %s is switched off and on without a call', async ([how, size]) => {
  const team = await startTeam({ name: 'prod', size });
  const { prod } = team.sites;
  if (how === 'with healing on') prod.sql("INSERT INTO config (key, value) VALUES ('cluster.healing_threshold', '60')");
  if (how === 'by a run') await runUntil(team, 'evacuate prod m2 --stop-instances', 'evacuate');
  else await changeByHand(team, 'evacuate', 'm2');
  if (how !== 'by hand, just before') await team.watch(3);
  const from = team.messages.length;

  prod.cutPower(['m2']);
  await team.watch(6);
  expect((await readStatus(team)).text).toMatch(/m2 is down.*Now: Ask whether someone is working on m2/s);
  repairHost(prod, prod.member('m2'));
  await team.watch(3);

  expect(listCalls(team.messages.slice(from))).toEqual([]);
  expect(await team.listIncidents()).toEqual([]);
});

test('the stopped daemon of an evacuated member is to be started only after the work', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  await changeByHand(team, 'evacuate', 'm2');
  await team.watch(3);
  killDaemon(prod.world, prod.member('m2'), 'TERM');
  const posted = await team.watch(6);
  expect(listCalls(posted)).toEqual([]);
  for (const card of [...posted, await readStatus(team)])
    expect(card.text).toContain('Now: When the work on m2 is done, start LXD there');
});

test.for([
  ['the quorum is lost', (prod) => prod.cutPower(['m2', 'm3'])],
  ['its daemon hangs', (prod) => injectFault(prod, prod.member('m2'), 'hang')],
] as const)('an evacuated member is an incident if %s', async ([, fault]) => {
  const team = await startTeam('prod');
  await changeByHand(team, 'evacuate', 'm2');
  await team.watch(2);
  fault(team.sites.prod);
  expect(listCalls(await team.watch(4))).toMatchObject([saying(/m2/)]);
});

test('a host that loses power during its evacuation is an incident', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  beginStateChange(prod.world, prod.member('m2'), 'evacuate', 'stop');
  prod.cutPower(['m2']);
  expect(listCalls(await team.watch(4))).toMatchObject([saying(/m2 is down/)]);
});

test('a row of the report does not name a member that failed at another time', async () => {
  const team = await startTeam({ name: 'prod', size: 5 });
  const { prod } = team.sites;
  for (const [name, minutes] of [
    ['m2', 3],
    ['m3', 8],
  ] as const) {
    killDaemon(prod.world, prod.member(name), 'TERM');
    await team.watch(minutes);
  }
  const [incident] = await team.listIncidents();
  const rows = listProblemRows(loadIncidentRecord(team.store, incident), [], team.clock.nowMs());
  expect(rows.map(({ title }) => title)).toEqual(['LXD is stopped on m2', 'LXD is stopped on m3']);
});
