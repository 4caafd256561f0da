/** Observation → diagnosis → plan in one call, with the scenarios that several suites share. */
import { diagnose } from '../../src/domain/diagnosis/index.ts';
import { requireRunId } from '../../src/domain/common/ids.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { Plan, PlanResult } from '../../src/domain/plan/plan.ts';
import type { RefusalCode } from '../../src/domain/plan/refusal.ts';
import type { PlannerResult } from '../../src/domain/planner/answer.ts';
import { planRecovery, type PlanInput } from '../../src/domain/planner/index.ts';
import { STEP_TYPES } from '../../src/lxd/steps/index.ts';
import { formatPlannerResult } from '../../src/messages/planned.ts';
import { formatExcludedFollowUp, formatPlan, type PlanText } from '../../src/messages/plans/index.ts';
import { formatStageTitle } from '../../src/messages/plans/stages.ts';
import { aCluster } from './cluster.ts';
import { NOW, observationOf, three, UNREACHABLE } from './observation.ts';
import type { MemberSpec, ObservationSpec } from './observation-spec.ts';
import { RELEASES } from './releases.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';

export const RUN = requireRunId('rtest01');

export function inputOf(observation: ClusterObservation, options: Partial<PlanInput> = {}): PlanInput {
  return {
    observation,
    diagnosis: diagnose(observation, RELEASES),
    cluster: aCluster({ members: observation.configured.map(({ name }) => name) }),
    releases: RELEASES,
    strategy: null,
    instances: 'keep',
    confirmStop: null,
    run: RUN,
    ...options,
  };
}

/** A plan with every text that a person reads of it. */
export type ToldPlan = Omit<Plan, keyof PlanText> & PlanText;
export type Told = { readonly raw: PlannerResult } & (
  | Extract<PlanResult, { kind: 'refusal' }>
  | (Omit<Extract<PlanResult, { kind: 'plan' }>, 'plan'> & { plan: ToldPlan })
);

export function plan(observation: ClusterObservation, options: Partial<PlanInput> = {}): Told {
  const raw = planRecovery(inputOf(observation, options), STEP_TYPES);
  const planned = { ...formatPlannerResult(raw), raw };
  return planned.kind === 'plan'
    ? { ...planned, plan: told(planned.plan) }
    : { ...planned, refusal: { ...planned.refusal, next: richTextToString(planned.refusal.next) } };
}

function told(made: Plan): ToldPlan {
  const { givenUp } = made;
  return {
    ...made,
    ...formatPlan(made),
    ...(givenUp === undefined ? {} : { givenUp: { ...givenUp, followUp: formatExcludedFollowUp(givenUp) } }),
    stages: made.stages.map((stage) => ({ ...stage, title: formatStageTitle(made, stage) })),
  };
}

export function requirePlan<Made>(planned: { kind: 'plan'; plan: Made } | { kind: 'refusal' }): Made {
  if (planned.kind !== 'plan') throw new Error(`refused: ${JSON.stringify(planned)}`);
  return planned.plan;
}

export function codesOf(planned: PlanResult): readonly RefusalCode[] {
  return planned.kind === 'refusal' ? planned.refusal.reasons.map(({ code }) => code) : [];
}

type Changes = Readonly<Record<string, Omit<MemberSpec, 'name'>>>;

/** 5.21.3 → 5.21.2 on every member; all crash-loop, rows at 402. */
export function downgradedAll(each: Changes = {}, spec: Partial<ObservationSpec> = {}): ClusterObservation {
  const members = three({ build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' }, each);
  return observationOf({ members, rows: 402, ...spec });
}

/** Stopped everywhere, then downgraded: nothing runs. */
export function stoppedAll(each: Changes = {}, spec: Partial<ObservationSpec> = {}): ClusterObservation {
  const members = three({ build: '5.21.2', kept: ['5.21.3'], daemon: 'stopped' }, each);
  return observationOf({ members, rows: 402, ...spec });
}

/** m3 alone went lower; m1 and m2 serve the higher version. */
export function downgradedOne(each: Changes = {}): ClusterObservation {
  const members = three(
    { build: '5.21.3' },
    { ...each, m3: { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping', ...each['m3'] } },
  );
  return observationOf({ members, rows: 402 });
}

/** m1 serves the lower version; m2 and m3 went higher, waited, and were put back: their rows stayed. */
export function putBackWhileServing(each: Changes = {}): ClusterObservation {
  const looping: Omit<MemberSpec, 'name'> = { build: '5.21.2', daemon: 'crash-looping' };
  const members = three(
    { build: '5.21.2' },
    { ...each, m2: { ...looping, ...each['m2'] }, m3: { ...looping, ...each['m3'] } },
  );
  return observationOf({ members, rows: { m2: 402, m3: 402 } });
}

/** m3 went ahead to 402 and died an hour ago; m1 and m2 were restarted with 387, and their own rows say so. */
export function deadRow(each: Changes = {}, spec: Partial<ObservationSpec> = {}): ClusterObservation {
  const members = three(
    { build: '5.21.2', daemon: 'crash-looping' },
    { ...each, m3: { build: '5.21.3', reach: UNREACHABLE, ...each['m3'] } },
  );
  const silent = { heartbeatMs: NOW - 3_600_000 };
  return observationOf({ members, ...spec, row: { ...spec.row, m3: { ...silent, ...spec.row?.['m3'] } } });
}
