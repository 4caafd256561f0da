/** Two properties over seeded stories of overlapping faults: all outlets agree, and it does not matter who looked. */
import { expect, test } from 'vitest';
import { servesDatabase } from '../../simulator/model-readers.ts';
import { createRandom } from '../../tools/explorer/story.ts';
import { FAULTS, play, startSimulated } from './simulated.ts';
import { loadRecord } from '../../../src/app/problems/stored-record.ts';
import { findImpact } from '../../../src/domain/incident/incident-impact.ts';
import { sampleCases } from '../../support/runner/sampling.ts';

const SEEDS = sampleCases(Array.from({ length: 20 }, (_, index) => index + 1));

/** A story has at most one fault of each group, because the end of one would end the other. */
const GROUPS = [/m3/, /m2/, /disk/, /web1/, /db1/, /harmless/, /OSD/, /data/, /silent/, /OVN/, /link/];

/** Each of four faults starts and ends once. */
function createSteps(seed: number): readonly (readonly ['start' | 'end', string])[] {
  const random = createRandom(seed);
  const take = (values) => values.splice(random(values.length), 1)[0];
  const groups = [...GROUPS];
  const faults = Array.from({ length: 4 }, () => take(groups)).map((group) =>
    take(Object.keys(FAULTS).filter((name) => group.test(name))),
  );
  const twice = [...faults, ...faults];
  const order = Array.from({ length: twice.length }, () => take(twice));
  return order.map((name, index) => [order.indexOf(name) === index ? 'start' : 'end', name]);
}

/** Reads every outlet, within a few seconds. */
async function readOutlets({ monitor, sight }) {
  sight.stepS = 0;
  const [status, history] = await monitor.type('status prod --since 30s');
  sight.stepS = 30;
  const entries = await monitor.listEntries();
  const incident = (await monitor.listIncidents()).find(({ state }) => state !== 'resolved');
  const impact = entries.flatMap((entry) => findImpact(entry) ?? []).at(-1);
  const lastEvent = monitor.events.findLast(({ event }) => /opened|resolved/.test(event));
  return {
    status,
    incident,
    card: incident === undefined ? null : await monitor.readCard(incident),
    isOpenForWebhook: lastEvent !== undefined && lastEvent.event !== 'incident.resolved',
    isHealthyInTimeline: entries.findLast(({ kind }) => kind === 'finding-appeared').finding === 'in-step',
    downInTimeline: impact === undefined ? [] : [...impact.down.names, ...impact.unknown.names].map(String).toSorted(),
    isHealthyInHistory: history.text.includes('healthy for 100%'),
  };
}

test.for(SEEDS)('all outlets agree with the simulator in story %i', async (seed) => {
  const world = await startSimulated();
  const { simulation, monitor, sight } = world;
  const active = new Set<string>();
  for (const [change, name] of createSteps(seed)) {
    active[change === 'start' ? 'add' : 'delete'](name);
    await play(world, change, name);
    const outlets = await readOutlets(world);
    const { members } = simulation.world.state;
    const hasAlert = [...active].some((one) => FAULTS[one].isAlert);
    const down = members
      .flatMap(({ instances }) => instances.flatMap((one) => (one.pid === null ? one.name : [])))
      .toSorted();
    const check = (actual, what: string) =>
      expect(actual, `${what} after the ${change} of "${name}", with: ${[...active].join()}`);

    check(outlets.status.tone === 'good', 'status').toBe(active.size === 0);
    check(outlets.isHealthyInTimeline, 'the timeline').toBe(active.size === 0);
    check(outlets.isHealthyInHistory, 'the history').toBe(!hasAlert);
    check(monitor.metrics.probe.isHealthy, 'the health metric').toBe(!hasAlert);
    check(monitor.metrics.alerts.alerts.length > 0, 'the alerts metric').toBe(hasAlert);
    check(outlets.incident?.state === 'open', 'the incident').toBe(hasAlert);
    check(outlets.isOpenForWebhook, 'the webhook').toBe(outlets.incident !== undefined);
    if (down.length === 0) check(outlets.incident?.state, 'the incident').not.toBe('mitigated');
    // Without the database, Lockstep cannot tell which instances should run.
    if (sight.isCut || !members.some((one) => servesDatabase(simulation.world, one))) continue;
    check(outlets.downInTimeline, 'the instances').toEqual(down);
    for (const instance of down) {
      check(outlets.status.text, 'the status card').toContain(instance);
      if (outlets.card !== null) check(outlets.card, 'the incident card').toContain(instance);
    }
  }
});

/** Returns the record after each probe, and the timeline's account of the cluster. */
async function recordStory(seed: number, look) {
  const world = await startSimulated();
  const { monitor } = world;
  const records = [];
  for (const [change, name] of createSteps(seed)) {
    FAULTS[name][change](world);
    for (let probe = 0; probe < 3; probe += 1) {
      await look(monitor);
      const { problems, instances, sources, ended, periods } = (await loadRecord(monitor.deps.store, 'prod')).record;
      // A restart forgets the probes without news since the last write, so the last sighting can be an earlier one.
      const open = problems.map((one) => ({
        ...one,
        title: one.title.replaceAll(/\d/g, ''),
        lastSeenAt: one.lastSeenAt !== null,
        after: null,
      }));
      records.push({
        open,
        instances: instances.map((instance) => ({ ...instance, after: null })),
        sources,
        ended,
        periods: periods.map(({ health, from }) => [health, from]),
      });
    }
  }
  const entries = (await monitor.listEntries()).filter(({ kind }) => /^(?:finding|member)-/.test(kind));
  return {
    records,
    entries: entries.map(({ kind, finding, members, member, state }) => [kind, finding, members, member, state]),
  };
}

test.for(SEEDS)('it does not matter who looked in story %i', async (seed) => {
  const random = createRandom(-seed);
  const mixed = await recordStory(seed, (monitor) => {
    if (random(2) === 0) monitor.restart();
    return random(2) === 0 ? monitor.type('status prod') : monitor.watch();
  });
  expect(mixed).toEqual(await recordStory(seed, (monitor) => monitor.watch()));
});
