import { afterEach, describe, expect, test, vi } from 'vitest';
import { toDeliveryFailure } from '../../../src/adapters/discord/errors.ts';
import { ERROR_RULES } from '../../../src/adapters/discord/error-codes.ts';
import { heading, message, text } from '../../../src/chat/build.ts';
import type { RenderedMessage } from '../../../src/ports/chat.ts';
import { DISCORD_CODES } from '../../support/discord/codes.ts';
import { ADA, BEN, closeAll, OPS, startDiscordFixture } from './support/fixture.ts';
import { apiError } from './support/fakes.ts';
import { sampleCases } from '../../support/runner/sampling.ts';

afterEach(closeAll);

const CHANNEL_ADDRESS = { platform: 'discord', channel: OPS, user: null, thread: null } as const;
const POST = 'POST /channels/:id/messages';
const CARD: RenderedMessage = {
  message: message('prod is healthy', 'good', [heading('Status'), text('Nothing to do.')]),
  data: null,
};

describe('when Discord requests fail', () => {
  test('reports a long rate limit instead of waiting it out', async () => {
    const { server, chat } = await startDiscordFixture();
    server.fail(POST, { kind: 'rate-limited', retryAfterSeconds: 60 });
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm1')).toMatchObject({
      kind: 'retry',
      reason: expect.stringContaining('Rate limited') as string,
    });
    expect(server.messages(OPS)).toEqual([]);
  });

  test('does not duplicate a message when the response to the first attempt is lost', async () => {
    const { server, chat } = await startDiscordFixture();
    server.fail(POST, { kind: 'lost-answer' });
    const first = await chat.post(CHANNEL_ADDRESS, CARD, 'm1');
    const second = first.kind === 'delivered' ? first : await chat.post(CHANNEL_ADDRESS, CARD, 'm1');
    expect(second).toMatchObject({ kind: 'delivered' });
    expect(server.messages(OPS)).toHaveLength(1);
  });

  test('retries later after a server error', async () => {
    const { server, chat } = await startDiscordFixture();
    server.fail(POST, { kind: 'status', status: 503 }, 5);
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm1')).toMatchObject({ kind: 'retry' });
  });

  test('reports a post as blocked when the bot lacks a permission, and the doctor check names that permission', async () => {
    const { server, chat } = await startDiscordFixture();
    server.permit(OPS, ['viewChannel', 'readMessageHistory']);
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm1')).toMatchObject({
      kind: 'blocked',
      reason: expect.stringContaining('Send Messages') as string,
    });
    const channel = (await chat.check()).find(({ id }) => id === 'discord-channel');
    expect(channel).toMatchObject({ state: 'fail', next: expect.stringContaining('Send Messages') as string });
  });

  test('reports a deleted channel as gone and points to its ID in the configuration', async () => {
    const { server, chat } = await startDiscordFixture();
    server.removeChannel(OPS);
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm1')).toMatchObject({
      kind: 'gone',
      reason: expect.stringContaining('clusters.yaml') as string,
    });
  });

  test('reports a deleted card as gone on the next edit', async () => {
    const { server, chat } = await startDiscordFixture();
    const posted = await chat.post(CHANNEL_ADDRESS, CARD, 'm1');
    const id = posted.kind === 'delivered' ? posted.externalId : '';
    server.deleteMessage({ channel: OPS, id });
    expect(await chat.edit(CHANNEL_ADDRESS, id, CARD)).toMatchObject({
      kind: 'gone',
      reason: expect.stringContaining('deleted') as string,
    });
  });

  test('retries later and names the token when it has been revoked', async () => {
    const { server, chat } = await startDiscordFixture();
    server.revokeToken();
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm1')).toMatchObject({
      kind: 'retry',
      reason: expect.stringContaining('DISCORD_BOT_TOKEN') as string,
    });
  });

  test('sends the token again on the next request after a single 401', async () => {
    const { server, chat } = await startDiscordFixture();
    server.fail(POST, { kind: 'error', status: 401, code: 0, message: '401: Unauthorized' });
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm1')).toMatchObject({
      kind: 'retry',
      reason: expect.stringContaining('token'),
    });
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm1')).toMatchObject({ kind: 'delivered' });
  });

  test('updates the existing message when a retry after a lost response returns outdated content', async () => {
    const { server, chat } = await startDiscordFixture();
    const waiting = { ...CARD, message: message('prod is awaiting approval', 'warning', []) };
    server.fail(POST, { kind: 'lost-answer' });
    expect(await chat.post(CHANNEL_ADDRESS, waiting, 'm1')).toMatchObject({ kind: 'retry' });
    expect(await chat.post(CHANNEL_ADDRESS, CARD, 'm1')).toMatchObject({ kind: 'delivered' });
    expect(server.messages(OPS).map(({ content }) => content)).toEqual(['🟢 prod is healthy']);
  });

  test('still replies to a command when the bot cannot post in the channel, and shows the reason to the requester', async () => {
    const { server, waitForInbound } = await startDiscordFixture({
      handle: async ({ address }, discord) => void (await discord.post(address, CARD, 'm1')),
    });
    server.permit(OPS, ['viewChannel']);
    server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    await waitForInbound(1);
    const visibleTo = (user: string): string => JSON.stringify(server.messages(OPS, { user }));
    await server.until(() => visibleTo(BEN).includes('prod is healthy'));
    expect(visibleTo(ADA)).toContain('Send Messages');
    expect(visibleTo(BEN)).not.toContain('Send Messages');
    expect(server.violations).toEqual([]);
  });

  test('gives the requester the reply and the reason for any Discord error that is not transient', async () => {
    const outcomes: string[] = [];
    const { server, waitForInbound } = await startDiscordFixture({
      handle: async ({ address, deliveryId }, discord) => {
        const { kind } = await discord.post(address, CARD, deliveryId);
        outcomes.push(kind);
        server.world.signal.changed();
      },
    });
    const codes = [...sampleCases(DISCORD_CODES), 999_999];
    for (const [at, code] of codes.entries()) {
      const failure = toDeliveryFailure(apiError(400, code), { what: 'post', channel: OPS, thread: null });
      const isTransient = ERROR_RULES.get(code)?.kind === 'retry';
      server.fail(POST, { kind: 'error', status: 400, code, message: 'As Discord says' }, 3);
      const before = server.world.messages.length;
      server.slash(ADA, OPS, 'status', { cluster: 'prod' });
      await waitForInbound(at + 1);
      await server.until(() => outcomes.length === at + 1);
      server.fail(POST, { kind: 'error', status: 400, code, message: '' }, 0);
      expect(outcomes[at], String(code)).toBe(isTransient ? 'retry' : 'delivered');
      const posts = JSON.stringify(server.world.messages.slice(before).map(({ content, embeds }) => [content, embeds]));
      if (!isTransient) expect(posts, String(code)).toContain('prod is healthy');
      if (!isTransient) expect(posts, String(code)).toContain(failure.reason.slice(0, 15));
    }
  });

  test('sends the message without its files and gives the reason when Attach Files is missing', async () => {
    const { server, chat } = await startDiscordFixture();
    server.permit(OPS, ['viewChannel', 'sendMessages', 'embedLinks', 'readMessageHistory']);
    const file = { name: 'timeline.md', mime: 'text/markdown', bytes: new TextEncoder().encode('# prod') };
    expect(await chat.post(CHANNEL_ADDRESS, { ...CARD, files: [file] }, 'm1')).toMatchObject({ kind: 'delivered' });
    expect(JSON.stringify(server.messages(OPS))).toMatch(/Omitted: timeline.*Attach Files/);
  });

  test('scales the upload timeout with the file size', async () => {
    const { server, chat } = await startDiscordFixture();
    const timeoutSpy = vi.spyOn(AbortSignal, 'timeout');
    try {
      const file = { name: 'timeline.png', mime: 'image/png', bytes: new Uint8Array(4_000_000) };
      expect(await chat.post(CHANNEL_ADDRESS, { ...CARD, files: [file] }, 'm1')).toMatchObject({ kind: 'delivered' });
      expect(Math.max(...timeoutSpy.mock.calls.map(([ms]) => ms))).toBeGreaterThan(60_000);
      expect(server.messages(OPS)[0]?.files).toHaveLength(1);
    } finally {
      timeoutSpy.mockRestore();
    }
  });

  test('posts the plan and its button in the channel if the root message was deleted before its thread was created', async () => {
    const { server, chat } = await startDiscordFixture();
    const root = await chat.post(CHANNEL_ADDRESS, CARD, 'm1');
    const thread = root.kind === 'delivered' ? root.externalId : '';
    server.deleteMessage({ channel: OPS, id: thread });
    const actions = [{ label: 'Approve', style: 'primary', token: 'T', confirm: null } as const];
    const plan = { ...CARD, message: { ...message('A recovery waits', 'warning', []), actions } };
    expect(await chat.post({ ...CHANNEL_ADDRESS, thread }, plan, 'm2')).toMatchObject({ kind: 'delivered' });
    expect(JSON.stringify(server.messages(OPS))).toContain('Approve');
  });

  test('posts a thread reply in the channel when the bot cannot create threads', async () => {
    const { server, chat } = await startDiscordFixture();
    const root = await chat.post(CHANNEL_ADDRESS, CARD, 'm1');
    server.permit(OPS, ['viewChannel', 'sendMessages', 'embedLinks', 'attachFiles', 'readMessageHistory']);
    const thread = root.kind === 'delivered' ? root.externalId : '';
    expect(await chat.post({ ...CHANNEL_ADDRESS, thread }, CARD, 'm2')).toMatchObject({ kind: 'delivered' });
    expect(server.messages(OPS)).toHaveLength(2);
  });
});

