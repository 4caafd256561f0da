/**
 * The background loop over all clusters: each at its own pace, a few at a time, until it is told to stop. Owns pace and concurrency;
 * what one look does is in `watch-once.ts`. A look that fails is logged and made again at the next turn.
 */
import { type ChannelAsker, createChannelAsker } from './ask-channel.ts';
import { setMaxListeners } from 'node:events';
import pLimit, { type LimitFunction } from 'p-limit';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { waitUntilNext } from '../../domain/watch/schedule.ts';
import { findCluster } from '../context/clusters.ts';
import { findWatchSetting, periodOf, scopeOf } from './settings.ts';
import type { WatchDeps } from './deps.ts';
import { findWatchState, watchOnce, type Watched } from './watch-once.ts';

export interface WatchOptions {
  /** Called with how much later than planned a look began, in ms. */
  readonly onLook?: (cluster: ClusterConfig, lateMs: number) => void;
}

export interface Watch {
  /** The list of clusters has another content: what is new is watched too, what is gone no longer, and another period counts now. */
  reconfigured(): void;
  /** Begins no other look; resolves when those under way have ended. Idempotent. */
  stop(): Promise<void>;
}

const LEAST_AT_ONCE = 16;
/**
 * A look is waiting for the most part, and that of members that are gone takes as long as their time-out. So each cluster has to have its
 * share, or with their number grows the time between two looks.
 */
const SHARE_AT_ONCE = 1 / 6;
/** How often a cluster that is not watched is asked whether it should be, in ms. */
const OFF_MS = 5_000;

interface Loop {
  readonly deps: WatchDeps;
  readonly options: WatchOptions;
  readonly limit: LimitFunction;
  readonly stopping: AbortSignal;
  readonly channel: ChannelAsker | null;
}

/** The loop over one cluster. */
interface Looking {
  /** Ends its sleep. */
  wake: AbortController;
  everyMs: number | null;
  ended: Promise<void>;
}

export function startWatch(deps: WatchDeps, options: WatchOptions = {}): Watch {
  const stopping = new AbortController();
  // Every look that is under way listens to it.
  setMaxListeners(0, stopping.signal);
  const { signal } = stopping;
  const channel = deps.offers === undefined ? null : createChannelAsker(deps, deps.offers, signal);
  const loop: Loop = { deps, options, limit: pLimit(LEAST_AT_ONCE), stopping: signal, channel };
  const all = new Map<ClusterName, Looking>();

  function reconfigured(): void {
    for (const [name, looking] of all) {
      if (findCluster(deps, name)?.watchEveryMs !== looking.everyMs) looking.wake.abort();
    }
    for (const { name, watchEveryMs } of deps.clusters) {
      if (all.has(name) || signal.aborted) continue;
      const looking: Looking = { wake: new AbortController(), everyMs: watchEveryMs, ended: Promise.resolve() };
      all.set(name, looking);
      looking.ended = keepLooking(loop, name, looking).finally(() => all.delete(name));
    }
  }

  reconfigured();
  let ended: Promise<void> | null = null;
  return {
    reconfigured,
    stop() {
      ended ??= (async () => {
        stopping.abort();
        const loops = [...all.values()];
        for (const { wake } of loops) wake.abort();
        await Promise.all(loops.map((looking) => looking.ended));
        await channel?.idle();
      })();
      return ended;
    },
  };
}

/** Until the watch is stopped or the cluster is configured no more. */
async function keepLooking(loop: Loop, name: ClusterName, looking: Looking): Promise<void> {
  const { deps, stopping } = loop;
  const memory: Memory = { kept: null, wasOn: false, dueAt: deps.clock.monotonicMs() };
  for (;;) {
    const cluster = findCluster(deps, name);
    if (cluster === undefined || stopping.aborted) return;
    if (cluster.watchEveryMs !== looking.everyMs) memory.wasOn = false;
    looking.everyMs = cluster.watchEveryMs;
    let waitMs = OFF_MS;
    try {
      waitMs = await turn(loop, cluster, memory);
    } catch (cause) {
      deps.log.error('a look of the watch failed', { cluster: name }, cause);
    }
    memory.dueAt = deps.clock.monotonicMs() + waitMs;
    // What changed while it looked counts too.
    if (!looking.wake.signal.aborted) await deps.timers.sleep(waitMs, looking.wake.signal);
    if (looking.wake.signal.aborted) looking.wake = new AbortController();
  }
}

interface Memory {
  kept: Watched | null;
  wasOn: boolean;
  /** When this turn was to begin, by the monotonic clock. */
  dueAt: number;
}

/** One turn; returns the wait until the next, in ms. */
async function turn(loop: Loop, cluster: ClusterConfig, memory: Memory): Promise<number> {
  const { deps, options, limit, stopping, channel } = loop;
  const setting = await findWatchSetting(deps.store, cluster.name);
  const periodMs = periodOf(cluster, setting, scopeOf(deps.chats));
  if (periodMs === null) {
    memory.wasOn = false;
    return OFF_MS;
  }
  if (!memory.wasOn) {
    // The first looks are spread over a period, so that a start does not ask everybody at once.
    memory.wasOn = true;
    return periodMs * randomOf(deps);
  }
  const planned = deps.clock.monotonicMs();
  limit.concurrency = Math.max(LEAST_AT_ONCE, Math.ceil(deps.clusters.length * SHARE_AT_ONCE));
  return limit(async () => {
    if (stopping.aborted) return 0;
    options.onLook?.(cluster, deps.clock.monotonicMs() - memory.dueAt);
    const before = memory.kept ?? { state: await findWatchState(deps.store, cluster.name), writtenAt: null };
    const { state, writtenAt, again } = await watchOnce(deps, cluster, setting, before, { stopping, channel });
    memory.kept = { state, writtenAt };
    const { silentLooks, told } = state;
    const inTrouble = told.length > 0;
    const wait = waitUntilNext({ periodMs, again, silentLooks, inTrouble, random: randomOf(deps) });
    return Math.max(0, wait - (deps.clock.monotonicMs() - planned));
  });
}

/** From 0 to 1, drawn from the port of random ids. */
function randomOf({ ids }: WatchDeps): number {
  let mixed = 2_166_136_261;
  for (const sign of ids.token()) mixed = Math.imul(mixed ^ sign.charCodeAt(0), 16_777_619) >>> 0;
  return mixed / 2 ** 32;
}
