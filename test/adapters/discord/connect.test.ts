import { EventEmitter, getEventListeners } from 'node:events';
import { Events, type Client, type ClientOptions } from 'discord.js';
import { describe, expect, test, vi } from 'vitest';
import { createConnection } from '../../../src/adapters/discord/connect.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import type { Timers } from '../../../src/ports/system.ts';
import { createRecordingLog, httpError } from './support/fakes.ts';

/** A fake of the parts of the discord.js client that the connection uses. */
class FakeClient extends EventEmitter {
  readonly options: ClientOptions;
  readonly #login: (client: FakeClient) => Promise<string>;
  destroyed = 0;
  constructor(options: ClientOptions, login: (client: FakeClient) => Promise<string>) {
    super();
    this.options = options;
    this.#login = login;
  }
  login(): Promise<string> {
    return this.#login(this);
  }
  isReady(): boolean {
    return this.destroyed === 0;
  }
  destroy(): Promise<void> {
    this.destroyed += 1;
    return Promise.resolve();
  }
}

const ready = (client: FakeClient): Promise<string> => {
  client.emit(Events.ClientReady, { user: { tag: 'lockstep#1' } });
  return Promise.resolve('token');
};
const never = (): Promise<string> => new Promise(() => {});

/**
 * Returns timers that record each sleep and finish it immediately. The exception is the 10 s readiness timeout, which
 * only fires if `limitMs` is set.
 */
function createRecordingTimers(sleeps: number[], limitMs: number | null): Timers {
  return {
    sleep: (ms, signal) => {
      sleeps.push(ms);
      if (signal?.aborted === true) return Promise.resolve('aborted');
      if (ms === 10_000 && limitMs === null) {
        return new Promise((resolve) => signal?.addEventListener('abort', () => resolve('aborted'), { once: true }));
      }
      return createTimers().sleep(0, signal);
    },
  };
}

function setUp(logins: ((client: FakeClient) => Promise<string>)[], limitMs: number | null = null) {
  const { log, logs } = createRecordingLog();
  const clients: FakeClient[] = [];
  const sleeps: number[] = [];
  const time = { ms: 0 };
  const timers = createRecordingTimers(sleeps, limitMs);
  const connection = createConnection({
    clock: { monotonicMs: () => time.ms },
    token: 't',
    rest: {},
    log,
    timers,
    readyLimitMs: 10_000,
    createClient: (options) => {
      const client = new FakeClient(options, logins[clients.length] ?? never);
      clients.push(client);
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the part of the client that is used
      return client as unknown as Client;
    },
  });
  return { connection, told: logs, clients, sleeps, time, timers };
}

describe('the Discord connection', () => {
  test('requests only the Guilds intent and disables mentions by default', async () => {
    const { connection, clients } = setUp([ready]);
    expect(await connection.start(() => {})).toEqual({ kind: 'ready', as: 'lockstep#1' });
    expect(clients[0]?.options).toMatchObject({ intents: [1], allowedMentions: { parse: [] } });
    await connection.stop();
    expect(clients[0]?.destroyed).toBe(1);
  });

  test('logs client errors instead of letting them crash the process', async () => {
    const { connection, clients, told } = setUp([ready]);
    await connection.start(() => {});
    clients[0]?.emit(Events.Error, new Error('a listener threw'));
    expect(told).toMatchObject([{ level: 'error' }]);
    await connection.stop();
  });

  test('retries with a new client when Discord is unreachable', async () => {
    const { connection, clients, sleeps } = setUp([() => Promise.reject(httpError(503)), ready]);
    expect(await connection.start(() => {})).toMatchObject({ kind: 'ready' });
    expect(clients.map(({ destroyed }) => destroyed)).toEqual([1, 0]);
    expect(sleeps).toEqual([10_000, 2_000]);
    await connection.stop();
  });

  test('keeps no listener for a client that it has replaced', async () => {
    const unreachable = (): Promise<string> => Promise.reject(httpError(503));
    const { connection, timers } = setUp([unreachable, unreachable, unreachable, ready]);
    const sleep = vi.spyOn(timers, 'sleep');
    await connection.start(() => {});
    const stopping = sleep.mock.lastCall?.[1] ?? expect.unreachable();
    expect(getEventListeners(stopping, 'abort')).toHaveLength(1);
    await connection.stop();
  });

  test('logs which token was rejected and waits 5 minutes before retrying', async () => {
    const rejectToken = (): Promise<string> =>
      Promise.reject(Object.assign(new Error('invalid'), { code: 'TokenInvalid' }));
    const { connection, told, sleeps } = setUp([rejectToken, ready]);
    await connection.start(() => {});
    expect(told[0]).toMatchObject({
      level: 'warn',
      fields: { reason: expect.stringContaining('DISCORD_BOT_TOKEN') as string },
    });
    expect(sleeps).toEqual([10_000, 300_000]);
    await connection.stop();
  });

  test('reports not-yet when Discord does not respond within the readiness timeout', async () => {
    const { connection } = setUp([never], 1);
    expect(await connection.start(() => {})).toEqual({ kind: 'not-yet', reason: 'Discord has not responded yet.' });
    await connection.stop();
  });

  test('creates a new client after Discord closes the connection permanently', async () => {
    const { connection, clients, told } = setUp([ready, never]);
    await connection.start(() => {});
    clients[0]?.emit(Events.ShardDisconnect, { code: 4014 }, 0);
    while (clients.length < 2) await new Promise((resolve) => setImmediate(resolve));
    expect(told).toMatchObject([{ fields: { reason: expect.stringContaining('intents') as string } }]);
    await connection.stop();
    expect(clients.map(({ destroyed }) => destroyed)).toEqual([1, 1]);
  });

  test('replaces a crashed client with exponential backoff', async () => {
    const { connection, clients, sleeps } = setUp([ready, ready, ready]);
    await connection.start(() => {});
    for (const count of [2, 3]) {
      connection.reconnect();
      while (clients.length < count) await new Promise((resolve) => setImmediate(resolve));
    }
    await connection.stop();
    expect(clients.map(({ destroyed }) => destroyed)).toEqual([1, 1, 1]);
    expect(sleeps).toEqual([10_000, 15_000, 30_000]);
  });

  test('starts the backoff anew after a long time without a crash', async () => {
    const { connection, clients, sleeps, time } = setUp([ready, ready, ready]);
    await connection.start(() => {});
    for (const count of [2, 3]) {
      time.ms += 3_600_000;
      connection.reconnect();
      while (clients.length < count) await new Promise((resolve) => setImmediate(resolve));
    }
    await connection.stop();
    expect(sleeps).toEqual([10_000, 15_000, 15_000]);
  });

  test('can be stopped twice, and before it was started', async () => {
    const { connection, clients } = setUp([]);
    await connection.stop();
    await connection.stop();
    expect(clients).toEqual([]);

    const started = setUp([ready]);
    await started.connection.start(() => {});
    await started.connection.stop();
    await started.connection.stop();
    expect(started.clients.map(({ destroyed }) => destroyed)).toEqual([1]);
  });
});
