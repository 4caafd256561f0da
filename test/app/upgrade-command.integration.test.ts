/**
 * The `upgrade` command: choosing the revision, staging it on every member with one progress card, planning, and
 * removing the staged files.
 */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { retainStagedFiles, cleanUpStagedFiles, whileStaging } from '../../src/app/staged-snaps/cleanup.ts';
import type { RunId } from '../../src/domain/common/ids.ts';
import type {
  ClientSession,
  UpdateCheckResult,
  ChannelHead,
  StagingStatus,
} from '../../src/domain/observation/snap-updates.ts';
import { formatRunHeadline } from '../../src/messages/cards/run.ts';
import { BUILDS } from '../support/observation/builds.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { anAvailableUpdate, SNAP_HASH, withStaged } from '../support/engine/staging.ts';
import { createWorld, only, type Line, type World } from './world.ts';

let world: World;
/** The staged snaps in order, as `member:revision` (for example `m1:32455`). */
let staged: string[];
let removed: number;
let updates: Record<string, UpdateCheckResult>;
let heads: ChannelHead[];
/** Returns the staging result for a member. */
let stage: (member: string) => StagingStatus;
let unstageSucceeds: boolean;
let sessions: ClientSession[];
let downloading: (aborted: AbortSignal) => Promise<unknown>;

beforeEach(() => {
  [staged, removed, heads, unstageSucceeds] = [[], 0, [], true];
  downloading = async () => undefined;
  sessions = [];
  updates = { m1: anAvailableUpdate('5.21.3'), m2: anAvailableUpdate('5.21.3'), m3: anAvailableUpdate('5.21.3') };
  stage = () => ({ kind: 'ready', version: BUILDS['5.21.3'].version, sha256: SNAP_HASH });
  world = createWorld({
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }),
    clusters: [aCluster()],
    staging: {
      offers: {
        read: async (_cluster, { name }) =>
          updates[name] ?? { kind: 'unknown', text: 'the snap store did not respond' },
        channels: async () => heads,
      },
      stager: {
        async stage({ revisions, onProgress, aborted }) {
          onProgress(new Map([...revisions.keys()].map((name) => [name, { kind: 'under-way', bytes: 5e7, of: 1e8 }])));
          await downloading(aborted);
          const state = new Map([...revisions].map(([name]) => [name, stage(name)]));
          for (const [name, revision] of revisions) staged.push(`${name}:${revision}`);
          onProgress(state);
          world.observation = withStaged(world.observation, '5.21.3');
          return state;
        },
        sessions: async () => sessions,
        unstage: async ({ members }) => {
          removed += 1;
          return unstageSucceeds ? [] : members.map(({ name }) => name);
        },
      },
    },
  });
});
afterEach(() => world.close());

function summaries(lines: readonly Line[]): readonly string[] {
  return lines.map(({ message }) => message.summary);
}

test('stages the newest revision of the channel on every member and requests approval', async () => {
  const lines = await world.type('alice', 'upgrade prod --reason "monthly update"');
  expect(staged).toEqual(['m1:32455', 'm2:32455', 'm3:32455']);
  expect(summaries(lines)[0]).toBe('prod: downloading LXD 5.21.3, 0 of 3 members done');
  const plan = only(lines, 'plan');
  expect(plan.strategy).toBe('upgrade');
  expect(world.store.findRun(plan.run as RunId)).toMatchObject({ reason: 'monthly update', incident: null });
  expect(removed).toBe(0);
});

test.each([
  { moment: 'before', inconclusive: 1 },
  { moment: 'after', inconclusive: 2 },
])('retries an inconclusive probe $moment staging, and stages the snap only once', async ({ inconclusive }) => {
  let probes = 0;
  let completeObservation = world.observation;
  world.beforeProbe = async () => {
    probes += 1;
    if (probes === inconclusive + 1) world.observation = completeObservation;
    if (probes !== inconclusive) return;
    completeObservation = world.observation;
    world.observation = buildObservation({
      members: threeMemberSpecs({ build: '5.21.2' }, { m2: { facts: { disk: null } } }),
    });
  };
  expect(only(await world.type('alice', 'upgrade prod'), 'plan').strategy).toBe('upgrade');
  expect({ probes, staged: staged.length }).toEqual({ probes: 3, staged: 3 });
});

