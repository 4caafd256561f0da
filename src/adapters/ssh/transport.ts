/**
 * The SSH implementation of the `Transport` port. Owns the members' lanes and their common end; everything about one member is
 * in `lane.ts`, everything about one connection in `connection.ts`.
 */
import type { Clock, Log, Timers } from '../../ports/system.ts';
import type { Transport } from '../../ports/transport.ts';
import type { StopReason } from './timeout.ts';
import { createConnector } from './connector.ts';
import { type Lane, createLane } from './host-queue.ts';

export interface SshTransportOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  /** Path of the agent's socket (SSH_AUTH_SOCK), for clusters with `agent: true`. */
  readonly agentSocket?: string | null;
  /** Period of keepalives in ms; a peer that misses three is gone. Default 10 s. */
  readonly keepaliveMs?: number;
  /** Handshakes side by side, over all members. Default 16. */
  readonly maxConcurrentConnects?: number;
}

const KEEPALIVE_MS = 10_000;
const MAX_CONCURRENT_CONNECTS = 16;

/**
 * Keeps one connection for each member and makes a new one with the next exec after a drop. The time-out of an exec starts
 * with its turn: waiting behind another exec on the same member doesn't use it up.
 */
export function createSshTransport(options: SshTransportOptions): Transport {
  const life = new AbortController();
  const connector = createConnector({
    timers: options.timers,
    agentSocket: options.agentSocket ?? null,
    keepaliveMs: options.keepaliveMs ?? KEEPALIVE_MS,
    maxConcurrentConnects: options.maxConcurrentConnects ?? MAX_CONCURRENT_CONNECTS,
    life: life.signal,
  });
  const { clock, timers, log } = options;
  const lanes = new Map<string, Lane>();

  function laneOf(cluster: string, member: string): Lane {
    const key = JSON.stringify([cluster, member]);
    const known = lanes.get(key);
    if (known !== undefined) return known;
    const lane = createLane({ clock, timers, log, connector, life: life.signal });
    lanes.set(key, lane);
    return lane;
  }

  return {
    exec: (target, request) => laneOf(target.cluster, target.member.name).exec(target, request),
    close: async () => {
      life.abort('closed' satisfies StopReason);
      for (const lane of lanes.values()) lane.close();
      connector.close();
    },
  };
}
