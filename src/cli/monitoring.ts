/**
 * What whoever watches the service from outside may read: `/healthz`, `/readyz`, `/metrics`. Owns what healthy and ready mean, and
 * gathers what is read at each asking.
 */
import { createRegistry, type Figures } from '../adapters/metrics/registry.ts';
import { servePages, type Page } from '../adapters/metrics/server.ts';
import type { SqliteStore } from '../adapters/sqlite/open-store.ts';
import type { ChatAdapter } from '../app/inbound/chat-api.ts';
import { findWatchSetting, periodOf, scopeOf } from '../app/watch/settings.ts';
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import type { Platform } from '../domain/policy/person.ts';
import type { Metrics } from '../ports/metrics.ts';
import type { Clock, Log, Timers } from '../ports/system.ts';
import { notReadyWords, stillWords } from '../messages/cli/service.ts';

export interface ObservedOptions {
  readonly port: number;
  readonly host: string;
  readonly version: string;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly log: Log;
}

/** The parts of a service that runs. */
interface Observable {
  readonly store: Pick<SqliteStore, 'countRuns' | 'dueCards' | 'getMeta'>;
  readonly clusters: readonly ClusterConfig[];
  readonly chats: readonly Pick<ChatAdapter, 'platform' | 'isUp'>[];
}

export interface Observed {
  readonly metrics: Metrics;
  readonly listening: Promise<number | null>;
  /** From now on there is something to read. */
  attach(service: Observable): void;
  /** The service's loop went round once more. */
  turned(): void;
  /** Whether the configuration that was read last counts. */
  reloaded(isTaken: boolean): void;
  /** The service ends: its loop stands still, and that is right. */
  ends(): void;
  stop(): Promise<void>;
}

/** The loop turns four times a minute. */
const STILL_MS = 180_000;

export function observe(options: ObservedOptions): Observed {
  const { clock } = options;
  const registry = createRegistry(options.version);
  const ages = createAges(clock);
  let service: Observable | null = null;
  let isEnding = false;
  let turnedAt = clock.monotonicMs();

  const healthz = (): Page => {
    const stillMs = clock.monotonicMs() - turnedAt;
    if (isEnding || stillMs < STILL_MS) return { status: 200, text: 'ok\n' };
    return { status: 503, text: `${stillWords(Math.round(stillMs / 1000))}\n` };
  };
  const server = servePages({
    ...options,
    pages: {
      '/healthz': healthz,
      '/readyz': () => {
        if (isEnding) return { status: 503, text: 'Ending.\n' };
        return service === null ? { status: 503, text: `${notReadyWords()}\n` } : readyPage(service);
      },
      '/metrics': async () => ({
        status: 200,
        text: await registry.read(service === null ? NOTHING : await figuresOf(service, ages)),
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
    turned() {
      turnedAt = clock.monotonicMs();
    },
    reloaded: (isTaken) => registry.reloaded(isTaken),
    ends() {
      isEnding = true;
    },
    stop: () => server.stop(),
  };
}

const NOTHING: Figures = { clusters: [], runs: [], cards: [], chats: [] };

/** People can reach it: one chat is enough, since a broken one must not take the requests of the other away. */
async function readyPage({ store, chats }: Observable): Promise<Page> {
  // Throws where the database can't be read.
  await store.getMeta('installation');
  const lines = chats.map(({ platform, isUp }) => `${platform}: ${isUp() ? 'connected' : 'not connected'}\n`);
  return { status: chats.some(({ isUp }) => isUp()) ? 200 : 503, text: lines.join('') };
}

async function figuresOf({ store, clusters, chats }: Observable, ages: Ages): Promise<Figures> {
  const scope = scopeOf(new Map(chats.map(({ platform }) => [platform, true])));
  const due = await store.dueCards(Number.MAX_SAFE_INTEGER);
  const waiting = (platform: Platform) => due.filter(({ address }) => address.platform === platform);
  return {
    clusters: await Promise.all(
      clusters.map(async (cluster) => ({
        name: cluster.name,
        members: cluster.members.map(({ name }) => name),
        watchEveryMs: periodOf(cluster, await findWatchSetting(store, cluster.name), scope),
      })),
    ),
    runs: store.countRuns(),
    cards: chats.map(({ platform }) => {
      const cards = waiting(platform);
      return {
        platform,
        waiting: cards.length,
        oldestMs: ages.oldest(
          platform,
          cards.map(({ id }) => id),
        ),
      };
    }),
    chats: chats.map(({ platform, isUp }) => ({ platform, isUp: isUp() })),
  };
}

interface Ages {
  /** How long the oldest of them has been among those that wait, in ms. */
  oldest(platform: Platform, waiting: readonly string[]): number;
}

/** The store does not say since when a card is behind: it counts from the reading that found it so first. */
function createAges(clock: Pick<Clock, 'monotonicMs'>): Ages {
  const seen = new Map<Platform, ReadonlyMap<string, number>>();
  return {
    oldest(platform, waiting) {
      const now = clock.monotonicMs();
      const before = seen.get(platform);
      const since = new Map(waiting.map((id) => [id, before?.get(id) ?? now]));
      seen.set(platform, since);
      return now - Math.min(now, ...since.values());
    },
  };
}
