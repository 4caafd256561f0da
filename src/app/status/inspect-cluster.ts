/**
 * Inspects a cluster for a command: probes every member, diagnoses the result and records what changed since the last
 * probe. After 2 s it posts a progress card that lists the members that have responded, and the reply later replaces
 * that card.
 */
import { probeFinishedMessage, probingMessage } from '../../chat/views/status.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { ProbeAttempt } from '../../messages/cards/status.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { probeCluster, type ProbePolicy, REPORT_POLICY } from './probe-cluster.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
import { recordProbeIfPossible } from '../problems/record-probe.ts';

export interface ClusterInspection {
  readonly cluster: ClusterConfig;
  readonly observation: ClusterObservation;
  readonly diagnosis: Triage;
  readonly tookMs: number;
  /**
   * Posts the command's reply, replacing the probe's progress card if there is one. Returns the message ID, or null if
   * delivery failed.
   */
  readonly answer: (rendered: RenderedMessage) => Promise<string | null>;
  /**
   * Deletes the probe's progress card, if there is one. Use it when the command's reply is posted as a separate card.
   */
  readonly closeProgress: () => Promise<void>;
}

const PROGRESS_AFTER_MS = 2000;
const MAX_PROGRESS_CARDS = 3;

export async function inspectCluster(
  ctx: CommandContext,
  cluster: ClusterConfig,
  policy: ProbePolicy = REPORT_POLICY,
): Promise<ClusterInspection> {
  const { deps } = ctx;
  const started = deps.clock.monotonicMs();
  const progress = createProgress(ctx, cluster);
  const { observation, diagnosis } = await probeCluster(ctx, cluster, policy, {
    onMember: (member) => progress.answered(member.member, member.reach.kind === 'answered'),
    onRetry: (number, max) => progress.restart({ number, max }),
  });
  const card = await progress.end();
  await recordOnce(deps, cluster, { diagnosis, observation });
  return {
    cluster,
    observation,
    diagnosis,
    tookMs: deps.clock.monotonicMs() - started,
    async answer(rendered) {
      if (card === null) return ctx.post(rendered);
      await ctx.edit(card, rendered);
      return card;
    },
    async closeProgress() {
      if (card === null) return;
      const removal = await deps.chats.get(ctx.address.platform)?.remove?.(ctx.address, card);
      if (removal?.kind === 'delivered') return;
      await ctx.edit(card, { message: probeFinishedMessage(cluster.name), data: null });
    },
  };
}

/**
 * Inspects the clusters concurrently. Only the first few that are slow get a progress card, because a channel accepts
 * about one message per second.
 */
export function inspectClusters(
  ctx: CommandContext,
  clusters: readonly ClusterConfig[],
  policy: ProbePolicy = REPORT_POLICY,
): readonly Promise<ClusterInspection>[] {
  let progressCards = 0;
  const post: CommandContext['post'] = (rendered, thread) => {
    if (rendered.interim !== true) return ctx.post(rendered, thread);
    progressCards += 1;
    return progressCards > MAX_PROGRESS_CARDS ? Promise.resolve(null) : ctx.post(rendered, thread);
  };
  return clusters.map((cluster) => inspectCluster({ ...ctx, post }, cluster, policy));
}

/** Concurrent commands can share one probe, which is recorded only once. */
const RECORDED = new WeakMap<AppDeps, WeakMap<ClusterObservation, Promise<unknown>>>();

export function recordOnce(
  deps: AppDeps,
  cluster: ClusterConfig,
  result: Pick<ClusterInspection, 'observation' | 'diagnosis'>,
): Promise<unknown> {
  if (deps.store.isReadOnly === true) return Promise.resolve();
  const { observation } = result;
  const all = RECORDED.get(deps) ?? new WeakMap<ClusterObservation, Promise<unknown>>();
  RECORDED.set(deps, all);
  const recorded = all.get(observation) ?? recordProbeIfPossible(deps, cluster, result);
  all.set(observation, recorded);
  return recorded;
}

interface Progress {
  answered(name: string, ok: boolean): void;
  /** Resets the progress because all members are being probed again. */
  restart(attempt: ProbeAttempt): void;
  /** Stops updating and returns the ID of the progress card, or null if none was posted. */
  end(): Promise<string | null>;
}

function createProgress(ctx: CommandContext, cluster: ClusterConfig): Progress {
  const stop = new AbortController();
  const responses = new Map<string, boolean | null>(cluster.members.map((member) => [member.name, null]));
  let card: string | null = null;
  /** Serializes posts and edits of the progress card, so that the last one shows the latest state. */
  let sending: Promise<void> = Promise.resolve();
  let isQueued = false;
  let isLate = false;
  let retry: ProbeAttempt | null = null;

  const render = (): RenderedMessage => ({
    message: probingMessage(
      cluster.name,
      [...responses].map(([name, answered]) => ({ name, answered })),
      retry,
    ),
    data: null,
    interim: true,
  });
  const show = async (): Promise<void> => {
    isQueued = false;
    // Skip the progress update once all members have responded, because the command's reply follows immediately.
    if (stop.signal.aborted || ![...responses.values()].includes(null)) return;
    if (card === null) card = await ctx.post(render());
    else await ctx.edit(card, render());
  };
  const queue = (): void => {
    if (isQueued) return;
    isQueued = true;
    sending = sending.then(show);
  };
  const showAfterDelay = async (): Promise<void> => {
    isLate = (await ctx.deps.timers.sleep(PROGRESS_AFTER_MS, stop.signal)) === 'elapsed';
    if (isLate) queue();
  };
  const delay = showAfterDelay();

  return {
    answered(name, ok) {
      responses.set(name, ok);
      if (card !== null) queue();
    },
    restart(attempt) {
      retry = attempt;
      for (const name of responses.keys()) responses.set(name, null);
      if (isLate) queue();
    },
    async end() {
      stop.abort();
      await delay;
      await sending;
      return card;
    },
  };
}
