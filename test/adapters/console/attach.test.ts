/**
 * Tests a console client and the service over a real Unix socket, including the errors that the client reports when the
 * other end misbehaves.
 */
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { createConnection, createServer, type Server, type Socket } from 'node:net';
import { once } from 'node:events';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { connectToService, type AttachedService } from '../../../src/adapters/console/attach.ts';
import { createConsoleServer, type ConsoleHost, type ConsoleServer } from '../../../src/adapters/console/server.ts';
import { CONSOLE_ADDRESS } from '../../../src/adapters/console/session.ts';
import { getConsoleSocketPaths } from '../../../src/adapters/console/socket.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import type { Inbound } from '../../../src/app/inbound/inbound.ts';
import { createMemoryLog } from '../../support/ssh/system.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const VERSION = '1.2.3';
let dataDir = '';
let paths: ReturnType<typeof getConsoleSocketPaths>;

beforeEach(() => {
  const folder = makeTemporaryDirectory();
  onTestFinished(() => folder.remove());
  dataDir = folder.path;
  paths = getConsoleSocketPaths(dataDir);
});

const tryConnect = (timeoutMs = 10_000) =>
  connectToService({ dataDir, version: VERSION, handshakeTimeoutMs: timeoutMs, login: 'dana' });

async function attach(): Promise<AttachedService> {
  const result = await tryConnect();
  if (result.kind !== 'attached') throw new Error(JSON.stringify(result));
  onTestFinished(() => result.service.disconnect());
  return result.service;
}

/** Starts a console server that passes each command to `handle`. */
async function startConsoleServer(
  handle: (inbound: Inbound, chat: ConsoleServer) => Promise<unknown>,
): Promise<ConsoleServer> {
  const log = createMemoryLog();
  const consoleServer = createConsoleServer({ dataDir, version: VERSION, osUser: 'lockstep', ids: createIds(), log });
  const host: ConsoleHost = {
    async handle(inbound) {
      await handle(inbound, consoleServer);
      return { kind: 'handled', runs: [], background: false };
    },
    settled: () => Promise.resolve(null),
    findRun: () => null,
    outboxIdle: () => Promise.resolve(),
    memberNames: () => ({ prod: ['m1'] }),
    isSimulated: () => false,
  };
  consoleServer.open(host);
  onTestFinished(() => {
    consoleServer.close();
  });
  while (!existsSync(paths.socket)) await new Promise(setImmediate);
  return consoleServer;
}

/** Listens on the console socket with a custom server in place of Lockstep. */
async function listen(onConnection: (socket: Socket) => void): Promise<Server> {
  mkdirSync(paths.directory);
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined));
    onConnection(socket);
  });
  server.listen(paths.socket);
  await once(server, 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return server;
}

const buildInbound = (text: string, detached = new AbortController().signal): Inbound => ({
  deliveryId: 'd',
  // The server must ignore the name and the OS user that the client claims to be.
  person: { platform: 'console', id: 'alice', displayName: 'alice', groups: [], osUser: 'somebody else' },
  address: CONSOLE_ADDRESS,
  body: { kind: 'line', text },
  detached,
});

const card = (text: string) => ({
  message: { summary: text, tone: 'neutral', blocks: [], actions: [] } as const,
  data: null,
});

test('admits only the owner of the data directory and determines the OS user on the server side', async () => {
  const received: Inbound[] = [];
  await startConsoleServer((inbound) => Promise.resolve(received.push(inbound)));
  expect(statSync(paths.directory).mode & 0o777).toBe(0o700);
  const service = await attach();
  expect(statSync(paths.socket).mode & 0o777).toBe(0o600);
  expect(service).toMatchObject({ osUser: 'lockstep', clusters: ['prod'], pid: process.pid });
  await service.backend.handle(buildInbound('status'));
  expect(received[0]).toMatchObject({ person: { id: 'dana', osUser: 'lockstep' }, body: { text: 'status' } });
  expect(readdirSync(paths.directory)).toEqual(['socket']);
});

test('delivers replies to the console that sent the command before the command completes', async () => {
  await startConsoleServer((inbound, chat) =>
    chat.post(inbound.address, card(inbound.body.kind === 'line' ? inbound.body.text : ''), 'm'),
  );
  const shown: string[][] = [[], []];
  const consoles = [await attach(), await attach()];
  for (const [index, service] of consoles.entries()) {
    const post = async (_address: unknown, { message }: ReturnType<typeof card>, id: string) => {
      shown[index]?.push(message.summary);
      return { kind: 'delivered', externalId: id } as const;
    };
    service.forwardTo({ platform: 'console', post, edit: post } as never);
  }
  await Promise.all(consoles.map(({ backend }, index) => backend.handle(buildInbound(`from ${index}`))));
  expect(shown).toEqual([['from 0'], ['from 1']]);
});

