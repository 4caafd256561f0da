/** `status` and `explain`: look at clusters and say how they stand. */
import { explanationData, explanationMessage, THREAD_DEPTH, WHOLE_DEPTH } from '../../chat/views/explanation.ts';
import type { Message } from '../../chat/message.ts';
import { pastMessage } from '../../chat/views/past.ts';
import { statusData, statusMessage } from '../../chat/views/status.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { historyOf } from '../../domain/watch/history.ts';
import type { Call } from '../context/command-context.ts';
import { explanationActions, statusActions } from './cluster-actions.ts';
import { chosenClusters } from '../context/clusters.ts';
import { lookAt, type Look } from './inspect-cluster.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { StartedRun } from '../../domain/message-params/acts.ts';

/** All clusters are asked side by side; the cards come in the order of the configuration. */
export async function showStatus(call: Call, name: string | null, sinceMs: number | null): Promise<void> {
  const looks = chosenClusters(call, name).map((cluster) => lookAt(call, cluster));
  await Promise.allSettled(looks);
  for (const look of looks) await answerStatus(call, await look, sinceMs);
}

async function answerStatus(call: Call, look: Look, sinceMs: number | null): Promise<void> {
  const { cluster } = look;
  const { tokenKey } = call.deps;
  const run = await findStartedRun(call, look);
  const diagnosis = withRun(look.diagnosis, run);
  const root = await look.answer({
    message: statusMessage({
      cluster: cluster.name,
      description: cluster.description,
      diagnosis,
      at: look.observation.endedAt,
      tookMs: look.tookMs,
      run,
      actions: statusActions(tokenKey, cluster.name, diagnosis, run),
    }),
    data: statusData(cluster.name, diagnosis),
  });
  const thread = call.address.thread ?? root;
  if (sinceMs !== null) await call.post({ message: await pastOf(call, look, sinceMs), data: null }, thread);
  if (isInStep(diagnosis)) return;
  await call.post(
    {
      message: explanationMessage(cluster.name, diagnosis, THREAD_DEPTH),
      data: explanationData(cluster.name, diagnosis),
    },
    thread,
  );
}

export async function explain(call: Call, name: string | null): Promise<void> {
  const looks = chosenClusters(call, name).map((cluster) => lookAt(call, cluster));
  await Promise.allSettled(looks);
  for (const pending of looks) {
    const look = await pending;
    const { name: cluster } = look.cluster;
    const run = await findStartedRun(call, look);
    const diagnosis = withRun(look.diagnosis, run);
    const actions = explanationActions(call.deps.tokenKey, cluster, diagnosis, run);
    await look.answer({
      message: explanationMessage(cluster, diagnosis, WHOLE_DEPTH, actions),
      data: explanationData(cluster, diagnosis),
    });
  }
}

async function findStartedRun({ deps }: Call, { cluster }: Look): Promise<StartedRun | null> {
  const run = await deps.store.findActiveRun(cluster.name);
  if (run?.state !== 'running' && run?.state !== 'paused') return null;
  return { id: run.id, isUpgrade: run.strategy === 'upgrade', isPaused: run.state === 'paused' };
}

/** A new recovery would be refused while a run holds the cluster, so findings lead to that run. */
function withRun(diagnosis: Diagnosis, run: StartedRun | null): Diagnosis {
  if (run === null) return diagnosis;
  const findings = diagnosis.findings.map(
    (finding): Finding =>
      finding.way.command?.name === 'recover'
        ? { ...finding, way: { act: { of: 'follow-run', run }, command: null } }
        : finding,
  );
  return { ...diagnosis, findings };
}

async function pastOf(call: Call, { cluster, observation }: Look, ms: number): Promise<Message> {
  const to = call.deps.clock.nowMs();
  const all = await call.deps.store.listTimeline({ cluster: cluster.name });
  const members = cluster.members.map(({ name }) => name);
  return pastMessage({
    cluster: cluster.name,
    ms,
    entries: all.filter((entry) => entry.happenedAt >= to - ms),
    history: historyOf(all, { from: to - ms, to, seenUntil: observation.endedAt, members }),
  });
}

function isInStep(diagnosis: Diagnosis): boolean {
  return diagnosis.findings.every((finding) => finding.kind === 'in-step');
}
