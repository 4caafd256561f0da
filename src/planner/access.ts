/**
 * Applies the cluster's access mode to the planner's decisions. Access never influences which strategy is selected: if
 * the members do not allow the safest one, the request is refused and does not fall back to a more disruptive one.
 */
import type { RefusalCode } from '../domain/enums/refusal-codes.ts';
import { STRATEGIES, type Strategy } from '../domain/enums/strategy-names.ts';
import type { Finding } from '../domain/finding/finding.ts';
import type { AccessProblem } from '../domain/message-params/member-access.ts';
import {
  buildReadOnlyProblem,
  type ClusterAccess,
  findAccessProblems,
  isReadOnly,
  type MemberStep,
} from '../domain/policy/member-access.ts';
import { buildPlannerContext, type PlannerContext, type StrategyInput } from '../procedures/shared/planner-context.ts';
import type { Reason } from '../procedures/shared/reasons.ts';
import type { StageDraft } from '../procedures/shared/stage-drafts.ts';
import { findRecommendedStrategy } from './select-strategy.ts';
import { buildRequest } from '../domain/message-params/operations.ts';
import { findBlockers, getRules } from '../procedures/index.ts';

const REFUSAL_CODE_BY_PROBLEM: Readonly<Record<AccessProblem['of'], RefusalCode>> = {
  'read-only': 'read-only',
  'program-outdated': 'program-outdated',
  'program-unreported': 'program-outdated',
  'groups-missing': 'group-not-allowed',
  'no-group': 'group-not-allowed',
};

export function toAccessReason(problem: AccessProblem): Reason {
  return { code: REFUSAL_CODE_BY_PROBLEM[problem.of], says: problem };
}

/** Returns why the members would not allow a strategy. `strategy` is null if none applies. */
export function findStrategyAccessProblems(
  context: PlannerContext,
  cluster: ClusterAccess,
  strategy: Strategy | null,
): readonly AccessProblem[] {
  if (cluster.ssh.access === 'shell') return [];
  return findAccessProblems(cluster, context.input.observation, findSteps(context, strategy));
}

/** Returns the strategy's steps, or null if it cannot be planned now. */
function findSteps(context: PlannerContext, strategy: Strategy | null): readonly MemberStep[] | null {
  if (strategy === null) return null;
  const rules = getRules({ name: strategy });
  const request = buildRequest(strategy);
  const isBlocked = findBlockers(context, request).length > 0;
  const stages = isBlocked ? rules.preliminaryStages?.(context) : rules.stages(context, request);
  return stages === undefined ? null : listSteps(stages);
}

export function listSteps(stages: readonly StageDraft[]): readonly MemberStep[] {
  return stages.flatMap(({ members, paramsFor }) =>
    members.map((one) => ({ member: one.member, call: paramsFor(one) })),
  );
}

type Snapshot = Pick<StrategyInput, 'observation' | 'diagnosis' | 'releases' | 'cluster'> & {
  readonly cluster: ClusterAccess;
};

/**
 * On a read-only cluster, `recover` and `upgrade` are refused. If a finding suggests one of them, this adds what must
 * be allowed first, and the manual commands that have the same effect if there are any.
 */
export function withReadOnlyAdvice(finding: Finding, snapshot: Snapshot): Finding {
  const { command } = finding.way;
  if (!isReadOnly(snapshot.cluster) || (command?.name !== 'recover' && command?.name !== 'upgrade')) return finding;
  const to = typeof command.options['to'] === 'string' ? command.options['to'] : null;
  const context = buildPlannerContext({ ...snapshot, to, instances: 'keep', confirmStop: 'at-approval', run: null });
  const requested = command.name === 'upgrade' ? 'upgrade' : command.options['strategy'];
  const strategy = STRATEGIES.find((one) => one === requested) ?? findRecommendedStrategy(context);
  const steps = findSteps(context, strategy);
  const byHand = strategy === null || steps === null ? null : getRules({ name: strategy }).manualStep?.(context);
  const readOnly = { problem: buildReadOnlyProblem(snapshot.cluster, steps ?? []), byHand: byHand ?? null };
  return { ...finding, way: { ...finding.way, readOnly } };
}
