/**
 * The Discord REST routes that Lockstep calls with the bot token. This module has its own REST client, so posting works
 * whether or not the gateway is connected. Webhook routes go through the discord.js interaction methods instead,
 * because a 401 on such a route would clear this client's token.
 */
import {
  REST,
  Routes,
  type APIApplication,
  type APIApplicationCommand,
  type APIChannel,
  type APIGuild,
  type APIGuildMember,
  type APIMessage,
  type APIRole,
  type APIUser,
  type RawFile,
  type RESTOptions,
  type RESTPatchAPIChannelMessageJSONBody,
  type RESTPostAPIChannelMessageJSONBody,
} from 'discord.js';
import { MAX_UPLOAD_TIMEOUT_MS, computeUploadTimeoutMs } from '../../chat/upload.ts';
import type { FileAttachment } from '../../ports/chat.ts';
import { fetchResponse, type HttpRequest } from '../http/client.ts';
import { THREAD_LIMITS } from './limits.ts';
import type { CommandJson } from './registration.ts';

export interface RestOptions {
  /** Base URL of the API. Defaults to Discord's. */
  readonly api?: string;
  readonly version?: '10';
}

/** Discord REST client. Methods reject with discord.js errors, which `errors.ts` classifies. */
export interface DiscordApi {
  createMessage(
    channel: string,
    body: RESTPostAPIChannelMessageJSONBody,
    files: readonly FileAttachment[],
  ): Promise<APIMessage>;
  editMessage(
    channel: string,
    id: string,
    body: RESTPatchAPIChannelMessageJSONBody,
    files: readonly FileAttachment[],
  ): Promise<APIMessage>;
  deleteMessage(channel: string, id: string): Promise<unknown>;
  getMessage(channel: string, id: string): Promise<APIMessage>;
  /** Starts a thread on a message. The thread gets the same ID as that message. */
  startThread(channel: string, message: string, name: string): Promise<void>;
  unarchive(thread: string): Promise<void>;
  getChannel(id: string): Promise<APIChannel>;
  /** Returns the direct message channel with the user, creating it on first use. */
  openDirect(user: string): Promise<APIChannel>;
  me(): Promise<APIUser>;
  application(): Promise<APIApplication>;
  guild(id: string): Promise<APIGuild>;
  member(guild: string, user: string): Promise<APIGuildMember>;
  roles(guild: string): Promise<readonly APIRole[]>;
  /** Lists the commands registered in one server, or the global commands if `guild` is null. */
  commands(application: string, guild: string | null): Promise<readonly APIApplicationCommand[]>;
  /** Creates the command, or replaces the one with the same name and type. Other commands are not affected. */
  putCommand(application: string, guild: string | null, command: CommandJson): Promise<void>;
  deleteCommand(application: string, guild: string | null, command: string): Promise<void>;
  close(): void;
}

/** Longest rate limit delay that the client waits out. A longer delay is reported to the caller as an error. */
const MAX_RATE_LIMIT_WAIT_MS = 5_000;
const TIMEOUT_MS = 10_000;

/**
 * Builds REST client options that use Lockstep's HTTP client. By default, discord.js shares a process-wide connection
 * pool with the Slack SDK, which uses a different version of the same HTTP library. If Slack is loaded first, every
 * upload through that pool fails with "action is not a function".
 */
export function buildRestOptions(
  options: RestOptions,
): Pick<RESTOptions, 'version' | 'makeRequest'> & { api?: string } {
  return {
    ...(options.api === undefined ? {} : { api: options.api }),
    version: options.version ?? '10',
    makeRequest: fetchUnwrapped,
  };
}

/**
 * Sends the request and unwraps the generic "fetch failed" error, because discord.js and `errors.ts` expect the
 * underlying network error code.
 */
async function fetchUnwrapped(url: string, request: HttpRequest): ReturnType<typeof fetchResponse> {
  try {
    return await fetchResponse(url, request);
  } catch (error) {
    throw error instanceof TypeError && error.cause instanceof Error ? error.cause : error;
  }
}

