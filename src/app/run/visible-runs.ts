/** Loads runs on behalf of a user. Runs of clusters that the user may not view are treated as nonexistent. */
import { RUN_ID_PATTERN, type RunId } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';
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
export async function findVisibleRun(ctx: CommandContext, id: string): Promise<Run | null> {
  const run = isRunId(id) ? await ctx.deps.store.findRun(id) : null;
  const clusters = visibleClusters(ctx.person, ctx.deps.clusters);
  return clusters.some(({ name }) => name === run?.cluster) ? run : null;
}

/**
 * Number of recent runs loaded per cluster. The active run is always among them, because only runs that never started
 * can be newer.
 */
export const MAX_RECENT_RUNS = 50;

/**
 * Lists the recent runs of the clusters that the user may view, newest first. The list is limited because each run is
 * loaded in full, and loading years of runs would block other users.
 */
export async function listRecentRuns(ctx: CommandContext): Promise<readonly Run[]> {
  const clusters = visibleClusters(ctx.person, ctx.deps.clusters);
  const runs = await Promise.all(
    clusters.map(({ name }) => ctx.deps.store.listRuns({ cluster: name, limit: MAX_RECENT_RUNS })),
  );
  return runs.flat().toSorted((a, b) => b.createdAt - a.createdAt);
}

/** Lists every run that the user may view. Needed for ID prefixes and old buttons, which can refer to any run. */
export async function listAllVisibleRuns(ctx: CommandContext): Promise<readonly Run[]> {
  const visible = new Set(visibleClusters(ctx.person, ctx.deps.clusters).map((cluster) => cluster.name));
  const runs = await ctx.deps.store.listRuns({});
  return runs.filter((run) => visible.has(run.cluster));
}
