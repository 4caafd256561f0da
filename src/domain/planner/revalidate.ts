/**
 * Whether an approved plan is still the one for the cluster: planned anew, it has the same steps, for the same reason, and nothing
 * speaks against it. Owns that comparison, and names one thing that changed. How long a step may take is no part of it.
 */
import { canonicalJson } from '../common/canonical.ts';
import type { Diagnosis } from '../diagnosis/types.ts';
import type { Plan } from '../plan/plan.ts';
import type { PlanStep } from '../plan/step.ts';
import { changedFacts, factsOf, planFacts } from '../plan/plan-facts.ts';
import type { ChangedSays } from '../message-params/changed.ts';
import type { Verbs } from '../plan/step-type.ts';
import type { Answer } from './answer.ts';
import { planRecovery, type PlanInput } from './index.ts';

export type Holding =
  | { readonly kind: 'holds' }
  | {
      readonly kind: 'changed';
      readonly what: ChangedSays;
      /** Another look could say otherwise: a member that fails and starts again looks like this at one moment and like that at the next. */
      readonly mayBlur: boolean;
    };

const FROM_DATABASE: ReadonlySet<string> = new Set(['row', 'rows', 'database-schema', 'healing']);

/** The dumps of crash-looping members alternate between the present state and their last raft snapshot. */
export function mayBeOutdated(diagnosis: Diagnosis): boolean {
  return diagnosis.rows?.source === 'disk' && isRestless(diagnosis);
}

/** `input` is the question that the plan once answered, put to what is seen now. */
export function stillHolds(approved: Plan, input: PlanInput, verbs: Verbs): Holding {
  const { observation, diagnosis } = input;
  const [changed] = changedFacts(factsOf(approved), planFacts(observation, diagnosis));
  if (changed !== undefined) {
    const mayBlur = FROM_DATABASE.has(changed.was.of) && mayBeOutdated(diagnosis);
    return { kind: 'changed', what: { of: 'other-fact', ...changed }, mayBlur };
  }
  const what = differenceTo(approved, planRecovery({ ...input, approved }, verbs));
  return what === null ? { kind: 'holds' } : { kind: 'changed', what, mayBlur: isRestless(diagnosis) };
}

function differenceTo(approved: Plan, answer: Answer): ChangedSays | null {
  if (answer.kind === 'refusal') {
    const [first] = answer.reasons;
    if (first === undefined) throw new Error('a refusal without a reason');
    return { of: 'refused', says: first.says };
  }
  const before = stepsByKey(approved);
  const now = stepsByKey(answer.plan);
  const added = [...now].find(([key]) => !before.has(key))?.[1];
  if (added !== undefined) return differing('added', answer.plan, added);
  const gone = [...before].find(([key]) => !now.has(key))?.[1];
  return gone === undefined ? null : differing('gone', approved, gone);
}

function differing(of: 'added' | 'gone', { strategy }: Plan, { call, member }: PlanStep): ChangedSays {
  return { of, strategy, call, member };
}

/** What each step does, where and in which stage → the step. */
function stepsByKey({ stages }: Plan): ReadonlyMap<string, PlanStep> {
  const steps = stages.flatMap((stage) => stage.steps);
  return new Map(steps.map((step) => [`${step.id}@${step.member} ${canonicalJson(withoutTimes(step))}`, step]));
}

function withoutTimes({ call }: PlanStep): object {
  return { ...call, waitS: undefined };
}

/** Somebody neither serves nor rests. */
function isRestless({ members }: Diagnosis): boolean {
  return members.some(({ phase }) => phase !== 'serving' && phase !== 'stopped');
}
