/** Finds out whether an unreachable cluster is the only one, and follows a shared outage until its clusters return. */
import pLimit, { type LimitFunction } from 'p-limit';
import { diagnose } from '../../planner/triage.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import { loadRecord } from '../problems/stored-record.ts';
import {
  isPartOf,
  readContact,
  advanceOutage,
  hasSettled,
  isLostTogether,
  type SharedOutage,
  type Contact,
  noteReturnElsewhere,
  narrowOutage,
} from '../../domain/watch/shared-outage.ts';
import { loadSharedOutages, saveSharedOutage } from '../problems/stored-outages.ts';
import { recordProbeIfPossible, refreshIncidentCards } from '../problems/record-probe.ts';
import { listNotificationAddresses, publishInChannel } from './publish-notification.ts';
import { getWatchScope, findWatchSetting, getWatchPeriod, isMuted } from './watch-settings.ts';
import { listFiringAlerts } from '../../domain/watch/watch-state.ts';
import { SHARED_OUTAGE } from '../../messages/shared-outage.ts';
import { findWatchState } from '../problems/stored-notices.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { type ClusterName, requireClusterName } from '../../domain/common/ids.ts';
import type { Store } from '../../ports/store.ts';
import type { WatchDeps } from './watch-deps.ts';
import { isResolvedAutomatically, REOPEN_GRACE_MS } from '../../domain/incident/incident.ts';

const SURVEY_CONCURRENCY = 16;
/** The alert waits for the other clusters' probes, so none of them starts later than this. */
const SURVEY_MS = 5_000;

const locks = new WeakMap<Store, LimitFunction>();

interface Peer extends Contact {
  readonly cluster: ClusterConfig;
  readonly periodMs: number;
}

/**
 * Call it after each monitoring probe is recorded. `isAlertDue` says that people are about to be called. Returns the
 * shared outage that the cluster is part of, if it is unreachable or has that outage's incident.
 */
export async function correlateOutage(
  deps: WatchDeps,
  cluster: ClusterConfig,
  { isAlertDue, stopping }: { readonly isAlertDue: boolean; readonly stopping: AbortSignal },
): Promise<SharedOutage | null> {
  const { store } = deps;
  const contact = await loadContact(store, cluster.name);
  const { lostAt } = contact;
  const findOwn = async (): Promise<SharedOutage | undefined> =>
    (await loadSharedOutages(store)).find((one) => isPartOf(one, cluster.name));
  if ((lostAt === null || !isAlertDue) && (await findOwn()) === undefined) return null;
  const lock = locks.get(store) ?? pLimit(1);
  locks.set(store, lock);
  return lock(async () => {
    const own = await findOwn();
    const ongoing = own === undefined ? null : await followOutage(deps, own, advanceOutage(own, cluster.name, contact));
    if (lostAt === null) return ongoing?.lead === cluster.name ? ongoing : null;
    return ongoing ?? (isAlertDue ? detectOutage(deps, cluster, lostAt, stopping) : null);
  });
}

async function loadContact(store: Store, cluster: ClusterName): Promise<Contact> {
  const { record, members } = await loadRecord(store, cluster);
  return readContact(record, Object.values(members?.states ?? {}));
}

/** Lists the clusters that would raise an alert. */
async function listPeers({ clusters, store, chats, clock }: WatchDeps): Promise<readonly Peer[]> {
  const peers: Peer[] = [];
  for (const cluster of clusters) {
    const setting = await findWatchSetting(store, cluster.name);
    const periodMs = getWatchPeriod(cluster, setting, getWatchScope(chats));
    if (periodMs !== null && !isMuted(setting, clock.nowMs()))
      peers.push({ cluster, periodMs, ...(await loadContact(store, cluster.name)) });
  }
  return peers;
}

/** Probes the clusters that were last reached before `since`. */
async function survey(deps: WatchDeps, since: number, stopping: AbortSignal): Promise<void> {
  const deadline = deps.clock.monotonicMs() + SURVEY_MS;
  const outdated = (await listPeers(deps)).filter(({ probedAt, lostAt }) => lostAt === null && probedAt < since);
  const limit = pLimit(SURVEY_CONCURRENCY);
  const probe = async ({ cluster }: Peer): Promise<void> => {
    if (deps.clock.monotonicMs() > deadline || stopping.aborted) return;
    const observation = await raceWithAbort(deps.prober.probe(cluster), stopping);
    if (observation === undefined || findCluster(deps, cluster.name) === undefined) return;
    await recordProbeIfPossible(deps, cluster, { observation, diagnosis: diagnose(observation, deps.releases) });
  };
  for (const result of await Promise.allSettled(outdated.map((peer) => limit(probe, peer)))) {
    if (result.status === 'rejected') deps.log.error('probe of another cluster failed', {}, result.reason);
  }
}

