/** Compiles plan steps into calls of the member program (`member/steps`). */
import type { MemberCall } from '../domain/plan/member-call.ts';
import type { Plan } from '../domain/plan/plan.ts';
import type { CompiledStep, PlanStep } from '../domain/plan/step.ts';
import { buildCall, extendCall, formatCall } from './call.ts';
import { getCodeHash } from './program.ts';
import { buildStepArguments } from './steps.ts';

const CHECK_TIMEOUT_S = 150;

/**
 * Builds the command lines that are stored with a run and covered by its digest. Each names the step, its arguments and
 * the hash of the code that runs it. Throws on step params that no planner should produce.
 */
export function compilePlan(plan: Pick<Plan, 'stages'>): readonly CompiledStep[] {
  return plan.stages
    .flatMap(({ steps }) => steps)
    .map((step) => {
      const call = extendCall(buildStepCall(step), { code: getCodeHash() });
      return { id: step.id, member: step.member, text: formatCall(call) };
    });
}

/** Builds the call that performs the step, with whatever code the member has. */
export function buildStepCall({ call, timeoutMs }: Pick<PlanStep, 'call' | 'timeoutMs'>): MemberCall {
  const timeout = Math.max(1, Math.ceil(timeoutMs / 1000));
  return buildCall(call.kind, { ...buildStepArguments(call), timeout });
}

/** Builds the call of the read-only postcondition check, which tells afterwards whether the step took effect. */
export function buildCheckCall({ call }: Pick<PlanStep, 'call'>): MemberCall {
  return buildCall(call.kind, { mode: 'check', ...buildStepArguments(call), timeout: CHECK_TIMEOUT_S });
}
