/**
 * Two properties over seeded stories of faults, runs, acceptances, load and resolutions by hand: all outlets agree, the
 * report included, and another cluster changes nothing. They know Lockstep only as its users do.
 *
 * @covers src/app/incident src/app/watch src/domain/incident src/domain/problems src/domain/watch
 */
import { expect, test } from 'vitest';
import { findImpact } from '../../../src/domain/incident/incident-impact.ts';
import { servesDatabase } from '../../simulator/model-readers.ts';
import { sampleCases } from '../../support/runner/sampling.ts';
import { createRandom } from '../../tools/explorer/story.ts';
import { listReportErrors } from '../../tools/partitions/report-rules.ts';
import { listSummaryErrors } from '../../tools/partitions/summary-rules.ts';
import { FAULTS } from '../problems/simulated.ts';
import { startTeam } from './team.ts';

const SEEDS = sampleCases(Array.from({ length: 60 }, (_, index) => index + 1));
const CUT = "Lockstep's link is cut";
/** A story has at most one fault of each group, because the end of one would end the other. */
const GROUPS = [/m3/, /m3/, /m2/, /disk/, /web1/, /OSD is/, /data/, /silent/, /OVN/, /link/];
const ACTIONS = ['accept', 'resolve', 'restart', 'restart', 'load'];
/** Longer than any excuse. */
const STEP_S = 8 * 60;
const SAMPLE_S = 2;

type Step = readonly ['start' | 'end', string] | readonly [action: string];

/** Three faults start and end, and people or the load interfere twice. */
function createSteps(seed: number): readonly Step[] {
  const random = createRandom(seed);
  const take = (values) => values.splice(random(values.length), 1)[0];
  const groups = new Map<string, RegExp>();
  while (groups.size < 3) {
    const group = GROUPS[random(GROUPS.length)];
    groups.set(group.source, group);
  }
  const faults = [...groups.values()].map((group) => take(Object.keys(FAULTS).filter((name) => group.test(name))));
  const twice = [...faults, ...faults];
  const order = Array.from({ length: twice.length }, () => take(twice));
  const steps: Step[] = order.map((name, index) => [order.indexOf(name) === index ? 'start' : 'end', name]);
  for (let left = 2; left > 0; left -= 1) steps.splice(1 + random(steps.length - 2), 0, [take([...ACTIONS])]);
  return steps;
}

/** What is true of a cluster, and what its people have done about it. */
function createTruth(team, cluster: string) {
  const site = team.sites[cluster];
  const world = { simulation: site, services: site.services, sight: site };
  const [active, accepted, dismissed] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const actions = {
    start(name) {
      active.add(name);
      FAULTS[name].start(world);
    },
    end(name) {
      for (const set of [active, accepted, dismissed]) set.delete(name);
      FAULTS[name].end(world);
    },
    async accept() {
      for (const name of [...active].filter((one) => FAULTS[one].warning !== undefined)) {
        const replies = await team.type('Ada', `watch accept ${cluster} ${FAULTS[name].warning} --reason known`);
        if (replies.some(({ text }) => text.includes('To take it back'))) accepted.add(name);
      }
    },
    async resolve() {
      await team.type('Ada', `incident resolve ${cluster}`);
      for (const name of active) dismissed.add(name);
    },
    async restart() {
      await team.type('Ada', `restart ${cluster} m1`);
      const run = await team.store.findActiveRun(cluster);
      if (run !== null) await team.type('Ben', `approve ${run.id}`);
    },
    load: () => (site.isLoaded = true),
  };
  return { site, active, accepted, dismissed, play: ([action, name]: Step) => actions[action](name) };
}

/** Adds up, by name, how long members and instances are out. A member that Lockstep cannot reach counts as out. */
function createMeter(team, site) {
  const downS: Record<string, number> = {};
  let readAt = team.clock.nowMs();
  function read(): void {
    const seconds = (team.clock.nowMs() - readAt) / 1000;
    readAt = team.clock.nowMs();
    for (const member of site.world.state.members) {
      const stopped = member.instances.filter(({ pid }) => pid === null);
      const out = [...stopped, ...(site.isCut || !servesDatabase(site.world, member) ? [member] : [])];
      for (const { name } of out) downS[name] = (downS[name] ?? 0) + seconds;
    }
  }
  return { downS, read };
}

/** What the newest entries say about the cluster's health and its instances. */
async function readTimeline(team) {
  const entries = await team.store.listTimeline({ cluster: 'prod' });
  const impact = entries.flatMap((entry) => findImpact(entry) ?? []).at(-1);
  return {
    isHealthy: entries.findLast(({ kind }) => kind === 'finding-appeared').finding === 'in-step',
    down: impact === undefined ? [] : [...impact.down.names, ...impact.unknown.names].map(String).toSorted(),
  };
}

