/** The run that a rollback is to undo: of this cluster, over, and one that wrote a patch. */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Undo } from '../../domain/plan/effects.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { statesBefore } from '../../domain/run/run-machine.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Rendered } from '../../ports/chat.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { type NoUndo, noUndoWords } from '../../messages/answers/undo.ts';
import { renderRefusal } from '../context/answer.ts';
import { refusalOf } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { lxd } from '../../domain/common/rich-text.ts';
import { runById } from './run-choice.ts';

const UNDONE = statesBefore('rolled-back');

export async function findUndo(call: Call, cluster: ClusterConfig, of: string): Promise<Result<Undo, Rendered>> {
  const chosen = await runById(call, of, 'runs');
  if (!chosen.ok) return chosen;
  const run = chosen.value;
  const why = whyNot(run, cluster);
  if (why !== null) {
    const reason = { code: 'rollback-not-possible', text: noUndoWords(run, why) } as const;
    return err(renderRefusal(notDone('undo', run.id), refusalOf(cluster, [reason], lxd(`runs ${run.id}`))));
  }
  const { givenUp } = run.plan;
  return ok({ run: run.id, count: highestReplaced(run), ...(givenUp === undefined ? {} : { givenUp }) });
}

function whyNot(run: Run, cluster: ClusterConfig): NoUndo | null {
  if (run.cluster !== cluster.name) return 'other-cluster';
  if (!UNDONE.includes(run.state)) return 'not-over';
  if (highestReplaced(run) !== null) return null;
  return run.strategy === 'sql-live' ? 'rows-are-true' : 'no-patch';
}

function highestReplaced({ plan }: Run): number | null {
  const counts = plan.stages.flatMap(({ steps }) =>
    steps.flatMap(({ call }) => (call.kind === 'write-patch' ? call.patch.oldCounts : [])),
  );
  return counts.length === 0 ? null : Math.max(...counts);
}
