/** Converts stage drafts to numbered stages and steps. Each step type defines its own retry semantics and timeout. */
import type { PlanStage, PlanStep, StepParams } from '../plan/step.ts';
import type { StepTraits, StepTraitsByKind } from '../plan/step-type.ts';
import type { StageDraft } from '../strategies/shared/drafts.ts';
import type { ReachedMember } from '../strategies/shared/view.ts';

/**
 * Converts stage drafts to numbered stages, dropping empty stages first. Each step gets its retry semantics and timeout
 * from its step type.
 */
export function numberStages(stepTypes: StepTraitsByKind, drafts: readonly StageDraft[]): readonly PlanStage[] {
  return drafts
    .filter(({ members }) => members.length > 0)
    .map(({ members, paramsFor, after }, index) => ({
      steps: members.map((member) => buildStep(stepTypes, index + 1, member, paramsFor(member))),
      ...(after === undefined ? {} : { after }),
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
