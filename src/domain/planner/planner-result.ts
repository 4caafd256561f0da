/** The planner's result as structured values. `src/messages/planner-result.ts` formats it for users. */
import type { RefusalCode } from '../enums/refusal-codes.ts';
import type { Strategy } from '../enums/strategy-names.ts';
import type { ClusterName } from '../common/ids.ts';
import type { FindingRemediation } from '../finding/finding.ts';
import type { RemediationStep } from '../finding/remediation-step.ts';
import type { RefusalParams } from '../message-params/refusal-params.ts';
import type { Plan } from '../plan/plan.ts';
import type { Reason } from '../strategies/shared/reasons.ts';

export interface RefusalRemediation extends FindingRemediation {
  /** The remediation list that `status` shows for the same snapshot. Absent if only the request is at fault. */
  readonly list?: readonly RemediationStep[];
}

export interface RefusalNextStep {
  readonly way: RefusalRemediation;
  /** The remediation comes from a finding and is displayed with the same wording. */
  readonly isFromFinding: boolean;
}

export interface StrategyOption {
  readonly strategy: Strategy;
  /** The first reason that blocks the strategy, or null if it can be planned now. */
  readonly blocker: RefusalParams | null;
}

export type PlannerResult =
  | {
      readonly kind: 'plan';
      readonly plan: Plan;
      readonly recommended: boolean;
      readonly alternatives: readonly StrategyOption[];
    }
  | {
      readonly kind: 'refusal';
      readonly cluster: ClusterName;
      readonly reasons: readonly Reason[];
      readonly next: RefusalNextStep;
      readonly alternatives: readonly StrategyOption[];
    };

/** Returns the codes of a refusal, or an empty list for a plan. */
export function listRefusalCodes(result: PlannerResult): readonly RefusalCode[] {
  return result.kind === 'refusal' ? result.reasons.map(({ code }) => code) : [];
}
