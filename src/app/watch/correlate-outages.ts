/** Finds out whether an unreachable cluster is the only one, and follows a shared outage until its clusters return. */
import pLimit from 'p-limit';
import { diagnose } from '../../advice/triage.ts';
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
import { loadSharedOutages, saveSharedOutage, withOutagesLock } from '../problems/stored-outages.ts';
import { recordProbeIfPossible, refreshIncidentCards } from '../problems/record-probe.ts';
import { findHiddenIncident, listNotificationAddresses, publishInChannel, showIncident } from './post-entries.ts';
import { requireNewAcknowledgment } from './publish-alert.ts';
import { getWatchScope, findWatchSetting, getWatchPeriod, isMuted, reportAfresh } from './watch-settings.ts';
import { listFiringAlerts } from '../../domain/watch/watch-state.ts';
import { SHARED_OUTAGE } from '../../messages/shared-outage.ts';
import { joinSentences } from '../../text/grammar.ts';
import { findWatchState } from '../problems/stored-notices.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { type ClusterName, requireClusterName } from '../../domain/common/ids.ts';
import type { Store, Writing } from '../../ports/store.ts';
import type { WatchDeps } from './watch-deps.ts';

const SURVEY_CONCURRENCY = 16;
/** The alert waits for the other clusters' probes, so none of them starts later than this. */
const SURVEY_MS = 5_000;

interface Peer extends Contact {
  readonly cluster: ClusterConfig;
  readonly periodMs: number;
  readonly isMuted: boolean;
}

/**
 * Call it after each monitoring probe is recorded. `isAlertDue` says that people are about to be called. Returns the
 * shared outage that the cluster is part of, if it is unreachable.
 */
export async function correlateOutage(
  deps: WatchDeps,
  cluster: ClusterConfig,
  { isAlertDue, stopping }: { readonly isAlertDue: boolean; readonly stopping: AbortSignal },
): Promise<SharedOutage | null> {
  const { store } = deps;
  const contact = loadContact(store, cluster.name);
  const { lostAt } = contact;
  const findOwn = (): SharedOutage | undefined => loadSharedOutages(store).find((one) => isPartOf(one, cluster.name));
  const isUntold = lostAt !== null && (isAlertDue || findHiddenIncident(store, cluster.name) !== null);
  if (!isUntold && findOwn() === undefined) return null;
  return withOutagesLock(store, async () => {
    const own = findOwn();
    if (own !== undefined)
      await store.transaction((tx) =>
        followOutage({ ...deps, tx }, cluster, own, advanceOutage(own, cluster.name, contact)),
      );
    if (lostAt === null) return null;
    const ongoing = findOwn();
    if (ongoing !== undefined) return ongoing;
    if (isAlertDue) return detectOutage(deps, cluster, lostAt, stopping);
    await store.transaction((tx) => callIfHidden({ ...deps, tx }, cluster));
    return null;
  });
}

/** The cluster was muted, not monitored or in another channel when its shared outage ended. */
function callIfHidden(deps: Writing<WatchDeps>, cluster: ClusterConfig): void {
  const { store, clock } = deps;
  if (findHiddenIncident(store, cluster.name) === null) return;
  if (isMuted(findWatchSetting(store, cluster.name), clock.nowMs())) return;
  showIncident(deps, cluster);
  requireNewAcknowledgment(deps, cluster.name);
  const payload = { code: 'reachable', since: clock.nowMs(), mentions: true } as const;
  publishInChannel(deps, cluster, payload, SHARED_OUTAGE.missing([cluster.name]));
  deps.outbox.kick();
}

function loadContact(store: Store, cluster: ClusterName): Contact {
  const { record, members } = loadRecord(store, cluster);
  return readContact(record, Object.values(members?.states ?? {}));
}

/** Lists the monitored clusters. */
function listPeers({ clusters, store, chats, clock }: WatchDeps): readonly Peer[] {
  const peers: Peer[] = [];
  for (const cluster of clusters) {
    const setting = findWatchSetting(store, cluster.name);
    const periodMs = getWatchPeriod(cluster, setting, getWatchScope(chats));
    if (periodMs !== null)
      peers.push({
        cluster,
        periodMs,
        isMuted: isMuted(setting, clock.nowMs()),
        ...loadContact(store, cluster.name),
      });
  }
  return peers;
}

/** Probes the clusters that were last reached before `since`. */
async function survey(deps: WatchDeps, since: number, stopping: AbortSignal): Promise<void> {
  const deadline = deps.clock.monotonicMs() + SURVEY_MS;
  const outdated = listPeers(deps).filter((peer) => !peer.isMuted && peer.lostAt === null && peer.probedAt < since);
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
  const peers = listPeers(deps).filter((peer) => !peer.isMuted);
  const lost = peers.filter((one) => one.lostAt !== null && isLostTogether(one.lostAt, lostAt, one.periodMs));
  if (lost.length < 2) return null;
  const answered = peers.filter((one) => one.lostAt === null && one.probedAt >= lostAt);
  const existing = loadSharedOutages(deps.store);
  const isFree = (name: string): boolean => !existing.some((outage) => isPartOf(outage, name));
  const lead = selectLead(
    deps,
    first,
    lost.filter(({ cluster }) => isFree(cluster.name)),
  );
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
  await deps.store.transaction((tx) => saveSharedOutage({ ...deps, tx }, lead.name, outage));
  return outage;
}

