/** Comparing findings between probes. A finding is identified by its kind and members, not by its title. */
import { afterEach, expect, test } from 'vitest';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, type World } from './world.ts';

const KEY = 'findings:prod';

let world: World;
afterEach(() => world.close());

async function findingEntries(): Promise<readonly string[]> {
  const entries = await world.store.listTimeline({});
  return entries.filter(({ kind }) => kind.startsWith('finding-')).map(({ kind, finding }) => `${kind} ${finding}`);
}

test('a finding whose title changed is not recorded again, and is cleared under its last title', async () => {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
  await world.type('alice', 'status');
  const first = await findingEntries();
  expect(first).toContain('finding-appeared stale-counter');
  const stored = JSON.parse((await world.store.getMeta(KEY))!) as { kind: string; members: string[]; title: string }[];
  await world.store.setMeta(KEY, JSON.stringify(stored.map((item) => ({ ...item, title: 'It had another name' }))));
  await world.type('alice', 'status');
  expect(await findingEntries()).toEqual(first);
  world.observation = buildObservation({ members: threeMemberSpecs({}) });
  await world.type('alice', 'status');
  expect(await findingEntries()).toContain('finding-cleared stale-counter');
  const cleared = (await world.store.listTimeline({ kind: 'finding-cleared' })).find(
    (item) => item.finding === 'stale-counter',
  );
  expect(cleared).toMatchObject({ text: expect.stringMatching(/^Cleared: Version skew/), members: ['m1', 'm2', 'm3'] });
});

test('findings stored in the format of an older Lockstep version are recognized', async () => {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
  await world.type('alice', 'status');
  const first = await findingEntries();
  const stored = JSON.parse((await world.store.getMeta(KEY))!) as { kind: string; members: string[]; title: string }[];
  const legacy = Object.fromEntries(stored.map(({ kind, members, title }) => [`${kind}@${members.join(',')}`, title]));
  await world.store.setMeta(KEY, JSON.stringify(legacy));
  await world.type('alice', 'status');
  expect(await findingEntries()).toEqual(first);
});
