/**
 * The part of the pre-start admission check that contacts no member: approvals, the maintenance window, the access
 * mode, and the plan's integrity and age.
 */
import { computePlanDigest } from '../../domain/plan/digest.ts';
import { checkChangeWindow } from '../../domain/policy/policy.ts';
import type { ApprovalScope } from '../../domain/run/admission.ts';
import { type Run, isDeferred, isEnded } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { RunContext } from '../run-context.ts';
import { checkAccessMode } from './member-access.ts';

/**
 * Maximum delay past a run's scheduled start or approval expiry. After that, the operators may no longer be watching.
 */
const MAX_START_DELAY_MS = 5 * 60_000;

/**
 * Returns null if the approvals are valid and the maintenance window is open at `at`. A break-glass approval bypasses
 * the window.
 */
export async function checkPermission(
  context: RunContext,
  run: Run,
  { scope, at }: { readonly scope: ApprovalScope; readonly at: number | 'any-time' },
): Promise<RunEvent<'approvals-lapsed' | 'outside-window'> | null> {
  const { deps } = context;
  // The configuration may have been reloaded since the context was created.
  const cluster = deps.findCluster(run.cluster) ?? context.cluster;
  const { shortfall, isBreakGlass } = await deps.checkApprovals(run, scope);
  if (shortfall !== null) return { code: 'approvals-lapsed', ...shortfall };
  const closed = isBreakGlass || at === 'any-time' ? null : checkChangeWindow(cluster, at, run.plan);
  return closed === null ? null : { code: 'outside-window', cluster: cluster.name, window: closed.says.window };
}

/** Returns null if the approved run may start, either now or at its scheduled time if that is in the future. */
export async function checkStart(context: RunContext, run: Run, scope: 'start' | 'all'): Promise<RunEvent | null> {
  const { clock, store } = context.deps;
  const { startsAt, follows } = run.plan;
  const now = clock.nowMs();
  const failure = checkPrecedingUpgrade(context, run);
  if (failure !== null) return failure;
  const upgrade = follows === undefined ? null : store.findRun(follows);
  const readyAt = upgrade === null ? 0 : (upgrade.endedAt ?? now);
  if (startsAt !== undefined && now - Math.max(startsAt, readyAt) > MAX_START_DELAY_MS)
    return { code: 'start-missed', at: startsAt };
  if (startsAt === undefined && now - run.expiresAt > MAX_START_DELAY_MS) return { code: 'approval-expired' };
  return (
    checkVersion(context, run) ??
    checkDigest(run) ??
    checkAccessMode(context, run) ??
    checkPermission(context, run, { scope, at: Math.max(now, startsAt ?? now) })
  );
}

export function checkVersion({ deps }: RunContext, { codeVersion }: Run): RunEvent | null {
  if (codeVersion === deps.codeVersion) return null;
  return { code: 'other-version', did: 'drafted', by: codeVersion, now: deps.codeVersion };
}

/** Returns null if the stored plan and calls are those that were approved, whichever version has stored them. */
export function checkDigest({ plan, compiled, digest }: Run): RunEvent | null {
  return computePlanDigest(plan, compiled) === digest ? null : { code: 'digest-differs' };
}

/** Whether the run waits for an upgrade that has yet to end. A paused upgrade needs a person, and is not waited for. */
export function isWaitingForUpgrade({ deps }: RunContext, { plan }: Run): boolean {
  const upgrade = plan.follows === undefined ? null : deps.store.findRun(plan.follows);
  return upgrade !== null && (isDeferred(upgrade) || upgrade.state === 'running');
}

/** Returns null unless the run follows an upgrade that has ended without success. */
export function checkPrecedingUpgrade({ deps }: RunContext, { plan }: Run): RunEvent | null {
  const upgrade = plan.follows === undefined ? null : deps.store.findRun(plan.follows);
  if (upgrade === null || !isEnded(upgrade.state) || upgrade.state === 'succeeded') return null;
  return { code: 'upgrade-not-done', run: upgrade.id };
}
