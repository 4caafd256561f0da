/**
 * A run is the execution of a plan. This module defines its states and stored records. `run-machine.ts` defines the
 * transitions.
 */
import { isHostMaintenance, type RunType } from '../common/operation-names.ts';
import type { ClusterName, IncidentId, MemberName, RunId } from '../common/ids.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import type { StepNote } from '../timeline/run-details.ts';
import type { Plan } from '../plan/plan.ts';
import type { CompiledStep } from '../plan/step.ts';

/** `drafted` and `superseded` are legacy states that occur only in runs stored by older Lockstep versions. */
export const RUN_STATES = [
  'drafted',
  'awaiting-approval',
  'approved',
  'running',
  'paused',
  'succeeded',
  'accepted',
  'failed',
  'rolled-back',
  'aborted',
  'rejected',
  'expired',
  'superseded',
  'stale',
] as const;
export type RunState = (typeof RUN_STATES)[number];

export const STEP_STATES = ['pending', 'started', 'done', 'failed', 'unknown'] as const;
export type StepState = (typeof STEP_STATES)[number];

export interface StepRecord {
  readonly id: string;
  readonly member: MemberName;
  readonly state: StepState;
  /** How many times the step was sent. */
  readonly attempts: number;
  readonly startedAt: number | null;
  readonly endedAt: number | null;
  /** The exit code, or null if the script did not report one. */
  readonly exitCode: number | null;
  /** The step's result as structured message params. */
  readonly note: StepNote | null;
  /** The last 2 kB of the step's output. Untrusted input. */
  readonly output: string | null;
  /** Display name of the user who marked the step as done. Absent if Lockstep observed the result itself. */
  readonly takenBy?: string;
}

export interface ApprovalRecord {
  readonly by: string;
  readonly describedAs: string;
  readonly at: number;
  readonly decision: 'approve' | 'reject';
  readonly reason: string | null;
}

export interface Run {
  readonly id: RunId;
  readonly cluster: ClusterName;
  readonly strategy: RunType;
  readonly state: RunState;
  readonly plan: Plan;
  readonly compiled: readonly CompiledStep[];
  /** SHA-256 (hex) of the canonical JSON of the plan and its compiled steps. */
  readonly digest: string;
  readonly requestedBy: string;
  readonly requesterDescribedAs: string;
  readonly reason: string | null;
  readonly createdAt: number;
  readonly expiresAt: number;
  readonly startedAt: number | null;
  readonly endedAt: number | null;
  readonly approvals: readonly ApprovalRecord[];
  readonly steps: readonly StepRecord[];
  /** Why the run is paused, failed, stale or rejected, and what to do next. */
  readonly explanation: readonly RunEvent[] | null;
  /** Number of times the run was resumed automatically after a crash. */
  readonly resumes: number;
  /** The Lockstep version that created the run. */
  readonly codeVersion: string;
  readonly incident: IncidentId | null;
  readonly abortRequestedBy: string | null;
}

/** What a list needs to select a run, without its plan and steps. */
export type RunSummary = Pick<
  Run,
  'id' | 'cluster' | 'strategy' | 'state' | 'incident' | 'createdAt' | 'expiresAt' | 'endedAt'
>;

/** States of a run that has not ended. A cluster has at most one such run, besides a scheduled one. */
export const OPEN_STATES: readonly RunState[] = ['drafted', 'awaiting-approval', 'approved', 'running', 'paused'];

export function isEnded(state: RunState): boolean {
  return !OPEN_STATES.includes(state);
}

/** Whether the run is executing, about to start, or paused for an operator decision. */
export function isRunInProgress(run: RunStateFields): boolean {
  return !isEnded(run.state) && !isPending(run) && !isScheduled(run);
}

/** Returns when a step of the run last began or ended, or else when the run started. */
export function getLastStepTime({ startedAt, steps }: Pick<Run, 'startedAt' | 'steps'>): number {
  return steps.reduce((last, step) => Math.max(last, step.startedAt ?? 0, step.endedAt ?? 0), startedAt ?? 0);
}

interface RunStateFields {
  readonly state: RunState;
  readonly plan?: Pick<Plan, 'startsAt'>;
}

/** Whether the run is approved and waiting for its scheduled start time. */
export function isScheduled({ state, plan }: RunStateFields): boolean {
  return state === 'approved' && plan?.startsAt !== undefined;
}

/** Whether the run has a start time and has not started, with or without its approval. It keeps no other work waiting. */
export function isDeferred(run: RunStateFields): boolean {
  return isScheduled(run) || (isPending(run) && run.plan?.startsAt !== undefined);
}

