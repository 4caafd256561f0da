import { afterEach, describe, expect, test, vi } from 'vitest';
import { toDeliveryFailure } from '../../../src/adapters/discord/errors.ts';
import { ERROR_RULES } from '../../../src/adapters/discord/refusals.ts';
import { heading, message, text } from '../../../src/chat/build.ts';
import type { RenderedMessage } from '../../../src/ports/chat.ts';
import { DISCORD_CODES } from '../../support/discord/codes.ts';
import { ADA, BEN, closeAll, OPS, startLive } from './support/live.ts';
import { apiError } from './support/stand-ins.ts';
import { sampleOf } from '../../support/long.ts';

afterEach(closeAll);

const HERE = { platform: 'discord', channel: OPS, user: null, thread: null } as const;
const POST = 'POST /channels/:id/messages';
const CARD: RenderedMessage = {
  message: message('prod is in step', 'good', [heading('Status'), text('Nothing to do.')]),
  data: null,
};

describe('when Discord is in trouble', () => {
  test('a long rate limit is told instead of waited for', async () => {
    const { server, chat } = await startLive();
    server.fail(POST, { kind: 'rate-limited', retryAfterSeconds: 60 });
    expect(await chat.post(HERE, CARD, 'm1')).toMatchObject({
      kind: 'retry',
      reason: expect.stringContaining('rate limit') as string,
    });
    expect(server.messages(OPS)).toEqual([]);
  });

  test('an answer that was lost on the way leaves one message, not two', async () => {
    const { server, chat } = await startLive();
    server.fail(POST, { kind: 'lost-answer' });
    const first = await chat.post(HERE, CARD, 'm1');
    const second = first.kind === 'delivered' ? first : await chat.post(HERE, CARD, 'm1');
    expect(second).toMatchObject({ kind: 'delivered' });
    expect(server.messages(OPS)).toHaveLength(1);
  });

  test('an outage is tried again later', async () => {
    const { server, chat } = await startLive();
    server.fail(POST, { kind: 'status', status: 503 }, 5);
    expect(await chat.post(HERE, CARD, 'm1')).toMatchObject({ kind: 'retry' });
  });

  test('a channel where the bot may not write waits for a permission, and the doctor names which', async () => {
    const { server, chat } = await startLive();
    server.permit(OPS, ['viewChannel', 'readMessageHistory']);
    expect(await chat.post(HERE, CARD, 'm1')).toMatchObject({
      kind: 'blocked',
      reason: expect.stringContaining('Send Messages') as string,
    });
    const channel = (await chat.check()).find(({ id }) => id === 'discord-channel');
    expect(channel).toMatchObject({ state: 'fail', next: expect.stringContaining('Send Messages') as string });
  });

  test('a channel that was removed is gone, and says where its id stands', async () => {
    const { server, chat } = await startLive();
    server.removeChannel(OPS);
    expect(await chat.post(HERE, CARD, 'm1')).toMatchObject({
      kind: 'gone',
      reason: expect.stringContaining('clusters.yaml') as string,
    });
  });

  test('a card that was deleted is gone at its next edit', async () => {
    const { server, chat } = await startLive();
    const posted = await chat.post(HERE, CARD, 'm1');
    const id = posted.kind === 'delivered' ? posted.externalId : '';
    server.deleteMessage({ channel: OPS, id });
    expect(await chat.edit(HERE, id, CARD)).toMatchObject({
      kind: 'gone',
      reason: expect.stringContaining('deleted') as string,
    });
  });

  test('a token that is revoked meanwhile is told in words and tried later', async () => {
    const { server, chat } = await startLive();
    server.revokeToken();
    expect(await chat.post(HERE, CARD, 'm1')).toMatchObject({
      kind: 'retry',
      reason: expect.stringContaining('DISCORD_BOT_TOKEN') as string,
    });
  });

  test('one 401 is not the end: the next request brings its token again', async () => {
    const { server, chat } = await startLive();
    server.fail(POST, { kind: 'error', status: 401, code: 0, message: '401: Unauthorized' });
    expect(await chat.post(HERE, CARD, 'm1')).toMatchObject({
      kind: 'retry',
      reason: expect.stringContaining('token'),
    });
    expect(await chat.post(HERE, CARD, 'm1')).toMatchObject({ kind: 'delivered' });
  });

  test('an answer that was lost on the way is brought up to date: Discord returns what stood there', async () => {
    const { server, chat } = await startLive();
    const waiting = { ...CARD, message: message('prod waits for approval', 'warning', []) };
    server.fail(POST, { kind: 'lost-answer' });
    expect(await chat.post(HERE, waiting, 'm1')).toMatchObject({ kind: 'retry' });
    expect(await chat.post(HERE, CARD, 'm1')).toMatchObject({ kind: 'delivered' });
    expect(server.messages(OPS).map(({ content }) => content)).toEqual(['🟢 prod is in step']);
  });

  test('where the bot may not write, a command is answered all the same, with the reason', async () => {
    const { server, handed } = await startLive({
      handle: async ({ address }, discord) => void (await discord.post(address, CARD, 'm1')),
    });
    server.permit(OPS, ['viewChannel']);
    server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    await handed(1);
    const seen = (user: string): string => JSON.stringify(server.messages(OPS, { user }));
    await server.until(() => seen(BEN).includes('prod is in step'));
    expect(seen(ADA)).toContain('Send Messages');
    expect(seen(BEN)).not.toContain('Send Messages');
    expect(server.violations).toEqual([]);
  });

  test('whatever Discord refuses in a channel, whoever asked there is told, with the reason', {
    tags: 'sampled',
  }, async () => {
    const outcomes: string[] = [];
    const { server, handed } = await startLive({
      handle: async ({ address, deliveryId }, discord) => {
        const { kind } = await discord.post(address, CARD, deliveryId);
        outcomes.push(kind);
        server.world.signal.changed();
      },
    });
    const codes = [...sampleOf(DISCORD_CODES), 999_999];
    for (const [at, code] of codes.entries()) {
      const failure = toDeliveryFailure(apiError(400, code), { what: 'post', channel: OPS, thread: null });
      const passes = ERROR_RULES.get(code)?.kind === 'retry';
      server.fail(POST, { kind: 'error', status: 400, code, message: 'As Discord says' }, 3);
      const before = server.world.messages.length;
      server.slash(ADA, OPS, 'status', { cluster: 'prod' });
      await handed(at + 1);
      await server.until(() => outcomes.length === at + 1);
      server.fail(POST, { kind: 'error', status: 400, code, message: '' }, 0);
      expect(outcomes[at], String(code)).toBe(passes ? 'retry' : 'delivered');
      const told = JSON.stringify(server.world.messages.slice(before).map(({ content, embeds }) => [content, embeds]));
      if (!passes) expect(told, String(code)).toContain('prod is in step');
      if (!passes) expect(told, String(code)).toContain(failure.reason.slice(0, 15));
    }
  });

  test('without Attach Files the words arrive, and say what is missing and why', async () => {
    const { server, chat } = await startLive();
    server.permit(OPS, ['viewChannel', 'sendMessages', 'embedLinks', 'readMessageHistory']);
    const file = { name: 'timeline.md', mime: 'text/markdown', bytes: new TextEncoder().encode('# prod') };
    expect(await chat.post(HERE, { ...CARD, files: [file] }, 'm1')).toMatchObject({ kind: 'delivered' });
    expect(JSON.stringify(server.messages(OPS))).toMatch(/Left out: timeline.*Attach Files/);
  });

  test('an upload has time by its size', async () => {
    const { server, chat } = await startLive();
    const limits = vi.spyOn(AbortSignal, 'timeout');
    try {
      const file = { name: 'timeline.png', mime: 'image/png', bytes: new Uint8Array(4_000_000) };
      expect(await chat.post(HERE, { ...CARD, files: [file] }, 'm1')).toMatchObject({ kind: 'delivered' });
      expect(Math.max(...limits.mock.calls.map(([ms]) => ms))).toBeGreaterThan(60_000);
      expect(server.messages(OPS)[0]?.files).toHaveLength(1);
    } finally {
      limits.mockRestore();
    }
  });

  test('a root that a moderator deletes before its thread begins leaves the plan in the channel, with its button', async () => {
    const { server, chat } = await startLive();
    const root = await chat.post(HERE, CARD, 'm1');
    const thread = root.kind === 'delivered' ? root.externalId : '';
    server.deleteMessage({ channel: OPS, id: thread });
    const actions = [{ label: 'Approve', style: 'primary', token: 'T', confirm: null } as const];
    const plan = { ...CARD, message: { ...message('A recovery waits', 'warning', []), actions } };
    expect(await chat.post({ ...HERE, thread }, plan, 'm2')).toMatchObject({ kind: 'delivered' });
    expect(JSON.stringify(server.messages(OPS))).toContain('Approve');
  });

  test('where threads may not be made the explanation goes under the card in the channel', async () => {
    const { server, chat } = await startLive();
    const root = await chat.post(HERE, CARD, 'm1');
    server.permit(OPS, ['viewChannel', 'sendMessages', 'embedLinks', 'attachFiles', 'readMessageHistory']);
    const thread = root.kind === 'delivered' ? root.externalId : '';
    expect(await chat.post({ ...HERE, thread }, CARD, 'm2')).toMatchObject({ kind: 'delivered' });
    expect(server.messages(OPS)).toHaveLength(2);
  });
});

