/**
 * Tells people in advance that a scheduled run would not start, while there is still time to act. It makes the checks
 * of the start, but takes no lock and ends no run: the run is decided at its start.
 */
import type { RunEvent } from '../../domain/message-params/event-payloads.ts';
import { findStartBlock, isRunInProgress, type Run } from '../../domain/run/run.ts';
import { DAY_MS, MINUTE_MS } from '../../domain/time/units.ts';
import { isLasting } from '../../planner/rollout.ts';
import { reprobeForPlan } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';
import { checkStart } from './permission.ts';
import { findDifference } from './plan-check.ts';
import { checkRollout, findFirstCluster } from './rollout.ts';

/** The time between two checks. An obstacle that may pass is reported once it has lasted this long. */
const CHECK_INTERVAL_MS = 15 * MINUTE_MS;
/** A new upgrade or incident is among this many of a cluster's newest. */
const NEWEST = 3;

type Forecast =
  | { readonly kind: 'possible' }
  /** A run is changing one of the clusters, so a probe says nothing about the start. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'blocked'; readonly why: RunEvent; readonly isLasting: boolean };

/** Returns a function to call about once a minute while the run waits. It probes only when a check is due. */
export function createForecaster(): (context: RunContext, run: Run) => Promise<void> {
  let checkedAt: number | null = null;
  let checkedHistory = '';
  let blockedSince: number | null = null;
  return async (context, run) => {
    const now = context.deps.clock.monotonicMs();
    checkedAt ??= now;
    const history = await summarizeFirstCluster(context, run);
    if (history === checkedHistory && now - checkedAt < CHECK_INTERVAL_MS) return;
    checkedAt = now;
    checkedHistory = history;

    const forecast = await forecastStart(context, run);
    blockedSince = forecast.kind === 'blocked' ? (blockedSince ?? now) : null;
    if (context.draining.aborted || forecast.kind === 'unknown') return;
    if (forecast.kind === 'possible') return reportPossible(context, run);
    if (forecast.isLasting || now - (blockedSince ?? now) >= CHECK_INTERVAL_MS)
      await reportBlocked(context, run, forecast);
  };
}

/** Returns a text that changes with the runs and incidents of the cluster that the run follows. */
async function summarizeFirstCluster(context: RunContext, run: Run): Promise<string> {
  const cluster = findFirstCluster(context, run);
  if (cluster === undefined) return '';
  const runs = await context.deps.store.listRuns({ cluster, limit: NEWEST });
  const incidents = await context.deps.store.listIncidents({ cluster, limit: NEWEST });
  return JSON.stringify([
    runs.map(({ id, state }) => [id, state]),
    incidents.map(({ id, severity, resolved }) => [id, severity, resolved === null]),
  ]);
}

async function forecastStart(context: RunContext, run: Run): Promise<Forecast> {
  const forbidden = await checkStart(context, run, 'all');
  // A chat platform that is down can make an approver's group look empty.
  if (forbidden !== null) return { kind: 'blocked', why: forbidden, isLasting: forbidden.code !== 'approvals-lapsed' };
  const held = await checkRollout(context, run);
  if (held?.event.obstacle.of === 'run-open') return { kind: 'unknown' };
  if (held !== null && !held.isExpected)
    return { kind: 'blocked', why: held.event, isLasting: isLasting(held.event.obstacle) };

  const active = await context.deps.store.findActiveRun(run.cluster);
  if (active !== null && isRunInProgress(active)) return { kind: 'unknown' };
  const difference = findDifference(context, run, await reprobeForPlan(context, run), { isLeaseLost: true });
  return difference === null ? { kind: 'possible' } : { kind: 'blocked', why: difference.what, isLasting: false };
}

/** The run's explanation holds the last report, so a restart repeats none. */
async function reportBlocked(
  context: RunContext,
  run: Run,
  forecast: Extract<Forecast, { readonly kind: 'blocked' }>,
): Promise<void> {
  const { journal } = context;
  const { why } = forecast;
  const last = findStartBlock(run);
  const isNews = last === undefined || (forecast.isLasting && !last.isLasting);
  const notifies = isNews && (forecast.isLasting || !(await hasNotifiedLately(context, run)));
  const explanation: readonly RunEvent[] = [
    { code: 'start-blocked', at: run.plan.startsAt ?? 0, isLasting: forecast.isLasting, notifies },
    why,
    { code: 'look', cluster: why.code === 'rollout-held' ? why.after : run.cluster },
  ];
  if (!isNews && JSON.stringify(run.explanation?.[1]) === JSON.stringify(why)) return;
  const entries = isNews ? [journal.entry('note', explanation)] : [];
  await journal.transition({ from: ['approved'], to: 'approved', explanation, entries });
}

/** An obstacle that comes and goes mentions the requester at most once a day. */
async function hasNotifiedLately({ deps }: RunContext, { id }: Run): Promise<boolean> {
  const notes = await deps.store.listTimeline({ run: id, kind: 'note', from: deps.clock.nowMs() - DAY_MS });
  return notes.some(({ says }) => says?.[0]?.code === 'start-blocked' && says[0].notifies);
}

async function reportPossible({ journal }: RunContext, run: Run): Promise<void> {
  if (findStartBlock(run) === undefined) return;
  const entry = journal.entry('note', { code: 'start-possible', at: run.plan.startsAt ?? 0 });
  await journal.transition({ from: ['approved'], to: 'approved', explanation: null, entries: [entry] });
}