test('stops waiting when a console detaches or disconnects, and reports messages to a disconnected console as delivered', async () => {
  const waiting: AbortSignal[] = [];
  const consoleServer = await startConsoleServer(
    ({ detached }) =>
      new Promise<void>((resolve) => {
        waiting.push(detached);
        detached.addEventListener('abort', () => resolve(), { once: true });
      }),
  );
  const service = await attach();
  const detach = new AbortController();
  const pending = service.backend.handle(buildInbound('wait', detach.signal));
  while (waiting.length === 0) await new Promise(setImmediate);
  detach.abort();
  expect((await pending).kind).toBe('handled');
  const second = service.backend.handle(buildInbound('wait'));
  while (waiting.length === 1) await new Promise(setImmediate);
  service.disconnect();
  await second;
  while (!waiting[1]?.aborted) await new Promise(setImmediate);
  const address = { ...CONSOLE_ADDRESS, channel: 'console-of-yesterday' };
  expect(await consoleServer.post(address, card('late'), 'm1')).toEqual({ kind: 'delivered', externalId: 'm1' });
});

test('disconnects all consoles when it closes', async () => {
  const consoleServer = await startConsoleServer(() => Promise.resolve());
  const service = await attach();
  consoleServer.close();
  await service.backend.runsIdle();
  expect(await service.backend.handle(buildInbound('status'))).toMatchObject({ kind: 'threw' });
  expect(service.gone.aborted).toBe(true);
});

test.each([
  ['invalid JSON', 'hello\n'],
  ['a command before the handshake', '{"kind":"typed","ask":1,"name":"a","body":{"kind":"line","text":"runs"}}\n'],
  [
    'an invalid user name',
    '{"kind":"here"}\n{"kind":"typed","ask":1,"name":"a b","body":{"kind":"line","text":"runs"}}\n',
  ],
  [
    'an event type that the console does not support',
    '{"kind":"here"}\n{"kind":"typed","ask":1,"name":"a","body":{"kind":"note"}}\n',
  ],
  ['an invalid login', '{"kind":"here","login":"a) b"}\n'],
  ['a second handshake', '{"kind":"here"}\n{"kind":"here"}\n'],
  ['an oversized line without a newline', 'x'.repeat(600_000)],
])('closes only the offending connection when it receives %s', async (_what, payload) => {
  let count = 0;
  await startConsoleServer(() => Promise.resolve((count += 1)));
  const socket = createConnection(paths.socket).on('error', () => undefined);
  const closed = new Promise((resolve) => socket.on('close', resolve));
  socket.resume().write(payload);
  await closed;
  expect(count).toBe(0);
  expect((await attach()).osUser).toBe('lockstep');
});

test('finds no service when nothing listens, even if a killed service left its socket file behind', async () => {
  expect(await tryConnect()).toEqual({ kind: 'none' });
  mkdirSync(paths.directory);
  writeFileSync(paths.socket, '');
  expect(await tryConnect()).toEqual({ kind: 'none' });
  // A new service replaces the stale socket file.
  await startConsoleServer(() => Promise.resolve());
  while ((await tryConnect()).kind === 'none') await new Promise(setImmediate);
  expect((await attach()).osUser).toBe('lockstep');
});

test('keeps running without console access and logs a warning when the socket path is too long', () => {
  const log = createMemoryLog();
  const long = join(dataDir, 'x'.repeat(100));
  mkdirSync(long);
  createConsoleServer({ dataDir: long, version: VERSION, osUser: 'lockstep', ids: createIds(), log }).open(
    {} as ConsoleHost,
  );
  expect(log.lines).toMatchObject([{ level: 'warn', fields: { reason: expect.stringContaining('longer than 103') } }]);
  expect(readdirSync(long)).toEqual([]);
});

test('distinguishes an unresponsive service from one that is not running', async () => {
  await listen(() => undefined);
  const result = await tryConnect(50);
  expect(result).toMatchObject({ kind: 'problem', problem: { text: expect.stringContaining('not responding') } });
});

test('reports both versions when the service runs a different Lockstep version', async () => {
  await listen((socket) => socket.write('{"kind":"hello","lockstep":"1.2.2","pid":1,"proof":"m1"}\n'));
  const result = await tryConnect();
  expect(JSON.stringify(result)).toMatch(/runs Lockstep 1\.2\.2.*this command is 1\.2\.3/);
});

test('reports an error when a program other than Lockstep listens on the socket', async () => {
  await listen((socket) => socket.write('220 mail.example.com ESMTP\r\n'));
  expect(await tryConnect()).toMatchObject({ kind: 'problem' });
});
