/**
 * Compiles a plan step into two shell scripts: the script that performs the step on a member, and the read-only
 * postcondition check that tells afterwards whether the step took effect.
 */
import type { StepParams } from '../domain/enums/step-kinds.ts';
import type { PlanStep } from '../domain/plan/step.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { buildCall } from './call.ts';
import { buildMemberScript } from './shell/build.ts';
import { STEP_TYPES } from './steps/index.ts';
import type { StepType } from './steps/step-definition.ts';

const CHECK_TIMEOUT_S = 150;

/** Builds the script that performs the step. Throws on step params that no planner should produce. */
export function compileStep({ call, timeoutMs }: Pick<PlanStep, 'call' | 'timeoutMs'>): string {
  const seconds = Math.max(1, Math.ceil(timeoutMs / 1000));
  return buildMemberScript({ kind: call.kind, seconds, ...stepTypeFor(call).buildScript(call) });
}

export function compileStepCheck({ call }: Pick<PlanStep, 'call'>): string {
  return buildMemberScript({ kind: call.kind, seconds: CHECK_TIMEOUT_S, ...stepTypeFor(call).buildCheck(call) });
}

/** Builds the call that performs the step. Throws on step params that no planner should produce. */
export function buildStepCall({ call, timeoutMs }: Pick<PlanStep, 'call' | 'timeoutMs'>): MemberCall {
  const timeout = Math.max(1, Math.ceil(timeoutMs / 1000));
  return buildCall(call.kind, { ...stepTypeFor(call).buildArguments?.(call), timeout });
}

/** Builds the call of the read-only postcondition check, which tells afterwards whether the step took effect. */
export function buildCheckCall({ call }: Pick<PlanStep, 'call'>): MemberCall {
  return buildCall(call.kind, { mode: 'check', ...stepTypeFor(call).buildArguments?.(call), timeout: CHECK_TIMEOUT_S });
}

function stepTypeFor({ kind }: StepParams): StepType {
  return STEP_TYPES[kind];
}