test('warns about a member whose client sessions could not be checked', async () => {
  sessions = [{ member: aCluster().members[1].name, user: 'unknown', command: 'unknown', isUnchecked: true }];
  expect(JSON.stringify(await world.type('alice', 'upgrade prod'))).toContain('any on m2 (could not be checked)');
});

test('shows staging progress by editing a single card', async () => {
  const lines = await world.type('alice', 'upgrade prod');
  const ids = lines.filter(({ message }) => /download(ing|ed on)/.test(message.summary)).map(({ id }) => id);
  expect(new Set(ids).size).toBe(1);
  expect(ids.length).toBeGreaterThan(1);
});

describe('staged files are removed', () => {
  test.each(['reject', 'abort'])('after %s', async (command) => {
    await world.type('alice', 'upgrade prod');
    await world.type(command === 'reject' ? 'bob' : 'alice', command);
    await cleanUpStagedFiles(world.deps);
    await cleanUpStagedFiles(world.deps);
    expect(removed).toBe(1);
  });

  test('if the command fails before a plan exists', async () => {
    world.beforeProbe = async () => {
      if (staged.length > 0) throw new Error('killed');
    };
    const lines = await world.type('alice', 'upgrade prod');
    expect(removed).toBe(1);
    const end = lines.find(({ message }) => /interrupted.*Nothing was installed/.test(message.summary));
    expect(end?.id).toBe(lines[0]?.id);
  });

  test('a few minutes later from a member that was unreachable at first', async () => {
    await world.type('alice', 'upgrade prod');
    unstageSucceeds = false;
    await world.type('bob', 'reject');
    await cleanUpStagedFiles(world.deps);
    await cleanUpStagedFiles(world.deps);
    expect(removed).toBe(1);
    world.clock.now += 11 * 60_000;
    unstageSucceeds = true;
    await cleanUpStagedFiles(world.deps);
    await cleanUpStagedFiles(world.deps);
    expect(removed).toBe(2);
  });
});

test('reports a member that lacks disk space for the snap, and keeps the files on the other members for 30 minutes', async () => {
  stage = (member) =>
    member === 'm2'
      ? {
          kind: 'refused',
          reason: 'disk-low',
          values: { place: 'snapd', need: '300000000', free: '100000000' },
        }
      : { kind: 'ready', version: '5.21.3', sha256: SNAP_HASH };
  const refusal = only(await world.type('alice', 'upgrade prod'), 'refusal');
  expect(refusal.reasons).toEqual([
    { code: 'disk-low', text: expect.stringMatching(/^m2 .*\/var\/lib\/snapd.* 200 MB more/) as string },
  ]);
  expect(refusal.next).toContain('disk space on m2');
  expect([removed, world.store.listRuns({})]).toEqual([0, []]);
  world.clock.now += 31 * 60_000;
  await cleanUpStagedFiles(world.deps);
  expect(removed).toBe(1);
});

test('refuses the upgrade if members downloaded different files for the same revision', async () => {
  stage = (member) => ({ kind: 'ready', version: '5.21.3', sha256: member === 'm3' ? 'b'.repeat(64) : SNAP_HASH });
  const refusal = only(await world.type('alice', 'upgrade prod'), 'refusal');
  expect(refusal.reasons[0]?.text).toContain('m3 received a snap file that differs');
});

test('refuses a concurrent second upgrade with run-active', async () => {
  const refusalCodes = [];
  world.beforeProbe = async () => {
    world.beforeProbe = () => Promise.resolve();
    refusalCodes.push(only(await world.type('alice', 'upgrade prod'), 'refusal').reasons[0].code);
  };
  await world.type('alice', 'upgrade prod');
  expect(refusalCodes).toEqual(['run-active']);
  expect(staged.length).toBe(3);
});

test('stages nothing if the cluster cannot be upgraded or the user is not authorized', async () => {
  world.observation = buildObservation({
    members: threeMemberSpecs({ build: '5.21.2' }, { m2: { reach: { kind: 'unreachable', text: 'EHOSTUNREACH' } } }),
  });
  expect(only(await world.type('alice', 'upgrade prod'), 'refusal').reasons[0]?.code).toBe('member-unreachable');
  expect(only(await world.type('eve', 'upgrade prod'), 'refusal').reasons[0]?.code).toBe('not-allowed');
  expect(staged).toEqual([]);
});

