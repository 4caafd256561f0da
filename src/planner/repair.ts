/** Tells the repair of an outage from routine work, for `changeWindow.exemptRepairs`. */
import { canonicalJson } from '../domain/common/canonical-json.ts';
import type { Triage } from '../domain/diagnosis/types.ts';
import { isRecovery } from '../domain/enums/strategy-names.ts';
import { findLastCommand, findRequest, type RemediationStep } from '../domain/finding/remediation-step.ts';
import type { Plan } from '../domain/plan/plan.ts';
import { listUnaccepted } from '../domain/problems/acceptance.ts';

/** A plan is a repair if the cluster has an alert, and the plan does no more than one of the required steps. */
export function markRepair(plan: Plan, triage: Triage): Plan {
  const hasAlert = listUnaccepted(triage).some(({ isAlert }) => isAlert);
  const isAdvised = triage.remediation.some((step) => !step.isOptional && performsStep(plan, step));
  return hasAlert && (isAdvised || plan.undoes !== undefined) ? { ...plan, isRepair: true } : plan;
}

function performsStep({ strategy, operation }: Plan, step: RemediationStep): boolean {
  const request = findRequest(step);
  if (request === null) {
    const command = findLastCommand(step);
    return operation === undefined && command?.name === (isRecovery(strategy) ? 'recover' : strategy);
  }
  if (operation === undefined) return isRecovery(strategy) ? isRecovery(request.name) : request.name === strategy;
  // A request without names is for all members.
  const isWithin = operation.members.length > 0 && operation.members.every((name) => request.members.includes(name));
  const hasSameOptions = canonicalJson(request.options) === canonicalJson(operation.options);
  return request.name === operation.name && hasSameOptions && (request.members.length === 0 || isWithin);
}
