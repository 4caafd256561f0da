/**
 * A test fixture that runs the Discord adapter with the real discord.js against the strict fake Discord server. Each
 * test supplies the app's behavior.
 */
import { COMMANDS } from '../../../../commands/index.ts';
import { createDiscordChat, type DiscordOptions } from '../../../../src/adapters/discord/index.ts';
import { createClock } from '../../../../src/adapters/system/clock.ts';
import { createTimers } from '../../../../src/adapters/system/timers.ts';
import type { Inbound } from '../../../../src/app/inbound/inbound.ts';
import type { ChatAdapter, CommandShape, ChatApi } from '../../../../src/app/inbound/chat-api.ts';
import { message } from '../../../../src/chat/build.ts';
import { startDiscordServer, type DiscordServer, type DiscordServerOptions } from '../../../support/discord/server.ts';
import { createRecordingLog, type RecordedLogLine } from './fakes.ts';

export const ADA = '850000000000000001';
export const BEN = '850000000000000002';
export const OPS = '860000000000000001';
export const APPROVERS = '870000000000000001';

export interface DiscordFixture {
  readonly server: DiscordServer;
  readonly chat: ChatAdapter;
  readonly logs: readonly RecordedLogLine[];
  readonly inbound: readonly Inbound[];
  /** Resolves once the app has received at least `count` events. */
  readonly waitForInbound: (count: number) => Promise<void>;
}

export interface DiscordFixtureOptions {
  readonly handle?: (inbound: Inbound, chat: ChatAdapter) => Promise<void>;
  readonly suggest?: ChatApi['suggest'];
  readonly commands?: readonly CommandShape[];
  readonly discord?: Partial<DiscordOptions>;
  readonly start?: boolean;
  readonly server?: DiscordServerOptions;
}

const cleanups: (() => Promise<void>)[] = [];

export async function closeAll(): Promise<void> {
  for (const close of cleanups.splice(0).toReversed()) await close();
}

export async function startDiscordFixture(options: DiscordFixtureOptions = {}): Promise<DiscordFixture> {
  const server = await startDiscordServer(options.server);
  cleanups.push(() => server.close());
  server.addUser(ADA, 'ada', [APPROVERS]);
  server.addUser(BEN, 'ben');
  server.addRole(APPROVERS, 'approvers');
  server.addChannel(OPS, 'ops');
  const { log, logs } = createRecordingLog();
  const commands = options.commands ?? COMMANDS;
  const chat = createDiscordChat({
    token: server.token,
    guildId: server.guildId,
    channels: [{ cluster: 'prod', channel: OPS }],
    commands,
    clock: createClock(),
    timers: createTimers(),
    log,
    rest: { api: server.apiUrl, version: '10' },
    ...options.discord,
  });
  cleanups.push(() => chat.stop());
  const inbound: Inbound[] = [];
  const chatApi: ChatApi = {
    commands,
    async handle(event) {
      const isDuplicate = inbound.some(({ deliveryId }) => deliveryId === event.deliveryId);
      inbound.push(event);
      server.world.signal.changed();
      if (isDuplicate) return { kind: 'duplicate', runs: [], background: false };
      await options.handle?.(event, chat);
      return { kind: 'handled', runs: [], background: false };
    },
    suggest: options.suggest ?? (() => Promise.resolve([])),
    loadForm: () => Promise.resolve(null),
    checkForm: () => ({}),
    home: () => Promise.resolve(message('home', 'info', [])),
  };
  if (options.start !== false) {
    const started = await chat.start(chatApi);
    if (started.kind !== 'ready') throw new Error(started.reason);
  }
  return { server, chat, logs, inbound, waitForInbound: (count) => server.until(() => inbound.length >= count) };
}
