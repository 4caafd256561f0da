/**
 * A small, strict fake of Slack. It serves the Web API and Socket Mode on one loopback port, and can send signed HTTP
 * deliveries. This file only wires the parts together. The clock is injectable, so tests do not have to wait for the 3
 * s, 30 min and per-second limits.
 */
import { listenOnLoopback, type Listen } from '../chat/chat-http.ts';
import { createControls } from './controls.ts';
import type { SlackControls } from './controls.ts';
import { createHttpDelivery } from './http-delivery.ts';
import type { HttpDelivery } from './http-delivery.ts';
import { createSocketMode } from './socket-mode.ts';
import type { SocketMode } from './socket-mode.ts';
import type { Delivery, SlackFault, MessageRef, SlackMessage, Transport, Violation } from './types.ts';
import { createWebApi } from './web-api.ts';
import { BOT, createWorld, findMessage } from './world.ts';
import type { World } from './world.ts';

const ALL_SCOPES = [
  'commands',
  'chat:write',
  'app_mentions:read',
  'usergroups:read',
  'files:write',
  'users:read',
  'channels:read',
  'groups:read',
  'im:write',
] as const;

export interface SlackServerOptions {
  readonly nowMs?: () => number;
  readonly scopes?: readonly string[];
  readonly transport?: Transport;
  /** The name of the slash command. Defaults to `/lxd`. */
  readonly commandName?: string;
  /**
   * `record` (the default) records posts and edits above the rate limit as violations. `enforce` also responds with
   * 429.
   */
  readonly rates?: 'record' | 'enforce';
  /** Serves everything over TLS, as Slack does. */
  readonly tls?: { readonly key: string; readonly cert: string };
  /** Replaces the HTTP/1.1 listener. */
  readonly listen?: Listen;
}

export interface SlackServer extends SlackControls {
  /** The base URL for `clientOptions.slackApiUrl`. */
  readonly apiUrl: string;
  readonly botToken: string;
  readonly appToken: string;
  readonly signingSecret: string;
  readonly botUser: string;
  /** The server's state: messages, channels, views, files and recorded calls. */
  readonly world: World;
  readonly sockets: Pick<SocketMode, 'connected' | 'count' | 'total' | 'drop' | 'recycle' | 'refuse'>;
  /** The recorded violations, plus any delivery that has been unacknowledged for more than 3 s. */
  readonly violations: readonly Violation[];
  /** Set `team` to add a Slack Connect user from another workspace. */
  addUser(id: string, name: string, team?: string): string;
  /** Adds a channel. The bot is a member unless `bot` is false. */
  addChannel(id: string, name: string, members: readonly string[], at?: { readonly bot: boolean }): string;
  addGroup(id: string, handle: string, users: readonly string[]): string;
  archive(channel: string): void;
  removeBot(channel: string): void;
  /** Adds the bot to the channel, like `/invite @lockstep`. */
  invite(channel: string): void;
  deleteMessage(ref: MessageRef): void;
  /** Simulates an admin locking or unlocking the message's thread. */
  lockThread(ref: MessageRef, locked?: boolean): void;
  revokeToken(): void;
  /** Selects the transport for subsequent deliveries. */
  use(transport: Transport): void;
  /**
   * Injects a fault into the next `times` calls (default 1) of a Web API method, `upload`, `response_url`, or any of
   * them with `*`. A count of 0 cancels the method's pending faults.
   */
  fail(method: string, fault: SlackFault, times?: number): void;
  /** Sets how many times each delivery is sent. The copies are spread over the open sockets. */
  deliverTimes(copies: number): void;
  /** Changes how subsequent requests are signed, to test that a wrong secret or an old timestamp is rejected. */
  sign(change: { readonly secret?: string; readonly skewSeconds?: number }): void;
  allowMentions(...constructs: (string | RegExp)[]): void;
  forbidLinks(...constructs: (string | RegExp)[]): void;
  message(ref: MessageRef): SlackMessage | undefined;
  /**
   * Lists the undeleted messages of a channel or thread, oldest first. With `user`, other users' ephemeral messages are
   * omitted.
   */
  messages(
    channel: string,
    only?: { readonly thread?: string | null; readonly user?: string },
  ): readonly SlackMessage[];
  /** Resolves as soon as the predicate is true. It is evaluated after every state change. */
  until(predicate: () => boolean): Promise<void>;
  close(): Promise<void>;
}

