/**
 * The admission check is the only way for a run to enter `running`. It covers a first or scheduled start, a resume, and
 * recovery after a crash, restore or takeover. A run is admitted if its approvals are valid, it holds the lease, and
 * its remaining steps are allowed by the members and still valid according to a fresh probe.
 *
 * Acquiring a lease also requires an open maintenance window. A run that lost its lease needs a new approval too. A run
 * with an intact lease may finish outside the window, so that a change is not left half done.
 *
 * No step is sent without a granted lease, and only this module grants a new one (enforced by
 * `test/architecture.test.ts`).
 */
import type { MemberName } from '../../domain/common/ids.ts';
import { getStepTraits } from '../../domain/plan/step-table.ts';
import { hasSentChange } from '../../domain/run/admission.ts';
import { isScheduled, type Run } from '../../domain/run/run.ts';
import { listRunSteps } from '../../domain/run/steps.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { buildStartRecord } from '../../domain/verification/index.ts';
import type { RunContext } from '../run-context.ts';
import type { AdmissionDenial } from '../outcome.ts';
import { acquireLease, confirmLease, grantLease, releaseUnlessRunning, revokeLease } from '../lease/run-lease.ts';
import { reprobeForPlan, buildPlanInput, type RunSnapshot } from '../reprobe.ts';
import type { LeaseHeld } from '../lease/client.ts';
import { checkMemberAccess } from './member-access.ts';
import { checkDigest, checkPermission, checkStart, checkVersion } from './permission.ts';
import {
  checkPlan,
  createDifferenceFilter,
  findDifference,
  type PlanDifference,
  toUnresponsiveDifference,
  waitBetweenProbes,
} from './plan-check.ts';
import { checkRollout } from './rollout.ts';
import { checkPostcondition } from '../send.ts';
import { saveRunStart, saveStartFates } from './start-record.ts';
import { captureBaseline } from '../../planner/build-plan.ts';
import { captureStopBaseline } from '../../procedures/shared/next-stop.ts';
import { buildPlannerContext } from '../../procedures/shared/planner-context.ts';
import { readProcedure } from '../../domain/plan/plan.ts';

export type Admission =
  | { readonly kind: 'admitted'; readonly run: Run }
  | AdmissionDenial
  /** The process is shutting down, or the run's state changed during the pre-start admission check. */
  | { readonly kind: 'interrupted'; readonly run: Run };

export interface AdmissionRequest {
  /** Builds the timeline entry for the commit that moves the run to `running`. */
  readonly entry: () => NewTimelineEntry;
  /** Called after the pre-start admission check has passed and before the run moves to `running`. */
  readonly onPassed?: () => Promise<void>;
}

type AdmissionCheck =
  | { readonly kind: 'passed'; readonly until: number; readonly snapshot: RunSnapshot }
  | AdmissionDenial
  | { readonly kind: 'draining' };

/** `run` must be `approved`, `paused`, or left `running` by a previous process. A denial does not change its state. */
export async function admit(context: RunContext, run: Run, { entry, onPassed }: AdmissionRequest): Promise<Admission> {
  const { deps, journal } = context;
  const isFirst = run.state === 'approved';
  const check = isFirst ? await checkFirstStart(context, run) : await checkContinuation(context, run);
  if (check.kind === 'denied') return check;
  if (check.kind === 'draining') return { kind: 'interrupted', run };
  if (isFirst) {
    const input = { ...buildPlanInput(context, run, check.snapshot), approved: run.plan };
    await saveRunStart(deps.store, run, {
      ...buildStartRecord(check.snapshot.observation, check.snapshot.diagnosis),
      baseline: captureBaseline(input, readProcedure(run.plan)),
      stops: captureStopBaseline(buildPlannerContext(input), run.plan.stages),
    });
    await saveStartFates(deps.store, run, input);
  }
  await grantLease(context, check.until);
  if (isFirst) await deps.failpoints.hit('before-running');
  if (journal.read().state === run.state) await onPassed?.();
  const transition = await journal.enterRunning({ from: run.state, entries: [entry()] });
  if (transition.hasChanged) return { kind: 'admitted', run: transition.run };
  await releaseUnlessRunning(context, run);
  return { kind: 'interrupted', run: transition.run };
}

async function checkFirstStart(context: RunContext, run: Run): Promise<AdmissionCheck> {
  // After an update of Lockstep, the members' unchanged program would look replaced.
  const updated = checkVersion(context, run);
  if (updated !== null) return deny('new-plan', updated);
  const forbidden = await checkMemberAccess(context, run);
  if (forbidden !== null) return forbidden;
  const held = await checkRollout(context, run);
  if (held !== null) return deny('new-plan', held.event);
  return checkNewLease(context, run, async () => checkOtherRun(context, run) ?? checkStart(context, run, 'start'));
}

/** A scheduled run gives way to a run that was requested after it and has not ended. */
function checkOtherRun({ deps }: RunContext, run: Run): RunEvent | null {
  const other = isScheduled(run) ? deps.store.findActiveRun(run.cluster) : null;
  return other === null || other.id === run.id ? null : { code: 'other-run-open', run: other.id };
}

async function checkContinuation(context: RunContext, run: Run): Promise<AdmissionCheck> {
  const damaged = checkDigest(run);
  if (damaged !== null) return deny('new-plan', damaged);
  const forbidden = await checkMemberAccess(context, run);
  if (forbidden !== null) return forbidden;
  const lease = await confirmLease(context, run);
  if (lease.kind === 'refused') return deny('retry', ...lease.reasons);
  if (lease.kind === 'held') return checkIntactLease(context, run, lease);
  // If a previous Lockstep process died between releasing the lease and recording the run's outcome, no steps remain to
  // be sent.
  const wasEnding = run.state === 'running' && run.steps.every(({ state }) => state === 'done');
  if (wasEnding && lease.reasons.every(({ code }) => code === 'marker-gone')) {
    return checkNewLease(context, run, () => checkPermission(context, run, { scope: 'all', at: 'any-time' }));
  }
  return checkLostLease(context, run, lease.reasons);
}

