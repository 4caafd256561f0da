/**
 * Applies the cluster's access mode to the planner's decisions. Access never influences which strategy is selected: if
 * the members do not allow the safest one, the request is refused and does not fall back to a more disruptive one.
 */
import type { RefusalCode } from '../domain/finding/refusal-codes.ts';
import type { NextCommand } from '../domain/plan/actions.ts';
import type { AccessProblem } from '../domain/plan/member-access.ts';
import type { Advice } from '../domain/remediation/remediation-step.ts';
import type { Reason } from '../procedures/shared/reasons.ts';

const REFUSAL_CODE_BY_PROBLEM: Readonly<Record<AccessProblem['of'], RefusalCode>> = {
  'read-only': 'read-only',
  'program-outdated': 'program-outdated',
  'program-unreported': 'program-outdated',
  'groups-missing': 'group-not-allowed',
  'no-group': 'group-not-allowed',
  'disk-unwritable': 'disk-low',
};

export function toAccessReason(problem: AccessProblem): Reason {
  const isReadOnlyDisk = problem.of === 'disk-unwritable' && problem.isReadOnly;
  return { code: isReadOnlyDisk ? 'disk-read-only' : REFUSAL_CODE_BY_PROBLEM[problem.of], says: problem };
}

/** Advises granting the access that is missing, and then running `command`. */
export function adviseAccess(denied: readonly AccessProblem[], command: NextCommand): Advice {
  return { text: '', commands: [], denied, lockstep: { role: 'follows', command } };
}
