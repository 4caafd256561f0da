/** A run of a plan, its states and records. The transitions are in `run-machine.ts`; the store keeps these values. */
import type { ClusterName, IncidentId, MemberName, RunId } from '../common/ids.ts';
import type { Plan } from '../plan/plan.ts';
import type { Strategy } from '../strategies/index.ts';
import type { RunSays } from '../message-params/run.ts';
import type { StepSays } from '../message-params/step.ts';

/** No run becomes `drafted` or `superseded`; both can stand in what an earlier version stored. */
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

/** A plan's step with the text that was compiled for it; what was approved is what is sent. */
export interface CompiledStep {
  readonly id: string;
  readonly member: MemberName;
  readonly text: string;
}

export interface StepRecord {
  readonly id: string;
  readonly member: MemberName;
  readonly state: StepState;
  /** How often it was sent. */
  readonly attempts: number;
  readonly startedAt: number | null;
  readonly endedAt: number | null;
  /** Exit code, when there was one. */
  readonly exitCode: number | null;
  /** What became of it. */
  readonly note: StepSays | null;
  /** Tail of output, at most 2 kB; hostile. */
  readonly output: string | null;
  /** Who said that it is done, as described; absent where Lockstep itself saw it. */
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
  readonly strategy: Strategy;
  readonly state: RunState;
  readonly plan: Plan;
  readonly compiled: readonly CompiledStep[];
  /** SHA-256 (hex) of the canonical form of plan and compiled texts. */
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
  /** Why it is paused, failed, stale or rejected, and the next act. */
  readonly explanation: readonly RunSays[] | null;
  /** Automatic resumes after a crash so far. */
  readonly resumes: number;
  /** Version of Lockstep's code that drafted it. */
  readonly codeVersion: string;
  readonly incident: IncidentId | null;
  readonly abortRequestedBy: string | null;
}

/** Of a run that has not ended: the cluster has no other one. */
export const OPEN_STATES: readonly RunState[] = ['drafted', 'awaiting-approval', 'approved', 'running', 'paused'];

export function isEnded(state: RunState): boolean {
  return !OPEN_STATES.includes(state);
}

/** Somebody is at work on the cluster, or has to decide about work that stands still. */
export function isAtWork(run: Standing): boolean {
  return !isEnded(run.state) && !isPending(run) && !isAppointed(run);
}

interface Standing {
  readonly state: RunState;
  readonly plan?: Pick<Plan, 'startsAt'>;
}

/** Approved for a later moment: nobody works on it yet. */
export function isAppointed({ state, plan }: Standing): boolean {
  return state === 'approved' && plan?.startsAt !== undefined;
}

/** Nobody, or not everybody who has to, approved it yet. */
export function isPending({ state }: Pick<Run, 'state'>): boolean {
  return state === 'drafted' || state === 'awaiting-approval';
}

/** Steps on which a person has to give a verdict: of a paused run those that did not succeed, or of which nobody knows. */
export function openSteps(run: Pick<Run, 'steps'>): readonly StepRecord[] {
  return run.steps.filter(({ state }) => state === 'failed' || state === 'unknown' || state === 'started');
}

export interface VerdictQuestion {
  readonly verdict: 'retry' | 'done';
  /** Null means every open one. */
  readonly step: string | null;
  readonly member: MemberName | null;
}

interface Judged extends Pick<Run, 'steps'> {
  readonly plan?: Pick<Plan, 'stages'>;
}

/**
 * Whether the paused run has what the verdict is about. A named step has to be open. `done` without an open step takes the end as
 * it is, so every step has to be done: what never began was not seen by anybody. But tidying up is done by whoever ends the run.
 */
export function takesVerdict(run: Judged, { verdict, step, member }: VerdictQuestion): boolean {
  const open = openSteps(run);
  if (step !== null) return open.some((one) => one.id === step && (member === null || one.member === member));
  const tidying = run.plan?.stages.flatMap(({ steps }) => steps).filter(({ call }) => call.kind === 'tidy-upgrade');
  const isSeen = ({ id, state }: StepRecord): boolean =>
    state === 'done' || tidying?.some((one) => one.id === id) === true;
  return verdict === 'retry' || open.length > 0 || run.steps.every(isSeen);
}

/** The next step for a paused run. `done` is offered only if there is something that a person could have seen to be done. */
export function nextVerdict(run: Run): RunSays<'decide'> {
  return { code: 'decide', run: run.id, canBeDone: takesVerdict(run, { verdict: 'done', step: null, member: null }) };
}
