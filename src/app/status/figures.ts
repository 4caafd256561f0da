/** What a look and a step are to whoever counts them. */
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { traitsOf } from '../../domain/finding/finding-kinds.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { Run } from '../../domain/run/run.ts';
import type { LookFigures, StepFigures } from '../../ports/metrics.ts';
import type { StepChange } from '../../ports/store.ts';
import { memberStates } from './member-states.ts';

export function lookFigures(observation: ClusterObservation, diagnosis: Diagnosis): LookFigures {
  const { states } = memberStates(observation, diagnosis);
  const members = diagnosis.members.map(({ member }) => ({ member, state: states[member] ?? 'unknown' }));
  const findings = diagnosis.findings.filter(({ kind }) => kind !== 'in-step');
  return {
    cluster: observation.cluster,
    startedAt: observation.startedAt,
    endedAt: observation.endedAt,
    isComplete: diagnosis.members.every(({ reachable }) => reachable),
    isInStep:
      members.every(({ state }) => state === 'serving') && !findings.some(({ kind }) => traitsOf(kind).outOfStep),
    members,
    findings: findings.map(({ kind, severity }) => ({ kind, severity })),
  };
}

/** Null for what took no time of a member: a person's word, or a step that never began. */
export function stepFigures(run: Run, { step: id, member, takenBy }: StepChange): StepFigures | null {
  const step = run.steps.find((each) => each.id === id && each.member === member);
  if (takenBy !== undefined || step === undefined || step.startedAt === null || step.endedAt === null) return null;
  // Its id is the number of its stage and its kind.
  return { kind: id.replace(/^\d+-/, ''), state: step.state, tookMs: step.endedAt - step.startedAt };
}
