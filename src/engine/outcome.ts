/**
 * The outcome of executing a run, as a value. This module has no side effects: `completion/finish-run.ts` applies the
 * outcome.
 */
import type { Run, StepRecord } from '../domain/run/run.ts';
import type { RunEvent } from '../domain/timeline/event-payloads.ts';
import { getStepTraits } from '../domain/plan/step-table.ts';
import { formatStepTitle } from '../messages/plans/stages.ts';
import { listRunSteps, type RunStep, splitNote } from '../domain/run/steps.ts';
import type { UnmetCondition } from '../domain/verification/index.ts';
import type { RunSnapshot } from './reprobe.ts';
import { hasSentChange } from '../domain/run/admission.ts';
import type { LeaseLost, LeaseRefused } from './lease/client.ts';
import { isFault } from './completion/remaining-findings.ts';
import type { Finding } from '../domain/finding/finding.ts';
import { buildNextCommand } from '../domain/remediation/next-command.ts';
import type { Plan } from '../domain/plan/plan.ts';
import { formatFindingName } from '../advice/finding-advice.ts';
import { formatVerificationFailure, REPAIR_BEFORE_RESUME } from '../messages/runs/verification.ts';
import { getPackaging, type Packaging } from '../domain/observation/packaging.ts';

/** The run may not enter or remain in `running`. */
export interface AdmissionDenial {
  readonly kind: 'denied';
  readonly why: readonly RunEvent[];
  /**
   * What could get the run admitted: a later `retry`, an `approval` to replace an invalidated one, a `new-approval` for
   * a new lease, or only a `new-plan`.
   */
  readonly remedy: 'retry' | 'approval' | 'new-approval' | 'new-plan';
  /** The same request would now be refused, so it must not be suggested. */
  readonly isRepeatRefused?: boolean;
}

export type RunOutcome =
  /** The run is no longer running, or the process is shutting down. */
  | { readonly kind: 'as-it-is'; readonly run: Run }
  | { readonly kind: 'aborted'; readonly run: Run }
  | { readonly kind: 'paused' | 'end-missed'; readonly why: readonly RunEvent[] }
  | { readonly kind: 'denied'; readonly run: Run; readonly denied: AdmissionDenial }
  | { readonly kind: 'failed'; readonly run: Run; readonly why: readonly RunEvent[] }
  | VerifiedOutcome;

export interface VerifiedOutcome {
  readonly kind: 'verified';
  readonly run: Run;
  readonly snapshot: RunSnapshot;
}

/**
 * Builds the outcome for steps that did not succeed: `failed` if no member was changed, and otherwise a pause. A
 * problem that an operator can clear quickly, such as an open session or a member that rejects the step, also pauses
 * the run, so that its approval stays valid.
 */
export function buildStepFailureOutcome(
  run: Run,
  steps: readonly RunStep[],
  causes: readonly RunEvent[] = [],
): RunOutcome {
  const tried = new Set(steps.map(({ key }) => key));
  const failing = listRunSteps(run)
    .filter(({ key, record }) => tried.has(key) && record.state !== 'done')
    .map(({ record }) => record);
  const why = [...failing.flatMap((record) => listOpenStepEvents(run, record)), ...causes];
  const mayClear = steps.some((step) => getStepTraits(step.call.kind).mayFailTransiently);
  const isUnknown = failing.some(({ state }) => state === 'unknown');
  const isRejected = failing.some(({ note }) => note?.code === 'rejected');
  return mayClear || isUnknown || isRejected || hasSentChange(run)
    ? { kind: 'paused', why }
    : { kind: 'failed', run, why };
}

export function buildLeaseFailureOutcome(run: Run, { kind, reasons: why }: LeaseLost | LeaseRefused): RunOutcome {
  if (kind === 'refused') return { kind: 'paused', why };
  const remedy = hasSentChange(run) ? 'new-approval' : 'new-plan';
  return { kind: 'denied', run, denied: { kind: 'denied', why, remedy } };
}

function listOpenStepEvents({ plan }: Run, { id, member, state, note }: StepRecord): readonly RunEvent[] {
  const title = formatStepTitle(plan, id, getPackaging(plan));
  return (splitNote(note) ?? [{ member, note }]).map((call) => ({ code: 'step-open', id, title, state, ...call }));
}

const MAX_UNMET_SHOWN = 5;

export function buildVerifyFailureOutcome(
  plan: Plan,
  unmet: readonly UnmetCondition[],
  findings: readonly Finding[],
): RunOutcome {
  const pkg = getPackaging(plan);
  // If any condition has failed permanently, omit those that are merely pending, which would look like additional
  // problems.
  const permanent = unmet.filter((one) => one.lasting);
  const relevant = permanent.length > 0 ? permanent : unmet;
  const shown = relevant.slice(0, MAX_UNMET_SHOWN);
  const more = relevant.length - shown.length;
  const why: readonly RunEvent[] = [
    ...(permanent.length > 0 ? [] : explainTimeout(plan, unmet, findings)),
    { code: 'end-missed' },
    ...shown.map((one) => toUnmetEvent(one, pkg)),
    ...(more > 0 ? [{ code: 'more', count: more } as const] : []),
  ];
  return { kind: 'end-missed', why };
}

/** Conditions that timed out are only symptoms. If their members have a fault, a retry would time out again. */
function explainTimeout(
  plan: Plan,
  unmet: readonly UnmetCondition[],
  findings: readonly Finding[],
): readonly RunEvent[] {
  const waitedFor = new Set(unmet.map(({ member }) => member));
  const fault = findings.find((one) => isFault(one) && one.members.some((member) => waitedFor.has(member)));
  if (fault === undefined) return [];
  const title = formatFindingName(fault, getPackaging(plan));
  return [
    { code: 'not-in-step', title, next: REPAIR_BEFORE_RESUME, command: buildNextCommand('status', plan.cluster) },
  ];
}

/** An operation's condition is stored as text, so that its params may change between Lockstep versions. */
function toUnmetEvent(unmet: UnmetCondition, pkg: Packaging): RunEvent {
  return unmet.code === 'operation'
    ? { code: 'text', text: formatVerificationFailure(unmet, pkg) }
    : { code: 'unmet', unmet };
}
