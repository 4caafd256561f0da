/**
 * The SDK's app and its connection: Socket Mode or signed HTTP. Owns when it counts as there, and that it is tried again for as long
 * as Lockstep runs. The SDK's own reconnecting is off: it waits 5 s after every recycled socket, and a refused token while it
 * reconnects is a rejection that nobody can catch and that would end the process.
 */
import { App, HTTPReceiver, webApi, type Logger, type Receiver } from '@slack/bolt';
import type { Started } from '../../app/inbound/chat-api.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import type { Failure } from '../chat-common/refusals.ts';
import { clientOptions, type SlackApi } from './api.ts';
import { failureOf } from './errors.ts';
import { stringOf } from './json.ts';
import { EVENTS_PATH } from './registration.ts';
import { createSocketLink, SocketRefused, type Link } from './socket.ts';
import { SLACK_CONNECTION } from '../../messages/slack/connection.ts';

/** How Slack reaches us. */
export type Receive =
  | { readonly kind: 'socket'; readonly appToken: string }
  /** `host`: the address to listen on; that of this machine alone without one. */
  | { readonly kind: 'http'; readonly signingSecret: string; readonly port: number; readonly host?: string };

export interface ConnectOptions {
  readonly botToken: string;
  readonly receive: Receive;
  readonly apiUrl: string | null;
  readonly api: SlackApi;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly log: Log;
  readonly logger: Logger;
  /** How long `start` waits before it says `not-yet`, in ms. */
  readonly readinessMs: number;
}

export interface Connection {
  readonly app: App;
  /** The bot's own user id; null until Slack said it. */
  readonly botUser: () => string | null;
  /** Ids of the workspace and of its organisation; empty until Slack said them. */
  readonly homes: () => readonly string[];
  readonly isUp: () => boolean;
  /** Why it is not there, in words; null while it is, and before it was tried. */
  readonly trouble: () => string | null;
  /** Other programs that take commands of the same app. */
  readonly others: () => number;
  /** Asks Slack for the address of a socket; null in HTTP mode. */
  readonly openSocket: (() => Promise<unknown>) | null;
  start(): Promise<Started>;
  /** What is there is given up, and another connection made. */
  renew(): void;
  stop(): Promise<void>;
}

interface Self {
  readonly user: string;
  readonly bot: string | null;
  readonly as: string;
  readonly homes: readonly string[];
}

/** A connection that ends before was as good as none. */
const STEADY_MS = 10_000;
const CLOSE_LIMIT_MS = 2_000;
const FIRST_PAUSE_MS = 250;
const MOST_PAUSE_MS = 30_000;

export function createConnection(options: ConnectOptions): Connection {
  const { botToken, clock, timers, log, api } = options;
  const stopping = new AbortController();
  const { receiver, link, openSocket, others, where } = receiverOf(options, () => app);
  let self: Self | null = null;
  let isUp = false;
  let loop: Promise<void> | null = null;
  let reason = SLACK_CONNECTION.notYet();
  let announce: (started: Started) => void = () => undefined;
  const first = new Promise<Started>((resolve) => {
    announce = resolve;
  });
  const app: App = new App({
    receiver,
    logger: options.logger,
    clientOptions: clientOptions(options),
    convoStore: false,
    // No question to Slack between an event and its acknowledgement.
    authorize: () =>
      Promise.resolve({
        botToken,
        ...(self === null ? {} : { botUserId: self.user }),
        ...(self?.bot === null || self === null ? {} : { botId: self.bot }),
      }),
  });
  app.error((error) => {
    log.error('a Slack event could not be handled', {}, error);
    return Promise.resolve();
  });

  async function connectOnce(): Promise<void> {
    self ??= selfOf(await api.call('auth.test', {}));
    await link.open();
    isUp = true;
    log.info('connected to Slack', { as: self.as });
    announce({ kind: 'ready', as: `${self.as}${where}` });
  }

  /** Null when it held for a while; else why it did not. */
  async function hold(): Promise<string | null> {
    const since = clock.monotonicMs();
    const refused = await endOf(link.ended(), stopping.signal);
    if (refused !== null) return refused;
    return clock.monotonicMs() - since < STEADY_MS ? SLACK_CONNECTION.endedAtOnce() : null;
  }

  async function keepConnected(): Promise<void> {
    let failures = 0;
    const pause = async (why: string, asked: number): Promise<void> => {
      reason = why;
      failures += 1;
      isUp = false;
      log.warn('Slack is not connected', { reason, attempt: failures });
      await timers.sleep(pauseOf(failures, asked), stopping.signal);
    };
    while (!stopping.signal.aborted) {
      try {
        await connectOnce();
        const why = await hold();
        if (stopping.signal.aborted) break;
        // Slack replaces sockets every few hours: the next one is opened while the last one still hears.
        if (why === null) failures = 0;
        else await pause(why, MOST_PAUSE_MS);
      } catch (error) {
        const failure = failureOf(error);
        await pause(wordsOf(error) ?? failure.reason, askedPause(failure));
      }
    }
    isUp = false;
  }

  return {
    app,
    botUser: () => self?.user ?? null,
    homes: () => self?.homes ?? [],
    isUp: () => isUp,
    trouble: () => (isUp || loop === null ? null : reason),
    others,
    openSocket,
    async start() {
      if (stopping.signal.aborted) return { kind: 'not-yet', reason: SLACK_CONNECTION.stopping() };
      loop ??= keepConnected();
      const given = new AbortController();
      const late = timers.sleep(options.readinessMs, AbortSignal.any([given.signal, stopping.signal]));
      const started = await Promise.race([first, late.then((): Started => ({ kind: 'not-yet', reason }))]);
      given.abort();
      return started;
    },
    renew() {
      link.close().catch((error: unknown) => log.debug('closing Slack', { reason: String(error) }));
    },
    async stop() {
      stopping.abort();
      const closing = link.close().catch((error: unknown) => log.debug('closing Slack', { reason: String(error) }));
      // A peer that does not answer the closing is not waited for.
      const enough = new AbortController();
      await Promise.race([closing, timers.sleep(CLOSE_LIMIT_MS, enough.signal)]);
      enough.abort();
      await loop;
    },
  };
}

