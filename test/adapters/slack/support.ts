/**
 * A test fixture that runs the Slack adapter against the strict fake Slack server. Each test supplies the app's
 * behavior.
 */
import { createServer } from 'node:net';
import { createSlackChat } from '../../../src/adapters/slack/index.ts';
import type { ReceiveMode } from '../../../src/adapters/slack/connect.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import type { Inbound } from '../../../src/app/inbound/inbound.ts';
import { defineCommand, option, requiredArgument } from '../../../src/app/parser/command-definition.ts';
import type { ChatAdapter, ChatApi } from '../../../src/app/inbound/chat-api.ts';
import type { Message } from '../../../src/chat/message.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import type { Log, LogFields } from '../../../src/ports/system.ts';
import { startSlackServer, type SlackServer, type SlackServerOptions } from '../../support/slack/server.ts';

export const RECOVER = defineCommand({
  name: 'recover',
  summary: 'Plans a recovery.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'Which cluster.'),
    strategy: option({ kind: 'enum', values: ['one', 'two'] }, 'The strategy to use.'),
    reason: option({ kind: 'text', placeholder: '"text"' }, 'Why.'),
  },
  role: 'operate',
  examples: ['recover prod'],
  form: ['cluster', 'strategy', 'reason'],
  handle: () => Promise.resolve(),
});

export interface LoggedLine {
  readonly level: string;
  readonly message: string;
  readonly fields: LogFields;
}

export function createMemoryLog(lines: LoggedLine[] = []): Log {
  const logAt =
    (level: string) =>
    (message: string, fields: LogFields = {}) =>
      void lines.push({ level, message, fields });
  const log: Log = {
    debug: logAt('debug'),
    info: logAt('info'),
    warn: logAt('warn'),
    error: logAt('error'),
    child: () => log,
  };
  return log;
}

export interface SlackFixture {
  readonly server: SlackServer;
  readonly chat: ChatAdapter;
  readonly inbounds: Inbound[];
  readonly lines: LoggedLine[];
  /** The app's handler for inbound events. Tests replace it as needed. */
  onInbound: (inbound: Inbound) => Promise<void>;
}

export interface SlackFixtureOptions {
  readonly server?: SlackServerOptions;
  readonly mode?: 'socket' | 'http';
  readonly clusters?: readonly ClusterConfig[];
  readonly port?: number;
  readonly home?: Message;
  /** How far the host's clock is ahead of real time, in milliseconds. */
  readonly ahead?: number;
  readonly readinessMs?: number;
}

export const HOME: Message = { summary: 'prod: healthy', tone: 'good', blocks: [], actions: [] };

export async function startSlackFixture(
  cleanup: (() => Promise<void>)[],
  options: SlackFixtureOptions = {},
): Promise<SlackFixture> {
  const server = await startSlackServer(options.server ?? {});
  cleanup.push(() => server.close());
  server.addUser('U1', 'ada');
  server.addUser('U2', 'ben');
  server.addChannel('C1', 'ops', ['U1', 'U2']);
  const port = options.port ?? 0;
  const receive: ReceiveMode =
    options.mode === 'http'
      ? { kind: 'http', signingSecret: server.signingSecret, port }
      : { kind: 'socket', appToken: server.appToken };
  if (options.mode === 'http') server.use({ kind: 'http', url: `http://127.0.0.1:${port}/slack/events` });
  const lines: LoggedLine[] = [];
  const clock = createClock();
  const chat = createSlackChat({
    botToken: server.botToken,
    receive,
    clusters: options.clusters ?? [],
    clock: { ...clock, nowMs: () => clock.nowMs() + (options.ahead ?? 0) },
    timers: createTimers(),
    log: createMemoryLog(lines),
    apiUrl: server.apiUrl,
    readinessMs: options.readinessMs ?? 5_000,
  });
  cleanup.push(async () => {
    const stopped = chat.stop();
    // Slack leaves the connection open after a close request. Drop it, or the adapter would wait half a second after
    // each test.
    server.sockets.drop();
    await stopped;
  });
  const fixture: SlackFixture = { server, chat, inbounds: [], lines, onInbound: () => Promise.resolve() };
  await chat.start(createFakeApp(fixture, options.home ?? HOME));
  return fixture;
}

function createFakeApp(fixture: SlackFixture, home: Message): ChatApi {
  return {
    commands: [RECOVER],
    async handle(inbound) {
      fixture.inbounds.push(inbound);
      await fixture.onInbound(inbound);
      return { kind: 'handled', runs: [], background: false };
    },
    suggest: () => Promise.resolve([{ label: 'prod (Rack A)', value: 'prod' }]),
    loadForm: () => Promise.resolve(null),
    checkForm: () => ({}),
    home: () => Promise.resolve(home),
  };
}

export function headingMessage(summary: string, overrides: Partial<Message> = {}): Message {
  return { summary, tone: 'info', blocks: [{ kind: 'heading', text: summary }], actions: [], ...overrides };
}

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const address = server.address();
  await new Promise((resolve) => {
    server.close(resolve);
  });
  return typeof address === 'object' && address !== null ? address.port : 0;
}
