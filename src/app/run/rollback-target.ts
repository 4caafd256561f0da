/**
 * Finds and validates the run that a rollback undoes. That run must belong to the requested cluster, have ended and
 * have written a database patch file.
 */
import { err, ok, type Result } from '../../domain/common/result.ts';
import { lxdCommand } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { RollbackTarget } from '../../domain/plan/effects.ts';
import { listPredecessorStates } from '../../domain/run/run-machine.ts';
import type { Run } from '../../domain/run/run.ts';
import { type RollbackBlocker, formatRollbackBlocker } from '../../messages/answers/control.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { renderRefusal } from '../context/error-replies.ts';
import { buildClusterRefusal } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import { chooseRunById } from './choose-run.ts';
import { findPreviousRevision } from '../../domain/plan/plan.ts';

const ROLLBACK_STATES = listPredecessorStates('rolled-back');

export function findRollbackTarget(
  ctx: CommandContext,
  cluster: ClusterConfig,
  runId: string,
): Result<RollbackTarget, RenderedMessage> {
  const chosen = chooseRunById(ctx, runId, 'runs');
  if (!chosen.ok) return chosen;
  const run = chosen.value;
  const blocker = findRollbackBlocker(run, cluster);
  if (blocker !== null) {
    const reason = { code: 'rollback-not-possible', text: formatRollbackBlocker(run, blocker) } as const;
    const next =
      blocker === 'upgrade' ? `upgrade ${cluster.name} --to ${findPreviousRevision(run.plan)}` : `runs ${run.id}`;
    return err(
      renderRefusal(formatRefusedActionTitle('undo', run.id), buildClusterRefusal(cluster, [reason], lxdCommand(next))),
    );
  }
  const { givenUp } = run.plan;
  return ok({ run: run.id, count: getHighestReplacedCount(run), ...(givenUp === undefined ? {} : { givenUp }) });
}

function findRollbackBlocker(run: Run, cluster: ClusterConfig): RollbackBlocker | null {
  if (run.cluster !== cluster.name) return 'other-cluster';
  if (!ROLLBACK_STATES.includes(run.state)) return 'not-over';
  if (getHighestReplacedCount(run) !== null) return null;
  if (run.strategy === 'upgrade') return classifyUpgrade(run);
  return run.strategy === 'sql-live' ? 'rows-are-true' : 'no-patch';
}

/** An aborted upgrade may have stopped before the schema changed. `upgrade` checks that on the cluster. */
function classifyUpgrade({ plan, state }: Run): RollbackBlocker {
  const raisesSchema = plan.upgrade !== undefined && plan.upgrade.schema.after > plan.upgrade.schema.before;
  if (raisesSchema && state !== 'aborted') return 'schema-raised';
  return findPreviousRevision(plan) === null ? 'no-previous-version' : 'upgrade';
}

function getHighestReplacedCount({ plan }: Run): number | null {
  const counts = plan.stages.flatMap(({ steps }) =>
    steps.flatMap(({ call }) => (call.kind === 'write-patch' ? call.patch.oldCounts : [])),
  );
  return counts.length === 0 ? null : Math.max(...counts);
}
