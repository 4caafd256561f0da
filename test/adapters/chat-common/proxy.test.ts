/** Both platforms from a host whose only way out is an HTTP proxy: the real SDKs, by TLS, over a small proxy of the test's own. */
import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import tls from 'node:tls';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { installProxy, matchesNoProxy } from '../../../src/adapters/chat-common/proxy.ts';
import { message } from '../../../src/chat/build.ts';
import { TLS } from '../../support/tls.ts';
import { closeAll, OPS, ADA, startLive } from '../discord/support/live.ts';
import { startTalk } from '../slack/support.ts';

const cleanup: (() => Promise<void>)[] = [];
/** Where TLS went without the proxy. */
let directly: unknown[] = [];

beforeEach(() => {
  const before = tls.connect;
  directly = [];
  // The test servers' certificate is trusted here alone.
  const trusting = (options: tls.ConnectionOptions, heard?: () => void): tls.TLSSocket => {
    if (options.socket === undefined || options.socket === null) directly.push(`${options.host}:${options.port}`);
    return before({ ...options, ca: TLS.cert }, heard);
  };
  Object.assign(tls, { connect: trusting });
  cleanup.push(() => Promise.resolve(void Object.assign(tls, { connect: before })));
});

afterEach(async () => {
  await closeAll();
  for (const close of cleanup.splice(0).toReversed()) await close();
});

interface Proxy {
  readonly url: string;
  /** Each connection that it was asked for, with the login. */
  readonly asked: { readonly target: string; readonly login: string }[];
}

/** Leads to this machine alone, whatever it is asked for. */
async function startProxy(status = 200): Promise<Proxy> {
  const asked: Proxy['asked'] = [];
  const open = new Set<Socket>();
  const server = createServer();
  server.on('connect', (request, client: Socket, head: Buffer) => {
    const login = Buffer.from(
      (request.headers['proxy-authorization'] ?? '').replace('Basic ', ''),
      'base64',
    ).toString();
    asked.push({ target: request.url ?? '', login });
    if (status !== 200) {
      client.end(`HTTP/1.1 ${status} No\r\n\r\n`);
      return;
    }
    const line = connect(Number(request.url?.split(':')[1]), '127.0.0.1', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      line.write(head);
      line.pipe(client).pipe(line);
    });
    for (const socket of [client, line]) {
      open.add(socket);
      socket.on('error', () => line.destroy());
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
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

function use(proxy: Proxy, except: readonly string[] = []): void {
  const end = installProxy({ url: proxy.url, login: 'bot:p@ss', except });
  cleanup.push(() => Promise.resolve(end()));
}

const FILE = { name: 'timeline.md', mime: 'text/markdown', bytes: new Uint8Array(300_000).fill(65) };

test('Slack: socket, messages and files', async () => {
  const proxy = await startProxy();
  use(proxy);
  const { server, chat, inbounds } = await startTalk(cleanup, { server: { tls: TLS } });
  expect(await server.command('U1', 'C1', 'status prod').ack).toMatchObject({ kind: 'acked' });
  await server.until(() => inbounds.length === 1);
  const address = { platform: 'slack', channel: 'C1', user: null, thread: null } as const;
  const card = { message: message('prod', 'good', []), data: null, files: [FILE] };
  expect(await chat.post(address, card, 'n1')).toMatchObject({ kind: 'delivered' });
  expect([...server.world.files.values()].map(({ bytes }) => bytes?.length)).toEqual([FILE.bytes.length]);
  expect(proxy.asked[0]).toEqual({ target: new URL(server.apiUrl).host, login: 'bot:p@ss' });
  expect(directly).toEqual([]);
});

test('Discord: gateway, messages and files', async () => {
  const proxy = await startProxy();
  use(proxy);
  const { server, chat, handed } = await startLive({ server: { tls: TLS } });
  server.slash(ADA, OPS, 'status', { cluster: 'prod' });
  await handed(1);
  const address = { platform: 'discord', channel: OPS, user: null, thread: null } as const;
  const card = { message: message('prod', 'good', []), data: null, files: [FILE] };
  expect(await chat.post(address, card, 'n1')).toMatchObject({ kind: 'delivered' });
  expect(proxy.asked[0]).toEqual({ target: new URL(server.apiUrl).host, login: 'bot:p@ss' });
  expect(directly).toEqual([]);
});

test('what NO_PROXY names is reached directly', async () => {
  const proxy = await startProxy();
  use(proxy, ['127.0.0.1']);
  const { chat } = await startTalk(cleanup, { server: { tls: TLS } });
  expect((await chat.check()).find(({ id }) => id === 'slack-socket')?.state).toBe('ok');
  expect(proxy.asked).toEqual([]);
});

test('a proxy that refuses is named, with its answer', async () => {
  use(await startProxy(407));
  const { chat } = await startTalk(cleanup, { server: { tls: TLS }, readinessMs: 300 });
  const [token] = await chat.check();
  expect(token).toMatchObject({ state: 'fail', next: expect.stringMatching(/proxy 127\.0\.0\.1:\d+ .*answered 407/) });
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
])('NO_PROXY=%s: %s is reached directly: %s', (rule, host, is) => {
  expect(matchesNoProxy([rule], { host, port: 443 })).toBe(is);
});
