/** Each host is compared with how it was before, from the request to the cards and the report. */
import { expect, test } from 'vitest';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { startHosts } from './host-updates.ts';
import { findNewestRun } from './procedure-requests.ts';

const findStep = (run, kind: string, member: string) =>
  run.steps.find((step) => step.id.endsWith(kind) && step.member === member);

test.for([
  [
    'address',
    /2 of 2 instances have lost their IPv4 address.*web2 had 10\.158\.0\.\d+ and reached another member before, and now has no IPv4 address/s,
  ],
  ['connectivity', /lost their connection to other members.*web2 reached another member before, and now reaches none/s],
  ['ports', /lost their listening ports.*web2 listened on 22\/tcp before/s],
])('a host whose instances lack their %s after the reboot is the only one to get the update', async ([lack, text]) => {
  const hosts = await startHosts(UPDATES.library);
  const { faults } = hosts.site.member('m2');
  const card = await hosts.request('update-hosts prod');
  hosts.afterStep('reboot', 'm2', () => (faults.instancesLack = lack));
  await hosts.approve(12);
  const run = await findNewestRun(hosts.team);
  expect([run.state, hosts.listHosts('apt-started')]).toEqual(['paused', ['m2']]);
  expect(card.text).toMatch(text);
  const waitedS = (findStep(run, 'compare-instances', 'm2').endedAt - findStep(run, 'restore', 'm2').endedAt) / 1000;
  expect(Math.abs(waitedS - 300)).toBeLessThan(15);

  await hosts.resume();
  expect([await hosts.readState(), hosts.listHosts('apt-started')]).toEqual(['paused', ['m2']]);
  delete faults.instancesLack;
  await hosts.resume();
  expect(await hosts.readState()).toBe('succeeded');
  expect(card.text).toContain('6 instances kept their network and ports.');
});

test('an update that does harm without a reboot stops at the first host too', async () => {
  const hosts = await startHosts(UPDATES.withoutReboot);
  await hosts.request('update-hosts prod');
  hosts.afterStep('install-updates', 'm2', () => (hosts.site.member('m2').faults.instancesLack = 'connectivity'));
  await hosts.approve();
  expect([await hosts.readState(), hosts.listHosts('apt-started')]).toEqual(['paused', ['m2']]);
});

test('the run goes on as soon as slow instances are back, and waits only the settle time for others', async () => {
  const hosts = await startHosts([]);
  const { faults } = hosts.site.member('m2');
  const card = await hosts.request('reboot prod m2 m3');
  hosts.afterStep('reboot', 'm2', () => (faults.instancesLack = 'address'));
  await hosts.approve(0);
  for (let seconds = 0; seconds < 600 && !card.text.includes('Waiting up to'); seconds += 1) await hosts.team.wait(1);
  expect(card.text).toContain('for the instances on m2');
  delete faults.instancesLack;
  await hosts.team.watch(10);
  const run = await findNewestRun(hosts.team);
  const took = ['m2', 'm3'].map((member) => findStep(run, 'compare-instances', member));
  expect(run.state).toBe('succeeded');
  expect(took.map(({ startedAt, endedAt }) => endedAt - startedAt < 15_000)).toEqual([true, true]);
});

test('an odd guest pauses nothing, and is named in the result and the report', async () => {
  const hosts = await startHosts([]);
  const card = await hosts.request('reboot prod');
  hosts.afterStep('reboot', 'm2', () => (hosts.site.member('m2').instances[0].lacks = 'ports'));
  await hosts.approve(20);
  const run = await findNewestRun(hosts.team);
  expect([run.state, card.tone]).toEqual(['succeeded', 'warning']);
  for (const text of [card.text, await hosts.team.readReport(run)])
    expect(text).toContain('On m2, web2 listened on 22/tcp before, and now does not listen on that port.');
});

test('an abort ends the wait', async () => {
  const hosts = await startHosts([]);
  const card = await hosts.request('reboot prod');
  hosts.afterStep('reboot', 'm2', () => (hosts.site.member('m2').faults.instancesLack = 'address'));
  await hosts.approve(0);
  for (let seconds = 0; seconds < 600 && !card.text.includes('Waiting up to'); seconds += 1) await hosts.team.wait(1);
  await hosts.team.type('Ada', `abort ${(await findNewestRun(hosts.team)).id}`);
  await hosts.team.wait(20);
  expect([await hosts.readState(), hosts.listHosts('reboot-requested')]).toEqual(['aborted', ['m2']]);
});

test('a restart does not go on to the next member', async () => {
  const hosts = await startHosts([]);
  await hosts.request('restart prod');
  hosts.afterStep('reload', 'm2', () => (hosts.site.member('m2').faults.instancesLack = 'connectivity'));
  await hosts.approve();
  const run = await findNewestRun(hosts.team);
  expect([run.state, findStep(run, 'reload', 'm3').state]).toEqual(['paused', 'pending']);
});

test('an upgrade does not succeed', async () => {
  const hosts = await startHosts([], { builds: { pair: 'fixed', from: 'lower' } });
  hosts.site.release(hosts.site.builds.higher.revision);
  await hosts.request('upgrade prod');
  hosts.afterStep('install-staged', 'm3', () => (hosts.site.member('m3').faults.instancesLack = 'connectivity'));
  await hosts.approve(12);
  const run = await findNewestRun(hosts.team);
  expect([run.state, findStep(run, 'compare-instances', 'm3').state]).toEqual(['paused', 'failed']);
});
