/** The connection: what happens while Slack is away, and that nothing of it ends the process. */
import { getEventListeners } from 'node:events';
import { createServer, type Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { createSlackChat, type SlackChatOptions } from '../../../src/adapters/slack/index.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import type { ChatApi } from '../../../src/app/inbound/chat-api.ts';
import type { Timers } from '../../../src/ports/system.ts';
import { startSlackServer, type SlackServer } from '../../support/slack/server.ts';
import { createMemoryLog, HOME, RECOVER, startTalk, type Logged } from './support.ts';

const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

const SURFACE: ChatApi = {
  commands: [RECOVER],
  handle: () => Promise.resolve({ kind: 'handled', runs: [], background: false }),
  suggest: () => Promise.resolve([]),
  home: () => Promise.resolve(HOME),
};

interface Other extends Partial<SlackChatOptions> {
  readonly lines?: Logged[];
}

/** One more chat for that server, not started yet. */
function chatFor(server: Pick<SlackServer, 'botToken' | 'appToken' | 'apiUrl'>, { lines = [], ...other }: Other = {}) {
  const chat = createSlackChat({
    botToken: server.botToken,
    receive: { kind: 'socket', appToken: server.appToken },
    clusters: [],
    clock: createClock(),
    timers: createTimers(),
    log: createMemoryLog(lines),
    apiUrl: server.apiUrl,
    ...other,
  });
  cleanup.push(() => chat.stop());
  return chat;
}

/** The real timers, whose pauses between two connections last as long as `lastMs` says; each is handed over with its signal. */
function pausing(lines: readonly Logged[], lastMs: (asked: number, signal: AbortSignal | undefined) => number): Timers {
  const timers = createTimers();
  let pauses = 0;
  return {
    sleep(ms, signal) {
      const isPause = lines.filter(({ message }) => message === 'Slack is not connected').length > pauses;
      if (isPause) pauses += 1;
      return timers.sleep(isPause ? lastMs(ms, signal) : ms, signal);
    },
  };
}

/** Takes connections and never answers. */
async function blackHole(): Promise<{ readonly port: number; readonly server: Server }> {
  const server = createServer();
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  cleanup.push(
    () =>
      new Promise((resolve) => {
        server.close(() => resolve());
      }),
  );
  const address = server.address();
  return { server, port: typeof address === 'object' && address !== null ? address.port : 0 };
}

test('with Slack out of reach, start answers within its limit and says why', async () => {
  const { server, port } = await blackHole();
  server.on('connection', (socket) => socket.destroy());
  const lines: Logged[] = [];
  const silent = { botToken: 'xoxb-test', appToken: 'xapp-test', apiUrl: `http://127.0.0.1:${port}/api/` };
  const chat = chatFor(silent, { lines, readinessMs: 300 });
  const started = await chat.start(SURFACE);
  expect(started).toMatchObject({ kind: 'not-yet', reason: expect.stringContaining('can’t be reached') });
  expect(chat.isUp()).toBe(false);
  await chat.stop();
  await chat.stop();
  expect(lines.some(({ message }) => message === 'Slack is not connected')).toBe(true);
});

test('a start that fails at first comes about by itself', { tags: 'long' }, async () => {
  const talk = await startTalk(cleanup, {});
  await talk.chat.stop();
  const lines: Logged[] = [];
  const chat = chatFor(talk.server, { lines, readinessMs: 5_000 });
  talk.server.fail('apps.connections.open', { kind: 'status', status: 500 });
  expect(await chat.start(SURFACE)).toMatchObject({ kind: 'ready' });
  expect(lines.filter(({ message }) => message === 'Slack is not connected')).toHaveLength(1);
  expect(chat.isUp()).toBe(true);
});

test('a token that is revoked while a socket falls leaves a log line, not an unhandled rejection', async () => {
  const unhandled: unknown[] = [];
  const note = (reason: unknown): void => void unhandled.push(reason);
  process.on('unhandledRejection', note);
  cleanup.push(() => Promise.resolve(void process.off('unhandledRejection', note)));
  const talk = await startTalk(cleanup, {});
  talk.server.fail('apps.connections.open', { kind: 'error', error: 'invalid_auth' }, 2);
  const failed = new Promise<void>((resolve) => {
    const seen = talk.lines.push.bind(talk.lines);
    talk.lines.push = (...lines: Logged[]) => {
      if (lines.some(({ message }) => message === 'Slack is not connected')) resolve();
      return seen(...lines);
    };
  });
  talk.server.sockets.drop();
  await failed;
  await talk.chat.stop();
  expect(unhandled).toEqual([]);
});

test('a port that is taken is named', async () => {
  const { port } = await blackHole();
  const talk = await startTalk(cleanup, {});
  const receive = { kind: 'http', signingSecret: talk.server.signingSecret, port } as const;
  const chat = chatFor(talk.server, { receive, readinessMs: 500 });
  expect(await chat.start(SURFACE)).toMatchObject({ kind: 'not-yet', reason: expect.stringContaining('SLACK_PORT') });
});

test('sockets that fall leave no listener behind, however often', async () => {
  const server = await startSlackServer();
  cleanup.push(() => server.close());
  /** At each pause between two connections. */
  const listeners: number[] = [];
  const lines: Logged[] = [];
  const timers = pausing(lines, (_, signal) => {
    listeners.push(getEventListeners(signal, 'abort').length);
    return 1;
  });
  const chat = chatFor(server, { lines, timers });
  await chat.start(SURFACE);
  for (let drop = 1; drop <= 4; drop += 1) {
    await server.sockets.connected(1);
    server.sockets.drop();
  }
  await server.sockets.connected(1);
  expect(listeners).toEqual([0, 0, 0, 0]);
});

test('a socket that Slack replaces hears until the next one is there', async () => {
  const { server, inbounds } = await startTalk(cleanup);
  for (const reason of ['warning', 'refresh_requested'] as const) {
    const before = server.sockets.total();
    server.sockets.recycle(reason);
    expect(await server.command('U1', 'C1', 'status prod').ack).toMatchObject({ kind: 'acked' });
    await server.until(() => server.sockets.total() === before + 1 && server.sockets.count() === 1);
    expect(await server.command('U1', 'C1', 'status prod').ack).toMatchObject({ kind: 'acked' });
  }
  await server.until(() => inbounds.length === 4);
});

test.each([
  ['link_disabled', 'Socket Mode is off'],
  ['too_many_websockets', 'as many sockets as Slack allows'],
] as const)(
  'a socket that ends at once (%s) is opened ever more rarely, and log and doctor name the reason',
  async (reason, words) => {
    const server = await startSlackServer();
    cleanup.push(() => server.close());
    server.sockets.refuse(reason);
    const pauses: number[] = [];
    const lines: Logged[] = [];
    let tell: () => void = () => undefined;
    const enough = new Promise<void>((resolve) => {
      tell = resolve;
    });
    const timers = pausing(lines, (ms) => {
      pauses.push(ms);
      if (pauses.length === 6) tell();
      return pauses.length < 6 ? 0 : ms;
    });
    const chat = chatFor(server, { lines, timers });
    await chat.start(SURFACE);
    await enough;
    expect(pauses).toEqual([250, 500, 1000, 2000, 4000, 8000]);
    expect(lines.at(-1)).toMatchObject({
      message: 'Slack is not connected',
      fields: { reason: expect.stringContaining(words) },
    });
    const checks = await chat.check();
    expect(checks.find(({ id }) => id === 'slack-socket')).toMatchObject({
      state: 'fail',
      next: expect.stringContaining(words),
    });
  },
);

test('another program with the same app is named in log and doctor: it takes every other command', async () => {
  const { server, chat, lines } = await startTalk(cleanup);
  expect((await chat.check()).find(({ id }) => id === 'slack-socket')?.state).toBe('ok');
  const second = chatFor(server, { lines });
  await second.start(SURFACE);
  expect(lines.filter(({ message }) => message.includes('each needs an app of its own'))).toHaveLength(1);
  expect((await second.check()).find(({ id }) => id === 'slack-socket')).toMatchObject({
    state: 'warn',
    next: expect.stringContaining('an app of its own'),
  });
});

test('an error out of the library costs the connection alone: another one is made', async () => {
  const { server, chat } = await startTalk(cleanup);
  const error = new TypeError('Cannot read properties of undefined');
  expect(chat.crashed?.(error)).toBe(false);
  error.stack = `${error.message}\n    at SocketModeClient.onWebSocketMessage (/x/node_modules/@slack/socket-mode/dist/src/SocketModeClient.js:1:1)`;
  expect(chat.crashed?.(error)).toBe(true);
  await server.until(() => server.sockets.total() === 2 && server.sockets.count() === 1);
  expect(await server.command('U1', 'C1', 'status prod').ack).toMatchObject({ kind: 'acked' });
});
