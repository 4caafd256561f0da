/**
 * The one member that is gone, and the cluster as if only the living counted. Which member is given up is never guessed: it is the one
 * configured member that can't be reached, and with two there is none.
 */
import type { NodeRow } from '../../observation/observation.ts';
import { commonBinary, type PlannerView } from '../shared/view.ts';

interface Dead {
  readonly member: PlannerView['members'][number]['member'];
  readonly row: NodeRow;
}

/** The one unreachable member, with its row; null when that is not exactly one. */
export function findDead(view: PlannerView): Dead | null {
  const unreached = view.members.filter(({ facts }) => facts === null);
  const [only, another] = unreached;
  if (only === undefined || another !== undefined || only.row === null) return null;
  return { member: only.member, row: only.row };
}

/** With the binary that the living share. */
export function requireDead(view: PlannerView): Dead & { readonly binary: NonNullable<PlannerView['binary']> } {
  const dead = findDead(view);
  if (dead === null || view.binary === null) throw new Error('unblock-dead-row was planned without a dead member');
  return { ...dead, binary: view.binary };
}

/** As if only the living counted: their binary is the common one, and the dead member's row is all that is to be changed. */
export function deadRowView(view: PlannerView): PlannerView {
  const binary = commonBinary(view.reached);
  const row = findDead(view)?.row ?? null;
  const isOdd = row !== null && binary !== null && row.apiExtensions !== binary.extensions;
  return { ...view, binary, stale: isOdd && row.state === 'created' ? [row] : [] };
}

/** The row goes up: the dead member was left behind by an upgrade. */
export function raises(view: PlannerView): boolean {
  const count = findDead(view)?.row.apiExtensions ?? null;
  return count !== null && view.binary !== null && count < view.binary.extensions;
}
