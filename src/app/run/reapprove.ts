/**
 * Implements `approve` for a paused run that needs to be approved again. If a `resume … retry` was refused for lack of
 * approval, it is executed once the run has enough approvals.
 */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { toPrincipal } from '../../domain/common/person.ts';
import { getCanonicalPrincipal } from '../../domain/policy/identity.ts';
import { listPauseReasons } from '../../domain/run/admission.ts';
import { buildDecisionPrompt, type ApprovalRecord, type Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import {
  formatAlreadyApproved,
  formatNeedsAnotherApproval,
  formatReapproved,
} from '../../messages/answers/decisions.ts';
import type { CommandContext } from '../context/command-context.ts';
import { ensureConsoleCard } from '../routing/card-link.ts';
import { buildUserEntry } from '../context/user-entry.ts';
import {
  checkApprovals,
  describeApproval,
  findOwnApproval,
  getApprovalScope,
  saveRenewalApprover,
} from './approvers.ts';
import { refuseDecision } from './refuse-decision.ts';
import { resumeRun } from './resume.ts';
import { message, nextCommand, text } from '../../chat/build.ts';

interface Reapproval {
  readonly renewal: RunEvent<'approve-again'>;
  /** The approvals that count so far. */
  readonly counting: readonly ApprovalRecord[];
  readonly breakGlass: string | null;
  readonly wait: boolean;
}

/** The caller must have checked that the user may approve the run. */
export async function reapprove(
  ctx: CommandContext,
  cluster: ClusterConfig,
  run: Run,
  request: Reapproval,
): Promise<void> {
  const { deps } = ctx;
  const { renewal, breakGlass, counting } = request;
  const by = getCanonicalPrincipal(cluster, toPrincipal(ctx.person));
  const needsMore = counting.length < cluster.approvals.required;
  if (breakGlass === null && needsMore && findOwnApproval(cluster, ctx.person, counting) !== undefined) {
    const reason = { code: 'already-decided', text: formatAlreadyApproved(run.id) } as const;
    return refuseDecision(ctx, cluster, run, [reason], 'approve');
  }
  await recordApproval(ctx, run, { by, reason: breakGlass });
  const isApproved = (await checkApprovals(deps, run, getApprovalScope(run))).shortfall === null;
  const { retry } = renewal;
  if (isApproved && retry === null) await markReadyToResume(ctx, run);
  deps.outbox.kick();
  const summary = isApproved ? formatReapproved(run, { resumes: retry !== null }) : formatNeedsAnotherApproval(run);
  const next = isApproved && retry === null ? [nextCommand(`resume ${run.id} retry`)] : [];
  await ctx.replyPrivately({ message: message(summary, 'neutral', [text(summary), ...next]), data: null });
  if (isApproved && retry !== null) await resumeRun(ctx, { run: run.id, verdict: 'retry', ...retry }, request);
}

async function recordApproval(
  ctx: CommandContext,
  run: Run,
  { by, reason }: Pick<ApprovalRecord, 'by' | 'reason'>,
): Promise<void> {
  const { deps, person } = ctx;
  const event = { code: 'reapproved', ...describeApproval(run, reason), by } as const;
  const entry = buildUserEntry(ctx, 'approval-given', { cluster: run.cluster, run: run.id }, event);
  const at = entry.happenedAt;
  await deps.store.transaction((tx) => {
    saveRenewalApprover(tx, run, { by, at }, person);
    tx.appendTimeline([entry], at);
  });
  await ensureConsoleCard(ctx, run.id);
}

/**
 * Makes the run's card show the resume buttons again, for a reapproved run on which no retry has been requested yet.
 */
async function markReadyToResume({ deps }: CommandContext, run: Run): Promise<void> {
  const explanation: readonly RunEvent[] = [
    { code: 'ready-to-resume' },
    ...listPauseReasons(run),
    buildDecisionPrompt(run),
  ];
  const at = deps.clock.nowMs();
  await deps.store.changeState({ run: run.id, from: ['paused'], to: 'paused', at, explanation, entries: [] });
}
