/**
 * Tells people in advance that a scheduled run would not start, while there is still time to act. It makes the checks
 * of the start, but takes no lock and ends no run: the run is decided at its start.
 */
import type { ClusterName } from '../../domain/common/ids.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { findStartBlock, isRunInProgress, type Run } from '../../domain/run/run.ts';
import { DAY_MS, MINUTE_MS } from '../../domain/time/units.ts';
import { getStepAfterObstacle, isLasting, needsRunOnFirstCluster } from '../../planner/rollout.ts';
import type { Store } from '../../ports/store.ts';
import { reprobeForPlan } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';
import { checkStart, isWaitingForUpgrade } from './permission.ts';
import { findDifference } from './plan-check.ts';
import { checkRollout, findFirstCluster, type RolloutHold } from './rollout.ts';

/** The time between two checks, unless Lockstep learns of a change. */
const CHECK_INTERVAL_MS = 15 * MINUTE_MS;
/** An obstacle that may pass is reported after that interval, or after this share of the time until the start. */
const CONFIRMATION_SHARE = 1 / 4;
/** A new run or incident is among this many of a cluster's newest. */
const NEWEST = 3;
const CHANGE_KINDS = ['finding-cleared', 'finding-appeared', 'revision-changed', 'plan-refused'] as const;

type Forecast =
  | { readonly kind: 'possible' }
  /** A run is changing one of the clusters, so a probe says nothing about the start. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'blocked'; readonly why: RunEvent; readonly isLasting: boolean };

/** Returns a function to call about once a minute while the run waits. It probes only when a check is due. */
export function createForecaster(): (context: RunContext, run: Run) => Promise<void> {
  let dueAt: number | null = null;
  let checkedHistory: string | null = null;
  let confirmAt: number | null = null;
  return async (context, run) => {
    const { clock } = context.deps;
    const now = clock.monotonicMs();
    const history = summarizeHistory(context, run);
    // The request has only just probed the cluster, but nobody has checked the rollout since its card was made.
    if (findFirstCluster(context, run) === undefined) checkedHistory ??= history;
    dueAt ??= now + CHECK_INTERVAL_MS;
    if (history === checkedHistory && now < dueAt) return;
    checkedHistory = history;
    dueAt = now + CHECK_INTERVAL_MS;

    const forecast = await forecastStart(context, run);
    if (context.draining.aborted) return;
    if (forecast.kind !== 'blocked') {
      confirmAt = null;
      return forecast.kind === 'possible' ? reportPossible(context, run) : undefined;
    }
    const remainingMs = (run.plan.startsAt ?? 0) - clock.nowMs();
    confirmAt ??= now + Math.min(CHECK_INTERVAL_MS, remainingMs * CONFIRMATION_SHARE);
    if (forecast.isLasting || now >= confirmAt) await reportBlocked(context, run, forecast);
    else dueAt = confirmAt;
  };
}

/** Returns a text that changes when something has happened on the run's cluster, or on the one that it follows. */
function summarizeHistory(context: RunContext, run: Run): string {
  const first = findFirstCluster(context, run);
  const clusters = first === undefined ? [run.cluster] : [run.cluster, first];
  return JSON.stringify(clusters.map((cluster) => summarizeCluster(context.deps.store, cluster)));
}

function summarizeCluster(store: Store, cluster: ClusterName): readonly unknown[] {
  const runs = store.listRuns({ cluster, limit: NEWEST });
  const incidents = store.listIncidents({ cluster, limit: NEWEST });
  const changes = CHANGE_KINDS.map((kind) => store.listTimeline({ cluster, kind, limit: 1 }));
  return [
    runs.map(({ id, state }) => [id, state]),
    incidents.map(({ id, severity, resolved }) => [id, severity, resolved === null]),
    changes.flat().map(({ sequence }) => sequence),
  ];
}

async function forecastStart(context: RunContext, run: Run): Promise<Forecast> {
  if (isWaitingForUpgrade(context, run)) return forecastAfterUpgrade(context, run);
  const forbidden = await checkStart(context, run, 'all');
  // A chat platform that is down can make an approver's group look empty.
  if (forbidden !== null) return { kind: 'blocked', why: forbidden, isLasting: forbidden.code !== 'approvals-lapsed' };
  const held = await checkRollout(context, run);
  if (held?.event.obstacle.of === 'run-open') return { kind: 'unknown' };
  if (held !== null && !held.isExpected) return toBlocked(held);

  const active = context.deps.store.findActiveRun(run.cluster);
  if (active !== null && isRunInProgress(active)) return { kind: 'unknown' };
  const difference = findDifference(context, run, await reprobeForPlan(context, run), { isLeaseLost: true });
  return difference === null ? { kind: 'possible' } : { kind: 'blocked', why: difference.what, isLasting: false };
}

/**
 * A run that waits for its upgrade fits the cluster only after it. The upgrade has a forecast of its own, which reports
 * every obstacle that the two runs share.
 */
async function forecastAfterUpgrade(context: RunContext, run: Run): Promise<Forecast> {
  const held = await checkRollout(context, run);
  if (held !== null && needsRunOnFirstCluster(held.event.obstacle)) return toBlocked(held);
  return held === null || held.event.obstacle.of === 'run-waiting' ? { kind: 'possible' } : { kind: 'unknown' };
}

function toBlocked({ event }: RolloutHold): Forecast {
  return { kind: 'blocked', why: event, isLasting: isLasting(event.obstacle) };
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
  const notifies = isNews && (forecast.isLasting || !hasNotifiedLately(context, run));
  const explanation: readonly RunEvent[] = [
    { code: 'start-blocked', at: run.plan.startsAt ?? 0, isLasting: forecast.isLasting, notifies },
    why,
    getStepAfterObstacle(why, run.plan),
  ];
  if (!isNews && JSON.stringify(run.explanation?.[1]) === JSON.stringify(why)) return;
  const entries = isNews ? [journal.entry('note', explanation)] : [];
  await journal.transition({ from: ['approved'], to: 'approved', explanation, entries });
}

/** An obstacle that comes and goes mentions the requester at most once a day. */
function hasNotifiedLately({ deps }: RunContext, { id }: Run): boolean {
  const notes = deps.store.listTimeline({ run: id, kind: 'note', from: deps.clock.nowMs() - DAY_MS });
  return notes.some(({ says }) => says?.[0]?.code === 'start-blocked' && says[0].notifies);
}

async function reportPossible({ journal }: RunContext, run: Run): Promise<void> {
  if (findStartBlock(run) === undefined) return;
  const entry = journal.entry('note', { code: 'start-possible', at: run.plan.startsAt ?? 0 });
  await journal.transition({ from: ['approved'], to: 'approved', explanation: null, entries: [entry] });
}
