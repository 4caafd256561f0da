/**
 * Tests the state, timing rules and injected faults of the fake Discord server, through the discord.js REST client and
 * a raw WebSocket.
 */
import { REST } from 'discord.js';
import { WebSocket } from 'ws';
import { afterEach, describe, expect, test } from 'vitest';
import { buildRestOptions } from '../../../src/adapters/discord/api.ts';
import { asId, asJson, asText, tryParseJson } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { startDiscordServer } from './server.ts';
import type { DiscordServer, DiscordServerOptions } from './server.ts';

const ADA = '850000000000000001';
const OPS = '860000000000000001';
const NO_MENTIONS = { allowed_mentions: { parse: [] } };
const POST = 'POST /channels/:id/messages';

const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

async function start(options: DiscordServerOptions = {}): Promise<{ server: DiscordServer; rest: REST }> {
  const server = await startDiscordServer(options);
  cleanup.push(() => server.close());
  server.addUser(ADA, 'ada');
  server.addChannel(OPS, 'ops');
  server.world.commands.set('global', [{ id: '1', type: 1, name: 'lxd', description: 'd', options: [] }]);
  const rest = new REST({
    ...buildRestOptions({ api: server.apiUrl }),
    retries: 0,
    rejectOnRateLimit: () => true,
    globalRequestsPerSecond: 1000,
  });
  return { server, rest: rest.setToken(server.token) };
}