async function detectOutage(
  deps: WatchDeps,
  first: ClusterConfig,
  lostAt: number,
  stopping: AbortSignal,
): Promise<SharedOutage | null> {
  await survey(deps, lostAt, stopping);
  const peers = await listPeers(deps);
  const lost = peers.filter((one) => one.lostAt !== null && isLostTogether(one.lostAt, lostAt, one.periodMs));
  if (lost.length < 2) return null;
  const answered = peers.filter((one) => one.lostAt === null && one.probedAt >= lostAt);
  const existing = await loadSharedOutages(deps.store);
  const isFree = (name: string): boolean => !existing.some((outage) => isPartOf(outage, name));
  const lead =
    (
      await findPreviousLead(
        deps,
        first,
        lost.filter(({ cluster }) => isFree(cluster.name)),
      )
    )?.cluster ?? first;
  const listJoining = (some: readonly Peer[]): readonly string[] =>
    some
      .map(({ cluster }) => cluster)
      .filter((one) => isHeardWith(deps, one, lead) && isFree(one.name))
      .map(({ name }) => name);
  const usesJump = ({ cluster }: Peer): boolean => cluster.ssh.jump === lead.ssh.jump;
  const clusters = listJoining(lost);
  const outage = {
    lead: lead.name,
    clusters,
    unchecked: listJoining(peers.filter((one) => one.lostAt === null && one.probedAt < lostAt)),
    elsewhere: lost.flatMap(({ cluster }) => (clusters.includes(cluster.name) ? [] : cluster.name)),
    jump: lost.every(usesJump) && !answered.some(usesJump) ? lead.ssh.jump : null,
    hasAnyAnswered: answered.length > 0,
    returnedAt: null,
  };
  await saveSharedOutage(deps.store, lead.name, outage);
  return outage;
}

/** Whether the lead's incident appears in every channel of this cluster. */
function isHeardWith(deps: WatchDeps, cluster: ClusterConfig, lead: ClusterConfig): boolean {
  const channels = listNotificationAddresses(deps, lead).map(({ channel }) => channel);
  return listNotificationAddresses(deps, cluster).every(({ channel }) => channels.includes(channel));
}

/** A link that fails again reopens its incident, whichever cluster notices it first. */
async function findPreviousLead(
  deps: WatchDeps,
  first: ClusterConfig,
  lost: readonly Peer[],
): Promise<Peer | undefined> {
  const { store, clock } = deps;
  const ownPeriodMs = lost.find(({ cluster }) => cluster.name === first.name)?.periodMs ?? 0;
  for (const peer of lost) {
    if (peer.periodMs > ownPeriodMs || !isHeardWith(deps, first, peer.cluster)) continue;
    const [last] = await store.listIncidents({ cluster: peer.cluster.name, limit: 1 });
    if (last?.severity !== 'critical' || !isResolvedAutomatically(last)) continue;
    if (clock.nowMs() - (last.resolved?.at ?? 0) < REOPEN_GRACE_MS) return peer;
  }
  return undefined;
}

/** Returns null once the outage has ended. */
async function followOutage(deps: WatchDeps, before: SharedOutage, probed: SharedOutage): Promise<SharedOutage | null> {
  const { store, clock } = deps;
  const save = async (after: SharedOutage | null): Promise<SharedOutage | null> => {
    if (after === before) return after;
    await saveSharedOutage(store, before.lead, after);
    await refreshIncidentCards(store, requireClusterName(before.lead));
    deps.outbox.kick();
    return after;
  };
  const lead = findCluster(deps, probed.lead);
  if (lead === undefined) return save(null);
  const alerts = listFiringAlerts(await findWatchState(store, lead.name)).filter(
    ({ kind }) => kind === 'member-unreachable',
  );
  if (alerts.length > 0 && probed.returnedAt === null && probed.elsewhere.length === 0) return save(probed);
  const names = new Set([...probed.clusters, ...probed.elsewhere]);
  const peers = (await listPeers(deps)).filter(({ cluster }) => names.has(cluster.name));
  // The lead was muted, or its monitoring was turned off, before it called anyone.
  if (alerts.length === 0 && !peers.some(({ cluster }) => cluster.name === lead.name)) return save(null);

  const outage = noteReturnElsewhere(probed, peers);
  const missing = peers.flatMap(({ cluster, lostAt }) => (lostAt === null ? [] : cluster.name));
  const isFlapping = missing.length === 0 && alerts.some((one) => one.isFlapping);
  if (isFlapping || !hasSettled(outage, peers, clock.nowMs())) return save(outage);
  if (missing.length < peers.length) await announceReturn(deps, lead, outage, peers);
  return save(narrowOutage(outage, missing));
}

/** If the lead is back, the missing clusters raise their own alert. Otherwise this notice is the call. */
async function announceReturn(
  deps: WatchDeps,
  lead: ClusterConfig,
  outage: SharedOutage,
  peers: readonly Peer[],
): Promise<void> {
  const own = peers.filter(({ cluster }) => outage.clusters.includes(cluster.name));
  const back = own.flatMap(({ cluster, lostAt }) => (lostAt === null ? cluster.name : []));
  const missing = own.flatMap(({ cluster, lostAt }) => (lostAt === null ? [] : cluster.name));
  const payload = {
    code: 'reachable',
    since: outage.returnedAt ?? 0,
    ...(missing.includes(lead.name) && { mentions: true as const }),
  } as const;
  await publishInChannel(deps, lead, payload, SHARED_OUTAGE.returned(back, missing));
}
