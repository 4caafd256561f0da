/**
 * Tests Slack and Discord on a host that can only reach the internet through an HTTP proxy. The real SDKs connect over
 * TLS through a small local proxy.
 */
import { once } from 'node:events';
import { createServer } from 'node:https';
import tls from 'node:tls';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { installProxy, matchesNoProxy } from '../../../src/adapters/chat-common/proxy.ts';
import { createHeartbeatReceiver } from '../../../src/adapters/webhook/heartbeat.ts';
import { createWebhook } from '../../../src/adapters/webhook/http.ts';
import { message } from '../../../src/chat/build.ts';
import { startProxy, type Proxy } from '../../support/system/http-proxy.ts';
import { TLS } from '../../support/system/tls.ts';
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

function useProxy(proxy: Proxy, except: readonly string[] = []): void {
  const uninstall = installProxy({ url: proxy.url, login: 'bot:p@ss', except });
  cleanup.push(() => Promise.resolve(uninstall()));
}

const FILE = { name: 'timeline.md', mime: 'text/markdown', bytes: new Uint8Array(300_000).fill(65) };

test('sends Slack socket traffic, messages and files through the proxy', async () => {
  const proxy = await startProxy(cleanup);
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
  const proxy = await startProxy(cleanup);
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

test('sends the heartbeat and the check of the webhook through the proxy', async () => {
  const proxy = await startProxy(cleanup);
  useProxy(proxy);
  const server = createServer(TLS, (_request, response) => response.end('OK')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  cleanup.push(async () => server.close().closeAllConnections());
  const target = `127.0.0.1:${server.address().port}`;
  expect(await createHeartbeatReceiver(`https://${target}/s3cret`).send()).toMatchObject({ ok: true });
  expect(await createWebhook(`https://${target}/s3cret`).isReachable()).toBe(true);
  expect(proxy.requests).toMatchObject([{ target }, { target }]);
  expect(directConnections).toEqual([]);
});

test('connects directly to a host that is listed in NO_PROXY', async () => {
  const proxy = await startProxy(cleanup);
  useProxy(proxy, ['127.0.0.1']);
  const { chat } = await startSlackFixture(cleanup, { server: { tls: TLS } });
  expect((await chat.check()).find(({ id }) => id === 'slack-socket')?.state).toBe('ok');
  expect(proxy.requests).toEqual([]);
});

test('reports the address and the HTTP status of a proxy that rejects the connection', async () => {
  useProxy(await startProxy(cleanup, { status: 407 }));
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
