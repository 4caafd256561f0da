/**
 * Defines Lockstep's Prometheus metrics with their names, labels and units. Values arrive through the `Metrics` port or
 * are collected on each scrape. Clusters and members that are no longer configured are not reported.
 */
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';
import { RUN_TYPES, type RunType } from '../../domain/common/operation-names.ts';
import type { Platform } from '../../domain/common/person.ts';
import { isRunInProgress, isEnded, RUN_STATES, type RunState } from '../../domain/run/run.ts';
import { MEMBER_STATES } from '../../domain/cluster/member-state.ts';
import type { HostUpdates } from '../../domain/diagnosis/host-updates.ts';
import type { AlertMetrics, ProbeMetrics, Metrics } from '../../ports/metrics.ts';

/** Values that are collected on each scrape instead of being stored. */
export interface ScrapeData {
  readonly clusters: readonly {
    readonly name: string;
    readonly members: readonly string[];
    /** Monitoring interval, or null if the cluster is not monitored. */
    readonly watchEveryMs: number | null;
    /** See `findCoveredUntil`. */
    readonly updatesCoveredUntil?: number | undefined;
  }[];
  readonly runs: readonly { readonly strategy: RunType; readonly state: RunState; readonly count: number }[];
  /** Undelivered messages per platform. `oldestMs` is the age of the oldest one. */
  readonly cards: readonly { readonly platform: Platform; readonly waiting: number; readonly oldestMs: number }[];
  readonly chats: readonly { readonly platform: Platform; readonly isUp: boolean }[];
}

export interface MetricsRegistry extends Metrics {
  readonly contentType: string;
  reloaded(isApplied: boolean): void;
  read(data: ScrapeData): Promise<string>;
}

const PREFIX = 'lockstep_';
/** Histogram buckets for probes. Probing nearby members takes under a second; an unresponsive member takes 20 s. */
const PROBE_BUCKETS = [0.25, 0.5, 1, 2.5, 5, 10, 20, 40];
/** Histogram buckets for steps, which range from writing a file to a snap refresh of up to 15 minutes. */
const STEP_BUCKETS = [0.5, 1, 5, 15, 60, 180, 600, 900];
const ACTIVE_STATES = RUN_STATES.filter((state) => isRunInProgress({ state }));

