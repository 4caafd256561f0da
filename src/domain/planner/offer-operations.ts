/** Offers Lockstep's own operation for a step, if it would be planned now. The shell commands stay as the alternative. */
import { findRequiredStep, type RemediationStep } from '../finding/remediation-step.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import type { OperationRequest } from '../message-params/operations.ts';
import { getOperationRules } from '../operations/index.ts';
import type { PlannerContext } from '../strategies/shared/planner-context.ts';
import { findFirstStepOperation } from './first-step.ts';

export function offerOperations(
  context: PlannerContext,
  steps: readonly RemediationStep[],
): readonly RemediationStep[] {
  const cluster = context.input.cluster.name;
  return steps.map((step) => {
    if (!step.isReady || step.lockstep !== null) return step;
    // `recover` plans the operation for the first step by itself.
    const viaRecover = step === findRequiredStep(steps) ? findFirstStepOperation(steps) : null;
    const request = viaRecover ?? findOperation(step);
    if (request === null || !isPlannable(context, request)) return step;
    const command = { ...buildNextCommand(request.name, cluster), members: request.members };
    return { ...step, lockstep: viaRecover === null ? command : buildNextCommand('recover', cluster) };
  });
}

function findOperation(step: RemediationStep): OperationRequest | null {
  if (step.action === 'hold-refreshes') return { name: 'hold', members: [], options: {} };
  return findFirstStepOperation([{ ...step, isOptional: false }]);
}

/** A status probe does not read what the stop gate needs, so an unknown answer from that gate is left to the request. */
function isPlannable(context: PlannerContext, request: OperationRequest): boolean {
  return getOperationRules(request)
    .findBlockers(context, request)
    .every(({ says }) => says.of === 'stop-blocked' && says.blocker.kind === 'unknown');
}
