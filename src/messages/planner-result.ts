/** Turns the planner's result (a plan or a refusal, with alternatives) into display text. */
import { formatAdvice } from './remediation-steps.ts';
import type { Alternative } from '../domain/plan/plan.ts';
import type { PlanResult } from '../domain/remediation/plan-result.ts';
import type { PlannerResult, StrategyOption } from '../planner/planner-result.ts';
import { formatRefusalReason } from './refusals/index.ts';
import { STRATEGY_MESSAGES } from '../procedures/recover/messages.ts';
import { lxdCommand } from '../domain/common/rich-text.ts';
import { getPackaging, storePackaging, type Packaging } from '../domain/observation/packaging.ts';

export function formatPlannerResult(answer: PlannerResult): PlanResult {
  const pkg = getPackaging(answer.kind === 'plan' ? answer.plan : answer);
  const alternatives = answer.alternatives.map((one) => formatAlternative(one, pkg));
  if (answer.kind === 'plan') return { ...answer, alternatives };
  const { cluster, reasons, next, remediation } = answer;
  return {
    kind: 'refusal',
    refusal: {
      ...storePackaging(pkg),
      cluster,
      reasons: reasons.map(({ code, says }) => ({ code, text: formatRefusalReason(says, pkg) })),
      next: formatAdvice(next, pkg, lxdCommand),
      ...(remediation && { remediation }),
    },
    alternatives,
  };
}

function formatAlternative({ strategy, blocker }: StrategyOption, pkg: Packaging): Alternative {
  return blocker === null
    ? { strategy, possible: true, why: STRATEGY_MESSAGES[strategy].rationale }
    : { strategy, possible: false, why: formatRefusalReason(blocker, pkg) };
}