test('staging waits for a cleanup in progress, and no cleanup runs during staging', async () => {
  const order = [];
  const unstage = async () => {
    await new Promise((resolve) => setImmediate(resolve));
    order.push('unstaged');
    return [];
  };
  const deps = { ...world.deps, stager: { unstage } };
  await retainStagedFiles(world.store, { cluster: 'prod', type: 'upgrade' }, 0);
  await Promise.all([
    cleanUpStagedFiles(deps),
    whileStaging(deps, { cluster: 'prod', type: 'upgrade' }, async () => {
      await cleanUpStagedFiles(deps);
      order.push('staged');
    }),
  ]);
  expect(order).toEqual(['unstaged', 'staged']);
  // The staged files are still recorded in the database, so the next cleanup removes them if no plan needs them.
  await cleanUpStagedFiles(deps);
  expect(order).toEqual(['unstaged', 'staged', 'unstaged']);
});

test('a dry run shows the target and channel without downloading or storing anything', async () => {
  heads = [{ channel: '6/stable', version: '6.6-4c5d6e7', revision: '38700' }];
  const lines = await world.type('alice', 'upgrade prod --to 6.6 --dry-run');
  expect(only(lines, 'upgrade-preview')).toMatchObject({
    version: '6.6-4c5d6e7',
    channel: '6/stable',
    hold: false,
    members: ['m1', 'm2', 'm3'].map((name) => ({ name, revision: '38700', download: true })),
  });
  expect([staged, removed, world.store.listRuns({})]).toEqual([[], 0, []]);
});

test.each([
  ['5.21/stable', ['in-step']],
  ['5.21/candidate', ['in-step', 'strategy-not-available']],
])('if %s has the installed revision, the refusal is %j', async (channel, codes) => {
  const { version, revision } = BUILDS['5.21.2'];
  heads = [{ channel, version, revision }];
  const { reasons } = only(await world.type('alice', `upgrade prod --to ${channel}`), 'refusal');
  expect(reasons.map(({ code }) => code)).toEqual(codes);
});

test('holds refreshes if the target is not the head of the channel, and says so on the card', async () => {
  updates = { m1: anAvailableUpdate('5.21.4'), m2: anAvailableUpdate('5.21.4'), m3: anAvailableUpdate('5.21.4') };
  const lines = await world.type('alice', 'upgrade prod --to 32455');
  expect(world.store.findRun(only(lines, 'plan').run).plan.upgrade).toMatchObject({ hold: true });
  expect(JSON.stringify(lines)).toMatch(/5\.21\/stable(, in cohort)?, refreshes held/);
});

test('a change to an older release is called a downgrade', async () => {
  world.observation = buildObservation({ members: threeMemberSpecs({ build: '5.21.4', kept: ['5.21.3'] }) });
  const read = async (line: string) => summaries(await world.type('alice', line)).join('\n');
  expect(await read('upgrade prod --to 5.0.2')).toContain('Cannot downgrade prod');
  expect(await read('upgrade prod --to 5.21.3 --dry-run')).toContain('dry run of the downgrade to LXD 5.21.3');
  expect(await read('upgrade prod --to 5.21.3')).toContain('approval needed to downgrade the cluster to LXD 5.21.3');
  expect(JSON.stringify(await world.type('alice', 'status prod'))).toContain('Downgrade run');
  const [run] = world.store.listRuns({});
  expect((['running', 'succeeded', 'aborted'] as const).map((state) => formatRunHeadline({ ...run, state }))).toEqual([
    expect.stringMatching(/^downgrading the cluster to LXD 5\.21\.3, /),
    'downgraded to LXD 5.21.3',
    'downgrade aborted',
  ]);
});

describe('aborting staging', () => {
  test.each(['abort', 'abort --staging prod'])('with %s creates no plan and removes the files', async (line) => {
    let wasAborted = false;
    downloading = async (aborted) => {
      await world.type('alice', line);
      wasAborted = aborted.aborted;
    };
    const lines = await world.type('alice', 'upgrade prod');
    expect(summaries(lines).some((summary) => summary.includes('download was aborted by'))).toBe(true);
    expect([wasAborted, removed, world.store.listRuns({})]).toEqual([true, 1, []]);
  });

  test('is not allowed for a viewer', async () => {
    downloading = () => world.type('vera', 'abort --staging prod');
    await world.type('alice', 'upgrade prod');
    expect(world.store.listRuns({})).toHaveLength(1);
  });

  test('is refused if no staging is in progress', async () => {
    expect(only(await world.type('alice', 'abort --staging prod'), 'refusal').reasons[0].code).toBe('no-pending-run');
  });
});
