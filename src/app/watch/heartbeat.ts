/**
 * Sends heartbeats to an outside service, which raises the alarm when they stop.
 *
 * Invariant: a heartbeat is sent only while Lockstep could raise an alarm itself. That needs probes that complete, whatever
 * they find, and a way to reach people. Nothing else waits for this loop.
 */
import type { ClusterName } from '../../domain/common/ids.ts';
import type { Platform } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { MINUTE_MS } from '../../domain/time/units.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import type { Address } from '../../ports/chat.ts';
import type { HeartbeatReceiver } from '../../ports/heartbeat.ts';
import type { Card } from '../../ports/store.ts';
import { listChannelAddresses } from '../routing/card-addresses.ts';
import { type HeartbeatOutcome, saveHeartbeatOutcome } from './heartbeat-status.ts';
import type { WatchDeps } from './watch-deps.ts';
import { findWatchSetting, getWatchPeriod, getWatchScope } from './watch-settings.ts';
import { findWebhookFailure } from './webhook-health.ts';

export interface HeartbeatOptions {
  readonly receiver: HeartbeatReceiver;
  /** Lists the clusters whose monitoring has stalled. */
  readonly listOverdue: () => readonly ClusterName[];
  readonly listReachableChats: () => Promise<readonly Platform[]>;
}

const INTERVAL_MS = MINUTE_MS;
/** After a missed heartbeat. Healthchecks ignores more than five requests a minute. */
const RETRY_MS = 15_000;
/** A channel counts as unreachable once a new message to it has failed this often. */
const MAX_FAILED_POSTS = 3;

/** Resolves when `stopping` fires. The first heartbeat waits an interval, so that a service in a crash loop sends none. */
export async function sendHeartbeats(deps: WatchDeps, options: HeartbeatOptions, stopping: AbortSignal): Promise<void> {
  const { clock, timers } = deps;
  let last: HeartbeatOutcome = { kind: 'starting' };
  let waitMs = INTERVAL_MS;
  await saveOutcome(deps, last);
  while ((await timers.sleep(waitMs, stopping)) === 'elapsed') {
    const startedAt = clock.monotonicMs();
    const outcome = await raceWithAbort(attemptHeartbeat(deps, options), stopping);
    if (outcome === undefined) return;
    logChange(deps, last, outcome);
    await saveOutcome(deps, outcome);
    last = outcome;
    const wasAnswered = outcome.kind === 'sent' || outcome.kind === 'web-page';
    waitMs = wasAnswered ? Math.max(RETRY_MS, INTERVAL_MS - (clock.monotonicMs() - startedAt)) : RETRY_MS;
  }
}

async function attemptHeartbeat(deps: WatchDeps, options: HeartbeatOptions): Promise<HeartbeatOutcome> {
  try {
    const obstacle = await findObstacle(deps, options);
    if (obstacle !== null) return obstacle;
  } catch (cause) {
    // Monitoring reads the same settings before each probe.
    deps.log.error('cannot check whether a heartbeat is due', {}, cause);
    return { kind: 'overdue', clusters: deps.clusters.map(({ name }) => name) };
  }
  const result = await options.receiver.send();
  if (!result.ok) return { kind: 'failed', reason: result.error };
  return { kind: result.value === 'web-page' ? 'web-page' : 'sent' };
}

async function findObstacle(deps: WatchDeps, options: HeartbeatOptions): Promise<HeartbeatOutcome | null> {
  const monitored = listMonitoredClusters(deps);
  if (monitored.length === 0) return { kind: 'unmonitored' };
  const overdue = options.listOverdue();
  if (overdue.length > 0) return { kind: 'overdue', clusters: overdue };

  const alerting = monitored.filter(
    (cluster) => deps.webhook !== undefined || listChannelAddresses(deps.chats, cluster).length > 0,
  );
  if (alerting.length === 0) return { kind: 'no-destination' };
  const unheard = listWithoutChannel(deps, alerting, await options.listReachableChats());
  if (unheard.length === 0 || (await isWebhookWorking(deps))) return null;
  return { kind: 'unheard', clusters: unheard.map(({ name }) => name) };
}

function listMonitoredClusters({ clusters, store, chats }: WatchDeps): readonly ClusterConfig[] {
  const monitored: ClusterConfig[] = [];
  for (const cluster of clusters) {
    const setting = findWatchSetting(store, cluster.name);
    if (getWatchPeriod(cluster, setting, getWatchScope(chats)) !== null) monitored.push(cluster);
  }
  return monitored;
}

/** Lists the clusters none of whose channels would get an alert. A connected chat can still refuse the bot in a channel. */
function listWithoutChannel(
  { store, chats }: WatchDeps,
  clusters: readonly ClusterConfig[],
  reachable: readonly Platform[],
): readonly ClusterConfig[] {
  const stuck = store.dueCards(Number.MAX_SAFE_INTEGER).filter(isStuckInChannel);
  const isWorking = ({ platform, channel }: Address): boolean =>
    reachable.includes(platform) &&
    !stuck.some(({ address }) => address.platform === platform && address.channel === channel);
  return clusters.filter((cluster) => !listChannelAddresses(chats, cluster).some(isWorking));
}

/** A reply or an edit can fail for reasons that do not affect a new alert, such as a missing permission to upload files. */
function isStuckInChannel({ parent, externalId, attempts }: Card): boolean {
  return parent === null && externalId === null && attempts >= MAX_FAILED_POSTS;
}

async function isWebhookWorking({ store, webhook }: WatchDeps): Promise<boolean> {
  if (webhook === undefined || findWebhookFailure(store)?.isRetrying === true) return false;
  return webhook.isReachable();
}

function logChange({ log }: WatchDeps, last: HeartbeatOutcome, outcome: HeartbeatOutcome): void {
  if (JSON.stringify(last) === JSON.stringify(outcome)) return;
  if (outcome.kind === 'sent') log.info('heartbeats are being sent');
  else if (outcome.kind === 'web-page') log.warn('the heartbeat URL answers with a web page');
  else log.warn('no heartbeat was delivered', { outcome: JSON.stringify(outcome) });
}

/** Monitoring still alerts while the database cannot be written, so the heartbeats go on too. */
async function saveOutcome({ store, clock, log }: WatchDeps, outcome: HeartbeatOutcome): Promise<void> {
  await saveHeartbeatOutcome(store, outcome, clock.nowMs()).catch((cause: unknown) =>
    log.warn('cannot store the outcome of a heartbeat', { why: String(cause) }),
  );
}
