/**
 * Platform-independent HTTP helpers for the fake Slack and Discord servers: a loopback listener that closes without
 * leaks, readers for the request bodies that the SDKs send, and safe accessors for untyped JSON.
 */
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';

export type Json = Readonly<Record<string, unknown>>;

export interface MultipartPart {
  readonly field: string;
  readonly name: string | null;
  readonly bytes: Uint8Array;
}

export interface Listener {
  readonly server: Server;
  readonly port: number;
  /** Returns the base URL. The scheme becomes `https` or `wss` if the listener uses TLS. */
  url(kind: 'http' | 'ws'): string;
  close(): Promise<void>;
}

export type Listen = typeof listenOnLoopback;

export function isJson(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function asJson(value: unknown): Json {
  return isJson(value) ? value : {};
}

export function asList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function asText(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/** Converts an id or count to a string. It may arrive as either a string or a number. */
export function asId(value: unknown): string {
  return typeof value === 'number' ? String(value) : asText(value);
}

/** Returns undefined if the text is not valid JSON. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

export async function readBody(request: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

/** Parses a multipart body into its parts, both files and plain fields. */
export async function readParts(contentType: string, body: Buffer): Promise<readonly MultipartPart[]> {
  const form = await new Response(new Uint8Array(body), { headers: { 'content-type': contentType } }).formData();
  const parts: MultipartPart[] = [];
  for (const [field, value] of form) {
    if (typeof value === 'string') parts.push({ field, name: null, bytes: Buffer.from(value) });
    else parts.push({ field, name: value.name, bytes: new Uint8Array(await value.arrayBuffer()) });
  }
  return parts;
}

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** A string is sent unchanged and any other value as JSON. Undefined sends no body. */
  readonly body?: unknown;
}

export function sendReply(response: ServerResponse, reply: Reply): void {
  const text = typeof reply.body === 'string' ? reply.body : JSON.stringify(reply.body);
  const type = typeof reply.body === 'string' ? 'text/plain; charset=utf-8' : 'application/json; charset=utf-8';
  response.writeHead(reply.status, { ...(text === undefined ? {} : { 'content-type': type }), ...reply.headers });
  response.end(text);
}

/**
 * Listens on a free loopback port. `close` destroys all open connections, so that no test waits for a keep-alive
 * timeout.
 */
export async function listenOnLoopback(
  handle: (request: IncomingMessage, response: ServerResponse) => Promise<void>,
  tls?: { readonly key: string; readonly cert: string },
): Promise<Listener> {
  const openSockets = new Set<Socket>();
  const onRequest = (request: IncomingMessage, response: ServerResponse): void => {
    handle(request, response).catch((error: unknown) => {
      if (!response.headersSent) sendReply(response, { status: 500, body: `test server: ${String(error)}` });
      else response.destroy();
    });
  };
  const server = tls === undefined ? createServer(onRequest) : createSecureServer(tls, onRequest);
  server.on('connection', (socket) => {
    openSockets.add(socket);
    socket.once('close', () => openSockets.delete(socket));
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  return {
    server,
    port,
    url: (kind) => `${kind}${tls === undefined ? '' : 's'}://127.0.0.1:${port}`,
    async close() {
      for (const socket of openSockets) socket.destroy();
      if (!server.listening) return;
      await new Promise<void>((resolve) => {
        server.close(() => resolve());
      });
    },
  };
}

/** Lets a test wait for a condition: `until` evaluates its predicate again after every call to `changed`. */
export interface ChangeSignal {
  changed(): void;
  until(holds: () => boolean): Promise<void>;
}

export function createChangeSignal(): ChangeSignal {
  const waiting = new Set<{ readonly holds: () => boolean; readonly resolve: () => void }>();
  return {
    changed() {
      for (const waiter of waiting) {
        if (!waiter.holds()) continue;
        waiting.delete(waiter);
        waiter.resolve();
      }
    },
    until(holds) {
      if (holds()) return Promise.resolve();
      return new Promise((resolve) => {
        waiting.add({ holds, resolve });
      });
    },
  };
}
