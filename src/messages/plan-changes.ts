/** Explains, in one sentence, why an approved plan no longer matches the cluster. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { PlanChangeParams, StepMismatchParams } from '../domain/timeline/run-details.ts';
import { formatFactChange } from './plans/facts.ts';
import { formatRefusalReason } from './refusals/index.ts';
import { formatStepTypeTitle } from '../procedures/shared/step-messages.ts';
import type { Packaging } from '../domain/observation/packaging.ts';

export function formatPlanChange(changed: PlanChangeParams, pkg: Packaging): string {
  switch (changed.of) {
    case 'other-fact':
      return formatFactChange(changed.was, changed.now, pkg);
    case 'fact':
      return `${changed.name} was ${changed.was} and is now ${changed.is}.`;
    case 'refused':
      return formatRefusalReason(changed.says, pkg);
    case 'added':
      return `A new plan would add this step: ${formatStepTypeTitle(changed.strategy, changed.call, pkg)} (${changed.member}).`;
    case 'gone':
      return `A new plan would omit this step: ${formatStepTypeTitle(changed.strategy, changed.call, pkg)} (${changed.member}).`;
    default:
      return assertNever(changed);
  }
}

/** Explains why the remaining steps of a partly executed plan cannot run. */
export function formatPlanMismatch(mismatch: StepMismatchParams, pkg: Packaging): string {
  switch (mismatch.of) {
    case 'fact':
      return `The cluster has changed since the plan was created. ${formatFactChange(mismatch.was, mismatch.now, pkg)}`;
    case 'unreachable':
      return `${mismatch.member} did not respond, so the remaining steps could not be checked.`;
    case 'unknown-build':
      return `The ${pkg.product} version on ${mismatch.member} could not be read, so the remaining steps could not be checked.`;
    case 'rows-unknown':
      return 'The cluster database could not be read, so it is unknown whether the patch is still needed.';
    case 'revision':
      return `${mismatch.member} has LXD revision ${mismatch.found}, but the plan expects ${mismatch.expected}.`;
    case 'extensions':
      return `${pkg.product} on ${mismatch.member} has ${mismatch.found} API extensions, but the patch is for ${mismatch.expected}.`;
    case 'serving':
      return `${pkg.product} on ${mismatch.member} is online, and the patch is only for a cluster that is down.`;
    case 'rows-changed':
      return 'The cluster database no longer has the API extension counts that the patch would correct.';
    case 'refused':
      return formatRefusalReason(mismatch.says, pkg);
    default:
      return assertNever(mismatch);
  }
}

export function formatStillChecking(run: string, limitS: number): string {
  return `Checking whether run ${run} can continue. The probes are inconclusive so far, so Lockstep repeats them for up to ${limitS} s.`;
}

export function formatPatchRetry(run: string, pkg: Packaging): string {
  return `Run ${run}: ${pkg.product} did not commit the patch, so it is being written again.`;
}
