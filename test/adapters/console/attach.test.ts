/** A console and the service on both ends of a real socket, and what a console says where the other end is not as it should be. */
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { createConnection, createServer, type Server, type Socket } from 'node:net';
import { once } from 'node:events';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { connectToService, type AttachedService } from '../../../src/adapters/console/attach.ts';
import { createConsoleServer, type ConsoleHost, type ConsoleServer } from '../../../src/adapters/console/server.ts';
import { CONSOLE_ADDRESS } from '../../../src/adapters/console/session.ts';
import { getConsoleSocketPaths } from '../../../src/adapters/console/wire.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import type { Inbound } from '../../../src/app/inbound/inbound.ts';
import { createMemoryLog } from '../../support/ssh/system.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

const VERSION = '1.2.3';
let dataDir = '';
let place: ReturnType<typeof getConsoleSocketPaths>;

beforeEach(() => {
  const folder = makeTemporaryDirectory();
  onTestFinished(() => folder.remove());
  dataDir = folder.path;
  place = getConsoleSocketPaths(dataDir);
});

const find = (patienceMs = 10_000) => connectToService({ dataDir, version: VERSION, handshakeTimeoutMs: patienceMs });

async function attach(): Promise<AttachedService> {
  const found = await find();
  if (found.kind !== 'attached') throw new Error(JSON.stringify(found));
  onTestFinished(() => found.service.disconnect());
  return found.service;
}

/** A service whose commands are answered by `handle`. */
async function openReception(
  handle: (inbound: Inbound, chat: ConsoleServer) => Promise<unknown>,
): Promise<ConsoleServer> {
  const log = createMemoryLog();
  const reception = createConsoleServer({ dataDir, version: VERSION, osUser: 'lockstep', ids: createIds(), log });
  const host: ConsoleHost = {
    async handle(inbound) {
      await handle(inbound, reception);
      return { kind: 'handled', runs: [], background: false };
    },
    settled: () => Promise.resolve(null),
    findRun: () => Promise.resolve(null),
    outboxIdle: () => Promise.resolve(),
    clusterNames: () => ['prod'],
  };
  reception.open(host);
  onTestFinished(() => {
    reception.stopAccepting();
    reception.close();
  });
  while (!existsSync(place.socket)) await new Promise(setImmediate);
  return reception;
}

/** Something else behind the socket. */
async function listen(onConnection: (socket: Socket) => void): Promise<Server> {
  mkdirSync(place.directory);
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined));
    onConnection(socket);
  });
  server.listen(place.socket);
  await once(server, 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return server;
}

const typed = (text: string, detached = new AbortController().signal): Inbound => ({
  deliveryId: 'd',
  // Who one is on the machine is not for the console to say.
  person: { platform: 'console', id: 'alice', displayName: 'alice', groups: [], osUser: 'somebody else' },
  address: CONSOLE_ADDRESS,
  body: { kind: 'line', text },
  detached,
});

const card = (text: string) => ({
  message: { summary: text, tone: 'neutral', blocks: [], actions: [] } as const,
  data: null,
});

test('only the owner of the data directory gets in, and the service finds out who that is', async () => {
  const heard: Inbound[] = [];
  await openReception((inbound) => Promise.resolve(heard.push(inbound)));
  expect(statSync(place.directory).mode & 0o777).toBe(0o700);
  const service = await attach();
  expect(statSync(place.socket).mode & 0o777).toBe(0o600);
  expect(service).toMatchObject({ osUser: 'lockstep', clusters: ['prod'], pid: process.pid });
  await service.backend.handle(typed('status'));
  expect(heard[0]).toMatchObject({ person: { id: 'alice', osUser: 'lockstep' }, body: { text: 'status' } });
  expect(readdirSync(place.directory)).toEqual(['socket']);
});