describe('with several users or commands at once', () => {
  test('shows a denied click only to the user who clicked and leaves the card unchanged', async () => {
    const { server, chat, waitForInbound } = await startDiscordFixture({
      handle: async ({ address, person }, discord) =>
        void (await discord.post(
          { ...address, user: person.id },
          { ...CARD, message: message('Not approving', 'warning', []) },
          'r1',
        )),
    });
    const actions = [{ label: 'Approve', style: 'primary', token: 'T', confirm: null } as const];
    const posted = await chat.post(CHANNEL_ADDRESS, { ...CARD, message: { ...CARD.message, actions } }, 'm1');
    const id = posted.kind === 'delivered' ? posted.externalId : '';
    server.click(BEN, { channel: OPS, id }, 'Approve');
    await waitForInbound(1);
    await server.until(() =>
      server.messages(OPS, { user: BEN }).some(({ content }) => content.endsWith('Not approving')),
    );
    expect(server.messages(OPS, { user: ADA }).map((each) => each.content)).toEqual(['🟢 prod is healthy']);
    expect(server.violations).toEqual([]);
  });

  test('replies once to each of 50 concurrent commands despite duplicate deliveries and a dropped connection', async () => {
    const { server, inbound, waitForInbound } = await startDiscordFixture({
      handle: async ({ address, deliveryId }, discord) =>
        void (await discord.post({ ...address, user: ADA }, CARD, deliveryId)),
    });
    server.deliverTimes(2);
    for (let at = 0; at < 50; at += 1) {
      if (at === 25) server.gateway.drop();
      server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    }
    await waitForInbound(50);
    await server.until(
      () =>
        server.messages(OPS, { user: ADA }).filter(({ content }) => content.endsWith('prod is healthy')).length === 50,
    );
    expect(new Set(inbound.map(({ deliveryId }) => deliveryId)).size).toBe(50);
    expect(inbound).toHaveLength(50);
    expect(server.violations).toEqual([]);
  });
});

test.each([
  ['succeeds', null],
  ['fails', { kind: 'status', status: 503 }],
  ['loses its response', { kind: 'lost-answer' }],
] as const)('posts a line with a file in a thread once if the first upload %s', async (_, fault) => {
  const { server, chat } = await startDiscordFixture();
  const root = await chat.post(CHANNEL_ADDRESS, CARD, 'm1');
  const thread = root.kind === 'delivered' ? root.externalId : '';
  const files = [{ name: 'report.html', mime: 'text/html', bytes: new TextEncoder().encode('<html></html>') }];
  const line = { message: message('Resolved', 'good', [text('Resolved')]), data: null, files };
  if (fault !== null) {
    server.fail(POST, fault, 2);
    await chat.post({ ...CHANNEL_ADDRESS, thread }, line, 'm2');
  }
  await vi.waitFor(async () =>
    expect(await chat.post({ ...CHANNEL_ADDRESS, thread }, line, 'm2')).toMatchObject({ kind: 'delivered' }),
  );
  expect(server.messages(thread)).toMatchObject([
    { content: '🟢 Resolved', embeds: [], files: [{ name: 'report.html' }] },
  ]);
  expect(server.violations).toEqual([]);
});
