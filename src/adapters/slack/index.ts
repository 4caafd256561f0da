/**
 * The Slack chat adapter. Wires the modules of this folder into a `ChatAdapter`. Loaded only when Slack is configured,
 * because the SDK alone uses 90 MB of memory.
 */
import { setMaxListeners } from 'node:events';
import type { ChatAdapter } from '../../app/inbound/chat-api.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import { createApi } from './api.ts';
import { checkSlack } from './doctor.ts';
import { createConnection, type ReceiveMode } from './connect.ts';
import { createMessageSender } from './deliver.ts';
import { listen, type Listener } from './listen.ts';
import { createSdkLogger } from './sdk-logger.ts';
import { createPeople, extractGroupIds } from './people.ts';
import { createReplies } from './replies.ts';
import { createActiveThreads } from './threads.ts';

export interface SlackChatOptions {
  readonly botToken: string;
  readonly receive: ReceiveMode;
  /** Read on every use, because a configuration reload changes this array in place. */
  readonly clusters: readonly ClusterConfig[];
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  /** Base URL override for the Slack API, for tests. */
  readonly apiUrl?: string;
  /** How long `start` waits for Slack before it returns `not-yet`, in ms. Defaults to 10 s. */
  readonly readinessMs?: number;
}

const READY_TIMEOUT_MS = 10_000;

export function createSlackChat(options: SlackChatOptions): ChatAdapter {
  const { botToken, receive, clusters, clock, timers } = options;
  const log = options.log.child({ platform: 'slack' });
  const logger = createSdkLogger(log);
  const apiUrl = options.apiUrl ?? null;
  const api = createApi({ botToken, logger, apiUrl, clock });
  const replies = createReplies(() => clock.monotonicMs());
  const threads = createActiveThreads();
  const listConfiguredGroups = (): readonly string[] => extractGroupIds(clusters.flatMap(listPrincipals));
  const people = createPeople({
    api,
    clock,
    log,
    get groups() {
      return listConfiguredGroups();
    },
    workspaceIds: () => connection.workspaceIds(),
  });
  const readinessMs = options.readinessMs ?? READY_TIMEOUT_MS;
  const connection = createConnection({ botToken, receive, apiUrl, api, clock, timers, log, logger, readinessMs });
  const sender = createMessageSender({ api, replies, threads, log });
  const detached = new AbortController();
  // Each command in progress adds an abort listener, so disable the listener limit.
  setMaxListeners(0, detached.signal);
  let listener: Listener | null = null;
  return {
    platform: 'slack',
    ...sender,
    async nameOf(_address, id) {
      const name = await people.resolveName(id);
      return name === id ? null : name;
    },
    async groupsOf(id) {
      await people.warm();
      return people.findCached({ id, name: null, team: null }).groups;
    },
    async start(chatApi) {
      listener ??= listen({
        app: connection.app,
        api,
        people,
        replies,
        threads,
        log,
        chatApi,
        botUser: connection.botUser,
        detached: detached.signal,
      });
      const started = await connection.start();
      if (started.kind === 'ready') void people.warm();
      return started;
    },
    async stop() {
      detached.abort();
      await connection.stop();
      await listener?.drain();
    },
    crashed(error) {
      const stack = error instanceof Error ? (error.stack ?? '') : '';
      if (!/node_modules[\\/]@slack[\\/](?:bolt|socket-mode)[\\/]/.test(stack)) return false;
      connection.reconnect();
      return true;
    },
    isUp: connection.isUp,
    // Events arrive with another token, or without any connection of Lockstep's.
    answersCalls: () =>
      api.call('auth.test', {}).then(
        () => true,
        () => false,
      ),
    check: () => {
      const notified = extractGroupIds(clusters.flatMap(({ notify = [] }) => notify));
      return checkSlack({ api, clusters, connection, groups: [...new Set([...listConfiguredGroups(), ...notified])] });
    },
  };
}

function listPrincipals({ roles, approvals }: ClusterConfig): readonly string[] {
  return [...(roles.viewers ?? []), ...roles.operators, ...roles.approvers, ...approvals.breakGlass];
}
