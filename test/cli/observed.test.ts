/** What a probe and a scraper get from a service on this machine. */
import { createServer } from 'node:net';
import { once } from 'node:events';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openStore } from '../../src/adapters/sqlite/open-store.ts';
import { startMonitoringServer } from '../../src/cli/monitoring.ts';
import { aDraft, aRun, T0 } from '../contract/store-fixtures.ts';
import { aCluster } from '../support/cluster.ts';
import { samplesOf } from '../support/metrics.ts';
import { createManualTimers, createMemoryLog } from '../support/ssh/system.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';

const cleanup = [];
let now = 0;
let timers;
let log;

beforeEach(() => {
  now = 0;
  timers = createManualTimers();
  log = createMemoryLog();
});
afterEach(async () => {
  for (const end of cleanup.splice(0).toReversed()) await end();
});

function open(port = 0) {
  const clock = { monotonicMs: () => now };
  const observed = startMonitoringServer({ port, host: '127.0.0.1', version: '1.2.3', clock, timers, log });
  cleanup.push(() => observed.stop());
  return observed;
}

async function reader(observed) {
  const port = await observed.listening;
  return async (path, init = {}) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, init);
    return { status: response.status, type: response.headers.get('content-type'), text: await response.text() };
  };
}

function aStore() {
  const folder = makeTemporaryDirectory();
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 } });
  if (!opened.ok) throw new Error(opened.error.text);
  cleanup.push(async () => {
    await opened.value.close();
    folder.remove();
  });
  return opened.value;
}

const chat = (platform, up) => ({ platform, isUp: () => up.includes(platform) });

test('a service that waits for its data is healthy and not ready', async () => {
  const read = await reader(open());
  expect(await read('/healthz')).toMatchObject({ status: 200, text: 'ok\n' });
  expect(await read('/readyz')).toMatchObject({ status: 503 });
  expect(await read('/metrics')).toMatchObject({ status: 200, type: expect.stringContaining('text/plain') });
});

test('one whose loop stands still is not healthy, unless it ends', async () => {
  const observed = open();
  const read = await reader(observed);
  now = 200_000;
  expect(await read('/healthz')).toMatchObject({ status: 503, text: expect.stringContaining('200 s') });
  observed.heartbeat();
  expect((await read('/healthz')).status).toBe(200);
  now = 900_000;
  observed.markShuttingDown();
  expect((await read('/healthz')).status).toBe(200);
  expect((await read('/readyz')).status).toBe(503);
});

test('it is ready while people can reach it by one chat, and says which is away', async () => {
  const observed = open();
  const read = await reader(observed);
  const up = ['slack', 'discord'];
  observed.attach({ store: aStore(), clusters: [aCluster()], chats: [chat('slack', up), chat('discord', up)] });
  expect(await read('/readyz')).toMatchObject({ status: 200, text: 'slack: connected\ndiscord: connected\n' });
  up.pop();
  expect(await read('/readyz')).toMatchObject({ status: 200, text: 'slack: connected\ndiscord: not connected\n' });
  up.pop();
  expect((await read('/readyz')).status).toBe(503);
});

test('a store that can not be read is no ready service, and the cause goes into the log alone', async () => {
  const observed = open();
  const read = await reader(observed);
  const fails = () => Promise.reject(new Error('disk I/O error'));
  observed.attach({ store: { getMeta: fails, dueCards: fails, countRuns: () => [] }, clusters: [], chats: [] });
  for (const path of ['/readyz', '/metrics']) {
    const answer = await read(path);
    expect(answer.status).toBe(503);
    expect(answer.text).not.toContain('disk');
  }
  expect(log.lines.map(({ level }) => level)).toEqual(['error', 'error']);
});

test('metrics tell of runs and of cards that wait, and name neither runs nor people', async () => {
  const observed = open();
  const read = await reader(observed);
  const store = aStore();
  const run = aRun();
  await store.draftRun(aDraft(run));
  const platforms = [...new Set((await store.dueCards(T0 * 2)).map(({ address }) => address.platform))];
  const chats = platforms.map((platform) => chat(platform, platforms));
  observed.attach({ store, clusters: [{ ...aCluster(), watchEveryMs: 60_000 }], chats });
  await read('/metrics');
  now = 30_000;
  const { text } = await read('/metrics');
  expect(samplesOf(text, 'lockstep_approvals_pending')).toEqual(['1']);
  expect(samplesOf(text, 'lockstep_oldest_waiting_card_seconds')).toEqual([`{platform="${platforms[0]}"} 30`]);
  for (const secret of [run.id, run.requestedBy, run.requesterDescribedAs]) expect(text).not.toContain(secret);
});

test('other paths and other methods are refused', async () => {
  const read = await reader(open());
  expect(await read('/')).toMatchObject({ status: 404, text: 'There are /healthz, /readyz, /metrics.\n' });
  expect((await read('/__proto__')).status).toBe(404);
  expect((await read('/metrics', { method: 'POST' })).status).toBe(405);
});

test('a port that is taken is tried again until it is free', async () => {
  const holder = createServer().listen(0, '127.0.0.1');
  await once(holder, 'listening');
  const { port } = holder.address();
  const observed = open(port);
  await expect.poll(() => timers.waiting()).toEqual([5000]);
  expect(log.lines).toMatchObject([{ level: 'warn', fields: { reason: expect.stringContaining('EADDRINUSE') } }]);
  holder.close();
  await once(holder, 'close');
  timers.elapse(5000);
  expect(await observed.listening).toBe(port);
});
