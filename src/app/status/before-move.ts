/** `check`: a fresh look, then the question whether that version would strand the cluster. Changes nothing. */
import { checkMessage } from '../../chat/views/answers.ts';
import type { CheckData } from '../../domain/json-output.ts';
import { checkMove } from '../../domain/diagnosis/check-move.ts';
import { checkWords } from '../../messages/move-verdicts.ts';
import type { Call } from '../context/command-context.ts';
import { requireCluster } from '../context/clusters.ts';
import { type Look, lookAt } from './inspect-cluster.ts';

export async function checkBeforeMove(call: Call, name: string, to: string): Promise<void> {
  const cluster = requireCluster(call.deps, name);
  const look = await lookAt(call, cluster);
  const { observation, diagnosis } = look;
  const { releases } = call.deps;
  const first = checkMove(observation, diagnosis, releases, to);
  const answer = first.reasons.some(({ of }) => of === 'unlisted')
    ? checkMove(observation, diagnosis, releases, to, await readPublished(call, look))
    : first;
  const data: CheckData = {
    kind: 'check',
    cluster: cluster.name,
    to: answer.to,
    verdict: answer.verdict,
    count: answer.count,
    schema: answer.schema,
    fixedIn: answer.fixedIn,
    order: answer.order,
    reasons: answer.reasons.map(checkWords),
  };
  await look.answer({ message: checkMessage(data), data });
}

/** The versions in the store's channels, as the first reachable member sees them. */
async function readPublished({ deps, detached }: Call, { cluster, diagnosis }: Look): Promise<readonly string[]> {
  const asked = diagnosis.members.find(({ reachable }) => reachable)?.member;
  const member = cluster.members.find(({ name }) => name === asked);
  const heads = member === undefined ? [] : await deps.offers?.channels(cluster, member, detached);
  return (heads ?? []).map(({ version }) => version);
}
