/** `status` and `explain`: look at clusters and say how they stand. */
import { explanationData, explanationMessage, THREAD_DEPTH, WHOLE_DEPTH } from '../../chat/views/explanation.ts';
import type { Message } from '../../chat/message.ts';
import { pastMessage } from '../../chat/views/past.ts';
import { statusData, statusMessage } from '../../chat/views/status.ts';
import type { Diagnosis } from '../../domain/diagnose/types.ts';
import { historyOf } from '../../domain/watch/history.ts';
import type { Call } from '../call/call.ts';
import { explanationActions, statusActions } from './cluster-actions.ts';
import { chosenClusters } from '../call/clusters.ts';
import { lookAt, type Look } from './look.ts';

/** All clusters are asked side by side; the cards come in the order of the configuration. */
export async function showStatus(call: Call, name: string | null, sinceMs: number | null): Promise<void> {
  const looks = chosenClusters(call, name).map((cluster) => lookAt(call, cluster));
  await Promise.allSettled(looks);
  for (const look of looks) await answerStatus(call, await look, sinceMs);
}

async function answerStatus(call: Call, look: Look, sinceMs: number | null): Promise<void> {
  const { cluster, diagnosis } = look;
  const { tokenKey } = call.deps;
  const root = await look.answer({
    message: statusMessage({
      cluster: cluster.name,
      description: cluster.description,
      diagnosis,
      at: look.observation.endedAt,
      tookMs: look.tookMs,
      actions: statusActions(tokenKey, cluster.name, diagnosis),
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
    await look.answer({
      message: explanationMessage(
        look.cluster.name,
        look.diagnosis,
        WHOLE_DEPTH,
        explanationActions(call.deps.tokenKey, look.cluster.name, look.diagnosis),
      ),
      data: explanationData(look.cluster.name, look.diagnosis),
    });
  }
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
