/** Finds the operation that `recover` plans when the first thing to do is not a version recovery. */
import type { RemediationAction } from '../../domain/remediation/remediation-actions.ts';
import { findRequiredStep, type RemediationStep } from '../../domain/remediation/remediation-step.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';

const RESTART_ACTIONS: ReadonlySet<RemediationAction> = new Set([
  'start-daemon',
  'reload-daemon',
  'restart-daemon',
  'resume-daemon',
]);

/** Returns null if no operation performs the first step of the remediation list. */
export function findFirstStepOperation(remediation: readonly RemediationStep[]): OperationRequest | null {
  const first = findRequiredStep(remediation);
  if (first?.action === 'restore-member' && first.members.length > 0) {
    return { name: 'restore', members: first.members.slice(0, 1), options: {} };
  }
  if (first === null || first.members.length === 0 || !RESTART_ACTIONS.has(first.action)) return null;
  // One run covers all daemons that can be restarted now, because the quorum may need more than one of them.
  const steps = remediation.filter(
    ({ action, isReady, isOptional }) => RESTART_ACTIONS.has(action) && isReady && !isOptional,
  );
  return { name: 'restart', members: [...new Set(steps.flatMap(({ members }) => members))], options: {} };
}
