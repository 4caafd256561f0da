/**
 * Turns a finding's suggestion to recover into steps. The planner's guards decide whether the recovery is advised now.
 * If they refuse it, whatever satisfies the first guard comes before it.
 */
import type { RemediationAction } from '../../domain/enums/remediation-actions.ts';
import { type Strategy, STRATEGIES } from '../../domain/enums/strategy-names.ts';
import { getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import { buildNextCommand } from '../../domain/finding/remediation.ts';
import type { NextCommand } from '../../domain/message-params/actions.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { findDefaultBlockers, findRecommendedStrategy, findStrategyBlockers } from '../select-strategy.ts';
import { draftFix, type StepDraft } from './step-drafts.ts';
import { type GuardStep, deferTo, draftGuardStep } from './guard-steps.ts';

export function suggestsRecovery({ way }: Pick<Finding, 'way'>): boolean {
  return way.command?.name === 'recover';
}

/** Whether `recover` without options would produce a plan. */
export function isRecoveryPlannable(context: PlannerContext): boolean {
  return findRecommendedStrategy(context) !== null;
}

export function draftRecovery(context: PlannerContext, finding: Finding): readonly StepDraft[] {
  const { members, way } = finding;
  const strategy = STRATEGIES.find((one) => one === way.command?.options['strategy']) ?? null;
  const instead = draftBlockerStep(context, strategy);
  const recover = buildNextCommand('recover', context.input.cluster.name);
  const draft = (command: NextCommand | null): StepDraft => {
    const { 'dry-run': _, ...options } = command?.options ?? {};
    return { ...draftFix('recover', members, []), lockstep: { ...recover, options } };
  };
  if (instead === null) return [draft(way.command)];
  if (suggestsRecovery(instead)) {
    const { command } = instead.way;
    return [{ ...draft(command), way: { act: way.act, command } }];
  }
  const blockedBy = context.input.diagnosis.findings.filter(
    (other) =>
      instead.blockedBy?.includes(other) === true ||
      (getFindingTraits(other.kind).refusal !== undefined && !suggestsRecovery(other)),
  );
  const later = { ...draft(way.command), blockedBy };
  if (blockedBy.length > 0 && instead.isExact !== true) return [later];
  const first = instead.action === 'wait' ? { ...instead, members } : instead;
  const isSufficient = REPLACES_RECOVERY.has(first.action) || finding.kind === 'unit-failed-or-disabled';
  return isSufficient ? [first] : [first, later];
}

const REPLACES_RECOVERY: ReadonlySet<RemediationAction> = new Set(['change-version', 'correct-counts', 'wait']);

/** Drafts the step for whatever blocks the strategy, or null if the strategy can be planned. */
function draftBlockerStep(context: PlannerContext, requested: Strategy | null): GuardStep | null {
  const recommended = findRecommendedStrategy(context);
  if (requested === null && recommended !== null) return null;
  const defaultBlockers = findDefaultBlockers(context);
  const reasons = requested === null ? defaultBlockers : findStrategyBlockers(context, requested);
  if (reasons.length === 0) return null;
  // A finding whose kind matches the first blocker is the most specific.
  const code: string | undefined = reasons[0]?.code;
  const finding = context.input.diagnosis.findings.find((one) => one.kind === code && !suggestsRecovery(one));
  return deferTo(finding) ?? draftGuardStep(context, { reasons, possible: recommended, defaultBlockers });
}
