/** Finds the steps of a request that the cluster's access mode would not allow. */
import type { AccessProblem } from '../domain/plan/member-access.ts';
import type { ProcedureRequest } from '../domain/plan/operations/requests.ts';
import {
  type ClusterAccess,
  findAccessProblems,
  isUnwritable,
  type MemberStep,
} from '../domain/policy/member-access.ts';
import { findBlockers, getRules } from './index.ts';
import type { PlannerContext } from './shared/planner-context.ts';
import type { StageDraft } from './shared/stage-drafts.ts';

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