/** Returns the forecast that the scheduled run would not start, if that is the last one. */
export function findStartBlock({ explanation }: Pick<Run, 'explanation'>): RunEvent<'start-blocked'> | undefined {
  return explanation?.find((event) => event.code === 'start-blocked');
}

/** Whether the run went stale because of a change after which the same request is refused. */
export function isReplanRefused({ state, explanation }: Pick<Run, 'state' | 'explanation'>): boolean {
  const next = explanation?.at(-1)?.code;
  return state === 'stale' && (next === 'look' || next === 'go-first');
}

export interface RunRequest {
  /** Absent for a recovery whose strategy is not selected yet. */
  readonly type?: RunType | undefined;
  readonly isScheduled: boolean;
  /** See `Plan.follows`. */
  readonly follows?: RunId | undefined;
  readonly at: number;
}

/**
 * Returns which of a cluster's open runs keeps a new one from being requested. A scheduled run lets immediate work go
 * first until its start time, except for a second upgrade, which would replace its staged files. Only a reboot or a host
 * update can be scheduled beside an upgrade, if that follows it.
 */
export function findBlockingRun(open: readonly Run[], request: RunRequest): Run | null {
  const yields = (run: Run): boolean =>
    !request.isScheduled &&
    request.at < (run.plan.startsAt ?? 0) &&
    !(run.strategy === 'upgrade' && request.type === 'upgrade');
  return open.find((run) => !isDeferred(run)) ?? open.find((run) => !yields(run) && run.id !== request.follows) ?? null;
}

/** Returns the scheduled upgrade that a run of this type and start time would follow. */
export function findPrecedingUpgrade(
  open: readonly Run[],
  type: RunType | undefined,
  startsAt: number,
): Run | undefined {
  if (!isHostMaintenance(type)) return undefined;
  return open.find((run) => isDeferred(run) && run.strategy === 'upgrade' && (run.plan.startsAt ?? 0) <= startsAt);
}

/** Whether the run still needs one or more approvals. */
export function isPending({ state }: Pick<Run, 'state'>): boolean {
  return state === 'drafted' || state === 'awaiting-approval';
}

/** Lists the steps that failed or have no known outcome. In a paused run, these need an operator decision. */
export function listOpenSteps(run: Pick<Run, 'steps'>): readonly StepRecord[] {
  return run.steps.filter(({ state }) => state === 'failed' || state === 'unknown' || state === 'started');
}

export interface OperatorDecision {
  readonly verdict: 'retry' | 'done';
  /** The step ID, or null for every step that failed or has no known outcome. */
  readonly step: string | null;
  readonly member: MemberName | null;
}

interface DecidableRun extends Pick<Run, 'steps'> {
  readonly plan?: Pick<Plan, 'stages'>;
}

/**
 * Whether the operator decision applies to the paused run. A named step must be open (failed, or with no known
 * outcome). `done` without an open step accepts the cluster's current state, which requires every step to be done,
 * because a step that never started cannot have been observed. The exception is `tidy-upgrade`, which runs anyway when
 * the run ends.
 */
export function acceptsDecision(run: DecidableRun, { verdict, step, member }: OperatorDecision): boolean {
  const open = listOpenSteps(run);
  if (step !== null) return open.some((one) => one.id === step && (member === null || one.member === member));
  const cleanupSteps = run.plan?.stages
    .flatMap(({ steps }) => steps)
    .filter(({ call }) => call.kind === 'tidy-upgrade');
  const isDoneOrCleanup = ({ id, state }: StepRecord): boolean =>
    state === 'done' || cleanupSteps?.some((one) => one.id === id) === true;
  return verdict === 'retry' || open.length > 0 || run.steps.every(isDoneOrCleanup);
}

/**
 * Builds the next-step prompt for a paused run. It offers `done` only if there is something that an operator could
 * confirm.
 */
export function buildDecisionPrompt(run: Run): RunEvent<'decide'> {
  return {
    code: 'decide',
    run: run.id,
    canBeDone: acceptsDecision(run, { verdict: 'done', step: null, member: null }),
  };
}

/** Builds the advice to plan the run again. */
export function buildReplanAdvice({ cluster, strategy, plan }: Run): RunEvent<'draft-again'> {
  const advice = {
    code: 'draft-again',
    cluster,
    strategy,
    ...(plan.startsAt !== undefined && { isScheduled: true as const }),
  } as const;
  if (plan.operation === undefined) return advice;
  const { name, members, options } = plan.operation;
  return { ...advice, request: { name, members, options } };
}
