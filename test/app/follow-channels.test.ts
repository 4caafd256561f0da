/** Cards that were never posted follow a cluster to its current channel, through the real outbox. */
import { afterEach, describe, expect, test } from 'vitest';
import { findNewAddress, queueMissingCards } from '../../src/app/routing/follow-channels.ts';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { watchOnce, type CachedWatchState } from '../../src/app/watch/watch-once.ts';
import type { Action } from '../../src/chat/message.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { INITIAL_WATCH_STATE } from '../../src/domain/watch/watch-state.ts';
import { createOutbox } from '../../src/outbox/outbox.ts';
import type { ChatPort, DeliveryResult } from '../../src/ports/chat.ts';
import { aDraft, aRun } from '../support/contract/store-fixtures.ts';
import { anOpenRequest } from '../support/contract/store-incidents.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createFakeTime } from '../support/system/fake-clock.ts';
import { createWorld } from './world.ts';

interface Post {
  readonly id: string;
  readonly channel: string;
  readonly thread: string | null;
  readonly calls: readonly string[];
}

const WRONG = 'C0WRONG';
const RIGHT = 'C0RIGHT';
const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

function configure(slack: string | null): ClusterConfig {
  const roles = { operators: ['console:alice'], approvers: ['slack:BEN'] };
  return { ...aCluster({ roles }), notify: ['slack:ONCALL'], watchEveryMs: 60_000, channels: { slack, discord: null } };
}

/** The channel `WRONG` gives the `answers` in order and then repeats the last one. Other channels accept every post. */
function createFixture(channel: string | null, ...answers: DeliveryResult[]) {
  const clusters = [configure(channel)];
  const world = createWorld({ clusters, observation: downgradedAll() });
  cleanup.push(() => world.close());
  const posts: Post[] = [];
  const buttons = new Map<string, readonly Action[]>();
  const slack: ChatPort = {
    platform: 'slack',
    async post(address, { calls = [], message }, id) {
      const answer = address.channel === WRONG ? (answers.length > 1 ? answers.shift() : answers[0]) : undefined;
      if (answer !== undefined && answer.kind !== 'delivered') return answer;
      buttons.set(id, message.actions);
      posts.push({ id, channel: address.channel, thread: address.thread, calls });
      return { kind: 'delivered', externalId: id };
    },
    async edit(_address, externalId, { message }) {
      buttons.set(externalId, message.actions);
      return { kind: 'delivered', externalId };
    },
  };
  const { deps, store } = world;
  (deps.chats as Map<string, ChatPort>).set('slack', slack);

  /** Runs an outbox until it has nothing left to do. Its time is fake, so it waits for no backoff. */
  async function deliver(): Promise<void> {
    const outbox = createOutbox({
      ...deps,
      ...createFakeTime(world.clock.now),
      chats: new Map([['slack', slack]]),
      present: createCardRenderer(deps),
      findNewAddress: (card) => findNewAddress(deps, card),
    });
    await outbox.idle();
    await outbox.stop();
  }

  return {
    world,
    store,
    clusters,
    posts,
    deliver,
    listLabels: (card: string) => buttons.get(card)?.map(({ label }) => label),
    listRoots: (): readonly Post[] => posts.filter(({ thread }) => thread === null),
    alert: async (): Promise<void> => {
      let watched: CachedWatchState = { state: INITIAL_WATCH_STATE, writtenAt: null };
      for (let probe = 0; probe < 2; probe += 1) {
        world.clock.now += 30_000;
        world.observation = { ...world.observation, startedAt: world.clock.now, endedAt: world.clock.now };
        watched = await watchOnce(deps, clusters[0]!, { on: null, mutedUntil: null, by: null }, watched);
      }
    },
    reload: async (next: string): Promise<void> => {
      clusters[0] = configure(next);
      await Promise.all([queueMissingCards(deps), queueMissingCards(deps)]);
      await deliver();
    },
  };
}

