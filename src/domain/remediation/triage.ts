/** A diagnosis together with what to do about it. */
import type { Diagnosis } from '../diagnosis/types.ts';
import type { KnownProblem, ProblemId } from '../observation/known-problems.ts';
import type { RemediationStep } from './remediation-step.ts';

export interface Triage extends Diagnosis {
  /** The cluster's one ordered list of things to do. Empty if there is nothing to do. */
  readonly remediation: readonly RemediationStep[];
  /** The accepted problems, in sight or not. Only `applyAcceptances` sets it. */
  readonly accepted?: readonly (ProblemId & Pick<KnownProblem, 'accepted'>)[];
}
