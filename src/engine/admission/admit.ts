/**
 * The one way into `running`: for a first or scheduled start, a resume, and the recovery after a crash, restore or take-over. A run is
 * admitted if its approvals count, the lease is its own, and its remaining steps fit a fresh probe.
 *
 * Acquiring a lease also needs an open change window. If the run had a lease and lost it, it needs a new approval too. A run whose lease
 * is unbroken may be finished outside the window, so that a half-done change is not stranded.
 *
 * No step is sent without a granted lease, and only this module grants a new one (`test/architecture.test.ts`).
 */
import type { MemberName } from '../../domain/common/ids.ts';
import { verbOf } from '../../domain/plan/step-type.ts';
import { baselineOf } from '../../domain/planner/index.ts';
import { hasSentChange } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import { stepsOf } from '../../domain/run/steps.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { startRecordOf } from '../../domain/verification/index.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import type { RunContext } from '../run-context.ts';
import type { Denied } from '../outcome.ts';
import { acquireLease, confirmLease, grantLease, releaseUnlessRunning, revokeLease } from '../lease/run-lease.ts';
import { lookAgain, planInputOf, type Seen } from '../reprobe.ts';
import type { Held } from '../lease/client.ts';
import { checkDigest, checkPermission, checkStart } from './permission.ts';
import { checkPlan, createDifferenceFilter, findDifference, silentMember, waitBetweenProbes } from './plan-check.ts';
import { sendLook } from '../send.ts';
import { saveStart } from './start-record.ts';

export type Admission =
  | { readonly kind: 'admitted'; readonly run: Run }
  | Denied
  /** The process is draining, or the run changed its state during the check. */
  | { readonly kind: 'interrupted'; readonly run: Run };

export interface AdmissionRequest {
  /** Recorded in the commit that makes the run `running`. */
  readonly entry: () => NewTimelineEntry;
  /** Called once the check has passed, before that commit. */
  readonly onPassed?: () => Promise<void>;
}

type Check =
  | { readonly kind: 'passed'; readonly until: number; readonly seen: Seen }
  | Denied
  | { readonly kind: 'draining' };

/** `run` is `approved`, `paused`, or left `running` by an earlier process. A denial does not change its state. */
export async function admit(context: RunContext, run: Run, { entry, onPassed }: AdmissionRequest): Promise<Admission> {
  const { deps, journal } = context;
  const isFirst = run.state === 'approved';
  const check = isFirst
    ? await checkNewLease(context, run, () => checkStart(context, run, 'start'))
    : await checkContinuation(context, run);
  if (check.kind === 'denied') return check;
  if (check.kind === 'draining') return { kind: 'interrupted', run };
  if (isFirst) {
    const baseline = baselineOf(planInputOf(context, run, check.seen));
    await saveStart(deps.store, run, { ...startRecordOf(check.seen.observation, check.seen.diagnosis), baseline });
  }
  await grantLease(context, check.until);
  if (isFirst) await deps.failpoints.hit('before-running');
  if ((await journal.read()).state === run.state) await onPassed?.();
  const moved = await journal.enterRunning({ from: run.state, entries: [entry()] });
  if (moved.hasMoved) return { kind: 'admitted', run: moved.run };
  await releaseUnlessRunning(context, run);
  return { kind: 'interrupted', run: moved.run };
}

async function checkContinuation(context: RunContext, run: Run): Promise<Check> {
  const damaged = checkDigest(context, run);
  if (damaged !== null) return deny('new-plan', damaged);
  const lease = await confirmLease(context, run);
  if (lease.kind === 'refused') return deny('retry', ...lease.reasons);
  if (lease.kind === 'held') return checkUnbrokenLease(context, run, lease);
  // A process that died between releasing the lease and recording the end left nothing to send.
  const wasEnding = run.state === 'running' && run.steps.every(({ state }) => state === 'done');
  if (wasEnding && lease.reasons.every(({ code }) => code === 'marker-gone')) {
    return checkNewLease(context, run, () => checkPermission(context, run, { scope: 'all', at: 'any-time' }));
  }
  return checkLostLease(context, run, lease.reasons);
}