export function createRegistry(version: string): MetricsRegistry {
  const register = new Registry();
  const lastProbes = new Map<string, ProbeMetrics>();
  const lastAlerts = new Map<string, AlertMetrics>();
  collectDefaultMetrics({ register, prefix: PREFIX });

  function gauge<T extends string>(name: string, help: string, ...labelNames: readonly T[]): Gauge<T> {
    return new Gauge({ name: `${PREFIX}${name}`, help, labelNames: [...labelNames], registers: [register] });
  }
  const build = gauge('build_info', 'Lockstep and Node.js versions; the value is always 1', 'version', 'node');
  const reloaded = gauge('config_last_reload_successful', 'Whether the last configuration reload succeeded');
  const healthy = gauge(
    'cluster_in_step',
    'Whether the cluster is healthy: all members are online and reach one database, without version skew or a critical problem',
    'cluster',
  );
  const member = gauge(
    'member_state',
    'Member state at the last probe: 1 for the current state, 0 for the others',
    'cluster',
    'member',
    'state',
  );
  const findings = gauge('findings', 'Number of findings that no probe has seen end', 'cluster', 'kind', 'severity');
  const alerts = gauge('alerts', 'Number of findings that monitoring alerts on', 'cluster', 'kind', 'severity');
  const silenced = gauge('alerts_silenced', 'Whether the cluster is muted, or a run accounts for its state', 'cluster');
  const updates = gauge(
    'pending_updates',
    'Number of pending package updates; absent if it is unknown',
    'cluster',
    'member',
    'scope',
  );
  const securityUpdates = gauge(
    'pending_security_updates',
    'Number of the pending updates that are security updates',
    'cluster',
    'member',
    'scope',
  );
  const leftOutUpdates = gauge(
    'left_out_security_update',
    'A security update that update-hosts cannot install; the value is always 1',
    'cluster',
    'member',
    'package',
    'obstacle',
  );
  const unknownUpdates = gauge(
    'pending_updates_unknown',
    'Why the pending updates are unknown; the value is always 1',
    'cluster',
    'member',
    'reason',
  );
  const securitySince = gauge(
    'security_updates_since_timestamp_seconds',
    'Unix time at which the oldest pending security update was first seen',
    'cluster',
    'member',
  );
  const rebootSince = gauge(
    'reboot_due_since_timestamp_seconds',
    'Unix time since which a reboot has been due',
    'cluster',
    'member',
  );
  const coveredUntil = gauge(
    'update_schedule_covered_timestamp_seconds',
    'Unix time before which every update should have been installed by the update schedule',
    'cluster',
  );
  const lastProbeAt = gauge('last_probe_timestamp_seconds', 'Unix time at which the last probe finished', 'cluster');
  const lastProbeDuration = gauge('last_probe_duration_seconds', 'Duration of the last probe', 'cluster');
  const lastCompleteProbeAt = gauge(
    'last_complete_probe_timestamp_seconds',
    'Unix time of the last probe to which all members responded',
    'cluster',
  );
  const period = gauge('watch_period_seconds', 'Interval between probes of a monitored cluster', 'cluster');
  const openRuns = gauge('runs_open', 'Number of approved runs that have not finished', 'strategy', 'state');
  const approvals = gauge('approvals_pending', 'Number of plans awaiting approval');
  const cards = gauge('cards_waiting', 'Number of messages not yet delivered to the chat platform', 'platform');
  const cardAge = gauge('oldest_waiting_card_seconds', 'Age of the oldest undelivered message', 'platform');
  const chats = gauge('chat_connected', 'Whether the chat platform is connected', 'platform');
  const webhook = gauge(
    'webhook_failing_since_timestamp_seconds',
    'Unix time since which the webhook has been failing, or 0',
  );
  const endedRuns = new Counter({
    name: `${PREFIX}runs_ended_total`,
    help: 'Total number of finished runs by strategy and outcome',
    labelNames: ['strategy', 'outcome'],
    registers: [register],
  });
  const probeDuration = new Histogram({
    name: `${PREFIX}probe_duration_seconds`,
    help: 'Time taken to probe all members of a cluster',
    buckets: PROBE_BUCKETS,
    registers: [register],
  });
  const stepDuration = new Histogram({
    name: `${PREFIX}step_duration_seconds`,
    help: 'Duration of a step on a member, by step type and outcome',
    labelNames: ['step', 'state'],
    buckets: STEP_BUCKETS,
    registers: [register],
  });
  const clusterGauges = [
    healthy,
    member,
    findings,
    alerts,
    silenced,
    updates,
    securityUpdates,
    leftOutUpdates,
    unknownUpdates,
    securitySince,
    rebootSince,
    coveredUntil,
    lastProbeAt,
    lastProbeDuration,
    lastCompleteProbeAt,
    period,
  ];
  const scrapeGauges = [...clusterGauges, openRuns, cards, cardAge, chats];
  const completeProbeTimes = new Map<string, number>();
  build.set({ version, node: process.version }, 1);
  reloaded.set(1);

  function setProbeGauges({ cluster, members, ...probe }: ProbeMetrics, configured: readonly string[]): void {
    healthy.set({ cluster }, probe.isHealthy ? 1 : 0);
    lastProbeAt.set({ cluster }, probe.endedAt / 1000);
    lastProbeDuration.set({ cluster }, getDurationSeconds(probe));
    const completedAt = completeProbeTimes.get(cluster);
    if (completedAt !== undefined) lastCompleteProbeAt.set({ cluster }, completedAt / 1000);
    for (const { member: name, state: currentState } of members) {
      if (!configured.includes(name)) continue;
      for (const state of MEMBER_STATES) member.set({ cluster, member: name, state }, state === currentState ? 1 : 0);
    }
    for (const { kind, severity } of probe.findings) findings.inc({ cluster, kind, severity });
    for (const host of probe.hosts) if (configured.includes(host.member)) setHostGauges(cluster, host, probe.endedAt);
  }

  function setHostGauges(cluster: string, { pending, ...host }: HostUpdates, probedAt: number): void {
    const labels = { cluster, member: host.member };
    if (host.securitySince !== null) securitySince.set(labels, host.securitySince / 1000);
    if (host.isRebootDue === true) rebootSince.set(labels, (host.rebootDueSince ?? probedAt) / 1000);
    if (pending.kind === 'unknown') {
      unknownUpdates.set({ ...labels, reason: pending.reason }, 1);
      return;
    }
    for (const { name, obstacle } of pending.securityUpdates)
      if (obstacle !== null) leftOutUpdates.set({ ...labels, package: name, obstacle }, 1);
    for (const [scope, { total, security }] of Object.entries(pending.counts)) {
      updates.set({ ...labels, scope }, total);
      securityUpdates.set({ ...labels, scope }, security);
    }
  }

  function updateGauges(data: ScrapeData): void {
    for (const each of scrapeGauges) each.reset();
    for (const { name: cluster, members, watchEveryMs, updatesCoveredUntil } of data.clusters) {
      if (updatesCoveredUntil !== undefined) coveredUntil.set({ cluster }, updatesCoveredUntil / 1000);
      const probe = lastProbes.get(cluster);
      if (probe !== undefined) setProbeGauges(probe, members);
      if (watchEveryMs === null) continue;
      period.set({ cluster }, watchEveryMs / 1000);
      const sample = lastAlerts.get(cluster);
      silenced.set({ cluster }, sample?.isSilenced === true ? 1 : 0);
      for (const { kind, severity } of sample?.alerts ?? []) alerts.inc({ cluster, kind, severity });
    }
    const countRuns = (strategy: RunType, state: RunState): number =>
      data.runs.find((each) => each.strategy === strategy && each.state === state)?.count ?? 0;
    endedRuns.reset();
    for (const strategy of RUN_TYPES) {
      for (const state of ACTIVE_STATES) openRuns.set({ strategy, state }, countRuns(strategy, state));
      for (const outcome of RUN_STATES.filter(isEnded))
        endedRuns.inc({ strategy, outcome }, countRuns(strategy, outcome));
    }
    const pending = RUN_TYPES.map((strategy) => countRuns(strategy, 'awaiting-approval'));
    approvals.set(pending.reduce((sum, count) => sum + count, 0));
    for (const { platform, waiting, oldestMs } of data.cards) {
      cards.set({ platform }, waiting);
      cardAge.set({ platform }, oldestMs / 1000);
    }
    for (const { platform, isUp } of data.chats) chats.set({ platform }, isUp ? 1 : 0);
  }

  return {
    contentType: register.contentType,
    recordProbe(probe) {
      // Concurrent callers can share one probe, so record each probe only once.
      if (lastProbes.get(probe.cluster)?.endedAt === probe.endedAt) return;
      lastProbes.set(probe.cluster, probe);
      if (probe.isComplete) completeProbeTimes.set(probe.cluster, probe.endedAt);
      probeDuration.observe(getDurationSeconds(probe));
    },
    recordAlerts: (sample) => void lastAlerts.set(sample.cluster, sample),
    recordStep: ({ kind, state, tookMs }) => stepDuration.observe({ step: kind, state }, Math.max(0, tookMs) / 1000),
    recordWebhook: (failingSince) => webhook.set((failingSince ?? 0) / 1000),
    reloaded: (isApplied) => reloaded.set(isApplied ? 1 : 0),
    read(data) {
      updateGauges(data);
      return register.metrics();
    },
  };
}

/** Returns the probe duration in seconds. Never negative, even if the system clock was set back during the probe. */
function getDurationSeconds({ startedAt, endedAt }: Pick<ProbeMetrics, 'startedAt' | 'endedAt'>): number {
  return Math.max(0, endedAt - startedAt) / 1000;
}
