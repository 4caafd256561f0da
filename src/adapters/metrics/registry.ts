/**
 * Defines Lockstep's Prometheus metrics with their names, labels and units. Values arrive through the `Metrics` port or
 * are collected on each scrape. Clusters and members that are no longer configured are not reported.
 */
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';
import { STRATEGIES, type Strategy } from '../../domain/codes/strategy-names.ts';
import type { Platform } from '../../domain/common/person.ts';
import { isRunInProgress, isEnded, RUN_STATES, type RunState } from '../../domain/run/run.ts';
import { MEMBER_STATES } from '../../domain/timeline/timeline.ts';
import type { ProbeMetrics, Metrics } from '../../ports/metrics.ts';

/** Values that are collected on each scrape instead of being stored. */
export interface ScrapeData {
  readonly clusters: readonly {
    readonly name: string;
    readonly members: readonly string[];
    /** Monitoring interval, or null if the cluster is not monitored. */
    readonly watchEveryMs: number | null;
  }[];
  readonly runs: readonly { readonly strategy: Strategy; readonly state: RunState; readonly count: number }[];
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
  collectDefaultMetrics({ register, prefix: PREFIX });

  function gauge<T extends string>(name: string, help: string, ...labelNames: readonly T[]): Gauge<T> {
    return new Gauge({ name: `${PREFIX}${name}`, help, labelNames: [...labelNames], registers: [register] });
  }
  const build = gauge('build_info', 'Version of Lockstep and of Node.js, always 1', 'version', 'node');
  const reloaded = gauge('config_last_reload_successful', 'Whether the configuration that was read last counts');
  const healthy = gauge('cluster_in_step', 'Every member serves and nothing is out of step', 'cluster');
  const member = gauge(
    'member_state',
    'What each member did at the last look: 1 for that state',
    'cluster',
    'member',
    'state',
  );
  const findings = gauge('findings', 'Findings of the last look', 'cluster', 'kind', 'severity');
  const lastProbeAt = gauge('last_look_timestamp_seconds', 'When the last look ended', 'cluster');
  const lastProbeDuration = gauge('last_look_duration_seconds', 'How long the last look took', 'cluster');
  const lastCompleteProbeAt = gauge(
    'last_complete_look_timestamp_seconds',
    'When every member answered last',
    'cluster',
  );
  const period = gauge('watch_period_seconds', 'How often a watched cluster is looked at', 'cluster');
  const openRuns = gauge('runs_open', 'Runs that were approved and have not ended', 'strategy', 'state');
  const approvals = gauge('approvals_pending', 'Plans that wait for an approval');
  const cards = gauge('cards_waiting', 'Messages that a chat has not taken yet', 'platform');
  const cardAge = gauge('oldest_waiting_card_seconds', 'How long the oldest of them has waited', 'platform');
  const chats = gauge('chat_connected', 'Whether the chat is connected', 'platform');
  const endedRuns = new Counter({
    name: `${PREFIX}runs_ended_total`,
    help: 'Runs by strategy and outcome, of all time',
    labelNames: ['strategy', 'outcome'],
    registers: [register],
  });
  const probeDuration = new Histogram({
    name: `${PREFIX}look_duration_seconds`,
    help: 'Time that a look at all members of a cluster took',
    buckets: PROBE_BUCKETS,
    registers: [register],
  });
  const stepDuration = new Histogram({
    name: `${PREFIX}step_duration_seconds`,
    help: 'Time that a step took on a member, by what became of it',
    labelNames: ['step', 'state'],
    buckets: STEP_BUCKETS,
    registers: [register],
  });
  const clusterGauges = [healthy, member, findings, lastProbeAt, lastProbeDuration, lastCompleteProbeAt, period];
  const scrapeGauges = [...clusterGauges, openRuns, cards, cardAge, chats];
  const completeProbeTimes = new Map<string, number>();
  build.set({ version, node: process.version }, 1);
  reloaded.set(1);

  function setProbeGauges({ cluster, members, ...probe }: ProbeMetrics, configured: readonly string[]): void {
    healthy.set({ cluster }, probe.isInStep ? 1 : 0);
    lastProbeAt.set({ cluster }, probe.endedAt / 1000);
    lastProbeDuration.set({ cluster }, getDurationSeconds(probe));
    const completedAt = completeProbeTimes.get(cluster);
    if (completedAt !== undefined) lastCompleteProbeAt.set({ cluster }, completedAt / 1000);
    for (const { member: name, state: currentState } of members) {
      if (!configured.includes(name)) continue;
      for (const state of MEMBER_STATES) member.set({ cluster, member: name, state }, state === currentState ? 1 : 0);
    }
    for (const { kind, severity } of probe.findings) findings.inc({ cluster, kind, severity });
  }

  function updateGauges(data: ScrapeData): void {
    for (const each of scrapeGauges) each.reset();
    for (const { name: cluster, members, watchEveryMs } of data.clusters) {
      const probe = lastProbes.get(cluster);
      if (probe !== undefined) setProbeGauges(probe, members);
      if (watchEveryMs !== null) period.set({ cluster }, watchEveryMs / 1000);
    }
    const countRuns = (strategy: Strategy, state: RunState): number =>
      data.runs.find((each) => each.strategy === strategy && each.state === state)?.count ?? 0;
    endedRuns.reset();
    for (const strategy of STRATEGIES) {
      for (const state of ACTIVE_STATES) openRuns.set({ strategy, state }, countRuns(strategy, state));
      for (const outcome of RUN_STATES.filter(isEnded))
        endedRuns.inc({ strategy, outcome }, countRuns(strategy, outcome));
    }
    const pending = STRATEGIES.map((strategy) => countRuns(strategy, 'awaiting-approval'));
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
    recordStep: ({ kind, state, tookMs }) => stepDuration.observe({ step: kind, state }, Math.max(0, tookMs) / 1000),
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
