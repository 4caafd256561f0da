/**
 * The part of the pre-start admission check that probes the cluster to confirm that the plan, or its remaining steps,
 * are still valid.
 */
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { PlanChangeParams } from '../../domain/timeline/run-details.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { findProcedureMismatch, findPlanMismatch } from '../../planner/remaining-steps.ts';
import { isRepeatRefused, mayRowsBeStale, revalidatePlan } from '../../planner/revalidate.ts';
import { hasSentChange } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import { formatPlanChange, formatStillChecking } from '../../messages/plan-changes.ts';
import { reprobeForPlan, buildPlanInput, type RunSnapshot } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

const PROBE_INTERVAL_MS = 2_000;
/**
 * How long a difference between the plan and the cluster may be transient. A crash-looping member fails every few
 * seconds, or once a minute on a busy host, and can appear to be in another state in between.
 */
const TRANSIENT_MS = 90_000;

export interface PlanDifference {
  readonly what: RunEvent;
  /** A key that identifies the same difference between plan and cluster across probes, regardless of its details. */
  readonly topic: string;
  /** Another probe could give a different result. */
  readonly mayBeTransient: boolean;
  readonly isRepeatRefused?: boolean;
}

export type PlanCheck =
  | { readonly kind: 'fits'; readonly snapshot: RunSnapshot }
  | { readonly kind: 'differs'; readonly difference: PlanDifference }
  | { readonly kind: 'draining' };

/**
 * Returns a predicate that confirms a difference between the plan and the cluster once two consecutive probes report
 * it. A possibly transient difference is confirmed only after `TRANSIENT_MS`.
 */
export function createDifferenceFilter({ deps }: RunContext): (difference: PlanDifference) => boolean {
  const until = deps.clock.monotonicMs() + TRANSIENT_MS;
  let previous: string | null = null;
  return ({ topic, mayBeTransient }) => {
    const isConfirmed = deps.clock.monotonicMs() >= until || (!mayBeTransient && topic === previous);
    previous = topic;
    return isConfirmed;
  };
}

export async function waitBetweenProbes({ deps, draining }: RunContext): Promise<void> {
  await deps.timers.sleep(PROBE_INTERVAL_MS, draining);
}

/** Probes repeatedly until the plan is valid or a difference between the plan and the cluster is confirmed. */
export async function checkPlan(
  context: RunContext,
  run: Run,
  lease: { readonly isLeaseLost: boolean },
): Promise<PlanCheck> {
  const isConfirmed = createDifferenceFilter(context);
  for (let probes = 1; !context.draining.aborted; probes += 1) {
    const snapshot = await reprobeForPlan(context, run);
    const difference = findDifference(context, run, snapshot, lease);
    if (difference === null) return { kind: 'fits', snapshot };
    if (isConfirmed(difference)) return { kind: 'differs', difference };
    if (probes === 2) context.deps.notify(run.id, formatStillChecking(run.id, TRANSIENT_MS / 1000));
    await waitBetweenProbes(context);
  }
  return { kind: 'draining' };
}

/**
 * Compares the plan with a snapshot. A run that has changed nothing is replanned and must yield the same plan.
 * Otherwise only its remaining steps are checked.
 */
export function findDifference(
  context: RunContext,
  run: Run,
  snapshot: RunSnapshot,
  lease: { readonly isLeaseLost: boolean },
): PlanDifference | null {
  if (hasSentChange(run)) {
    const mismatch =
      findPlanMismatch(run, snapshot, lease) ?? findProcedureMismatch(run, buildPlanInput(context, run, snapshot));
    if (mismatch === null) return null;
    if (mismatch.of === 'refused') {
      return {
        what: toChangeEvent(mismatch, getPackaging(run.plan)),
        topic: getDifferenceKey(mismatch),
        mayBeTransient: false,
      };
    }
    const mayBeTransient =
      mismatch.of === 'rows-unknown' ||
      mismatch.of === 'unknown-build' ||
      (mismatch.of === 'rows-changed' && mayRowsBeStale(snapshot.diagnosis));
    return { what: { code: 'misfit', misfit: mismatch }, topic: canonicalJson(mismatch), mayBeTransient };
  }
  const input = buildPlanInput(context, run, snapshot);
  const revalidation = revalidatePlan(run.plan, input);
  if (revalidation.kind === 'holds') return null;
  return {
    what: toChangeEvent(revalidation.what, getPackaging(run.plan)),
    topic: getDifferenceKey(revalidation.what),
    mayBeTransient: revalidation.mayBeTransient,
    isRepeatRefused: isRepeatRefused(run.plan, input),
  };
}

/**
 * Treats an unresponsive member as a difference from the plan, because without its lock file other installations cannot
 * see the run's lease there.
 */
export function toUnresponsiveDifference([member]: readonly MemberName[]): PlanDifference | null {
  return member === undefined ? null : { what: { code: 'silent', member }, topic: member, mayBeTransient: true };
}

/**
 * Converts a plan change to a run event. A planner refusal is stored as formatted text, because the structure of its
 * params may change between Lockstep versions.
 */
function toChangeEvent(changed: PlanChangeParams, pkg: Packaging): RunEvent {
  return changed.of === 'refused'
    ? { code: 'text', text: formatPlanChange(changed, pkg) }
    : { code: 'changed', changed };
}

function getDifferenceKey(changed: PlanChangeParams): string {
  if (changed.of !== 'refused' || changed.says.of !== 'finding') return canonicalJson(changed);
  const { kind, members } = changed.says.finding;
  return canonicalJson({ kind, members });
}