/** What neither Slack's answers nor the network say. */
function wordsOf(error: unknown): string | null {
  if (error instanceof SocketRefused) return error.message;
  const code = stringOf(error, 'code');
  if (code === 'EADDRINUSE') return SLACK_CONNECTION.portTaken();
  if (code === 'EACCES') return SLACK_CONNECTION.portForbidden();
  if (code === 'EADDRNOTAVAIL' || code === 'ENOTFOUND') return SLACK_CONNECTION.hostUnknown();
  return null;
}

interface Receiving {
  readonly receiver: Receiver;
  readonly link: Link;
  readonly others: () => number;
  readonly openSocket: (() => Promise<unknown>) | null;
  /** For whoever starts it: where it listens, when it does. */
  readonly where: string;
}

function receiverOf(options: ConnectOptions, app: () => App): Receiving {
  return options.receive.kind === 'socket'
    ? socketOf(options.receive.appToken, options, app)
    : httpOf(options.receive, options);
}

function socketOf(appToken: string, options: ConnectOptions, app: () => App): Receiving {
  const link = createSocketLink({ ...options, appToken, clientOptions: clientOptions(options) }, app);
  const appClient = new webApi.WebClient(appToken, clientOptions(options));
  return {
    // Each socket has a receiver of the SDK's own.
    receiver: { init: () => undefined, start: () => link.open(), stop: () => link.close() },
    link,
    others: () => link.others(),
    openSocket: () => appClient.apiCall('apps.connections.open', {}),
    where: '',
  };
}

function httpOf(receive: Extract<Receive, { kind: 'http' }>, { logger }: ConnectOptions): Receiving {
  const { signingSecret, port, host = '127.0.0.1' } = receive;
  const receiver = new HTTPReceiver({ signingSecret, logger, endpoints: EVENTS_PATH });
  let ended: Promise<null> = Promise.resolve(null);
  let isOpen = false;
  return {
    receiver,
    openSocket: null,
    others: () => 0,
    where: SLACK_CONNECTION.listening(host, port),
    link: {
      async open() {
        const server = await receiver.start({ port, host });
        isOpen = true;
        ended = new Promise((resolve) => {
          server.once('close', () => resolve(null));
        });
      },
      ended: () => ended,
      async close() {
        if (!isOpen) return;
        isOpen = false;
        await receiver.stop();
      },
    },
  };
}

function selfOf(answer: unknown): Self {
  const user = stringOf(answer, 'user_id') ?? '';
  const team = stringOf(answer, 'team') ?? 'Slack';
  const homes = [stringOf(answer, 'team_id'), stringOf(answer, 'enterprise_id')].filter((id) => id !== null);
  return { user, bot: stringOf(answer, 'bot_id'), as: `@${stringOf(answer, 'user') ?? user} in ${team}`, homes };
}

/** Somebody has to put a new token in, or to turn something on: that takes a while. */
const BLOCKED_PAUSE_MS = 60_000;

function askedPause(failure: Failure): number {
  return failure.kind === 'retry' ? failure.afterMs : BLOCKED_PAUSE_MS;
}

/** 0.25 s, 0.5 s, … 30 s; longer only when Slack asks for it. */
function pauseOf(failures: number, asked: number): number {
  const pause = Math.min(FIRST_PAUSE_MS * 2 ** Math.min(failures - 1, 10), MOST_PAUSE_MS);
  return asked > MOST_PAUSE_MS || pause > asked ? Math.max(pause, asked) : pause;
}

/** Of the connection or of Lockstep. Leaves no listener behind: Slack recycles sockets for as long as Lockstep runs. */
function endOf(connection: Promise<string | null>, stopping: AbortSignal): Promise<string | null> {
  return new Promise((resolve) => {
    const end = (why: string | null): void => {
      stopping.removeEventListener('abort', stop);
      resolve(why);
    };
    const stop = (): void => end(null);
    stopping.addEventListener('abort', stop, { once: true });
    if (stopping.aborted) stop();
    else void connection.then(end);
  });
}
