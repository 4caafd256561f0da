/**
 * The traits of a step type that the domain needs for planning, interpreting runs and verification. The step types are
 * defined with their scripts in `src/lxd/steps` and are passed in, so the domain contains no shell code.
 */
import type { StepParams, StepKind } from './step-kinds.ts';
import type { DaemonPhase, MemberFacts } from '../observation/observation.ts';
import type { MemberState } from '../cluster/member-state.ts';
import type { PlanStep, StepEffect } from './step.ts';

export type StepParamsOf<K extends StepKind> = Extract<StepParams, { readonly kind: K }>;

export interface StepMemberInfo {
  readonly phase: DaemonPhase;
  readonly facts: Pick<MemberFacts, 'disk'>;
}

export interface StepTraits<Params extends StepParams = StepParams> {
  readonly effect: StepEffect;
  /** Returns the timeout for the whole step, in ms. */
  timeoutMs(params: Params, member: StepMemberInfo): number;
  /** The step leaves the member unchanged, even though its effect is not `read`. */
  readonly changesNothing?: true;
  /** The step replaces the running LXD process with a new one. */
  readonly startsDaemon?: true;
  /** The member state that a completed step proves, as reliably as a probe would. */
  readonly proves?: MemberState;
  /** The step only waits for a condition that the final verification checks again. */
  readonly isReverified?: true;
}

export type StepTraitsByKind = { readonly [K in StepKind]: StepTraits<StepParamsOf<K>> };

/**
 * Returns the step's type, or undefined for a type from a newer Lockstep version, whose runs must still be readable.
 */
export function findStepType<Registry extends Readonly<Record<StepKind, unknown>>>(
  stepTypes: Registry,
  { call }: Pick<PlanStep, 'call'>,
): Registry[StepKind] | undefined {
  return stepTypes[call.kind];
}

/** Whether the step modifies its member. */
export function changesMember(stepTypes: StepTraitsByKind, step: Pick<PlanStep, 'call' | 'effect'>): boolean {
  return step.effect !== 'read' && findStepType(stepTypes, step)?.changesNothing !== true;
}
