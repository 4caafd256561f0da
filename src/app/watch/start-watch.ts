/**
 * The background monitoring loop, which probes each cluster at its own interval with limited concurrency. A single
 * probe is handled in `watch-once.ts`. A failed probe is logged and retried in the next iteration.
 */
import { type UpdateChecker, createUpdateChecker } from './update-checker.ts';
import { setMaxListeners } from 'node:events';
import pLimit, { type LimitFunction } from 'p-limit';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { computeNextProbeDelay } from '../../domain/watch/schedule.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import { dropExpiredMute, findWatchSetting, getWatchPeriod, getWatchScope, isMuted } from './watch-settings.ts';
import type { WatchDeps } from './watch-deps.ts';
import { watchOnce, type CachedWatchState } from './watch-once.ts';
import { remindOfAlert, remindOfPausedRun } from './reminders.ts';
import { findWatchState } from '../problems/stored-notices.ts';
import { remindOfDraftReports } from './report-reminder.ts';

export interface WatchOptions {
  /** Called when a probe starts, with its delay relative to the schedule. */
  readonly onProbe?: (cluster: ClusterConfig, lateMs: number) => void;
}

export interface Watch {
  /**
   * Applies a changed cluster list: starts monitoring new clusters, stops monitoring removed ones and applies changed
   * periods immediately.
   */
  reconfigured(): void;
  /** Lists the clusters whose next probe should have completed long ago. */
  listOverdue(): readonly ClusterName[];
  /** Stops starting probes, and resolves when those in progress have ended. Idempotent. */
  stop(): Promise<void>;
}

const MIN_CONCURRENCY = 16;
/**
 * Fraction of the clusters that can be probed concurrently. A probe mostly waits, for the full timeout if members are
 * unreachable, so concurrency must scale with the number of clusters to keep the probe interval.
 */
const CONCURRENCY_PER_CLUSTER = 1 / 6;
/** How often to check whether monitoring has been turned on for an unmonitored cluster. */
const IDLE_POLL_MS = 5_000;
/** A probe ends within this time after it was due, even if it has to queue and every member times out. */
const OVERDUE_MS = 3 * 60_000;
const REMINDER_POLL_MS = 60_000;
/** After a start or a mute, monitoring gets this long to find that an alert has ended, before it repeats the alert. */
const ALERT_REMINDER_DELAY_MS = 5 * 60_000;

interface LoopContext {
  readonly deps: WatchDeps;
  readonly options: WatchOptions;
  readonly limit: LimitFunction;
  readonly stopping: AbortSignal;
  readonly updateChecker: UpdateChecker | null;
}

/** The monitoring loop of one cluster. */
interface ClusterLoop {
  /** Aborted to wake the cluster's monitoring loop from its sleep. */
  wake: AbortController;
  everyMs: number | null;
  /** When the iteration after the last successful one was due, on the monotonic clock. */
  expectedAt: number;
  ended: Promise<void>;
}

export function startWatch(deps: WatchDeps, options: WatchOptions = {}): Watch {
  const stopping = new AbortController();
  // Every probe in progress adds a listener to this signal.
  setMaxListeners(0, stopping.signal);
  const { signal } = stopping;
  const updateChecker = deps.offers === undefined ? null : createUpdateChecker(deps, deps.offers, signal);
  const context: LoopContext = { deps, options, limit: pLimit(MIN_CONCURRENCY), stopping: signal, updateChecker };
  const all = new Map<ClusterName, ClusterLoop>();

  function reconfigured(): void {
    for (const [name, clusterLoop] of all) {
      if (findCluster(deps, name)?.watchEveryMs !== clusterLoop.everyMs) clusterLoop.wake.abort();
    }
    for (const { name, watchEveryMs } of deps.clusters) {
      if (all.has(name) || signal.aborted) continue;
      const clusterLoop: ClusterLoop = {
        wake: new AbortController(),
        everyMs: watchEveryMs,
        expectedAt: deps.clock.monotonicMs(),
        ended: Promise.resolve(),
      };
      all.set(name, clusterLoop);
      clusterLoop.ended = monitorCluster(context, name, clusterLoop).finally(() => all.delete(name));
    }
  }

  reconfigured();
  let ended: Promise<void> | null = null;
  return {
    reconfigured,
    listOverdue: () =>
      [...all].filter(([, { expectedAt }]) => deps.clock.monotonicMs() - expectedAt > OVERDUE_MS).map(([name]) => name),
    stop() {
      ended ??= (async () => {
        stopping.abort();
        const loops = [...all.values()];
        for (const { wake } of loops) wake.abort();
        await Promise.all(loops.map((clusterLoop) => clusterLoop.ended));
        await updateChecker?.idle();
      })();
      return ended;
    },
  };
}

