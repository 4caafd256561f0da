/**
 * The Discord chat adapter. Wires the modules of this folder into a `ChatAdapter` and controls the startup and shutdown
 * order. Loaded only when a Discord token is configured.
 */
import { setMaxListeners } from 'node:events';
import { Events, Status, type Client } from 'discord.js';
import type { CommandShape, ChatAdapter, ChatApi } from '../../app/inbound/chat-api.ts';
import type { Action } from '../../chat/message.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import { createBoundedMap } from '../chat-common/bounded-map.ts';
import { createApi, type DiscordApi, type RestOptions } from './api.ts';
import { createChannelResolver } from './channel-resolver.ts';
import { createConnection } from './connect.ts';
import { createMessageSender } from './deliver.ts';
import { checkDiscord, type ConfiguredChannel } from './doctor.ts';
import { toDeliveryFailure } from './errors.ts';
import { createListener, type ListenerDeps, type Listener } from './listen.ts';
import { formatDuplicateCommandsHint } from './messages.ts';
import { fetchCurrentRoles, fetchDisplayName, fetchGuildId } from './people.ts';
import { buildRegistrationJson } from './registration.ts';
import { createReplies } from './replies.ts';
import {
  syncCommands,
  type SyncResult,
  deleteOwnCommands,
  fetchOwnCommands,
  type CommandScope,
} from './command-sync.ts';

export interface DiscordOptions {
  readonly token: string;
  /**
   * The only server in which commands are registered and accepted. If null, commands are accepted from every server
   * that has a configured channel.
   */
  readonly guildId: string | null;
  /** Read on every use, because the configuration can be reloaded. */
  readonly channels: readonly ConfiguredChannel[];
  /** Command definitions, used to register the commands and to check the registration. */
  readonly commands: readonly CommandShape[];
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  /** How long `start` waits for Discord, in ms. Defaults to 10 s. */
  readonly readyLimitMs?: number;
  readonly rest?: RestOptions;
}

const READY_TIMEOUT_MS = 10_000;

export function createDiscordChat(options: DiscordOptions): ChatAdapter {
  const { clock, timers, log, guildId } = options;
  const rest = options.rest ?? {};
  const api = createApi(options.token, rest);
  const replies = createReplies(clock, log);
  const actions = createBoundedMap<Action>(1000);
  const sender = createMessageSender({ api, replies, actions, log, commands: options.commands });
  const stopping = new AbortController();
  // Each command in progress adds an abort listener, so disable the listener limit.
  setMaxListeners(0, stopping.signal);
  const channelResolver = createChannelResolver({
    api,
    guildId,
    get channels() {
      return options.channels;
    },
  });
  const connection = createConnection({
    token: options.token,
    rest,
    clock,
    timers,
    log,
    readyLimitMs: options.readyLimitMs ?? READY_TIMEOUT_MS,
  });
  let listener: Listener | null = null;
  let currentClient: Client | null = null;

  return {
    platform: 'discord',
    ...sender,
    nameOf: ({ channel }, id) => fetchDisplayName(api, channel, id),
    groupsOf: async (id) => fetchCurrentRoles(api, await listGuildIds(api, options), id),
    async start(chatApi: ChatApi) {
      const deps: ListenerDeps = {
        chatApi,
        replies,
        actions,
        log,
        timers,
        stopping: stopping.signal,
        ...channelResolver,
      };
      // Each reconnect creates a new client. All of them share one listener, so that duplicates are still detected.
      const sharedListener = createListener(deps);
      listener = sharedListener;
      let registering: Promise<void> | null = null;
      const started = await connection.start((client) => {
        currentClient = client;
        channelResolver.attach(client);
        client.on(Events.InteractionCreate, (interaction) => sharedListener.receive(interaction));
        client.once(Events.ClientReady, () => {
          registering ??= registerAtStart(api, options);
        });
      });
      // oxlint-disable-next-line typescript/await-thenable -- the ClientReady listener assigns a promise
      if (started.kind === 'ready') await registering;
      return started;
    },
    async stop() {
      if (stopping.signal.aborted) return;
      stopping.abort();
      await connection.stop();
      await listener?.drain();
      // Closing the REST client only stops its cleanup timers. Posting does not need the gateway and keeps working
      // after shutdown.
      api.close();
    },
    crashed(error) {
      if (!isGatewayError(error)) return false;
      connection.reconnect();
      return true;
    },
    isUp: () => currentClient !== null && isConnected(currentClient),
    check: () =>
      checkDiscord({ api, guildId, channels: options.channels, commands: buildRegistrationJson(options.commands) }),
  };
}

