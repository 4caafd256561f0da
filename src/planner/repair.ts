/** Tells the repair of an outage from routine work, for `changeWindow.exemptRepairs`. */
import { canonicalJson } from '../domain/common/canonical-json.ts';
import type { Triage } from '../domain/remediation/triage.ts';
import { isRecovery } from '../domain/common/strategy-names.ts';
import { findLastCommand, findRequest, type RemediationStep } from '../domain/remediation/remediation-step.ts';
import type { Plan } from '../domain/plan/plan.ts';
import { listUnaccepted } from '../domain/problems/acceptance.ts';

/**
 * A plan is a repair if the cluster has an alert, and the plan does no more than one of the required steps. `requestedTo`
 * is the `--to` of the request, because the plan of an upgrade always has a target.
 */
export function markRepair(plan: Plan, triage: Triage, requestedTo: string | null = plan.to ?? null): Plan {
  const hasAlert = listUnaccepted(triage).some(({ isAlert }) => isAlert);
  const isAdvised = triage.remediation.some(
    (step) => isUrgent(step, triage) && performsStep(plan, step) && hasAdvisedTarget(plan, step, requestedTo),
  );
  return hasAlert && (isAdvised || plan.undoes !== undefined) ? { ...plan, isRepair: true } : plan;
}

/** A last resort cannot be undone, so it can wait for the window as long as the cluster has a quorum. */
function isUrgent({ isOptional, lockstep }: RemediationStep, { findings }: Triage): boolean {
  if (isOptional) return false;
  return lockstep.role !== 'last-resort' || findings.some(({ kind }) => kind === 'quorum-lost');
}

/** A step that names no version advises the one that its command selects by itself. */
function hasAdvisedTarget({ upgrade }: Plan, step: RemediationStep, requestedTo: string | null): boolean {
  const advised = findLastCommand(step)?.options['to'] ?? null;
  return advised === requestedTo || advised === upgrade?.version;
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
