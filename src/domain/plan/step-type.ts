/**
 * What a plan, the reading of a run and the judgement of its end ask of a verb, which is the kind of a step. The verbs stand in
 * `src/lxd/steps`, each with the text that a member runs, and are handed in: the domain knows no shell.
 */
import type { DaemonPhase } from '../diagnosis/types.ts';
import type { MemberFacts } from '../observation/observation.ts';
import type { PlanStep, StepCall, StepEffect, StepKind } from './step.ts';
import type { MemberState } from '../timeline/timeline.ts';

export type CallOf<K extends StepKind> = Extract<StepCall, { readonly kind: K }>;

export interface OnMember {
  readonly phase: DaemonPhase;
  readonly facts: Pick<MemberFacts, 'disk'>;
}

export interface VerbFacts<Call extends StepCall = StepCall> {
  readonly effect: StepEffect;
  /** Upper bound for the whole step, in ms. */
  timeoutMs(call: Call, member: OnMember): number;
  /** Nothing on the member is other afterwards, though it is no `read`. */
  readonly changesNothing?: true;
  /** The LXD process of before is gone after it. */
  readonly startsDaemon?: true;
  /** What LXD on the member does once it is done, as sure as a look would say. */
  readonly proves?: MemberState;
  /** It only waits for what the verification asks for again. */
  readonly isAskedAgain?: true;
}

export type Verbs = { readonly [K in StepKind]: VerbFacts<CallOf<K>> };

/** Undefined for one of a later Lockstep, whose runs can be read all the same. */
export function verbOf<All extends Readonly<Record<StepKind, unknown>>>(
  verbs: All,
  { call }: Pick<PlanStep, 'call'>,
): All[StepKind] | undefined {
  return verbs[call.kind];
}

/** Whether the step leaves its member other than it was. */
export function changesMember(verbs: Verbs, step: Pick<PlanStep, 'call' | 'effect'>): boolean {
  return step.effect !== 'read' && verbOf(verbs, step)?.changesNothing !== true;
}
