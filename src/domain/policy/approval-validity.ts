/**
 * Determines which approvals of a run are still valid. An approval counts only if its approver could still give it now.
 * Each person counts once, even if the configuration has since linked several of their accounts, and only if they can
 * be told from the earlier approvers. All functions are pure.
 */
import type { ClusterConfig } from '../observation/cluster-config.ts';
import { type Person, toPrincipal } from '../common/person.ts';
import { getCanonicalPrincipal, lacksLink } from './identity.ts';
import { getApprovalAction, authorize } from './policy.ts';
import type { ApprovalRecord, Run } from '../run/run.ts';
import type { ApprovalStatus } from '../run/admission.ts';
import type { InvalidApprovalParams, InvalidationReason } from '../timeline/access-params.ts';

export interface GivenApproval {
  readonly record: ApprovalRecord;
  /**
   * The approver as the chat platform currently describes them. Null if those details were never saved, in which case
   * the approval remains valid.
   */
  readonly person: Person | null;
  /** The chat platform could not confirm the approver's groups, so `person` has none. */
  readonly isUnconfirmed?: boolean;
}

export interface InvalidatedApproval {
  readonly record: ApprovalRecord;
  readonly says: InvalidApprovalParams;
}

export interface ApprovalValidity {
  readonly counting: readonly ApprovalRecord[];
  readonly lapsed: readonly InvalidatedApproval[];
}

type RunUnderApproval = Pick<Run, 'plan' | 'requestedBy'>;

export function evaluateApprovals(
  cluster: ClusterConfig,
  run: RunUnderApproval,
  approvals: readonly GivenApproval[],
): ApprovalValidity {
  const counting: ApprovalRecord[] = [];
  const lapsed: InvalidatedApproval[] = [];
  for (const approval of approvals) {
    const { record } = approval;
    if (record.decision !== 'approve') continue;
    const why = findInvalidationReason(cluster, run, approval) ?? compareWithEarlier(cluster, approval, counting);
    if (why === null) counting.push(record);
    else lapsed.push({ record, says: { by: record.describedAs, why, cluster: cluster.name } });
  }
  return { counting, lapsed };
}

export function toApprovalStatus(cluster: ClusterConfig, { counting, lapsed }: ApprovalValidity): ApprovalStatus {
  const isBreakGlass = counting.some(({ reason }) => reason !== null);
  const { required } = cluster.approvals;
  if (isBreakGlass || counting.length >= required) return { shortfall: null, isBreakGlass };
  return { shortfall: { lapsed: lapsed.map(({ says }) => says), counting: counting.length, required }, isBreakGlass };
}

function compareWithEarlier(
  cluster: ClusterConfig,
  { record, person }: GivenApproval,
  earlier: readonly ApprovalRecord[],
): InvalidationReason | null {
  const identity = getCanonicalPrincipal(cluster, record.by);
  if (earlier.some(({ by }) => getCanonicalPrincipal(cluster, by) === identity)) return 'same-person';
  // A break-glass approval needs no other person.
  if (record.reason !== null) return null;
  const account = person === null ? record.by : toPrincipal(person);
  return earlier.some(({ by }) => lacksLink(cluster, by, account)) ? 'unlinked' : null;
}

function findInvalidationReason(
  cluster: ClusterConfig,
  run: RunUnderApproval,
  { record, person, isUnconfirmed }: GivenApproval,
): InvalidationReason | null {
  if (person === null) return null;
  const action = getApprovalAction(run.plan, record.reason);
  const verdict = authorize({ person, action, cluster, requestedBy: run.requestedBy });
  if (verdict.allowed) return null;
  if (verdict.reason.code === 'own-approval') return 'requester';
  if (verdict.reason.code === 'accounts-unlinked') return 'unlinked';
  if (verdict.reason.code === 'console-approval-disallowed') return 'console';
  if (isUnconfirmed === true) return 'unconfirmed';
  return action === 'approve' ? 'no-approver' : 'not-for-glass';
}
