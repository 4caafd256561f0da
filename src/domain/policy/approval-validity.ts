/**
 * What the approvals of a run are worth now: those count whose givers could give them at this moment, each person once, however many
 * accounts the configuration has linked since. Pure.
 */
import type { ClusterConfig } from '../observation/cluster.ts';
import type { Person } from './person.ts';
import { approvalAction, authorise, identityOf } from './policy.ts';
import type { ApprovalRecord, Run } from '../run/run.ts';
import type { ApprovalStatus } from '../run/admission.ts';
import type { LapsedSays, LapsedWhy } from '../message-params/access.ts';

export interface Given {
  readonly record: ApprovalRecord;
  /** As the platform describes who gave it now; null where that was never kept: then it counts as it did. */
  readonly person: Person | null;
  /** The platform could not confirm the person's groups, so `person` has none. */
  readonly isUnconfirmed?: boolean;
}

export interface Lapsed {
  readonly record: ApprovalRecord;
  readonly says: LapsedSays;
}

export interface Standing {
  readonly counting: readonly ApprovalRecord[];
  readonly lapsed: readonly Lapsed[];
}

type Judged = Pick<Run, 'plan' | 'requestedBy'>;

export function standingOf(cluster: ClusterConfig, run: Judged, given: readonly Given[]): Standing {
  const counting: ApprovalRecord[] = [];
  const lapsed: Lapsed[] = [];
  const people = new Set<string>();
  for (const one of given) {
    const { record } = one;
    if (record.decision !== 'approve') continue;
    const identity = identityOf(cluster, record.by);
    const why = whyNot(cluster, run, one) ?? (people.has(identity) ? 'same-person' : null);
    if (why === null) counting.push(record);
    else lapsed.push({ record, says: { by: record.describedAs, why, cluster: cluster.name } });
    if (why === null) people.add(identity);
  }
  return { counting, lapsed };
}

export function approvalStatusOf(cluster: ClusterConfig, { counting, lapsed }: Standing): ApprovalStatus {
  const isBreakGlass = counting.some(({ reason }) => reason !== null);
  const { required } = cluster.approvals;
  if (isBreakGlass || counting.length >= required) return { shortfall: null, isBreakGlass };
  return { shortfall: { lapsed: lapsed.map(({ says }) => says), counting: counting.length, required }, isBreakGlass };
}

function whyNot(cluster: ClusterConfig, run: Judged, { record, person, isUnconfirmed }: Given): LapsedWhy | null {
  if (person === null) return null;
  const action = approvalAction(run.plan, record.reason);
  const verdict = authorise({ person, action, cluster, requestedBy: run.requestedBy });
  if (verdict.allowed) return null;
  if (verdict.reason.code === 'own-approval') return 'requester';
  if (verdict.reason.code === 'console-approval-disallowed') return 'console';
  if (isUnconfirmed === true) return 'unconfirmed';
  return action === 'approve' ? 'no-approver' : 'not-for-glass';
}
