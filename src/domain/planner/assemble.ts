/** Builds the parts of a plan that strategies and operations have in common. */
import type { MemberName } from '../common/ids.ts';
import type { StepParams } from '../enums/step-kinds.ts';
import type { Baseline } from '../plan/baseline.ts';
import type { Plan } from '../plan/plan.ts';
import type { StepTraits, StepTraitsByKind } from '../plan/step-type.ts';
import type { PlanStage, PlanStep } from '../plan/step.ts';
import type { PlannerContext, ReachedMember } from '../strategies/shared/planner-context.ts';
import type { StageDraft } from '../strategies/shared/stage-drafts.ts';
import type { PlannedTargets } from '../strategies/shared/targets.ts';
import { captureLxcfs } from '../verification/lxcfs.ts';

export function buildBaseline(context: PlannerContext, targets: PlannedTargets): Baseline {
  return {
    ...targets,
    instances: context.reached.map(({ member, facts }) => ({
      member,
      pids: facts.instances?.running.map(({ pid }) => pid) ?? [],
    })),
    lxcfs: context.reached.flatMap(({ member, facts }) => captureLxcfs(member, facts)),
    changes: context.reached.map(({ member, facts }) => ({ member, ids: facts.changes?.map(({ id }) => id) ?? [] })),
  };
}

/** Returns the stale entries that the run ignores. It keeps probing those in `named`, which it is about. */
export function findStaleEntries(
  context: PlannerContext,
  named: readonly MemberName[] = [],
): { readonly staleEntries?: readonly MemberName[] } {
  const staleEntries = context.staleEntries.map(({ member }) => member).filter((name) => !named.includes(name));
  return staleEntries.length === 0 ? {} : { staleEntries };
}

/** Returns the original `cluster.healing_threshold` if the stages change it. */
export function findHealingChange(stages: readonly PlanStage[]): Pick<Plan, 'healingS'> {
  const [healingS] = stages
    .flatMap(({ steps }) => steps)
    .flatMap(({ call }) => (call.kind === 'healing-back' || call.kind === 'healing-off' ? [call.thresholdS] : []));
  return healingS === undefined ? {} : { healingS };
}

/**
 * Converts stage drafts to numbered stages, dropping empty stages first. Each step gets its retry semantics and timeout
 * from its step type.
 */
export function numberStages(stepTypes: StepTraitsByKind, drafts: readonly StageDraft[]): readonly PlanStage[] {
  return drafts
    .filter(({ members }) => members.length > 0)
    .map(({ members, paramsFor, after, gate }, index) => ({
      steps: members.map((member) => buildStep(stepTypes, index + 1, member, paramsFor(member))),
      ...(after === undefined ? {} : { after }),
      ...(gate === undefined ? {} : { gate }),
    }));
}

function buildStep(stepTypes: StepTraitsByKind, stage: number, member: ReachedMember, params: StepParams): PlanStep {
  const stepType: StepTraits = stepTypes[params.kind];
  return {
    id: `${stage}-${params.kind}`,
    member: member.member,
    call: params,
    effect: stepType.effect,
    timeoutMs: stepType.timeoutMs(params, member),
  };
}