function listMessages(
  world: World,
  channel: string,
  only: { readonly thread?: string | null; readonly user?: string },
) {
  return world.messages.filter((message) => {
    if (message.channel !== channel || message.deleted) return false;
    if (only.thread !== undefined && message.thread !== only.thread) return false;
    return only.user === undefined || message.ephemeralTo === null || message.ephemeralTo === only.user;
  });
}

type Setup = Pick<
  SlackServer,
  | 'addUser'
  | 'addChannel'
  | 'addGroup'
  | 'archive'
  | 'removeBot'
  | 'invite'
  | 'deleteMessage'
  | 'lockThread'
  | 'allowMentions'
  | 'forbidLinks'
>;

function createSetup(world: World): Setup {
  return {
    addUser(id, name, team) {
      world.users.set(id, team === undefined ? { id, name } : { id, name, team });
      return id;
    },
    addChannel(id, name, members, at = { bot: true }) {
      const all = new Set(at.bot ? [...members, BOT.user] : members);
      world.channels.set(id, { id, name, members: all, archived: false, im: id.startsWith('D') });
      return id;
    },
    addGroup(id, handle, users) {
      world.groups.set(id, { id, handle, users });
      return id;
    },
    archive(channel) {
      const found = world.channels.get(channel);
      if (found !== undefined) found.archived = true;
    },
    removeBot: (channel) => void world.channels.get(channel)?.members.delete(BOT.user),
    invite: (channel) => void world.channels.get(channel)?.members.add(BOT.user),
    deleteMessage(ref) {
      const message = findMessage(world, ref.channel, ref.ts);
      if (message !== undefined) message.deleted = true;
    },
    lockThread(ref, locked = true) {
      const message = findMessage(world, ref.channel, ref.ts);
      if (message !== undefined) message.locked = locked;
    },
    allowMentions: (...constructs) => void world.allowedMentions.push(...constructs),
    forbidLinks: (...constructs) => void world.forbiddenLinks.push(...constructs),
  };
}

/** Dummy credentials. The tokens have realistic prefixes because the SDKs check them. */
const TOKENS = { botToken: 'xoxb-test-server', appToken: 'xapp-test-server', signingSecret: 'signing-secret' };

export async function startSlackServer(options: SlackServerOptions = {}): Promise<SlackServer> {
  const world = createWorld(options.nowMs ?? Date.now, options.scopes ?? ALL_SCOPES);
  const socketMode = createSocketMode(world);
  const signing = { secret: TOKENS.signingSecret, skewSeconds: 0 };
  let http: HttpDelivery | undefined;
  let copies = 1;
  const origin = (): string => listener.url('http');
  const api = createWebApi(world, {
    ...TOKENS,
    rates: options.rates ?? 'record',
    origin,
    newSocketUrl: () => `${listener.url('ws')}/link/?ticket=${socketMode.newTicket()}`,
  });
  const listen = options.listen ?? listenOnLoopback;
  const listener = await listen((request, response) => api.handle(request, response), options.tls);
  listener.server.on('upgrade', (request, socket, head) => socketMode.upgrade(request, socket, head));
  const use = (transport: Transport): void => {
    http = transport.kind === 'http' ? createHttpDelivery(world, transport.url, () => signing) : undefined;
  };
  use(options.transport ?? { kind: 'socket' });
  const deliver = (kind: Delivery['kind'], payload: Delivery['payload']): Delivery =>
    (http ?? socketMode).deliver(kind, payload, copies);
  return {
    ...TOKENS,
    ...createSetup(world),
    ...createControls(world, { commandName: options.commandName ?? '/lxd', origin, deliver }),
    apiUrl: `${origin()}/api/`,
    botUser: BOT.user,
    world,
    sockets: socketMode,
    get violations() {
      const overdue = [...socketMode.listOverdue(), ...(http?.listOverdue() ?? [])];
      return [
        ...world.violations,
        ...overdue.map((id) => ({ kind: 'ack', where: id, detail: 'not acknowledged within 3 s' })),
      ];
    },
    revokeToken: () => api.revokeToken(),
    use,
    fail: (method, fault, times = 1) => api.fail(method, fault, times),
    deliverTimes(count) {
      copies = count;
    },
    sign: (change) => void Object.assign(signing, change),
    message: (ref) => findMessage(world, ref.channel, ref.ts),
    messages: (channel, only = {}) => listMessages(world, channel, only),
    until: (predicate) => world.signal.until(predicate),
    async close() {
      await socketMode.close();
      await listener.close();
    },
  };
}
