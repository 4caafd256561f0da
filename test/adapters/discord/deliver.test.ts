import { describe, expect, test } from 'vitest';
import type { DiscordApi } from '../../../src/adapters/discord/api.ts';
import { buildNonceFields } from '../../../src/adapters/discord/request-body.ts';
import { createBoundedMap } from '../../../src/adapters/chat-common/bounded-map.ts';
import { createMessageSender } from '../../../src/adapters/discord/deliver.ts';
import type { DiscordPayload } from '../../../src/adapters/discord/render.ts';
import { createReplies, type InteractionResponder } from '../../../src/adapters/discord/replies.ts';
import { heading, message, text } from '../../../src/chat/build.ts';
import type { Address, RenderedMessage } from '../../../src/ports/chat.ts';
import { createFakeTime } from '../../support/system/fake-clock.ts';
import { apiError, createFakeApi, createRecordingLog, httpError, type RecordedApiCall } from './support/fakes.ts';

const CHANNEL_ADDRESS: Address = { platform: 'discord', channel: '42', user: null, thread: null };
const THREAD_ADDRESS: Address = { ...CHANNEL_ADDRESS, thread: '1001' };
const CARD: RenderedMessage = {
  message: message('prod is healthy', 'good', [heading('Status'), text('@everyone')]),
  data: null,
};

function setUp(answers: Parameters<typeof createFakeApi>[0] = {}) {
  const { api, apiCalls } = createFakeApi(answers);
  const { log, logs } = createRecordingLog();
  const time = createFakeTime();
  const replies = createReplies(time.clock, log);
  const chat = createMessageSender({ api, replies, log, commands: [], actions: createBoundedMap(10) });
  return { api, asked: apiCalls, told: logs, time, replies, chat };
}

const formatCalls = (asked: readonly RecordedApiCall[]): readonly string[] =>
  asked.map(([method, where]) => `${method} ${String(where)}`);
type Body = Parameters<DiscordApi['createMessage']>[1];
const getRequestBody = (asked: RecordedApiCall | undefined): Body =>
  (asked?.[0] === 'editMessage' ? asked[3] : asked?.[2]) as Body;

