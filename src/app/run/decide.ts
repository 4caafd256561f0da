/**
 * Implements `approve` and `reject` for both commands and buttons. Each decision is one transaction, and a fully
 * approved run is started.
 */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatPerson, toPrincipal } from '../../domain/common/person.ts';
import { getCanonicalPrincipal } from '../../domain/policy/identity.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import {
  formatApprovedAndStarting,
  formatNeedsAnotherApproval,
  formatRunIdentity,
} from '../../messages/answers/decisions.ts';
import { buildOwnEntry, type NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatOwnEvents } from '../../messages/runs/run.ts';
import type { DecisionResult } from '../../ports/store.ts';
import { confirmDecision, ensureConsoleCard } from '../routing/card-link.ts';
import { type CommandContext, waitForRun } from '../context/command-context.ts';
import { buildUserEntry } from '../context/user-entry.ts';
import { recordDeadMembers } from '../status/declared-dead.ts';
import { cleanUpStagedFiles } from '../staged-snaps/cleanup.ts';
import {
  loadApprovalValidity,
  describeApproval,
  findClusterOfRun,
  getApprovalScope,
  getApproverIdentity,
  saveApprover,
} from './approvers.ts';
import { type ApprovalOptions, findApprovalBlockers, findRejectionBlocker } from './decision-checks.ts';
import { reapprove } from './reapprove.ts';
import { refuseDecision, refuseLateDecision, refuseUnconfigured } from './refuse-decision.ts';

export interface ApproveRequest extends ApprovalOptions {
  readonly wait: boolean;
  /** Token hash of the clicked button, or null for a typed command. */
  readonly tokenHash: string | null;
}

export async function approve(ctx: CommandContext, run: Run, request: ApproveRequest): Promise<void> {
  const cluster = findClusterOfRun(ctx.deps, run);
  if (cluster === undefined) return refuseUnconfigured(ctx, run, 'approve');
  const { counting, lapsed } = await loadApprovalValidity(ctx.deps, run, getApprovalScope(run));
  const reasons = findApprovalBlockers(ctx, cluster, run, request, counting);
  if (reasons.length > 0) return refuseDecision(ctx, cluster, run, reasons, 'approve');
  const renewal = findApprovalRequest(run);
  if (renewal !== undefined) return reapprove(ctx, cluster, run, { ...request, renewal, counting });
  const isBreakGlass = request.breakGlass !== null;
  const event = { code: 'approved', ...describeApproval(run, request.breakGlass) } as const;
  const by = getApproverIdentity(cluster, ctx.person, counting, lapsed);
  const now = ctx.deps.clock.nowMs();
  const decision = {
    run: run.id,
    record: {
      by,
      describedAs: formatPerson(ctx.person),
      at: now,
      decision: 'approve',
      reason: request.breakGlass,
    },
    // The store counts every approval, including invalidated ones, so raise the required number to compensate.
    required: isBreakGlass ? 1 : cluster.approvals.required + lapsed.length,
    entries: [buildUserEntry(ctx, 'approval-given', { cluster: run.cluster, run: run.id }, event)],
    tokenHash: request.tokenHash,
  } as const;
  const decided = await ctx.deps.store.transaction((tx) => {
    const result = tx.decide(decision);
    if (result.kind !== 'recorded' && result.kind !== 'decided') return result;
    saveApprover(tx, run, by, ctx.person);
    recordDeadMembers({ ...ctx.deps, tx }, run);
    if (result.kind === 'decided') tx.appendTimeline(buildScheduleEntries(run, now), now);
    return result;
  });
  await handleApprovalResult(ctx, cluster, decided, request);
}

function buildScheduleEntries({ id, cluster, plan }: Run, now: number): readonly NewTimelineEntry[] {
  if (plan.startsAt === undefined) return [];
  const says = [{ code: 'scheduled', run: id, at: plan.startsAt }] as const;
  return [{ ...buildOwnEntry(cluster, 'note', now, formatOwnEvents(says)), run: id, says }];
}

async function handleApprovalResult(
  ctx: CommandContext,
  cluster: ClusterConfig,
  decided: DecisionResult,
  { wait, tokenHash }: ApproveRequest,
): Promise<void> {
  const { run } = decided;
  if (decided.kind !== 'recorded' && decided.kind !== 'decided') {
    return refuseLateDecision(ctx, cluster, decided, 'approve');
  }
  await ensureConsoleCard(ctx, run.id);
  ctx.deps.outbox.kick();
  const isTyped = tokenHash === null;
  if (decided.kind === 'recorded') {
    if (isTyped) await confirmDecision(ctx, run.id, formatNeedsAnotherApproval(run));
    return;
  }
  ctx.trackRun(run.id);
  ctx.deps.runs.begin(run.id);
  if (isTyped) await confirmDecision(ctx, run.id, formatApprovedAndStarting(run, run.plan.startsAt ?? null));
  if (wait) await waitForRun(ctx, run.id);
}

export async function reject(
  ctx: CommandContext,
  run: Run,
  why: string | null,
  tokenHash: string | null,
): Promise<void> {
  const cluster = findClusterOfRun(ctx.deps, run);
  if (cluster === undefined) return refuseUnconfigured(ctx, run, 'reject');
  const reason = findRejectionBlocker(ctx, cluster, run);
  if (reason !== null) return refuseDecision(ctx, cluster, run, [reason], 'reject');
  const decided = await ctx.deps.store.decide({
    run: run.id,
    record: {
      by: getCanonicalPrincipal(cluster, toPrincipal(ctx.person)),
      describedAs: formatPerson(ctx.person),
      at: ctx.deps.clock.nowMs(),
      decision: 'reject',
      reason: why,
    },
    required: 1,
    entries: [
      buildUserEntry(ctx, 'rejected', { cluster: run.cluster, run: run.id }, { code: 'rejected', run: run.id, why }),
    ],
    tokenHash,
  });
  if (decided.kind !== 'decided') {
    return refuseLateDecision(ctx, cluster, decided, 'reject');
  }
  await ensureConsoleCard(ctx, run.id);
  ctx.deps.outbox.kick();
  if (tokenHash === null) await confirmDecision(ctx, run.id, `Rejected ${formatRunIdentity(run)}.`);
  await cleanUpStagedFiles(ctx.deps);
}
