/**
 * A small, strict fake of Discord with one guild. It serves REST v10 and the gateway on one loopback port. This file
 * only wires the parts together. The clock is injectable, so tests do not have to wait for the 3 s and 15 min limits.
 */
import { listenOnLoopback, type Listen } from '../chat/chat-http.ts';
import { createAppRoutes } from './app-routes.ts';
import { CHANNEL_ROUTES } from './channel-routes.ts';
import { createControls } from './controls.ts';
import type { DiscordControls } from './controls.ts';
import { createGateway } from './gateway.ts';
import type { Gateway } from './gateway.ts';
import { INTERACTION_ROUTES } from './interaction-routes.ts';
import { LIMITS, PERMISSIONS } from './limits.ts';
import type { Permission } from './limits.ts';
import { createRest } from './rest.ts';
import { toApiChannel, toApiMember } from './shapes.ts';
import type { DiscordChannel, DiscordMessage, DiscordFault, MessageRef, Violation } from './types.ts';
import { APP_ID, BOT_ID, GUILD_ID, createWorld } from './world.ts';
import type { World } from './world.ts';

export interface DiscordServerOptions {
  readonly nowMs?: () => number;
  /** The name of the slash command. Defaults to `lxd`. */
  readonly commandName?: string;
  /**
   * Bit mask of the privileged intents enabled in the developer portal; none by default. Requesting any other closes
   * the socket with 4014.
   */
  readonly privilegedIntents?: number;
  /** Serves everything over TLS, as Discord does. */
  readonly tls?: { readonly key: string; readonly cert: string };
  /** Replaces the HTTP/1.1 listener. */
  readonly listen?: Listen;
}

export interface DiscordServer extends DiscordControls {
  /** The base URL for the client option `rest: {api, version: '10'}`. */
  readonly apiUrl: string;
  readonly token: string;
  readonly appId: string;
  readonly botId: string;
  readonly guildId: string;
  /** The server's state: messages, channels, interactions, commands and recorded calls. */
  readonly world: World;
  readonly gateway: Pick<
    Gateway,
    | 'connected'
    | 'count'
    | 'identifies'
    | 'resumes'
    | 'drop'
    | 'askReconnect'
    | 'invalidate'
    | 'closeWith'
    | 'ignoreHeartbeats'
  >;
  /** The recorded violations, plus any interaction that has had no initial response for more than 3 s. */
  readonly violations: readonly Violation[];
  /** Ids must be snowflakes, which consist of 15 to 20 digits. */
  addUser(id: string, name: string, roles?: readonly string[]): string;
  addRole(id: string, name: string): string;
  setRoles(user: string, roles: readonly string[]): void;
  /** Adds a text channel, unless `type` specifies another kind. */
  addChannel(id: string, name: string, type?: DiscordChannel['type']): string;
  /** Replaces the bot's permissions in the channel. The channel's threads inherit them. */
  permit(channel: string, permissions: readonly Permission[]): void;
  removeChannel(channel: string): void;
  /** Simulates a moderator locking or unlocking an active thread. */
  lockThread(thread: string, locked?: boolean): void;
  archiveThread(thread: string, state?: { readonly locked: boolean }): void;
  deleteMessage(ref: MessageRef): void;
  revokeToken(): void;
  /**
   * Injects a fault into the next `times` calls (default 1) of a route such as `POST /channels/:id/messages`, or of any
   * route with `*`. A count of 0 cancels the route's pending faults.
   */
  fail(route: string, fault: DiscordFault, times?: number): void;
  /** Sets how many times each interaction is dispatched. */
  deliverTimes(copies: number): void;
  allowMentions(...constructs: (string | RegExp)[]): void;
  message(ref: MessageRef): DiscordMessage | undefined;
  /**
   * Lists the undeleted messages of a channel or thread, oldest first. With `user`, other users' ephemeral messages are
   * omitted.
   */
  messages(channel: string, only?: { readonly user?: string }): readonly DiscordMessage[];
  /** Lists the threads of a channel. */
  threads(channel: string): readonly DiscordChannel[];
  until(predicate: () => boolean): Promise<void>;
  close(): Promise<void>;
}

const TOKEN = `${Buffer.from(APP_ID).toString('base64url')}.test.token-of-the-test-server`;
const ALL_PERMISSIONS = Object.keys(PERMISSIONS) as Permission[];

type Setup = Pick<
  DiscordServer,
  | 'addUser'
  | 'addRole'
  | 'setRoles'
  | 'addChannel'
  | 'permit'
  | 'removeChannel'
  | 'archiveThread'
  | 'deleteMessage'
  | 'allowMentions'
>;

function requireSnowflake(id: string): void {
  if (!/^\d{15,20}$/.test(id)) throw new Error(`${id} is not a snowflake`);
}

