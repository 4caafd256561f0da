/**
 * SSH implementation of the `Transport` port. Keeps one queue per member (`host-queue.ts`), connects with the client
 * that the member's cluster selects, and closes everything on shutdown.
 */
import type { SshClient } from '../../domain/observation/cluster-config.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import type { Transport } from '../../ports/transport.ts';
import type { StopReason } from './timeout.ts';
import type { ClientOptions, MemberClient } from './client.ts';
import { yieldEventLoop } from './yield-event-loop.ts';
import { type HostQueue, createHostQueue } from './host-queue.ts';

export interface SshTransportOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  /** Path of the SSH agent socket (SSH_AUTH_SOCK), for clusters with `agent: true` or the OpenSSH client. */
  readonly agentSocket?: string | null;
  /** Keepalive interval in ms. The connection is considered lost after three missed keepalives. Defaults to 10 s. */
  readonly keepaliveMs?: number;
  /** Maximum number of concurrent handshakes of each client. Defaults to 16. OpenSSH has a lower limit of its own. */
  readonly maxConcurrentConnects?: number;
}

const KEEPALIVE_MS = 10_000;
const MAX_CONCURRENT_CONNECTS = 16;

/** Loads a client's code on first use, because loading ssh2 is a large part of a short command's run time. */
async function loadClient(name: SshClient, options: ClientOptions): Promise<MemberClient> {
  if (name === 'openssh') return (await import('./openssh/client.ts')).createOpenSshClient(options);
  return (await import('./built-in-client.ts')).createBuiltInClient(options);
}

/**
 * Creates a transport that keeps one connection per member and reconnects on the next command after a connection is
 * lost. A command's timeout includes the time that it waits behind other commands for the same member.
 */
export function createSshTransport(options: SshTransportOptions): Transport {
  const shutdown = new AbortController();
  const { clock, timers, log } = options;
  const clients = new Map<SshClient, Promise<MemberClient>>();
  const hostQueues = new Map<string, HostQueue>();

  const connect: MemberClient['connect'] = async (target, signal) => {
    const name = target.ssh.client;
    const client =
      clients.get(name) ??
      loadClient(name, {
        timers,
        agentSocket: options.agentSocket ?? null,
        keepaliveMs: options.keepaliveMs ?? KEEPALIVE_MS,
        maxConcurrentConnects: options.maxConcurrentConnects ?? MAX_CONCURRENT_CONNECTS,
        shutdownSignal: shutdown.signal,
      });
    clients.set(name, client);
    return await (await client).connect(target, signal);
  };

  function getHostQueue(cluster: string, member: string): HostQueue {
    const key = JSON.stringify([cluster, member]);
    const existing = hostQueues.get(key);
    if (existing !== undefined) return existing;
    const hostQueue = createHostQueue({ clock, timers, log, connect, shutdownSignal: shutdown.signal });
    hostQueues.set(key, hostQueue);
    return hostQueue;
  }

  return {
    async exec(target, request) {
      // The probes of a whole fleet start together. A run's call must enter its queue at once.
      if (request.yields === true) await yieldEventLoop();
      const outcome = await getHostQueue(target.cluster, target.member.name).exec(target, request);
      await yieldEventLoop();
      return outcome;
    },
    close: async () => {
      shutdown.abort('closed' satisfies StopReason);
      for (const hostQueue of hostQueues.values()) hostQueue.close();
      await Promise.all([...clients.values()].map(async (client) => await (await client).close()));
    },
  };
}