test('each console gets the answers to what was typed there, and they are out before the line is complete', async () => {
  await openReception((inbound, chat) =>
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
  await Promise.all(consoles.map(({ backend }, index) => backend.handle(typed(`from ${index}`))));
  expect(shown).toEqual([['from 0'], ['from 1']]);
});

test('whoever leaves or no longer waits is not waited for, and what is said there is said', async () => {
  const waiting: AbortSignal[] = [];
  const reception = await openReception(
    ({ detached }) =>
      new Promise<void>((resolve) => {
        waiting.push(detached);
        detached.addEventListener('abort', () => resolve(), { once: true });
      }),
  );
  const service = await attach();
  const enough = new AbortController();
  const answered = service.backend.handle(typed('wait', enough.signal));
  while (waiting.length === 0) await new Promise(setImmediate);
  enough.abort();
  expect((await answered).kind).toBe('handled');
  const second = service.backend.handle(typed('wait'));
  while (waiting.length === 1) await new Promise(setImmediate);
  service.disconnect();
  await second;
  while (!waiting[1]?.aborted) await new Promise(setImmediate);
  const address = { ...CONSOLE_ADDRESS, channel: 'console-of-yesterday' };
  expect(await reception.post(address, card('late'), 'm1')).toEqual({ kind: 'delivered', externalId: 'm1' });
});

test('a service that ends takes nothing new, says so, and sends everybody away', async () => {
  let count = 0;
  const reception = await openReception(() => Promise.resolve((count += 1)));
  const service = await attach();
  const shown: string[] = [];
  const post = async (_address: unknown, { message }: ReturnType<typeof card>) => shown.push(JSON.stringify(message));
  service.forwardTo({ platform: 'console', post, edit: post } as never);
  reception.stopAccepting();
  await service.backend.handle(typed('status'));
  expect([count, shown.join()]).toEqual([0, expect.stringContaining('Lockstep is ending')]);
  reception.close();
  await service.backend.runsIdle();
  expect(await service.backend.handle(typed('status'))).toMatchObject({ kind: 'threw' });
  expect(service.gone.aborted).toBe(true);
});

test.each([
  ['no JSON', 'hello\n'],
  ['a command before it said who it is', '{"kind":"typed","ask":1,"name":"a","body":{"kind":"line","text":"runs"}}\n'],
  [
    'a name that is none',
    '{"kind":"here"}\n{"kind":"typed","ask":1,"name":"a b","body":{"kind":"line","text":"runs"}}\n',
  ],
  ['an event of another platform', '{"kind":"here"}\n{"kind":"typed","ask":1,"name":"a","body":{"kind":"note"}}\n'],
  ['a line without an end', 'x'.repeat(600_000)],
])('%s ends the connection and nothing else', async (_what, sent) => {
  let count = 0;
  await openReception(() => Promise.resolve((count += 1)));
  const socket = createConnection(place.socket).on('error', () => undefined);
  const closed = new Promise((resolve) => socket.on('close', resolve));
  socket.resume().write(sent);
  await closed;
  expect(count).toBe(0);
  expect((await attach()).osUser).toBe('lockstep');
});

test('where nothing listens there is no service, whatever a killed one left', async () => {
  expect(await find()).toEqual({ kind: 'none' });
  mkdirSync(place.directory);
  writeFileSync(place.socket, '');
  expect(await find()).toEqual({ kind: 'none' });
  // The next service takes the place.
  await openReception(() => Promise.resolve());
  while ((await find()).kind === 'none') await new Promise(setImmediate);
  expect((await attach()).osUser).toBe('lockstep');
});

test('in a directory with a very long name the service runs on without consoles, and says why', () => {
  const log = createMemoryLog();
  const long = join(dataDir, 'x'.repeat(100));
  mkdirSync(long);
  createConsoleServer({ dataDir: long, version: VERSION, osUser: 'lockstep', ids: createIds(), log }).open(
    {} as ConsoleHost,
  );
  expect(log.lines).toMatchObject([{ level: 'warn', fields: { reason: expect.stringContaining('longer than 103') } }]);
  expect(readdirSync(long)).toEqual([]);
});

test('a service that stands still is told from one that is not there', async () => {
  await listen(() => undefined);
  const found = await find(50);
  expect(found).toMatchObject({ kind: 'problem', problem: { text: expect.stringContaining('does not answer') } });
});

test('a service of another version is named with both versions', async () => {
  await listen((socket) => socket.write('{"kind":"hello","lockstep":"1.2.2","pid":1,"proof":"m1"}\n'));
  const found = await find();
  expect(JSON.stringify(found)).toMatch(/is Lockstep 1\.2\.2, and this is 1\.2\.3/);
});

test('what is no Lockstep does not answer either', async () => {
  await listen((socket) => socket.write('220 mail.example.com ESMTP\r\n'));
  expect(await find()).toMatchObject({ kind: 'problem' });
});
