/**
 * Implements `status` and `explain`, which probe clusters and report their health, and builds the buttons on their
 * cards.
 */
import type { Message, Action } from '../../chat/message.ts';
import { explanationData, explanationMessage, THREAD_DEPTH, FULL_DEPTH } from '../../chat/views/explanation.ts';
import { commandsAfterExplanation, commandsAfterStatus } from '../../chat/views/next-commands.ts';
import { historyMessage } from '../../chat/views/status-history.ts';
import { statusData, statusMessage } from '../../chat/views/status.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { StartedRun } from '../../domain/message-params/actions.ts';
import { withReadOnlyAdvice } from '../../domain/planner/access.ts';
import { isReadOnly } from '../../domain/policy/member-access.ts';
import { computeHistory } from '../../domain/watch/availability.ts';
import { selectClusters } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { buildCommandActions, type CommandButton } from '../button-tokens/command-button.ts';
import { inspectCluster, type ClusterInspection } from './inspect-cluster.ts';
import { loadMemberStates } from './member-states.ts';

/** Probes the clusters concurrently and posts their cards in configuration order. */
export async function showStatus(ctx: CommandContext, name: string | null, sinceMs: number | null): Promise<void> {
  const inspections = selectClusters(ctx, name).map((cluster) => inspectCluster(ctx, cluster));
  await Promise.allSettled(inspections);
  for (const inspection of inspections) await postStatus(ctx, await inspection, sinceMs);
}

async function postStatus(ctx: CommandContext, inspection: ClusterInspection, sinceMs: number | null): Promise<void> {
  const { cluster } = inspection;
  const { tokenKey } = ctx.deps;
  const run = await findStartedRun(ctx, inspection);
  const diagnosis = withFeasibleAdvice(ctx, inspection, run);
  const root = await inspection.answer({
    message: statusMessage({
      cluster: cluster.name,
      description: cluster.description,
      diagnosis,
      at: inspection.observation.endedAt,
      tookMs: inspection.tookMs,
      run,
      actions: statusActions(tokenKey, cluster, diagnosis, run),
    }),
    data: statusData(cluster.name, diagnosis),
  });
  const thread = ctx.address.thread ?? root;
  if (sinceMs !== null)
    await ctx.post({ message: await buildHistoryMessage(ctx, inspection, sinceMs), data: null }, thread);
  if (hasNoFindings(diagnosis)) return;
  await ctx.post(
    {
      message: explanationMessage(cluster.name, diagnosis, THREAD_DEPTH),
      data: explanationData(cluster.name, diagnosis),
    },
    thread,
  );
}

export async function explain(ctx: CommandContext, name: string | null): Promise<void> {
  const inspections = selectClusters(ctx, name).map((cluster) => inspectCluster(ctx, cluster));
  await Promise.allSettled(inspections);
  for (const pending of inspections) {
    const inspection = await pending;
    const { name: cluster } = inspection.cluster;
    const run = await findStartedRun(ctx, inspection);
    const diagnosis = withFeasibleAdvice(ctx, inspection, run);
    const actions = explanationActions(ctx.deps.tokenKey, inspection.cluster, diagnosis, run);
    await inspection.answer({
      message: explanationMessage(cluster, diagnosis, FULL_DEPTH, actions),
      data: explanationData(cluster, diagnosis),
    });
  }
}

async function findStartedRun({ deps }: CommandContext, { cluster }: ClusterInspection): Promise<StartedRun | null> {
  const run = await deps.store.findActiveRun(cluster.name);
  if (run?.state !== 'running' && run?.state !== 'paused') return null;
  return { id: run.id, isUpgrade: run.strategy === 'upgrade', isPaused: run.state === 'paused' };
}

/** Adjusts the suggestions to recover, which would be refused while a run is active or the cluster is read-only. */
function withFeasibleAdvice(
  { deps }: CommandContext,
  inspection: ClusterInspection,
  run: StartedRun | null,
): Diagnosis {
  const { diagnosis } = inspection;
  const findings = diagnosis.findings.map(
    (finding): Finding =>
      run !== null && finding.way.command?.name === 'recover'
        ? { ...finding, way: { act: { of: 'follow-run', run }, command: null } }
        : withReadOnlyAdvice(finding, { ...inspection, releases: deps.releases }),
  );
  return { ...diagnosis, findings };
}

async function buildHistoryMessage(
  ctx: CommandContext,
  { cluster, observation }: ClusterInspection,
  ms: number,
): Promise<Message> {
  const to = ctx.deps.clock.nowMs();
  const { store } = ctx.deps;
  const all = await store.listTimeline({ cluster: cluster.name });
  // The state is known only up to the last recorded probe, and a read-only store has not recorded this one.
  const lastProbeAt =
    store.isReadOnly === true ? ((await loadMemberStates(store, cluster.name))?.at ?? null) : observation.endedAt;
  const members = cluster.members.map(({ name }) => name);
  return historyMessage({
    cluster: cluster.name,
    ms,
    entries: all.filter((entry) => entry.happenedAt >= to - ms),
    history: computeHistory(all, { from: to - ms, to, lastProbeAt, members }),
  });
}

function hasNoFindings(diagnosis: Diagnosis): boolean {
  return diagnosis.findings.every((finding) => finding.kind === 'in-step');
}

/** Returns the next-step buttons for a status card, with recovery first. */
function statusActions(
  key: string,
  cluster: ClusterConfig,
  { findings }: Diagnosis,
  run: StartedRun | null = null,
): readonly Action[] {
  return buildCommandActions(key, buildButtons(cluster, commandsAfterStatus(cluster.name, findings), run));
}

/** Returns the next-step buttons for an explanation card, with recovery first. */
function explanationActions(
  key: string,
  cluster: ClusterConfig,
  { findings }: Diagnosis,
  run: StartedRun | null = null,
): readonly Action[] {
  return buildCommandActions(key, buildButtons(cluster, commandsAfterExplanation(cluster.name, findings), run));
}

const BUTTON_LABELS: Readonly<Record<string, string>> = {
  recover: 'Plan recovery',
  explain: 'Explain',
  doctor: 'Run doctor',
  status: 'Refresh',
  timeline: 'Timeline',
  runs: 'Show run',
};

/**
 * While a run is active on the cluster, a button for its details replaces the recovery button. A read-only cluster
 * gets a refresh button instead, to check the result of a manual recovery.
 */
function buildButtons(
  cluster: ClusterConfig,
  lines: readonly string[],
  run: StartedRun | null,
): readonly CommandButton[] {
  const commands = lines.map((line) => {
    if (!line.startsWith('recover ')) return line;
    if (run !== null) return `runs ${run.id}`;
    return isReadOnly(cluster) ? `status ${cluster.name}` : line;
  });
  const buttons = commands.map((line): CommandButton => {
    const [commandName = ''] = line.split(' ');
    return { label: BUTTON_LABELS[commandName] ?? line, line, style: commandName === 'recover' ? 'primary' : 'plain' };
  });
  return buttons.toSorted((a, b) => Number(b.style === 'primary') - Number(a.style === 'primary'));
}
