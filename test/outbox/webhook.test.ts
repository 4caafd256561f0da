/** The outbox delivers timeline entries to a webhook, here an HTTP server on loopback. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createWebhook } from '../../src/adapters/webhook/http.ts';
import { checkWebhook } from '../../src/cli/service/chats.ts';
import { createOutbox } from '../../src/outbox/outbox.ts';
import { anEntry } from '../support/contract/store-fixtures.ts';
import { createFakeTime } from '../support/system/fake-clock.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';

/** The receiver answers with `statuses` in turn, and then with 200. */
async function setUp(statuses: number[] = []) {
  const received = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      received.push({ ...body, login: request.headers.authorization });
      return response.writeHead(statuses.shift() ?? 200, { location: '/elsewhere' }).end();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `http://ops:p%40ss@127.0.0.1:${server.address().port}/s3cret`;
  const [store, time, logged] = [createMemoryStore(), createFakeTime(), []];
  const log = { ...SILENT_LOG, warn: (...line) => logged.push(line) };
  const append = (kind, more = {}) =>
    store.appendTimeline(
      [anEntry('It happened.', { kind, cluster: 'prod', run: null, actor: 'lockstep', ...more })],
      time.clock.nowMs(),
    );
  async function start(more = {}) {
    const outbox = createOutbox({ store, chats: new Map(), webhook: createWebhook(url), ...time, log, ...more });
    onTestFinished(() => outbox.stop());
    await outbox.idle();
    return outbox;
  }
  return { received, server, url, time, logged, append, start };
}

test('skips a reminder that is outdated', async () => {
  const { received, append, start } = await setUp();
  const outbox = await start({ isOutdatedReminder: ({ says }) => says?.[0].code === 'reminder' });
  await append('watch-said', { says: [{ code: 'reminder' }] });
  await append('incident-resolved');
  await outbox.idle();
  expect(received.map(({ event }) => event)).toEqual(['incident.resolved']);
});

test('sends a backlog that takes several rounds, and skips none of it', async () => {
  const { received, append, start } = await setUp();
  await (await start()).stop();
  for (let sequence = 1; sequence <= 650; sequence += 1)
    await append([200, 201, 650].includes(sequence) ? 'incident-resolved' : 'note');
  await start();
  expect(received.map(({ event }) => event)).toEqual(Array(3).fill('incident.resolved'));
});

test('sends each event once and in order, also across a restart, and none from before the webhook was set', async () => {
  const { received, append, start } = await setUp();
  await append('incident-opened');
  const outbox = await start();
  for (const kind of ['incident-opened', 'finding-appeared', 'approval-asked', 'run-paused']) await append(kind);
  await append('approval-asked', { actor: 'alice' });
  await outbox.idle();
  await outbox.stop();
  await append('watch-said', { says: [{ code: 'trouble', mentions: true }] });
  for (const kind of ['watch-said', 'run-ended', 'incident-resolved']) await append(kind);
  await start();
  expect(received.map(({ event }) => event)).toEqual([
    'incident.opened',
    'run.paused',
    'approval.requested',
    'incident.updated',
    'run.ended',
    'incident.resolved',
  ]);
  expect(new Set(received.map(({ id }) => id)).size).toBe(6);
  expect(received[0]).toMatchObject({
    cluster: 'prod',
    text: 'prod: It happened. Next: lockstep status prod',
    login: `Basic ${btoa('ops:p@ss')}`,
  });
});

test('retries with the same ID, follows no redirect, skips a rejected body, and never logs the URL', async () => {
  const { received, logged, append, start } = await setUp([503, 302, 200, 400]);
  const outbox = await start();
  for (const kind of ['incident-opened', 'run-paused', 'run-ended']) await append(kind);
  outbox.kick();
  await expect.poll(() => received).toHaveLength(5);
  expect(received.map(({ event }) => event)).toEqual([...Array(3).fill('incident.opened'), 'run.paused', 'run.ended']);
  expect(new Set(received.slice(0, 3).map(({ id }) => id)).size).toBe(1);
  expect(JSON.stringify(logged)).toMatch(/^(?!.*(?:s3cret|127\.0)).*HTTP 503/);
});

test('quoted text cannot mention anyone', async () => {
  const { received, append, start } = await setUp();
  const outbox = await start();
  await append('incident-opened', { text: '<!channel> @all\n\u001b[2J' });
  await outbox.idle();
  expect(received[0].text).toContain('channel');
  for (const active of ['<!', '@all', '\n', '\u001b']) expect(received[0].text).not.toContain(active);
});

test('only an extra event has the plan, so that the bodies of the others stay small', async () => {
  const { received, url } = await setUp();
  const fates = [{ project: 'shop', name: 'web1', member: 'm1', fate: 'stopped', reboot: 'always' }];
  const event = { id: 'a', at: 0, cluster: 'prod', text: 'It happened.' };
  await createWebhook(url).send({ ...event, event: 'run.ended' });
  await createWebhook(url).send({ ...event, event: 'run.scheduled', plan: { strategy: 'reboot', startsAt: 0, fates } });
  const plan = { strategy: 'reboot', startsAt: '1970-01-01T00:00:00.000Z', fates };
  expect(received[1]).toEqual({ ...received[0], event: 'run.scheduled', ...plan });
  expect(received[0]).not.toHaveProperty('fates');
});

test('doctor sends a test event, and says why it failed without showing the URL', async () => {
  const { received, server, url, time } = await setUp([200, 403]);
  const check = () => checkWebhook({ webhookUrl: url }, time.clock);
  expect(await check()).toMatchObject([{ id: 'webhook', state: 'ok' }]);
  expect(received).toMatchObject([{ event: 'test' }]);
  expect(await check()).toMatchObject([{ state: 'fail', detail: 'The receiver answered with HTTP 403.' }]);
  server.closeAllConnections();
  await once(server.close(), 'close');
  expect(JSON.stringify(await check())).toMatch(/^(?!.*(?:s3cret|127\.0)).*cannot be reached/);
});

test('a receiver that is too slow is not called unreachable', async () => {
  const { url, time } = await setUp();
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(AbortSignal.abort());
  onTestFinished(() => timeout.mockRestore());
  expect(await checkWebhook({ webhookUrl: url }, time.clock)).toMatchObject([
    { state: 'fail', detail: 'The receiver did not answer within 10 s.' },
  ]);
});
