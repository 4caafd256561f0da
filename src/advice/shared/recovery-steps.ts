/**
 * Turns a finding that a recovery resolves into steps. The planner's guards decide whether the recovery is advised now.
 * If they refuse it, whatever satisfies the first guard comes before it.
 */
import { suggestsRecovery } from '../../domain/finding/finding.ts';
import type { RemediationAction } from '../../domain/remediation/remediation-actions.ts';
import type { Strategy } from '../../domain/common/strategy-names.ts';
import { getFindingTraits, type FindingData } from '../../domain/finding/finding-kinds.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import {
  findDefaultBlockers,
  findRecommendedStrategy,
  findStrategyBlockers,
} from '../../procedures/select-strategy.ts';
import { deferTo, draftGuardStep, draftRequest, explain, type GuardStep } from './guard-steps.ts';
import type { StepDraft } from './step-drafts.ts';

export function draftRecovery(
  context: PlannerContext,
  { kind, members }: FindingData,
  text: string,
  strategy: Strategy | null = null,
): readonly StepDraft[] {
  const recovery = { ...draftRequest(context, text, strategy), members };
  const instead = draftBlockerStep(context, strategy);
  if (instead === null) return [recovery];
  if (instead.lockstep?.role === 'performs') return [{ ...recovery, lockstep: instead.lockstep }];
  const blockedBy = context.input.diagnosis.findings.filter(
    (other) =>
      instead.blockedBy?.includes(other) === true ||
      (getFindingTraits(other.kind).refusal !== undefined && !suggestsRecovery(other)),
  );
  const later = { ...recovery, blockedBy };
  if (blockedBy.length > 0 && instead.isExact !== true) return [later];
  const first = instead.action === 'wait' ? { ...instead, members } : instead;
  const isSufficient = REPLACES_RECOVERY.has(first.action) || kind === 'unit-failed-or-disabled';
  return isSufficient ? [first] : [first, later];
}

const REPLACES_RECOVERY: ReadonlySet<RemediationAction> = new Set(['change-version', 'wait']);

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
  const step = deferTo(finding) ?? draftGuardStep(context, { reasons, possible: recommended, defaultBlockers });
  return step ?? explain('See what is blocking the request')(context);
}
