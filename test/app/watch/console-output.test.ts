/** The console output of monitoring: `watch list`, muting, the life cycle of an incident and `status --since`. */
import { afterEach, describe, expect, test } from 'vitest';
import { findWatchSetting } from '../../../src/app/watch/watch-settings.ts';
import { watchOnce, type CachedWatchState } from '../../../src/app/watch/watch-once.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { requireClusterName } from '../../../src/domain/common/ids.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { diagnoseWithText } from '../../support/decisions/diagnosis.ts';
import { downgradedAll } from '../../support/decisions/planning.ts';
import { createWorld, only, type World } from '../world.ts';
import { findWatchState } from '../../../src/app/problems/stored-notices.ts';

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
  watched = await watchOnce(world.deps, PROD, findWatchSetting(world.store, PROD.name), watched);
}

async function restart(): Promise<void> {
  watched = { state: findWatchState(world.store, PROD.name), writtenAt: null };
}

/** Returns the notifications printed since the last command, followed by the output of `watch list`. */
function readNotifications(): Promise<string> {
  return runCommand('watch list');
}

describe('watch list', () => {
  test('shows who enabled monitoring, the interval and the time of the last probe', async () => {
    setUp([PROD, EDGE]);
    const first = await runCommand('watch list');
    expect(first).toContain('Monitoring is on for 0 of 2 clusters');
    expect(first).toContain('prod off config file never none 0');
    expect(first).toContain('Next: /lxd watch on prod');
    expect(await runCommand('watch on prod')).toContain('● alice turned monitoring on for prod');
    await probe(HEALTHY);
    const second = await runCommand('watch list');
    expect(second).toContain('Monitoring is on for 1 of 2 clusters');
    expect(second).toMatch(/prod every 1 min alice Mon 23 Nov 04:40 UTC none 0/);
    expect(second).toContain('edge off config file never none 0');
    expect(await runCommand('watch list edge')).toContain('Monitoring is off for edge');
    expect(await runCommand('watch off prod')).toContain('● alice turned monitoring off for prod');
  });

  test('counts flaps without announcing them', async () => {
    setUp();
    await runCommand('watch on prod');
    for (const observation of [HEALTHY, downgradedAll(), HEALTHY, downgradedAll(), HEALTHY]) await probe(observation);
    const output = await runCommand('watch list');
    expect(output).toContain('Mon 23 Nov 04:41 UTC none 2 ');
    expect(output).not.toContain('LXD is down');
  });

  test('shows the open incident and suggests its timeline', async () => {
    setUp();
    await runCommand('watch on prod');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll()]) await probe(observation);
    const id = world.store.findOpenIncident(PROD.name)?.id ?? '?';
    const output = await runCommand('watch list');
    expect(output).toContain(`incident ${id} 0`);
    expect(output).toContain(`Next: /lxd timeline ${id}`);
  });

  test('includes every field in JSON for each cluster that the user may view', async () => {
    setUp([PROD, EDGE], false);
    await world.type('alice', 'watch on prod', 'watch mute prod 2h --reason upgrade');
    const defaults = {
      everySeconds: null,
      mutedUntil: null,
      scheduledMute: null,
      mutedBy: null,
      muteReason: null,
      offReason: null,
      lastProbeAt: null,
      inTrouble: false,
      flaps: 0,
      incident: null,
      accepted: [],
    };
    expect(only(await world.type('alice', 'watch list'), 'watch').clusters).toEqual([
      {
        ...defaults,
        cluster: 'prod',
        on: true,
        everySeconds: 60,
        setBy: 'console:alice (OS user root)',
        mutedUntil: '2026-11-23T06:40:00.000Z',
        mutedBy: 'console:alice (OS user root)',
        muteReason: 'upgrade',
      },
      { ...defaults, cluster: 'edge', on: false, setBy: null },
    ]);
  });

  test.each([
    ['no one has set', [], null],
    ['another user has turned on', ['watch on prod'], 'console:alice (OS user root)'],
    ['another user has turned off', ['watch off prod'], 'console:alice (OS user root)'],
  ])('a mute does not make its user the author of a setting that %s', async (_case, lines, setBy) => {
    world = createWorld({ observation: HEALTHY, clusters: [aCluster({ roles: { operators: ['*'], approvers: [] } })] });
    await world.type('alice', ...lines);
    for (const line of ['watch mute prod 2h', 'watch unmute prod'])
      expect(only(await world.type('carol', line), 'watch').clusters).toMatchObject([{ setBy }]);
  });

  test('reports an unknown cluster and enables nothing', async () => {
    setUp([PROD, EDGE]);
    expect(await runCommand('watch list nope')).toContain('Unknown cluster "nope". Next: /lxd watch list');
    expect(await runCommand('watch on nope')).toContain('Unknown cluster "nope". Next: /lxd watch list');
    expect(await runCommand('watch on')).toContain(
      'watch on requires a cluster name. Choose one of: prod, edge. Next: /lxd watch on <cluster>',
    );
    expect(await runCommand('watch list')).toContain('Monitoring is on for 0 of 2 clusters');
  });
});

