/**
 * Tests Slack and Discord on a host that can only reach the internet through an HTTP proxy. The real SDKs connect over
 * TLS through a small local proxy.
 */
import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import tls from 'node:tls';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { installProxy, matchesNoProxy } from '../../../src/adapters/chat-common/proxy.ts';
import { message } from '../../../src/chat/build.ts';
import { TLS } from '../../support/tls.ts';
import { closeAll, OPS, ADA, startDiscordFixture } from '../discord/support/fixture.ts';
import { startSlackFixture } from '../slack/support.ts';

const cleanup: (() => Promise<void>)[] = [];
/** The destinations of TLS connections that bypassed the proxy. */
let directConnections: unknown[] = [];

beforeEach(() => {
  const originalConnect = tls.connect;
  directConnections = [];
  // Trust the certificate of the test servers only for the duration of the test.
  const connectWithTestCa = (options: tls.ConnectionOptions, onSecureConnect?: () => void): tls.TLSSocket => {
    if (options.socket === undefined || options.socket === null)
      directConnections.push(`${options.host}:${options.port}`);
    return originalConnect({ ...options, ca: TLS.cert }, onSecureConnect);
  };
  Object.assign(tls, { connect: connectWithTestCa });
  cleanup.push(() => Promise.resolve(void Object.assign(tls, { connect: originalConnect })));
});

afterEach(async () => {
  await closeAll();
  for (const close of cleanup.splice(0).toReversed()) await close();
});

interface Proxy {
  readonly url: string;
  /** The target and the credentials of each CONNECT request that the proxy received. */
  readonly requests: { readonly target: string; readonly login: string }[];
}

/** Starts a proxy that tunnels to the requested port on 127.0.0.1, regardless of the requested host. */
async function startProxy(status = 200): Promise<Proxy> {
  const requests: Proxy['requests'] = [];
  const open = new Set<Socket>();
  const server = createServer();
  server.on('connect', (request, client: Socket, head: Buffer) => {
    const login = Buffer.from(
      (request.headers['proxy-authorization'] ?? '').replace('Basic ', ''),
      'base64',
    ).toString();
    requests.push({ target: request.url ?? '', login });
    if (status !== 200) {
      client.end(`HTTP/1.1 ${status} No\r\n\r\n`);
      return;
    }
    const upstream = connect(Number(request.url?.split(':')[1]), '127.0.0.1', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      upstream.write(head);
      upstream.pipe(client).pipe(upstream);
    });
    for (const socket of [client, upstream]) {
      open.add(socket);
      socket.on('error', () => upstream.destroy());
    }
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  cleanup.push(() => {
    for (const socket of open) socket.destroy();
    return new Promise((resolve) => {
      server.close(() => resolve());
    });
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

function useProxy(proxy: Proxy, except: readonly string[] = []): void {
  const uninstall = installProxy({ url: proxy.url, login: 'bot:p@ss', except });
  cleanup.push(() => Promise.resolve(uninstall()));
}

const FILE = { name: 'timeline.md', mime: 'text/markdown', bytes: new Uint8Array(300_000).fill(65) };

test('sends Slack socket traffic, messages and files through the proxy', async () => {
  const proxy = await startProxy();
  useProxy(proxy);
  const { server, chat, inbounds } = await startSlackFixture(cleanup, { server: { tls: TLS } });
  expect(await server.command('U1', 'C1', 'status prod').ack).toMatchObject({ kind: 'acked' });
  await server.until(() => inbounds.length === 1);
  const address = { platform: 'slack', channel: 'C1', user: null, thread: null } as const;
  const card = { message: message('prod', 'good', []), data: null, files: [FILE] };
  expect(await chat.post(address, card, 'n1')).toMatchObject({ kind: 'delivered' });
  expect([...server.world.files.values()].map(({ bytes }) => bytes?.length)).toEqual([FILE.bytes.length]);
  expect(proxy.requests[0]).toEqual({ target: new URL(server.apiUrl).host, login: 'bot:p@ss' });
  expect(directConnections).toEqual([]);
});

test('sends Discord gateway traffic, messages and files through the proxy', async () => {
  const proxy = await startProxy();
  useProxy(proxy);
  const { server, chat, waitForInbound } = await startDiscordFixture({ server: { tls: TLS } });
  server.slash(ADA, OPS, 'status', { cluster: 'prod' });
  await waitForInbound(1);
  const address = { platform: 'discord', channel: OPS, user: null, thread: null } as const;
  const card = { message: message('prod', 'good', []), data: null, files: [FILE] };
  expect(await chat.post(address, card, 'n1')).toMatchObject({ kind: 'delivered' });
  expect(proxy.requests[0]).toEqual({ target: new URL(server.apiUrl).host, login: 'bot:p@ss' });
  expect(directConnections).toEqual([]);
});

test('connects directly to a host that is listed in NO_PROXY', async () => {
  const proxy = await startProxy();
  useProxy(proxy, ['127.0.0.1']);
  const { chat } = await startSlackFixture(cleanup, { server: { tls: TLS } });
  expect((await chat.check()).find(({ id }) => id === 'slack-socket')?.state).toBe('ok');
  expect(proxy.requests).toEqual([]);
});

test('reports the address and the HTTP status of a proxy that rejects the connection', async () => {
  useProxy(await startProxy(407));
  const { chat } = await startSlackFixture(cleanup, { server: { tls: TLS }, readinessMs: 300 });
  const [token] = await chat.check();
  expect(token).toMatchObject({ state: 'fail', next: expect.stringMatching(/proxy 127\.0\.0\.1:\d+ .*HTTP 407/) });
});

test.each([
  ['slack.com', 'slack.com', true],
  ['slack.com', 'wss-primary.slack.com', true],
  ['.slack.com', 'files.slack.com', true],
  ['*.Slack.com', 'files.slack.com', true],
  ['slack.com', 'notslack.com', false],
  ['slack.com:8443', 'slack.com', false],
  ['slack.com:443', 'slack.com', true],
  ['*', 'discord.com', true],
  ['', 'discord.com', false],
])('with NO_PROXY=%s, %s bypasses the proxy: %s', (rule, host, expected) => {
  expect(matchesNoProxy([rule], { host, port: 443 })).toBe(expected);
});
