/**
 * The text of the early warnings that monitoring posts before there is downtime. Each warning is posted once, normally
 * as a message and not as an incident.
 */
import { afterEach, describe, expect, test } from 'vitest';
import { watchOnce, type CachedWatchState } from '../../../src/app/watch/watch-once.ts';
import type { FindingKind } from '../../../src/domain/finding/finding-kinds.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { BUILDS } from '../../support/observation/builds.ts';
import type { ObservationSpec } from '../../support/observation/observation-spec.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { createWorld, type World } from '../world.ts';
import { aSnap } from '../../support/observation/member-facts.ts';

const CLUSTER = { ...aCluster(), watchEveryMs: 60_000 };

let world: World;
afterEach(() => world.close());

interface Notifications {
  readonly warnings: readonly string[];
  readonly incidents: readonly string[];
}

/**
 * Probes the same cluster state four times. Returns the warnings for findings of `kind` and the titles of all
 * incidents.
 */
async function watch(spec: ObservationSpec, kind: FindingKind): Promise<Notifications> {
  const observation = buildObservation(spec);
  world = createWorld({ observation, clusters: [CLUSTER] });
  let watched: CachedWatchState = { state: INITIAL_WATCH_STATE, writtenAt: null };
  for (let probe = 0; probe < 4; probe += 1) {
    world.clock.now += 15_000;
    world.observation = { ...observation, startedAt: world.clock.now, endedAt: world.clock.now };
    watched = await watchOnce(world.deps, CLUSTER, { on: true, mutedUntil: null, by: null }, watched);
  }
  const entries = world.store.listTimeline({ cluster: CLUSTER.name });
  return {
    warnings: entries.flatMap((entry) => (entry.kind === 'watch-said' && entry.finding === kind ? [entry.text] : [])),
    incidents: world.store.listIncidents({}).map(({ title }) => title),
  };
}

describe('members on different revisions', () => {
  test('cause a warning for different builds of one release, which LXD itself does not detect', async () => {
    const { version, tracking } = BUILDS['5.0.2'];
    const snap = aSnap({ version, revision: '503', tracking });
    const binary = { ...BUILDS['5.0.2'], path: '/snap/lxd/503/bin/lxd', revision: '503' };
    const result = await watch(
      { members: threeMemberSpecs({}, { m3: { facts: { snap, binaries: [binary], process: null } } }) },
      'same-count-different-version',
    );
    expect(result.incidents).toEqual([]);
    expect(result.warnings).toHaveLength(1);
    expect(result.warnings[0]).toMatch(/^prod \(early warning\): .*m3 runs a different build of the same release/);
    expect(result.warnings[0]).toContain('same build on all members');
  });

  test('cause a warning for releases with the same API extension count', async () => {
    const result = await watch(
      { members: threeMemberSpecs({ build: '5.0.4' }, { m2: { build: '5.0.5' } }) },
      'same-count-different-version',
    );
    expect(result.incidents).toEqual([]);
    expect(result.warnings).toHaveLength(1);
    expect(result.warnings[0]).toContain('different releases: m1 and m3 have 5.0.4 (340 API extensions), m2 has 5.0.5');
  });

  test('cause a warning for releases with different API extension counts while all members are still online', async () => {
    const result = await watch(
      { members: threeMemberSpecs({}, { m3: { build: '5.0.1', runs: '5.0.2' } }), rows: 318 },
      'mixed-binaries',
    );
    expect(result.incidents).toEqual([]);
    expect(result.warnings).toHaveLength(1);
    expect(result.warnings[0]).toMatch(
      /^prod \(early warning\): Version skew between members: .* m3 has 5\.0\.1 \(313 API extensions\), still running a build with 318 API extensions\. /,
    );
    expect(result.warnings[0]).toContain('will differ once m3 restarts');
    // The warning suggests a manual refresh, because a recovery is refused while a daemon started before its binary was
    // installed.
    expect(result.warnings[0]).toMatch(
      /On m3: sudo snap refresh lxd --no-wait --revision=502\. Then run: status prod$/,
    );
  });
});

test('the warning about automatic refreshes names the members, the risk and the command that holds refreshes', async () => {
  const { version, revision, tracking } = BUILDS['5.0.2'];
  const snap = aSnap({ version, revision, tracking, held: false });
  const result = await watch(
    { members: threeMemberSpecs({}, { m1: { facts: { snap } }, m2: { facts: { snap } } }) },
    'auto-refresh-not-held',
  );
  expect(result.incidents).toEqual([]);
  expect(result.warnings).toHaveLength(1);
  expect(result.warnings[0]).toContain('not held on m1 and m2: snapd may update LXD at any time');
  expect(result.warnings[0]).toContain('Hold LXD refreshes on m1 and m2: hold prod');
});

test('latent version skew opens an incident while all members are online, and warns against restarts', async () => {
  const result = await watch({ members: threeMemberSpecs({}), rows: 313 }, 'latent-skew');
  expect(result.incidents).toHaveLength(1);
  expect(result.incidents[0]).toMatch(/^Latent version skew on m1, m2 and m3/);
  expect(result.warnings).toHaveLength(1);
  expect(result.warnings[0]).toContain('Do not restart anything');
  expect(result.warnings[0]).toMatch(/recover prod$/);
});
