/** In a partition, every plan is refused, loses no write, or announces a loss that then ends. The simulator is the judge. */
import { describe, expect, test } from 'vitest';
import { RUN_TYPES } from '../../../src/domain/common/operation-names.ts';
import { updateLeader } from '../../../src/simulator/model/raft.ts';
import { findScenario } from '../../../src/simulator/scenarios.ts';
import { servesDatabase } from '../../simulator/model-readers.ts';
import { saying, startTeam } from './team.ts';

/** An election is no outage. */
const ELECTION_S = 10;
const ANNOUNCED_S = 180;
const ANNOUNCES_OUTAGE = /Downtime:?\s+[^\n]*(?:whole API is down|API is down on all|API unavailable)/;

const UPGRADABLE = { pair: 'fixed', from: 'lower' };
const BREAK_GLASS = '--break-glass "it is dead"';

/** A request for each procedure, in a scenario in which it is planned if all links work. */
const REQUESTS = {
  'sql-live': { scenario: 'stale-while-serving', line: 'recover prod --strategy sql-live' },
  'patch-in-place': { scenario: 'downgraded-all', line: 'recover prod --strategy patch-in-place' },
  'stop-patch-start': { scenario: 'downgraded-all', line: 'recover prod --strategy stop-patch-start' },
  'align-revision': { scenario: 'upgrade-waiting', line: 'recover prod --strategy align-revision --to HIGHER' },
  'planned-downgrade': { scenario: 'upgraded', line: 'recover prod --strategy planned-downgrade --to LOWER' },
  rollback: { scenario: 'downgraded-all', first: 'recover prod', line: 'recover prod --strategy rollback --of FIRST' },
  'unblock-dead-row': { scenario: 'dead-row', line: 'recover prod --strategy unblock-dead-row', confirm: BREAK_GLASS },
  upgrade: { scenario: 'upgrade-due', line: 'upgrade prod' },
  restart: { scenario: 'healthy', line: 'restart prod' },
  hold: { scenario: 'auto-refresh-not-held', line: 'hold prod' },
  unhold: { scenario: 'healthy', line: 'unhold prod' },
  evacuate: { scenario: 'healthy', line: 'evacuate prod m2 --move-instances' },
  restore: { scenario: 'evacuated', line: 'restore prod m3 --move-instances' },
  reboot: { scenario: 'healthy', line: 'reboot prod' },
  resync: { scenario: 'database-damaged', line: 'resync prod m2' },
  'renew-certificate': { scenario: 'certificate-missed', line: 'renew-certificate prod m3' },
  remove: { scenario: 'member-dead', line: 'remove prod m3', confirm: '--confirm-dead m3' },
  'recover-quorum': {
    scenario: 'majority-dead',
    line: 'recover-quorum prod m2 m3',
    confirm: `--confirm-dead m2,m3 ${BREAK_GLASS}`,
  },
};

const bothWays = (member, ...peers) => peers.flatMap((peer) => [`${member}>${peer}`, `${peer}>${member}`]);

const CUTS = {
  'm3 is cut off': bothWays('m3', 'm1', 'm2'),
  'm1 is cut off': bothWays('m1', 'm2', 'm3'),
  'm2 and m3 are cut from each other': bothWays('m2', 'm3'),
  'm2 cannot connect to m1': ['m2>m1'],
};

const APPROVALS = { required: 1, allowRequester: false, console: true, breakGlass: ['slack:U2'], expiresMs: 900_000 };

function cut(site, links): void {
  for (const [from, to] of links.map((link) => link.split('>'))) {
    const { faults } = site.member(from);
    faults.cuts = { ...faults.cuts, [to]: 'drop' };
  }
  updateLeader(site.world);
}

const findNewestRun = async (team) => (await team.store.listRuns({}))[0];

async function approve(team, confirm = ''): Promise<void> {
  const { id, plan } = await findNewestRun(team);
  const stops = plan.instancesStopped === 0 ? '' : `--confirm-stop ${plan.instancesStopped}`;
  await team.type('Ben', `approve ${id} ${stops} ${confirm} &`);
}

/** Returns the longest time in seconds in which no member could write, of the next ten minutes. */
async function measureOutage(team): Promise<number> {
  const { world } = team.sites.prod;
  let [current, longest] = [0, 0];
  for (let second = 0; second < 600; second += 2) {
    await team.wait(2);
    current = world.state.members.some((member) => servesDatabase(world, member)) ? 0 : current + 2;
    longest = Math.max(longest, current);
  }
  return longest;
}

/** Plays the scenario, cuts the links, and has Ada type the request. */
async function request({ scenario: name, first, line }, links) {
  const { pair = 'plain', from = 'higher', play } = findScenario(name);
  const team = await startTeam({ name: 'prod', builds: { pair, from }, approvals: APPROVALS });
  const site = team.sites.prod;
  play(site);
  let firstRun = '';
  if (first !== undefined) {
    await team.type('Ada', first);
    await approve(team);
    await team.watch(3);
    firstRun = (await findNewestRun(team)).id;
  }
  cut(site, links);
  await team.watch(2);
  const { lower, higher } = site.builds;
  const filled = line.replace('LOWER', lower.revision).replace('HIGHER', higher.revision).replace('FIRST', firstRun);
  const answers = await team.type('Ada', filled);
  const isPlanned = (await findNewestRun(team))?.state === 'awaiting-approval';
  const text = answers.map((answer) => answer.text).join('\n');
  return { team, isPlanned, text };
}

describe.for(RUN_TYPES)('%s', (type) => {
  test('is planned while all links work', async () => {
    const { team, isPlanned, text } = await request(REQUESTS[type], []);
    expect(isPlanned, text).toBe(true);
    expect((await findNewestRun(team)).strategy).toBe(type);
  });

  test.for(Object.keys(CUTS))('loses no write unannounced if %s', async (name) => {
    const { team, isPlanned, text } = await request(REQUESTS[type], CUTS[name]);
    const { world } = team.sites.prod;
    const couldWrite = world.state.members.some((member) => servesDatabase(world, member));
    if (!isPlanned || !couldWrite) return;
    await approve(team, REQUESTS[type].confirm);
    expect(await measureOutage(team), text).toBeLessThanOrEqual(ANNOUNCES_OUTAGE.test(text) ? ANNOUNCED_S : ELECTION_S);
  });
});

test('an upgrade is refused for a stand-by that is cut off, although the quorum does not need it', async () => {
  const team = await startTeam({ name: 'prod', builds: UPGRADABLE, size: 5 });
  const site = team.sites.prod;
  site.release(site.builds.higher.revision);
  cut(site, bothWays('m5', 'm1', 'm2', 'm3', 'm4'));
  await team.watch(2);
  expect((await team.type('Ada', 'upgrade prod')).at(-1)).toMatchObject(saying(/Cannot upgrade.*m5 is cut off/s));
});

test('a scheduled upgrade does not start if the cut begins after its approval', async () => {
  const team = await startTeam({ name: 'prod', builds: UPGRADABLE });
  const site = team.sites.prod;
  site.release(site.builds.higher.revision);
  await team.type('Ada', 'upgrade prod --at "in 5m"');
  await approve(team);
  cut(site, CUTS['m3 is cut off']);
  expect(await measureOutage(team)).toBe(0);
  expect((await findNewestRun(team)).state).toBe('stale');
});
