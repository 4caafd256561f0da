/** From drafts of stages to numbered stages and steps. What a repetition would do, and how long each may take, is the verb's to say. */
import type { PlanStage, PlanStep, StepCall } from '../plan/step.ts';
import type { VerbFacts, Verbs } from '../plan/step-type.ts';
import type { StageDraft } from '../strategies/shared/drafts.ts';
import type { ReachedMember } from '../strategies/shared/view.ts';

/** Empty stages fall away before the numbers are given. */
export function numbered(verbs: Verbs, drafts: readonly StageDraft[]): readonly PlanStage[] {
  return drafts
    .filter(({ members }) => members.length > 0)
    .map(({ members, callFor, after }, index) => ({
      steps: members.map((member) => stepOf(verbs, index + 1, member, callFor(member))),
      ...(after === undefined ? {} : { after }),
    }));
}

function stepOf(verbs: Verbs, stage: number, member: ReachedMember, call: StepCall): PlanStep {
  const verb: VerbFacts = verbs[call.kind];
  return {
    id: `${stage}-${call.kind}`,
    member: member.member,
    call,
    effect: verb.effect,
    timeoutMs: verb.timeoutMs(call, member),
  };
}
