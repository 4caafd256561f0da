/** One step of a cluster's remediation list. `src/planner/remediation` builds and orders the list. */
import type { MemberName } from '../common/ids.ts';
import type { Need } from '../enums/remediation-actions.ts';
import type { NextCommand, RemediationStepParams } from '../message-params/actions.ts';
import { getFindingTraits, type FindingKind } from './finding-kinds.ts';
import type { FindingRemediation } from './finding.ts';

export interface NeedResult {
  readonly need: Need;
  /** The members on which the need does not hold. Empty if it is met, or if it concerns the whole cluster. */
  readonly members: readonly MemberName[];
  readonly isMet: boolean;
}

export interface RemediationStep extends RemediationStepParams {
  /** The kinds of the findings that this step resolves. Empty if it only establishes what a later step needs. */
  readonly findings: readonly FindingKind[];
  readonly needs: readonly NeedResult[];
  /** Every need is met in this snapshot. Always true for the first step. */
  readonly isReady: boolean;
  /** The step follows an advisory, and the cluster works without it. */
  readonly isOptional: boolean;
  /** `commands` alone do not complete the step: a person has to decide or repair something. */
  readonly isManual: boolean;
  /** The Lockstep command that performs the step. `commands` are then the manual alternative. */
  readonly lockstep: NextCommand | null;
  /** The full instructions, which end with the command to run next. */
  readonly way: FindingRemediation;
}

/** Returns the step to do now, or null if the list is empty or has only optional steps. */
export function findRequiredStep([first]: readonly RemediationStep[]): RemediationStep | null {
  return first === undefined || first.isOptional ? null : first;
}

export function unblocksRuns({ findings }: RemediationStep): boolean {
  return findings.some((kind) => getFindingTraits(kind).blocksRuns === true);
}
