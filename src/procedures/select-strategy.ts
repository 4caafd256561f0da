/** Selects the recommended strategy, and finds what blocks the others. */
import { STRATEGIES, type Strategy } from '../domain/common/strategy-names.ts';
import { isHealthy } from '../domain/diagnosis/health.ts';
import { buildRequest } from '../domain/plan/operations/requests.ts';
import { findBlockers, getRules } from './index.ts';
import type { PlannerContext } from './shared/planner-context.ts';
import type { Reason } from './shared/reasons.ts';

export function findStrategyBlockers(context: PlannerContext, name: Strategy): readonly Reason[] {
  return findBlockers(context, buildRequest(name));
}

/**
 * Returns the strategy to use when the user names none. Stopping daemons or excluding a member is never selected
 * automatically.
 */
export function findRecommendedStrategy(context: PlannerContext): Strategy | null {
  const isEligible = (name: Strategy): boolean =>
    getRules({ name }).canAutoSelect?.(context) === true && findStrategyBlockers(context, name).length === 0;
  return STRATEGIES.find(isEligible) ?? null;
}

/** Returns the blockers that explain a refusal if no strategy applies. */
export function findDefaultBlockers(context: PlannerContext): readonly Reason[] {
  if (!context.pkg.comparesExtensionCount && isHealthy(context.input.diagnosis))
    return [{ code: 'in-step', says: { of: 'nothing-to-repair', stopped: [] } }];
  return findStrategyBlockers(context, context.pkg.crashLoops ? 'patch-in-place' : 'stop-patch-start');
}
