/**
 * Implements `status` and `explain`, which probe clusters and report their health, and builds the buttons on their
 * cards.
 */
import { isHealthyKind } from '../../domain/finding/finding.ts';
import { findPerformingCommand } from '../../domain/remediation/remediation-step.ts';
import type { Message, Action } from '../../chat/message.ts';
import { explanationData, explanationMessage, THREAD_DEPTH, FULL_DEPTH } from '../../chat/views/explanation.ts';
import { commandsAfterExplanation, commandsAfterStatus } from '../../chat/views/next-commands.ts';
import { historyMessage } from '../../chat/views/status-history.ts';
import { statusData, statusMessage } from '../../chat/views/status.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
import { computeHistory } from '../../domain/watch/availability.ts';
import { selectClusters } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import {
  buildCommandActions,
  type CommandButton,
  buildAcceptActions,
  getCommandLabel,
} from '../button-tokens/command-button.ts';
import { inspectClusters, type ClusterInspection } from './inspect-cluster.ts';
import { findActiveRun } from './active-run.ts';
import { assessImpact } from '../../domain/problems/instances.ts';
import { applyProbe } from '../problems/record-probe.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { buildReportedTriage } from '../../advice/adapt-advice.ts';
import { listOfferedWarnings } from '../../domain/problems/acceptance.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { listHostUpdates } from '../../domain/diagnosis/host-updates.ts';
import { findNextRound } from '../../domain/policy/update-rounds.ts';
import { STATUS_POLICY } from './probe-cluster.ts';

/** Probes the clusters concurrently and posts their cards in configuration order. */
export async function showStatus(ctx: CommandContext, name: string | null, sinceMs: number | null): Promise<void> {
  const inspections = inspectClusters(ctx, selectClusters(ctx, name), STATUS_POLICY);
  await Promise.allSettled(inspections);
  for (const inspection of inspections) await postStatus(ctx, await inspection, sinceMs);
}

async function postStatus(ctx: CommandContext, inspection: ClusterInspection, sinceMs: number | null): Promise<void> {
  const { cluster } = inspection;
  const { tokenKey } = ctx.deps;
  const run = findActiveRun(ctx, inspection.cluster);
  const diagnosis = buildReportedTriage({ ...inspection, releases: ctx.deps.releases }, run);
  const hosts = listHostUpdates(inspection.observation);
  const nextRound = findNextRound(ctx.deps.clusters, cluster, inspection.observation.endedAt);
  const root = await inspection.answer({
    message: statusMessage({
      cluster: cluster.name,
      description: cluster.description,
      diagnosis,
      impact: assessImpact(inspection.observation, inspection.diagnosis),
      ...(inspection.observation.hostUpdates && { hosts }),
      nextRound,
      at: inspection.observation.endedAt,
      tookMs: inspection.tookMs,
      run,
      actions: [
        ...buildButtons(tokenKey, commandsAfterStatus(cluster.name, diagnosis, run), diagnosis),
        ...(ctx.address.platform === 'console'
          ? []
          : buildAcceptActions(tokenKey, cluster.name, listOfferedWarnings(diagnosis))),
      ],
    }),
    data: statusData(cluster.name, diagnosis, hosts, nextRound),
  });
  const thread = ctx.address.thread ?? root;
  if (sinceMs !== null)
    await ctx.post({ message: buildHistoryMessage(ctx, cluster, sinceMs, inspection), data: null }, thread);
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
  const inspections = inspectClusters(ctx, selectClusters(ctx, name), STATUS_POLICY);
  await Promise.allSettled(inspections);
  for (const pending of inspections) {
    const inspection = await pending;
    const { name: cluster } = inspection.cluster;
    const run = findActiveRun(ctx, inspection.cluster);
    const diagnosis = buildReportedTriage({ ...inspection, releases: ctx.deps.releases }, run);
    const actions = buildButtons(ctx.deps.tokenKey, commandsAfterExplanation(cluster, diagnosis, run), diagnosis);
    await inspection.answer({
      message: explanationMessage(cluster, diagnosis, FULL_DEPTH, { actions, run }),
      data: explanationData(cluster, diagnosis),
    });
  }
}

/** A shell cannot record its `inspection`, and the service writes the record's times only every few minutes. */
export function buildHistoryMessage(
  ctx: CommandContext,
  cluster: ClusterConfig,
  ms: number,
  inspection?: ClusterInspection,
): Message {
  const to = ctx.deps.clock.nowMs();
  const { store } = ctx.deps;
  const from = to - ms;
  const revisions = store.listTimeline({ cluster: cluster.name, kind: 'revision-changed', from });
  const stored = loadRecord(store, cluster.name);
  const { record } = store.isReadOnly && inspection ? applyProbe(ctx.deps, stored.record, inspection) : stored;
  const resolved = store.listIncidents({ cluster: cluster.name, resolvedFrom: from });
  const open = store.findOpenIncident(cluster.name);
  return historyMessage({
    cluster: cluster.name,
    ms,
    now: to,
    incidents: [...resolved.toReversed(), ...(open === null ? [] : [open])].toSorted(
      (a, b) => a.opened.at - b.opened.at,
    ),
    history: computeHistory(revisions, { from, to, record }),
  });
}

function hasNoFindings(diagnosis: Diagnosis): boolean {
  return diagnosis.findings.every((finding) => isHealthyKind(finding.kind) || finding.isAccepted);
}

/** The button that performs the first step is the primary one. */
function buildButtons(key: string, lines: readonly string[], { remediation: [first] }: Triage): readonly Action[] {
  const buttons = lines.map((line): CommandButton => {
    const [name = ''] = line.split(' ');
    return {
      label: getCommandLabel(line),
      line,
      style: name === (first && findPerformingCommand(first)?.name) ? 'primary' : 'plain',
    };
  });
  return buildCommandActions(key, buttons);
}
