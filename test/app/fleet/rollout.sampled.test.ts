/**
 * No cluster is upgraded after the one that it follows was harmed, and a harmless warning there stops no rollout. What the
 * story has done to the simulator says whether there was harm.
 *
 * @covers src/engine/admission src/planner/rollout.ts src/app/upgrade src/app/run/rollout-context.ts
 */
import { expect, test } from 'vitest';
import { setInstanceState } from '../../simulator/model-services.ts';
import { sampleCases } from '../../support/runner/sampling.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { createRandom } from '../../tools/explorer/story.ts';
import { startTeam } from './team.ts';

const SEEDS = sampleCases(Array.from({ length: 50 }, (_, index) => index + 1));

const inject = (site, names: readonly string[], fault) =>
  names.forEach((name) => injectFault(site, site.member(name), fault));
const killInstances = (site) => ['web1', 'db2', 'web3'].forEach((name) => setInstanceState(site, name, 'killed'));

async function interrupt(team, names: readonly string[], fault): Promise<void> {
  const { staging } = team.sites;
  inject(staging, names, fault);
  await team.watch(3);
  for (const name of names) repairHost(staging, staging.member(name));
}

/** What can happen on staging after its upgrade. */
const HARMLESS = {
  'a disk runs low': ({ sites }) => (sites.staging.member('m2').faults.freeBytes = 3e7),
  'a pool runs low': ({ sites }) => (sites.staging.poolFreeGib.m1 = 80),
  'Ceph has a harmless warning': ({ sites }) => sites.staging.services.cephChecks.add('POOL_APP_NOT_ENABLED'),
  'a user stops an instance': ({ sites }) => setInstanceState(sites.staging, 'db1', 'stopped'),
  'Lockstep restarts': (team) => team.restart(),
  async 'an instance dies, which is accepted'(team) {
    setInstanceState(team.sites.staging, 'web2', 'killed');
    await team.watch(3);
    await team.type('Ada', 'watch accept staging instance-down --reason retired');
  },
  async 'staging is restarted'(team) {
    await team.type('Ada', 'restart staging m1');
    await team.type('Ben', 'approve staging');
  },
};

/** The last thing that happens on staging. */
const HARMFUL = {
  'its instances die': ({ sites }) => killInstances(sites.staging),
  'two members cannot be read': ({ sites }) => inject(sites.staging, ['m2', 'm3'], 'ssh lost'),
  'a daemon stays down': ({ sites }) => inject(sites.staging, ['m3'], 'crash'),
  'it loses its quorum, and is repaired': (team) => interrupt(team, ['m2', 'm3'], 'crash'),
  'it loses a host, which returns': (team) => interrupt(team, ['m2'], 'power loss'),
  async 'it loses its quorum, and the incident is resolved by hand'(team) {
    await interrupt(team, ['m1', 'm2'], 'crash');
    await team.type('Ada', 'incident resolve staging');
  },
  async 'its instances die while it is not monitored'(team) {
    await team.type('Ada', 'watch off staging');
    killInstances(team.sites.staging);
  },
};

async function scheduleRollout() {
  const team = await startTeam({ name: 'staging', hasCeph: true }, { name: 'prod', upgradeAfter: 'staging' });
  for (const site of Object.values(team.sites)) site.release(site.builds.higher.revision);
  for (const [cluster, at] of [
    ['staging', 'in 3m'],
    ['prod', 'in 32m'],
  ]) {
    await team.type('Ada', `upgrade ${cluster} --at "${at}"`);
    await team.type('Ben', `approve ${cluster} &`);
  }
  return team;
}

function isUpgraded({ world, builds }): boolean {
  return world.state.members.some(({ revision }) => revision === builds.higher.revision);
}

async function waitUntil(team, at: number): Promise<void> {
  await team.wait((at - team.clock.nowMs()) / 1000);
}

test.for(SEEDS)('prod is upgraded exactly if staging was not harmed, in story %i', async (seed) => {
  const random = createRandom(seed);
  const pick = (choices) => Object.keys(choices)[random(Object.keys(choices).length)];
  const story = [...new Set([pick(HARMLESS), pick(HARMLESS)]), ...(random(3) === 0 ? [] : [pick(HARMFUL)])];
  const team = await scheduleRollout();
  const end = team.clock.nowMs() + 38 * 60_000;
  await team.watch(7);
  expect(isUpgraded(team.sites.staging)).toBe(true);
  for (const name of story) {
    await (HARMLESS[name] ?? HARMFUL[name])(team);
    await team.watch(3);
  }
  await waitUntil(team, end);
  expect(isUpgraded(team.sites.prod), story.join('; ')).toBe(story.every((name) => name in HARMLESS));
});

test.for(sampleCases(['paused', 'accepted', 'aborted']))(
  "prod is not upgraded if staging's run is %s",
  async (state) => {
    const team = await scheduleRollout();
    const { staging } = team.sites;
    const end = team.clock.nowMs() + 38 * 60_000;
    const hasRelease = (member) => member.revision === staging.builds.higher.revision;
    while (!staging.world.state.members.every(hasRelease)) await team.wait(1);
    // The instances die until the verification has given up.
    while (team.store.findActiveRun('staging').state !== 'paused') {
      killInstances(staging);
      await team.wait(1);
    }
    if (state !== 'paused') {
      for (const name of ['web1', 'db2', 'web3']) setInstanceState(staging, name, 'running');
      await team.type('Ben', state === 'accepted' ? 'resume staging done' : 'abort staging');
    }
    await waitUntil(team, end);
    expect(team.store.listRuns({ cluster: 'staging' })).toMatchObject([{ state }]);
    expect(isUpgraded(team.sites.prod)).toBe(false);
  },
);
