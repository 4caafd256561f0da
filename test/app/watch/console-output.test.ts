/** The console output of monitoring: `watch list`, muting, the life cycle of an incident and `status --since`. */
import { afterEach, describe, expect, test } from 'vitest';
import { findWatchSetting } from '../../../src/app/watch/watch-settings.ts';
import { findWatchState, watchOnce, type CachedWatchState } from '../../../src/app/watch/watch-once.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { requireClusterName } from '../../../src/domain/common/ids.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { aCluster } from '../../support/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation.ts';
import { downgradedAll } from '../../support/planning.ts';
import { createWorld, only, type World } from '../world.ts';

const PROD = { ...aCluster(), watchEveryMs: 60_000 };
const EDGE = { ...aCluster(), name: requireClusterName('edge'), watchEveryMs: null };
const HEALTHY = buildObservation({ members: threeMemberSpecs({}) });
const STEP_MS = 15_000;

let world: World;
let printed: string[];
let watched: CachedWatchState;
afterEach(() => world.close());

function setUp(clusters: readonly ClusterConfig[] = [PROD], asText = true): void {
  printed = [];
  watched = { state: INITIAL_WATCH_STATE, writtenAt: null };
  const text = asText ? { text: (output: string) => void printed.push(output) } : {};
  world = createWorld({ observation: HEALTHY, clusters, ...text });
}

/** Runs a command and returns its output with whitespace collapsed, because the console can wrap a line anywhere. */
async function runCommand(line: string, person = 'alice'): Promise<string> {
  const from = printed.length;
  await world.type(person, line);
  return printed
    .slice(from)
    .join('\n')
    .replace(/[\s┊]+/g, ' ');
}

async function probe(observation: ClusterObservation): Promise<void> {
  world.clock.now += STEP_MS;
  world.observation = { ...observation, startedAt: world.clock.now, endedAt: world.clock.now };
  watched = await watchOnce(world.deps, PROD, await findWatchSetting(world.store, PROD.name), watched);
}

async function restart(): Promise<void> {
  watched = { state: await findWatchState(world.store, PROD.name), writtenAt: null };
}

/** Returns the notifications printed since the last command, followed by the output of `watch list`. */
function readNotifications(): Promise<string> {
  return runCommand('watch list');
}

describe('watch list', () => {
  test('shows who enabled monitoring, the interval and the time of the last probe', async () => {
    setUp([PROD, EDGE]);
    const first = await runCommand('watch list');
    expect(first).toContain('0 of 2 clusters watched');
    expect(first).toContain('prod no configuration never 0');
    expect(first).toContain('Next: /lxd watch on prod');
    expect(await runCommand('watch on prod')).toContain('● prod is watched.');
    await probe(HEALTHY);
    const second = await runCommand('watch list');
    expect(second).toContain('1 of 2 clusters watched');
    expect(second).toContain('prod every 1 min console:alice (OS user root) 2026-11-23 04:40:15Z 0');
    expect(second).toContain('edge no configuration never 0');
    expect(await runCommand('watch list edge')).toContain('0 of 1 cluster watched');
    expect(await runCommand('watch off prod')).toContain('● prod is not watched any more.');
  });

  test('counts flaps without announcing them', async () => {
    setUp();
    await runCommand('watch on prod');
    for (const observation of [HEALTHY, downgradedAll(), HEALTHY, downgradedAll(), HEALTHY]) await probe(observation);
    const output = await runCommand('watch list');
    expect(output).toContain('2026-11-23 04:41:15Z 2 A flap is something that one look saw and the next did not');
    expect(output).not.toContain('Incident');
  });

  test('shows the open incident and suggests its timeline', async () => {
    setUp();
    await runCommand('watch on prod');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll()]) await probe(observation);
    const id = (await world.store.findOpenIncident(PROD.name))?.id ?? '?';
    const output = await runCommand('watch list');
    expect(output).toContain(`2026-11-23 04:40:45Z ${id} 0`);
    expect(output).toContain(`Next: /lxd timeline ${id}`);
  });

  test('includes every field in JSON for each cluster that the user may view', async () => {
    setUp([PROD, EDGE], false);
    await world.type('alice', 'watch on prod', 'watch mute prod 2h');
    const defaults = {
      everySeconds: null,
      mutedUntil: null,
      lastLookAt: null,
      inTrouble: false,
      flaps: 0,
      incident: null,
    };
    expect(only(await world.type('alice', 'watch list'), 'watch').clusters).toEqual([
      {
        ...defaults,
        cluster: 'prod',
        on: true,
        everySeconds: 60,
        setBy: 'console:alice (OS user root)',
        mutedUntil: '2026-11-23T06:40:00.000Z',
      },
      { ...defaults, cluster: 'edge', on: false, setBy: null },
    ]);
  });

  test('reports an unknown cluster and enables nothing', async () => {
    setUp([PROD, EDGE]);
    expect(await runCommand('watch list nope')).toContain('There is no cluster "nope". Next: /lxd watch list');
    expect(await runCommand('watch on nope')).toContain('There is no cluster "nope". Next: /lxd watch list');
    expect(await runCommand('watch on')).toContain(
      'watch on needs the cluster that it is about. Next: /lxd watch on prod',
    );
    expect(await runCommand('watch list')).toContain('0 of 2 clusters watched');
  });
});

