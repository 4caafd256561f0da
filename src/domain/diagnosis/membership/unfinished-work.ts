/** Rules for work that has stopped halfway: an evacuation or a restore that broke off, and an operation that never ends. */
import { readPlacement } from '../../cluster/instances.ts';
import { isOnline } from '../../cluster/liveness.ts';
import { findOwnOperations, isSameOperation, MAX_OPERATION_MS } from '../../cluster/operations.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { ownRowEvidence } from '../rule-helpers.ts';

export function unfinishedWorkRules(context: DiagnosisContext): readonly Finding[] {
  return context.reached.flatMap((node) => [...checkStateChange(context, node), ...checkOperations(context, node)]);
}

/** The statuses in which a member can stay. Any other one, also of a later release, is work in progress. */
const LASTING_STATUSES: ReadonlySet<string> = new Set(['online', 'offline', 'blocked', 'evacuated', 'pending']);

/** Returns the member's status if it is in the middle of a change of its state, and no operation is carrying that on. */
export function findAbandonedStatus({ reached }: DiagnosisContext, node: ReachableMember): string | null {
  const { member, facts, liveRow } = node;
  if (liveRow === null || liveRow.state === 'created' || liveRow.state === 'pending') return null;
  const status = facts.clusterList?.find(({ name }) => name === member)?.status;
  if (status === undefined || findOwnOperations(node) === null) return null;
  const isLasting = liveRow.state === 'evacuated' && LASTING_STATUSES.has(status.toLowerCase());
  return isLasting || readPlacement(reached.filter(isOnline)).moving.has(member) ? null : status;
}

function checkStateChange(context: DiagnosisContext, node: ReachableMember): readonly Finding[] {
  const status = findAbandonedStatus(context, node);
  if (status === null) return [];
  const of = status === 'Evacuating' ? 'evacuation' : status === 'Restoring' ? 'restore' : 'unknown';
  return [
    createFinding(
      { kind: 'evacuation-unfinished', members: [node.member], says: { of, status: toSingleLine(status) } },
      { severity: 'warning', evidence: ownRowEvidence(context, [node]) },
    ),
  ];
}

function checkOperations({ observation }: DiagnosisContext, node: ReachableMember): readonly Finding[] {
  const current = findOwnOperations(node) ?? [];
  const overdue = (observation.known?.operations ?? [])
    .filter((known) => current.some((operation) => isSameOperation(operation, known)))
    .filter(({ id, isOverdue }) => id !== null || isOverdue === true)
    .map(({ id, since }) => ({ id, ageMs: observation.endedAt - since }))
    .filter(({ ageMs }) => ageMs >= MAX_OPERATION_MS);
  return overdue.map((says) =>
    createFinding(
      { kind: 'operation-stuck', members: [node.member], says },
      { severity: 'warning', subjects: [{ member: node.member, subject: says.id }], evidence: [] },
    ),
  );
}
