/**
 * Checks that an approved plan is still valid: its facts are unchanged, and replanning produces the same steps without
 * a refusal. Otherwise one difference is reported. Step timeouts are ignored in the comparison.
 */
import { canonicalJson } from '../domain/common/canonical-json.ts';
import type { Diagnosis } from '../domain/diagnosis/types.ts';
import type { PlanChangeParams } from '../domain/timeline/run-details.ts';
import { getStoredFacts, listChangedPlanFacts } from '../domain/plan/plan-facts.ts';
import type { Plan } from '../domain/plan/plan.ts';
import type { PlanStep } from '../domain/plan/step.ts';
import { type PlannerResult, listRefusalCodes } from './planner-result.ts';
import { planRecovery, type PlanInput } from './index.ts';
import { planOperation } from './plan-operation.ts';
import { isRefusalInconclusive } from './inconclusive.ts';
import { listLiving } from '../domain/cluster/history.ts';
import { buildPlannerContext, inPhase } from '../procedures/shared/planner-context.ts';
import { formMajority } from '../domain/cluster/raft.ts';
import { isOnline } from '../domain/cluster/liveness.ts';

export type RevalidationResult =
  | { readonly kind: 'holds' }
  | {
      readonly kind: 'changed';
      readonly what: PlanChangeParams;
      /**
       * Another probe could give a different result, because this one was incomplete, a leader is about to be elected, or
       * a crash-looping member changes state from one probe to the next.
       */
      readonly mayBeTransient: boolean;
    };

const FROM_DATABASE: ReadonlySet<string> = new Set(['row', 'rows', 'database-schema', 'healing']);

/**
 * Whether the rows read from the nodes table may be stale. On-disk database dumps from crash-looping members alternate
 * between the current state and their last Raft snapshot.
 */
export function mayRowsBeStale(diagnosis: Diagnosis): boolean {
  return diagnosis.rows?.source === 'disk' && hasUnstableMember(diagnosis);
}

/** `input` must combine the plan's original request with a fresh probe. */
export function revalidatePlan(approved: Plan, input: PlanInput): RevalidationResult {
  const { diagnosis } = input;
  const [changed] = listChangedPlanFacts(approved, getStoredFacts(approved), input);
  if (changed !== undefined) {
    const mayBeTransient = FROM_DATABASE.has(changed.was.of) && (mayRowsBeStale(diagnosis) || isElectionDue(input));
    return { kind: 'changed', what: { of: 'other-fact', ...changed }, mayBeTransient };
  }
  const replanned =
    approved.operation === undefined
      ? planRecovery({ ...input, approved })
      : planOperation({ ...input, approved }, approved.operation);
  const what = findPlanDifference(approved, replanned);
  if (what === null) return { kind: 'holds' };
  const isInconclusive = replanned.kind === 'refusal' && isRefusalInconclusive(listRefusalCodes(replanned), input);
  return {
    kind: 'changed',
    what,
    mayBeTransient: isInconclusive || hasUnstableMember(diagnosis) || isElectionDue(input),
  };
}

/** Whether a new request would be refused. `recover` and `upgrade` may choose another plan, if they reach every member. */
export function isRepeatRefused({ operation, startsAt }: Plan, input: PlanInput): boolean {
  if (operation === undefined) return input.diagnosis.findings.some(({ kind }) => kind === 'member-unreachable');
  const request = { ...input, confirmStop: 'at-approval', isScheduled: startsAt !== undefined } as const;
  return planOperation(request, operation).kind === 'refusal';
}

/** Whether a ready daemon gets no answer from the database, although a majority of the voters is running. */
function isElectionDue(input: PlanInput): boolean {
  const ready = listLiving(inPhase(buildPlannerContext(input), 'serving'));
  return !ready.every(isOnline) && formMajority(ready);
}

function findPlanDifference(approved: Plan, result: PlannerResult): PlanChangeParams | null {
  if (result.kind === 'refusal') {
    const [first] = result.reasons;
    if (first === undefined) throw new Error('planner refusal has no reason');
    return { of: 'refused', says: first.says };
  }
  const before = stepsByKey(approved);
  const now = stepsByKey(result.plan);
  const added = [...now].find(([key]) => !before.has(key))?.[1];
  if (added !== undefined) return buildStepDifference('added', result.plan, added);
  const removed = [...before].find(([key]) => !now.has(key))?.[1];
  return removed === undefined ? null : buildStepDifference('gone', approved, removed);
}

function buildStepDifference(of: 'added' | 'gone', { strategy }: Plan, { call, member }: PlanStep): PlanChangeParams {
  return { of, strategy, call, member };
}

/** Indexes the steps by stage, member and parameters. */
function stepsByKey({ stages }: Plan): ReadonlyMap<string, PlanStep> {
  const steps = stages.flatMap((stage) => stage.steps);
  return new Map(steps.map((step) => [`${step.id}@${step.member} ${canonicalJson(withoutTimeouts(step))}`, step]));
}

function withoutTimeouts({ call }: PlanStep): object {
  return { ...call, waitS: undefined };
}

/** Whether any member is neither online nor stopped. */
function hasUnstableMember({ members }: Diagnosis): boolean {
  return members.some(({ phase }) => phase !== 'serving' && phase !== 'stopped');
}
