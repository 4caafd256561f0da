/**
 * The fake Discord gateway: HELLO, IDENTIFY, heartbeats, READY, dispatches with sequence numbers, RESUME with replay,
 * and close codes. Sources: docs.discord.com/developers/events/gateway, …/topics/opcodes-and-status-codes and
 * `GatewayOpcodes` in discord-api-types.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import type { WebSocket } from 'ws';
import { asJson, tryParseJson, isJson } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { toGuildCreateEvent, toApiUser } from './shapes.ts';
import { APP_ID, BOT_ID, GUILD_ID } from './world.ts';
import type { World } from './world.ts';

const OP = {
  dispatch: 0,
  heartbeat: 1,
  identify: 2,
  presence: 3,
  resume: 6,
  reconnect: 7,
  invalid: 9,
  hello: 10,
  ack: 11,
};
/** The privileged intents are guild members, presences and message content: …/events/gateway#privileged-intents. */
const PRIVILEGED = (1 << 1) | (1 << 8) | (1 << 15);
const GUILDS = 1;
const GUILD_MESSAGES = 1 << 9;
const KNOWN_INTENTS = (1 << 26) - 1;

interface Session {
  readonly id: string;
  readonly intents: number;
  readonly sent: { readonly seq: number; readonly type: string; readonly data: Json }[];
  socket: WebSocket | null;
}

export interface GatewayOptions {
  readonly token: string;
  readonly privilegedIntents: number;
  url(): string;
}

export interface Gateway {
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  /** Resolves once at least `count` sessions have a socket and have been sent READY or RESUMED. */
  connected(count: number): Promise<void>;
  count(): number;
  /** The number of IDENTIFY and RESUME requests accepted so far. */
  readonly identifies: () => number;
  readonly resumes: () => number;
  /** Terminates every socket without a close frame. The sessions remain resumable. */
  drop(): void;
  /** Sends Reconnect (opcode 7) on every socket. */
  askReconnect(): void;
  /** Sends Invalid Session (opcode 9) on every socket. Unless `resumable` is set, the sessions are discarded. */
  invalidate(resumable: boolean): void;
  /** Closes every socket with the given close code, such as 4000. */
  closeWith(code: number): void;
  /** Stops acknowledging heartbeats, which simulates a zombie connection. */
  ignoreHeartbeats(ignore: boolean): void;
  close(): Promise<void>;
}

