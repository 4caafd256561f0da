/** A property over seeded stories of overlapping faults: it does not matter who looked. */
import { expect, test } from 'vitest';
import { createRandom } from '../../tools/explorer/story.ts';
import { FAULTS, startSimulated } from './simulated.ts';
import { loadRecord } from '../../../src/app/problems/stored-record.ts';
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

/** Returns the record after each probe, and the timeline's account of the cluster. */
async function recordStory(seed: number, look) {
  const world = await startSimulated();
  const { monitor } = world;
  const records = [];
  for (const [change, name] of createSteps(seed)) {
    FAULTS[name][change](world);
    for (let probe = 0; probe < 3; probe += 1) {
      await look(monitor);
      const { problems, instances, sources, ended, periods } = loadRecord(monitor.deps.store, 'prod').record;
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
  const entries = monitor.listEntries().filter(({ kind }) => /^(?:finding|member)-/.test(kind));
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
