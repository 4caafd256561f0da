/** Turns the request for an operation into a plan or a refusal. The rules are defined by each operation. */
import type { MemberName } from '../domain/common/ids.ts';
import { buildNextCommand } from '../domain/remediation/next-command.ts';
import type { AccessProblem } from '../domain/plan/member-access.ts';
import type { OperationRequest, PlannedProcedure } from '../domain/plan/operations/requests.ts';
import { findBlockers, getRules } from '../procedures/index.ts';
import type { Suggestion } from '../procedures/procedure.ts';
import type { StageGate } from '../domain/plan/step.ts';
import { type ClusterAccess, findAccessProblems } from '../domain/policy/member-access.ts';
import { guardNextStop, type NextStop } from '../procedures/shared/next-stop.ts';
import { buildPlannerContext, type PlannerContext, type StrategyInput } from '../procedures/shared/planner-context.ts';
import type { Reason } from '../procedures/shared/reasons.ts';
import { adviseAccess, toAccessReason } from './access.ts';
import { listSteps } from '../procedures/request-access.ts';
import type { PlannerResult } from './planner-result.ts';
import { findRequest, type RefusalAdvice } from '../domain/remediation/remediation-step.ts';
import { selectRefusalAdvice, toAdvice } from '../advice/refusal-remediation.ts';
import { buildPlan } from './build-plan.ts';
import { declaresDead } from '../domain/common/operation-names.ts';
import { storePackaging } from '../domain/observation/packaging.ts';

export interface OperationInput extends StrategyInput {
  readonly cluster: StrategyInput['cluster'] & ClusterAccess;
}

export function planOperation(input: OperationInput, request: OperationRequest): PlannerResult {
  const context = buildPlannerContext(input);
  const rules = getRules(request);
  const removed = guardRemovedMembers(context, request);
  const blockers = removed.length > 0 ? removed : findBlockers(context, request);
  const steps = blockers.length === 0 ? listSteps(rules.stages(context, request)) : null;
  const skipped = rules.skippedMembers?.(context, request) ?? [];
  const { observation } = context.input;
  const members = observation.members.filter(({ member }) => !skipped.includes(member));
  const problems = findAccessProblems(input.cluster, { ...observation, members }, steps);
  if (blockers.length + problems.length === 0) {
    return { kind: 'plan', plan: buildPlan(context, request), recommended: false, alternatives: [] };
  }
  return {
    kind: 'refusal',
    ...storePackaging(context.pkg),
    cluster: input.cluster.name,
    reasons: [...problems.map(toAccessReason), ...blockers],
    ...suggestNextStep(context, input.cluster, request, blockers, problems),
    alternatives: [],
  };
}

/** A member that has left the cluster can be named only as dead. */
function guardRemovedMembers({ input }: PlannerContext, { name, members }: OperationRequest): readonly Reason[] {
  if (declaresDead(name)) return [];
  return input.diagnosis.findings
    .filter((finding) => finding.kind === 'stale-entry' && finding.members.some((member) => members.includes(member)))
    .map((finding) => ({ code: 'inventory-mismatch', says: { of: 'finding', finding, as: 'sentence' } }));
}

/** The cluster's state comes first, so that no one grants access for a plan that would still be refused. */
function suggestNextStep(
  context: PlannerContext,
  cluster: ClusterAccess,
  request: OperationRequest,
  reasons: readonly Reason[],
  problems: readonly AccessProblem[],
): RefusalAdvice {
  if (reasons.length === 0) return { next: adviseAccess(problems, buildNextCommand('doctor', cluster.name)) };
  // A procedure's rules expect every requested member to be part of the cluster.
  const { suggest } = guardRemovedMembers(context, request).length === 0 ? getRules(request) : {};
  const suggested = suggest?.(context, request, reasons) ?? null;
  const details = { reasons, possible: null, defaultBlockers: [] };
  if (suggested?.hint === 'except' || suggested?.hint === 'hold') {
    // The other updates can wait for an operation that the cluster needs now, such as the restore of a member.
    const advice = selectRefusalAdvice(context, cluster, details, request);
    if (findRequest(advice.next) !== null) return advice;
  }
  if (suggested !== null && !isRefusedToo(context, request, suggested)) return { next: toAdvice(suggested) };
  if (reasons.every(({ code }) => code === 'nothing-to-do')) {
    return { next: toAdvice({ hint: 'nothing', command: buildNextCommand('status', cluster.name) }) };
  }
  return selectRefusalAdvice(context, cluster, details, request);
}

/** A procedure knows its own rules alone, which leave out the stop check of every plan and the rules of a restart. */
function isRefusedToo(context: PlannerContext, request: OperationRequest, { hint, command }: Suggestion): boolean {
  const { name, members = [], options } = command;
  if (name === 'restart' && request.name !== name) return findBlockers(context, { name, members, options }).length > 0;
  return hint === 'stop-in-place' && findBlockers(context, { ...request, options }).length > 0;
}

/** Returns why the stage must not stop its daemons now, or an empty list. No procedure can opt out of this. */
export function checkStopGate(input: StrategyInput, procedure: PlannedProcedure, next: NextStop): readonly Reason[] {
  return guardNextStop(buildPlannerContext(input), next, getRules(procedure).declaresOutage);
}

/** Returns which of the conditions that the procedure has added to the stage's gate are not met. */
export function checkStageGate(
  input: StrategyInput,
  procedure: PlannedProcedure,
  gate: StageGate,
  stepMember: MemberName,
): readonly Reason[] {
  const { checkGate } = getRules(procedure);
  if (checkGate === undefined) throw new Error(`${procedure.name} has no gates`);
  return checkGate(buildPlannerContext({ gateWaitedMs: 0, ...input }), gate, procedure, stepMember);
}