async function checkUnbrokenLease(context: RunContext, run: Run, { until, silent }: Held): Promise<Check> {
  const checkApprovals = (): Promise<RunSays | null> => checkPermission(context, run, { scope: 'all', at: 'any-time' });
  const lapsed = await checkApprovals();
  if (lapsed !== null) return deny('approval', lapsed);
  const unrecorded = await findUnrecordedStep(context, run, silent);
  if (unrecorded !== null) return unrecorded;
  const plan = await checkPlan(context, run, { isLeaseLost: false });
  if (plan.kind !== 'fits') return plan.kind === 'draining' ? plan : denyPlan(plan.what);
  const lapsedSince = await checkApprovals();
  return lapsedSince === null ? { kind: 'passed', until, seen: plan.seen } : deny('approval', lapsedSince);
}

async function checkLostLease(context: RunContext, run: Run, why: readonly RunSays[]): Promise<Check> {
  // With nothing to finish, a new plan costs no more than a new approval.
  if (!hasSentChange(VERBS, run)) return deny('new-plan', ...why);
  if (run.state === 'running') return deny('new-approval', ...why);
  // Probe first: nobody is asked to approve, and no marker is placed, for steps that cannot run anyway.
  const plan = await checkPlan(context, run, { isLeaseLost: true });
  if (plan.kind !== 'fits') return plan.kind === 'draining' ? plan : denyPlan(plan.what);
  const unrecorded = await findUnrecordedStep(context, run, []);
  if (unrecorded !== null) return unrecorded;
  const checkRenewed = (): Promise<RunSays | null> =>
    checkPermission(context, run, { scope: 'renewed', at: context.deps.clock.nowMs() });
  const missing = await checkRenewed();
  if (missing?.code === 'approvals-lapsed' && missing.lapsed.length === 0) return deny('new-approval', ...why);
  return checkNewLease(context, run, checkRenewed);
}

/**
 * The markers are placed before the probe, so that nobody else changes what it reads. Permission is checked before that, so that nobody is
 * kept out in vain, and again afterwards, because a probe can take minutes.
 */
async function checkNewLease(
  context: RunContext,
  run: Run,
  findObstacle: () => Promise<RunSays | null>,
): Promise<Check> {
  const first = await findObstacle();
  if (first !== null) return deny('new-approval', first);
  const counts = createDifferenceFilter(context);
  let lease: Held | null = null;
  while (!context.draining.aborted) {
    if (lease === null || lease.silent.length > 0 || lease.until <= context.deps.clock.nowMs()) {
      const answer = await acquireLease(context, run);
      if (answer.kind === 'refused') return deny('retry', ...answer.reasons);
      lease = answer;
    }
    const seen = await lookAgain(context);
    const difference = findDifference(context, run, seen, { isLeaseLost: true }) ?? silentMember(lease.silent);
    const obstacle = await findObstacle();
    if (obstacle !== null) return withRelease(context, run, deny('new-approval', obstacle));
    if (difference === null) return { kind: 'passed', until: lease.until, seen };
    if (counts(difference)) return withRelease(context, run, denyPlan(difference.what));
    await waitBetweenProbes(context);
  }
  return { kind: 'draining' };
}

/** A step that a member has seen and the store has not: the store is an earlier copy of itself, and its record cannot be trusted. */
async function findUnrecordedStep(
  context: RunContext,
  run: Run,
  silent: readonly MemberName[],
): Promise<Denied | null> {
  const unsent = stepsOf(run).filter(
    (step) => verbOf(VERBS, step)?.leavesTraces && step.record.attempts === 0 && !silent.includes(step.member),
  );
  const looks = await Promise.all(unsent.map((step) => sendLook(context, step)));
  const traced = unsent.find((_step, index) => looks[index]?.kind === 'done');
  if (traced !== undefined) {
    await revokeLease(context.deps.store, run.id);
    return deny('new-plan', { code: 'unknown-traces', id: traced.id, member: traced.member });
  }
  const unknown = unsent.find((_step, index) => looks[index]?.kind === 'unknown');
  return unknown === undefined ? null : deny('retry', { code: 'silent', member: unknown.member });
}

/** What could not be read may be readable later. */
function denyPlan(what: RunSays): Denied {
  const unread = ['unreachable', 'unknown-build', 'rows-unknown'];
  const isUnread = what.code === 'silent' || (what.code === 'misfit' && unread.includes(what.misfit.of));
  return deny(isUnread ? 'retry' : 'new-plan', what);
}

function deny(remedy: Denied['remedy'], ...why: readonly RunSays[]): Denied {
  return { kind: 'denied', why, remedy };
}

async function withRelease(context: RunContext, run: Run, denied: Denied): Promise<Denied> {
  return { ...denied, why: [...denied.why, ...(await releaseUnlessRunning(context, run))] };
}
