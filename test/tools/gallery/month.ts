/** A month with five clusters in one channel. Each day is monitored for some minutes, and the rest of it is skipped. */
import { type Cleanup, closeAll } from '../../support/e2e/chat-world.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { injectFault, repairHost } from '../explorer/hosts.ts';
import { openMonthTeam } from './month-team.ts';
import { REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import { getPeople } from './people.ts';
import { logFromLxd } from '../../../src/simulator/model/world.ts';

export const MONTH = { id: 'month', title: 'A month with five clusters' };
const DAYS = 30;
const CLUSTERS = [
  { name: 'prod', upgradeAfter: 'staging' },
  { name: 'staging' },
  { name: 'ci' },
  { name: 'edge', size: 4 },
  { name: 'storage', hasCeph: true },
];

type Team = Awaited<ReturnType<typeof openMonthTeam>>;

/** Each successful import logs this line. */
async function importImages(team: Team, member: string): Promise<void> {
  const { ci } = team.fleet.sites;
  for (let count = 0; count < 7; count += 1) {
    logFromLxd(ci.world, ci.member(member), 'warning', 'Failed to wait for command', { err: 'signal: broken pipe' });
    await team.watch(1);
  }
}

const listProdWork = (at: string) => [
  `upgrade prod --at "${at}" --reason "monthly update"`,
  `reboot prod --needed --at "${at}"`,
];

/** Ada requests all of it, and then Ben approves it. */
async function schedule(team: Team, lines: readonly string[]): Promise<void> {
  for (const line of lines) await team.adaTypes(line);
  await approveAll(team);
}

async function approveAll(team: Team): Promise<void> {
  for (const { id, plan } of await team.fleet.store.listRuns({ states: ['awaiting-approval'] }))
    await team.benTypes('approve', {
      run: id,
      ...(plan.instancesStopped > 0 && { 'confirm-stop': plan.instancesStopped }),
    });
}

const NEWS: Readonly<Record<number, (team: Team) => Promise<unknown>>> = {
  2: (team) => importImages(team, 'm1'),
  async 4(team) {
    team.fleet.sites.storage.services.cephChecks.add('POOL_APP_NOT_ENABLED');
    await team.watch(3);
    await team.adaPresses('Accept warning', 'the benchmark pool needs no application');
  },
  // The model cannot join a host, so m4 leaves the configuration instead, which Lockstep sees in the same way.
  async 8(team) {
    const edge = team.fleet.clusters.find(({ name }) => name === 'edge');
    const m4 = edge.members.pop();
    await team.watch(3);
    edge.members.push(m4);
  },
  // The release crashes on staging, and so does not reach prod.
  async 12(team) {
    const { prod, staging } = team.fleet.sites;
    for (const site of [prod, staging]) site.release(site.builds.higher.revision);
    for (const member of prod.world.state.members) prod.world.disk(member).write(REBOOT_REQUIRED_FILE, '');
    await team.watch(4);
    await team.adaTypes('status');
    await schedule(team, ['upgrade staging --at "in 5m"', ...listProdWork('in 15m')]);
    await team.watch(9);
    injectFault(staging, staging.member('m1'), 'crash');
    await team.watch(3);
    await team.adaPresses('Acknowledge');
    await team.watch(5);
    await team.adaPresses('Plan recovery');
    await approveAll(team);
  },
  async 13(team) {
    await schedule(team, listProdWork('in 10m'));
    await team.watch(30);
  },
  async 15(team) {
    const { poolFreeGib } = team.fleet.sites.ci;
    for (const free of [80, 0, 300]) {
      poolFreeGib.m2 = free;
      await team.watch(3);
    }
  },
  async 17(team) {
    for (const isCut of [true, false]) {
      for (const site of Object.values(team.fleet.sites)) site.isCut = isCut;
      await team.watch(6);
    }
  },
  async 22(team) {
    const { edge } = team.fleet.sites;
    edge.cutPower(['m2']);
    await team.watch(3);
    await team.adaTypes('status');
    await team.benTypes('status');
    await team.adaPresses('Acknowledge');
    await team.benTypes('incident', {
      act: 'note',
      text: `<@${getPeople('discord').cleo.id}> says that PDU 4 has failed`,
    });
    await team.adaTypes(`incident lead <@${getPeople('slack').cleo.id}>`);
    repairHost(edge, edge.member('m2'));
    await team.watch(4);
    await team.adaTypes('incident resolve "PDU replaced"');
  },
  // Everyone sleeps for 80 minutes.
  async 27(team) {
    const { staging } = team.fleet.sites;
    for (const member of ['m2', 'm3']) injectFault(staging, staging.member(member), 'crash');
    await team.watch(80);
    await team.adaPresses('Plan recovery');
    await team.benTypes('approve');
  },
};

/** The noise of day 2 returns on these days, which is no news. */
const NOISE: Readonly<Record<number, string>> = { 3: 'm1', 10: 'm2', 25: 'm1' };

export async function playMonth() {
  const cleanup: Cleanup = [];
  try {
    const team = await openMonthTeam(cleanup, CLUSTERS);
    const { fleet } = team;
    const start = fleet.clock.nowMs();
    for (let day = 1; day <= DAYS; day += 1) {
      await NEWS[day]?.(team);
      if (day in NOISE) await importImages(team, NOISE[day]);
      await team.watch(4);
      fleet.skip(start + day * DAY_MS - fleet.clock.nowMs());
    }
    const listPosted = (platform) =>
      team
        .readOriginals(platform)
        .filter(({ privateTo }) => privateTo === null)
        .map((one) => ({ ...one, day: Math.floor((one.at - start) / DAY_MS) + 1 }));
    return {
      end: team.read(),
      posted: { slack: listPosted('slack'), discord: listPosted('discord') },
      runs: (await fleet.store.listRuns({})).toReversed().map(({ strategy, state }) => `${strategy} ${state}`),
      incidents: (await fleet.store.listIncidents({})).map(({ state }) => state),
      violations: team.violations(),
    };
  } finally {
    await closeAll(cleanup);
  }
}
