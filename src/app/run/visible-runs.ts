/** Loads runs on behalf of a user. Runs of clusters that the user may not view are treated as nonexistent. */
import { RUN_ID_PATTERN, type RunId } from '../../domain/common/ids.ts';
import { REPLANNABLE_STATES } from '../../domain/run/admission.ts';
import { isEnded, type Run, type RunState, type RunSummary } from '../../domain/run/run.ts';
import { includesRun } from '../context/place.ts';
import { visibleClusters } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import { expirePlans } from './pending-approvals.ts';

/** Expires overdue approval requests. Call it before looking up a run, so that an expired run cannot be approved. */
export async function expireOverdueRuns(ctx: CommandContext): Promise<void> {
  await expirePlans(ctx.deps);
}

function isRunId(text: string): text is RunId {
  return RUN_ID_PATTERN.test(text);
}

/** Finds a run by its complete ID, if the user may view it. */
export function findVisibleRun(ctx: CommandContext, id: string): Run | null {
  const run = isRunId(id) ? ctx.deps.store.findRun(id) : null;
  const clusters = visibleClusters(ctx.person, ctx.deps.clusters);
  return clusters.some(({ name }) => name === run?.cluster) ? run : null;
}

/**
 * Number of recent runs listed per cluster. The active run is always among them, because only runs that never started
 * can be newer.
 */
export const MAX_RECENT_RUNS = 50;

/** How long after a plan was decided or discarded a user might still be reading its card. */
export const RECENT_PLAN_MS = 15 * 60_000;

/** Lists the recent runs of the clusters that the user may view, newest first. */
export function listRecentSummaries(ctx: CommandContext): readonly RunSummary[] {
  const clusters = visibleClusters(ctx.person, ctx.deps.clusters);
  const runs = clusters.map(({ name }) =>
    ctx.deps.store.listRunSummaries({ clusters: [name], limit: MAX_RECENT_RUNS }),
  );
  return runs.flat().toSorted((a, b) => b.createdAt - a.createdAt);
}

/**
 * Loads the runs that a command without an ID can mean or mention, newest first: those that are open, have just ended
 * or are in one of the `states`, the newest one, and the newest one of the command's place.
 */
export function listRecentRuns(ctx: CommandContext, states: readonly RunState[] = []): readonly Run[] {
  const recent = listRecentSummaries(ctx);
  const newest = [recent[0], recent.find((run) => includesRun(ctx.place, run))];
  const isCurrent = ({ state, endedAt, expiresAt }: RunSummary): boolean =>
    !isEnded(state) || ctx.deps.clock.nowMs() - (endedAt ?? expiresAt) < RECENT_PLAN_MS;
  const wanted = recent.filter((run) => isCurrent(run) || states.includes(run.state) || newest.includes(run));
  return loadListedRuns(ctx, wanted);
}

/** Lists every run that the user may view. Needed for ID prefixes and old buttons, which can refer to any run. */
export function listVisibleSummaries(ctx: CommandContext): readonly RunSummary[] {
  const clusters = visibleClusters(ctx.person, ctx.deps.clusters).map(({ name }) => name);
  return ctx.deps.store.listRunSummaries({ clusters });
}

/** Loads every visible run whose card can still have a button. */
export function listAllVisibleRuns(ctx: CommandContext): readonly Run[] {
  const all = listVisibleSummaries(ctx);
  const withButtons = all.filter(({ state }) => !isEnded(state) || REPLANNABLE_STATES.has(state));
  return loadListedRuns(ctx, withButtons);
}

/** A run that was archived since it was listed is left out. */
export function loadListedRuns({ deps }: CommandContext, listed: readonly RunSummary[]): readonly Run[] {
  const runs = listed.map(({ id }) => deps.store.findRun(id));
  return runs.filter((run) => run !== null);
}