describe('watch mute', () => {
  test.each([
    ['watch mute prod', 'watch mute needs its end.'],
    ['watch mute prod soon', '"soon" is neither a span of time nor a moment.'],
    ['watch mute prod 90d', 'A silence lasts 30 days at most.'],
    ['watch mute prod 2026-11-22T18:00Z', 'That moment is over.'],
  ])('refuses %s and shows valid examples', async (line, expectedError) => {
    setUp();
    expect(await runCommand(line)).toContain(
      `${expectedError} Next: /lxd watch mute prod 2h, or 18:00 (UTC), or 2026-11-23T18:00Z`,
    );
    expect(await findWatchSetting(world.store, PROD.name)).toMatchObject({ mutedUntil: null, by: null });
  });

  test('shows its end time in the list, and is canceled by watch on', async () => {
    setUp();
    await runCommand('watch on prod');
    expect(await runCommand('watch mute prod 2h')).toContain(
      'The watch says nothing of prod for 2 h, until 2026-11-23 06:40:00Z; it goes on looking, and what it sees is on record.',
    );
    expect(await runCommand('watch list')).toContain('every 1 min, silent until');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll(), downgradedAll()]) await probe(observation);
    expect(await world.store.listIncidents({})).toEqual([]);
    expect(await runCommand('watch on prod')).not.toContain('silent');
    await probe(downgradedAll());
    expect(await readNotifications()).toContain('prod: LXD is down on all 3 members');
  });

  test('expires automatically', async () => {
    setUp();
    await runCommand('watch on prod');
    await runCommand('watch mute prod 5m');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll()]) await probe(observation);
    world.clock.now += 300_000;
    expect(await runCommand('watch list')).not.toContain('silent');
    await probe(downgradedAll());
    expect(await world.store.listIncidents({})).toHaveLength(1);
  });
});