/** Monitors one cluster until monitoring stops or the cluster is removed from the configuration. */
async function monitorCluster(context: LoopContext, name: ClusterName, clusterLoop: ClusterLoop): Promise<void> {
  const { deps, stopping } = context;
  const loopState: LoopState = {
    cached: null,
    wasOn: false,
    remindAt: 0,
    alertingSince: null,
    dueAt: deps.clock.monotonicMs(),
  };
  for (;;) {
    const cluster = findCluster(deps, name);
    if (cluster === undefined || stopping.aborted) return;
    if (cluster.watchEveryMs !== clusterLoop.everyMs) loopState.wasOn = false;
    clusterLoop.everyMs = cluster.watchEveryMs;
    let waitMs = IDLE_POLL_MS;
    try {
      waitMs = await runIteration(context, cluster, loopState);
      clusterLoop.expectedAt = deps.clock.monotonicMs() + waitMs;
    } catch (cause) {
      deps.log.error('monitoring probe failed', { cluster: name }, cause);
    }
    loopState.dueAt = deps.clock.monotonicMs() + waitMs;
    // Skip the sleep if the configuration changed during the probe.
    if (!clusterLoop.wake.signal.aborted) await deps.timers.sleep(waitMs, clusterLoop.wake.signal);
    if (clusterLoop.wake.signal.aborted) clusterLoop.wake = new AbortController();
  }
}

interface LoopState {
  cached: CachedWatchState | null;
  wasOn: boolean;
  /** When to look for a due reminder again, on the monotonic clock. */
  remindAt: number;
  /** Since when the cluster has been monitored without a mute, on the monotonic clock. */
  alertingSince: number | null;
  /** The scheduled start of the current monitoring iteration, on the monotonic clock. */
  dueAt: number;
}

/** Runs one iteration and returns the delay until the next, in ms. */
async function runIteration(context: LoopContext, cluster: ClusterConfig, loopState: LoopState): Promise<number> {
  const { deps, options, limit, stopping, updateChecker } = context;
  const setting = findWatchSetting(deps.store, cluster.name);
  const periodMs = getWatchPeriod(cluster, setting, getWatchScope(deps.chats));
  await remind(deps, cluster, loopState, { isOn: periodMs !== null, isMuted: isMuted(setting, deps.clock.nowMs()) });
  if (periodMs === null) {
    loopState.wasOn = false;
    return IDLE_POLL_MS;
  }
  if (!loopState.wasOn) {
    // Spread the first probes over one probe period, so that Lockstep does not probe all clusters at once when it
    // starts.
    loopState.wasOn = true;
    return periodMs * randomFraction(deps);
  }
  const planned = deps.clock.monotonicMs();
  limit.concurrency = Math.max(MIN_CONCURRENCY, Math.ceil(deps.clusters.length * CONCURRENCY_PER_CLUSTER));
  return limit(async () => {
    if (stopping.aborted) return 0;
    options.onProbe?.(cluster, deps.clock.monotonicMs() - loopState.dueAt);
    const before = loopState.cached ?? { state: findWatchState(deps.store, cluster.name), writtenAt: null };
    const { again, ...cached } = await watchOnce(deps, cluster, setting, before, { stopping, updateChecker });
    loopState.cached = cached;
    const wait = computeNextProbeDelay({ periodMs, again, random: randomFraction(deps) });
    return Math.max(0, wait - (deps.clock.monotonicMs() - planned));
  });
}

/** A paused run needs a person even if the cluster is muted or not monitored. */
async function remind(
  deps: WatchDeps,
  cluster: ClusterConfig,
  loopState: LoopState,
  monitoring: { readonly isOn: boolean; readonly isMuted: boolean },
): Promise<void> {
  const now = deps.clock.monotonicMs();
  loopState.alertingSince = monitoring.isOn && !monitoring.isMuted ? (loopState.alertingSince ?? now) : null;
  if (now < loopState.remindAt) return;
  loopState.remindAt = now + REMINDER_POLL_MS;
  const repeatsAlerts = now - (loopState.alertingSince ?? now) >= ALERT_REMINDER_DELAY_MS;
  // A write that fails must not keep the probe from running.
  await Promise.all([
    remindOfPausedRun(deps, cluster),
    repeatsAlerts ? remindOfAlert(deps, cluster) : null,
    remindOfDraftReports(deps, cluster),
    dropExpiredMute(deps, cluster.name),
  ]).catch((cause: unknown) =>
    deps.log.error('failed to update reminders and mutes', { cluster: cluster.name }, cause),
  );
}

/** Returns a number in [0, 1), derived from the `ids` port's random tokens. */
function randomFraction({ ids }: WatchDeps): number {
  let hash = 2_166_136_261;
  for (const char of ids.token()) hash = Math.imul(hash ^ char.charCodeAt(0), 16_777_619) >>> 0;
  return hash / 2 ** 32;
}
