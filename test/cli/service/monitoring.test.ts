/** The health, readiness and metrics endpoints, tested over HTTP on the loopback interface. */
import { createServer } from 'node:net';
import { once } from 'node:events';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { startMonitoringServer } from '../../../src/cli/service/monitoring.ts';
import { aDraft, aRun, T0 } from '../../support/contract/store-fixtures.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { listMetricSamples } from '../../support/records/metrics.ts';
import { createManualTimers, createMemoryLog } from '../../support/ssh/system.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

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
  for (const dispose of cleanup.splice(0).toReversed()) await dispose();
});

function startServer(port = 0) {
  const clock = { monotonicMs: () => now };
  const monitoring = startMonitoringServer({ port, host: '127.0.0.1', version: '1.2.3', clock, timers, log });
  cleanup.push(() => monitoring.stop());
  return monitoring;
}

async function createClient(monitoring) {
  const port = await monitoring.listening;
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

test('a service that is waiting for its database is healthy but not ready', async () => {
  const read = await createClient(startServer());
  expect(await read('/healthz')).toMatchObject({ status: 200, text: 'ok\n' });
  expect(await read('/readyz')).toMatchObject({ status: 503 });
  expect(await read('/metrics')).toMatchObject({ status: 200, type: expect.stringContaining('text/plain') });
});

test('a service whose event loop has stalled is unhealthy, unless it is shutting down', async () => {
  const monitoring = startServer();
  const read = await createClient(monitoring);
  now = 200_000;
  expect(await read('/healthz')).toMatchObject({ status: 503, text: expect.stringContaining('3 min 20 s') });
  monitoring.heartbeat();
  expect((await read('/healthz')).status).toBe(200);
  now = 900_000;
  monitoring.markShuttingDown();
  expect((await read('/healthz')).status).toBe(200);
  expect((await read('/readyz')).status).toBe(503);
});

test('the service is ready while at least one chat platform is connected, and reports the state of each', async () => {
  const monitoring = startServer();
  const read = await createClient(monitoring);
  const up = ['slack', 'discord'];
  monitoring.attach({ store: aStore(), clusters: [aCluster()], chats: [chat('slack', up), chat('discord', up)] });
  expect(await read('/readyz')).toMatchObject({ status: 200, text: 'slack: connected\ndiscord: connected\n' });
  up.pop();
  expect(await read('/readyz')).toMatchObject({ status: 200, text: 'slack: connected\ndiscord: not connected\n' });
  up.pop();
  expect((await read('/readyz')).status).toBe(503);
});

test('a service without a chat platform is ready once its database is open', async () => {
  const monitoring = startServer();
  const read = await createClient(monitoring);
  monitoring.attach({ store: aStore(), clusters: [aCluster()], chats: [] });
  expect((await read('/readyz')).status).toBe(200);
});

test('an unreadable database makes the service not ready, and the cause appears only in the log', async () => {
  const monitoring = startServer();
  const read = await createClient(monitoring);
  const fails = () => {
    throw new Error('disk I/O error');
  };
  monitoring.attach({ store: { getMeta: fails, dueCards: fails, countRuns: () => [] }, clusters: [], chats: [] });
  for (const path of ['/readyz', '/metrics']) {
    const response = await read(path);
    expect(response.status).toBe(503);
    expect(response.text).not.toContain('disk');
  }
  expect(log.lines.map(({ level }) => level)).toEqual(['error', 'error']);
});

test('metrics report pending approvals and undelivered cards without exposing run ids or user names', async () => {
  const monitoring = startServer();
  const read = await createClient(monitoring);
  const store = aStore();
  const run = aRun();
  await store.draftRun(aDraft(run));
  const platforms = [...new Set(store.dueCards(T0 * 2).map(({ address }) => address.platform))];
  const chats = platforms.map((platform) => chat(platform, platforms));
  monitoring.attach({ store, clusters: [{ ...aCluster(), watchEveryMs: 60_000 }], chats });
  await read('/metrics');
  now = 30_000;
  const { text } = await read('/metrics');
  expect(listMetricSamples(text, 'lockstep_approvals_pending')).toEqual(['1']);
  expect(listMetricSamples(text, 'lockstep_oldest_waiting_card_seconds')).toEqual([`{platform="${platforms[0]}"} 30`]);
  for (const secret of [run.id, run.requestedBy, run.requesterDescribedAs]) expect(text).not.toContain(secret);
});

test('other paths and other methods are refused', async () => {
  const read = await createClient(startServer());
  expect(await read('/')).toMatchObject({ status: 404, text: 'Available paths: /healthz, /readyz, /metrics.\n' });
  expect((await read('/__proto__')).status).toBe(404);
  expect((await read('/metrics', { method: 'POST' })).status).toBe(405);
});

test('a port that is in use is retried until it is free', async () => {
  const otherServer = createServer().listen(0, '127.0.0.1');
  await once(otherServer, 'listening');
  const { port } = otherServer.address();
  const monitoring = startServer(port);
  await expect.poll(() => timers.waiting()).toEqual([5000]);
  expect(log.lines).toMatchObject([{ level: 'warn', fields: { reason: expect.stringContaining('EADDRINUSE') } }]);
  otherServer.close();
  await once(otherServer, 'close');
  timers.elapse(5000);
  expect(await monitoring.listening).toBe(port);
});