describe.each(['blocked', 'gone'] as const)('after a wrong channel has answered "%s"', (kind) => {
  const refusal = { kind, reason: 'no such channel' };

  test('the alert is posted once in the corrected channel, with its mention and its thread', async () => {
    const { alert, deliver, reload, posts, listRoots, store } = createFixture(WRONG, refusal);
    await alert();
    await deliver();
    expect(posts).toEqual([]);
    await reload(RIGHT);
    await reload(RIGHT);
    const [card, ...replies] = posts;
    expect(listRoots()).toMatchObject([{ channel: RIGHT, calls: ['slack:ONCALL'] }]);
    expect(replies).toMatchObject([{ channel: RIGHT, thread: card!.id }]);
    expect(store.pendingCards()).toBe(0);
  });

  test("a plan that awaits approval mentions its approvers in the incident's thread", async () => {
    const { world, store, deliver, reload, posts, listRoots } = createFixture(WRONG, refusal);
    const address = { platform: 'slack', channel: WRONG, user: null, thread: null } as const;
    const run = aRun({ expiresAt: world.clock.now + 900_000 });
    const cards = [{ id: 'plan', subject: { kind: 'run', run: run.id }, address, parent: null }] as const;
    const incident = { ...anOpenRequest({ id: 'iaaaaaa' }), card: { id: 'alert', address } };
    await store.draftRun(aDraft(run, { cards, incident }));
    await deliver();
    await reload(RIGHT);
    expect(listRoots()).toMatchObject([{ id: 'alert', channel: RIGHT }]);
    expect(posts.filter(({ id }) => id === 'plan')).toEqual([
      { id: 'plan', channel: RIGHT, thread: 'alert', calls: ['slack:BEN'] },
    ]);
  });

  test('a plan without an incident is posted in the corrected channel', async () => {
    const { world, store, deliver, reload, posts } = createFixture(WRONG, refusal);
    const address = { platform: 'slack', channel: WRONG, user: null, thread: null } as const;
    const run = aRun({ expiresAt: world.clock.now + 900_000 });
    const cards = [{ id: 'plan', subject: { kind: 'run', run: run.id }, address, parent: null }] as const;
    await store.draftRun(aDraft(run, { cards }));
    await deliver();
    await reload(RIGHT);
    expect(posts).toEqual([{ id: 'plan', channel: RIGHT, thread: null, calls: ['slack:BEN'] }]);
  });

  test('an incident that already has a card in the corrected channel gets no second one', async () => {
    const { alert, deliver, reload, listRoots, store } = createFixture(WRONG, refusal);
    await alert();
    await deliver();
    const address = { platform: 'slack', channel: RIGHT, user: null, thread: null } as const;
    await store.openIncident({ ...anOpenRequest({ id: 'iaaaaaa' }), card: { id: 'joined', address } });
    await reload(RIGHT);
    expect(listRoots()).toMatchObject([{ id: 'joined' }]);
  });
});

test("a plan's cards gain their Approve button when a reload opens the maintenance window", async () => {
  const { world, store, clusters, deliver, reload, listLabels } = createFixture(RIGHT);
  clusters[0] = { ...clusters[0], changeWindow: { days: ['sun'], from: '01:00', to: '02:00', timezone: 'UTC' } };
  const address = { platform: 'slack', channel: RIGHT, user: null, thread: null } as const;
  const run = aRun({ expiresAt: world.clock.now + 900_000 });
  const cards = [{ id: 'plan', subject: { kind: 'run', run: run.id }, address, parent: null }] as const;
  const incident = { ...anOpenRequest({ id: 'iaaaaaa' }), card: { id: 'alert', address } };
  await store.draftRun(aDraft(run, { cards, incident }));
  await deliver();
  const canApprove = () => ['plan', 'alert'].map((card) => listLabels(card).includes('Approve'));
  expect(canApprove()).toEqual([false, false]);
  await reload(RIGHT);
  expect(canApprove()).toEqual([true, true]);
});

test('a first channel gets the alert and the plan that were waiting at the console', async () => {
  const { world, alert, deliver, reload, posts, listRoots } = createFixture(null);
  await alert();
  await deliver();
  expect(world.store.listIncidents({})).toMatchObject([{ state: 'open', origin: 'watch' }]);
  await world.type('alice', 'recover prod');
  await reload(RIGHT);
  const [card, ...replies] = posts;
  expect(listRoots()).toMatchObject([{ channel: RIGHT, calls: ['slack:ONCALL'] }]);
  expect(replies).toMatchObject([{ channel: RIGHT, thread: card!.id, calls: ['slack:BEN'] }]);
});

test('a card that was delivered is not posted again in a new channel', async () => {
  const { alert, deliver, reload, listRoots } = createFixture('C0FIRST');
  await alert();
  await deliver();
  await reload(RIGHT);
  expect(listRoots()).toMatchObject([{ channel: 'C0FIRST' }]);
});

test('a post with an unknown outcome is retried in its own channel', async () => {
  const lost = { kind: 'retry', afterMs: 0, reason: 'timeout' } as const;
  const { alert, reload, listRoots } = createFixture(WRONG, lost, { kind: 'delivered', externalId: '' });
  await alert();
  await reload(RIGHT);
  expect(listRoots()).toMatchObject([{ channel: WRONG }]);
});

test('an incident that the card of a shared outage stands for gets no card', async () => {
  const { store, reload, posts } = createFixture(RIGHT);
  await store.openIncident({ ...anOpenRequest({ id: 'iaaaaaa' }), card: null });
  await reload(RIGHT);
  expect(posts).toEqual([]);
});
