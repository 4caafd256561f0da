/**
 * Slack as a chat platform: puts the parts together. Loaded only when Slack is configured, since the SDK alone takes 90 MB.
 */
import { setMaxListeners } from 'node:events';
import type { ChatAdapter } from '../../app/inbound/chat-api.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import { createApi } from './api.ts';
import { checkSlack } from './doctor.ts';
import { createConnection, type Receive } from './connect.ts';
import { createDeliver } from './deliver.ts';
import { listen, type Listener } from './listen.ts';
import { createLogger } from './logger.ts';
import { createPeople, groupsNamed } from './people.ts';
import { createReplies } from './replies.ts';
import { createThreads } from './threads.ts';

export interface SlackChatOptions {
  readonly botToken: string;
  readonly receive: Receive;
  /** Read at each use: a reload changes its content. */
  readonly clusters: readonly ClusterConfig[];
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  /** Another Slack than Slack's own; for tests. */
  readonly apiUrl?: string;
  /** How long `start` waits for Slack before it says `not-yet`, in ms. Default 10 s. */
  readonly readinessMs?: number;
}

const READINESS_MS = 10_000;

export function createSlackChat(options: SlackChatOptions): ChatAdapter {
  const { botToken, receive, clusters, clock, timers } = options;
  const log = options.log.child({ platform: 'slack' });
  const logger = createLogger(log);
  const apiUrl = options.apiUrl ?? null;
  const api = createApi({ botToken, logger, apiUrl, clock });
  const replies = createReplies(() => clock.monotonicMs());
  const threads = createThreads();
  const groupsNow = (): readonly string[] => groupsNamed(clusters.flatMap(principalsOf));
  const people = createPeople({
    api,
    clock,
    log,
    get groups() {
      return groupsNow();
    },
    homes: () => connection.homes(),
  });
  const readinessMs = options.readinessMs ?? READINESS_MS;
  const connection = createConnection({ botToken, receive, apiUrl, api, clock, timers, log, logger, readinessMs });
  const deliver = createDeliver({ api, replies, threads, log });
  const detached = new AbortController();
  // One listener for each answer that is under way.
  setMaxListeners(0, detached.signal);
  let listener: Listener | null = null;
  return {
    platform: 'slack',
    ...deliver,
    async groupsOf(id) {
      await people.warm();
      return people.known({ id, name: null, team: null }).groups;
    },
    async start(surface) {
      listener ??= listen({
        app: connection.app,
        api,
        people,
        replies,
        threads,
        log,
        surface,
        botUser: connection.botUser,
        detached: detached.signal,
        isStopped: () => detached.signal.aborted,
      });
      const started = await connection.start();
      if (started.kind === 'ready') void people.warm();
      return started;
    },
    async stop() {
      detached.abort();
      await connection.stop();
      await listener?.handedOver();
    },
    crashed(error) {
      const stack = error instanceof Error ? (error.stack ?? '') : '';
      if (!/node_modules[\\/]@slack[\\/](?:bolt|socket-mode)[\\/]/.test(stack)) return false;
      connection.renew();
      return true;
    },
    isUp: connection.isUp,
    check: () => checkSlack({ api, clusters, connection, groups: groupsNow() }),
  };
}

function principalsOf({ roles, approvals }: ClusterConfig): readonly string[] {
  return [...roles.viewers, ...roles.operators, ...roles.approvers, ...approvals.breakGlass];
}
