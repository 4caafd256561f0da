import { afterEach, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import type { ChatPort, RenderedMessage } from '../../src/ports/chat.ts';
import { aCluster, aPerson } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { createWorld, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

/** Creates the test world with a fake Slack adapter that records what is posted. */
function setUp() {
  world = createWorld({
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }),
    clusters: [aCluster()],
  });
  const posts: { readonly to: string | null; readonly rendered: RenderedMessage }[] = [];
  const slack: ChatPort = {
    ...world.deps.chats.get('console')!,
    platform: 'slack',
    post: async (address, rendered) => {
      posts.push({ to: address.user, rendered });
      return { kind: 'delivered', externalId: String(posts.length) };
    },
  };
  const deps = { ...world.deps, chats: new Map([...world.deps.chats, ['slack', slack] as const]) };
  const handle = createInbound(deps, COMMANDS);
  let delivery = 0;
  const type = async (person: string, text: string): Promise<readonly string[]> => {
    const from = posts.length;
    await handle({
      deliveryId: `d${(delivery += 1)}`,
      person: aPerson(person),
      address: { platform: person.startsWith('slack') ? 'slack' : 'console', channel: 'C1', thread: null, user: null },
      body: { kind: 'line', text },
      detached: new AbortController().signal,
    });
    return posts.slice(from).map(({ to, rendered }) => `${to === null ? 'all' : 'one'}: ${rendered.message.summary}`);
  };
  return { type };
}

test('in chat, the eleventh command within a minute gets one rate limit notice, and later commands are ignored until the minute ends', async () => {
  const { type } = setUp();
  for (let n = 0; n < 10; n += 1) {
    expect(await type('slack:U1', n % 2 === 0 ? 'status prod' : 'nonsense')).toHaveLength(1);
    world.clock.now += 1000;
  }
  expect(await type('slack:U1', 'status prod')).toEqual([expect.stringMatching(/^one: .*10 chat commands per minute/)]);
  expect(await type('slack:U1', 'status prod')).toEqual([]);
  expect(await type('slack:U2', 'status prod')).toHaveLength(1);
  for (const exemptCommand of ['approve', 'reject', 'abort', 'resume', 'aprove r123456'])
    expect(await type('slack:U1', exemptCommand)).toHaveLength(1);
  world.clock.now += 50_000;
  expect(await type('slack:U1', 'status prod')).toHaveLength(1);
});

test('the console is not rate limited', async () => {
  setUp();
  const lines = await world.type('alice', ...Array.from({ length: 30 }, () => 'status prod'));
  expect(lines).toHaveLength(30);
});