test.for(SEEDS)('all outlets agree with the simulator in story %i', async (seed) => {
  const steps = createSteps(seed);
  // The faults of OVN are written for three servers.
  const size = seed % 2 === 0 && !steps.join().includes('OVN') ? 5 : 3;
  const team = await startTeam({ name: 'prod', hasCeph: true, size, hasMetrics: true });
  const { site, active, accepted, dismissed, play } = createTruth(team, 'prod');
  const { downS, read } = createMeter(team, site);
  for (const [index, step] of steps.entries()) {
    read();
    await play(step);
    for (let seconds = 0; seconds < STEP_S; seconds += SAMPLE_S) await team.wait(SAMPLE_S).then(read);
    // LXD starts its instances again when it is restarted.
    if (site.member('m1').instances.every(({ pid }) => pid !== null)) active.delete('web1 is killed');
    const check = (actual, what: string) => expect(actual, `${what} after: ${steps.slice(0, index + 1).join('; ')}`);
    const alerts = [...active].filter((name) => FAULTS[name].isAlert);
    const untold = alerts.filter((name) => !accepted.has(name) && !dismissed.has(name));
    const replies = await team.type('Dan', 'status prod --since 1m');
    const status = replies.findLast(({ thread }) => thread === null);
    const history = replies.find(({ text }) => text.includes('history of'));
    const timeline = await readTimeline(team);
    const incident = team.store.findOpenIncident('prod');
    const lastEvent = team.events.findLast(({ event }) => /opened|resolved/.test(event))?.event ?? 'incident.resolved';

    if (status.tone === 'good')
      check([...active], 'a green status').toEqual([...active].filter((name) => accepted.has(name)));
    if (active.size === 0) check(status.tone, 'status').toBe('good');
    if (alerts.length === 0) check(incident?.state, 'the incident').not.toBe('open');
    check(lastEvent !== 'incident.resolved', 'the webhook').toBe(incident !== null);
    if (incident !== null) check(listSummaryErrors(await team.readReport(incident)), 'the open report').toEqual([]);
    if (accepted.size === 0) {
      check(timeline.isHealthy, 'the timeline').toBe(active.size === 0);
      check(history.text.includes('healthy for 100%'), 'the history').toBe(alerts.length === 0);
      check(team.metrics.probe.isHealthy, 'the health metric').toBe(alerts.length === 0);
      check(team.metrics.alerts.alerts.length > 0, 'the alerts metric').toBe(alerts.length > 0);
    }
    const { members } = site.world.state;
    const down = members.flatMap(({ instances }) =>
      instances.filter(({ pid }) => pid === null).map(({ name }) => name),
    );
    if (down.length === 0) check(incident?.state, 'the incident').not.toBe('mitigated');
    const card = team.messages.findLast(
      ({ thread, text }) => incident !== null && thread === null && text.includes(`Incident ${incident.id} ·`),
    );
    // Without the database, Lockstep cannot tell which instances should run.
    if (!site.isCut && members.some((member) => servesDatabase(site.world, member))) {
      check(timeline.down, 'the instances').toEqual(down.toSorted());
      for (const instance of down) {
        check(status.text, 'the status card').toContain(instance);
        if (incident !== null) check(card.text, 'the incident card').toContain(instance);
      }
    }
    // A cut that a user has dismissed hides whatever begins behind it.
    if (untold.length === 0 || dismissed.has(CUT)) continue;
    check(incident?.state, 'the incident').toBe('open');
    check(card.tone, 'the card').toBe('danger');
  }

  const reports = [];
  for (const incident of await team.listIncidents()) reports.push(await team.readReport(incident));
  // An incident that people have ended early does not cover the rest of the outage, and the next may cover it again.
  const isCovered = !steps.some(([action]) => action === 'accept' || action === 'resolve');
  const measured = {
    gapsS: Object.fromEntries(site.names.map((name) => [name, [downS[name] ?? 0]])),
    noticeS: isCovered ? STEP_S / 2 : Infinity,
    // web1 can also be down outside an incident.
    findDowntimeS: (name) => [isCovered && name !== 'web1' ? (downS[name] ?? 0) : 0, downS[name] ?? 0],
    restartable: [],
  };
  const groups = isCovered ? [reports] : reports.map((report) => [report]);
  const errors = groups.flatMap((group) => listReportErrors(group, measured));
  expect(errors, steps.join('; ')).toEqual([]);
});

/** Returns prod's incidents after each step, and its events. The others lose their link whenever prod does. */
async function recordStory(seed: number, others: readonly string[]) {
  const names = seed % 2 === 0 ? ['prod', ...others] : [...others, 'prod'];
  const team = await startTeam(...names.map((name) => ({ name, hasCeph: true })));
  const stories = ['prod', ...others].map((name, index) => ({
    ...createTruth(team, name),
    steps: createSteps(seed + 1000 * index).filter(([, fault]) => index === 0 || fault !== CUT),
  }));
  const [own, ...rest] = stories;
  // Every story has a cut, because that is what clusters can share.
  const steps = own.steps.some(([, fault]) => fault === CUT) ? own.steps : [['start', CUT], ['end', CUT], ...own.steps];
  const incidents = [];
  for (const [index, step] of steps.entries()) {
    await own.play(step);
    for (const other of rest) {
      other.site.isCut = own.site.isCut;
      if (index < other.steps.length) await other.play(other.steps[index]);
    }
    await team.wait(STEP_S);
    incidents.push((await team.listIncidents()).map(({ state, severity }) => `${severity} ${state}`));
  }
  // Whether a warning precedes an alert or follows it depends on the second in which the cluster is probed.
  // So does whether a reminder, which is due after 15 minutes, comes before the end of two steps.
  const events = team.events.filter(
    ({ cluster, event, text }) => cluster === 'prod' && event !== 'warning' && !text.includes('not been acknowledged'),
  );
  return { steps, incidents, events: events.map(({ event, severity }) => [severity, event].join(' ')) };
}

test.for(SEEDS)('another cluster changes nothing in story %i', async (seed) => {
  expect(await recordStory(seed, ['ci', 'lab'])).toEqual(await recordStory(seed, []));
});
