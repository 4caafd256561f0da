/**
 * Socket Mode: one socket after another (https://docs.slack.dev/apis/events-api/using-socket-mode). Slack replaces each of them every
 * few hours, and says so before. Owns that the next one is open before the last one is closed, since a command that meets no socket
 * fails for its person; and what Slack says of the app's other sockets. The SDK closes a socket as soon as its end is announced, and
 * then waits 5 s for an answer that does not come: it is not shown those announcements.
 */
import { SocketModeReceiver, type App, type Logger, type webApi } from '@slack/bolt';
import type { SocketModeClient } from '@slack/socket-mode';
import type { Log, Timers } from '../../ports/system.ts';
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { stringOf } from './json.ts';
import { SLACK_CONNECTION } from '../../messages/slack/connection.ts';

/** One way to receive. */
export interface Link {
  /** Resolves once it is there; what was open before is closed then. */
  open(): Promise<unknown>;
  /** Resolves when another connection is needed: with Slack's reason where it refuses this one. */
  ended(): Promise<string | null>;
  close(): Promise<void>;
}

export interface SocketOptions {
  readonly appToken: string;
  readonly logger: Logger;
  readonly clientOptions: webApi.WebClientOptions;
  readonly timers: Timers;
  readonly log: Log;
}

export interface SocketLink extends Link {
  /** Sockets of other programs that Slack gives this app's commands to, as it said last. */
  others(): number;
}

/** `connect` replaces its internal `ws_message` listeners, so `package.json` pins the version that Bolt would leave open. */
type Client = SocketModeClient;

/** What Slack says before it ends a socket, where that is no ordinary replacement. */
const REFUSED: Readonly<Record<string, string>> = {
  link_disabled: SLACK_CONNECTION.socketModeOff(),
  too_many_websockets: SLACK_CONNECTION.tooManySockets(),
};
const OPEN_LIMIT_MS = 20_000;
const CLOSE_MS = 500;

/** With Slack's reason in our words. */
export class SocketRefused extends Error {}

export function createSocketLink(options: SocketOptions, app: () => App): SocketLink {
  const { timers, log } = options;
  const open = new Set<Client>();
  let others = 0;
  let current: Promise<string | null> = Promise.resolve(null);

  function hear(frame: unknown): void {
    const count = isRecord(frame) ? frame['num_connections'] : null;
    if (typeof count !== 'number') return;
    // Its own is counted, and those that are about to be closed.
    others = Math.max(0, count - open.size);
    if (others > 0)
      log.warn('other programs take commands of this Slack app too; each needs an app of its own', { others });
  }

  /** Resolves with its end. */
  async function connect(): Promise<{ readonly end: Promise<string | null> }> {
    const { appToken, logger, clientOptions } = options;
    const installerOptions = { clientOptions };
    const receiver = new SocketModeReceiver({ appToken, logger, installerOptions, autoReconnectEnabled: false });
    receiver.init(app());
    const { client } = receiver;
    let announce: (why: string | null) => void = () => undefined;
    let refused: string | null = null;
    const end = new Promise<string | null>((resolve) => {
      announce = resolve;
    });
    const handlers = client.listeners('ws_message');
    client.removeAllListeners('ws_message');
    client.on('ws_message', (data: unknown, isBinary: unknown) => {
      const frame = frameOf(data);
      const type = stringOf(frame, 'type');
      if (type === 'hello') hear(frame);
      if (type !== 'disconnect') {
        for (const handle of handlers) handle(data, isBinary);
        return;
      }
      refused = REFUSED[stringOf(frame, 'reason') ?? ''] ?? null;
      announce(refused);
    });
    client.on('disconnected', () => {
      open.delete(client);
      announce(refused);
    });
    open.add(client);
    try {
      await within(OPEN_LIMIT_MS, client.start());
    } catch (error) {
      forget(client);
      throw refused === null ? error : new SocketRefused(refused);
    }
    return { end };
  }

  async function within(ms: number, opening: Promise<unknown>): Promise<void> {
    const enough = new AbortController();
    const outcome = await Promise.race([opening, timers.sleep(ms, enough.signal)]).finally(() => enough.abort());
    if (outcome !== 'elapsed') return;
    opening.catch(() => undefined);
    throw new SocketRefused(SLACK_CONNECTION.noSocket(ms / 1000));
  }

  /** Slack answers the closing and leaves the connection open: asked a second time, the SDK cuts it. */
  async function cut(client: Client): Promise<void> {
    if (!open.has(client)) return;
    const closed = client.disconnect();
    const enough = new AbortController();
    const outcome = await Promise.race([closed, timers.sleep(CLOSE_MS, enough.signal)]);
    enough.abort();
    if (outcome === 'elapsed') await client.disconnect();
  }

  function forget(client: Client): void {
    cut(client).catch((error: unknown) => log.debug('closing a Slack socket', { reason: String(error) }));
  }

  return {
    others: () => others,
    async open() {
      const before = [...open];
      current = (await connect()).end;
      for (const client of before) forget(client);
    },
    ended: () => current,
    async close() {
      await Promise.all([...open].map(cut));
    },
  };
}

function frameOf(data: unknown): unknown {
  return typeof data === 'string' ? parseJson(data) : undefined;
}
