/** `lockstep explain --save FILE`: writes what the members answered to a new file that only its owner can read. */
import { open, rm } from 'node:fs/promises';
import { findActiveRun } from '../../app/status/active-run.ts';
import { getErrorMessage } from '../../domain/common/errors.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { formatAnswersSaved } from '../../messages/cli/query.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { formatSavedAnswers, MAX_SAVED_ANSWERS_MIB, type ProbedCluster } from '../../probe/saved-answers.ts';
import type { QueryDeps } from './query-deps.ts';
import { type Answer, SHELL_ADDRESS } from './query.ts';

/** Returns the sentence that tells the user what was saved. */
export async function saveAnswers(
  path: string,
  { deps, answers }: QueryDeps,
  replies: readonly Answer[],
): Promise<Result<string, Problem>> {
  const probed: ProbedCluster[] = [];
  for (const { observation } of replies) {
    const cluster = deps.clusters.find(({ name }) => name === observation?.cluster);
    if (cluster === undefined || observation === undefined) continue;
    const run = findActiveRun({ deps, address: SHELL_ADDRESS }, cluster);
    probed.push({ access: cluster.ssh.access, run, observation, answers: answers.get(cluster.name) ?? [] });
  }
  const installation = deps.store.getMeta(META_KEYS.installation);
  const text = formatSavedAnswers({ version: deps.codeVersion, installation }, probed);
  if (Buffer.byteLength(text) > MAX_SAVED_ANSWERS_MIB * 2 ** 20) {
    return err({
      code: 'bad-argument',
      text: `The members' answers were not saved, because they exceed ${MAX_SAVED_ANSWERS_MIB} MiB.`,
      next: 'Name one cluster, and run the command again.',
    });
  }
  try {
    await writeNewFile(path, text);
    const clusters = probed.map(({ observation }) => observation.cluster);
    return ok(formatAnswersSaved(path, clusters));
  } catch (error) {
    const reason = getErrorMessage(error);
    return err({
      code: 'bad-argument',
      text: `The members' answers could not be saved: ${reason}`,
      next: 'Give --save the name of a new file in a directory that you can write to.',
    });
  }
}

async function writeNewFile(path: string, text: string): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(text);
  } catch (error) {
    await rm(path);
    throw error;
  } finally {
    await file.close();
  }
}
