/** Converts probe results and step results to metric samples. */
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { Run } from '../../domain/run/run.ts';
import type { ProbeMetrics, StepMetrics } from '../../ports/metrics.ts';
import type { StepChange } from '../../ports/store.ts';
import { computeMemberStates } from './member-states.ts';

export function toProbeSample(observation: ClusterObservation, diagnosis: Diagnosis): ProbeMetrics {
  const { states } = computeMemberStates(observation, diagnosis);
  const members = diagnosis.members.map(({ member }) => ({ member, state: states[member] ?? 'unknown' }));
  const findings = diagnosis.findings.filter(({ kind }) => kind !== 'in-step');
  return {
    cluster: observation.cluster,
    startedAt: observation.startedAt,
    endedAt: observation.endedAt,
    isComplete: diagnosis.members.every(({ reachable }) => reachable),
    isHealthy:
      members.every(({ state }) => state === 'serving') &&
      !findings.some(({ kind }) => getFindingTraits(kind).unhealthy),
    members,
    findings: findings.map(({ kind, severity }) => ({ kind, severity })),
  };
}

/** Returns null for a step without a measured duration, because it was marked as done manually or never started. */
export function toStepSample(run: Run, { step: id, member, takenBy }: StepChange): StepMetrics | null {
  const step = run.steps.find((each) => each.id === id && each.member === member);
  if (takenBy !== undefined || step === undefined || step.startedAt === null || step.endedAt === null) return null;
  // A step ID consists of the stage number and the step kind.
  return { kind: id.replace(/^\d+-/, ''), state: step.state, tookMs: step.endedAt - step.startedAt };
}