/** Whether the lead's incident appears in every channel of this cluster. */
function isHeardWith(deps: WatchDeps, cluster: ClusterConfig, lead: ClusterConfig): boolean {
  const channels = listNotificationAddresses(deps, lead).map(({ channel }) => channel);
  return listNotificationAddresses(deps, cluster).every(({ channel }) => channels.includes(channel));
}

/** A cluster that has an incident keeps its card, if another one that is probed as often can open a new one. */
function selectLead(deps: WatchDeps, first: ClusterConfig, lost: readonly Peer[]): ClusterConfig {
  const ownPeriodMs = lost.find(({ cluster }) => cluster.name === first.name)?.periodMs ?? 0;
  const others = lost.filter(({ cluster, periodMs }) => periodMs <= ownPeriodMs && isHeardWith(deps, first, cluster));
  for (const cluster of [first, ...others.map((peer) => peer.cluster)])
    if (deps.store.findOpenIncident(cluster.name) === null) return cluster;
  return first;
}

/** Stores what a probe of `cluster` has shown, and ends the outage once its clusters no longer belong together. */
function followOutage(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  before: SharedOutage,
  probed: SharedOutage,
): void {
  const { store, clock } = deps;
  const isShown = isShownByLead(deps, cluster, probed);
  // Until something changes, only the lead looks at all clusters.
  if (isShown && probed.returnedAt === null && cluster.name !== probed.lead) return saveChange(deps, before, probed);
  const names = new Set([...probed.clusters, ...probed.elsewhere]);
  const peers = listPeers(deps).filter((peer) => names.has(peer.cluster.name));
  const outage = noteReturnElsewhere(probed, peers);
  const alerts = listFiringAlerts(findWatchState(store, requireClusterName(outage.lead)));
  const isFlapping = peers.every(({ lostAt }) => lostAt === null) && alerts.some((alert) => alert.isFlapping);
  const isOver = !isFlapping && hasSettled(outage, peers, clock.nowMs());
  if (isShown && peers.length > 1 && !isOver) return saveChange(deps, before, outage);
  saveChange(deps, before, null);
  regroup(deps, outage, peers);
  deps.outbox.kick();
}

/** False if the lead is no longer monitored, or its card is closed although it still stands for this cluster. */
function isShownByLead(deps: WatchDeps, cluster: ClusterConfig, outage: SharedOutage): boolean {
  const { store, chats } = deps;
  const lead = findCluster(deps, outage.lead);
  if (lead === undefined) return false;
  if (getWatchPeriod(lead, findWatchSetting(store, lead.name), getWatchScope(chats)) === null) return false;
  if (outage.returnedAt !== null || store.findOpenIncident(lead.name) !== null) return true;
  return findHiddenIncident(store, cluster.name) === null;
}

function saveChange(deps: Writing<WatchDeps>, before: SharedOutage, after: SharedOutage | null): void {
  if (after === before) return;
  saveSharedOutage(deps, before.lead, after);
  refreshIncidentCards(deps, requireClusterName(before.lead));
  deps.outbox.kick();
}

/**
 * Says which clusters are back, and calls people once for those that are not. An incident that was resolved meanwhile
 * was taken for the shared cause, so its cluster alerts again.
 */
function regroup(deps: Writing<WatchDeps>, outage: SharedOutage, peers: readonly Peer[]): void {
  const { store } = deps;
  const own = peers.filter(({ cluster }) => outage.clusters.includes(cluster.name));
  const back = own.filter(({ lostAt }) => lostAt === null).map(({ cluster }) => cluster);
  const missing = own.filter((peer) => peer.lostAt !== null && !peer.isMuted).map(({ cluster }) => cluster);
  const hasReturn = peers.some(({ lostAt }) => lostAt === null);
  const open: ClusterConfig[] = [];
  for (const cluster of missing) {
    if (store.findOpenIncident(cluster.name) !== null) open.push(cluster);
    else if (hasReturn || cluster.name !== outage.lead || peers.length < 2) reportAfresh(deps, cluster.name);
  }
  const lead = open.find(({ name }) => name === outage.lead) ?? open[0];
  const mentions = lead !== undefined && (hasReturn || lead.name !== outage.lead);
  if (lead !== undefined) {
    const lost = peers.filter(({ lostAt }) => lostAt !== null).map(({ cluster }) => cluster);
    const joining = lost.filter(
      (cluster) =>
        outage.elsewhere.includes(cluster.name) ||
        (isHeardWith(deps, cluster, lead) && (hasReturn || cluster.name !== outage.lead)),
    );
    saveSharedOutage(
      deps,
      lead.name,
      narrowOutage(
        outage,
        lead.name,
        joining.map(({ name }) => name),
      ),
    );
    showIncident(deps, lead);
    refreshIncidentCards(deps, lead.name);
  }
  const speaker = lead ?? findCluster(deps, outage.lead);
  if (speaker === undefined || (!hasReturn && !mentions)) return;
  for (const { name } of mentions ? open : []) requireNewAcknowledgment(deps, name);
  const toNames = (clusters: readonly ClusterConfig[]): readonly string[] => clusters.map(({ name }) => name);
  const line = joinSentences(
    hasReturn ? SHARED_OUTAGE.returned(toNames(back)) : null,
    missing.length === 0 ? null : SHARED_OUTAGE.missing(toNames(missing)),
  );
  const payload = {
    code: 'reachable',
    since: outage.returnedAt ?? deps.clock.nowMs(),
    ...(mentions && { mentions }),
  } as const;
  publishInChannel(deps, speaker, payload, line);
}