describe('posting', () => {
  test('mentions no one by default and sends a nonce that Discord enforces', async () => {
    const { chat, asked } = setUp();
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm0123456789abcdef01234567')).toEqual({
      kind: 'delivered',
      externalId: '1001',
    });
    const body = getRequestBody(asked[0]);
    expect(body).toMatchObject({ content: '🟢 prod is healthy', allowed_mentions: { parse: [] }, enforce_nonce: true });
    expect(String(body.nonce).length).toBeLessThanOrEqual(25);
  });

  test('mentions exactly the requested roles and users, and does not notify them again on an edit', async () => {
    const { chat, asked } = setUp();
    const calls = ['discord:role:7', 'discord:8', 'slack:U1'];
    await chat.post(CHANNEL_ADDRESS, { ...CARD, calls }, 'a');
    const body = getRequestBody(asked[0]);
    expect(body.content).toBe('🟢 prod is healthy <@&7> <@8>');
    expect(body.allowed_mentions).toEqual({ parse: [], roles: ['7'], users: ['8'] });
    await chat.edit(CHANNEL_ADDRESS, '1001', { ...CARD, calls });
    expect(getRequestBody(asked[1]).allowed_mentions).toEqual({ parse: [], roles: [], users: [] });
  });

  test('derives the same nonce for the same card and different nonces for different cards', () => {
    expect(buildNonceFields('a')).toEqual(buildNonceFields('a'));
    expect(buildNonceFields('a')).not.toEqual(buildNonceFields('b'));
  });

  test("creates a thread named after the card's summary before the first reply to that card", async () => {
    const { chat, asked } = setUp();
    await chat.post(CHANNEL_ADDRESS, CARD, 'a');
    await chat.post(THREAD_ADDRESS, CARD, 'b');
    await chat.post(THREAD_ADDRESS, CARD, 'c');
    expect(formatCalls(asked)).toEqual([
      'createMessage 42',
      'startThread 42',
      'createMessage 1001',
      'createMessage 1001',
    ]);
    expect(asked[1]).toEqual(['startThread', '42', '1001', 'prod is healthy']);
  });

  test('creates a missing thread for a card from an earlier process and names it after the root message', async () => {
    const { chat, asked } = setUp({ createMessage: [apiError(404, 10_003)] });
    expect(await chat.post(THREAD_ADDRESS, CARD, 'b')).toMatchObject({ kind: 'delivered' });
    expect(formatCalls(asked)).toEqual(['createMessage 1001', 'getMessage 42', 'startThread 42', 'createMessage 1001']);
    expect(asked[2]?.[3]).toBe('what the root said');
  });

  const withTopic = (topic: string): RenderedMessage => ({ ...CARD, message: { ...CARD.message, topic } });

  test("names a thread after its card's topic, not after the topic of a reply", async () => {
    const { chat, asked } = setUp();
    await chat.post(CHANNEL_ADDRESS, withTopic('prod: LXD is down'), 'a');
    await chat.post(THREAD_ADDRESS, withTopic('prod: recovery'), 'b');
    expect(asked[1]).toEqual(['startThread', '42', '1001', 'prod: LXD is down']);
  });

  test.each(['card', 'reply'])('names a thread after a restart with the topic of the %s', async (source) => {
    const { chat, asked } = setUp({ createMessage: source === 'reply' ? [apiError(404, 10_003)] : [] });
    if (source === 'card') await chat.edit(CHANNEL_ADDRESS, '1001', withTopic('prod: LXD is down'));
    await chat.post(THREAD_ADDRESS, source === 'reply' ? withTopic('prod: LXD is down') : CARD, 'b');
    expect(asked[1]).toEqual(['startThread', '42', '1001', 'prod: LXD is down']);
  });

  test('uses a thread that someone else created in the meantime', async () => {
    const { chat } = setUp({ createMessage: [apiError(404, 10_003)], startThread: [apiError(400, 160_004)] });
    expect(await chat.post(THREAD_ADDRESS, CARD, 'b')).toMatchObject({ kind: 'delivered' });
  });

  test('unarchives an archived thread before posting in it', async () => {
    const { chat, asked } = setUp({ createMessage: [apiError(400, 50_083)] });
    expect(await chat.post(THREAD_ADDRESS, CARD, 'b')).toMatchObject({ kind: 'delivered' });
    expect(formatCalls(asked)).toEqual(['createMessage 1001', 'unarchive 1001', 'createMessage 1001']);
  });

  test.each([
    ['locked', { createMessage: [apiError(400, 50_083)], unarchive: [apiError(403, 160_005)] }],
    ['not permitted', { createMessage: [apiError(404, 10_003)], startThread: [apiError(403, 50_013)] }],
    [
      'over the limit of active threads',
      { createMessage: [apiError(404, 10_003)], startThread: [apiError(400, 160_006)] },
    ],
  ])('replies to the root message in the channel and logs a warning when the thread is %s', async (_, answers) => {
    const { chat, asked, told } = setUp(answers);
    expect(await chat.post(THREAD_ADDRESS, CARD, 'b')).toMatchObject({ kind: 'delivered' });
    expect(asked.at(-1)?.slice(0, 2)).toEqual(['createMessage', '42']);
    expect(getRequestBody(asked.at(-1)).message_reference).toEqual({ message_id: '1001', fail_if_not_exists: false });
    expect(told).toMatchObject([{ level: 'warn', fields: { thread: '1001' } }]);
  });

  test.each([
    ['a root message that was deleted before its thread was created', { startThread: [apiError(404, 10_008)] }],
    ['a deleted thread that Discord still reports as existing', { startThread: [apiError(400, 160_004)] }],
  ])('falls back to the channel for %s', async (_, answers) => {
    const { chat, asked } = setUp({
      createMessage: [apiError(404, 10_003), apiError(404, 10_003)].slice(
        0,
        'startThread' in answers && answers.startThread[0]?.code === 160_004 ? 2 : 1,
      ),
      ...answers,
    });
    expect(await chat.post(THREAD_ADDRESS, CARD, 'b')).toMatchObject({ kind: 'delivered' });
    expect(asked.at(-1)?.slice(0, 2)).toEqual(['createMessage', '42']);
  });

  test('edits the existing message when a retried post returns outdated content', async () => {
    const existing = { id: '7', channel_id: '42', content: '🟠 prod is awaiting approval', embeds: [] };
    const { chat, asked } = setUp({ createMessage: [existing] });
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'a')).toEqual({ kind: 'delivered', externalId: '7' });
    expect(formatCalls(asked)).toEqual(['createMessage 42', 'editMessage 42']);
    expect(getRequestBody(asked[1]).content).toBe('🟢 prod is healthy');
  });

  test('omits files that the server rejects and lists them in the message', async () => {
    const { chat, asked } = setUp({ createMessage: [apiError(413, 40_005)] });
    const files = [{ name: 'timeline.html', mime: 'text/html', bytes: new Uint8Array(9) }];
    expect(await chat.post(CHANNEL_ADDRESS, { ...CARD, files }, 'a')).toMatchObject({ kind: 'delivered' });
    expect(asked.map((each) => (each[3] as readonly unknown[]).length)).toEqual([1, 0]);
    // Attachment IDs are strings. See SnowflakeType in https://github.com/discord/discord-api-spec.
    expect(getRequestBody(asked[0]).attachments).toEqual([{ id: '0', filename: 'timeline.html' }]);
    expect(JSON.stringify(getRequestBody(asked[1]).embeds)).toContain('timeline.html');
  });

  test.each([
    ['Attach Files is missing', apiError(403, 50_013), /Attach Files/],
    ['the server’s uploads are limited', apiError(400, 400_001), /allow these file uploads/],
  ])('sends the message without its files and gives the reason when %s', async (_, error, reasonPattern) => {
    const { chat, asked } = setUp({ createMessage: [error] });
    const files = [{ name: 'timeline.md', mime: 'text/markdown', bytes: new Uint8Array(9) }];
    expect(await chat.post(CHANNEL_ADDRESS, { ...CARD, files }, 'a')).toMatchObject({ kind: 'delivered' });
    expect(JSON.stringify(getRequestBody(asked[1]).embeds)).toMatch(/Omitted: timeline/);
    expect(JSON.stringify(getRequestBody(asked[1]).embeds)).toMatch(reasonPattern);
  });

  test('resends a rejected message as a single line, then logs an error and reports it as blocked if that is rejected too', async () => {
    const once = setUp({ createMessage: [apiError(400, 50_035)] });
    expect(await once.chat.post(CHANNEL_ADDRESS, CARD, 'a')).toMatchObject({ kind: 'delivered' });
    const twice = setUp({ createMessage: [apiError(400, 50_035), apiError(400, 50_035)] });
    expect(await twice.chat.post(CHANNEL_ADDRESS, CARD, 'a')).toMatchObject({ kind: 'blocked' });
    expect(twice.told.at(-1)).toMatchObject({ level: 'error' });
  });

  test('retries later after a server error', async () => {
    const { chat } = setUp({ createMessage: [httpError(502)] });
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'a')).toMatchObject({ kind: 'retry' });
  });
});

