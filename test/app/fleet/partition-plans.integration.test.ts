/** In a partition, every plan is refused, loses no write, or announces a loss that then ends. The simulator is the judge. */
import { describe, expect, test } from 'vitest';
import { RUN_TYPES } from '../../../src/domain/common/operation-names.ts';
import {
  approve,
  bothWays,
  canWrite,
  cut,
  findNewestRun,
  getAllowedOutageS,
  request,
  REQUESTS,
} from './procedure-requests.ts';
import { saying, startTeam } from './team.ts';

const UPGRADABLE = { pair: 'fixed', from: 'lower' };

const CUTS = {
  'm3 is cut off': bothWays('m3', 'm1', 'm2'),
  'm1 is cut off': bothWays('m1', 'm2', 'm3'),
  'm2 and m3 are cut from each other': bothWays('m2', 'm3'),
  'm2 cannot connect to m1': ['m2>m1'],
};

/** Returns the longest time in seconds in which no member could write, of the next ten minutes. */
async function measureOutage(team): Promise<number> {
  let [current, longest] = [0, 0];
  for (let second = 0; second < 600; second += 2) {
    await team.wait(2);
    current = canWrite(team.sites.prod) ? 0 : current + 2;
    longest = Math.max(longest, current);
  }
  return longest;
}

describe.for(RUN_TYPES)('%s', (type) => {
  test('is planned while all links work', async () => {
    const { team, isPlanned, text } = await request(REQUESTS[type], []);
    expect(isPlanned, text).toBe(true);
    expect((await findNewestRun(team)).strategy).toBe(type);
  });

  test.for(Object.keys(CUTS))('loses no write unannounced if %s', async (name) => {
    const { team, isPlanned, text } = await request(REQUESTS[type], CUTS[name]);
    if (!isPlanned || !canWrite(team.sites.prod)) return;
    await approve(team, REQUESTS[type].confirm);
    expect(await measureOutage(team), text).toBeLessThanOrEqual(getAllowedOutageS(text));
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
