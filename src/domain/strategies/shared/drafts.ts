/**
 * What the stages of strategies are made of. Steps of a stage run side by side, stages one after the other. Owns the waits that several
 * strategies share; the texts that a member runs are made elsewhere from these values.
 */
import { requireRunId, type RunId } from '../../common/ids.ts';
import type { PatchParams, StepCall } from '../../plan/step.ts';
import type { PlannerView, ReachedMember } from './view.ts';

export interface StageDraft {
  readonly members: readonly ReachedMember[];
  readonly callFor: (member: ReachedMember) => StepCall;
  readonly after?: 'verify';
}

/** Stands in a plan that is only shown. */
const UNNAMED_RUN = requireRunId('r000000');

/** Waits in s. A crash loop turns every few seconds. */
const CONSUME_S = 60;
export const READY_S = 90;
export const READY_AFTER_START_S = 150;
/** Life of a statement that is sent at once: shorter than its step, so that nothing of it is left when somebody looks. */
export const SQL_LIFE_S = 30;

export function runOf({ input }: PlannerView): RunId {
  return input.run ?? UNNAMED_RUN;
}

export function backUp(view: PlannerView, run: RunId, consistent: boolean): StageDraft {
  return {
    members: view.reached,
    callFor: () => ({ kind: 'back-up', run, consistent }),
  };
}

export function liveSql(writer: ReachedMember, run: RunId, statements: readonly PatchParams[]): StageDraft {
  return {
    members: [writer],
    callFor: () => ({ kind: 'run-sql', run, statements }),
  };
}

export function writePatch(members: readonly ReachedMember[], run: RunId, patch: PatchParams): StageDraft {
  return {
    members,
    callFor: () => ({ kind: 'write-patch', run, patch }),
  };
}

export function awaitConsumed(members: readonly ReachedMember[], waitS = CONSUME_S): StageDraft {
  return {
    members,
    callFor: () => ({ kind: 'await-patch-consumed', waitS }),
  };
}

export function awaitReady(members: readonly ReachedMember[], waitS: number): StageDraft {
  return {
    members,
    callFor: () => ({ kind: 'await-ready', waitS }),
  };
}

export function removePatch(view: PlannerView, run: RunId): StageDraft {
  return {
    members: view.reached,
    callFor: () => ({ kind: 'remove-patch', run }),
  };
}
