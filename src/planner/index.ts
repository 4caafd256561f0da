/**
 * The planner: a pure function that turns a diagnosis into a plan with numbered stages and steps, or into a refusal.
 * The rules are defined by each strategy. An explicitly requested strategy is either planned or refused, never replaced
 * by another.
 */
import type { Strategy } from '../domain/common/strategy-names.ts';
import { buildNextCommand } from '../domain/remediation/next-command.ts';
import type { NextCommand } from '../domain/plan/actions.ts';
import type { AccessProblem } from '../domain/plan/member-access.ts';
import { buildPlannerContext, type PlannerContext } from '../procedures/shared/planner-context.ts';
import { notApplicable, type Reason } from '../procedures/shared/reasons.ts';
import { adviseAccess, toAccessReason } from './access.ts';
import { findRequestAccessProblems } from '../procedures/request-access.ts';
import type { PlannerResult, StrategyOption } from './planner-result.ts';
import { withFindingMessages, NOT_A_FAULT } from '../advice/refusal-findings.ts';
import { selectRefusalAdvice } from '../advice/refusal-remediation.ts';
import { listAlternatives } from './alternatives.ts';
import { findDefaultBlockers, findRecommendedStrategy, findStrategyBlockers } from '../procedures/select-strategy.ts';
import { buildPlan } from './build-plan.ts';
import { buildRequest } from '../domain/plan/operations/requests.ts';
import { getRules } from '../procedures/index.ts';
import { getPackaging, storePackaging } from '../domain/observation/packaging.ts';
import type { OperationInput } from './plan-operation.ts';

export interface PlanInput extends OperationInput {
  /** The strategy that the operator requested, or null to select the safest applicable one. */
  readonly strategy: Strategy | null;
}

export function planRecovery(input: PlanInput): PlannerResult {
  const context = buildPlannerContext(input);
  const recommended = findRecommendedStrategy(context);
  const selected = input.strategy ?? recommended;
  const decided = decide(context, input, recommended);
  const alternatives = decided.alternatives.map((option) => withAccessBlocker(context, input, option));
  const problems = findRequestAccessProblems(context, input.cluster, selected && buildRequest(selected));
  return problems.length === 0
    ? { ...decided, alternatives }
    : refuseAccess(input, { ...decided, alternatives }, problems);
}

/** Plans or refuses the request based on the state of the cluster alone. */
function decide(context: PlannerContext, input: PlanInput, recommended: Strategy | null): PlannerResult {
  const selected = input.strategy ?? recommended;
  if (typeof input.to === 'string' && (input.strategy === null || !getRules({ name: input.strategy }).acceptsTarget)) {
    return refuse(context, input, [notApplicable({ of: 'target-not-taken' })], recommended);
  }
  if (selected === null) return refuse(context, input, findDefaultBlockers(context), null);
  const reasons = findStrategyBlockers(context, selected);
  if (reasons.length > 0) return refuse(context, input, reasons, recommended);
  return {
    kind: 'plan',
    plan: buildPlan(context, buildRequest(selected)),
    recommended: selected === recommended,
    alternatives: listAlternatives(context, selected),
  };
}

function withAccessBlocker(context: PlannerContext, { cluster }: PlanInput, option: StrategyOption): StrategyOption {
  if (option.blocker !== null) return option;
  return { ...option, blocker: findRequestAccessProblems(context, cluster, buildRequest(option.strategy))[0] ?? null };
}

/**
 * Puts the access problems before any other reasons. If the cluster's state blocks the request too, that remains the
 * next step, so that no one grants access for a plan that would still be refused.
 */
function refuseAccess(input: PlanInput, decided: PlannerResult, problems: readonly AccessProblem[]): PlannerResult {
  const cluster = input.cluster.name;
  const reasons = problems.map(toAccessReason);
  if (decided.kind === 'refusal' && decided.reasons.some(({ code }) => !NOT_A_FAULT.has(code))) {
    return { ...decided, reasons: [...reasons, ...decided.reasons] };
  }
  return {
    kind: 'refusal',
    ...storePackaging(getPackaging(input.diagnosis)),
    cluster,
    reasons: [...reasons, ...(decided.kind === 'refusal' ? decided.reasons : [])],
    next: adviseAccess(problems, repeatRequest(input)),
    alternatives: decided.alternatives,
  };
}

function repeatRequest({ cluster, strategy, to, undo, instances }: PlanInput): NextCommand {
  const target = typeof to === 'string' ? { to } : {};
  if (strategy === 'upgrade') return buildNextCommand('upgrade', cluster.name, target);
  return buildNextCommand('recover', cluster.name, {
    ...(strategy === null ? {} : { strategy }),
    ...target,
    ...(undo === undefined || undo === null ? {} : { of: undo.run }),
    ...(instances === 'stop' ? { instances } : {}),
  });
}

function refuse(
  context: PlannerContext,
  { cluster }: PlanInput,
  reasons: readonly Reason[],
  possible: Strategy | null,
): PlannerResult {
  return {
    kind: 'refusal',
    ...storePackaging(context.pkg),
    cluster: cluster.name,
    reasons: withFindingMessages(context, reasons),
    ...selectRefusalAdvice(context, cluster, { reasons, possible, defaultBlockers: findDefaultBlockers(context) }),
    alternatives: listAlternatives(context, null),
  };
}
