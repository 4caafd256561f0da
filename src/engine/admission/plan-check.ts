/** The part of the admission check that probes the cluster: does the plan, or what remains of it, still fit? */
import { canonicalJson } from '../../domain/common/canonical.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import { findMisfit } from '../../domain/planner/remaining-steps.ts';
import { mayBeOutdated, stillHolds } from '../../domain/planner/revalidate.ts';
import { hasSentChange } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import type { ChangedSays } from '../../domain/message-params/changed.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import { changedWords, stillCheckingWords } from '../../messages/changed.ts';
import type { RunContext } from '../run-context.ts';
import { lookAgain, planInputOf, type Seen } from '../reprobe.ts';

const PAUSE_MS = 2_000;
/** A member in a crash loop fails every few seconds, on a busy host every minute. For this long it may look like something else. */
const TRANSIENT_MS = 90_000;

export interface Difference {
  readonly what: RunSays;
  /** Equal for the same difference, whatever its details. */
  readonly topic: string;
  /** Another probe could give another answer. */
  readonly mayBeTransient: boolean;
}

export type PlanCheck =
  | { readonly kind: 'fits'; readonly seen: Seen }
  | { readonly kind: 'differs'; readonly what: RunSays }
  | { readonly kind: 'draining' };

/** Decides whether a difference counts: when two probes in a row agree on it, or, if it may be transient, when it outlasts the limit. */
export function createDifferenceFilter({ deps }: RunContext): (difference: Difference) => boolean {
  const until = deps.clock.monotonicMs() + TRANSIENT_MS;
  let previous: string | null = null;
  return ({ topic, mayBeTransient }) => {
    const counts = deps.clock.monotonicMs() >= until || (!mayBeTransient && topic === previous);
    previous = topic;
    return counts;
  };
}

export async function waitBetweenProbes({ deps, draining }: RunContext): Promise<void> {
  await deps.timers.sleep(PAUSE_MS, draining);
}

/** Probes until the plan fits or a difference counts. */
export async function checkPlan(
  context: RunContext,
  run: Run,
  lease: { readonly isLeaseLost: boolean },
): Promise<PlanCheck> {
  const counts = createDifferenceFilter(context);
  for (let probes = 1; !context.draining.aborted; probes += 1) {
    const seen = await lookAgain(context);
    const difference = findDifference(context, run, seen, lease);
    if (difference === null) return { kind: 'fits', seen };
    if (counts(difference)) return { kind: 'differs', what: difference.what };
    if (probes === 2) context.deps.tell(run.id, stillCheckingWords(run.id, TRANSIENT_MS / 1000));
    await waitBetweenProbes(context);
  }
  return { kind: 'draining' };
}

/** A run that has changed nothing is planned again and must come out the same. */
export function findDifference(
  context: RunContext,
  run: Run,
  seen: Seen,
  lease: { readonly isLeaseLost: boolean },
): Difference | null {
  if (hasSentChange(VERBS, run)) {
    const misfit = findMisfit(run, seen, lease);
    if (misfit === null) return null;
    const mayBeTransient =
      misfit.of === 'rows-unknown' ||
      misfit.of === 'unknown-build' ||
      (misfit.of === 'rows-changed' && mayBeOutdated(seen.diagnosis));
    return { what: { code: 'misfit', misfit }, topic: canonicalJson(misfit), mayBeTransient };
  }
  const holding = stillHolds(run.plan, planInputOf(context, run, seen), VERBS);
  if (holding.kind === 'holds') return null;
  return { what: changeOf(holding.what), topic: topicOf(holding.what), mayBeTransient: holding.mayBlur };
}

/** Other installations cannot see a lease on a member that did not take its marker. */
export function silentMember([member]: readonly MemberName[]): Difference | null {
  return member === undefined ? null : { what: { code: 'silent', member }, topic: member, mayBeTransient: true };
}

/** A refusal is stored as text, because the form of its values may change between versions. */
function changeOf(changed: ChangedSays): RunSays {
  return changed.of === 'refused' ? { code: 'text', text: changedWords(changed) } : { code: 'changed', changed };
}

function topicOf(changed: ChangedSays): string {
  if (changed.of !== 'refused' || changed.says.of !== 'finding') return canonicalJson(changed);
  const { kind, members } = changed.says.finding;
  return canonicalJson({ kind, members });
}
