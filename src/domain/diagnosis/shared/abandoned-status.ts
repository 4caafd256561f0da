/** Recognizes a member that an evacuation or a restore has left in an intermediate status. */
import { readPlacement } from '../../cluster/instances.ts';
import { isOnline } from '../../cluster/liveness.ts';
import { findOwnOperations } from '../../cluster/operations.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';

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