describe('watch mute', () => {
  test.each([
    ['watch mute prod', 'requires a duration or an end time.'],
    ['watch mute prod soon', '"soon" is not a valid duration or time.'],
    ['watch mute prod 90d', 'at most 30 days.'],
    ['watch mute prod 2026-11-22T18:00Z', 'in the past.'],
  ])('refuses %s and shows valid examples', async (line, expectedError) => {
    setUp();
    expect(await runCommand(line)).toContain(
      `${expectedError} Next: /lxd watch mute prod 2h, or 18:00 (UTC), or sat 06:00`,
    );
    expect(findWatchSetting(world.store, PROD.name)).toMatchObject({ mutedUntil: null, by: null });
  });

  test('shows its end time in the list, and is canceled by watch on', async () => {
    setUp();
    await runCommand('watch on prod');
    expect(await runCommand('watch mute prod 2h')).toMatch(
      /alice muted prod until Mon 23 Nov 06:40 UTC.*keeps probing/,
    );
    expect(await runCommand('watch list')).toMatch(/every 1 min, muted .*alice muted prod until Mon 23 Nov 06:40 UTC/);
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll(), downgradedAll()]) await probe(observation);
    expect(world.store.listIncidents({})).toEqual([]);
    expect(await runCommand('watch on prod')).toMatch(/This ends the mute until .* every 1 min alice/);
    await probe(downgradedAll());
    expect(await readNotifications()).toContain('prod: LXD is down on all 3 members');
  });

  test('expires automatically', async () => {
    setUp();
    await runCommand('watch on prod');
    await runCommand('watch mute prod 5m');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll()]) await probe(observation);
    world.clock.now += 300_000;
    expect(await runCommand('watch list')).not.toContain('muted');
    await probe(downgradedAll());
    expect(world.store.listIncidents({})).toHaveLength(1);
  });
});

