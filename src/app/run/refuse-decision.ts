/** Replies to denied decisions on a run, and records the attempts in the timeline and the run's thread. */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { buildReplanCommand } from '../../messages/cards/values.ts';
import type { RefusalReason } from '../../domain/plan/refusal.ts';
import type { Run } from '../../domain/run/run.ts';
import type { DecisionResult } from '../../ports/store.ts';
import {
  formatAlreadyApproved,
  buildApproveCommand,
  formatReconfigureHint,
  formatClusterNotConfigured,
  formatNotAwaitingApproval,
} from '../../messages/answers/decisions.ts';
import { formatRefusedActionTitle } from '../../messages/answers/not-done.ts';
import { refuse } from '../context/answer.ts';
import { buildClusterRefusal } from '../context/authorise.ts';
import type { CommandContext } from '../context/command-context.ts';
import { recordRefusal } from '../context/refused-attempt.ts';
import { type RichText, lxdCommand } from '../../domain/common/rich-text.ts';

type DecisionKind = 'approve' | 'reject';

/** Records and refuses the decision. The button remains valid for authorized users. */
export async function refuseDecision(
  ctx: CommandContext,
  cluster: ClusterConfig,
  run: Run,
  reasons: readonly RefusalReason[],
  action: DecisionKind,
): Promise<void> {
  const next = suggestNextCommand(run, reasons[0]);
  await recordRefusal(ctx, run, action, reasons);
  await refuse(ctx, formatRefusedActionTitle(action, run.id), buildClusterRefusal(cluster, reasons, next));
}

function suggestNextCommand(run: Run, reason: RefusalReason | undefined): RichText | undefined {
  const code = reason?.code;
  if (code === 'confirm-stop') return buildApproveCommand(run.id, { stops: run.plan.instancesStopped });
  if (code === 'break-glass-required') return buildApproveCommand(run.id, 'glass');
  if (code === 'expired' || code === 'stale') return lxdCommand(buildReplanCommand(run));
  if (code === 'already-decided') return lxdCommand(`runs ${run.id}`);
  return undefined;
}

/** Replies when the store rejected the decision, because the run was already decided or has expired. */
export function refuseLateDecision(
  ctx: CommandContext,
  cluster: ClusterConfig,
  { kind, run }: DecisionResult,
  action: DecisionKind,
): Promise<void> {
  const reason: RefusalReason =
    kind === 'expired'
      ? { code: 'expired', text: formatNotAwaitingApproval({ ...run, state: 'expired' }) }
      : {
          code: 'already-decided',
          text: kind === 'already-by-you' ? formatAlreadyApproved(run.id) : formatNotAwaitingApproval(run),
        };
  return refuse(
    ctx,
    formatRefusedActionTitle(action, run.id),
    buildClusterRefusal(cluster, [reason], lxdCommand(`runs ${run.id}`)),
  );
}

export function refuseUnconfigured(ctx: CommandContext, run: Run, action: DecisionKind): Promise<void> {
  return refuse(ctx, formatRefusedActionTitle(action, run.id), {
    cluster: run.cluster,
    reasons: [{ code: 'not-allowed', text: formatClusterNotConfigured(run.cluster) }],
    next: formatReconfigureHint(),
  });
}
