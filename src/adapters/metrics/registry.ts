/**
 * The metrics of this process as Prometheus reads them. Owns their names, labels and units; what they count comes through the port, or
 * is asked for at each reading. A cluster or member that is no longer configured has none.
 */
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';
import { STRATEGIES, type Strategy } from '../../domain/strategies/index.ts';
import type { Platform } from '../../domain/policy/person.ts';
import { isAtWork, isEnded, RUN_STATES, type RunState } from '../../domain/run/run.ts';
import { MEMBER_STATES } from '../../domain/timeline/timeline.ts';
import type { LookFigures, Metrics } from '../../ports/metrics.ts';

/** What is read when somebody asks, and not kept. */
export interface Figures {
  readonly clusters: readonly {
    readonly name: string;
    readonly members: readonly string[];
    /** Null for one that is not watched. */
    readonly watchEveryMs: number | null;
  }[];
  readonly runs: readonly { readonly strategy: Strategy; readonly state: RunState; readonly count: number }[];
  /** `oldestMs`: how long the oldest waits. */
  readonly cards: readonly { readonly platform: Platform; readonly waiting: number; readonly oldestMs: number }[];
  readonly chats: readonly { readonly platform: Platform; readonly isUp: boolean }[];
}

export interface MetricsRegistry extends Metrics {
  readonly contentType: string;
  reloaded(isTaken: boolean): void;
  read(figures: Figures): Promise<string>;
}

const PREFIX = 'lockstep_';
/** A look at members nearby takes under a second; one that does not answer takes 20 s. */
const LOOK_SECONDS = [0.25, 0.5, 1, 2.5, 5, 10, 20, 40];
/** From a file that is written to a refresh, which may take 15 minutes. */
const STEP_SECONDS = [0.5, 1, 5, 15, 60, 180, 600, 900];
const AT_WORK = RUN_STATES.filter((state) => isAtWork({ state }));

export function createRegistry(version: string): MetricsRegistry {
  const register = new Registry();
  const looks = new Map<string, LookFigures>();
  collectDefaultMetrics({ register, prefix: PREFIX });

  function gauge<T extends string>(name: string, help: string, ...labelNames: readonly T[]): Gauge<T> {
    return new Gauge({ name: `${PREFIX}${name}`, help, labelNames: [...labelNames], registers: [register] });
  }
  const build = gauge('build_info', 'Version of Lockstep and of Node.js, always 1', 'version', 'node');
  const reloaded = gauge('config_last_reload_successful', 'Whether the configuration that was read last counts');
  const inStep = gauge('cluster_in_step', 'Every member serves and nothing is out of step', 'cluster');
  const member = gauge(
    'member_state',
    'What each member did at the last look: 1 for that state',
    'cluster',
    'member',
    'state',
  );
  const findings = gauge('findings', 'Findings of the last look', 'cluster', 'kind', 'severity');
  const lookedAt = gauge('last_look_timestamp_seconds', 'When the last look ended', 'cluster');
  const lookSeconds = gauge('last_look_duration_seconds', 'How long the last look took', 'cluster');
  const answeredAt = gauge('last_complete_look_timestamp_seconds', 'When every member answered last', 'cluster');
  const period = gauge('watch_period_seconds', 'How often a watched cluster is looked at', 'cluster');
  const open = gauge('runs_open', 'Runs that were approved and have not ended', 'strategy', 'state');
  const approvals = gauge('approvals_pending', 'Plans that wait for an approval');
  const cards = gauge('cards_waiting', 'Messages that a chat has not taken yet', 'platform');
  const cardAge = gauge('oldest_waiting_card_seconds', 'How long the oldest of them has waited', 'platform');
  const chats = gauge('chat_connected', 'Whether the chat is connected', 'platform');
  const ended = new Counter({
    name: `${PREFIX}runs_ended_total`,
    help: 'Runs by strategy and outcome, of all time',
    labelNames: ['strategy', 'outcome'],
    registers: [register],
  });
  const lookTime = new Histogram({
    name: `${PREFIX}look_duration_seconds`,
    help: 'Time that a look at all members of a cluster took',
    buckets: LOOK_SECONDS,
    registers: [register],
  });
  const stepTime = new Histogram({
    name: `${PREFIX}step_duration_seconds`,
    help: 'Time that a step took on a member, by what became of it',
    labelNames: ['step', 'state'],
    buckets: STEP_SECONDS,
    registers: [register],
  });
  const ofClusters = [inStep, member, findings, lookedAt, lookSeconds, answeredAt, period];
  const read = [...ofClusters, open, cards, cardAge, chats];
  const complete = new Map<string, number>();
  build.set({ version, node: process.version }, 1);
  reloaded.set(1);

  function showLook({ cluster, members, ...look }: LookFigures, configured: readonly string[]): void {
    inStep.set({ cluster }, look.isInStep ? 1 : 0);
    lookedAt.set({ cluster }, look.endedAt / 1000);
    lookSeconds.set({ cluster }, secondsOf(look));
    const answered = complete.get(cluster);
    if (answered !== undefined) answeredAt.set({ cluster }, answered / 1000);
    for (const { member: name, state: now } of members) {
      if (!configured.includes(name)) continue;
      for (const state of MEMBER_STATES) member.set({ cluster, member: name, state }, state === now ? 1 : 0);
    }
    for (const { kind, severity } of look.findings) findings.inc({ cluster, kind, severity });
  }

  function show(figures: Figures): void {
    for (const each of read) each.reset();
    for (const { name: cluster, members, watchEveryMs } of figures.clusters) {
      const look = looks.get(cluster);
      if (look !== undefined) showLook(look, members);
      if (watchEveryMs !== null) period.set({ cluster }, watchEveryMs / 1000);
    }
    const countOf = (strategy: Strategy, state: RunState): number =>
      figures.runs.find((each) => each.strategy === strategy && each.state === state)?.count ?? 0;
    ended.reset();
    for (const strategy of STRATEGIES) {
      for (const state of AT_WORK) open.set({ strategy, state }, countOf(strategy, state));
      for (const outcome of RUN_STATES.filter(isEnded)) ended.inc({ strategy, outcome }, countOf(strategy, outcome));
    }
    const pending = STRATEGIES.map((strategy) => countOf(strategy, 'awaiting-approval'));
    approvals.set(pending.reduce((sum, count) => sum + count, 0));
    for (const { platform, waiting, oldestMs } of figures.cards) {
      cards.set({ platform }, waiting);
      cardAge.set({ platform }, oldestMs / 1000);
    }
    for (const { platform, isUp } of figures.chats) chats.set({ platform }, isUp ? 1 : 0);
  }

  return {
    contentType: register.contentType,
    looked(look) {
      // One look may answer several who asked.
      if (looks.get(look.cluster)?.endedAt === look.endedAt) return;
      looks.set(look.cluster, look);
      if (look.isComplete) complete.set(look.cluster, look.endedAt);
      lookTime.observe(secondsOf(look));
    },
    stepped: ({ kind, state, tookMs }) => stepTime.observe({ step: kind, state }, Math.max(0, tookMs) / 1000),
    reloaded: (isTaken) => reloaded.set(isTaken ? 1 : 0),
    read(figures) {
      show(figures);
      return register.metrics();
    },
  };
}

/** The clock of the host may have been set back meanwhile. */
function secondsOf({ startedAt, endedAt }: Pick<LookFigures, 'startedAt' | 'endedAt'>): number {
  return Math.max(0, endedAt - startedAt) / 1000;
}