export function createApi(token: string, options: RestOptions): DiscordApi {
  const createClient = (timeout: number): REST =>
    new REST({
      ...buildRestOptions(options),
      timeout,
      retries: 1,
      rejectOnRateLimit: ({ timeToReset, retryAfter }) => Math.max(timeToReset, retryAfter) > MAX_RATE_LIMIT_WAIT_MS,
    });
  const client = createClient(TIMEOUT_MS);
  /**
   * Separate client for uploads, because the discord.js timeout covers the whole request, including the file data. Each
   * upload also has its own size-based timeout.
   */
  const uploader = createClient(MAX_UPLOAD_TIMEOUT_MS);
  /** Sets the bot token before every request, because discord.js clears it on any 401, even a transient one. */
  const rest = (): REST => client.setToken(token);
  const selectClient = (files: readonly FileAttachment[]): REST =>
    files.length === 0 ? rest() : uploader.setToken(token);
  const commandsRoute = (application: string, guild: string | null): `/${string}` =>
    guild === null ? Routes.applicationCommands(application) : Routes.applicationGuildCommands(application, guild);
  /* oxlint-disable typescript/no-unsafe-type-assertion -- discord.js declares the response types of these routes */
  return {
    createMessage: async (channel, body, files) =>
      requireMessage(
        await selectClient(files).post(Routes.channelMessages(channel), { body, ...buildUploadOptions(files) }),
      ),
    editMessage: async (channel, id, body, files) =>
      requireMessage(
        await selectClient(files).patch(Routes.channelMessage(channel, id), { body, ...buildUploadOptions(files) }),
      ),
    deleteMessage: (channel, id) => rest().delete(Routes.channelMessage(channel, id)),
    getMessage: async (channel, id) => (await rest().get(Routes.channelMessage(channel, id))) as APIMessage,
    async startThread(channel, message, name) {
      await rest().post(Routes.threads(channel, message), {
        body: { name, auto_archive_duration: THREAD_LIMITS.archiveMinutes },
      });
    },
    async unarchive(thread) {
      await rest().patch(Routes.channel(thread), { body: { archived: false } });
    },
    openDirect: async (user) =>
      (await rest().post(Routes.userChannels(), { body: { recipient_id: user } })) as APIChannel,
    getChannel: async (id) => (await rest().get(Routes.channel(id))) as APIChannel,
    me: async () => (await rest().get(Routes.user())) as APIUser,
    application: async () => (await rest().get(Routes.currentApplication())) as APIApplication,
    guild: async (id) => (await rest().get(Routes.guild(id))) as APIGuild,
    member: async (guild, user) => (await rest().get(Routes.guildMember(guild, user))) as APIGuildMember,
    roles: async (guild) => (await rest().get(Routes.guildRoles(guild))) as readonly APIRole[],
    commands: async (application, guild) =>
      (await rest().get(commandsRoute(application, guild))) as APIApplicationCommand[],
    async putCommand(application, guild, command) {
      await rest().post(commandsRoute(application, guild), { body: command });
    },
    async deleteCommand(application, guild, command) {
      await rest().delete(`${commandsRoute(application, guild)}/${command}`);
    },
    close() {
      for (const restClient of [client, uploader]) {
        restClient.clearHashSweeper();
        restClient.clearHandlerSweeper();
      }
    },
  };
  /* oxlint-enable typescript/no-unsafe-type-assertion */
}

/** Checks that the response is a Discord message. A proxy can return its own page with status 200. */
function requireMessage(response: unknown): APIMessage {
  if (typeof response === 'object' && response !== null && 'id' in response && typeof response.id === 'string') {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the message routes respond with an APIMessage
    return response as APIMessage;
  }
  throw new Error('the response did not come from Discord; a proxy may have intercepted the request');
}

function buildUploadOptions(files: readonly FileAttachment[]): {
  readonly files: RawFile[];
  readonly signal?: AbortSignal;
} {
  if (files.length === 0) return { files: [] };
  return {
    files: files.map(({ name, mime, bytes }) => ({ name, contentType: mime, data: Buffer.from(bytes) })),
    signal: AbortSignal.timeout(computeUploadTimeoutMs(files)),
  };
}
