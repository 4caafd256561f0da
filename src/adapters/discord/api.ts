/**
 * The bot-token routes that Lockstep uses, each by name. Owns its own REST client: posting works before the gateway is up, while it is
 * down, and after it was closed. Webhook routes are never called here: a 401 on one would wipe the token, so those go through the
 * library's interaction methods.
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
import { UPLOAD_MOST_MS, uploadLimitMs } from '../../chat/upload.ts';
import type { FilePart } from '../../ports/chat.ts';
import { THREAD } from './limits.ts';
import type { CommandJson } from './registration.ts';

export interface RestOptions {
  /** Base URL; Discord's own when left out. */
  readonly api?: string;
  readonly version?: '10';
}

/** Rejects with the library's errors; `errors.ts` reads them. */
export interface Api {
  createMessage(
    channel: string,
    body: RESTPostAPIChannelMessageJSONBody,
    files: readonly FilePart[],
  ): Promise<APIMessage>;
  editMessage(
    channel: string,
    id: string,
    body: RESTPatchAPIChannelMessageJSONBody,
    files: readonly FilePart[],
  ): Promise<APIMessage>;
  getMessage(channel: string, id: string): Promise<APIMessage>;
  /** The thread's id is that of its first message. */
  startThread(channel: string, message: string, name: string): Promise<void>;
  unarchive(thread: string): Promise<void>;
  getChannel(id: string): Promise<APIChannel>;
  /** The conversation with that person; made when it is first needed. */
  openDirect(user: string): Promise<APIChannel>;
  me(): Promise<APIUser>;
  application(): Promise<APIApplication>;
  guild(id: string): Promise<APIGuild>;
  member(guild: string, user: string): Promise<APIGuildMember>;
  roles(guild: string): Promise<readonly APIRole[]>;
  /** Those of one server, or with null those for all servers. */
  commands(application: string, guild: string | null): Promise<readonly APIApplicationCommand[]>;
  /** One that has the same name and type is replaced; the others stay. */
  putCommand(application: string, guild: string | null, command: CommandJson): Promise<void>;
  deleteCommand(application: string, guild: string | null, command: string): Promise<void>;
  close(): void;
}

/** A wait above this is told to whoever asked instead of waited for. */
const LONGEST_WAIT_MS = 5_000;
const TIMEOUT_MS = 10_000;

/**
 * By Node's own fetch: the library's client shares one connection pool of the process with Slack's, whose version differs. When
 * Slack was loaded first, every message with a file failed with "action is not a function".
 */
export function restOptions(options: RestOptions): Pick<RESTOptions, 'version' | 'makeRequest'> & { api?: string } {
  return {
    ...(options.api === undefined ? {} : { api: options.api }),
    version: options.version ?? '10',
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the same interface, declared by two versions of one library
    makeRequest: request as unknown as RESTOptions['makeRequest'],
  };
}

/** A lost connection is told by its own code, as the library and `errors.ts` expect it, and not as "fetch failed". */
async function request(url: string, init: RequestInit): Promise<Response> {
  try {
    return await fetch(url, init);
  } catch (error) {
    throw error instanceof TypeError && error.cause instanceof Error ? error.cause : error;
  }
}

export function createApi(token: string, options: RestOptions): Api {
  const clientWithin = (timeout: number): REST =>
    new REST({
      ...restOptions(options),
      timeout,
      retries: 1,
      rejectOnRateLimit: ({ timeToReset, retryAfter }) => Math.max(timeToReset, retryAfter) > LONGEST_WAIT_MS,
    });
  const client = clientWithin(TIMEOUT_MS);
  /** The library's limit is for a whole request, the bytes of its files included; each upload has its own besides. */
  const uploader = clientWithin(UPLOAD_MOST_MS);
  /** The library forgets its token at each 401, also at one that passes: every request brings it along. */
  const rest = (): REST => client.setToken(token);
  const sender = (files: readonly FilePart[]): REST => (files.length === 0 ? rest() : uploader.setToken(token));
  const commandsRoute = (application: string, guild: string | null): `/${string}` =>
    guild === null ? Routes.applicationCommands(application) : Routes.applicationGuildCommands(application, guild);
  /* oxlint-disable typescript/no-unsafe-type-assertion -- the library's types of what these routes answer */
  return {
    createMessage: async (channel, body, files) =>
      messageIn(await sender(files).post(Routes.channelMessages(channel), { body, ...attached(files) })),
    editMessage: async (channel, id, body, files) =>
      messageIn(await sender(files).patch(Routes.channelMessage(channel, id), { body, ...attached(files) })),
    getMessage: async (channel, id) => (await rest().get(Routes.channelMessage(channel, id))) as APIMessage,
    async startThread(channel, message, name) {
      await rest().post(Routes.threads(channel, message), {
        body: { name, auto_archive_duration: THREAD.archiveMinutes },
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
      for (const each of [client, uploader]) {
        each.clearHashSweeper();
        each.clearHandlerSweeper();
      }
    },
  };
  /* oxlint-enable typescript/no-unsafe-type-assertion */
}

/** A page of something in between comes with status 200, too. */
function messageIn(answer: unknown): APIMessage {
  if (typeof answer === 'object' && answer !== null && 'id' in answer && typeof answer.id === 'string') {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the library's type of what these routes answer
    return answer as APIMessage;
  }
  throw new Error('what answered is not Discord, a proxy perhaps');
}

function attached(files: readonly FilePart[]): { readonly files: RawFile[]; readonly signal?: AbortSignal } {
  if (files.length === 0) return { files: [] };
  return {
    files: files.map(({ name, mime, bytes }) => ({ name, contentType: mime, data: Buffer.from(bytes) })),
    signal: AbortSignal.timeout(uploadLimitMs(files)),
  };
}