describe('an incident opened by monitoring', () => {
  const TITLE = 'Every member runs 5.21.2 (387 API extensions), but the database still records 402';

  test('is announced at the second failed probe, with an explanation and a recovery button', async () => {
    setUp();
    await runCommand('watch on prod');
    await probe(HEALTHY);
    await probe(downgradedAll());
    expect(await readNotifications()).not.toContain('Incident');
    await probe(downgradedAll());
    const output = await readNotifications();
    const id = (await world.store.findOpenIncident(PROD.name))?.id ?? '?';
    expect(output).toContain(
      `● prod: LXD is down on all 3 members. Nobody on it yet ${TITLE} critical, since 04:40Z · ${id}`,
    );
    expect(output).toContain('[4] Draft recovery');
    expect(output).toContain(`${TITLE}. All members were moved to an LXD with fewer API extensions`);
    expect(output).toContain('│ m1 [row] m1: schema 73, api_extensions 402');
    const timeline = await runCommand(`timeline ${id}`);
    expect(timeline).toContain(`${TITLE}. All members were moved to an LXD with fewer`);
    expect(timeline).not.toContain('recover prod');
  });

  test('is announced once, no matter how often Lockstep restarts', async () => {
    setUp();
    await runCommand('watch on prod');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll(), downgradedAll(), downgradedAll()]) {
      await probe(observation);
      await restart();
    }
    await readNotifications();
    const all = printed.join('\n').replace(/[\s┊]+/g, ' ');
    expect(all.split('Nobody on it yet').length - 1).toBe(1);
    expect(all.split('All members were moved to an LXD').length - 1).toBe(1);
    for (const observation of [HEALTHY, HEALTHY, HEALTHY]) {
      await probe(observation);
      await restart();
    }
    const end = await readNotifications();
    expect(end.split('prod: resolved, after').length - 1).toBe(1);
  });

  test('resolves automatically and reports its duration and cause', async () => {
    setUp();
    await runCommand('watch on prod');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll(), HEALTHY]) await probe(observation);
    expect(await readNotifications()).not.toContain('resolved');
    await probe(HEALTHY);
    const id = (await world.store.listIncidents({}))[0]?.id ?? '?';
    expect(await readNotifications()).toContain('prod: resolved, after 30 s');
    expect(await runCommand(`timeline ${id}`)).toContain(
      `${id} is resolved: Every member serves and is in step again after 30 s out of step; seen twice. ${TITLE}.`,
    );
  });

  test('is reported as unknown if its id does not exist', async () => {
    setUp([PROD], false);
    expect(only(await world.type('alice', 'incident ack izzzzzz'), 'problem')).toMatchObject({
      code: 'unknown-incident',
      text: 'There is no incident izzzzzz.',
      next: 'incident list',
    });
    expect(only(await world.type('alice', 'timeline izzzzzz'), 'problem').code).toBe('unknown-incident');
  });

  test('must be named if several incidents match, and the suggested command selects one', async () => {
    setUp([PROD, EDGE], false);
    await world.type('alice', 'incident open prod m1 is down');
    await world.type('alice', 'incident open edge e1 is down');
    const [first, second] = await world.store.listIncidents({});
    const both = new RegExp(`^Several incidents begin with i: .*${first?.id ?? '?'}.*${second?.id ?? '?'}`);

    const withoutId = only(await world.type('alice', 'incident ack'), 'refusal');
    const withPrefix = only(await world.type('alice', 'incident ack i'), 'problem');

    expect(withoutId.reasons.map(({ code }) => code)).toEqual(['ambiguous-incident']);
    expect(withPrefix.code).toBe('ambiguous-incident');
    expect(withPrefix.text).toMatch(both);
    expect(only(await world.type('alice', withPrefix.next ?? ''), 'incident')).toMatchObject({ incident: first?.id });
  });
});

describe('status --since', () => {
  test('reports the healthy percentage for a period without events', async () => {
    setUp();
    await probe(HEALTHY);
    world.clock.now += 600_000;
    await probe(HEALTHY);
    const output = await runCommand('status prod --since 5m');
    expect(output).toContain(
      'prod: the last 5 min In step 100 % of the 5 min that were seen. No member was seen to change its revision.',
    );
    expect(output).toContain('Nothing else was recorded.');
  });

  test('shows each revision change once, the unhealthy periods and the other events in chronological order', async () => {
    setUp();
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll(), HEALTHY]) await probe(observation);
    const output = await runCommand('status prod --since 1h');
    expect(output.split('m1 went from 5.0.2-838e1b2 (revision 502) to 5.21.2').length - 1).toBe(1);
    expect(output).toContain('out of step from until for');
    const list = output.slice(output.lastIndexOf('when what'));
    const timestamps = [...list.matchAll(/2026-11-23 \d\d:\d\d:\d\dZ(?= [A-Zim])/g)].map(([timestamp]) => timestamp);
    expect(timestamps.length).toBeGreaterThan(8);
    expect(timestamps.slice(0, -1)).toEqual(timestamps.slice(0, -1).toSorted());
  });

  test('reports that there is no data for a cluster that was never probed', async () => {
    setUp();
    expect(await runCommand('status prod --since 7d')).toContain('Nothing was seen of it, so nothing is known.');
  });

  test.each([
    ['status nope --since 1h', 'There is no cluster "nope". Configured: prod. Next: /lxd status prod'],
    [
      'status prod --since never',
      '--since takes a span of time such as 7d; "never" is neither a span of time nor a moment.',
    ],
  ])('explains the error in %s', async (line, output) => {
    setUp();
    expect(await runCommand(line)).toContain(output);
  });
});