function createSetup(world: World): Setup {
  const change = (id: string, apply: (channel: DiscordChannel) => void, event: string): void => {
    const channel = world.channels.get(id);
    if (channel === undefined) throw new Error(`no channel ${id}`);
    apply(channel);
    world.dispatch(event, toApiChannel(world, channel));
    world.signal.changed();
  };
  return {
    addUser(id, name, roles = []) {
      requireSnowflake(id);
      world.users.set(id, { id, name, roles });
      return id;
    },
    addRole(id, name) {
      requireSnowflake(id);
      world.roles.set(id, { id, name });
      return id;
    },
    setRoles(user, roles) {
      const found = world.users.get(user);
      if (found === undefined) throw new Error(`no user ${user}`);
      found.roles = roles;
      world.dispatch('GUILD_MEMBER_UPDATE', { ...toApiMember(world, user), guild_id: GUILD_ID });
    },
    addChannel(id, name, type = 0) {
      requireSnowflake(id);
      const permissions = new Set(ALL_PERMISSIONS);
      const rest = { parent: null, members: new Set<string>(), archived: false, locked: false, archiveMinutes: 1440 };
      world.channels.set(id, { id, name, type, permissions, ...rest });
      world.dispatch('CHANNEL_CREATE', toApiChannel(world, world.channels.get(id) as DiscordChannel));
      return id;
    },
    permit(id, permissions) {
      const apply = (channel: DiscordChannel): void => {
        channel.permissions.clear();
        for (const permission of permissions) channel.permissions.add(permission);
      };
      change(id, apply, 'CHANNEL_UPDATE');
    },
    removeChannel(id) {
      change(id, () => world.channels.delete(id), 'CHANNEL_DELETE');
    },
    lockThread: (id, locked = true) => change(id, (thread) => Object.assign(thread, { locked }), 'THREAD_UPDATE'),
    archiveThread(id, state = { locked: false }) {
      change(id, (thread) => Object.assign(thread, { archived: true, locked: state.locked }), 'THREAD_UPDATE');
    },
    deleteMessage(ref) {
      const message = world.messages.find((one) => one.id === ref.id);
      if (message !== undefined) message.deleted = true;
      world.dispatch('MESSAGE_DELETE', { id: ref.id, channel_id: ref.channel, guild_id: GUILD_ID });
    },
    allowMentions: (...constructs) => void world.allowedMentions.push(...constructs),
  };
}

/** Lists the interactions for which Discord would show "the application did not respond". */
function listUnanswered(world: World): readonly Violation[] {
  return [...world.interactions.values()]
    .filter((one) => one.answered === null && world.nowMs() - one.createdAtMs > LIMITS.responseMs)
    .map((one) => ({ kind: 'late', where: one.id, detail: 'no first response within 3 s' }));
}

export async function startDiscordServer(options: DiscordServerOptions = {}): Promise<DiscordServer> {
  const world = createWorld(options.nowMs ?? Date.now);
  const gatewayUrl = (): string => listener.url('ws');
  const gateway = createGateway(world, {
    token: TOKEN,
    privilegedIntents: options.privilegedIntents ?? 0,
    url: gatewayUrl,
  });
  const routes = [...createAppRoutes(gatewayUrl), ...CHANNEL_ROUTES, ...INTERACTION_ROUTES];
  const rest = createRest(world, { token: TOKEN, routes });
  const listen = options.listen ?? listenOnLoopback;
  const listener = await listen((request, response) => rest.handle(request, response), options.tls);
  listener.server.on('upgrade', (request, socket, head) => gateway.upgrade(request, socket, head));
  let copies = 1;
  return {
    ...createSetup(world),
    ...createControls(world, { commandName: options.commandName ?? 'lxd', copies: () => copies }),
    apiUrl: `${listener.url('http')}/api`,
    token: TOKEN,
    appId: APP_ID,
    botId: BOT_ID,
    guildId: GUILD_ID,
    world,
    gateway,
    get violations() {
      return [...world.violations, ...listUnanswered(world)];
    },
    revokeToken: () => rest.revokeToken(),
    fail: (route, fault, times = 1) => rest.fail(route, fault, times),
    deliverTimes(count) {
      copies = count;
    },
    message: (ref) => world.messages.find((one) => one.id === ref.id && one.channel === ref.channel),
    messages: (channel, only = {}) =>
      world.messages.filter((one) => {
        if (one.channel !== channel || one.deleted) return false;
        return only.user === undefined || one.ephemeralTo === null || one.ephemeralTo === only.user;
      }),
    threads: (channel) => [...world.channels.values()].filter((one) => one.type === 11 && one.parent === channel),
    until: (predicate) => world.signal.until(predicate),
    async close() {
      await gateway.close();
      await listener.close();
    },
  };
}
