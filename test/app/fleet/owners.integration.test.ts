/** The owners of instances learn of a reboot or a host update through the webhook and the card's Details. */
import { expect, test } from 'vitest';
import { runData } from '../../../src/chat/views/run.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { offerPackages } from '../../../src/simulator/model/packages.ts';
import { REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { saying, startTeam } from './team.ts';

const ON_M1 = ['db1', 'web1'].map((name) => ({ project: 'default', name, member: 'm1', fate: 'stopped' }));

async function startWithExtraEvents(settings = {}) {
  const team = await startTeam({ name: 'prod', ...settings });
  team.webhook.extraEvents.push('run.scheduled', 'run.started');
  return team;
}

/** Returns the card, which is edited in place. */
async function request(team, line: string) {
  await team.type('Ada', line);
  await team.watch(0.2);
  return team.messages.findLast(({ text }) => text.includes('approval needed'));
}

const approve = (team, name: string, card) => team.press(name, card, card.actions[0].label);
const listRunEvents = ({ events }) => events.filter(({ event }) => event.startsWith('run.'));
const findLastRun = async (team) => (await team.store.listRuns({ limit: 1 }))[0];

test('a receiver gets neither extra event by default', async () => {
  const team = await startTeam('prod');
  await approve(team, 'Ben', await request(team, 'reboot prod m1 --at "in 3m"'));
  await team.watch(12);
  expect(team.events.map(({ event }) => event)).toEqual(['approval.requested', 'run.ended']);
});

test('the events name the instances, and outlast a failing receiver and a restart', async () => {
  const team = await startWithExtraEvents();
  const card = await request(team, 'reboot prod m1 --at "in 3m"');
  team.faults.webhook = 'The receiver answered with HTTP 503.';
  await approve(team, 'Ben', card);
  team.restart();
  await team.watch(12);
  team.faults.webhook = null;
  await team.watch(6);
  const { id: run, plan } = await findLastRun(team);
  const fates = ON_M1.map((instance) => ({ ...instance, reboot: 'always' }));
  const announced = { run, plan: { strategy: 'reboot', startsAt: plan.startsAt, fates } };
  expect(listRunEvents(team)).toMatchObject([
    saying(/^prod: The run to reboot m1 is scheduled for \w+ \d+ \w+ \d\d:\d\d UTC\./, {
      event: 'run.scheduled',
      ...announced,
    }),
    { event: 'run.started', ...announced },
    { event: 'run.ended', run, outcome: 'succeeded', plan: undefined },
  ]);
});

test('only the last approval schedules a run, and its cancellation follows', async () => {
  const team = await startWithExtraEvents({
    roles: { viewers: ['*'], operators: ['slack:U1'], approvers: ['slack:U2', 'slack:U3'] },
    approvals: { ...aCluster().approvals, required: 2 },
  });
  const card = await request(team, 'reboot prod m1 --at "in 2h"');
  await approve(team, 'Ben', card);
  expect(listRunEvents(team)).toEqual([]);
  await approve(team, 'Dan', card);
  const { id: run } = await findLastRun(team);
  await team.type('Ada', `abort ${run}`);
  expect(listRunEvents(team)).toMatchObject([
    { event: 'run.scheduled', run },
    { event: 'run.ended', run, outcome: 'aborted' },
  ]);
});

test.for([
  ['a member is down', (team) => team.sites.prod.cutPower(['m3'])],
  ['Lockstep was not running', (team) => [team.skip(DAY_MS), team.restart()]],
])('a scheduled run ends without a start if %s', async ([, prevent]) => {
  const team = await startWithExtraEvents();
  await approve(team, 'Ben', await request(team, 'reboot prod m1 --at "in 3m"'));
  prevent(team);
  await team.watch(6);
  expect(listRunEvents(team)).toMatchObject([{ event: 'run.scheduled' }, { event: 'run.ended', outcome: 'stale' }]);
});

test('Details has the instances while the run is scheduled, while it runs, and after it', async () => {
  const team = await startTeam('prod');
  const card = await request(team, 'reboot prod m1 --at "in 3m"');
  await approve(team, 'Ben', card);
  for (const state of ['approved', 'running', 'succeeded']) {
    while ((await findLastRun(team)).state !== state) await team.wait(1);
    await team.wait(3);
    expect(await team.press('Dan', card, 'Details')).toMatchObject([saying(/On m1, stopped until .*: db1, web1\./)]);
  }
});

test('the JSON of a run says which hosts have rebooted, and which steps were skipped', async () => {
  const team = await startTeam('prod');
  const { world, member } = team.sites.prod;
  world.disk(member('m1')).write(REBOOT_REQUIRED_FILE, '');
  await approve(team, 'Ben', await request(team, 'reboot prod m1 m2 --needed'));
  await team.watch(10);
  const { state, hosts, steps } = runData(await findLastRun(team));
  expect(state).toBe('succeeded');
  expect(hosts.toSorted((a, b) => a.member.localeCompare(b.member))).toMatchObject([
    { member: 'm1', reboot: 'expected', result: { reboot: 'done', installation: null } },
    { member: 'm2', reboot: 'not-expected', result: { reboot: 'not-due', installation: null } },
  ]);
  const reboots = steps.filter(({ id }) => id.endsWith('reboot'));
  expect(Object.fromEntries(reboots.map((step) => [step.member, step.state]))).toEqual({ m1: 'done', m2: 'skipped' });
});

test('a host update announces the expected reboots, and its JSON and Details have the packages', async () => {
  const team = await startWithExtraEvents();
  offerPackages(team.sites.prod.member('m1'), [...UPDATES.withoutReboot, ...UPDATES.library, ...UPDATES.leftOut]);
  const card = await request(team, 'update-hosts prod m1 --security');
  await approve(team, 'Ben', card);
  await team.watch(10);
  const fates = ON_M1.map((instance) => ({ ...instance, reboot: 'expected' }));
  expect(listRunEvents(team)).toMatchObject([
    { event: 'run.started', plan: { strategy: 'update-hosts', startsAt: null, fates } },
    { event: 'run.ended', outcome: 'succeeded' },
  ]);
  expect(runData(await findLastRun(team)).hosts[0].result).toMatchObject({
    reboot: 'done',
    installation: { installed: 3, kept: { names: ['/etc/sudoers.dpkg-dist'] } },
    pending: { names: expect.arrayContaining(['ceph-common', 'tzdata']), security: 1 },
  });
  expect(await team.press('Dan', card, 'Details')).toMatchObject([
    saying(/To install on m1: curl 8\.5\.0-3/, { file: expect.stringContaining('sha256:') }),
  ]);
});
