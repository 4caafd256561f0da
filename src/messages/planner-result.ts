/** Turns the planner's result (a plan or a refusal, with alternatives) into display text. */
import type { FindingKind } from '../domain/finding/finding-kinds.ts';
import type { Alternative, PlanResult } from '../domain/plan/plan.ts';
import type { PlannerResult, StrategyOption, RefusalNextStep } from '../planner/planner-result.ts';
import { formatNextCommand } from '../domain/finding/remediation.ts';
import { formatRefusalNextStep } from './actions.ts';
import { formatRemediation } from './findings/index.ts';
import { formatRefusalReason } from './refusals/index.ts';
import { STRATEGY_MESSAGES } from '../procedures/recover/messages.ts';
import { unprefixedCommand, type RichText, lxdCommand } from '../domain/common/rich-text.ts';
import { getPackaging, storePackaging, type Packaging } from '../domain/observation/packaging.ts';

export function formatPlannerResult(answer: PlannerResult): PlanResult {
  const pkg = getPackaging(answer.kind === 'plan' ? answer.plan : answer);
  const alternatives = answer.alternatives.map((one) => formatAlternative(one, pkg));
  if (answer.kind === 'plan') return { ...answer, alternatives };
  const { cluster, reasons, next } = answer;
  return {
    kind: 'refusal',
    refusal: {
      ...storePackaging(pkg),
      cluster,
      reasons: reasons.map(({ code, says }) => ({ code, text: formatRefusalReason(says, pkg) })),
      next: formatPlannerNextStep(next, pkg),
      ...(next.way.list === undefined ? {} : { remediation: next.way.list }),
    },
    alternatives,
  };
}

/** Findings whose next command is shown without the `/lxd` prefix, as `doctor` prints it. */
const DOCTOR_FINDING_KINDS: ReadonlySet<FindingKind> = new Set([
  'host-key-changed',
  'auth-failed',
  'sudo-refused',
  'member-unreachable',
]);

function formatPlannerNextStep({ way, isFromFinding }: RefusalNextStep, pkg: Packaging): RichText {
  const { act, command } = way;
  if ('kind' in act)
    return formatRemediation({ way }, pkg, DOCTOR_FINDING_KINDS.has(act.kind) ? unprefixedCommand : lxdCommand);
  if (isFromFinding) return formatRemediation({ way }, pkg, lxdCommand);
  return formatRefusalNextStep(act, command === null ? '' : lxdCommand(formatNextCommand(command)), pkg);
}

function formatAlternative({ strategy, blocker }: StrategyOption, pkg: Packaging): Alternative {
  return blocker === null
    ? { strategy, possible: true, why: STRATEGY_MESSAGES[strategy].rationale }
    : { strategy, possible: false, why: formatRefusalReason(blocker, pkg) };
}
