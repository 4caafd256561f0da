/**
 * The interface that every operation implements. An operation is routine work that a user requests by name, such as a
 * restart. It is approved, executed and recorded like a recovery, but has its own request and verification.
 */
import type { MemberName } from '../common/ids.ts';
import type { Operation } from '../enums/operation-names.ts';
import type { FindingRemediation } from '../finding/finding.ts';
import type { OperationRequest, PlannedOperation } from '../message-params/operations.ts';
import type { PlanWarningParams } from '../message-params/plan.ts';
import type { StageGate } from '../plan/step.ts';
import type { Run } from '../run/run.ts';
import type { PlannerContext, ReachedMember } from '../strategies/shared/planner-context.ts';
import type { Reason } from '../strategies/shared/reasons.ts';
import type { StageDraft } from '../strategies/shared/stage-drafts.ts';
import type { PlannedTargets } from '../strategies/shared/targets.ts';
import type { UnmetCondition, VerificationInput } from '../verification/index.ts';

type PlanPart<N extends Operation, Part> = (context: PlannerContext, request: OperationRequest<N>) => Part;

export interface OperationRules<N extends Operation> {
  /** Whether `context.input.maintenance` must be read with each probe, except during verification. */
  readonly needsMaintenanceFacts?: (request: OperationRequest<N>) => boolean;
  /** The same for `context.input.raftLogs`, which a status probe does not have. */
  readonly needsRaftLogs?: true;
  /**
   * Returns the reasons why the operation cannot run now, or an empty list if it can. The functions that build the plan
   * require an empty list.
   */
  readonly findBlockers: PlanPart<N, readonly Reason[]>;
  /** Returns the next step after a refusal, or null to derive it from the first reason. */
  readonly suggest?: (
    context: PlannerContext,
    request: OperationRequest<N>,
    reasons: readonly Reason[],
  ) => FindingRemediation | null;
  /**
   * The run starts only if planning again gives the same steps. Anything that depends on a volatile fact, such as the
   * leader, must therefore be taken from `context.input.approved` if that is set.
   */
  readonly stages: PlanPart<N, readonly StageDraft[]>;
  readonly details: PlanPart<N, PlannedOperation<N>['details']>;
  /** Returns the members that must be ready at the end, with their versions. By default there are none. */
  readonly targets?: PlanPart<N, PlannedTargets>;
  /** Returns the members whose daemon becomes ready during the run, and then starts its autostart instances. */
  readonly startedMembers?: PlanPart<N, readonly ReachedMember[]>;
  /** Returns the unreachable members that the run does without. */
  readonly skippedMembers?: PlanPart<N, readonly MemberName[]>;
  /**
   * Returns the number of instances that the plan stops, which the approver must type. When the run starts,
   * `context.input.confirmStop` is the approved number.
   */
  readonly instancesStopped?: PlanPart<N, number>;
  readonly warnings?: PlanPart<N, readonly PlanWarningParams[]>;
  /**
   * Returns why the gate of a stage is closed, or an empty list. `stepMember` is the member whose step is about to be
   * sent. Required if a stage has a gate.
   */
  readonly checkGate?: (
    context: PlannerContext,
    gate: StageGate,
    operation: PlannedOperation<N>,
    stepMember: MemberName,
  ) => readonly Reason[];
  /**
   * Returns why the remaining steps of a partly executed run are no longer valid, or null. The run then needs a new
   * plan, so a condition that may pass belongs in a gate.
   */
  readonly findMismatch?: (context: PlannerContext, run: Run, operation: PlannedOperation<N>) => Reason | null;
  /** Returns the conditions of the final state that are not met. */
  readonly verify: (input: VerificationInput, operation: PlannedOperation<N>) => readonly UnmetCondition[];
}
