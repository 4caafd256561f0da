/**
 * Serves `/healthz`, `/readyz` and `/metrics` for external monitoring of the service. It defines liveness and
 * readiness, and collects the gauge values on each scrape.
 */
import { createRegistry, type ScrapeData } from '../../adapters/metrics/registry.ts';
import { findCoveredUntil } from '../../domain/policy/update-rounds.ts';
import { startMetricsServer, type EndpointResponse } from '../../adapters/metrics/server.ts';
import type { SqliteStore } from '../../adapters/sqlite/open-store.ts';
import type { ChatAdapter } from '../../app/inbound/chat-api.ts';
import { findWatchSetting, getWatchPeriod, getWatchScope } from '../../app/watch/watch-settings.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Platform } from '../../domain/common/person.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Metrics } from '../../ports/metrics.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import { formatEventLoopStalled } from '../../messages/cli/service.ts';

export interface MonitoringOptions {
  readonly port: number;
  readonly host: string;
  readonly version: string;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly log: Log;
}

/** The parts of a running service that the health and metrics endpoints read. */
interface MonitoredService {
  readonly store: Pick<SqliteStore, 'countRuns' | 'dueCards' | 'getMeta'>;
  readonly clusters: readonly ClusterConfig[];
  readonly chats: readonly Pick<ChatAdapter, 'platform' | 'isUp'>[];
}

export interface MonitoringServer {
  readonly metrics: Metrics;
  readonly listening: Promise<number | null>;
  /** Connects the started service. Until then, `/readyz` reports that it is not ready. */
  attach(service: MonitoredService): void;
  /** Records one iteration of the service's periodic loop. */
  heartbeat(): void;
  /** Records whether the last configuration reload was applied. */
  reloaded(isApplied: boolean): void;
  /** Marks the service as shutting down, so that its stopped periodic loop does not fail `/healthz`. */
  markShuttingDown(): void;
  stop(): Promise<void>;
}

/** The service is unhealthy if its periodic loop, which normally runs every 15 s, stalls for this long. */
const STALL_TIMEOUT_MS = 180_000;

export function startMonitoringServer(options: MonitoringOptions): MonitoringServer {
  const { clock } = options;
  const registry = createRegistry(options.version);
  const measureOldest = createPendingAges(clock);
  let service: MonitoredService | null = null;
  let isShuttingDown = false;
  let lastHeartbeatAt = clock.monotonicMs();

  const healthz = (): EndpointResponse => {
    const stalledMs = clock.monotonicMs() - lastHeartbeatAt;
    if (isShuttingDown || stalledMs < STALL_TIMEOUT_MS) return { status: 200, text: 'ok\n' };
    return { status: 503, text: `${formatEventLoopStalled(Math.round(stalledMs / 1000))}\n` };
  };
  const server = startMetricsServer({
    ...options,
    pages: {
      '/healthz': healthz,
      '/readyz': () => {
        if (isShuttingDown) return { status: 503, text: 'Shutting down.\n' };
        return service === null
          ? { status: 503, text: `Not ready: the service is starting or waiting for its data directory.\n` }
          : readyPage(service);
      },
      '/metrics': async () => ({
        status: 200,
        text: await registry.read(service === null ? EMPTY_GAUGES : collectGauges(service, measureOldest)),
        contentType: registry.contentType,
      }),
    },
  });
  return {
    metrics: registry,
    listening: server.listening,
    attach(started) {
      service = started;
    },
    heartbeat() {
      lastHeartbeatAt = clock.monotonicMs();
    },
    reloaded: (isApplied) => registry.reloaded(isApplied),
    markShuttingDown() {
      isShuttingDown = true;
    },
    stop: () => server.stop(),
  };
}

const EMPTY_GAUGES: ScrapeData = { clusters: [], runs: [], cards: [], chats: [] };

/**
 * The service is ready if at least one chat is connected, so that an outage of one platform does not affect the other.
 * A service without chats only needs its database.
 */
function readyPage({ store, chats }: MonitoredService): EndpointResponse {
  // Throws if the database cannot be read.
  store.getMeta(META_KEYS.installation);
  if (chats.length === 0) return { status: 200, text: 'ok\n' };
  const lines = chats.map(({ platform, isUp }) => `${platform}: ${isUp() ? 'connected' : 'not connected'}\n`);
  return { status: chats.some(({ isUp }) => isUp()) ? 200 : 503, text: lines.join('') };
}

function collectGauges({ store, clusters, chats }: MonitoredService, measureOldest: MeasureOldest): ScrapeData {
  const scope = getWatchScope(new Map(chats.map(({ platform }) => [platform, true])));
  const due = store.dueCards(Number.MAX_SAFE_INTEGER);
  return {
    clusters: clusters.map((cluster) => ({
      name: cluster.name,
      members: cluster.members.map(({ name }) => name),
      watchEveryMs: getWatchPeriod(cluster, findWatchSetting(store, cluster.name), scope),
      updatesCoveredUntil: findCoveredUntil(clusters, cluster, Date.now()),
    })),
    runs: store.countRuns(),
    cards: chats.map(({ platform }) => {
      const ids = due.filter(({ address }) => address.platform === platform).map(({ id }) => id);
      return { platform, waiting: ids.length, oldestMs: measureOldest(platform, ids) };
    }),
    chats: chats.map(({ platform, isUp }) => ({ platform, isUp: isUp() })),
  };
}

/** Returns how long the oldest of these cards has been pending, in ms. */
type MeasureOldest = (platform: Platform, waiting: readonly string[]) => number;

/**
 * Tracks how long cards have been waiting for delivery. Lockstep's database does not record this, so the age counts
 * from the first metrics scrape that saw the card.
 */
function createPendingAges(clock: Pick<Clock, 'monotonicMs'>): MeasureOldest {
  const firstSeenAt = new Map<Platform, ReadonlyMap<string, number>>();
  return (platform, waiting) => {
    const now = clock.monotonicMs();
    const before = firstSeenAt.get(platform);
    const since = new Map(waiting.map((id) => [id, before?.get(id) ?? now]));
    firstSeenAt.set(platform, since);
    return now - Math.min(now, ...since.values());
  };
}
