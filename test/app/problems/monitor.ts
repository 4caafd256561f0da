/** Lockstep's monitoring, commands and outlets around one cluster, whose probes and clock the test supplies. */
import { aCluster, aPerson } from '../../support/observation/cluster.ts';
import { createManualTimers, flushEventLoop } from '../../engine/model/gates.ts';
import { composeProcess } from '../../engine/model/process.ts';
import { withRunHistory } from '../../../src/app/status/run-history.ts';
import { watchOnce } from '../../../src/app/watch/watch-once.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';
import { findWatchSetting } from '../../../src/app/watch/watch-settings.ts';
import { createCardRenderer } from '../../../src/app/run/render-card.ts';
import { createWebhookDeliverer } from '../../../src/outbox/webhook-events.ts';
import { findWatchState } from '../../../src/app/problems/stored-notices.ts';

const NOTIFIED = 'slack:group:S1';
const ADDRESS = { platform: 'console', channel: 'here', user: null, thread: null };

export function createMonitor({ members, clock, releases, probe }) {
  const cluster = {
    ...aCluster({ members }),
    watchEveryMs: 60_000,
    channels: { slack: 'C1', discord: null },
    notify: [NOTIFIED],
  };
  const database = createMemoryStore();
  const [errors, replies, events] = [[], [], []];
  /** What has reached the channel and its threads. */
  const posts: { text: string; mentions: boolean; isInThread: boolean }[] = [];
  const metrics = { probe: null, alerts: null };
  let ids = 0;
  const nextId = () => String((ids += 1));
  const createChat = (platform, onPost) => ({
    platform,
    hasFreeEdits: true,
    async post(to, card, id) {
      onPost(card, to);
      return { kind: 'delivered', externalId: id };
    },
    edit: async (_to, externalId) => ({ kind: 'delivered', externalId }),
  });
  const webhook = {
    async send(event) {
      events.push(event);
      return { kind: 'delivered' };
    },
  };

  function start() {
    // Lockstep's caches belong to the store object, so a copy of it is a new process on the same database.
    const store = { ...database };
    const composed = composeProcess({
      shared: { store, clock, clusters: [cluster], releases, codeVersion: '0.0.0' },
      engine: {},
      app: {
        prober: withRunHistory({ probe: async () => probe(cluster) }, { store, releases, log: SILENT_LOG }),
        timers: { sleep: async () => 'aborted' },
        metrics: { recordProbe: (one) => (metrics.probe = one), recordAlerts: (one) => (metrics.alerts = one) },
      },
      chat: createChat('console', (card) => replies.push(card)),
      slack: createChat('slack', ({ message, calls = [] }, { thread }) =>
        posts.push({ text: listTexts(message), mentions: calls.includes(NOTIFIED), isInThread: thread !== null }),
      ),
      outboxTimers: createManualTimers(),
      nextId,
      errors,
    });
    return { ...composed, cached: null, sendEvents: createWebhookDeliverer(composed.deps, webhook) };
  }
  let process = start();

  async function deliver(): Promise<void> {
    await flushEventLoop();
    await process.sendEvents(new AbortController().signal);
    if (errors.length > 0) throw errors[0];
  }

  return {
    posts,
    events,
    metrics,
    get deps() {
      return process.deps;
    },
    restart: () => void (process = start()),
    close: () => database.close(),
    async watch(count = 1): Promise<void> {
      const { deps } = process;
      for (let index = 0; index < count; index += 1) {
        process.cached ??= { state: findWatchState(deps.store, cluster.name), writtenAt: null };
        process.cached = await watchOnce(deps, cluster, findWatchSetting(deps.store, cluster.name), process.cached);
        await deliver();
      }
    },
    /** Returns the replies. */
    async type(text: string) {
      const inbound = { deliveryId: nextId(), person: aPerson('console:alice'), address: ADDRESS };
      replies.length = 0;
      await process.handle({ ...inbound, body: { kind: 'line', text }, detached: new AbortController().signal });
      await deliver();
      return replies.map(({ message, data }) => ({ text: listTexts(message), tone: message.tone, data }));
    },
    /** Oldest first. */
    listIncidents: async () => database.listIncidents({}).toReversed(),
    listEntries: (query = {}) => database.listTimeline(query),
    async readCard({ id }): Promise<string> {
      const { message } = await createCardRenderer(process.deps).render({ kind: 'incident', incident: id }, 'slack');
      return listTexts(message);
    },
  };
}

function listTexts({ summary, blocks }): string {
  const collect = (value): readonly string[] =>
    typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([key, inner]) => (key === 'kind' ? [] : collect(inner)))
      : [String(value)];
  return blocks.length === 0 ? summary : collect(blocks).join(' ');
}
