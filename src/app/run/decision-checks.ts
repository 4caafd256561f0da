/**
 * Checks whether a user may approve or reject a run, based on the run's state, the access policy, the maintenance
 * window and what the approver must type: the number of instances that the run stops, and its dead members.
 */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { requiresBreakGlass } from '../../domain/plan/plan.ts';
import type { RefusalReason } from '../../domain/remediation/refusal.ts';
import { isSamePerson } from '../../domain/policy/identity.ts';
import {
  getApprovalAction,
  authorize,
  checkChangeWindow,
  requireLink,
  checkBreakGlassReason,
  confirmsDeadMembers,
} from '../../domain/policy/policy.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { type ApprovalRecord, isPending, type Run } from '../../domain/run/run.ts';
import { toAccessRefusalReason } from '../../messages/access.ts';
import {
  formatConfirmDeadRequired,
  formatConfirmStopRequired,
  formatSelfApprovalDenied,
  formatNotAwaitingApproval,
} from '../../messages/answers/decisions.ts';
import { formatSharedLoginHint } from '../../messages/people.ts';
import type { CommandContext } from '../context/command-context.ts';

/** The options that an approver can give with an approval. */
export interface ApprovalOptions {
  readonly confirmStop: number | null;
  /** The names of the dead members as typed. */
  readonly confirmDead: string | null;
  readonly breakGlass: string | null;
}

/**
 * Returns the first rule that blocks the approval, or else every missing confirmation. A requester who lacks the role
 * is also told that another user must approve their run. `earlier` are the approvals that count so far.
 */
export function findApprovalBlockers(
  ctx: CommandContext,
  cluster: ClusterConfig,
  run: Run,
  request: ApprovalOptions,
  earlier: readonly ApprovalRecord[],
): readonly RefusalReason[] {
  const renewal = findApprovalRequest(run);
  const notPending = renewal === undefined ? checkPending(run) : null;
  if (notPending !== null) return [notPending];
  const action = getApprovalAction(run.plan, request.breakGlass);
  const verdict = authorize({ person: ctx.person, action, cluster, requestedBy: run.requestedBy });
  if (!verdict.allowed) {
    const denial = toAccessRefusalReason(verdict.reason);
    return action === 'break-glass' ? [denial] : explainSelfApproval(ctx, cluster, run, denial);
  }
  const unlinked = action === 'approve' ? checkEarlierApprovers(ctx, cluster, earlier) : null;
  if (unlinked !== null) return [unlinked];
  const start = (renewal === undefined ? run.plan.startsAt : undefined) ?? ctx.deps.clock.nowMs();
  const window =
    action === 'break-glass' || renewal?.isLeaseLost === false ? null : checkChangeWindow(cluster, start, run.plan);
  const refused = checkBreakGlassReason(run.plan, request.breakGlass) ?? window;
  if (refused !== null) return [toAccessRefusalReason(refused)];
  return [checkStopConfirmation(run, request), checkDeadConfirmation(run, request.confirmDead)].filter(
    (reason) => reason !== null,
  );
}

function explainSelfApproval(
  { person }: CommandContext,
  cluster: ClusterConfig,
  run: Run,
  denial: RefusalReason,
): readonly RefusalReason[] {
  if (!isSamePerson(cluster, run.requestedBy, person) || cluster.approvals.allowRequester) return [denial];
  if (denial.code === 'not-allowed') return [{ code: 'own-approval', text: formatSelfApprovalDenied() }, denial];
  const mayShareLogin = person.platform === 'console' && cluster.isSimulated !== true && denial.code === 'own-approval';
  if (!mayShareLogin) return [denial];
  return [{ ...denial, text: `${denial.text} ${formatSharedLoginHint(run.plan)}` }];
}

function checkEarlierApprovers(
  { person }: CommandContext,
  cluster: ClusterConfig,
  earlier: readonly ApprovalRecord[],
): RefusalReason | null {
  if (earlier.length >= cluster.approvals.required) return null;
  const verdicts = earlier.map(({ by }) => requireLink(cluster, person, { other: 'approver', principal: by }));
  const denied = verdicts.find((verdict) => !verdict.allowed);
  return denied === undefined ? null : toAccessRefusalReason(denied.reason);
}

function checkStopConfirmation(run: Run, { confirmStop }: ApprovalOptions): RefusalReason | null {
  if ((confirmStop ?? 0) === run.plan.instancesStopped) return null;
  return { code: 'confirm-stop', text: formatConfirmStopRequired(run) };
}

function checkDeadConfirmation({ plan }: Run, typed: string | null): RefusalReason | null {
  if (confirmsDeadMembers(plan, typed)) return null;
  return { code: 'confirm-dead', text: formatConfirmDeadRequired(plan, typed) };
}

/**
 * Returns the reason that blocks a rejection, or null. Approvers and the requester may reject, as may break-glass
 * approvers if the plan requires break-glass.
 */
export function findRejectionBlocker(ctx: CommandContext, cluster: ClusterConfig, run: Run): RefusalReason | null {
  const notPending = checkPending(run);
  if (notPending !== null) return notPending;
  if (isSamePerson(cluster, run.requestedBy, ctx.person)) return null;
  const verdict = authorize({ person: ctx.person, action: 'approve', cluster, requestedBy: null });
  if (verdict.allowed || !requiresBreakGlass(run.plan))
    return verdict.allowed ? null : toAccessRefusalReason(verdict.reason);
  const breakGlassVerdict = authorize({
    person: ctx.person,
    action: 'break-glass',
    cluster,
    requestedBy: run.requestedBy,
  });
  return breakGlassVerdict.allowed ? null : toAccessRefusalReason(verdict.reason);
}

function checkPending(run: Run): RefusalReason | null {
  if (isPending(run)) return null;
  const code = run.state === 'expired' || run.state === 'stale' ? run.state : 'already-decided';
  return { code, text: formatNotAwaitingApproval(run) };
}
