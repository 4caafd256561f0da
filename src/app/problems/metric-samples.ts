/** Converts probe results and step results to metric samples. */
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { Run } from '../../domain/run/run.ts';
import { getStepKind } from '../../domain/run/steps.ts';
import type { ProbeMetrics, StepMetrics } from '../../ports/metrics.ts';
import type { StepChange } from '../../ports/store.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import type { OpenProblem, ProblemRecord } from '../../domain/problems/record.ts';
import type { MemberStateSnapshot } from './member-states.ts';
import { listHostUpdates } from '../../domain/diagnosis/host-updates.ts';

export function toProbeSample(
  observation: ClusterObservation,
  record: ProblemRecord,
  { states }: MemberStateSnapshot,
): ProbeMetrics {
  return {
    cluster: observation.cluster,
    startedAt: observation.startedAt,
    endedAt: observation.endedAt,
    isComplete: observation.members.every(({ facts }) => facts !== null),
    isHealthy: record.periods.at(-1)?.health === 'healthy',
    members: observation.members.map(({ member }) => ({ member, state: states[member] ?? 'unknown' })),
    findings: toFindingSamples(record.problems),
    hosts: listHostUpdates(observation),
  };
}

/** Returns one sample for the problems of each finding, with the severity of the first. An accepted warning is informational. */
export function toFindingSamples(problems: readonly OpenProblem[]): ProbeMetrics['findings'] {
  const rated = problems.map((one): OpenProblem => (one.accepted ? { ...one, severity: 'info' } : one));
  return groupBy(rated, ({ kind, title, accepted }) => `${kind} ${title} ${accepted !== undefined}`).flatMap(
    ([first]) => (first === undefined || first.kind === 'outage' ? [] : { kind: first.kind, severity: first.severity }),
  );
}

/** Returns null for a step without a measured duration, because it was marked as done manually or never started. */
export function toStepSample(run: Run, { step: id, member, takenBy }: StepChange): StepMetrics | null {
  const step = run.steps.find((each) => each.id === id && each.member === member);
  if (takenBy !== undefined || step === undefined || step.startedAt === null || step.endedAt === null) return null;
  return { kind: getStepKind(step), state: step.state, tookMs: step.endedAt - step.startedAt };
}