export function createGateway(world: World, options: GatewayOptions): Gateway {
  const server = new WebSocketServer({ noServer: true });
  /** Maps each open socket to the session that was identified or resumed on it. */
  const sockets = new Map<WebSocket, Session | undefined>();
  const sessions = new Map<string, Session>();
  let identifies = 0;
  let resumes = 0;
  let ignoresHeartbeats = false;

  const send = (socket: WebSocket, op: number, d: unknown, more: Json = {}): void =>
    socket.send(JSON.stringify({ op, d, s: null, t: null, ...more }));

  function isSubscribed(session: Session, type: string): boolean {
    if (type.startsWith('MESSAGE_')) return (session.intents & GUILD_MESSAGES) !== 0;
    if (/^(?:GUILD_|CHANNEL_|THREAD_)/.test(type)) return (session.intents & GUILDS) !== 0;
    return true;
  }

  function emit(session: Session, type: string, data: Json): void {
    const seq = (session.sent.at(-1)?.seq ?? 0) + 1;
    session.sent.push({ seq, type, data });
    if (session.socket !== null) send(session.socket, OP.dispatch, data, { s: seq, t: type });
  }

  function closeWithViolation(socket: WebSocket, code: number, reason: string): undefined {
    world.violate('gateway', String(code), reason);
    socket.close(code, reason);
  }

  function identify(socket: WebSocket, d: Json): Session | undefined {
    const intents = Number(d['intents']);
    if (d['token'] !== options.token) return closeWithViolation(socket, 4004, 'Authentication failed.');
    if (!Number.isInteger(intents) || intents < 0 || intents > KNOWN_INTENTS)
      return closeWithViolation(socket, 4013, 'Invalid intent(s).');
    if ((intents & PRIVILEGED & ~options.privilegedIntents) !== 0)
      return closeWithViolation(socket, 4014, 'Disallowed intent(s).');
    if (d['compress'] === true) world.violate('gateway', 'IDENTIFY', 'compression is not offered here');
    const session: Session = { id: `session-${world.nextId()}`, intents, sent: [], socket };
    sessions.set(session.id, session);
    identifies += 1;
    emit(session, 'READY', {
      v: 10,
      user: toApiUser(world, BOT_ID),
      guilds: [{ id: GUILD_ID, unavailable: true }],
      session_id: session.id,
      resume_gateway_url: options.url(),
      shard: d['shard'] ?? [0, 1],
      application: { id: APP_ID, flags: 0 },
    });
    if (isSubscribed(session, 'GUILD_CREATE')) emit(session, 'GUILD_CREATE', toGuildCreateEvent(world));
    world.signal.changed();
    return session;
  }

  function resume(socket: WebSocket, d: Json): Session | undefined {
    if (d['token'] !== options.token) return closeWithViolation(socket, 4004, 'Authentication failed.');
    const session = sessions.get(String(d['session_id']));
    if (session === undefined) {
      send(socket, OP.invalid, false);
      return undefined;
    }
    const seq = Number(d['seq']);
    if (seq > (session.sent.at(-1)?.seq ?? 0)) return closeWithViolation(socket, 4007, 'Invalid seq.');
    session.socket = socket;
    for (const event of session.sent)
      if (event.seq > seq) send(socket, OP.dispatch, event.data, { s: event.seq, t: event.type });
    emit(session, 'RESUMED', {});
    resumes += 1;
    world.signal.changed();
    return session;
  }

  function receive(socket: WebSocket, session: Session | undefined, text: string): Session | undefined {
    const frame = tryParseJson(text);
    if (!isJson(frame)) return closeWithViolation(socket, 4002, 'Error while decoding payload.');
    const d = asJson(frame['d']);
    switch (frame['op']) {
      case OP.heartbeat:
        if (!ignoresHeartbeats) send(socket, OP.ack, null);
        return session;
      case OP.identify:
        return session === undefined ? identify(socket, d) : closeWithViolation(socket, 4005, 'Already authenticated.');
      case OP.resume:
        return session === undefined ? resume(socket, d) : closeWithViolation(socket, 4005, 'Already authenticated.');
      case OP.presence:
        return session ?? closeWithViolation(socket, 4003, 'Not authenticated.');
      default:
        return closeWithViolation(socket, 4001, `Unknown opcode ${JSON.stringify(frame['op'])}.`);
    }
  }

  function acceptSocket(socket: WebSocket, query: URLSearchParams): void {
    if (query.get('v') !== '10') return closeWithViolation(socket, 4012, 'Invalid API version.');
    if (query.get('encoding') !== 'json' || query.has('compress'))
      return closeWithViolation(socket, 4002, 'Only plain JSON is spoken here.');
    sockets.set(socket, undefined);
    socket.on('error', () => socket.terminate());
    socket.on('message', (data) => {
      sockets.set(socket, receive(socket, sockets.get(socket), (data as Buffer).toString('utf8')));
    });
    socket.on('close', (code) => {
      const session = sockets.get(socket);
      sockets.delete(socket);
      if (session?.socket === socket) session.socket = null;
      // Close code 1000 or 1001 from the client ends the session: …/events/gateway#initiating-a-disconnect.
      if (session !== undefined && (code === 1000 || code === 1001)) sessions.delete(session.id);
      world.signal.changed();
    });
    send(socket, OP.hello, { heartbeat_interval: 41_250 });
  }

  const attached = (): readonly Session[] => [...sessions.values()].filter((session) => session.socket !== null);
  const detachSocket = (socket: WebSocket): void => {
    for (const session of sessions.values()) if (session.socket === socket) session.socket = null;
  };
  world.dispatch = (type, data) => {
    for (const session of sessions.values()) if (isSubscribed(session, type)) emit(session, type, data);
  };
  return {
    upgrade(request, socket, head) {
      const query = new URL(request.url ?? '/', 'http://localhost').searchParams;
      server.handleUpgrade(request, socket, head, (open) => acceptSocket(open, query));
    },
    connected: (count) => world.signal.until(() => attached().length >= count),
    count: () => attached().length,
    identifies: () => identifies,
    resumes: () => resumes,
    drop() {
      for (const socket of sockets.keys()) {
        detachSocket(socket);
        socket.terminate();
      }
    },
    askReconnect() {
      for (const socket of sockets.keys()) send(socket, OP.reconnect, null);
    },
    invalidate(resumable) {
      if (!resumable) sessions.clear();
      for (const socket of sockets.keys()) {
        detachSocket(socket);
        sockets.set(socket, undefined);
        send(socket, OP.invalid, resumable);
      }
    },
    closeWith(code) {
      for (const socket of sockets.keys()) {
        detachSocket(socket);
        socket.close(code);
      }
    },
    ignoreHeartbeats(ignore) {
      ignoresHeartbeats = ignore;
    },
    close() {
      for (const socket of sockets.keys()) socket.terminate();
      return new Promise((resolve) => {
        server.close(() => resolve());
      });
    },
  };
}
