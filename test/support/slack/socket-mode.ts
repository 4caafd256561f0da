/**
 * The fake Socket Mode endpoint: tickets, hello frames, envelopes with their acknowledgments, and disconnect frames.
 * Sources: docs.slack.dev/apis/events-api/using-socket-mode, and `SocketModeClient` in `@slack/socket-mode` for the
 * fields that it reads.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import type { WebSocket } from 'ws';
import { asJson, asText, tryParseJson } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { LIMITS } from './limits.ts';
import type { Ack, Delivery } from './types.ts';
import { APP_ID } from './world.ts';
import type { World } from './world.ts';

interface PendingDelivery {
  readonly delivery: Omit<Delivery, 'ack'>;
  readonly resolve: (ack: Ack) => void;
  socket: WebSocket;
}

export interface SocketMode {
  newTicket(): string;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  /**
   * Sends a payload to the next socket, round-robin. If no socket is open, `ack` resolves immediately with a failure.
   */
  deliver(kind: Delivery['kind'], payload: Json, copies: number): Delivery;
  /** Resolves once at least `count` sockets are open. */
  connected(count: number): Promise<void>;
  count(): number;
  /** The total number of sockets opened so far. */
  total(): number;
  /** Terminates every open socket without a close frame. */
  drop(): void;
  /** Sends a disconnect frame on every socket. A well-behaved client reconnects and closes the old socket. */
  recycle(reason: 'warning' | 'refresh_requested' | 'link_disabled'): void;
  /** Sends a disconnect frame with this reason to every new socket, right after its hello. Null turns this off. */
  refuse(reason: 'link_disabled' | 'too_many_websockets' | null): void;
  /** Lists the deliveries that have been unacknowledged for more than 3 s on the server's clock. */
  listOverdue(): readonly Delivery['id'][];
  close(): Promise<void>;
}

function debugInfo(): Json {
  return { host: 'applink-0000', build_number: 1, approximate_connection_time: 18_060 };
}

export function createSocketMode(world: World): SocketMode {
  const server = new WebSocketServer({ noServer: true });
  const tickets = new Set<string>();
  const sockets: WebSocket[] = [];
  const waiting = new Map<string, PendingDelivery>();
  const { signal } = world;
  let opened = 0;
  let deliveryCount = 0;
  let refusal: string | null = null;

  function removeSocket(socket: WebSocket): void {
    const at = sockets.indexOf(socket);
    if (at >= 0) sockets.splice(at, 1);
    for (const [id, pending] of waiting) {
      if (pending.socket !== socket) continue;
      waiting.delete(id);
      pending.resolve({ kind: 'failed', reason: 'socket closed before the acknowledgement' });
    }
    signal.changed();
  }

  function handleAck(frame: Json): void {
    const id = asText(frame['envelope_id']);
    const pending = waiting.get(id);
    if (pending === undefined) {
      // Slack ignores the second acknowledgment of a duplicate delivery.
      if (!world.calls.some((call) => call.method === `ack:${id}`))
        world.violate('ack', id, 'acknowledges what was not sent');
      return;
    }
    waiting.delete(id);
    const afterMs = world.nowMs() - pending.delivery.sentAtMs;
    if (afterMs > LIMITS.ackMs) world.violate('ack', pending.delivery.kind, `acknowledged after ${afterMs} ms`);
    const body = asJson(frame['payload']);
    world.calls.push({ method: `ack:${id}`, args: body, atMs: world.nowMs(), answer: null });
    pending.resolve({ kind: 'acked', body, afterMs });
  }

  function acceptSocket(socket: WebSocket): void {
    if (sockets.length >= LIMITS.sockets) {
      socket.send(JSON.stringify({ type: 'disconnect', reason: 'too_many_websockets', debug_info: debugInfo() }));
      socket.close();
      return;
    }
    sockets.push(socket);
    opened += 1;
    socket.on('close', () => removeSocket(socket));
    socket.on('error', () => socket.terminate());
    socket.on('message', (data) => {
      handleAck(asJson(tryParseJson((data as Buffer).toString('utf8'))));
    });
    socket.send(
      JSON.stringify({
        type: 'hello',
        num_connections: sockets.length,
        debug_info: debugInfo(),
        connection_info: { app_id: APP_ID },
      }),
    );
    if (refusal !== null) socket.send(JSON.stringify({ type: 'disconnect', reason: refusal, debug_info: debugInfo() }));
    signal.changed();
  }

  return {
    newTicket() {
      const ticket = world.nextId('ticket');
      tickets.add(ticket);
      return ticket;
    },
    upgrade(request, socket, head) {
      const ticket = new URL(request.url ?? '/', 'http://localhost').searchParams.get('ticket') ?? '';
      // A ticket is valid for one connection.
      if (!tickets.delete(ticket)) {
        socket.end('HTTP/1.1 401 Unauthorized\r\nConnection: close\r\n\r\n');
        return;
      }
      server.handleUpgrade(request, socket, head, (open) => {
        // Slack replies to the close frame but leaves closing the TCP connection to the client.
        socket.end = () => {
          removeSocket(open);
          return socket;
        };
        acceptSocket(open);
      });
    },
    deliver(kind, payload, copies) {
      const id = world.nextId('envelope-');
      const delivery = { id, kind, payload, sentAtMs: world.nowMs() };
      const ack = new Promise<Ack>((resolve) => {
        const socket = sockets[deliveryCount % Math.max(1, sockets.length)];
        deliveryCount += 1;
        if (socket === undefined) {
          resolve({ kind: 'failed', reason: 'no socket' });
          return;
        }
        waiting.set(id, { delivery, resolve, socket });
        const frame = { envelope_id: id, payload, type: kind, accepts_response_payload: kind !== 'events_api' };
        for (let copy = 0; copy < copies; copy += 1) {
          const retry = kind === 'events_api' ? { retry_attempt: copy, retry_reason: copy === 0 ? '' : 'timeout' } : {};
          const target = sockets[(deliveryCount - 1 + copy) % sockets.length] ?? socket;
          target.send(JSON.stringify({ ...frame, ...retry }));
        }
      });
      return { ...delivery, ack };
    },
    connected: (count) => signal.until(() => sockets.length >= count),
    count: () => sockets.length,
    total: () => opened,
    drop() {
      for (const socket of [...sockets]) {
        removeSocket(socket);
        socket.terminate();
      }
    },
    recycle(reason) {
      for (const socket of sockets)
        socket.send(JSON.stringify({ type: 'disconnect', reason, debug_info: debugInfo() }));
    },
    refuse(reason) {
      refusal = reason;
    },
    listOverdue() {
      const late = [...waiting.values()].filter((pending) => world.nowMs() - pending.delivery.sentAtMs > LIMITS.ackMs);
      return late.map((pending) => `${pending.delivery.kind} ${pending.delivery.id}`);
    },
    close() {
      for (const socket of server.clients) socket.terminate();
      return new Promise((resolve) => {
        server.close(() => resolve());
      });
    },
  };
}
