/**
 * A TLS listener that offers HTTP/2 and HTTP/1.1, behind a firewall that can lose its state. The firewall is a TCP
 * relay that then discards the traffic of the open connections without closing them.
 */
import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import tls from 'node:tls';
import { onTestFinished } from 'vitest';
import { installProxy } from '../../../src/adapters/chat-common/proxy.ts';
import { createChangeSignal, type Listen } from '../chat/chat-http.ts';
import { startProxy, type Proxy } from './http-proxy.ts';
import { TLS } from './tls.ts';

export const ROUTES = ['directly', 'through a proxy'] as const;

/** Longer than any request timeout, so that an idle connection is still in the client's pool at the retry. */
const KEEP_ALIVE_MS = 120_000;

export interface Http2Front {
  readonly listen: Listen;
  /** The requests that reached the server. Connections are numbered in the order in which they were opened. */
  readonly requests: readonly { readonly path: string; readonly httpVersion: string; readonly connection: number }[];
  /** Silences the open connections, except WebSockets, and returns their number. New connections still work. */
  dropOpenConnections(): Promise<number>;
  /** The number of silenced connections on which the client has sent something since. */
  countLostAttempts(): number;
  untilLostAttempts(count: number): Promise<void>;
}

interface Connection {
  readonly client: Socket;
  readonly upstream: Socket;
  state: 'open' | 'websocket' | 'dropped' | 'attempted';
}

export function createHttp2Front(): Http2Front {
  const connections: Connection[] = [];
  const requests: Http2Front['requests'][number][] = [];
  const signal = createChangeSignal();
  const countLostAttempts = (): number => connections.filter(({ state }) => state === 'attempted').length;
  const findConnection = ({ remotePort }: Socket): number =>
    connections.findLastIndex(({ upstream }) => upstream.localPort === remotePort);

  function relay(client: Socket, port: number): void {
    const upstream = connect({ port, host: '127.0.0.1', noDelay: true });
    connections.push({ client, upstream, state: 'open' });
    client.pipe(upstream).pipe(client);
    client.on('error', () => upstream.destroy());
    upstream.on('error', () => client.destroy());
  }

  function drop(connection: Connection): void {
    const { client, upstream } = connection;
    connection.state = 'dropped';
    upstream.unpipe(client);
    client.unpipe(upstream).resume();
    client.once('data', () => {
      connection.state = 'attempted';
      signal.changed();
    });
  }

  const listen: Listen = async (handle) => {
    const server = createSecureServer({ ...TLS, allowHTTP1: true }, (request, response) => {
      const { url: path, httpVersion, socket } = request;
      requests.push({ path, httpVersion, connection: findConnection(socket) });
      handle(request, response).catch(() => response.destroy());
    });
    Object.assign(server, { keepAliveTimeout: KEEP_ALIVE_MS });
    server.on('upgrade', (_, socket: Socket) => {
      connections[findConnection(socket)].state = 'websocket';
    });
    const serverPort = await listenOnFreePort(server);
    const firewall = createServer({ noDelay: true }, (client) => relay(client, serverPort));
    const port = await listenOnFreePort(firewall);
    return {
      server,
      port,
      url: (kind) => `${kind}s://127.0.0.1:${port}`,
      async close() {
        const closed = once(firewall.close(), 'close');
        server.close();
        for (const socket of connections.flatMap(({ client, upstream }) => [client, upstream])) socket.destroy();
        await closed;
      },
    };
  };

  return {
    listen,
    requests,
    async dropOpenConnections() {
      // A client returns a connection to its pool one turn of the event loop after the response.
      await setImmediate();
      const open = connections.filter(({ client, state }) => state === 'open' && !client.destroyed);
      for (const connection of open) drop(connection);
      return open.length;
    },
    countLostAttempts,
    untilLostAttempts: (count) => signal.until(() => countLostAttempts() >= count),
  };
}

async function listenOnFreePort(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Trusts the test certificate and applies the route until the test ends. Returns the proxy, if the route has one. */
export async function useRoute(route: (typeof ROUTES)[number]): Promise<Proxy | null> {
  const originalConnect = tls.connect;
  const connectWithTestCa = (options: tls.ConnectionOptions, onSecureConnect?: () => void): tls.TLSSocket =>
    originalConnect({ ...options, ca: TLS.cert }, onSecureConnect);
  Object.assign(tls, { connect: connectWithTestCa });
  const cleanup: (() => Promise<void>)[] = [];
  onTestFinished(async () => {
    Object.assign(tls, { connect: originalConnect });
    for (const close of cleanup) await close();
  });
  if (route === 'directly') return null;
  const proxy = await startProxy(cleanup);
  installProxy({ url: proxy.url, login: null, except: [] });
  return proxy;
}