/** Resolves to the response or, on failure, to Discord's error code, the HTTP status or the error name. */
async function settle(call: Promise<unknown>): Promise<unknown> {
  return call.then(
    (answer) => answer,
    (error: unknown) => {
      const { code, status, name } = error as {
        readonly code?: unknown;
        readonly status?: unknown;
        readonly name?: unknown;
      };
      return code ?? status ?? asText(name).replace(/\[.*/, '');
    },
  );
}

const post = (rest: REST, body: Json, channel = OPS): Promise<unknown> =>
  settle(rest.post(`/channels/${channel}/messages`, { body }));

describe('state', () => {
  test.each([
    ['an unknown channel', 10_003, (server: DiscordServer) => server.removeChannel(OPS)],
    ['a channel that the bot does not see', 50_001, (server: DiscordServer) => server.permit(OPS, [])],
    ['a channel where the bot may not post', 50_013, (server: DiscordServer) => server.permit(OPS, ['viewChannel'])],
    ['a revoked token', 0, (server: DiscordServer) => server.revokeToken()],
  ])('rejects a post for %s with code %i', async (_name, code, arrange) => {
    const { server, rest } = await start();
    arrange(server);
    expect(await post(rest, { ...NO_MENTIONS, content: 'a' })).toBe(code);
  });

  test('requires separate permissions for embeds and files', async () => {
    const { server, rest } = await start();
    server.permit(OPS, ['viewChannel', 'sendMessages']);
    expect(await post(rest, { ...NO_MENTIONS, embeds: [{ description: 'd' }] })).toBe(50_013);
    const files = [{ name: 'a.txt', data: Buffer.from('a') }];
    expect(
      await settle(rest.post(`/channels/${OPS}/messages`, { body: { ...NO_MENTIONS, content: 'a' }, files })),
    ).toBe(50_013);
  });

  test('returns the original message for a repeated nonce', async () => {
    const { server, rest } = await start();
    const body = { ...NO_MENTIONS, content: 'a', nonce: 'n1', enforce_nonce: true };
    const first = asJson(await post(rest, body));
    const second = asJson(await post(rest, body));
    expect(second['id']).toBe(first['id']);
    expect(server.messages(OPS)).toHaveLength(1);
  });

  test("rejects edits of deleted or other users' messages, and posts that are empty or too long", async () => {
    const { server, rest } = await start();
    const edit = (id: string): Promise<unknown> =>
      settle(rest.patch(`/channels/${OPS}/messages/${id}`, { body: { ...NO_MENTIONS, content: 'b' } }));
    const { id } = asJson(await post(rest, { ...NO_MENTIONS, content: 'a' }));
    server.deleteMessage({ channel: OPS, id: asId(id) });
    expect(await edit(asId(id))).toBe(10_008);
    expect(await edit(server.say(ADA, OPS, 'mine').id)).toBe(50_005);
    expect(await post(rest, NO_MENTIONS)).toBe(50_006);
    expect(await post(rest, { ...NO_MENTIONS, content: 'x'.repeat(2001) })).toBe(50_035);
    expect(server.violations.map((one) => one.kind)).toEqual(['message', 'message']);
  });

  test('accepts a post in an archived thread only after the thread is unarchived', async () => {
    const { server, rest } = await start();
    const { id } = asJson(await post(rest, { ...NO_MENTIONS, content: 'a' }));
    const root = `/channels/${OPS}/messages/${asId(id)}/threads` as const;
    const thread = asId(asJson(await settle(rest.post(root, { body: { name: 't' } })))['id']);
    expect(await settle(rest.post(root, { body: { name: 't' } }))).toBe(160_004);
    server.archiveThread(thread);
    expect(await post(rest, { ...NO_MENTIONS, content: 'a' }, thread)).toBe(50_083);
    await rest.patch(`/channels/${thread}`, { body: { archived: false } });
    expect(await post(rest, { ...NO_MENTIONS, content: 'a' }, thread)).toMatchObject({ content: 'a' });
    expect(
      await settle(rest.post(`/channels/${OPS}/threads`, { body: { name: 'u', auto_archive_duration: 61 } })),
    ).toBe(50_035);
  });
});

describe('timing', () => {
  const callback = (rest: REST, sent: { id: string; token: string }, body: Json): Promise<unknown> =>
    settle(rest.post(`/interactions/${sent.id}/${sent.token}/callback`, { body, auth: false }));

  test('records a violation if the initial response is missing or takes more than 3 s', async () => {
    let now = 1_800_000_000_000;
    const { server, rest } = await start({ nowMs: () => now });
    const sent = server.slash(ADA, OPS, '');
    now += 3001;
    expect(server.violations.map((one) => one.detail)).toEqual(['no first response within 3 s']);
    expect(await callback(rest, sent, { type: 5 })).toBe(10_062);
    expect(server.violations.map((one) => one.kind)).toEqual(['late', 'late']);
  });

  test('expires an interaction token after 15 minutes but still allows edits with the bot token', async () => {
    let now = 1_800_000_000_000;
    const { server, rest } = await start({ nowMs: () => now });
    const sent = server.slash(ADA, OPS, '');
    const original = `/webhooks/${server.appId}/${sent.token}/messages/@original` as const;
    const edit = (content: string): Promise<unknown> =>
      settle(rest.patch(original, { body: { ...NO_MENTIONS, content }, auth: false }));
    expect(await edit('too early')).toBe(10_015);
    await callback(rest, sent, { type: 5 });
    expect(await edit('in time')).toMatchObject({ content: 'in time' });
    now += 15 * 60_000 + 1;
    expect(await edit('too late')).toBe(50_027);
    const { id } = server.messages(OPS)[0] ?? { id: '' };
    const path = `/channels/${OPS}/messages/${id}` as const;
    expect(await settle(rest.patch(path, { body: { ...NO_MENTIONS, content: 'by the bot' } }))).toMatchObject({
      content: 'by the bot',
    });
  });

  test('records a single violation for more than 50 requests in one second', async () => {
    const { server, rest } = await start({ nowMs: () => 1_800_000_000_000 });
    for (let call = 0; call < 52; call += 1) await rest.get('/users/@me');
    expect(server.violations.map((one) => one.kind)).toEqual(['rate']);
  });
});

describe('injected faults', () => {
  test('delivers each injected fault to the SDK once', async () => {
    const { server, rest } = await start();
    const send = (): Promise<unknown> => post(rest, { ...NO_MENTIONS, content: 'a' });
    server.fail(POST, { kind: 'error', status: 403, code: 50_013, message: 'Missing Permissions' });
    server.fail('*', { kind: 'status', status: 503 });
    server.fail(POST, { kind: 'lost-answer' });
    server.fail(POST, { kind: 'rate-limited', retryAfterSeconds: 7 });
    expect(await send()).toBe(50_013);
    expect(await send()).toBe(503);
    expect(await send()).toBe('UND_ERR_SOCKET');
    expect(server.messages(OPS)).toHaveLength(1);
    expect(await send()).toBe('RateLimitError');
  });
});

describe('gateway', () => {
  interface GatewayClient {
    readonly frames: Json[];
    send(frame: Json): void;
    next(): Promise<Json>;
    readonly closed: Promise<number>;
  }

  function connectToGateway(server: DiscordServer): GatewayClient {
    const socket = new WebSocket(`${server.apiUrl.replace('http', 'ws').replace('/api', '')}/?v=10&encoding=json`);
    const frames: Json[] = [];
    const waiting: ((frame: Json) => void)[] = [];
    socket.on('message', (data) => {
      const frame = asJson(tryParseJson((data as Buffer).toString('utf8')));
      const waiter = waiting.shift();
      if (waiter === undefined) frames.push(frame);
      else waiter(frame);
    });
    const closed = new Promise<number>((resolve) => {
      socket.once('close', resolve);
    });
    return {
      frames,
      closed,
      send: (frame) => socket.send(JSON.stringify(frame)),
      next() {
        const frame = frames.shift();
        return frame === undefined ? new Promise((resolve) => waiting.push(resolve)) : Promise.resolve(frame);
      },
    };
  }

  const identify = (token: string, intents: number): Json => ({ op: 2, d: { token, intents, properties: {} } });

  test('sends HELLO, READY and GUILD_CREATE in order, acknowledges heartbeats and does not resume a discarded session', async () => {
    const { server } = await start();
    const connection = connectToGateway(server);
    expect(await connection.next()).toMatchObject({ op: 10, d: { heartbeat_interval: 41_250 } });
    connection.send(identify(server.token, 1));
    const ready = await connection.next();
    expect(ready).toMatchObject({ op: 0, t: 'READY', s: 1 });
    expect(await connection.next()).toMatchObject({ t: 'GUILD_CREATE', s: 2 });
    connection.send({ op: 1, d: 2 });
    expect(await connection.next()).toMatchObject({ op: 11 });
    server.gateway.invalidate(false);
    expect(await connection.next()).toMatchObject({ op: 9, d: false });
    const secondConnection = connectToGateway(server);
    await secondConnection.next();
    secondConnection.send({ op: 6, d: { token: server.token, session_id: asJson(ready['d'])['session_id'], seq: 2 } });
    expect(await secondConnection.next()).toMatchObject({ op: 9, d: false });
  });

  test.each([
    ['a wrong token', 4004, () => [identify('wrong', 1)]],
    ['an intent that was not granted', 4014, (token: string) => [identify(token, 1 << 15)]],
    ['an intent that does not exist', 4013, (token: string) => [identify(token, 1 << 30)]],
    ['a second IDENTIFY', 4005, (token: string) => [identify(token, 1), identify(token, 1)]],
    ['a presence before IDENTIFY', 4003, () => [{ op: 3, d: {} }]],
    ['an unknown opcode', 4001, () => [{ op: 99 }]],
  ])('responds to %s by closing the socket with code %i', async (_name, code, frames) => {
    const { server } = await start();
    const connection = connectToGateway(server);
    await connection.next();
    for (const frame of frames(server.token)) connection.send(frame);
    expect(await connection.closed).toBe(code);
  });
});
