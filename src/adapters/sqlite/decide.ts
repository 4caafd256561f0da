/**
 * Records the approval or rejection of a run within one transaction, so that of two simultaneous button clicks one
 * decides and the other sees the result. Counts distinct approvers, checks expiry at the time of the click, and marks
 * the button's single-use token as used. The caller has already authorized the user.
 */
import type { Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { DecisionResult, Store } from '../../ports/store.ts';
import { bumpRunCards } from './cards.ts';
import type { Connection } from './connection.ts';
import { insertApproval, requireRunRow } from './run-rows.ts';
import { markExpired, setRunState } from './runs.ts';
import { insertEntries } from './timeline.ts';

type DecideInput = Parameters<Store['decide']>[0];

export function decideRun(connection: Connection, input: DecideInput): DecisionResult {
  const before = requireRunRow(connection, input.run);
  const { record } = input;
  if (before.state === 'expired') return { kind: 'expired', run: before };
  if (before.state !== 'awaiting-approval') return { kind: 'not-pending', run: before };
  if (record.at >= before.expiresAt) {
    markExpired(connection, before, record.at);
    return { kind: 'expired', run: requireRunRow(connection, input.run) };
  }
  if (before.approvals.some((approval) => approval.by === record.by && approval.decision === record.decision)) {
    return { kind: 'already-by-you', run: before };
  }
  return applyDecision(connection, input, before);
}

/**
 * Records an approval or rejection and updates the run. A single rejection is final, regardless of earlier approvals,
 * including the same user's.
 */
function applyDecision(connection: Connection, input: DecideInput, before: Run): DecisionResult {
  const { record } = input;
  insertApproval(connection, input.run, record);
  insertEntries(connection, input.entries, record.at);
  if (record.decision === 'reject') {
    setRunState(connection, before, { to: 'rejected', at: record.at, explanation: buildRejectionReason(record) });
  } else if (countApprovers(before, record.by) >= input.required) {
    setRunState(connection, before, { to: 'approved', at: record.at, explanation: before.explanation });
  } else {
    bumpRunCards(connection, input.run);
    return { kind: 'recorded', run: requireRunRow(connection, input.run) };
  }
  consumeToken(connection, input);
  return { kind: 'decided', run: requireRunRow(connection, input.run) };
}

function buildRejectionReason({ reason }: DecideInput['record']): readonly RunEvent[] | null {
  return reason === null ? null : [{ code: 'reason', text: reason }];
}

function countApprovers(before: Run, by: string): number {
  const approvers = before.approvals
    .filter((approval) => approval.decision === 'approve')
    .map((approval) => approval.by);
  return new Set([...approvers, by]).size;
}

/**
 * Marks the clicked button's single-use token as used. Called only once the run is approved or rejected, because
 * further approvers click the same button until enough have approved.
 */
function consumeToken(connection: Connection, { run, record, tokenHash }: DecideInput): void {
  if (tokenHash === null) return;
  connection.run(
    'UPDATE action SET consumed_at = ? WHERE token_hash = ? AND run = ? AND consumed_at IS NULL',
    record.at,
    tokenHash,
    run,
  );
}