describe('editing', () => {
  test('targets the channel or thread in which the message was posted', async () => {
    const { chat, asked } = setUp();
    await chat.post(CHANNEL_ADDRESS, CARD, 'a');
    await chat.post(THREAD_ADDRESS, CARD, 'b');
    await chat.edit(CHANNEL_ADDRESS, '1002', CARD);
    expect(asked.at(-1)?.slice(0, 3)).toEqual(['editMessage', '1001', '1002']);
  });

  test('finds a message that fell back to the channel before a restart', async () => {
    const { chat, asked } = setUp({ editMessage: [apiError(404, 10_008)] });
    expect(await chat.edit(THREAD_ADDRESS, '7', CARD)).toEqual({ kind: 'delivered', externalId: '7' });
    expect(formatCalls(asked)).toEqual(['editMessage 1001', 'editMessage 42']);
  });

  test('unarchives an archived thread', async () => {
    const { chat, asked } = setUp({ editMessage: [apiError(400, 50_083)] });
    expect(await chat.edit(THREAD_ADDRESS, '7', CARD)).toMatchObject({ kind: 'delivered' });
    expect(formatCalls(asked)).toEqual(['editMessage 1001', 'unarchive 1001', 'editMessage 1001']);
  });

  test.each([
    ['locked', apiError(403, 160_005)],
    ['locked, and the bot lacks Manage Threads', apiError(403, 50_013)],
  ])('moves the card to the channel and edits it there from then on when the thread is %s', async (_, error) => {
    const { chat, asked } = setUp({ editMessage: [error] });
    const moved = await chat.edit(THREAD_ADDRESS, '7', CARD);
    expect(moved).toEqual({ kind: 'delivered', externalId: '1001' });
    await chat.edit(THREAD_ADDRESS, '1001', CARD);
    expect(formatCalls(asked)).toEqual(['editMessage 1001', 'createMessage 42', 'editMessage 42']);
  });

  test('reports a deleted message as gone', async () => {
    const { chat } = setUp({ editMessage: [apiError(404, 10_008)] });
    expect(await chat.edit(CHANNEL_ADDRESS, '7', CARD)).toMatchObject({
      kind: 'gone',
      reason: expect.stringContaining('deleted') as string,
    });
  });
});

