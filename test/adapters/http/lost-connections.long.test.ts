/**
 * A firewall loses its state while Lockstep has several connections open to a server that offers HTTP/2. The adapters
 * run with their real timeouts. Only Node.js 26 and later would choose HTTP/2 by themselves.
 *
 * @covers src/adapters/http src/adapters/chat-common/proxy.ts src/adapters/*api.ts src/adapters/webhook
 */
import { afterEach, describe, expect, test } from 'vitest';
import { createWebhook } from '../../../src/adapters/webhook/http.ts';
import { message } from '../../../src/chat/build.ts';
import { readBody } from '../../support/chat/chat-http.ts';
import { createHttp2Front, ROUTES, useRoute } from '../../support/system/http2-front.ts';
import { closeAll, OPS, startDiscordFixture } from '../discord/support/fixture.ts';
import { startSlackFixture } from '../slack/support.ts';

const CARD = { message: message('prod', 'good', []), data: null, files: [] };
const cleanup: (() => Promise<void>)[] = [];

afterEach(async () => {
  await closeAll();
  for (const close of cleanup.splice(0).toReversed()) await close();
});

describe.each(ROUTES)('when all connections that were opened %s are lost', (route) => {
  test('a Slack card arrives with the first retry', async () => {
    const proxy = await useRoute(route);
    const front = createHttp2Front();
    const { server, chat } = await startSlackFixture(cleanup, { server: { listen: front.listen } });
    const post = (channel: string) =>
      chat.post({ platform: 'slack', channel, user: null, thread: null }, CARD, channel);
    await Promise.all(['C2', 'C3', 'C4'].map((id) => post(server.addChannel(id, id, []))));
    const dropped = await front.dropOpenConnections();

    expect([(await post('C1')).kind, (await post('C1')).kind]).toEqual(['retry', 'delivered']);
    expect(server.messages('C1')).toHaveLength(1);
    expect(front.countLostAttempts()).toBe(1);
    expect(dropped).toBeGreaterThan(1);
    expect(proxy?.requests.length ?? Infinity).toBeGreaterThan(dropped);
  });

  test('a Discord card arrives with the retry of discord.js', async () => {
    const proxy = await useRoute(route);
    const front = createHttp2Front();
    const { server, chat } = await startDiscordFixture({ server: { listen: front.listen }, start: false });
    const post = (channel: string) =>
      chat.post({ platform: 'discord', channel, user: null, thread: null }, CARD, channel);
    await Promise.all([2, 3, 4].map((index) => post(server.addChannel(`86000000000000000${index}`, `ops${index}`))));
    const dropped = await front.dropOpenConnections();

    expect(await post(OPS)).toMatchObject({ kind: 'delivered' });
    expect(server.messages(OPS)).toHaveLength(1);
    expect(front.countLostAttempts()).toBe(1);
    expect(dropped).toBeGreaterThan(1);
    expect(proxy?.requests.length ?? Infinity).toBeGreaterThan(dropped);
  });

  test('a webhook event arrives with the first retry', async () => {
    const proxy = await useRoute(route);
    const front = createHttp2Front();
    const received: string[] = [];
    const listener = await front.listen(async (request, response) => {
      received.push(JSON.parse(String(await readBody(request))).id);
      response.writeHead(204).end();
    });
    cleanup.push(() => listener.close());
    const webhook = createWebhook(listener.url('http'));
    const send = (id: string) => webhook.send({ id, event: 'test', at: 0, cluster: null, text: 'test' });
    await Promise.all(['a', 'b', 'c'].map(send));
    const dropped = await front.dropOpenConnections();

    expect([(await send('d')).kind, (await send('d')).kind]).toEqual(['retry', 'delivered']);
    expect(received.toSorted()).toEqual(['a', 'b', 'c', 'd']);
    expect(front.countLostAttempts()).toBe(1);
    expect(dropped).toBeGreaterThan(1);
    expect(proxy?.requests.length ?? Infinity).toBeGreaterThan(dropped);
  });
});