/** Lists the servers from which commands are accepted. It needs no gateway, which may be down when a run starts. */
async function listGuildIds(api: DiscordApi, { guildId, channels }: DiscordOptions): Promise<readonly string[]> {
  if (guildId !== null) return [guildId];
  const distinct = new Set(channels.map(({ channel }) => channel));
  const found = await Promise.all([...distinct].map((channel) => fetchGuildId(api, channel)));
  return [...new Set(found)].filter((id) => id !== null);
}

/** Whether the gateway is connected. Checks the shards, because the client keeps reporting ready after a disconnect. */
function isConnected({ ws }: Client): boolean {
  return ws.shards.size > 0 && ws.shards.every(({ status }) => status === Status.Ready);
}

/**
 * Whether the error was thrown while discord.js processed a gateway packet, as opposed to a request made by Lockstep.
 */
function isGatewayError(error: unknown): boolean {
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  return /node_modules[\\/](?:discord\.js[\\/]src[\\/]client[\\/](?:actions|websocket)|@discordjs[\\/]ws)[\\/]/.test(
    stack,
  );
}

/** Registers the commands at startup. A failure is only logged, because previously registered commands keep working. */
async function registerAtStart(api: DiscordApi, { guildId, commands, log }: DiscordOptions): Promise<void> {
  try {
    const { synced, duplicatesHint } = await register(api, guildId, commands);
    if (synced.kind === 'changed') log.info('registered commands with Discord', { commands: synced.names.join(', ') });
    if (duplicatesHint !== null) log.warn('duplicate commands are registered with Discord', { next: duplicatesHint });
  } catch (error) {
    const { reason } = toDeliveryFailure(error, { what: 'post', channel: guildId ?? '-', thread: null });
    log.warn('failed to register commands with Discord', { reason });
  }
}

interface RegistrationResult {
  readonly synced: SyncResult;
  /** Instructions for removing duplicate commands, or null if there are none. */
  readonly duplicatesHint: string | null;
}

async function register(
  api: DiscordApi,
  guildId: CommandScope,
  commands: readonly CommandShape[],
): Promise<RegistrationResult> {
  const application = await api.application();
  const definitions = buildRegistrationJson(commands);
  const synced = await syncCommands(api, application.id, guildId, definitions);
  if (guildId === null) return { synced, duplicatesHint: null };
  const globalCommands = await fetchOwnCommands(api, application.id, null, definitions);
  const names = globalCommands.map(({ name }) => name);
  return { synced, duplicatesHint: names.length === 0 ? null : formatDuplicateCommandsHint(names, guildId, guildId) };
}

interface RegisterOptions {
  readonly token: string;
  readonly guildId: string | null;
  readonly commands: readonly CommandShape[];
  readonly rest?: RestOptions;
}

type ApiResult<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly reason: string };

/** Implements `lockstep register` without connecting to the gateway. Never rejects. */
export function registerCommands(options: RegisterOptions): Promise<ApiResult<RegistrationResult>> {
  return withApi(options, (api) => register(api, options.guildId, options.commands));
}

/**
 * Implements `lockstep register --clear`. Removes Lockstep's commands from one server, or its global commands if
 * `scope` is null, and returns their names. Never rejects.
 */
export function clearCommands(options: RegisterOptions, scope: CommandScope): Promise<ApiResult<readonly string[]>> {
  return withApi(options, async (api) => {
    const application = await api.application();
    return deleteOwnCommands(api, application.id, scope, buildRegistrationJson(options.commands));
  });
}

async function withApi<T>(options: RegisterOptions, request: (api: DiscordApi) => Promise<T>): Promise<ApiResult<T>> {
  const api = createApi(options.token, options.rest ?? {});
  try {
    return { ok: true, value: await request(api) };
  } catch (error) {
    const { reason } = toDeliveryFailure(error, { what: 'post', channel: options.guildId ?? '-', thread: null });
    return { ok: false, reason };
  } finally {
    api.close();
  }
}
