/** What a look remembers of the one before: a finding is the same by its kind and members, whatever it is called. */
import { afterEach, expect, test } from 'vitest';
import { aCluster } from '../support/cluster.ts';
import { observationOf, three } from '../support/observation.ts';
import { downgradedAll } from '../support/planning.ts';
import { createWorld, type World } from './world.ts';

const KEY = 'findings:prod';

let world: World;
afterEach(() => world.close());

async function told(): Promise<readonly string[]> {
  const entries = await world.store.listTimeline({});
  return entries.filter(({ kind }) => kind.startsWith('finding-')).map(({ kind, finding }) => `${kind} ${finding}`);
}

test('a finding with another title is no news, and is told of once when it is over', async () => {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
  await world.type('alice', 'status');
  const first = await told();
  expect(first).toContain('finding-appeared stale-counter');
  const kept = JSON.parse((await world.store.getMeta(KEY))!) as { kind: string; members: string[]; title: string }[];
  await world.store.setMeta(KEY, JSON.stringify(kept.map((one) => ({ ...one, title: 'It had another name' }))));
  await world.type('alice', 'status');
  expect(await told()).toEqual(first);
  world.observation = observationOf({ members: three({}) });
  await world.type('alice', 'status');
  expect(await told()).toContain('finding-cleared stale-counter');
  const cleared = (await world.store.listTimeline({ kind: 'finding-cleared' })).find(
    (one) => one.finding === 'stale-counter',
  );
  expect(cleared).toMatchObject({ text: 'No longer so: It had another name', members: ['m1', 'm2', 'm3'] });
});

test('what an older Lockstep remembered is known again', async () => {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
  await world.type('alice', 'status');
  const first = await told();
  const kept = JSON.parse((await world.store.getMeta(KEY))!) as { kind: string; members: string[]; title: string }[];
  const older = Object.fromEntries(kept.map(({ kind, members, title }) => [`${kind}@${members.join(',')}`, title]));
  await world.store.setMeta(KEY, JSON.stringify(older));
  await world.type('alice', 'status');
  expect(await told()).toEqual(first);
});
