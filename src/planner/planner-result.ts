/** The planner's result as structured values. `src/messages/planner-result.ts` formats it for users. */
import type { ClusterName } from '../domain/common/ids.ts';
import type { Recovery } from '../domain/common/strategy-names.ts';
import type { RefusalCode } from '../domain/finding/refusal-codes.ts';
import type { PackagingId } from '../domain/observation/observation.ts';
import type { Plan } from '../domain/plan/plan.ts';
import type { RefusalParams } from '../domain/plan/refusal-params.ts';
import type { RefusalAdvice } from '../domain/remediation/remediation-step.ts';
import type { Reason } from '../procedures/shared/reasons.ts';

export interface StrategyOption {
  readonly strategy: Recovery;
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
  | (RefusalAdvice & {
      readonly kind: 'refusal';
      readonly packaging?: PackagingId;
      readonly cluster: ClusterName;
      readonly reasons: readonly Reason[];
      readonly alternatives: readonly StrategyOption[];
    });

/** Returns the codes of a refusal, or an empty list for a plan. */
export function listRefusalCodes(result: PlannerResult): readonly RefusalCode[] {
  return result.kind === 'refusal' ? result.reasons.map(({ code }) => code) : [];
}
