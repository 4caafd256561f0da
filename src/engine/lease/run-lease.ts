/**
 * A run's lease consists of a lock file on every member that can write one, which keeps other Lockstep installations out. Only the
 * pre-start admission check acquires and grants a lease. A run in progress can extend its lease but never reacquire it,
 * so after a loss no step is sent without another admission.
 *
 * The lease is released before the run's outcome is recorded, so a crash in between only repeats the completion. A
 * paused run keeps its lease until it expires.
 */
import { mayLeaveUnlocked } from '../../domain/policy/member-access.ts';
import { formatUnlocked } from '../../messages/member-access.ts';
import { memberNames, requireRunId, type MemberName, type RunId } from '../../domain/common/ids.ts';
import { listSkippedMembers } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { isEnded, type Run } from '../../domain/run/run.ts';
import { findGateWaitS } from '../../domain/run/step-gates.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { findPollLimitMs, getStepTraits } from '../../domain/plan/step-table.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import type { RunContext } from '../run-context.ts';
import type { LeaseHeld, LeaseLost, LeaseRefused, LeaseRenewal } from './client.ts';
import { keepTimersAhead } from './upgrade-timers.ts';
import { computeExecTimeoutMs } from '../send.ts';

/** A stage's lease covers every attempt of its longest step, plus a margin for the postcondition checks in between. */
const ATTEMPTS = 3;
const MARGIN_MS = 60_000;
/** Lease duration needed for the verification and the steps that follow it. */
export const VERIFY_LEASE_MS = 600_000;
/** Lease duration needed for the pre-start admission check. */
const ADMISSION_LEASE_MS = 300_000;

/** Returns the lease duration that the stage needs, in ms. */
export function computeStageLeaseMs(context: RunContext, stage: PlanStage): number {
  const { steps } = stage;
  const gateMs = (findGateWaitS(stage) ?? 0) * 1000;
  // Other polled steps renew the lease as they go.
  const downMs = steps.map((step) => (getStepTraits(step.call.kind).interruptsHost ? (findPollLimitMs(step) ?? 0) : 0));
  const sendMs = ATTEMPTS * Math.max(...steps.map((step) => computeExecTimeoutMs(context, step)));
  return sendMs + gateMs + Math.max(...downMs) + MARGIN_MS;
}

/**
 * Whether the run holds its lease. False before the pre-start admission check, after release, and after expiry, which
 * can happen while the process is suspended.
 */
export function hasLease({ lease, deps }: RunContext): boolean {
  return lease.until > deps.clock.nowMs();
}

/**
 * Creates the run's lock files. Steps cannot be sent until `grantLease` is called. If any member refuses, all locks are
 * released again.
 */
export async function acquireLease(context: RunContext, run: Run): Promise<LeaseHeld | LeaseRefused> {
  const { deps, journal } = context;
  // Approval to preempt another installation's locks applies only to the run's first start.
  const preempts = run.state === 'approved' ? (run.plan.takesOver ?? []) : [];
  const claim = { ...buildRenewal(context, run, ADMISSION_LEASE_MS), preempts, plan: run.plan };
  const acquired = await deps.leaseClient.acquire({ ...claim, findEndedRun: (id) => findEndedRunId(context, id) });
  const result = acquired.kind === 'held' ? await leaveOutUnwritable(context, run, acquired, []) : acquired;
  if (result.kind === 'refused') {
    // A member that rejected the request has no lock to release, and would reject that request too.
    const except = result.reasons.flatMap((reason) => (reason.code === 'lock-rejected' ? reason.members : []));
    return { kind: 'refused', reasons: [...result.reasons, ...(await releaseLease(context, run, except))] };
  }
  if (result.takenOver.length > 0) {
    const event: RunEvent = { code: 'taken-over', members: result.takenOver, wasApproved: preempts.length > 0 };
    await journal.note([journal.entry('note', event)]);
  }
  await deps.failpoints.hit('after-marker');
  return result;
}

/** Records the members that the run goes without, in addition to `earlier`, or refuses if it needs their locks. */
async function leaveOutUnwritable(
  context: RunContext,
  run: Run,
  held: LeaseHeld,
  earlier: readonly MemberName[],
): Promise<LeaseHeld | LeaseRefused> {
  const { deps, journal } = context;
  const { unwritable = [] } = held;
  const unlocked = [...earlier, ...memberNames(unwritable)];
  const steps = run.plan.stages.flatMap((stage) => stage.steps);
  if (!mayLeaveUnlocked(unlocked, listLockedMembers(context, run).length, steps))
    return { kind: 'refused', reasons: unwritable };
  const stored = loadUnlockedMembers(context, run);
  if (stored.join() === unlocked.join()) return held;
  const added = unwritable.filter(({ member }) => !stored.includes(member));
  const entries = added.length === 0 ? [] : [journal.entry('note', { code: 'text', text: formatUnlocked(added) })];
  await deps.store.transaction((tx) => {
    tx.setMeta(META_KEYS.unlockedMembers(run.id), unlocked.join());
    tx.appendTimeline(entries, deps.clock.nowMs());
  });
  deps.onChange();
  return held;
}

function loadUnlockedMembers({ deps, cluster }: RunContext, run: Run): readonly MemberName[] {
  const stored = deps.store.getMeta(META_KEYS.unlockedMembers(run.id))?.split(',') ?? [];
  return stored.flatMap((name) => cluster.members.find((member) => member.name === name)?.name ?? []);
}

