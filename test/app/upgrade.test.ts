/** `upgrade`: which revision is meant, laid ready on every member with one card, then a plan; and what was staged goes again. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { retainStagedFiles, cleanUpStagedFiles, whileStaging } from '../../src/app/staging/cleanup.ts';
import type { RunId } from '../../src/domain/common/ids.ts';
import type { UpdateCheckResult } from '../../src/domain/observation/offer.ts';
import type { ChannelHead, StagingStatus } from '../../src/domain/observation/staging.ts';
import { BUILDS } from '../support/builds.ts';
import { aCluster } from '../support/cluster.ts';
import { observationOf, three } from '../support/observation.ts';
import { offered, SNAP_HASH, withStaged } from '../support/staging.ts';
import { createWorld, only, type Line, type World } from './world.ts';

let world: World;
/** `m1:32455`, in order. */
let staged: string[];
let removed: number;
let offers: Record<string, UpdateCheckResult>;
let heads: ChannelHead[];
/** What becomes of it on a member. */
let stage: (member: string) => StagingStatus;
let isGone: boolean;
let downloading: (aborted: AbortSignal) => Promise<unknown>;

beforeEach(() => {
  [staged, removed, heads, isGone] = [[], 0, [], true];
  downloading = async () => undefined;
  offers = { m1: offered('5.21.3'), m2: offered('5.21.3'), m3: offered('5.21.3') };
  stage = () => ({ kind: 'ready', version: BUILDS['5.21.3'].version, sha256: SNAP_HASH });
  world = createWorld({
    observation: observationOf({ members: three({ build: '5.21.2' }) }),
    clusters: [aCluster()],
    staging: {
      offers: {
        read: async (_cluster, { name }) => offers[name] ?? { kind: 'unknown', text: 'the store did not answer' },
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
        sessions: async () => [],
        unstage: async ({ members }) => {
          removed += 1;
          return isGone ? [] : members.map(({ name }) => name);
        },
      },
    },
  });
});
afterEach(() => world.close());

function said(lines: readonly Line[]): readonly string[] {
  return lines.map(({ message }) => message.summary);
}

test('the newest of the channel is laid ready on every member, and the plan waits for approval', async () => {
  const lines = await world.type('alice', 'upgrade prod --reason "monthly update"');
  expect(staged).toEqual(['m1:32455', 'm2:32455', 'm3:32455']);
  expect(said(lines)[0]).toBe('prod: getting LXD 5.21.3 ready, 0 of 3 staged');
  const plan = only(lines, 'plan');
  expect(plan.strategy).toBe('upgrade');
  expect(await world.store.findRun(plan.run as RunId)).toMatchObject({ reason: 'monthly update', incident: null });
  expect(removed).toBe(0);
});

test.each([
  { moment: 'before', inconclusive: 1 },
  { moment: 'after', inconclusive: 2 },
])('an inconclusive probe $moment staging is repeated, and the snap is staged once', async ({ inconclusive }) => {
  let probes = 0;
  let whole = world.observation;
  world.beforeProbe = async () => {
    probes += 1;
    if (probes === inconclusive + 1) world.observation = whole;
    if (probes !== inconclusive) return;
    whole = world.observation;
    world.observation = observationOf({ members: three({ build: '5.21.2' }, { m2: { facts: { disk: null } } }) });
  };
  expect(only(await world.type('alice', 'upgrade prod'), 'plan').strategy).toBe('upgrade');
  expect({ probes, staged: staged.length }).toEqual({ probes: 3, staged: 3 });
});

test('all of that is one card, which is edited', async () => {
  const lines = await world.type('alice', 'upgrade prod');
  const ids = lines.filter(({ message }) => /staged|lies ready/.test(message.summary)).map(({ id }) => id);
  expect(new Set(ids).size).toBe(1);
  expect(ids.length).toBeGreaterThan(1);
});

describe('what was staged goes', () => {
  test.each(['reject', 'abort'])('after %s', async (act) => {
    await world.type('alice', 'upgrade prod');
    await world.type(act === 'reject' ? 'bob' : 'alice', act);
    await cleanUpStagedFiles(world.deps);
    await cleanUpStagedFiles(world.deps);
    expect(removed).toBe(1);
  });

  test('after a Lockstep that died before there was a plan', async () => {
    world.beforeProbe = async () => {
      if (staged.length > 0) throw new Error('killed');
    };
    const lines = await world.type('alice', 'upgrade prod');
    expect(removed).toBe(1);
    const end = lines.find(({ message }) => message.summary.includes('was broken off. Nothing that runs was changed.'));
    expect(end?.id).toBe(lines[0]?.id);
  });

  test('also from a member that did not answer at first, some minutes later', async () => {
    await world.type('alice', 'upgrade prod');
    isGone = false;
    await world.type('bob', 'reject');
    await cleanUpStagedFiles(world.deps);
    await cleanUpStagedFiles(world.deps);
    expect(removed).toBe(1);
    world.clock.now += 11 * 60_000;
    isGone = true;
    await cleanUpStagedFiles(world.deps);
    await cleanUpStagedFiles(world.deps);
    expect(removed).toBe(2);
  });
});

