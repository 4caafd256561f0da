/** What speaks against a decision on a run: its state, the policy, the change window, the number of instances that will stop. */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { takesGlass } from '../../domain/plan/plan.ts';
import type { RefusalReason } from '../../domain/plan/refusal.ts';
import {
  approvalAction,
  authorise,
  checkChangeWindow,
  isSamePerson,
  missingReason,
} from '../../domain/policy/policy.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { isPending, type Run } from '../../domain/run/run.ts';
import { accessReason } from '../../messages/access.ts';
import { confirmStopWords, ownRunWords, undecidableWords } from '../../messages/answers/decisions.ts';
import type { Call } from '../context/command-context.ts';

/** What an approver says besides yes. */
export interface Approval {
  readonly confirmStop: number | null;
  readonly breakGlass: string | null;
}

/** The first rule that speaks against it; with a missing role also that one's own plan is another person's to approve. */
export function reasonsAgainstApproval(
  call: Call,
  cluster: ClusterConfig,
  run: Run,
  request: Approval,
): readonly RefusalReason[] {
  const renewal = findApprovalRequest(run);
  const notPending = renewal === undefined ? pendingReason(run) : null;
  if (notPending !== null) return [notPending];
  const action = approvalAction(run.plan, request.breakGlass);
  const verdict = authorise({ person: call.person, action, cluster, requestedBy: run.requestedBy });
  if (!verdict.allowed) {
    const said = accessReason(verdict.reason);
    return action === 'break-glass' ? [said] : [...ownReason(call, cluster, run, said), said];
  }
  const start = (renewal === undefined ? run.plan.startsAt : undefined) ?? call.deps.clock.nowMs();
  const window = action === 'break-glass' || renewal?.isLeaseLost === false ? null : checkChangeWindow(cluster, start);
  const refused = missingReason(run.plan, request.breakGlass) ?? window;
  const reason = refused === null ? stopReason(run, request.confirmStop) : accessReason(refused);
  return reason === null ? [] : [reason];
}

function ownReason(call: Call, cluster: ClusterConfig, run: Run, said: RefusalReason): readonly RefusalReason[] {
  const own = isSamePerson(cluster, run.requestedBy, call.person) && !cluster.approvals.allowRequester;
  if (!own || said.code !== 'not-allowed') return [];
  return [{ code: 'own-approval', text: ownRunWords() }];
}

function stopReason(run: Run, confirmed: number | null): RefusalReason | null {
  const stops = run.plan.instancesStopped;
  if (confirmed === stops || (stops === 0 && confirmed === null)) return null;
  return { code: 'confirm-stop', text: confirmStopWords(stops) };
}

/** Approvers may reject, and so may the person who asked, and who alone could approve. */
export function reasonAgainstRejection(call: Call, cluster: ClusterConfig, run: Run): RefusalReason | null {
  const notPending = pendingReason(run);
  if (notPending !== null) return notPending;
  if (isSamePerson(cluster, run.requestedBy, call.person)) return null;
  const verdict = authorise({ person: call.person, action: 'approve', cluster, requestedBy: run.requestedBy });
  if (verdict.allowed || !takesGlass(run.plan)) return verdict.allowed ? null : accessReason(verdict.reason);
  const glass = authorise({ person: call.person, action: 'break-glass', cluster, requestedBy: run.requestedBy });
  return glass.allowed ? null : accessReason(verdict.reason);
}

function pendingReason(run: Run): RefusalReason | null {
  if (isPending(run)) return null;
  const code = run.state === 'expired' || run.state === 'stale' ? run.state : 'already-decided';
  return { code, text: undecidableWords(run) };
}