/** Allows steps to be sent until the time `until`. */
export async function grantLease({ deps, lease, id }: RunContext, until: number): Promise<void> {
  lease.lastUntil = until;
  await deps.store.setMeta(META_KEYS.leaseExpiry(id), String(until));
  lease.until = until;
}

/** Records that the lease is lost, regardless of which lock files exist on the members now or later. */
export async function revokeLease(store: Store, run: RunId): Promise<void> {
  await store.setMeta(META_KEYS.leaseExpiry(run), '0');
}

/**
 * Checks with the members that the lease from the last pre-start admission check is intact, and renews the locks if so.
 * Never creates a lock.
 */
export async function confirmLease(
  context: RunContext,
  run: Run,
  needMs: number = ADMISSION_LEASE_MS,
): Promise<LeaseHeld | LeaseRefused | LeaseLost> {
  const { store, clock, leaseClient } = context.deps;
  const recorded = Number(store.getMeta(META_KEYS.leaseExpiry(run.id)));
  if (!Number.isFinite(recorded) || recorded <= 0) return markLeaseLost(context, run, [{ code: 'lease-lost' }]);
  if (recorded <= clock.nowMs()) return markLeaseLost(context, run, [{ code: 'lease-expired', until: recorded }]);
  const [renewal, unlocked] = [buildRenewal(context, run, needMs), loadUnlockedMembers(context, run)];
  const renewed = await leaseClient.renew({
    ...renewal,
    members: renewal.members.filter((name) => !unlocked.includes(name)),
  });
  const result = renewed.kind === 'held' ? await leaveOutUnwritable(context, run, renewed, unlocked) : renewed;
  if (result.kind === 'lost') {
    const lost = await markLeaseLost(context, run, result.reasons);
    // The lease is lost on at least one member. Release the run's remaining locks, so that they do not block a new
    // owner.
    return { ...lost, reasons: [...lost.reasons, ...(await releaseLease(context, run))] };
  }
  // The lock on an unresponsive member still has its previous expiry time.
  return result.kind === 'held' && result.silent.length > 0 ? { ...result, until: recorded } : result;
}

async function markLeaseLost({ deps, lease }: RunContext, run: Run, reasons: readonly RunEvent[]): Promise<LeaseLost> {
  lease.until = 0;
  await revokeLease(deps.store, run.id);
  return { kind: 'lost', reasons };
}

/**
 * Ensures that the lease lasts at least another `needMs`, and renews the locks only if it would not. It also keeps the
 * timers of an upgrade from firing. Returns null on success.
 */
export async function extendLease(
  context: RunContext,
  run: Run,
  needMs: number,
): Promise<LeaseRefused | LeaseLost | null> {
  await keepTimersAhead(context, run);
  if (context.lease.until - context.deps.clock.nowMs() > needMs) return null;
  return renewLease(context, run, needMs);
}

/**
 * Like `extendLease`, but always contacts the members. Another installation may have taken over, finished and released
 * its locks in the meantime.
 */
export async function renewLease(
  context: RunContext,
  run: Run,
  needMs: number = ADMISSION_LEASE_MS,
): Promise<LeaseRefused | LeaseLost | null> {
  if (context.lease.until === 0) return markLeaseLost(context, run, [{ code: 'lease-lost' }]);
  const result = await confirmLease(context, run, needMs);
  if (result.kind !== 'held') return result;
  await grantLease(context, result.until);
  return null;
}

/** Releases the locks and returns a warning for any that could not be removed. */
export async function releaseLease(
  context: RunContext,
  run: Run,
  except: readonly MemberName[] = [],
): Promise<readonly RunEvent[]> {
  context.lease.until = 0;
  const locked = listLockedMembers(context, run).filter((name) => !except.includes(name));
  const members = await context.deps.leaseClient.release(context.cluster, locked, run.id);
  return members.length === 0 ? [] : [{ code: 'marker-left', run: run.id, members }];
}

/** Keeps the lease if a concurrent caller has already started the run. */
export async function releaseUnlessRunning(context: RunContext, run: Run): Promise<readonly RunEvent[]> {
  return context.journal.read().state === 'running' ? [] : releaseLease(context, run);
}

/** Returns the note on a paused run's card that says until when other installations are locked out. */
export function readLeaseNotice({ deps, id }: RunContext): readonly RunEvent[] {
  const until = Number(deps.store.getMeta(META_KEYS.leaseExpiry(id)));
  return until > deps.clock.nowMs() ? [{ code: 'others-kept-out', until }] : [];
}

function buildRenewal(context: RunContext, run: Run, needMs: number): LeaseRenewal {
  return {
    cluster: context.cluster,
    members: listLockedMembers(context, run),
    run: run.id,
    by: run.requestedBy,
    needMs,
  };
}

function listLockedMembers({ cluster }: RunContext, run: Run): readonly MemberName[] {
  const skipped = listSkippedMembers(run.plan);
  return cluster.members.map(({ name }) => name).filter((name) => !skipped.includes(name));
}

function findEndedRunId({ deps }: RunContext, text: string): RunId | null {
  const id = requireRunId(text);
  const stored = deps.store.findRun(id);
  return stored !== null && isEnded(stored.state) ? id : null;
}