async function checkIntactLease(context: RunContext, run: Run, { until, silent }: LeaseHeld): Promise<AdmissionCheck> {
  const checkApprovals = (): Promise<RunEvent | null> =>
    checkPermission(context, run, { scope: 'all', at: 'any-time' });
  const invalid = await checkApprovals();
  if (invalid !== null) return deny('approval', invalid);
  const unrecorded = await findUnrecordedStep(context, run, silent);
  if (unrecorded !== null) return unrecorded;
  const plan = await checkPlan(context, run, { isLeaseLost: false });
  if (plan.kind !== 'fits') return plan.kind === 'draining' ? plan : denyPlan(plan.difference);
  const invalidAfterProbe = await checkApprovals();
  return invalidAfterProbe === null
    ? { kind: 'passed', until, snapshot: plan.snapshot }
    : deny('approval', invalidAfterProbe);
}

async function checkLostLease(context: RunContext, run: Run, why: readonly RunEvent[]): Promise<AdmissionCheck> {
  // The run has changed nothing, so a new plan costs no more than a new approval.
  if (!hasSentChange(run)) return deny('new-plan', ...why);
  if (run.state === 'running') return deny('new-approval', ...why);
  // Probe first, so that no approval is requested and no lock is acquired for steps that cannot run anyway.
  const plan = await checkPlan(context, run, { isLeaseLost: true });
  if (plan.kind !== 'fits') return plan.kind === 'draining' ? plan : denyPlan(plan.difference);
  const unrecorded = await findUnrecordedStep(context, run, []);
  if (unrecorded !== null) return unrecorded;
  const checkRenewed = (): Promise<RunEvent | null> =>
    checkPermission(context, run, { scope: 'renewed', at: context.deps.clock.nowMs() });
  const missing = await checkRenewed();
  if (missing?.code === 'approvals-lapsed' && missing.lapsed.length === 0) return deny('new-approval', ...why);
  return checkNewLease(context, run, checkRenewed);
}

/**
 * Acquires the lease before probing, so that no other installation can change what the probe reads. Permission is
 * checked first, to avoid locking others out needlessly, and again afterward, because a probe can take minutes.
 */
async function checkNewLease(
  context: RunContext,
  run: Run,
  findBlocker: () => Promise<RunEvent | null>,
): Promise<AdmissionCheck> {
  const first = await findBlocker();
  if (first !== null) return deny('new-approval', first);
  const isConfirmed = createDifferenceFilter(context);
  let lease: LeaseHeld | null = null;
  while (!context.draining.aborted) {
    if (lease === null || lease.silent.length > 0 || lease.until <= context.deps.clock.nowMs()) {
      const result = await acquireLease(context, run);
      if (result.kind === 'refused') return deny('retry', ...result.reasons);
      lease = result;
    }
    const snapshot = await reprobeForPlan(context, run);
    const difference =
      findDifference(context, run, snapshot, { isLeaseLost: true }) ?? toUnresponsiveDifference(lease.silent);
    const blocker = await findBlocker();
    if (blocker !== null) return withRelease(context, run, deny('new-approval', blocker));
    if (difference === null) return { kind: 'passed', until: lease.until, snapshot };
    if (isConfirmed(difference)) return withRelease(context, run, denyPlan(difference));
    await waitBetweenProbes(context);
  }
  return { kind: 'draining' };
}

/**
 * Detects a step that ran on a member but is not recorded in Lockstep's database. The database is then an older copy
 * and cannot be trusted.
 */
async function findUnrecordedStep(
  context: RunContext,
  run: Run,
  silent: readonly MemberName[],
): Promise<AdmissionDenial | null> {
  const unsent = listRunSteps(run).filter(
    (step) =>
      getStepTraits(step.call.kind).leavesRunArtifacts && step.record.attempts === 0 && !silent.includes(step.member),
  );
  const checks = await Promise.all(unsent.map((step) => checkPostcondition(context, step)));
  const executed = unsent.find((_step, index) => checks[index]?.kind === 'done');
  if (executed !== undefined) {
    await revokeLease(context.deps.store, run.id);
    return deny('new-plan', { code: 'unknown-traces', id: executed.id, member: executed.member });
  }
  const unknown = unsent.find((_step, index) => checks[index]?.kind === 'unknown');
  return unknown === undefined ? null : deny('retry', { code: 'silent', member: unknown.member });
}

/**
 * Builds the denial for a plan mismatch. A retry is suggested if the cause is unreadable data, which may be readable
 * later.
 */
function denyPlan({ what, isRepeatRefused = false }: PlanDifference): AdmissionDenial {
  const unread = ['unreachable', 'unknown-build', 'rows-unknown'];
  const isUnread = what.code === 'silent' || (what.code === 'misfit' && unread.includes(what.misfit.of));
  return { ...deny(isUnread ? 'retry' : 'new-plan', what), isRepeatRefused };
}

function deny(remedy: AdmissionDenial['remedy'], ...why: readonly RunEvent[]): AdmissionDenial {
  return { kind: 'denied', why, remedy };
}

async function withRelease(context: RunContext, run: Run, denied: AdmissionDenial): Promise<AdmissionDenial> {
  return { ...denied, why: [...denied.why, ...(await releaseUnlessRunning(context, run))] };
}
