/**
 * Waits for the scheduled start of an approved run. Meanwhile it forecasts whether the run would start, and rechecks
 * the run and posts a reminder one hour before. All state is in the database, so the wait continues after a restart.
 */
import { findStartBlock, type Run } from '../../domain/run/run.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import { withoutMembers } from '../../procedures/shared/stale-entries.ts';
import type { RunContext } from '../run-context.ts';
import { endAsStale } from '../completion/finish-run.ts';
import { checkStart, checkPrecedingUpgrade, isWaitingForUpgrade } from './permission.ts';
import { createForecaster } from './start-forecast.ts';

const REMINDER_LEAD_MS = 60 * 60_000;
/** Polling interval. It bounds how long a host suspend or a clock change goes unnoticed. */
const POLL_INTERVAL_MS = 60_000;
const UPGRADE_POLL_MS = 5_000;
/** A forecast can take two slow probes, which must not delay the start. */
const LAST_FORECAST_MS = 5 * 60_000;

export function isStartInFuture({ plan }: Run, now: number): boolean {
  return plan.startsAt !== undefined && now < plan.startsAt;
}

/**
 * Ends a scheduled run as `stale` immediately if it could not start at its scheduled time, which leaves time to plan it
 * again.
 */
export async function reviewScheduled(context: RunContext, run: Run): Promise<Run> {
  const blocker = await checkStart(context, run, 'all');
  return blocker === null ? run : endAsStale(context, run, { why: [blocker] });
}

/**
 * Resolves to true at the start time, or to false if the run ends first or the process is shutting down. Database
 * errors are retried.
 */
export async function awaitStart(context: RunContext): Promise<boolean> {
  const { deps, draining, id } = context;
  const forecast = createForecaster();
  while (!draining.aborted) {
    await forecastIfWaiting(context, forecast).catch((cause: unknown) =>
      deps.log.warn('cannot forecast the start of a scheduled run', { run: id, why: String(cause) }),
    );
    const remainingMs = await pollTimeUntilStart(context).catch((cause: unknown) => {
      deps.log.warn('cannot read scheduled run', { run: id, why: String(cause) });
      return POLL_INTERVAL_MS;
    });
    if (remainingMs === null || remainingMs <= 0) return remainingMs !== null;
    await deps.timers.sleep(Math.min(remainingMs, POLL_INTERVAL_MS), draining);
  }
  return false;
}

async function forecastIfWaiting(context: RunContext, forecast: ReturnType<typeof createForecaster>): Promise<void> {
  const run = context.journal.read();
  const remainingMs = (run.plan.startsAt ?? 0) - context.deps.clock.nowMs();
  if (run.state !== 'approved' || remainingMs < LAST_FORECAST_MS) return;
  if (checkPrecedingUpgrade(context, run) !== null) return;
  // The configuration may have been reloaded during the wait.
  const cluster = withoutMembers(context.deps.findCluster(run.cluster) ?? context.cluster, run.plan.staleEntries ?? []);
  await forecast({ ...context, cluster }, run);
}

/** Returns the time until the start in ms, or null if the run is no longer waiting. */
async function pollTimeUntilStart(context: RunContext): Promise<number | null> {
  const run = context.journal.read();
  if (run.state !== 'approved') return null;
  const remainingMs = (run.plan.startsAt ?? 0) - context.deps.clock.nowMs();
  if (remainingMs > 0 && remainingMs <= REMINDER_LEAD_MS) await remindIfNeeded(context, run);
  if (isWaitingForUpgrade(context, run)) return Math.max(remainingMs, UPGRADE_POLL_MS);
  const failure = checkPrecedingUpgrade(context, run);
  if (failure === null) return remainingMs;
  await endAsStale(context, run, { why: [failure] });
  return null;
}

/** Posts a reminder of the scheduled start once, unless the run was approved less than an hour before its start. */
async function remindIfNeeded(context: RunContext, run: Run): Promise<void> {
  const { deps, journal } = context;
  const { id, plan, approvals } = run;
  const at = plan.startsAt ?? 0;
  if (approvals.some((approval) => approval.at >= at - REMINDER_LEAD_MS)) return;
  const entries = deps.store.listTimeline({ run: id, kind: 'note' });
  if (entries.some((entry) => getEntryPayloads(entry).some(({ code }) => code === 'starts-soon'))) return;
  if ((await reviewScheduled(context, run)).state !== 'approved') return;
  // People have been told that it will not start.
  if (findStartBlock(run) !== undefined) return;
  await journal.note([journal.entry('note', { code: 'starts-soon', run: id, at })]);
}
