/** The conditions for removing the pending row that a failed join has left. */
import { isPending } from '../../domain/cluster/freshness.ts';
import type { PlannerContext } from '../shared/planner-context.ts';
import { type Reason, refuseIf } from '../shared/reasons.ts';
import { guardDead, guardReports } from './guards.ts';
import { findRemovalFacts, type RemovalSubject } from './subject.ts';

export function guardFailedJoin(context: PlannerContext, subject: RemovalSubject): readonly Reason[] {
  const { member, row, survivors } = subject;
  const hasFailed = context.input.diagnosis.findings.some(
    ({ kind, says }) => kind === 'member-pending' && says.failed?.rows.some(({ id }) => id === row?.id) === true,
  );
  if (!hasFailed) return [{ code: 'member-pending', says: { of: 'removal-pending', member } }];
  const blockers = guardJoiningHost(context, subject);
  if (blockers.length > 0) return blockers;
  const hasRecords = survivors.some((one) => (findRemovalFacts(context, one.member)?.records.length ?? 0) > 0);
  return refuseIf(hasRecords, 'member-pending', { of: 'pending-has-records', member });
}

/** Checked again before the row is deleted. */
export function guardStillPending(context: PlannerContext, subject: RemovalSubject): readonly Reason[] {
  const { member, row } = subject;
  if (row !== null && !isPending(row)) return [{ code: 'member-not-dead', says: { of: 'member-rejoined', member } }];
  return guardJoiningHost(context, subject);
}

/** A host may keep running unless it may have the cluster's database. Then it has to be dead like any member. */
function guardJoiningHost(context: PlannerContext, subject: RemovalSubject): readonly Reason[] {
  const { address, hosts, survivors } = subject;
  const probed = hosts.flatMap(({ facts }) => facts ?? []);
  const mayBeInRaft = survivors.some(({ facts }) => facts.raft?.some((entry) => entry.address === address) ?? true);
  const mayHaveDatabase = probed.length === 0 ? mayBeInRaft : probed.some(({ clustered }) => clustered !== false);
  return mayHaveDatabase ? guardDead(context, subject) : guardReports(context, subject);
}
