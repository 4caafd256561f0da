/**
 * Stage builders and timeouts that several strategies share. Stages run in sequence, and the steps within a stage run
 * in parallel. The scripts for the members are compiled elsewhere from these values.
 */
import type { PatchParams, StepParams } from '../../domain/plan/step-kinds.ts';
import { type MemberName, requireRunId, type RunId } from '../../domain/common/ids.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import type { StageGate } from '../../domain/plan/step.ts';

export interface StageDraft {
  readonly members: readonly ReachedMember[];
  readonly paramsFor: (member: ReachedMember) => StepParams;
  readonly after?: 'verify';
  readonly gate?: StageGate;
  readonly ifRebootDue?: readonly MemberName[];
}

/** Placeholder run ID for a dry-run plan. */
const DRY_RUN_ID = requireRunId('r000000');

/** Timeouts in seconds. A crash-looping daemon restarts every few seconds. */
const CONSUME_TIMEOUT_S = 60;
export const READY_TIMEOUT_S = 90;
export const READY_AFTER_START_TIMEOUT_S = 150;
/**
 * TTL of an SQL statement that is executed immediately, in seconds. It is shorter than the step's timeout, so the
 * statement has expired by the time its postcondition is checked.
 */
export const SQL_TTL_S = 30;

export function getPlanRunId({ input }: PlannerContext): RunId {
  return input.run ?? DRY_RUN_ID;
}

export function buildBackupStage(context: PlannerContext, run: RunId, consistent: boolean): StageDraft {
  return {
    members: context.reached,
    paramsFor: () => ({ kind: 'back-up', run, consistent }),
  };
}

export function buildLiveSqlStage(writer: ReachedMember, run: RunId, statements: readonly PatchParams[]): StageDraft {
  return {
    members: [writer],
    paramsFor: () => ({ kind: 'run-sql', run, statements }),
  };
}

export function buildWritePatchStage(members: readonly ReachedMember[], run: RunId, patch: PatchParams): StageDraft {
  return {
    members,
    paramsFor: () => ({ kind: 'write-patch', run, patch }),
  };
}

export function buildAwaitConsumedStage(members: readonly ReachedMember[], waitS = CONSUME_TIMEOUT_S): StageDraft {
  return {
    members,
    paramsFor: () => ({ kind: 'await-patch-consumed', waitS }),
  };
}

export function buildAwaitReadyStage(members: readonly ReachedMember[], waitS: number): StageDraft {
  return {
    members,
    paramsFor: () => ({ kind: 'await-ready', waitS }),
  };
}

export function buildRemovePatchStage(context: PlannerContext, run: RunId): StageDraft {
  return {
    members: context.reached,
    paramsFor: () => ({ kind: 'remove-patch', run }),
  };
}
