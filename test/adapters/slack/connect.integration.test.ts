/** Tests how the connection behaves while Slack is unavailable, and that no connection failure crashes the process. */
import { getEventListeners } from 'node:events';
import { createServer, type Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { createSlackChat, type SlackChatOptions } from '../../../src/adapters/slack/index.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import type { ChatApi } from '../../../src/app/inbound/chat-api.ts';
import type { Timers } from '../../../src/ports/system.ts';
import { startSlackServer, type SlackServer } from '../../support/slack/server.ts';
import { createMemoryLog, HOME, RECOVER, startSlackFixture, type LoggedLine } from './support.ts';

const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

const CHAT_API: ChatApi = {
  commands: [RECOVER],
  handle: () => Promise.resolve({ kind: 'handled', runs: [], background: false }),
  suggest: () => Promise.resolve([]),
  loadForm: () => Promise.resolve(null),
  checkForm: () => ({}),
  home: () => Promise.resolve(HOME),
};

interface AdapterOverrides extends Partial<SlackChatOptions> {
  readonly lines?: LoggedLine[];
}

/** Creates an additional Slack adapter for the server, without starting it. */
function createAdapter(
  server: Pick<SlackServer, 'botToken' | 'appToken' | 'apiUrl'>,
  { lines = [], ...overrides }: AdapterOverrides = {},
) {
  const chat = createSlackChat({
    botToken: server.botToken,
    receive: { kind: 'socket', appToken: server.appToken },
    clusters: [],
    clock: createClock(),
    timers: createTimers(),
    log: createMemoryLog(lines),
    apiUrl: server.apiUrl,
    ...overrides,
  });
  cleanup.push(() => chat.stop());
  return chat;
}

/**
 * Returns real timers, except that each reconnect delay lasts as long as the callback returns. The callback receives
 * the requested delay and its abort signal.
 */
function createBackoffTimers(
  lines: readonly LoggedLine[],
  getDelayMs: (requestedMs: number, signal: AbortSignal | undefined) => number,
): Timers {
  const timers = createTimers();
  let pauses = 0;
  return {
    sleep(ms, signal) {
      const isBackoff = lines.filter(({ message }) => message === 'Slack is not connected').length > pauses;
      if (isBackoff) pauses += 1;
      return timers.sleep(isBackoff ? getDelayMs(ms, signal) : ms, signal);
    },
  };
}

/** Starts a TCP server that accepts connections and never responds. */
async function startSilentServer(): Promise<{ readonly port: number; readonly server: Server }> {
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

test('returns from start within the readiness timeout and gives the reason when Slack is unreachable', async () => {
  const { server, port } = await startSilentServer();
  server.on('connection', (socket) => socket.destroy());
  const lines: LoggedLine[] = [];
  const silent = { botToken: 'xoxb-test', appToken: 'xapp-test', apiUrl: `http://127.0.0.1:${port}/api/` };
  const chat = createAdapter(silent, { lines, readinessMs: 300 });
  const started = await chat.start(CHAT_API);
  expect(started).toMatchObject({ kind: 'not-yet', reason: expect.stringContaining('Cannot reach Slack') });
  expect(chat.isUp()).toBe(false);
  await chat.stop();
  await chat.stop();
  expect(lines.some(({ message }) => message === 'Slack is not connected')).toBe(true);
});

test('retries automatically when the first connection attempt fails', async () => {
  const fixture = await startSlackFixture(cleanup, {});
  await fixture.chat.stop();
  const lines: LoggedLine[] = [];
  const chat = createAdapter(fixture.server, { lines, readinessMs: 5_000 });
  fixture.server.fail('apps.connections.open', { kind: 'status', status: 500 });
  expect(await chat.start(CHAT_API)).toMatchObject({ kind: 'ready' });
  expect(lines.filter(({ message }) => message === 'Slack is not connected')).toHaveLength(1);
  expect(chat.isUp()).toBe(true);
});

test('logs an error instead of causing an unhandled rejection when the token is rejected on reconnect', async () => {
  const unhandled: unknown[] = [];
  const onUnhandled = (reason: unknown): void => void unhandled.push(reason);
  process.on('unhandledRejection', onUnhandled);
  cleanup.push(() => Promise.resolve(void process.off('unhandledRejection', onUnhandled)));
  const fixture = await startSlackFixture(cleanup, {});
  fixture.server.fail('apps.connections.open', { kind: 'error', error: 'invalid_auth' }, 2);
  const failed = new Promise<void>((resolve) => {
    const originalPush = fixture.lines.push.bind(fixture.lines);
    fixture.lines.push = (...lines: LoggedLine[]) => {
      if (lines.some(({ message }) => message === 'Slack is not connected')) resolve();
      return originalPush(...lines);
    };
  });
  fixture.server.sockets.drop();
  await failed;
  await fixture.chat.stop();
  expect(unhandled).toEqual([]);
});

test('names the port setting when the HTTP port is already in use', async () => {
  const { port } = await startSilentServer();
  const fixture = await startSlackFixture(cleanup, {});
  const receive = { kind: 'http', signingSecret: fixture.server.signingSecret, port } as const;
  const chat = createAdapter(fixture.server, { receive, readinessMs: 500 });
  expect(await chat.start(CHAT_API)).toMatchObject({ kind: 'not-yet', reason: expect.stringContaining('SLACK_PORT') });
});

test('does not leak abort listeners across repeated reconnects', async () => {
  const server = await startSlackServer();
  cleanup.push(() => server.close());
  /** The number of abort listeners at the start of each reconnect delay. */
  const listeners: number[] = [];
  const lines: LoggedLine[] = [];
  const timers = createBackoffTimers(lines, (_, signal) => {
    listeners.push(getEventListeners(signal, 'abort').length);
    return 1;
  });
  const chat = createAdapter(server, { lines, timers });
  await chat.start(CHAT_API);
  for (let drop = 1; drop <= 4; drop += 1) {
    await server.sockets.connected(1);
    server.sockets.drop();
  }
  await server.sockets.connected(1);
  expect(listeners).toEqual([0, 0, 0, 0]);
});

test('keeps receiving on a socket that Slack is replacing until the new socket is open', async () => {
  const { server, inbounds } = await startSlackFixture(cleanup);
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
  ['link_disabled', 'Socket Mode is disabled'],
  ['too_many_websockets', 'limit on Socket Mode connections'],
] as const)(
  'backs off exponentially when Slack closes the socket immediately (%s), and reports the reason in the log and in doctor',
  async (reason, expectedText) => {
    const server = await startSlackServer();
    cleanup.push(() => server.close());
    server.sockets.refuse(reason);
    const pauses: number[] = [];
    const lines: LoggedLine[] = [];
    let resolveSixthDelay: () => void = () => undefined;
    const sixthDelay = new Promise<void>((resolve) => {
      resolveSixthDelay = resolve;
    });
    const timers = createBackoffTimers(lines, (ms) => {
      pauses.push(ms);
      if (pauses.length === 6) resolveSixthDelay();
      return pauses.length < 6 ? 0 : ms;
    });
    const chat = createAdapter(server, { lines, timers });
    await chat.start(CHAT_API);
    await sixthDelay;
    expect(pauses).toEqual([250, 500, 1000, 2000, 4000, 8000]);
    expect(lines.at(-1)).toMatchObject({
      message: 'Slack is not connected',
      fields: { reason: expect.stringContaining(expectedText) },
    });
    const checks = await chat.check();
    expect(checks.find(({ id }) => id === 'slack-socket')).toMatchObject({
      state: 'fail',
      next: expect.stringContaining(expectedText),
    });
  },
);

test('warns in the log and in doctor when another process uses the same app and would receive some of the commands', async () => {
  const { server, chat, lines } = await startSlackFixture(cleanup);
  expect((await chat.check()).find(({ id }) => id === 'slack-socket')?.state).toBe('ok');
  const second = createAdapter(server, { lines });
  await second.start(CHAT_API);
  expect(lines.filter(({ message }) => message.includes('use a separate app'))).toHaveLength(1);
  expect((await second.check()).find(({ id }) => id === 'slack-socket')).toMatchObject({
    state: 'warn',
    next: expect.stringContaining('its own app'),
  });
});

test('reconnects after an uncaught error from the Slack SDK', async () => {
  const { server, chat } = await startSlackFixture(cleanup);
  const error = new TypeError('Cannot read properties of undefined');
  expect(chat.crashed?.(error)).toBe(false);
  error.stack = `${error.message}\n    at SocketModeClient.onWebSocketMessage (/x/node_modules/@slack/socket-mode/dist/src/SocketModeClient.js:1:1)`;
  expect(chat.crashed?.(error)).toBe(true);
  await server.until(() => server.sockets.total() === 2 && server.sockets.count() === 1);
  expect(await server.command('U1', 'C1', 'status prod').ack).toMatchObject({ kind: 'acked' });
});