describe('an incident opened by monitoring', () => {
  const [{ title: TITLE }] = diagnoseWithText(downgradedAll()).findings;

  test('is announced at the second failed probe, with an explanation and a recovery button', async () => {
    setUp();
    await runCommand('watch on prod');
    await probe(HEALTHY);
    await probe(downgradedAll());
    expect(await readNotifications()).not.toContain('LXD is down');
    await probe(downgradedAll());
    const output = await readNotifications();
    const id = world.store.findOpenIncident(PROD.name)?.id ?? '?';
    expect(output).toContain(
      `● prod: LXD is down on all 3 members ${TITLE}. Now: Lower the recorded API extension count (press Plan recovery). Incident ${id} · severity critical · opened 04:40 UTC`,
    );
    expect(output).toContain('[2] Plan recovery');
    expect(output).toContain('Detected: Version skew after a downgrade. LXD exits at every start');
    expect(output).toMatch(/Now: Lower the recorded API extension count: .*recover prod/);
    const [alert] = world.store.listTimeline({ kind: 'watch-said' });
    expect(alert.evidence).toContain('m1 [row] m1: schema 73, api_extensions 402');
    const timeline = await runCommand(`timeline ${id}`);
    expect(timeline).toContain(
      'times in UTC 04:39 Detected: Version skew after a downgrade 04:40 m1, m2 and m3 are crash-looping',
    );
    expect(timeline).not.toContain('recover prod');
  });

  test('leaves the heading of a requested recovery to its plan', async () => {
    setUp();
    await runCommand('watch on prod');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll()]) await probe(observation);
    await readNotifications();
    const output = (await runCommand('recover prod')) + (await readNotifications());
    expect(output.match(/● prod: approval needed to recover the cluster/g)).toHaveLength(1);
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
    expect(all.split('· unassigned').length - 1).toBe(1);
    expect(all.split('LXD exits at every start').length - 1).toBe(1);
    for (const observation of [HEALTHY, HEALTHY, HEALTHY]) {
      await probe(observation);
      await restart();
    }
    const end = await readNotifications();
    expect(end.split('prod: incident resolved after').length - 1).toBe(1);
  });

  test('resolves automatically and reports its duration and cause', async () => {
    setUp();
    await runCommand('watch on prod');
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll(), HEALTHY]) await probe(observation);
    expect(await readNotifications()).not.toContain('resolved');
    await probe(HEALTHY);
    const id = world.store.listIncidents({})[0]?.id ?? '?';
    expect(await readNotifications()).toContain('prod: incident resolved after 30 s');
    expect(await runCommand(`timeline ${id}`)).toContain('The incident is resolved');
    expect(
      world.store
        .listTimeline({ incident: id })
        .map(({ text }) => text)
        .join(),
    ).toContain(`${id} was resolved: The cluster is healthy again`);
  });

  test('is reported as unknown if its id does not exist', async () => {
    setUp([PROD], false);
    expect(only(await world.type('alice', 'incident ack izzzzzz'), 'problem')).toMatchObject({
      code: 'unknown-incident',
      text: 'Incident izzzzzz was not found.',
      next: 'incident list',
    });
    expect(only(await world.type('alice', 'timeline izzzzzz'), 'problem').code).toBe('unknown-incident');
  });

  test('must be named if several incidents match, and the suggested command picks none', async () => {
    setUp([PROD, EDGE], false);
    await world.type('alice', 'incident open prod m1 is down');
    await world.type('alice', 'incident open edge e1 is down');
    const [first, second] = world.store.listIncidents({});
    const both = new RegExp(`^Several incident IDs start with i: .*${first?.id ?? '?'}.*${second?.id ?? '?'}`);

    const withoutId = only(await world.type('alice', 'incident ack'), 'refusal');
    const withPrefix = only(await world.type('alice', 'incident ack i'), 'problem');

    expect(withoutId.reasons.map(({ code }) => code)).toEqual(['ambiguous-incident']);
    expect(withPrefix.code).toBe('ambiguous-incident');
    expect(withPrefix.text).toMatch(both);
    expect(withPrefix.next).toBe('incident ack <incident>');
    expect(only(await world.type('alice', `incident ack ${first?.id}`), 'incident')).toMatchObject({
      incident: first?.id,
    });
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
      'last 5 min The cluster was healthy for 100% of the monitored time (5 min). No change of the LXD snap',
    );
    expect(output).toContain('No incident was open');
  });

  test('shows each revision change once, the unhealthy periods and the incidents', async () => {
    setUp();
    for (const observation of [HEALTHY, downgradedAll(), downgradedAll(), HEALTHY]) await probe(observation);
    const output = await runCommand('status prod --since 1h');
    expect(output.split('m1 was upgraded from 5.0.2 (revision 502) to 5.21.2').length - 1).toBe(1);
    expect(output).toContain('unhealthy from unhealthy until duration');
    expect(output).toMatch(/opened incident state title .* open Version skew/);
  });

  test('reports that there is no data for a cluster that was never probed', async () => {
    setUp();
    expect(await runCommand('status prod --since 7d')).toContain('No monitoring data');
  });

  test.each([
    ['status nope --since 1h', 'Unknown cluster "nope". Configured clusters: prod. Next: /lxd status prod'],
    [
      'status prod --since never',
      '--since expects a duration such as 7d, but "never" is not a valid duration or time.',
    ],
  ])('explains the error in %s', async (line, output) => {
    setUp();
    expect(await runCommand(line)).toContain(output);
  });
});
