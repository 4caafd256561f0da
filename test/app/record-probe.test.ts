/** Comparing findings between probes. A finding is identified by its kind and members, not by its title. */
import { afterEach, expect, test } from 'vitest';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { migrateMeta } from '../support/sqlite/format-12.ts';
import { createWorld, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

async function findingEntries(): Promise<readonly string[]> {
  const entries = world.store.listTimeline({});
  return entries.filter(({ kind }) => kind.startsWith('finding-')).map(({ kind, finding }) => `${kind} ${finding}`);
}

test('a finding whose details changed is not recorded again, and is cleared under its name', async () => {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
  await world.type('alice', 'status');
  const first = await findingEntries();
  expect(first).toContain('finding-appeared stale-counter');
  world.observation = buildObservation({
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }),
    rows: 318,
  });
  await world.type('alice', 'status');
  expect(await findingEntries()).toEqual(first);
  world.observation = buildObservation({ members: threeMemberSpecs({}) });
  await world.type('alice', 'status');
  expect(await findingEntries()).toContain('finding-cleared stale-counter');
  const cleared = world.store
    .listTimeline({ kind: 'finding-cleared' })
    .find((item) => item.finding === 'stale-counter');
  expect(cleared).toMatchObject({
    text: 'Cleared: Version skew after a downgrade',
    members: ['m1', 'm2', 'm3'],
  });
});

test('findings stored in the format of an older Lockstep version are recognized', async () => {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
  const states = { m1: 'crash-looping', m2: 'crash-looping', m3: 'crash-looping' };
  const stored = { 'members:prod': { at: 0, states }, 'findings:prod': { 'stale-counter@m1,m2,m3': 'Version skew' } };
  for (const [key, value] of Object.entries(migrateMeta(stored))) await world.store.setMeta(key, value);
  await world.type('alice', 'status');
  expect(await findingEntries()).toEqual([]);
});
