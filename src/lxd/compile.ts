/** From a plan's abstract step to the text that a member's shell runs, and to the look that tells afterwards whether it happened. */
import type { PlanStep, StepCall } from '../domain/plan/step.ts';
import { buildText } from './shell/build.ts';
import type { Verb } from './steps/step-definition.ts';
import { VERBS } from './steps/index.ts';

const LOOK_S = 150;

/** Throws on values that no planner may give. */
export function compileStep({ call, timeoutMs }: Pick<PlanStep, 'call' | 'timeoutMs'>): string {
  const seconds = Math.max(1, Math.ceil(timeoutMs / 1000));
  return buildText({ kind: call.kind, seconds, ...verbFor(call).text(call) });
}

export function compileLook({ call }: Pick<PlanStep, 'call'>): string {
  return buildText({ kind: call.kind, seconds: LOOK_S, ...verbFor(call).look(call) });
}

function verbFor({ kind }: StepCall): Verb {
  return VERBS[kind];
}
