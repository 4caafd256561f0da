/** Where cards stand: in the cluster's own channels, wherever something was asked for; and what is said where one asked. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import type { Address, ChatPort, RenderedMessage } from '../../src/ports/chat.ts';
import { aCluster, aPerson } from '../support/cluster.ts';
import { downgradedAll } from '../support/planning.ts';
import { createWorld, type World } from './world.ts';

const HOME = { slack: 'C0HOME', discord: '111' };
const REFUSED = 'The bot is not in the channel. Invite it there: /invite @lockstep';

let world: World;
let told: { readonly address: Address; readonly rendered: RenderedMessage }[];

beforeEach(() => {
  const roles = { operators: ['slack:ADA'], approvers: ['slack:BEN'] };
  const clusters = [{ ...aCluster({ roles }), channels: HOME }];
  world = createWorld({ clusters, observation: downgradedAll() });
  told = [];
});
afterEach(() => world.close());

/** What Ada or Ben types somewhere in Slack, while the outbox delivers or is refused. */
async function type(id: string, text: string, where: Partial<Address> = {}, refuses = false): Promise<void> {
  const { store } = world;
  const chat = (platform: 'slack' | 'discord'): ChatPort => ({
    platform,
    async post(address, rendered) {
      told.push({ address, rendered });
      return { kind: 'delivered', externalId: `x${told.length}` };
    },
    edit: async (_address, externalId) => ({ kind: 'delivered', externalId }),
    linkTo: async ({ channel }, ts) => `https://chat.example/${channel}/${ts}`,
  });
  const deliver = async (): Promise<void> => {
    for (const { id: card, revision } of await store.dueCards(Number.MAX_SAFE_INTEGER)) {
      if (refuses) await store.recordDeliveryFailure({ card, notBefore: 0, gone: false, reason: REFUSED });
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

const privately = () => told.filter(({ address }) => address.user !== null).map(({ rendered }) => rendered.message);

async function runCards(): Promise<readonly string[]> {
  const [run] = await world.store.listRuns({});
  const cards = await world.store.listCards({ kind: 'run', run: run!.id });
  return cards.map(({ address: { platform, channel, thread } }) => `${platform} ${channel} ${thread}`);
}

test('a recovery asked for elsewhere has its cards in the cluster’s channels, and one private line with the link', async () => {
  await type('ADA', 'recover prod');
  expect(await runCards()).toEqual([`slack ${HOME.slack} null`, `discord ${HOME.discord} null`]);
  expect(privately().map(({ summary }) => summary)).toEqual([expect.stringMatching(/^r\w+ waits for approval\.$/)]);
  expect(JSON.stringify(privately())).toContain(`https://chat.example/${HOME.slack}/1.`);
});

test('asked for in the cluster’s channel, the card is answer enough', async () => {
  await type('ADA', 'recover prod', { channel: HOME.slack });
  expect(await runCards()).toHaveLength(2);
  expect(privately()).toEqual([]);
});

test('a card that its channel refuses is told of to whoever asked, with what to do', async () => {
  await type('ADA', 'recover prod', { channel: HOME.slack }, true);
  expect(JSON.stringify(privately())).toContain(REFUSED);
});

test('a typed approval is answered to the approver, with the link', async () => {
  await type('ADA', 'recover prod', { channel: HOME.slack });
  await type('BEN', 'approve --no-wait');
  expect(privately().map(({ summary }) => summary)).toEqual([expect.stringMatching(/^Approved r\w+; it starts\.$/)]);
  expect(JSON.stringify(privately())).toContain('https://chat.example/');
});

test('an incident opened elsewhere has its cards in the cluster’s channels too', async () => {
  await type('ADA', 'incident open prod out of step');
  const [incident] = await world.store.listIncidents({});
  const cards = await world.store.listCards({ kind: 'incident', incident: incident!.id });
  expect(cards.map(({ address }) => address.channel)).toEqual([HOME.slack, HOME.discord]);
  expect(JSON.stringify(privately())).toContain('See its card');
});

test('a refused decision also stands in the thread of the run: only who looks at that moment sees a private answer', async () => {
  await type('ADA', 'recover prod', { channel: HOME.slack });
  await type('ADA', 'approve');
  await type('ADA', 'approve  ');
  const entries = (await world.store.listTimeline({})).filter(({ kind }) => kind === 'approval-refused');
  const shown = await Promise.all(
    entries.map(({ sequence }) => world.store.listCards({ kind: 'timeline-entry', sequence })),
  );
  expect(shown.map((cards) => cards.length)).toEqual([2, 0]);
});