describe('in a crowd', () => {
  test('a refusal of a click is seen by that person alone, and the card stays as it is', async () => {
    const { server, chat, handed } = await startLive({
      handle: async ({ address, person }, discord) =>
        void (await discord.post(
          { ...address, user: person.id },
          { ...CARD, message: message('Not approving', 'warning', []) },
          'r1',
        )),
    });
    const actions = [{ label: 'Approve', style: 'primary', token: 'T', confirm: null } as const];
    const posted = await chat.post(HERE, { ...CARD, message: { ...CARD.message, actions } }, 'm1');
    const id = posted.kind === 'delivered' ? posted.externalId : '';
    server.click(BEN, { channel: OPS, id }, 'Approve');
    await handed(1);
    await server.until(() =>
      server.messages(OPS, { user: BEN }).some(({ content }) => content.endsWith('Not approving')),
    );
    expect(server.messages(OPS, { user: ADA }).map((each) => each.content)).toEqual(['🟢 prod is in step']);
    expect(server.violations).toEqual([]);
  });

  test('fifty commands at once, each delivered twice over a socket that drops, are each answered once', {
    tags: 'long',
  }, async () => {
    const { server, inbound, handed } = await startLive({
      handle: async ({ address, deliveryId }, discord) =>
        void (await discord.post({ ...address, user: ADA }, CARD, deliveryId)),
    });
    server.deliverTimes(2);
    for (let at = 0; at < 50; at += 1) {
      if (at === 25) server.gateway.drop();
      server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    }
    await handed(50);
    await server.until(
      () =>
        server.messages(OPS, { user: ADA }).filter(({ content }) => content.endsWith('prod is in step')).length === 50,
    );
    expect(new Set(inbound.map(({ deliveryId }) => deliveryId)).size).toBe(50);
    expect(inbound).toHaveLength(50);
    expect(server.violations).toEqual([]);
  });
});
