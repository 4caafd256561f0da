/**
 * Card routing: cards go to the cluster's configured channels regardless of where the command was typed, and the
 * requester gets a private reply.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import type { Address, ChatPort, RenderedMessage } from '../../src/ports/chat.ts';
import { aCluster, aPerson } from '../support/observation/cluster.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, type World } from './world.ts';

const CLUSTER_CHANNELS = { slack: 'C0HOME', discord: '111' };
const DELIVERY_ERROR = 'The bot is not in the channel. Invite it there: /invite @lockstep';

let world: World;
let posts: { readonly address: Address; readonly rendered: RenderedMessage }[];

beforeEach(() => {
  const roles = { operators: ['slack:ADA'], approvers: ['slack:BEN'] };
  const clusters = [{ ...aCluster({ roles }), channels: CLUSTER_CHANNELS }];
  world = createWorld({ clusters, observation: downgradedAll() });
  posts = [];
});
afterEach(() => world.close());

/**
 * Sends a Slack command as the user `id`. While the command waits, pending cards are delivered, or fail if
 * `deliveryFails` is set.
 */
async function type(id: string, text: string, where: Partial<Address> = {}, deliveryFails = false): Promise<void> {
  const { store } = world;
  const chat = (platform: 'slack' | 'discord'): ChatPort => ({
    platform,
    async post(address, rendered) {
      posts.push({ address, rendered });
      return { kind: 'delivered', externalId: `x${posts.length}` };
    },
    edit: async (_address, externalId) => ({ kind: 'delivered', externalId }),
    linkTo: async ({ channel }, ts) => `https://chat.example/${channel}/${ts}`,
  });
  const deliver = async (): Promise<void> => {
    for (const { id: card, revision } of store.dueCards(Number.MAX_SAFE_INTEGER)) {
      if (deliveryFails) await store.recordDeliveryFailure({ card, notBefore: 0, gone: false, reason: DELIVERY_ERROR });
      else await store.recordDelivery({ card, revision, externalId: `1.${revision}` });
    }
  };
  const deps = {
    ...world.deps,
    chats: new Map([...world.deps.chats, ['slack', chat('slack')], ['discord', chat('discord')]] as const),
    timers: {
      async sleep() {
        await deliver();
        return 'elapsed' as const;
      },
    },
  };
  await createInbound(
    deps,
    COMMANDS,
  )({
    deliveryId: `${id} ${text}`,
    person: aPerson(`slack:${id}`),
    address: { platform: 'slack', channel: 'C0ELSE', user: null, thread: null, ...where },
    body: { kind: 'line', text },
    detached: new AbortController().signal,
  });
}

const privateReplies = () =>
  posts.filter(({ address }) => address.user !== null).map(({ rendered }) => rendered.message);

async function runCards(): Promise<readonly string[]> {
  const [run] = world.store.listRuns({});
  const cards = world.store.listCards({ kind: 'run', run: run!.id });
  return cards.map(({ address: { platform, channel, thread } }) => `${platform} ${channel} ${thread}`);
}

test("a recovery requested in another channel posts its cards in the cluster's channels and sends the requester a private link", async () => {
  await type('ADA', 'recover prod');
  expect(await runCards()).toEqual([
    `slack ${CLUSTER_CHANNELS.slack} null`,
    `discord ${CLUSTER_CHANNELS.discord} null`,
  ]);
  expect(privateReplies().map(({ summary }) => summary)).toEqual([
    expect.stringMatching(/r\w+ on prod \(recovery\)\. It is awaiting approval/),
  ]);
  expect(JSON.stringify(privateReplies())).toContain(`https://chat.example/${CLUSTER_CHANNELS.slack}/1.`);
});

test("a recovery requested in the cluster's channel sends no private reply", async () => {
  await type('ADA', 'recover prod', { channel: CLUSTER_CHANNELS.slack });
  expect(await runCards()).toHaveLength(2);
  expect(privateReplies()).toEqual([]);
});

test('the requester is told how to fix it if the card cannot be posted in the channel', async () => {
  await type('ADA', 'recover prod', { channel: CLUSTER_CHANNELS.slack }, true);
  expect(JSON.stringify(privateReplies())).toContain(DELIVERY_ERROR);
});

test('a typed approval is confirmed privately with a link to the card', async () => {
  await type('ADA', 'recover prod', { channel: CLUSTER_CHANNELS.slack });
  await type('BEN', 'approve --no-wait');
  expect(privateReplies().map(({ summary }) => summary)).toEqual([
    expect.stringMatching(/^Approved run r\w+ on prod \(recovery\)\..* starts now/),
  ]);
  expect(JSON.stringify(privateReplies())).toContain('https://chat.example/');
});

test("an incident opened in another channel posts its cards in the cluster's channels", async () => {
  await type('ADA', 'incident open prod version skew');
  const [incident] = world.store.listIncidents({});
  const cards = world.store.listCards({ kind: 'incident', incident: incident!.id });
  expect(cards.map(({ address }) => address.channel)).toEqual([CLUSTER_CHANNELS.slack, CLUSTER_CHANNELS.discord]);
  expect(JSON.stringify(privateReplies())).toContain('View the card');
});

test("a refused approval is also posted once in the run's thread, because a private reply is easy to miss", async () => {
  await type('ADA', 'recover prod', { channel: CLUSTER_CHANNELS.slack });
  await type('ADA', 'approve');
  await type('ADA', 'approve  ');
  const entries = world.store.listTimeline({}).filter(({ kind }) => kind === 'approval-refused');
  const cardsPerEntry = entries.map(({ sequence }) => world.store.listCards({ kind: 'timeline-entry', sequence }));
  expect(cardsPerEntry.map((cards) => cards.length)).toEqual([2, 0]);
});
