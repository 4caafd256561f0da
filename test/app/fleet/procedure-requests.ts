/** A request for every procedure on the simulator's model, and the partitions that it can meet. */
import { updateLeader } from '../../../src/simulator/model/raft.ts';
import { findScenario } from '../../../src/simulator/scenarios.ts';
import { servesDatabase } from '../../simulator/model-readers.ts';
import { APPROVALS } from '../../support/engine/procedure-lines.ts';
import { startTeam } from './team.ts';

export { REQUESTS } from '../../support/engine/procedure-lines.ts';

/** An election is no outage. */
const ELECTION_S = 10;
const ANNOUNCED_S = 180;
const POLL_S = 10;
const MAX_RUN_S = 4 * 3600;
/** A probe in a partition waits for its timeouts. */
const PARTITIONED_PROBE_MS = 10_000;
const ANNOUNCES_OUTAGE = /Downtime:?\s+[^\n]*(?:whole API is down|API is down on all|API unavailable)/;

export const bothWays = (member, ...peers) => peers.flatMap((peer) => [`${member}>${peer}`, `${peer}>${member}`]);

export function cut(site, links): void {
  for (const [from, to] of links.map((link) => link.split('>'))) {
    const { faults } = site.member(from);
    faults.cuts = { ...faults.cuts, [to]: 'drop' };
  }
  updateLeader(site.world);
}

export const findNewestRun = async (team) => (await team.store.listRuns({}))[0];

export async function approve(team, confirm = ''): Promise<void> {
  const { id, plan } = await findNewestRun(team);
  const stops = plan.instancesStopped === 0 ? '' : `--confirm-stop ${plan.instancesStopped}`;
  await team.type('Ben', `approve ${id} ${stops} ${confirm} &`);
}

export function canWrite({ world }): boolean {
  return world.state.members.some((member) => servesDatabase(world, member));
}

/** Returns the longest outage in seconds that a plan with this card may cause. */
export function getAllowedOutageS(card: string): number {
  return ANNOUNCES_OUTAGE.test(card) ? ANNOUNCED_S : ELECTION_S;
}

/** Plays the scenario, cuts the links, and has Ada type the request. */
export async function request({ scenario: name, first, line }, links) {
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

export function cutOff(site, member: string): void {
  cut(site, bothWays(member, ...site.names.filter((name) => name !== member)));
  site.probeMs = PARTITIONED_PROBE_MS;
}

/** Calls `action` when the last step of the stage has ended, and before the run goes on. */
export function afterStage(team, { steps }, action: () => void): void {
  const open = new Set(steps.map(({ member }) => member));
  team.failpoints.arm('after-outcome', ({ id, member }) => {
    if (id === steps[0].id && open.delete(member) && open.size === 0) action();
  });
}

/**
 * Approves the plan, injects the fault after this stage, and follows the run until some time after it has ended or paused.
 * Returns the longest outage in seconds that began after the fault. One that the fault itself has begun or prolonged is
 * not the run's doing.
 */
export async function measureOutageAfterFault(team, stage, inject: () => void, confirm?: string): Promise<number> {
  const fault = { hasBegun: false, wasSurvived: false };
  afterStage(team, stage, () => {
    inject();
    Object.assign(fault, { hasBegun: true, wasSurvived: canWrite(team.sites.prod) });
  });
  await approve(team, confirm);
  let [current, longest, idle] = [0, 0, 0];
  for (let second = 0; idle <= ANNOUNCED_S + 2 * POLL_S; second += 2) {
    if (second > MAX_RUN_S) throw new Error('the run has neither ended nor paused');
    await team.wait(2);
    const isWritable = canWrite(team.sites.prod);
    fault.wasSurvived ||= fault.hasBegun && isWritable;
    current = isWritable || !fault.wasSurvived ? 0 : current + 2;
    longest = Math.max(longest, current);
    if (second % POLL_S === 0)
      idle = ['approved', 'running'].includes((await findNewestRun(team)).state) ? 0 : idle + POLL_S;
  }
  if (!fault.hasBegun) throw new Error(`the run has not finished ${stage.steps[0].id}`);
  return longest;
}
