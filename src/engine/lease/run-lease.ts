/**
 * A run's lease: a marker on every member that keeps other installations out. Only the admission check acquires and grants one. A run
 * in progress can extend its lease but never take it back, so no step is sent after a loss without another admission.
 *
 * The lease is released before the run's end is recorded, so that a crash in between repeats the end. A pause keeps it until its deadline.
 */
import { requireRunId, type MemberName, type RunId } from '../../domain/common/ids.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { leaseKey } from '../../domain/run/admission.ts';
import { isEnded, type Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import type { Store } from '../../ports/store.ts';
import type { RunContext } from '../run-context.ts';
import type { Held, Lost, Refused, Renewal } from './client.ts';
import { execLimitMs } from '../send.ts';

/** Every attempt of the longest step, and the checks in between. */
const ATTEMPTS = 3;
const SLACK_MS = 60_000;
/** For the verification and the steps that follow it. */
export const VERIFY_NEED_MS = 600_000;
/** For the admission check. */
const ADMISSION_NEED_MS = 300_000;

/** How long the lease must last for the stage, in ms. */
export function needOf(context: RunContext, { steps }: PlanStage): number {
  return ATTEMPTS * Math.max(...steps.map((step) => execLimitMs(context, step))) + SLACK_MS;
}

/** False before the admission, after a release, and once the deadline has passed, as it can while the process is suspended. */
export function hasLease({ lease, deps }: RunContext): boolean {
  return lease.until > deps.clock.nowMs();
}

/** Places the markers. They permit no step until `grantLease`. If any member refuses, none is left. */
export async function acquireLease(context: RunContext, run: Run): Promise<Held | Refused> {
  const { deps, journal } = context;
  // A take-over is approved for the first start alone.
  const outranks = run.state === 'approved' ? (run.plan.takesOver ?? []) : [];
  const claim = { ...claimOf(context, run, ADMISSION_NEED_MS), outranks, plan: run.plan };
  const answer = await deps.markers.take({ ...claim, isOver: (id) => findEnded(context, id) });
  if (answer.kind === 'refused') {
    return { kind: 'refused', reasons: [...answer.reasons, ...(await releaseLease(context, run))] };
  }
  if (answer.takenOver.length > 0) {
    const says: RunSays = { code: 'taken-over', members: answer.takenOver, wasApproved: outranks.length > 0 };
    await journal.note([journal.entry('note', says)]);
  }
  await deps.failpoints.hit('after-marker');
  return answer;
}

/** From here on steps may be sent, until `until`. */
export async function grantLease({ deps, lease, id }: RunContext, until: number): Promise<void> {
  lease.lastUntil = until;
  await deps.store.setMeta(leaseKey(id), String(until));
  lease.until = until;
}

/** Records that the lease is lost, whatever markers the members have now or get later. */
export async function revokeLease(store: Store, run: RunId): Promise<void> {
  await store.setMeta(leaseKey(run), '0');
}

/** Asks the members whether the lease of the last admission is unbroken, and renews the markers if so. Never places one. */
export async function confirmLease(
  context: RunContext,
  run: Run,
  needMs: number = ADMISSION_NEED_MS,
): Promise<Held | Refused | Lost> {
  const { store, clock, markers } = context.deps;
  const recorded = Number(await store.getMeta(leaseKey(run.id)));
  if (!Number.isFinite(recorded) || recorded <= 0) return lose(context, run, [{ code: 'lease-lost' }]);
  if (recorded <= clock.nowMs()) return lose(context, run, [{ code: 'lease-expired', until: recorded }]);
  const answer = await markers.renew(claimOf(context, run, needMs));
  if (answer.kind === 'lost') {
    const lost = await lose(context, run, answer.reasons);
    // Markers that remain on other members must not keep out the new holder.
    return { ...lost, reasons: [...lost.reasons, ...(await releaseLease(context, run))] };
  }
  // The marker of a member that did not answer still has its old deadline.
  return answer.kind === 'held' && answer.silent.length > 0 ? { ...answer, until: recorded } : answer;
}

async function lose({ deps, lease }: RunContext, run: Run, reasons: readonly RunSays[]): Promise<Lost> {
  lease.until = 0;
  await revokeLease(deps.store, run.id);
  return { kind: 'lost', reasons };
}

/** Makes the lease last `needMs` longer, asking the members only if it would not. Null on success. */
export async function extendLease(context: RunContext, run: Run, needMs: number): Promise<Refused | Lost | null> {
  if (context.lease.until - context.deps.clock.nowMs() > needMs) return null;
  return renewLease(context, run, needMs);
}

/** The same, but always asks the members: another installation may have taken over, finished and left in the meantime. */
export async function renewLease(
  context: RunContext,
  run: Run,
  needMs: number = ADMISSION_NEED_MS,
): Promise<Refused | Lost | null> {
  if (context.lease.until === 0) return lose(context, run, [{ code: 'lease-lost' }]);
  const answer = await confirmLease(context, run, needMs);
  if (answer.kind !== 'held') return answer;
  await grantLease(context, answer.until);
  return null;
}

/** Returns what could not be removed. */
export async function releaseLease(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  context.lease.until = 0;
  const members = await context.deps.markers.drop(context.cluster, membersOf(context, run), run.id);
  return members.length === 0 ? [] : [{ code: 'marker-left', run: run.id, members }];
}

/** Keeps the lease if a concurrent caller has already started the run. */
export async function releaseUnlessRunning(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  return (await context.journal.read()).state === 'running' ? [] : releaseLease(context, run);
}

/** For the card of a paused run. */
export async function describeLease({ deps, id }: RunContext): Promise<readonly RunSays[]> {
  const until = Number(await deps.store.getMeta(leaseKey(id)));
  return until > deps.clock.nowMs() ? [{ code: 'others-kept-out', until }] : [];
}

function claimOf(context: RunContext, run: Run, needMs: number): Renewal {
  return { cluster: context.cluster, members: membersOf(context, run), run: run.id, by: run.requestedBy, needMs };
}

function membersOf({ cluster }: RunContext, run: Run): readonly MemberName[] {
  return cluster.members.map(({ name }) => name).filter((name) => name !== run.plan.givenUp?.member);
}

async function findEnded({ deps }: RunContext, text: string): Promise<RunId | null> {
  const id = requireRunId(text);
  const known = await deps.store.findRun(id);
  return known !== null && isEnded(known.state) ? id : null;
}