test('a member that can’t take it is named with what to do; the others keep theirs for half an hour', async () => {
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
    { code: 'disk-low', text: 'm2 has no room below /var/lib/snapd: 200 MB more are needed.' },
  ]);
  expect(refusal.next).toContain('Make room on m2');
  expect([removed, await world.store.listRuns({})]).toEqual([0, []]);
  world.clock.now += 31 * 60_000;
  await cleanUpStagedFiles(world.deps);
  expect(removed).toBe(1);
});

test('members that were given different files for one revision are not upgraded', async () => {
  stage = (member) => ({ kind: 'ready', version: '5.21.3', sha256: member === 'm3' ? 'b'.repeat(64) : SNAP_HASH });
  const refusal = only(await world.type('alice', 'upgrade prod'), 'refusal');
  expect(refusal.reasons[0]?.text).toContain('m3 was given another file');
});

test('asked for twice, the second is refused with a code', async () => {
  const told = [];
  world.beforeProbe = async () => {
    world.beforeProbe = () => Promise.resolve();
    told.push(only(await world.type('alice', 'upgrade prod'), 'refusal').reasons[0].code);
  };
  await world.type('alice', 'upgrade prod');
  expect(told).toEqual(['run-active']);
  expect(staged.length).toBe(3);
});

test('nothing is staged for a cluster that could not be upgraded anyway, nor by somebody who may not', async () => {
  world.observation = observationOf({
    members: three({ build: '5.21.2' }, { m2: { reach: { kind: 'unreachable', text: 'EHOSTUNREACH' } } }),
  });
  expect(only(await world.type('alice', 'upgrade prod'), 'refusal').reasons[0]?.code).toBe('member-unreachable');
  expect(only(await world.type('eve', 'upgrade prod'), 'refusal').reasons[0]?.code).toBe('not-allowed');
  expect(staged).toEqual([]);
});

test('staging waits for a clean-up that is under way, and is not cleaned up itself', async () => {
  const order = [];
  const unstage = async () => {
    await new Promise((resolve) => setImmediate(resolve));
    order.push('unstaged');
    return [];
  };
  const deps = { ...world.deps, stager: { unstage } };
  await retainStagedFiles(world.store, 'prod', 0);
  await Promise.all([
    cleanUpStagedFiles(deps),
    whileStaging(deps, 'prod', async () => {
      await cleanUpStagedFiles(deps);
      order.push('staged');
    }),
  ]);
  expect(order).toEqual(['unstaged', 'staged']);
  // The staged files are still on record, so they are removed when no plan needs them.
  await cleanUpStagedFiles(deps);
  expect(order).toEqual(['unstaged', 'staged', 'unstaged']);
});

test('a dry run names target and channel, and neither downloads nor stores anything', async () => {
  heads = [{ channel: '6/stable', version: '6.6-4c5d6e7', revision: '38700' }];
  const lines = await world.type('alice', 'upgrade prod --to 6.6 --dry-run');
  expect(only(lines, 'upgrade-preview')).toMatchObject({
    version: '6.6-4c5d6e7',
    channel: '6/stable',
    hold: false,
    members: ['m1', 'm2', 'm3'].map((name) => ({ name, revision: '38700', download: true })),
  });
  expect([staged, removed, await world.store.listRuns({})]).toEqual([[], 0, []]);
});

test('a target that is not the head of the channel is held, and the card says so', async () => {
  offers = { m1: offered('5.21.4'), m2: offered('5.21.4'), m3: offered('5.21.4') };
  const lines = await world.type('alice', 'upgrade prod --to 32455');
  expect((await world.store.findRun(only(lines, 'plan').run)).plan.upgrade).toMatchObject({ hold: true });
  expect(JSON.stringify(lines)).toMatch(/5\.21\/stable(, in cohort)?, held/);
});

describe('staging can be aborted', () => {
  test.each(['abort', 'abort --staging prod'])('by %s: no plan follows, and the files go', async (line) => {
    let wasAborted = false;
    downloading = async (aborted) => {
      await world.type('alice', line);
      wasAborted = aborted.aborted;
    };
    const lines = await world.type('alice', 'upgrade prod');
    expect(said(lines).some((summary) => summary.includes('staging aborted by'))).toBe(true);
    expect([wasAborted, removed, await world.store.listRuns({})]).toEqual([true, 1, []]);
  });

  test('not by a viewer', async () => {
    downloading = () => world.type('vera', 'abort --staging prod');
    await world.type('alice', 'upgrade prod');
    expect(await world.store.listRuns({})).toHaveLength(1);
  });

  test('not when nothing is staged', async () => {
    expect(only(await world.type('alice', 'abort --staging prod'), 'refusal').reasons[0].code).toBe('no-pending-run');
  });
});
