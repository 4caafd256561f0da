import { createServer } from 'node:net';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { message } from '../../../src/chat/build.ts';
import { closeServer, listenOnLoopback } from '../../support/ssh/listen.ts';
import { ADA, closeAll, OPS, startDiscordFixture } from './support/fixture.ts';

afterEach(closeAll);

const CHANNEL_ADDRESS = { platform: 'discord', channel: OPS, user: null, thread: null } as const;
const LINE = { message: message('Draining', 'info', []), data: null };

describe('stopping the Discord adapter', () => {
  test('passes acknowledged commands to the app and aborts their detached signal', async () => {
    const { server, chat, inbound } = await startDiscordFixture();
    await server.slash(ADA, OPS, 'status', { cluster: 'prod' }).response;
    await chat.stop();
    expect(inbound).toHaveLength(1);
    expect(inbound[0]?.detached.aborted).toBe(true);
  });

  test('accepts no new commands but still delivers outgoing messages', async () => {
    const { server, chat, inbound } = await startDiscordFixture();
    await chat.stop();
    await chat.stop();
    await server.until(() => server.gateway.count() === 0);
    server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    expect(await chat.post(CHANNEL_ADDRESS, LINE, 'm1')).toMatchObject({ kind: 'delivered' });
    expect(inbound).toEqual([]);
  });

  test('waits for the reply to a command that was in progress', async () => {
    let release: () => void = () => undefined;
    const wait = new Promise<void>((resolve) => {
      release = resolve;
    });
    const { server, chat, waitForInbound } = await startDiscordFixture({
      handle: async ({ address }, discord) => {
        await wait;
        await discord.post({ ...address, user: ADA }, LINE, 'm1');
      },
    });
    server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    await waitForInbound(1);
    const stopped = chat.stop();
    await server.until(() => server.gateway.count() === 0);
    release();
    await stopped;
    expect(server.messages(OPS, { user: ADA })).toMatchObject([{ content: expect.stringMatching(/Draining$/) }]);
  });

  test('stops without waiting when Discord is unreachable', async () => {
    const unreachable = createServer((socket) => socket.resetAndDestroy());
    const port = await listenOnLoopback(unreachable);
    onTestFinished(() => closeServer(unreachable));
    const { chat, server } = await startDiscordFixture({
      start: false,
      discord: { readyLimitMs: 50, rest: { api: `http://127.0.0.1:${port}/api` } },
    });
    expect(await chat.start({} as never)).toMatchObject({ kind: 'not-yet' });
    expect(await chat.post(CHANNEL_ADDRESS, LINE, 'm1')).toMatchObject({
      kind: 'retry',
      reason: expect.stringContaining('Cannot reach Discord') as string,
    });
    await chat.stop();
    expect(server.messages(OPS)).toEqual([]);
  });
});
