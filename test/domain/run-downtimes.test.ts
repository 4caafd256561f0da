/** The downtimes in a run's record of instances, and how they are joined with an incident's. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { endStretch, listDowntimes, type OwnedInstance } from '../../src/domain/incident/instance-downtime.ts';
import { joinDowntimes } from '../../src/domain/incident/join-downtimes.ts';
import { addRunDowntimes, listRunDowntimes } from '../../src/domain/incident/run-downtimes.ts';

const NOW = 10_000;
const NEVER_DOWN: OwnedInstance = { name: 'web', current: null, totals: [] };

/** Each outage is `[from, until]`, and is known to within `margin`. One without an end is ongoing. */
function buildInstance(outages: readonly (readonly number[])[], margin = 0): OwnedInstance {
  return outages.reduce((instance, [from, until]) => {
    const down = { ...instance, current: { member: 'm1', condition: 'down', after: from - margin, from } };
    return until === undefined ? down : endStretch(down, { condition: 'down', until, to: until + margin });
  }, NEVER_DOWN);
}

function measure(instance: OwnedInstance) {
  return listDowntimes([instance], NOW)[0]?.duration ?? { least: 0, most: 0 };
}

/** Distinct times in order are the starts and ends of the outages. */
function arbitraryOutages(maxTimes: number) {
  return fc.uniqueArray(fc.integer({ min: 0, max: 200 }), { maxLength: maxTimes, size: 'max' }).map((unsorted) => {
    const times = unsorted.toSorted((a, b) => a - b);
    return times.flatMap((_, index) => (index % 2 === 0 ? [times.slice(index, index + 2)] : []));
  });
}

test('joining two records never shortens a downtime', () => {
  // A record keeps the times of only 20 outages.
  const instances = fc
    .tuple(arbitraryOutages(50), fc.nat(20))
    .map(([outages, margin]) => buildInstance(outages, margin));
  fc.assert(
    fc.property(instances, instances, (a, b) => {
      const joined = measure(joinDowntimes(a, b));
      expect(joined.least).toBeGreaterThanOrEqual(Math.max(measure(a).least, measure(b).least));
      expect(joined.most).toBeGreaterThanOrEqual(joined.least);
      expect(joined.most === Infinity).toBe(a.current !== null || b.current !== null);
    }),
  );
});

test('the joined downtime is the time in which either record has the instance down', () => {
  fc.assert(
    fc.property(arbitraryOutages(8), arbitraryOutages(8), (a, b) => {
      const isDown = (at: number) => [...a, ...b].some(([from, until = NOW]) => from <= at && at < until);
      const expected = Array.from({ length: NOW }, (_, at) => at).filter(isDown).length;
      expect(measure(joinDowntimes(buildInstance(a), buildInstance(b))).least).toBe(expected);
    }),
  );
});

const change = (kind: string, cause: string, at: number) => ({
  name: 'web',
  member: 'm1',
  kind,
  cause,
  after: at,
  by: at,
});
const STOP = change('stopped', 'step', 100);

test.for([
  ['its start', [STOP, change('started', 'step', 160)], [{ least: 60, most: 60 }]],
  ["a user's stop", [STOP, change('stopped', 'user', 130), change('started', 'user', 900)], [{ least: 30, most: 30 }]],
  ['its deletion', [STOP, change('deleted', 'user', 120)], [{ least: 20, most: 20 }]],
  ['now, if it has not started', [STOP], [{ least: NOW - 100, most: Infinity }]],
])('a step keeps an instance down until %s', ([, changes, durations]) => {
  expect(listRunDowntimes({ changes }).map(measure)).toEqual(durations);
});

test('a live migration, and a stop with another cause, are not the downtime of a run', () => {
  const changes = [change('moved', 'step', 100), change('stopped', 'host', 200), change('started', 'host', 300)];
  expect(listRunDowntimes({ changes })).toEqual([]);
});

test.for([
  ['monitoring has followed it since', { after: 140, from: 170 }, { least: 400, most: 400 }],
  ['monitoring has seen only a later outage', { after: 400, from: 430 }, { least: 120, most: Infinity }],
])('an incident adds what an aborted run has left stopped, if %s', ([, start, duration]) => {
  const current = { member: 'm1', condition: 'down', ...start };
  const owned = endStretch({ ...NEVER_DOWN, current }, { condition: 'down', until: 500, to: 500 });
  const aborted = { run: { startedAt: 90, endedAt: 151 }, record: { probedAt: 150, changes: [STOP] } };
  expect(addRunDowntimes([owned], [aborted], 50).map(measure)).toEqual([duration]);
});
