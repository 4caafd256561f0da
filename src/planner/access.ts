/**
 * Applies the cluster's access mode to the planner's decisions. Access never influences which strategy is selected: if
 * the members do not allow the safest one, the request is refused and does not fall back to a more disruptive one.
 */
import type { RefusalCode } from '../domain/finding/refusal-codes.ts';
import type { Advice } from '../domain/remediation/remediation-step.ts';
import type { NextCommand } from '../domain/plan/actions.ts';
import type { AccessProblem } from '../domain/plan/member-access.ts';
import type { ProcedureRequest } from '../domain/plan/operations/requests.ts';
import {
  type ClusterAccess,
  findAccessProblems,
  isUnwritable,
  type MemberStep,
} from '../domain/policy/member-access.ts';
import { findBlockers, getRules } from '../procedures/index.ts';
import type { PlannerContext } from '../procedures/shared/planner-context.ts';
import type { Reason } from '../procedures/shared/reasons.ts';
import type { StageDraft } from '../procedures/shared/stage-drafts.ts';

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

/** Returns why the members would not allow the request. It is null if no strategy applies. */
export function findRequestAccessProblems(
  context: PlannerContext,
  cluster: ClusterAccess,
  request: ProcedureRequest | null,
): readonly AccessProblem[] {
  if (cluster.ssh.access === 'shell' && !context.reached.some(isUnwritable)) return [];
  return findAccessProblems(cluster, context.input.observation, request && findSteps(context, request));
}

/** Returns the request's steps, or null if it cannot be planned now. */
function findSteps(context: PlannerContext, request: ProcedureRequest): readonly MemberStep[] | null {
  const rules = getRules(request);
  const isBlocked = findBlockers(context, request).length > 0;
  const stages = isBlocked ? rules.preliminaryStages?.(context) : rules.stages(context, request);
  return stages === undefined ? null : listSteps(stages);
}

export function listSteps(stages: readonly StageDraft[]): readonly MemberStep[] {
  return stages.flatMap(({ members, paramsFor }) =>
    members.map((one) => ({ member: one.member, call: paramsFor(one) })),
  );
}
