/**
 * Selects the next step of a refusal. If the state of the cluster is the reason, it is the first step of the remediation
 * list that `status` shows. Only a problem with the request itself has a next step of its own.
 */
import type { RefusalCode } from '../../domain/enums/refusal-codes.ts';
import { findRequiredStep } from '../../domain/finding/remediation-step.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import type { Reason } from '../../procedures/shared/reasons.ts';
import type { RefusalRemediation } from '../planner-result.ts';
import { type RefusalDetails, draftGuardStep } from './guard-steps.ts';
import { diagnose } from '../triage.ts';

/** Refusals that a different request or target avoids. No finding reports them, so the list has no step for them. */
const ABOUT_THE_REQUEST: ReadonlySet<RefusalCode> = new Set([
  'confirm-stop',
  'not-staged',
  'base-missing',
  'snapd-too-old',
  'local-buckets',
  'zfs-unsupported',
]);

const ABOUT_THE_TARGET: ReadonlySet<Reason['says']['of']> = new Set([
  'build-already',
  'staged-differs',
  'target-schema-older',
  'target-local-schema-older',
  'target-track-unknown',
  'track-no-lts',
]);

export function selectRefusalRemediation(context: PlannerContext, details: RefusalDetails): RefusalRemediation {
  const isAboutRequest = details.reasons.every(
    ({ code, says }) => ABOUT_THE_REQUEST.has(code) || ABOUT_THE_TARGET.has(says.of),
  );
  if (isAboutRequest) return draftGuardStep(context, details).way;
  const { remediation: list } = diagnose(context.input.observation, context.input.releases);
  const first = findRequiredStep(list);
  // If the step is the recommended recovery, the guards' step is the same one and also names its strategy.
  const useGuards = first === null || (first.action === 'recover' && details.possible !== null);
  return { ...(useGuards ? draftGuardStep(context, details) : first).way, list };
}
