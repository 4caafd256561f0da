/** Implements `status` for several clusters in a chat: one card, which fills in as the clusters answer. */
import pLimit from 'p-limit';
import { probeCluster, STATUS_POLICY } from '../status/probe-cluster.ts';
import {
  toOverviewRow,
  toFailedRow,
  sortWorstFirst,
  overviewMessage,
  type OverviewRow,
  type ClusterSummary,
} from '../../chat/views/overview.ts';
import { findWatchSetting, getWatchPeriod, isMuted, getWatchScope } from './watch-settings.ts';
import { recordOnce } from '../status/inspect-cluster.ts';
import { parseUpdateState } from './update-checker.ts';
import { buildCommandActions } from '../button-tokens/command-button.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { applyAcceptances } from '../../advice/triage.ts';
import { assessReportedHealth } from '../../domain/watch/severity.ts';
import { listUpdateFindings } from '../../domain/watch/update-findings.ts';
import { findActiveRun } from '../status/active-run.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { CommandContext } from '../context/command-context.ts';
import { InterruptedError } from '../context/interruption.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { assessImpact } from '../../domain/problems/instances.ts';
import { showStatus, buildHistoryMessage } from '../status/status-command.ts';
import { selectClusters } from '../context/cluster-lookup.ts';
import { saveThreadSubject, SEVERAL_CLUSTERS } from '../routing/resolve-place.ts';
import { listHostUpdates } from '../../domain/diagnosis/host-updates.ts';

const CONCURRENCY = 8;
/** A probe that takes longer is waiting for a host, and lets the next one start. */
const SLOT_MS = 1_000;
/** The first cluster is probed alone for this long, so that the card appears as fast as that of one cluster. */
const HEAD_START_MS = 500;
const EDIT_INTERVAL_MS = 2_000;
const MAX_BUTTONS = 5;

/** A console gets a card for each cluster instead, whose data scripts read. */
export async function showAllClusters(ctx: CommandContext, sinceMs: number | null): Promise<void> {
  const clusters = selectClusters(ctx, null);
  if (clusters.length < 2 || ctx.address.platform === 'console') return showStatus(ctx, null, sinceMs);
  const root = await postOverview(ctx, clusters);
  if (sinceMs === null) return;
  for (const cluster of clusters) {
    const message = buildHistoryMessage(ctx, cluster, sinceMs);
    await ctx.post({ message, data: null }, ctx.address.thread ?? root);
  }
}

/** Returns the card's ID, or null if it could not be posted. */
async function postOverview(ctx: CommandContext, clusters: readonly ClusterConfig[]): Promise<string | null> {
  const rows = new Map<string, OverviewRow>();
  const limit = pLimit(1);
  const probes = clusters.map(async (cluster, index) => {
    const { row } = await limit(async () => {
      const started = loadRow(ctx, cluster);
      await waitAtMost(ctx, started, index === 0 ? HEAD_START_MS : SLOT_MS);
      limit.concurrency = CONCURRENCY;
      return { row: started };
    });
    rows.set(cluster.name, await row);
  });
  const all = Promise.allSettled(probes);
  await waitAtMost(ctx, Promise.race(probes), EDIT_INTERVAL_MS);

  let card: string | null = null;
  for (;;) {
    const { size } = rows;
    const rendered = render(ctx, clusters, rows);
    if (card === null) card = await postWithThread(ctx, rendered);
    else await ctx.edit(card, rendered);
    if (size === clusters.length) return card;
    await waitAtMost(ctx, all, EDIT_INTERVAL_MS);
    if (rows.size === size) await Promise.race(probes.filter((_, index) => !rows.has(clusters[index]?.name ?? '')));
  }
}

/** The replies below an overview can be about any cluster, so its thread must not stand for the channel's. */
async function postWithThread(ctx: CommandContext, rendered: RenderedMessage): Promise<string | null> {
  const card = await ctx.post(rendered);
  const thread = ctx.address.thread ?? card;
  if (thread !== null) await saveThreadSubject(ctx.deps, ctx.address, thread, SEVERAL_CLUSTERS);
  return card;
}

async function waitAtMost({ deps }: CommandContext, work: Promise<unknown>, ms: number): Promise<void> {
  const done = new AbortController();
  await Promise.race([work, deps.timers.sleep(ms, done.signal)]);
  done.abort();
}

function render(
  { deps }: CommandContext,
  clusters: readonly ClusterConfig[],
  rows: ReadonlyMap<string, OverviewRow>,
): RenderedMessage {
  const sorted = sortWorstFirst(clusters.flatMap(({ name }) => rows.get(name) ?? []));
  const pending = clusters.flatMap(({ name }) => (rows.has(name) ? [] : name));
  const buttons = sorted
    .filter(({ attention }) => attention !== 'none')
    .slice(0, MAX_BUTTONS)
    .map(({ cluster }) => ({ label: `Show ${cluster}`, line: `status ${cluster}` }));
  return {
    message: overviewMessage(sorted, pending, deps.clock.nowMs(), buildCommandActions(deps.tokenKey, buttons)),
    data: null,
    ...(pending.length > 0 && { interim: true }),
  };
}

/** Rejects only at a shutdown, so that a failure with one cluster does not cost the other rows. */
async function loadRow(ctx: CommandContext, cluster: ClusterConfig): Promise<OverviewRow> {
  try {
    return toOverviewRow(cluster.name, await summarize(ctx, cluster));
  } catch (error) {
    if (error instanceof InterruptedError) throw error;
    ctx.deps.log.error('failed to check a cluster for the overview', { cluster: cluster.name }, error);
    return toFailedRow(cluster.name);
  }
}

async function summarize(ctx: CommandContext, cluster: ClusterConfig): Promise<ClusterSummary> {
  const { store, releases, clock, chats } = ctx.deps;
  const probed = await probeCluster(ctx, cluster, STATUS_POLICY);
  await recordOnce(ctx.deps, cluster, probed);
  const updateChecks = parseUpdateState(store.getMeta(META_KEYS.updateChecks(cluster.name)));
  const setting = findWatchSetting(store, cluster.name);
  const alerts = isMuted(setting, clock.nowMs()) ? 'muted' : 'on';
  const diagnosis = applyAcceptances(probed.observation, probed.diagnosis, releases);
  const incident = store.findOpenIncident(cluster.name);
  const run = store.findActiveRun(cluster.name);
  return {
    diagnosis,
    health: assessReportedHealth(probed.observation, diagnosis, { run, incident }),
    impact: assessImpact(probed.observation, probed.diagnosis),
    incident,
    run: findActiveRun(ctx, cluster),
    updates: listUpdateFindings({ ...probed, updateChecks, releases }).map(({ finding }) => finding),
    hosts: probed.observation.hostUpdates === undefined ? [] : listHostUpdates(probed.observation),
    alerts: getWatchPeriod(cluster, setting, getWatchScope(chats)) === null ? 'off' : alerts,
  };
}