describe('ephemeral replies', () => {
  const PRIVATE: Address = { ...CHANNEL_ADDRESS, user: '5' };

  function createFakeResponder(responses: string[], rejects = false): InteractionResponder {
    const record = (label: string) => (payload: DiscordPayload) => {
      responses.push(`${label}: ${payload.content}`);
      return rejects ? Promise.reject(apiError(404, 10_015)) : Promise.resolve(`p${responses.length}`);
    };
    return {
      editReply: record('first'),
      followUp: (payload, seenBy) => record(seenBy === 'person' ? 'more' : 'to all')(payload),
      editMessage: (id, payload) => record(`edit ${id}`)(payload).then(() => undefined),
      deleteReply: () => Promise.resolve(void responses.push('removed')),
    };
  }

  test('replaces the placeholder with the first reply, sends later ones as follow-ups and keeps edits ephemeral', async () => {
    const { chat, replies, asked } = setUp();
    const responses: string[] = [];
    const reply = replies.open({ user: '5', channel: '42' }, createFakeResponder(responses), true);
    const first = await chat.post(PRIVATE, CARD, 'a');
    await chat.post(PRIVATE, CARD, 'b');
    if (first.kind === 'delivered') await chat.edit(PRIVATE, first.externalId, CARD);
    await reply.done();
    expect(responses).toEqual(['first: 🟢 prod is healthy', 'more: 🟢 prod is healthy', 'edit p1: 🟢 prod is healthy']);
    expect(asked).toEqual([]);
  });

  test('sends a direct message after the interaction token expires', async () => {
    const { chat, replies, asked, time } = setUp();
    const responses: string[] = [];
    replies.open({ user: '5', channel: '42' }, createFakeResponder(responses), true);
    time.advance(15 * 60_000);
    expect(await chat.post(PRIVATE, CARD, 'a')).toMatchObject({ kind: 'delivered' });
    expect(responses).toEqual([]);
    expect(formatCalls(asked)).toEqual(['openDirect 5', 'createMessage dm-5']);
  });

  test('sends a private reply and its file by direct message if it cannot be ephemeral', async () => {
    const { chat, asked } = setUp();
    const files = [{ name: 'prod-m2.log', mime: 'text/plain', bytes: new Uint8Array([65]) }];
    expect(await chat.post(PRIVATE, { ...CARD, files }, 'a')).toMatchObject({ kind: 'delivered' });
    expect(asked.map(([method]) => method)).toEqual(['openDirect', 'createMessage']);
    expect(asked[1]?.[1]).not.toBe(PRIVATE.channel);
    expect(asked[1]?.[3]).toMatchObject([{ name: 'prod-m2.log' }]);
  });

  test('sends a direct message when Discord rejects the interaction token', async () => {
    const { chat, replies, asked } = setUp();
    replies.open({ user: '5', channel: '42' }, createFakeResponder([], true), true);
    expect(await chat.post(PRIVATE, CARD, 'a')).toMatchObject({ kind: 'delivered' });
    expect(formatCalls(asked)).toEqual(['openDirect 5', 'createMessage dm-5']);
  });

  test('replies through the interaction when the bot cannot post in the channel, and shows the reason only to the requester', async () => {
    const missingPermission = (): Error => apiError(403, 50_013);
    const { chat, replies, asked, time } = setUp({
      createMessage: Array.from({ length: 4 }, missingPermission),
    });
    const responses: string[] = [];
    const reply = replies.open({ user: '5', channel: '42' }, createFakeResponder(responses), true);
    const posted = await replies.within(reply, () => chat.post(CHANNEL_ADDRESS, CARD, 'a'));
    expect(responses).toEqual([
      'first: 🟠 Lockstep is not allowed to post in this channel.',
      'to all: 🟢 prod is healthy',
    ]);
    await chat.post(CHANNEL_ADDRESS, CARD, 'b');
    if (posted.kind === 'delivered') await chat.edit(CHANNEL_ADDRESS, posted.externalId, CARD);
    expect(responses.slice(2)).toEqual(['to all: 🟢 prod is healthy', 'edit p2: 🟢 prod is healthy']);
    // Once the interaction token has expired, the requester gets a direct message.
    time.advance(15 * 60_000);
    const files = [{ name: 'report.md', mime: 'text/markdown', bytes: new Uint8Array([65]) }];
    expect(await chat.post(CHANNEL_ADDRESS, { ...CARD, files }, 'c')).toMatchObject({ kind: 'delivered' });
    expect(asked.slice(-2).map((each) => each.slice(0, 2))).toEqual([
      ['openDirect', '5'],
      ['createMessage', 'dm-5'],
    ]);
    expect(asked.at(-1)?.[3]).toMatchObject([{ name: 'report.md' }]);
  });

  test('never posts a refused card through a command from another channel', async () => {
    const { chat, replies } = setUp({ createMessage: [apiError(403, 50_013)] });
    const responses: string[] = [];
    const elsewhere = replies.open({ user: '5', channel: '43' }, createFakeResponder(responses), true);
    const delivery = await replies.within(elsewhere, () => chat.post(CHANNEL_ADDRESS, CARD, 'a'));
    expect([delivery.kind, responses]).toEqual(['blocked', []]);
  });

  test('uses the interaction of the command being handled, not the most recent interaction', async () => {
    const { chat, replies } = setUp();
    const [one, two]: [string[], string[]] = [[], []];
    const first = replies.open({ user: '5', channel: '42' }, createFakeResponder(one), true);
    replies.open({ user: '5', channel: '42' }, createFakeResponder(two), true);
    await replies.within(first, () => chat.post(PRIVATE, CARD, 'a'));
    expect([one.length, two.length]).toEqual([1, 0]);
  });

  test('never uses the interaction of another user', async () => {
    const { chat, replies, asked } = setUp();
    const responses: string[] = [];
    const other = replies.open({ user: '6', channel: '42' }, createFakeResponder(responses), true);
    await replies.within(other, () => chat.post(PRIVATE, CARD, 'a'));
    expect(responses.filter((line) => line !== 'removed')).toEqual([]);
    expect(formatCalls(asked)).toEqual(['openDirect 5', 'createMessage dm-5']);
  });

  test('deletes the placeholder once the reply is posted in the channel', async () => {
    const { chat, replies } = setUp();
    const responses: string[] = [];
    const reply = replies.open({ user: '5', channel: '42' }, createFakeResponder(responses), true);
    await replies.within(reply, () => chat.post(CHANNEL_ADDRESS, CARD, 'a'));
    await reply.done();
    expect(responses).toEqual(['removed']);
  });
});
