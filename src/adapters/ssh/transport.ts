/**
 * SSH implementation of the `Transport` port. Keeps one queue per member (`host-queue.ts`) and closes all of them on
 * shutdown.
 */
import type { Clock, Log, Timers } from '../../ports/system.ts';
import type { Transport } from '../../ports/transport.ts';
import type { StopReason } from './timeout.ts';
import { createConnector } from './connector.ts';
import { type HostQueue, createHostQueue } from './host-queue.ts';

export interface SshTransportOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  /** Path of the SSH agent socket (SSH_AUTH_SOCK), for clusters with `agent: true`. */
  readonly agentSocket?: string | null;
  /** Keepalive interval in ms. The connection is considered lost after three missed keepalives. Defaults to 10 s. */
  readonly keepaliveMs?: number;
  /** Maximum number of concurrent handshakes across all members. Defaults to 16. */
  readonly maxConcurrentConnects?: number;
}

const KEEPALIVE_MS = 10_000;
const MAX_CONCURRENT_CONNECTS = 16;

/**
 * Creates a transport that keeps one connection per member and reconnects on the next command after a connection is
 * lost. A command's timeout includes the time that it waits behind other commands for the same member.
 */
export function createSshTransport(options: SshTransportOptions): Transport {
  const shutdown = new AbortController();
  const connector = createConnector({
    timers: options.timers,
    agentSocket: options.agentSocket ?? null,
    keepaliveMs: options.keepaliveMs ?? KEEPALIVE_MS,
    maxConcurrentConnects: options.maxConcurrentConnects ?? MAX_CONCURRENT_CONNECTS,
    shutdownSignal: shutdown.signal,
  });
  const { clock, timers, log } = options;
  const hostQueues = new Map<string, HostQueue>();

  function getHostQueue(cluster: string, member: string): HostQueue {
    const key = JSON.stringify([cluster, member]);
    const existing = hostQueues.get(key);
    if (existing !== undefined) return existing;
    const hostQueue = createHostQueue({ clock, timers, log, connector, shutdownSignal: shutdown.signal });
    hostQueues.set(key, hostQueue);
    return hostQueue;
  }

  return {
    exec: (target, request) => getHostQueue(target.cluster, target.member.name).exec(target, request),
    close: async () => {
      shutdown.abort('closed' satisfies StopReason);
      for (const hostQueue of hostQueues.values()) hostQueue.close();
      connector.close();
    },
  };
}
