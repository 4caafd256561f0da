/** The part of the admission check that needs no member: approvals, change window, and the integrity and age of the plan. */
import { digest } from '../../domain/plan/digest.ts';
import { checkChangeWindow } from '../../domain/policy/policy.ts';
import type { ApprovalScope } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import type { RunContext } from '../run-context.ts';

/** A run does not start later than this after its time, because its people may no longer be watching. */
const LATEST_START_MS = 5 * 60_000;

/** Null if the approvals count and, unless one is break-glass, the change window is open at `at`. */
export async function checkPermission(
  context: RunContext,
  run: Run,
  { scope, at }: { readonly scope: ApprovalScope; readonly at: number | 'any-time' },
): Promise<RunSays<'approvals-lapsed' | 'outside-window'> | null> {
  const { deps } = context;
  // The configuration may have been reloaded since the context was made.
  const cluster = deps.findCluster(run.cluster) ?? context.cluster;
  const { shortfall, isBreakGlass } = await deps.checkApprovals(run, scope);
  if (shortfall !== null) return { code: 'approvals-lapsed', ...shortfall };
  const closed = isBreakGlass || at === 'any-time' ? null : checkChangeWindow(cluster, at);
  return closed === null ? null : { code: 'outside-window', cluster: cluster.name, window: closed.says.window };
}

/** Null if the approved run may start: now, or at its scheduled time if that is still ahead. */
export async function checkStart(context: RunContext, run: Run, scope: 'start' | 'all'): Promise<RunSays | null> {
  const { codeVersion, clock } = context.deps;
  const { startsAt } = run.plan;
  const now = clock.nowMs();
  if (startsAt !== undefined && now - startsAt > LATEST_START_MS) return { code: 'start-missed', at: startsAt };
  if (startsAt === undefined && now - run.expiresAt > LATEST_START_MS) return { code: 'approval-expired' };
  if (run.codeVersion !== codeVersion) {
    return { code: 'other-version', did: 'drafted', by: run.codeVersion, now: codeVersion };
  }
  return checkDigest(context, run) ?? checkPermission(context, run, { scope, at: Math.max(now, startsAt ?? now) });
}

/** Only the version that made a plan can compute its digest: others read the stored plan into another form. */
export function checkDigest({ deps }: RunContext, run: Run): RunSays | null {
  const differs = run.codeVersion === deps.codeVersion && digest(run.plan, run.compiled) !== run.digest;
  return differs ? { code: 'digest-differs' } : null;
}
